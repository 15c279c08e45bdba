package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;
import static org.kingcobra.sim.check.InvariantId.TRUE_RECORDS;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimap;
import com.google.common.collect.TreeMultimap;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.internal.archive.history.CertifiedHistory;
import org.kingcobra.bft.internal.archive.history.HistoryException;
import org.kingcobra.bft.internal.archive.history.HistoryReplay;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.internal.util.wire.HistoryBatchProto;
import org.kingcobra.bft.internal.util.wire.HistoryEntryProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.script.ScriptedReplica;
import org.kingcobra.sim.random.RandomStream;

/**
 * Checks {@code true-records} for histories: one replica's folder gives every batch, and no other files or release give
 * a false result.
 */
final class HistoryChecks {
    private static final int TURNS_MAX = 200;
    private static final int ALTERATIONS = 3;

    private record Audit(BatchExecutor executor, Optional<String> shortfall, List<String> notes) {}

    private final GroupDriver group;
    private final List<Path> predecessors;
    private final RandomStream random;

    /** @param predecessors a history folder of each lost group */
    HistoryChecks(GroupDriver group, List<Path> predecessors) {
        this.group = group;
        this.predecessors = predecessors;
        this.random = RandomStream.named(group.random.nextLong(), "history");
    }

    /** Waits until every replica has filled its holes. A replica notices a hole only when it executes a batch. */
    void awaitComplete() throws IOException, InterruptedException {
        for (int turn = 0; turn < TURNS_MAX; turn++) {
            group.awaitRest();
            boolean isComplete = true;
            for (ScriptedReplica machine : group.machines) {
                isComplete &= machine.history.turn();
            }
            if (isComplete) {
                return;
            } else if (turn % 8 == 0) {
                group.advanceClocks(1);
            }
            group.pass(TimeUnit.SECONDS.toMicros(1));
        }
        throw new InvariantViolationException(
                TRUE_RECORDS, "a replica never completes its history, although its peers have all batches");
    }

    /** One file is lost, cut off, or has a flipped bit. */
    void damage(Path folder) throws IOException {
        Path file = random.pick(filesIn(folder));
        ByteString bytes = read(file);
        switch (random.below(3)) {
            case 0 -> Files.delete(file);
            case 1 ->
                Files.write(
                        file,
                        bytes.substring(0, random.below(Math.max(1, bytes.size())))
                                .toByteArray());
            default -> Files.write(file, group.forger.flipped(bytes).toByteArray());
        }
    }

    /** The names have a random part, so files with the same first batch are sorted by their contents. */
    private static List<Path> filesIn(Path folder) throws IOException {
        Multimap<String, Path> sorted = TreeMultimap.create();
        for (Path file : MoreFiles.fileTraverser().breadthFirst(folder)) {
            if (MoreFiles.getFileExtension(file).equals("batches")) {
                sorted.put(
                        MoreFiles.getNameWithoutExtension(file).replaceFirst("-.*", "") + Digest.of(read(file)), file);
            }
        }
        return List.copyOf(sorted.values());
    }

    private static ByteString read(Path file) throws IOException {
        return ByteString.copyFrom(Files.readAllBytes(file));
    }

    private Path copyOf(Path folder) throws IOException {
        Path copy = group.newPath();
        for (Path file : filesIn(folder)) {
            Path target = copy.resolve(folder.relativize(file));
            MoreFiles.createParentDirectories(target);
            Files.copy(file, target);
        }
        return copy;
    }

    Path completeCopy() throws IOException, InterruptedException {
        awaitComplete();
        return copyOf(random.pick(group.machines).history.folder());
    }

    /** The newest {@code group.yaml} shows that a copy from before its configuration is not the whole history. */
    void auditOutdated(Path copy) throws IOException {
        InvariantViolationException.unless(
                replay(List.of(copy), group.config(), HistoryReplay.TO_THE_END, Hotfix.NONE)
                        .shortfall()
                        .isPresent(),
                TRUE_RECORDS,
                "an audit takes an outdated history for the whole one");
    }

