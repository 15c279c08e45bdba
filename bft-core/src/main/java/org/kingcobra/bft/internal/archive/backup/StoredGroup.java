package org.kingcobra.bft.internal.archive.backup;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.execution.HandlerObserver;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.log.LogSalvage;
import org.kingcobra.bft.internal.storage.log.QuarantineFolder;
import org.kingcobra.bft.internal.storage.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.storage.transfer.TransferSettings;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.internal.util.wire.ServiceRecordProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.status.Breaker;

/**
 * Reads a group's state from backups and replicas' folders. It needs no lock and no private key, and changes no file.
 *
 * <p>Any source may be forged, so none is chosen. The state is the newest certified checkpoint that any source holds, followed by
 * every certified decision from any source. Nothing is kept before it is verified, so a forger can only add true batches.
 */
public final class StoredGroup {
    /**
     * A verified state.
     *
     * @param source a backup or folder that holds its last batch
     * @param replayed the batches after its checkpoint
     * @param warnings about all sources, in whole sentences
     * @param differences between the results of the replay and those that the sources have noted, in whole sentences
     * @param requests the names of the replayed requests
     */
    public record Restored(
            BatchExecutor executor,
            Path source,
            GroupRecord group,
            Digest historyId,
            BackupFile.Contents contents,
            List<Replayed> replayed,
            Set<String> warnings,
            Set<String> differences,
            Set<String> requests) {
        /** A state without a replay. */
        public Restored(
                BatchExecutor executor,
                Path source,
                GroupRecord group,
                Digest historyId,
                BackupFile.Contents contents) {
            this(executor, source, group, historyId, contents, List.of(), new LinkedHashSet<>(), Set.of(), Set.of());
        }

        /** The oldest configuration whose keys it rests on: that of its checkpoint. */
        public long configuration() {
            return contents.snapshot()
                    .map(snapshot -> StoredHistory.configurationOf(snapshot.checkpoint()))
                    .orElse(0L);
        }
    }

    /** A batch with the root of the answers that the given services gave, and the chain head before it. */
    public record Replayed(
            Supplier<Message.Decided> decided,
            Digest previousHead,
            Digest root,
            int leafCount,
            List<Breaker> breakers) {}

    /** A checkpoint whose state a source claims to hold. */
    private record Claim(StoredHistory source, Certificate signed) {}

    /** Retired keys may have leaked, so a newer configuration counts before a later batch. */
    private static final Comparator<Certificate> NEWEST_FIRST = Comparator.comparingLong(StoredHistory::configurationOf)
            .thenComparingLong(Certificate::sequence)
            .reversed();

    private final Optional<GroupRecord> known;
    private final List<StoredHistory> sources = new ArrayList<>();
    private final Set<String> problems = new LinkedHashSet<>();

    /** Finds the logs and snapshots of any group and history. */
    public StoredGroup(Path path) throws IOException {
        this(List.of(path), Optional.empty(), Optional.empty());
    }

    /**
     * Finds the logs and snapshots.
     *
     * @param known the only group to accept
     * @param historyId the only history to accept
     * @throws IOException if a path cannot be opened, none is usable, or they disagree about the group or its history. The
     *     message says what to do
     */
    public StoredGroup(List<Path> paths, Optional<GroupRecord> known, Optional<Digest> historyId) throws IOException {
        this.known = known;
        for (Path path : paths) {
            if (!Files.isReadable(path)) {
                throw new IOException(path + " is missing or unreadable: check its name and its permissions");
            }
            read(path);
        }
        sources.removeIf(each -> each.historyId().equals(Membership.BOOTSTRAP)); // Its decision is about no real batch.
        keepOnly(known.map(GroupRecord::genesis), historyId);
        requireNoLaterRelease();
        List<StoredHistory> proven = sources.stream()
                .filter(each -> each.isSigned(recordOf(each).chain()))
                .toList();
        StoredHistory first = (proven.isEmpty() ? sources : proven).getFirst();
        for (StoredHistory other : proven) {
            if (!other.historyId().equals(first.historyId())) {
                throw new IOException(first.source() + " and " + other.source() + " hold several histories, "
                        + first.historyId() + " and " + other.historyId()
                        + ": specify only the correct one, or add its line 'history: ID' to the group.yaml");
            }
        }
        keepOnly(Optional.empty(), Optional.of(first.historyId()));
        requireOneRecord();
    }

    /** This release would skip the records that it does not know, and so lose batches. */
    private void requireNoLaterRelease() throws IOException {
        for (StoredHistory each : sources) {
            int writer = each.release().orElse(Release.NUMBER);
            if (writer > Release.NUMBER) {
                throw new IOException(each.source() + ": " + LogSalvage.refusalOfLaterLog(writer, Release.NUMBER));
            }
        }
    }

