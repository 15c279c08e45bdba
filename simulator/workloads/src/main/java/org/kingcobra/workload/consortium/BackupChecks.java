package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.TRUE_RECORDS;

import com.google.common.base.Ticker;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.internal.archive.backup.BackupTaker;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.script.ScriptedReplica;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.consortium.FactoringApi.ListStamps;

/**
 * Checks {@code true-records} for backups and replicas' folders: they give a true state with every answered command,
 * and an altered one gives no false state.
 */
final class BackupChecks {
    private static final int ALTERATIONS = 2;

    /** {@link Hotfix#OF_ANSWERS} changes the answer to this query. */
    private static final RequestedOperation STAMPS = RequestedOperation.of(new ListStamps());

    private final GroupDriver group;
    private final RandomStream random;
    private final List<Mount> mounts;
    /** No copy may know less. A standby can replace a Byzantine voter while a backup is taken. */
    private final long firstConfiguration;

    BackupChecks(GroupDriver group) {
        this.group = group;
        this.mounts = group.oracle.release(Factoring.NEWEST);
        this.random = group.random;
        this.firstConfiguration = group.configuration().number();
    }

    /** The replicas as donors. The hostile one seems the fastest, so a backup asks it often. */
    private final class SimDonors extends Ticker implements BackupTaker.Donors {
        private final Set<Integer> unreachable;
        private final boolean asksForCheckpoint;
        private Duration waited = Duration.ZERO;

        /** @param asksForCheckpoint the tool of release 1 does not, so its backups have a tail */
        SimDonors(Set<Integer> unreachable, boolean asksForCheckpoint) {
            this.asksForCheckpoint = asksForCheckpoint;
            this.unreachable = unreachable;
        }

        @Override
        public CompletableFuture<BackupResponse> ask(int replica, BackupRequest.Builder request) {
            if (unreachable.contains(replica)
                    || group.machine(replica).filter(ScriptedReplica::isRunning).isEmpty()) {
                return CompletableFuture.failedFuture(new IOException("no link"));
            }
            ScriptedReplica donor = group.machine(replica).orElseThrow();
            if (!asksForCheckpoint) {
                request.clearCheckpointAt();
            }
            BackupResponse.Builder response = donor.answerBackup(request.build());
            if (group.forger.runs(donor)) {
                return group.forger.backupResponse(request.build(), response);
            }
            waited = waited.plusSeconds(1);
            return CompletableFuture.completedFuture(response.build());
        }

        @Override
        public Ticker ticker() {
            return this;
        }

        @Override
        public long read() {
            return waited.toNanos();
        }

        @Override
        public void pause(Duration duration) {
            waited = waited.plus(duration);
            group.pass(TimeUnit.MICROSECONDS.convert(duration));
        }
    }

    /** Takes a backup with the {@code group.yaml} of the first day, and checks it and some altered copies. */
    Path takeBackup(Identity operator) throws IOException, InterruptedException, MalformedStateException {
        Path file = group.newPath();
        boolean isQuiet = random.below(2) == 0;
        if (!isQuiet) {
            group.beginFaults();
        }
        group.call(operator, STAMPS);
        if (isQuiet) {
            group.awaitRest();
        }
        long answered = group.oracle.reference().state().sequence();
        boolean asksForCheckpoint = random.below(2) == 0;
        Backups.Backup backup = take(file, asksForCheckpoint);
        group.awaitRest();
        if (asksForCheckpoint && isQuiet) {
            requireNoTail(file, backup);
        }
        InvariantViolationException.unless(
                backup.sequence() >= answered && backup.bytes() == Files.size(file),
                TRUE_RECORDS,
                "%s lacks batch %s, or has another size",
                backup,
                answered);
        requireNoBackup(file, Set.of(), "over another file");
        List<Integer> voters = new ArrayList<>(group.configuration().voters());
        Collections.rotate(voters, random.below(voters.size()));
        requireNoBackup(
                group.newPath(),
                Set.copyOf(voters.subList(group.configuration().size().quorum() - 1, voters.size())),
                "without a quorum");
        checkSource(file, backup.sequence());
        if (isQuiet) {
            checkOtherAnswers(file, answered);
        }
        ByteString bytes = ByteString.copyFrom(Files.readAllBytes(file));
        requireRefused(group.forger.flipped(bytes), group.historyId(), "a damaged backup");
        requireRefused(bytes, Digest.of(bytes), "a backup of another history");
        for (int i = 0; i < ALTERATIONS; i++) {
            checkAltered(group.forger.alteredBackup(bytes, backup.sequence()), backup.sequence());
        }
        return file;
    }