    void audit() throws IOException, InterruptedException {
        Path damaged = completeCopy();
        damage(damaged);
        // Damage after the last batch may hide one more, so an audit rightly refuses it until another file has that
        // batch.
        group.advanceClocks(1);
        awaitComplete();
        Path folder = random.pick(group.machines).history.folder();
        long end = group.oracle.reference().state().sequence();
        checkSizes(folder);
        Audit whole = replay(
                random.below(3) == 0 ? List.of(damaged, folder) : List.of(folder),
                random.pick(List.of(group.config(), group.initialConfig())),
                HistoryReplay.TO_THE_END,
                Hotfix.NONE);
        InvariantViolationException.unless(
                whole.executor().state().sequence() == end
                        && whole.shortfall().isEmpty()
                        && whole.notes().size() == predecessors.size(),
                TRUE_RECORDS,
                "a complete history of %s batches is proven up to %s: %s %s",
                end,
                whole.executor().state().sequence(),
                whole.shortfall(),
                whole.notes());
        group.oracle.checkListing(whole.executor().state());
        checkAttestation(random.pick(group.machines));
        requireRefused(folder, end + 1, Hotfix.NONE, "a batch after the last");
        switch (random.below(5)) {
            case 0 -> requireRefused(folder, HistoryReplay.TO_THE_END, Hotfix.OF_STATE, "a release with another state");
            case 1 ->
                requireRefused(folder, HistoryReplay.TO_THE_END, Hotfix.OF_ANSWERS, "a release with other answers");
            case 2 -> auditBesideAnotherHistory(folder);
            default -> {
                long last = random.pick(List.copyOf(group.oracle.outcomes().keySet()));
                long reached = replay(List.of(folder), group.config(), last, Hotfix.NONE)
                        .executor()
                        .state()
                        .sequence();
                InvariantViolationException.unless(
                        reached == last, TRUE_RECORDS, "a replay up to batch %s ends with batch %s", last, reached);
            }
        }
        for (int i = 0; i < ALTERATIONS; i++) {
            auditAltered(copyOf(folder), i == 0);
        }
    }

    /** A replica signs any batch of its group again as it would have signed it then, and no other. */
    private void checkAttestation(ScriptedReplica machine) {
        long after =
                group.initialConfig().succession().map(Succession::sequence).orElse(0L);
        BatchOutcome batch = random.pick(group.oracle.outcomes().tailMap(after, false).values().stream()
                .map(ConsortiumOracle.Outcome::execution)
                .filter(each -> !each.leaves().isEmpty())
                .toList());
        HeadProto.Builder head = HeadProto.newBuilder()
                .setSequence(batch.sequence())
                .setChainHead(batch.chainHead().bytes());
        InvariantViolationException.unless(
                machine.history
                                .attest(head.build())
                                .equals(machine.sign(batch, 0).getSignature())
                        && machine.history
                                .attest(head.setSequence(batch.sequence() - 1).build())
                                .isEmpty(),
                TRUE_RECORDS,
                "a replica signs batch %s wrongly for an old receipt",
                batch.sequence());
    }

    /** After a retention: the folder has nothing older than its first batch, verifies from there, and continues a later backup. */
    void auditShortened(ScriptedReplica machine, BatchExecutor backup) throws IOException, InterruptedException {
        awaitComplete();

        for (Path file : filesIn(machine.history.folder())) {
            InvariantViolationException.unless(
                    Long.parseLong(MoreFiles.getNameWithoutExtension(file).replaceFirst("-.*", ""))
                            >= machine.history.firstBatch(),
                    TRUE_RECORDS,
                    "a history keeps or fetches batches before %s",
                    machine.history.firstBatch());
            ErasureChecks.requireClean(file);
        }
        long end = group.oracle.reference().state().sequence();
        replay(
                prove(
                        List.of(machine.history.folder()),
                        group.config(),
                        backup.state().sequence() + 1,
                        end),
                Optional.of(backup),
                Hotfix.NONE);
        prove(List.of(machine.history.folder()), group.config(), machine.history.firstBatch(), end);
        requireRefused(machine.history.folder(), end, Hotfix.NONE, "a shortened history for the whole one");
    }

    /** A file ends with the batch that takes it past 32 pages. It loses its decisions once a checkpoint in the folder covers it. */
    private void checkSizes(Path folder) throws IOException {
        long checkpoint = 0;
        NavigableSet<Long> uncompactedEnds = new TreeSet<>();
        for (Path file : filesIn(folder)) {
            ByteString bytes = read(file);
            List<HistoryEntryProto.Builder> entries = Forger.historyEntries(bytes);
            List<HistoryBatchProto> batches = entries.stream()
                    .filter(HistoryEntryProto.Builder::hasBatch)
                    .map(HistoryEntryProto.Builder::getBatch)
                    .toList();
            long earlierBytes = Lists.reverse(batches).stream()
                    .skip(1)
                    .mapToLong(HistoryBatchProto::getSerializedSize)
                    .sum();
            InvariantViolationException.unless(
                    earlierBytes < 32L * group.initialConfig().rules().pageBytes(),
                    BOUNDED_RESOURCES,
                    "a history file goes on after %s bytes",
                    earlierBytes);
            for (HistoryEntryProto.Builder entry : entries) {
                checkpoint = Math.max(
                        checkpoint,
                        entry.getCheckpoint().getCertificate().getSlot().getSequence());
            }
            boolean isIntact = Forger.historyFile(entries).equals(bytes);
            if (isIntact && batches.stream().anyMatch(HistoryBatchProto::hasDecision)) {
                uncompactedEnds.add(entries.get(0).getStart().getSequence() + batches.size());
            }
        }
        // A restarted replica learns of a checkpoint only when it writes one, so the newest may not count yet.
        long covered = checkpoint - 3L * group.initialConfig().rules().checkpointInterval();
        InvariantViolationException.unless(
                uncompactedEnds.headSet(covered).isEmpty(),
                BOUNDED_RESOURCES,
                "the history keeps decisions up to the batches %s, despite checkpoint %s",
                uncompactedEnds,
                checkpoint);
    }