    /** Without a trusted record, anybody can invent a genesis or rules. With an old one, retired keys can invent a chain. */
    private void requireOneRecord() throws IOException {
        List<GroupRecord> records = sources.stream().map(this::recordOf).toList();
        for (int one = 0; one < records.size(); one++) {
            int other = Iterables.indexOf(records, records.get(one)::contradicts);
            if (other >= 0) {
                throw new IOException(sources.get(one).source() + " and "
                        + sources.get(other).source() + " describe the group differently: specify its newest"
                        + " group.yaml, or only the sources that you trust");
            }
        }
    }

    private void read(Path path) {
        int before = sources.size();
        try {
            if (!Files.isDirectory(path)) {
                sources.add(BackupFile.read(path));
                return;
            }
            (isOfAReplica(path) ? List.of(path) : subfolders(path)).forEach(this::readReplica);
            if (sources.size() == before) {
                problems.add(path + " holds no log of a known group");
            }
        } catch (IOException | UncheckedIOException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
    }

    private void readReplica(Path folder) {
        readLogs(folder);
        try {
            QuarantineFolder.in(folder).forEach(this::readLogs);
        } catch (IOException | UncheckedIOException e) {
            problems.add(folder + ": " + e);
        }
    }

    /** An unreadable folder must not hide any other. */
    private void readLogs(Path folder) {
        try {
            sources.addAll(StoredHistory.inFolder(folder, known));
        } catch (UncheckedIOException e) {
            problems.add(folder + ": " + e.getMessage());
        }
    }

    private void keepOnly(Optional<Genesis> genesis, Optional<Digest> historyId) throws IOException {
        for (StoredHistory each : List.copyOf(sources)) {
            if (!genesis.stream().allMatch(each.group().genesis()::equals)
                    || !historyId.stream().allMatch(each.historyId()::equals)) {
                sources.remove(each);
                problems.add(each.source() + " is of a different group or history");
            }
        }
        if (sources.isEmpty()) {
            throw new IOException(nothingUsable());
        }
    }

    private String nothingUsable() {
        return "no state is intact and certified (" + String.join("; ", problems)
                + "): use another backup or folder, with the group's own group.yaml and release";
    }

    /** Whether a path is a backup, a replica's folder, or a folder that holds such folders. */
    public static boolean isAt(Path path) throws IOException {
        return Files.isDirectory(path)
                ? isOfAReplica(path) || Iterables.any(subfolders(path), StoredGroup::isOfAReplica)
                : BackupFile.isBackup(path);
    }

    private static List<Path> subfolders(Path path) throws IOException {
        return MoreFiles.listFiles(path).stream()
                .filter(child -> Files.isDirectory(child) && !child.endsWith("lost+found"))
                .sorted()
                .toList();
    }

    private static boolean isOfAReplica(Path folder) {
        return Files.isDirectory(folder.resolve(QuarantineFolder.NAME))
                || (Files.isReadable(folder) && LogSalvage.hasLog(new ReadOnlyStorage(folder)));
    }

    /** With a trusted record, only the links of its chain come from the source, and those prove themselves. */
    private GroupRecord recordOf(StoredHistory source) {
        return known.orElse(source.group())
                .knowing(source.group().chain().pages().values());
    }

    /** The group that the files claim to be of, for a caller that has no group.yaml. A folder's record may be lost or old. */
    public GroupRecord group() {
        return Collections.max(
                Lists.transform(sources, StoredHistory::group),
                Comparator.comparing((GroupRecord each) -> !each.services().isEmpty())
                        .thenComparingLong(each -> each.chain().newest().number()));
    }

    /** The services as the sources describe them that hold a batch after this one. */
    public List<ServiceRecordProto> servicesAfter(long sequence) {
        return sources.stream()
                .filter(source -> source.decided() > sequence)
                .flatMap(source -> source.group().services().stream())
                .toList();
    }

    /** The backups and folders that hold a part of the group's history. */
    public List<Path> paths() {
        return Lists.transform(sources, StoredHistory::source);
    }

    /** The last decided batch that the files claim to hold. */
    public long sequence() {
        return Collections.max(Lists.transform(sources, StoredHistory::decided));
    }

    /**
     * The state after the last certified batch. The mounts must be all of the group's services.
     *
     * @throws MalformedStateException if no state is certified, the mounts or this process's releases do not fit it, or
     *     quorums contradict each other
     */
    public Restored restore(List<Mount> mounts) throws MalformedStateException {
        return restore(mounts, Long.MAX_VALUE, HandlerObserver.NONE);
    }

    /** As {@link #restore(List)}, up to a batch at most. The observer sees each handler of the replay. */
    public Restored restore(List<Mount> mounts, long lastBatch, HandlerObserver observer)
            throws MalformedStateException {
        Restored start = newestCheckpoint(sources, mounts, /* isWhole= */ true);
        start.executor().observedBy(observer);
        boolean wasHalted = isHalted(start.executor()); // The first batch of the replay would migrate the state.
        DecisionReplay replay = new DecisionReplay(start, sources, lastBatch);
        try {
            while (replay.advance()) {
                requireKnownChain(start.group(), start.executor().state().configurations());
            }
        } finally {
            start.executor().parkMachines();
        }
        Restored state = requireState(replay.state());
        state.executor().observedBy(HandlerObserver.NONE);
        for (StoredHistory each : sources) {
            if (each.voted() > state.executor().state().sequence()
                    && state.executor().state().sequence() < lastBatch
                    && !replay.hasStoppedAtChange()
                    && !wasHalted
                    && !isHalted(state.executor())) {
                state.warnings()
                        .add(each.source() + " knows of batches up to " + each.voted()
                                + ", but no certified decisions lead there. Clients may have been told that those"
                                + " batches were executed. Another replica's folder may reach further.");
            }
            if (!Files.isDirectory(each.source())
                    && !each.source().equals(start.source())
                    && !state.requests().isEmpty()) {
                state.differences().addAll(differencesIn(each, mounts, observer));
            }
        }
        problems.forEach(problem -> state.warnings().add("Ignored a source or its state: " + problem + "."));
        return state;
    }

    /** A replica that stops for a switch has voted for the next few batches, but it has not answered them. */
    private boolean isHalted(BatchExecutor executor) {
        return (executor.awaitsMigration() || executor.nextPlatform().release() != Release.NUMBER)
                && sourcesThatAnswered(executor.state().sequence() + 1).isEmpty();
    }

    /** The sources whose unsigned notes say that a replica has answered this batch or a later one. */
    public List<String> sourcesThatAnswered(long batch) {
        return sources.stream()
                .filter(source -> source.heads().stream().anyMatch(note -> note.getSequence() >= batch))
                .map(source -> source.source().toString())
                .toList();
    }

    /**
     * Replays a backup from its own checkpoint, so that a newer one cannot hide what it shows about the release. It ends with the
     * last batch that the backup has notes on, because a later one may hang.
     */
    @SuppressWarnings("IllegalCatch") // The release need not run an older state, and a forger may have kept any.
    private Set<String> differencesIn(StoredHistory backup, List<Mount> mounts, HandlerObserver observer) {
        List<StoredHistory> own = List.of(backup);
        try {
            Restored start = newestCheckpoint(own, mounts, /* isWhole= */ true);
            start.executor().observedBy(observer);
            long lastNoted = backup.heads().stream()
                    .mapToLong(HeadProto::getSequence)
                    .max()
                    .orElse(0);
            var replay = new DecisionReplay(start, own, lastNoted);
            try {
                return replay.advance() ? replay.state().differences() : Set.of();
            } finally {
                start.executor().closeMachines();
            }
        } catch (MalformedStateException | RuntimeException e) {
            return Set.of();
        }
    }

    /** The whole state at the newest checkpoint, which no release can change. */
    public Restored restoreCertified(List<Mount> mounts) throws MalformedStateException {
        return requireState(newestCheckpoint(sources, mounts, /* isWhole= */ true));
    }

    /**
     * The state of some services at the newest checkpoint. The batches after it are left out, because a service that is not
     * mounted might change the others in them.
     */
    public Restored restoreCheckpoint(List<Mount> some) throws MalformedStateException {
        return requireState(newestCheckpoint(sources, some, /* isWhole= */ false));
    }

    private Restored requireState(Restored state) throws MalformedStateException {
        if (state.executor().state().sequence() == 0 && !problems.isEmpty()) {
            throw new MalformedStateException(nothingUsable());
        }
        return state;
    }

    /** The newest certified checkpoint whose state a source holds, or else the genesis. */
    private Restored newestCheckpoint(List<StoredHistory> from, List<Mount> mounts, boolean isWhole)
            throws MalformedStateException {
        List<Claim> claims = from.stream()
                .flatMap(source -> source.checkpoints().stream().map(signed -> new Claim(source, signed)))
                .sorted(Comparator.comparing(Claim::signed, NEWEST_FIRST))
                .toList();
        for (Claim claim : claims) {
            Optional<Restored> state = stateOf(claim, mounts, isWhole);
            if (state.isPresent()) {
                Certificate signed = claim.signed();
                for (Claim rival : claims) {
                    if (NEWEST_FIRST.compare(signed, rival.signed()) == 0
                            && !signed.digest().equals(rival.signed().digest())) {
                        state.get().executor().parkMachines();
                        Optional<Restored> other = stateOf(rival, mounts, isWhole);
                        if (other.isPresent()) {
                            other.get().executor().closeMachines();
                            throw fork(claim.source().source(), rival.source().source(), signed.sequence());
                        }
                    }
                }
                return state.get();
            }
        }
        return unexecuted(from.getFirst(), mounts, Optional.empty());
    }

    /** Empty unless a quorum has signed the checkpoint, and its source holds that state. */
    private Optional<Restored> stateOf(Claim claim, List<Mount> mounts, boolean isWhole)
            throws MalformedStateException {
        StoredHistory source = claim.source();
        Certificate signed = claim.signed();
        try {
            ConfigurationChain chain = recordOf(source).chain();
            StateImage image = Optional.of(signed)
                    .filter(each -> StoredHistory.isCertified(each, SignedKind.CHECKPOINT, chain, source.historyId()))
                    .flatMap(source.states())
                    .orElseThrow(() -> new MalformedStateException(
                            "no quorum has signed the snapshot of batch " + signed.sequence() + ", or it is damaged"));
            Restored state = unexecuted(source, mounts, Optional.of(new RecoveryResult.Snapshot(signed, image)));
            load(state, image, isWhole);
            return Optional.of(state);
        } catch (MalformedStateException | LostPageException | UncheckedIOException | IllegalArgumentException e) {
            problems.add(source.source() + ": " + e.getMessage());
            return Optional.empty();
        } catch (IncompatibleServicesException e) { // An older checkpoint might fit, and would lose batches.
            throw new MalformedStateException(
                    "the given services do not fit " + source.source() + ": " + e.getMessage(), e);
        }
    }

    private static void load(Restored state, StateImage image, boolean isWhole) throws MalformedStateException {
        boolean isLoaded = false;
        try {
            if (isWhole) {
                state.executor().restore(image);
            } else {
                state.executor().restoreSome(image);
            }
            requireKnownChain(state.group(), state.executor().state().configurations());
            isLoaded = true;
        } finally {
            if (!isLoaded) {
                state.executor().closeMachines();
            }
        }
    }

    private Restored unexecuted(StoredHistory source, List<Mount> mounts, Optional<RecoveryResult.Snapshot> snapshot) {
        GroupRecord group = recordOf(source);
        // Unlike a replica, this reader verifies each envelope, so a command that a quorum has forged shows.
        EnvelopeCheck envelopes = new EnvelopeCheck(
                group.genesis().groupId(), Ed25519.fastest(), group.rules().envelopeBytesMax());
        BatchExecutor executor = newExecutor(group, source.historyId(), envelopes, mounts);
        var contents = new BackupFile.Contents(snapshot, List.of(), List.of());
        return new Restored(executor, source.source(), group, source.historyId(), contents);
    }

    /** The longer of two branches need not be the true one, so the operator chooses. */
    static MalformedStateException fork(Path one, Path other, long batch) {
        return new MalformedStateException(one + " and " + other + " contradict each other at batch " + batch
                + ", so the history has forked: specify only the sources of one branch. To choose a replica's"
                + " current files, first move its quarantine folder elsewhere");
    }

    /** The digest that a checkpoint's certificate signs. */
    public static Digest digestOf(ByteString summary, Iterable<Page> pages) {
        return Snapshot.digestOf(summary, pages, TransferSettings.DEFAULT.chunkBytes());
    }

    /** An executor at a group's genesis, for a reader. Its pages go to a temporary file. */
    public static BatchExecutor newExecutor(
            GroupRecord group, Digest historyId, Envelope.EnvelopeReader envelopes, List<Mount> mounts) {
        ExecutorOptions.Builder options = ExecutorOptions.upgradable(GroupRecord.executionLimits(group.rules()))
                .inHistory(historyId)
                .startingAt(group.startIn(historyId))
                .onJava(Runtime.version().feature(), /* isShared= */ true);
        BatchExecutor executor = new BatchExecutor(group.genesis(), envelopes, mounts, options.build());
        executor.keepPagesIn(new FilePage.Scratch());
        return executor;
    }

    /** Between two batches of a {@link #newExecutor}: reuses the space of obsolete pages. Its earlier snapshots become unreadable. */
    public static void reclaimPages(BatchExecutor executor) {
        if (executor.pageStore() instanceof FilePage.Scratch scratch) {
            scratch.reclaim(executor::forEachKeptPage);
        }
    }

    /** Retired keys may have leaked. They must not bring in other configurations, and with them another authority. */
    private static void requireKnownChain(GroupRecord group, ConfigurationChain stated) throws MalformedStateException {
        ConfigurationChain known = group.knowing(stated.pages().values()).chain();
        for (long number = 0; number <= stated.newest().number(); number++) {
            if (!known.numbered(number).equals(stated.numbered(number))) {
                throw new MalformedStateException("its configuration " + number + " is not the group's");
            }
        }
    }
}
