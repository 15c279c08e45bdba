package org.kingcobra.workload.consortium;

import com.google.common.base.Ticker;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Backups;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.backup.BackupTaker;
import org.kingcobra.bft.internal.backup.GroupRecord;
import org.kingcobra.bft.internal.backup.StoredGroup;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.wire.BackupRequest;
import org.kingcobra.bft.internal.wire.BackupResponse;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.consortium.FactoringApi.ListStamps;

/** I30 for backups and replicas' folders: they give a true state with every answered command, and an altered one is refused. */
final class BackupChecks {
    private static final int ALTERATIONS = 2;

    private final PartyGroup group;
    private final RandomStream random;
    private final List<Mount> mounts = Factoring.release(Factoring.NEWEST);

    BackupChecks(PartyGroup group) {
        this.group = group;
        this.random = group.random;
    }

    /** The replicas as donors. The hostile one seems the fastest, so a backup asks it often. */
    private final class SimDonors extends Ticker implements BackupTaker.Donors {
        private Duration waited = Duration.ZERO;

        @Override
        public CompletableFuture<BackupResponse> ask(int replica, BackupRequest.Builder request) {
            PartyMachine donor = group.machines.get(replica);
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
        RequestedOperation query = RequestDraws.named(new ListStamps());
        group.call(operator, query);
        boolean isQuiet = random.below(2) == 0;
        if (isQuiet) {
            group.awaitRest();
        }
        long answered = group.oracle.reference().sequence();
        Backups.Backup backup = new BackupTaker(
                        GroupRecord.of(group.founding()),
                        Optional.of(group.history()).filter(unused -> random.below(2) == 0),
                        new SimDonors(),
                        Long.MAX_VALUE)
                .take(file, Duration.ofMinutes(20));
        Breach.unless(
                backup.sequence() >= answered && backup.bytes() == Files.size(file),
                "I30",
                "%s lacks batch %s, or has another size",
                backup,
                answered);
        checkSource(file, backup.sequence());
        long checkpoint =
                new StoredGroup(file).restoreCheckpoint(mounts).executor().sequence();
        if (isQuiet
                && group.oracle.outcomes().subMap(checkpoint, false, answered, true).values().stream()
                        .flatMap(each -> each.calls().stream())
                        .anyMatch(call -> call.request().equals(query))) {
            Breach.unless(
                    new StoredGroup(file)
                            .restore(Factoring.release(Factoring.NEWEST, Hotfix.OF_ANSWERS))
                            .differingSequence()
                            .isPresent(),
                    "I30",
                    "a backup is restored with other answers, and without a warning");
        }
        ByteString bytes = ByteString.copyFrom(Files.readAllBytes(file));
        requireRefused(group.forger.flipped(bytes), group.history(), "a damaged backup");
        requireRefused(bytes, Digest.of(bytes), "a backup of another history");
        for (int i = 0; i < ALTERATIONS; i++) {
            requireRefused(group.forger.alteredBackup(bytes, backup.sequence()), group.history(), "an altered backup");
        }
        return file;
    }

    private void requireRefused(ByteString backup, Digest history, String what) throws IOException {
        Path file = Files.write(group.newPath(), backup.toByteArray());
        try {
            new StoredGroup(file, Optional.of(GroupRecord.of(group.config())), Optional.of(history)).restore(mounts);
        } catch (IOException | MalformedStateException e) {
            return;
        }
        throw new Breach("I30", what + " is accepted");
    }

    private void checkSource(Path source, long sequence) throws IOException, MalformedStateException {
        StoredGroup stored = random.below(2) == 0
                ? new StoredGroup(source)
                : new StoredGroup(source, Optional.of(GroupRecord.of(group.founding())), Optional.of(group.history()));
        StoredGroup.Restored restored = stored.restore(mounts);
        Breach.unless(
                StoredGroup.isAt(source)
                        && stored.history().equals(group.history())
                        && stored.group().services().equals(GroupRecord.ServiceRecord.of(mounts))
                        && stored.group()
                                .chain()
                                .newest()
                                .equals(group.config().chain().newest()),
                "I30",
                "a copy of the group describes it falsely");
        Breach.unless(
                restored.executor().sequence() == sequence
                        && stored.sequence() == sequence
                        && stored.votedSequence() >= sequence
                        && restored.differingSequence().isEmpty(),
                "I30",
                "a copy of batch %s claims batch %s, gives batch %s, and differs at %s",
                sequence,
                stored.sequence(),
                restored.executor().sequence(),
                restored.differingSequence());
        group.oracle.checkState(restored.executor(), "I30", "a restored copy");
        if (sequence == group.oracle.reference().sequence()) {
            group.oracle.checkRead(restored.executor(), ClientId.AUTHORITY, RequestDraws.named(new ListStamps()));
        }
        Mount one = random.pick(mounts);
        BatchExecutor part = stored.restoreCheckpoint(List.of(one)).executor();
        ConsortiumOracle.Outcome then = group.oracle.outcomes().get(part.sequence());
        Breach.unless(
                sequence - part.sequence() <= 3L * part.rules().checkpointInterval()
                        && (then == null
                                || Objects.equals(
                                        then.roots().get(one.name()),
                                        part.stateRoots().get(one.name()))),
                "I30",
                "the checkpoint of one service is false or old");
    }

    /** Copies the folders of three replicas, and checks them together. One copy is older, and another is damaged. */
    Path copyFolders(Runnable business) throws IOException, MalformedStateException {
        Path parent = group.newPath();
        int first = random.below(group.machines.size());
        for (int i = 0; i < 3; i++) {
            group.awaitRest();
            PartyMachine machine = group.machines.get((first + i) % group.machines.size());
            Path folder = parent.resolve(machine.party);
            Map<Path, ByteString> files = new TreeMap<>(
                    Map.of(folder.resolve(GroupRecord.FILE), machine.record().toFile()));
            machine.disk.files().forEach(name -> files.putIfAbsent(folder.resolve(name), machine.disk.read(name)));
            machine.disk
                    .archivedFiles()
                    .forEach((name, bytes) ->
                            files.put(folder.resolve("archive/" + name.substring(0, 2) + "/" + name), bytes));
            for (Map.Entry<Path, ByteString> file : files.entrySet()) {
                MoreFiles.createParentDirectories(file.getKey());
                Files.write(
                        file.getKey(),
                        (i == 1 && random.below(4) == 0 ? group.forger.flipped(file.getValue()) : file.getValue())
                                .toByteArray());
            }
            if (i == 0) {
                checkSource(folder, machine.state().sequence());
                business.run();
            }
        }
        checkSource(parent, group.oracle.reference().sequence());
        return parent;
    }

    /** Puts the folder that a recovery has written onto a simulated disk. */
    static void load(Path folder, SimDisk disk) throws IOException {
        for (Path file : ImmutableSortedSet.copyOf(
                Iterables.filter(MoreFiles.fileTraverser().breadthFirst(folder), Files::isRegularFile))) {
            String name = String.valueOf(file.getFileName());
            ByteString bytes = ByteString.copyFrom(Files.readAllBytes(file));
            var unused = folder.equals(file.getParent()) ? disk.append(name, bytes) : disk.archive(name, bytes);
        }
        disk.settle();
    }
}