    /** The same keys may have begun another history. Files under its name must neither disturb an audit nor pass for that history. */
    private void auditBesideAnotherHistory(Path folder) throws IOException {
        Path other = copyOf(folder);
        Path files = requireNonNull(filesIn(other).get(0).getParent());
        Digest otherId =
                new Digest(Release.stamp(Digest.of(group.historyId().bytes()).bytes(), Release.NUMBER));
        Files.move(
                files,
                files.resolveSibling(String.valueOf(files.getFileName())
                        .replace(group.historyId().toString(), otherId.toString())));
        long last = group.oracle.reference().state().sequence();
        replay(List.of(other, folder), group.config(), last, Hotfix.NONE);
        if (group.initialConfig().succession().isPresent()) {
            return; // The group.yaml of a recovered group can name only one history.
        }
        try {
            replay(List.of(other), group.config().withHistory(otherId), last, Hotfix.NONE);
        } catch (HistoryException e) {
            return;
        }
        throw new InvariantViolationException(TRUE_RECORDS, "an audit accepts the files of one history for another");
    }

    private void requireRefused(Path folder, long last, Hotfix hotfix, String what) throws IOException {
        InvariantViolationException.unless(
                tryReplay(folder, last, hotfix).isEmpty(), TRUE_RECORDS, "an audit accepts %s", what);
    }

    /** Nobody can tell that the end of a history is missing. But an audit must say so if it leaves out a file's batches. */
    private void auditAltered(Path copy, boolean isContinued) throws IOException {
        List<Path> files = filesIn(copy);
        if (isContinued) {
            BatchOutcome last = group.oracle.outcomes().lastEntry().getValue().execution();
            Files.write(
                    files.get(0)
                            .resolveSibling(String.format(Locale.ROOT, "%018d-00000000.batches", last.sequence() + 1)),
                    group.forger.continuedHistory(last).toByteArray());
        } else if (random.below(3) == 0) {
            damage(copy);
        } else {
            Path file = random.below(2) == 0 ? files.getLast() : random.pick(files);
            Files.write(file, group.forger.alteredHistory(read(file)).toByteArray());
        }
        Optional<Audit> unqualified = tryReplay(copy, HistoryReplay.TO_THE_END, Hotfix.NONE)
                .filter(result -> result.shortfall().isEmpty());
        for (Path file : unqualified.isEmpty() ? List.<Path>of() : filesIn(copy)) {
            List<HistoryEntryProto.Builder> entries = Forger.historyEntries(read(file));
            long batches =
                    entries.stream().filter(HistoryEntryProto.Builder::hasBatch).count();
            long proven = unqualified.orElseThrow().executor().state().sequence();
            InvariantViolationException.unless(
                    batches == 0
                            || !entries.get(0).hasStart()
                            || entries.get(0).getStart().getSequence() + batches <= proven,
                    TRUE_RECORDS,
                    "an audit leaves out the batches after %s without a word",
                    proven);
        }
    }

    /** Empty if the history is refused. */
    private Optional<Audit> tryReplay(Path folder, long last, Hotfix hotfix) throws IOException {
        try {
            return Optional.of(replay(List.of(folder), group.config(), last, hotfix));
        } catch (HistoryException e) {
            return Optional.empty();
        }
    }

    /** Each reported batch must be the next true one, even if the replay fails later. */
    private Audit replay(List<Path> folders, GroupConfig trusted, long last, Hotfix hotfix) throws IOException {
        return replay(prove(folders, trusted, 1, last), Optional.empty(), hotfix);
    }

    private CertifiedHistory prove(List<Path> folders, GroupConfig trusted, long first, long last) throws IOException {
        return CertifiedHistory.prove(
                        ImmutableList.copyOf(Iterables.concat(predecessors, folders)),
                        trusted,
                        first,
                        last,
                        new HistoryReplay.Listener() {})
                .requireReached();
    }

    private Audit replay(CertifiedHistory history, Optional<BatchExecutor> start, Hotfix hotfix) throws IOException {
        Iterator<ConsortiumOracle.Outcome> expected = group.oracle
                .outcomes()
                .tailMap(start.map(executor -> executor.state().sequence()).orElse(0L), false)
                .values()
                .iterator();
        HistoryReplay.Result result = HistoryReplay.run(
                history, start, group.oracle.release(Factoring.NEWEST, hotfix), new HistoryReplay.Listener() {
                    @Override
                    public void executed(BatchOutcome batch, List<HistoryReplay.Call> calls, long agreedTimeMicros) {
                        ConsortiumOracle.Outcome next = Iterators.getNext(expected, null);
                        InvariantViolationException.unless(
                                next != null
                                        && next.execution().chainHead().equals(batch.chainHead())
                                        && next.calls().equals(calls),
                                TRUE_RECORDS,
                                "an audit reports a batch %s that the group has not executed so",
                                batch.sequence());
                    }
                });
        return new Audit(result.executor(), history.shortfall(), history.notes());
    }
}