    /** Only then can a later release open the file. Under faults, the group may fail to take a checkpoint in time. */
    private void requireNoTail(Path file, Backups.Backup backup) throws IOException, MalformedStateException {
        long checkpoint = new StoredGroup(file)
                .restoreCheckpoint(mounts)
                .executor()
                .state()
                .sequence();
        InvariantViolationException.unless(
                checkpoint == backup.sequence(), TRUE_RECORDS, "%s has a tail after checkpoint %s", backup, checkpoint);
    }

    private Backups.Backup take(Path file, boolean asksForCheckpoint) throws IOException, InterruptedException {
        return new BackupTaker(
                        GroupRecord.of(group.initialConfig()),
                        Optional.of(group.historyId()).filter(_ -> random.below(2) == 0),
                        new SimDonors(Set.of(), asksForCheckpoint),
                        Long.MAX_VALUE)
                .take(file, Duration.ofMinutes(20));
    }

    /** A backup of the newest checkpoint, from which a hostile party has removed all batches. */
    Path takeCutBackup() throws IOException, InterruptedException {
        Path file = group.newPath();
        take(file, /* asksForCheckpoint= */ false);
        return Files.write(
                file,
                Forger.cutBackup(ByteString.copyFrom(Files.readAllBytes(file))).toByteArray());
    }

    /** After a change of the voters, a checkpoint by the earlier keys must not displace a true one, whichever batch it claims. */
    void checkRetiredKeys() throws IOException, InterruptedException, MalformedStateException {
        if (group.configuration().number() == 0) {
            return;
        }
        List<Path> both = new ArrayList<>(List.of(group.newPath()));
        long last = take(both.get(0), /* asksForCheckpoint= */ false).sequence();
        Optional<ByteString> forged =
                group.forger.backupByRetiredKeys(ByteString.copyFrom(Files.readAllBytes(both.get(0))));
        if (forged.isPresent()) {
            both.add(random.below(2), Files.write(group.newPath(), forged.get().toByteArray()));
            long recovered = new StoredGroup(both, Optional.of(GroupRecord.of(group.config())), Optional.empty())
                    .restore(mounts)
                    .executor()
                    .state()
                    .sequence();
            InvariantViolationException.unless(
                    recovered == last,
                    TRUE_RECORDS,
                    "retired keys move the recovery of batch %s to batch %s",
                    last,
                    recovered);
        }
    }

    private void requireNoBackup(Path file, Set<Integer> unreachable, String when)
            throws IOException, InterruptedException {
        Set<Path> before = Set.copyOf(MoreFiles.listFiles(group.initialConfig().keyFolder()));
        try {
            new BackupTaker(
                            GroupRecord.of(group.config()),
                            Optional.of(group.historyId()),
                            new SimDonors(unreachable, /* asksForCheckpoint= */ false),
                            Long.MAX_VALUE)
                    .take(file, Duration.ZERO);
        } catch (IOException e) {
            InvariantViolationException.unless(
                    before.equals(
                            Set.copyOf(MoreFiles.listFiles(group.initialConfig().keyFolder()))),
                    TRUE_RECORDS,
                    "a failed backup leaves or removes a file");
            return;
        }
        throw new InvariantViolationException(TRUE_RECORDS, "a backup is taken " + when);
    }

