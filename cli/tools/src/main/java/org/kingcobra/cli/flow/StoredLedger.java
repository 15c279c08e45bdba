package org.kingcobra.cli.flow;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.internal.archive.history.CertifiedHistory;
import org.kingcobra.bft.internal.archive.history.HistoryException;
import org.kingcobra.bft.internal.archive.history.HistoryReplay;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.ServiceEffect;
import org.kingcobra.bft.internal.runtime.LimitedReplay;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.GroupFileOptions;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerService;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Reads a ledger's payments from a group's files. Old payments leave the state, so it replays the history up to that
 * state. The state supplies the payments that the history lacks, and a history that the user names may continue it.
 */
final class StoredLedger {
    @Option(
            names = "--history",
            paramLabel = "FOLDER",
            description = "a replica's history folder, which also has the payments that have left the ledger's state;"
                    + " repeatable (default: the folders named history within --input)")
    private List<Path> histories = new ArrayList<>();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "the group's configuration file, which verifies the history (default: group.yaml in or"
                    + " beside --input)")
    private Optional<Path> configFile = Optional.empty();

    @Mixin
    private ServiceOptions services;

    boolean namesHistory() {
        return !histories.isEmpty();
    }

    /**
     * Passes on each hop once, oldest first.
     *
     * @param input a backup or a group's folder; empty to read only the history
     * @param warnings told if the newest payments are left out
     * @param notes told why a history was not used; the payments' numbers show whether that has lost any
     */
    void read(Optional<Path> input, Consumer<Hop> consumer, Consumer<String> warnings, Consumer<String> notes)
            throws IOException, MalformedStateException {
        Optional<GroupConfig> config = config(input);
        HopCollector hops = new HopCollector(consumer);
        if (input.isEmpty()) {
            GroupConfig group = config.orElseThrow();
            List<Mount> mounts = services.mounts(group.services(), group.genesis());
            if (mounts.stream().noneMatch(StoredLedger::isLedger)) {
                throw new IOException("the group has no ledger");
            }
            replayAfter(Optional.empty(), group, mounts, hops).ifPresent(warnings);
            return;
        }
        StoredGroup stored = new StoredGroup(input.get());
        Optional<List<Mount>> all = services.isEmpty()
                ? StandardServices.of(stored.group())
                : Optional.of(services.mounts(
                        stored.group().settings(), stored.group().genesis()));
        StoredGroup.Restored state = restore(stored, all, warnings);
        List<Path> folders = namesHistory() ? histories : historiesIn(input.get());
        if (!folders.isEmpty() && all.isPresent() && config.isPresent()) {
            replayUpTo(state, folders, config.get(), all.get(), hops).ifPresent(notes);
        } else if (!folders.isEmpty()) {
            (namesHistory() ? warnings : notes)
                    .accept("the history was not read: give " + (all.isEmpty() ? "--service" : "--config"));
        }
        hops.readNew(state.executor().state(), consumer);
        if (namesHistory() && all.isPresent()) {
            replayAfter(Optional.of(state.executor()), config.orElseThrow(), all.get(), hops)
                    .ifPresent(warnings);
        }
    }

    private static boolean isLedger(Mount mount) {
        return mount.name().equals(Ledger.NAME);
    }

    private Optional<GroupConfig> config(Optional<Path> input) throws IOException {
        if (!namesHistory() && historiesIn(input.orElseThrow()).isEmpty()) {
            return Optional.empty();
        }
        Optional<Path> file = configFile.or(() -> input.stream()
                .flatMap(path ->
                        Stream.of(path.resolve(GroupConfig.FILE_NAME), path.resolveSibling(GroupConfig.FILE_NAME)))
                .filter(Files::exists)
                .findFirst());
        if (file.isEmpty() && namesHistory()) {
            throw new UsageException("the history cannot be verified without the group's keys: give --config");
        }
        return GroupFileOptions.checked(() -> file.map(GroupConfig::load));
    }

    /** The default history folders of a replica, or of all replicas in a group's folder. */
    private static List<Path> historiesIn(Path input) throws IOException {
        try (Stream<Path> children = Files.isDirectory(input) ? Files.list(input) : Stream.empty()) {
            return Stream.concat(Stream.of(input), children)
                    .map(folder -> folder.resolve("history"))
                    .filter(Files::isDirectory)
                    .sorted()
                    .toList();
        }
    }

    private static StoredGroup.Restored restore(
            StoredGroup stored, Optional<List<Mount>> all, Consumer<String> warnings)
            throws IOException, MalformedStateException {
        Mount ledger = Stream.concat(all.orElse(List.of()).stream(), StandardServices.ledgerOf(stored.group()).stream())
                .filter(StoredLedger::isLedger)
                .findFirst()
                .orElseThrow(() -> new IOException("the group has no ledger"));
        StoredGroup.Restored state =
                all.isPresent() ? LimitedReplay.restore(stored, all.get()) : stored.restoreCheckpoint(List.of(ledger));
        if (state.executor().state().sequence() < stored.sequence()) {
            warnings.accept("read up to batch " + state.executor().state().sequence() + " of " + stored.sequence()
                    + (all.isPresent()
                            ? ": no quorum has signed the rest"
                            : ": the rest needs the code of the group's other services; give --service"));
        }
        return state;
    }

    /** Returns why the replay has failed, if it has. */
    private static Optional<String> replayUpTo(
            StoredGroup.Restored state, List<Path> folders, GroupConfig config, List<Mount> mounts, HopCollector hops)
            throws IOException {
        GroupConfig group = CertifiedHistory.lineage(config).stream()
                .filter(each -> each.genesis().equals(state.group().genesis()))
                .findFirst()
                .orElseThrow(() -> new IOException("the group.yaml is of another group: give this group's as --config"))
                .withHistory(state.historyId());
        try {
            hops.replay(
                    CertifiedHistory.prove(
                            folders, group, 1, state.executor().state().sequence(), hops),
                    Optional.empty(),
                    mounts);
            return Optional.empty();
        } catch (HistoryException e) {
            return Optional.of("the history does not lead to --input: " + e.getMessage());
        }
    }

    /** Returns why the history must be longer than what was read, if it must. */
    private Optional<String> replayAfter(
            Optional<BatchExecutor> start, GroupConfig config, List<Mount> mounts, HopCollector hops)
            throws IOException {
        long first = start.map(executor -> executor.state().sequence()).orElse(0L) + 1;
        CertifiedHistory history = CertifiedHistory.prove(histories, config, first, HistoryReplay.TO_THE_END, hops);
        hops.replay(history, start, mounts);
        return history.shortfall();
    }

    /** Reads the ledger after each operation, because a full quota can displace a payment within its own batch. */
    private static final class HopCollector implements HistoryReplay.Listener {
        private final Consumer<Hop> consumer;
        private final List<Hop> unverified = new ArrayList<>();
        private long last;

        HopCollector(Consumer<Hop> consumer) {
            this.consumer = consumer;
        }

        void replay(CertifiedHistory history, Optional<BatchExecutor> start, List<Mount> mounts) throws IOException {
            try {
                readNew(
                        HistoryReplay.run(history, start, mounts, this)
                                .executor()
                                .state(),
                        consumer);
            } finally {
                // The services have not reproduced the batch of these hops, so a state must supply them.
                last = unverified.isEmpty()
                        ? last
                        : unverified.getFirst().payment().number() - 1;
                unverified.clear();
            }
        }

        void readNew(GroupState state, Consumer<Hop> target) {
            boolean hasMore = state.hasServices() && state.activeServices().containsKey(Ledger.NAME);
            while (hasMore) {
                List<Hop> page = state.service(LedgerService.class).hopsAfter(last, Asset.ANY);
                for (Hop hop : page) {
                    last = hop.payment().number();
                    target.accept(hop);
                }
                hasMore = !page.isEmpty();
            }
        }

        @Override
        public void operationExecuted(GroupState state, List<ServiceEffect> effects) {
            readNew(state, unverified::add);
        }

        @Override
        public void executed(BatchOutcome batch, List<HistoryReplay.Call> calls, long agreedTimeMicros) {
            unverified.forEach(consumer);
            unverified.clear();
        }
    }
}