    /** A restore executes the batches after the checkpoint again, and must warn if the release answers them differently. */
    private void checkOtherAnswers(Path source, long last) throws IOException, MalformedStateException {
        StoredGroup stored = new StoredGroup(source);
        long checkpoint = stored.restoreCheckpoint(mounts).executor().state().sequence();
        if (group.oracle.outcomes().tailMap(checkpoint, false).values().stream()
                .filter(each -> each.execution().sequence() <= last)
                .flatMap(each -> each.calls().stream())
                .anyMatch(call -> call.request().equals(STAMPS) && call.reply().isDone())) {
            InvariantViolationException.unless(
                    warnsOfRelease(stored.restore(group.oracle.release(Factoring.NEWEST, Hotfix.OF_ANSWERS))),
                    TRUE_RECORDS,
                    "a copy is restored with other answers, and without a warning");
        }
    }

    private static boolean warnsOfRelease(StoredGroup.Restored restored) {
        return !restored.differences().isEmpty();
    }

    private void requireRefused(ByteString backup, Digest historyId, String what) throws IOException {
        InvariantViolationException.unless(restore(backup, historyId).isEmpty(), TRUE_RECORDS, "%s is accepted", what);
    }

    /** An altered backup may still give true batches, but never a further one, and never without a warning. */
    private void checkAltered(ByteString backup, long last) throws IOException {
        Optional<StoredGroup.Restored> restored = restore(backup, group.historyId());
        if (restored.isPresent()) {
            InvariantViolationException.unless(
                    restored.get().executor().state().sequence() <= last
                            && (!restored.get().warnings().isEmpty() || warnsOfRelease(restored.get())),
                    TRUE_RECORDS,
                    "an altered backup is accepted");
            group.oracle.checkState(restored.get().executor().state(), TRUE_RECORDS, "an altered backup");
        }
    }

    private Optional<StoredGroup.Restored> restore(ByteString backup, Digest historyId) throws IOException {
        Path file = Files.write(group.newPath(), backup.toByteArray());
        try {
            return Optional.of(
                    new StoredGroup(List.of(file), Optional.of(GroupRecord.of(group.config())), Optional.of(historyId))
                            .restore(mounts));
        } catch (IOException | MalformedStateException e) {
            return Optional.empty();
        }
    }

    private void checkSource(Path source, long sequence) throws IOException, MalformedStateException {
        StoredGroup stored = random.below(2) == 0
                ? new StoredGroup(source)
                : new StoredGroup(
                        List.of(source),
                        Optional.of(GroupRecord.of(group.initialConfig())),
                        Optional.of(group.historyId()));

        StoredGroup.Restored restored = stored.restore(mounts);
        Configuration newest = stored.group().chain().newest();
        InvariantViolationException.unless(
                StoredGroup.isAt(source)
                        && restored.historyId().equals(group.historyId())
                        && stored.group().services().equals(GroupRecord.servicesOf(mounts))
                        && newest.number() >= firstConfiguration
                        && group.config().chain().numbered(newest.number()).equals(Optional.of(newest)),
                TRUE_RECORDS,
                "a copy of the group describes it falsely");
        InvariantViolationException.unless(
                restored.executor().state().sequence() == sequence
                        && stored.sequence() == sequence
                        && !warnsOfRelease(restored),
                TRUE_RECORDS,
                "a copy of batch %s claims batch %s, gives batch %s, and warns %s",
                sequence,
                stored.sequence(),
                restored.executor().state().sequence(),
                restored.differences());
        group.oracle.checkState(restored.executor().state(), TRUE_RECORDS, "a restored copy");
        if (sequence == group.oracle.reference().state().sequence()) {
            group.oracle.checkRead(restored.executor().state(), ClientId.AUTHORITY, STAMPS);
        }
        Mount one = random.pick(mounts);
        GroupState part = stored.restoreCheckpoint(List.of(one)).executor().state();
        ConsortiumOracle.Outcome then = group.oracle.outcomes().get(part.sequence());
        InvariantViolationException.unless(
                sequence - part.sequence() <= 3L * part.rules().checkpointInterval()
                        && (then == null
                                || Objects.equals(
                                        then.roots().get(one.name()),
                                        part.stateRoots().get(one.name()))),
                TRUE_RECORDS,
                "the checkpoint of one service is false or old");
    }

    /** Copies the folders of three replicas, and checks them together. One copy is older, and another is damaged. */
    Path copyFolders(Identity operator, Runnable business) throws IOException, MalformedStateException {
        group.call(operator, STAMPS);
        Path parent = group.newPath();
        int first = random.below(group.machines.size());
        for (int i = 0; i < 3; i++) {
            group.awaitRest();
            ScriptedReplica machine = group.machines.get((first + i) % group.machines.size());
            Path folder = parent.resolve(machine.party);
            copyFolder(machine, folder, /* isDamaged= */ i == 1);
            if (i == 0) {
                checkSource(folder, machine.state().sequence());
                checkOtherAnswers(folder, machine.state().sequence());
                business.run();
            }
        }
        checkSource(parent, group.oracle.reference().state().sequence());
        return parent;
    }

    private void copyFolder(ScriptedReplica machine, Path folder, boolean isDamaged) throws IOException {
        Map<Path, ByteString> files = new TreeMap<>(
                Map.of(folder.resolve(GroupRecord.FILE), machine.record().toFile()));
        // A replica that distrusts its files quarantines them, and a recovery must still find them.
        Path log = random.below(3) == 0 ? folder.resolve("quarantine/1") : folder;
        machine.disk.files().forEach(name -> files.putIfAbsent(log.resolve(name), machine.disk.read(name)));
        for (Map.Entry<Path, ByteString> file : files.entrySet()) {
            MoreFiles.createParentDirectories(file.getKey());
            Files.write(
                    file.getKey(),
                    (isDamaged && random.below(4) == 0 ? group.forger.flipped(file.getValue()) : file.getValue())
                            .toByteArray());
        }
    }

    /** An operator puts a folder of the recovered group beside those of the lost one. Only a {@code group.yaml} may choose between them. */
    void checkBeside(Path lostFolders) throws IOException, MalformedStateException {
        group.awaitRest();
        Path own = lostFolders.resolve("recovered");
        copyFolder(random.pick(group.machines), own, /* isDamaged= */ false);
        checkSource(own, group.oracle.reference().state().sequence());
        Succession from = group.initialConfig().succession().orElseThrow();
        long chosen = new StoredGroup(
                        List.of(lostFolders), Optional.of(GroupRecord.of(from.predecessor())), Optional.empty())
                .sequence();
        InvariantViolationException.unless(
                chosen == from.sequence(), TRUE_RECORDS, "the lost group's folders claim batch %s", chosen);
        try {
            throw new InvariantViolationException(
                    TRUE_RECORDS,
                    "the folders of two groups pass for history "
                            + new StoredGroup(lostFolders).restore(mounts).historyId());
        } catch (IOException e) {
            InvariantViolationException.unless(
                    String.valueOf(e.getMessage()).contains("several histories"), TRUE_RECORDS, "%s", e);
        }
    }

    /** Puts the folder that a recovery has written onto a simulated disk. */
    static void load(Path folder, SimDisk disk) throws IOException {
        for (Path file : ImmutableSortedSet.copyOf(Iterables.filter(
                MoreFiles.fileTraverser().breadthFirst(folder),
                each -> Files.isRegularFile(each) && !each.startsWith(folder.resolve("rebuilt"))))) {
            String name = String.valueOf(file.getFileName());
            ByteString bytes = ByteString.copyFrom(Files.readAllBytes(file));
            var _ = disk.append(name, bytes);
        }
        disk.settle();
    }
}
