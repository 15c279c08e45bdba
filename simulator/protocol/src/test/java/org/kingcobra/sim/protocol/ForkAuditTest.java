package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.internal.archive.backup.LogOwner;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.storage.log.LogMode;
import org.kingcobra.bft.internal.storage.log.ReplicaLog;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.verify.ForkAudit;
import org.kingcobra.bft.verify.OfflineVerifier;
import org.kingcobra.sim.internal.group.GroupIdentities;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.random.RandomStream;

/**
 * With f+1 to 2f faulty replicas, the audit of the simulated disks names at least f+1 of them in every fork, and never an honest one.
 * Even seeds have four replicas, and odd ones seven. {@code -Dkingcobra.fork.seed=N} begins at another seed.
 */
class ForkAuditTest {
    private static final long FIRST_SEED = Long.getLong("kingcobra.fork.seed", 0);

    @TempDir
    private Path folder;

    private final TreeMap<String, Integer> counts = new TreeMap<>();

    @Test
    @Tag("scaled")
    void auditNamesTheFaultyReplicasOfEachFork() throws IOException {
        auditForks(Math.max(6, TestCluster.seeds(50)));
    }

    @Test
    @Tag("nightly")
    @Tag("long")
    void auditNamesTheFaultyReplicasOfTwoThousandForks() throws IOException {
        auditForks(2_000);
        assertTrue(count("forks after which an honest replica diverged") > 0, counts::toString);
        assertTrue(count("forks with a second membership") > 0, counts::toString);
    }

    /** The evidence may be gone with the folder, so only the honest replicas' innocence is demanded. */
    @Test
    @Tag("scaled")
    @Tag("nightly")
    void auditNamesNoHonestReplicaThatLostItsFolderDuringAFork() throws IOException {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + TestCluster.seeds(20); seed++) {
            audit(seed, new ForkSchedule(seed, seed % 2 == 0 ? 4 : 7).play(/* losesDisks= */ true));
        }
    }

    private void auditForks(int forks) throws IOException {
        for (long seed = FIRST_SEED; count("forks") < forks; seed++) {
            assertTrue(seed - FIRST_SEED < 3L * forks, () -> "too few schedules fork: " + counts);
            ForkSchedule run = new ForkSchedule(seed, seed % 2 == 0 ? 4 : 7).play(/* losesDisks= */ false);
            ForkAudit audit = audit(seed, run);
            countIf(true, "schedules");
            if (run.firstFork() < Long.MAX_VALUE) {
                String replay = replay(seed, audit);
                assertEquals(1, audit.forks().size(), replay);
                assertTrue(audit.forks().get(0).sequence() <= run.firstFork(), replay);
                assertTrue(audit.faulty().size() > run.f(), replay);
                countFork(run, audit);
            }
        }
        System.out.println(counts);
        assertTrue(10 * count("forks across regencies") >= forks, counts::toString);
        assertTrue(count("forks with a proof of a hidden lock") > 0, counts::toString);
    }

    private void countFork(ForkSchedule run, ForkAudit audit) {
        List<ForkAudit.Branch> branches = audit.forks().get(0).branches();
        countIf(true, "forks");
        countIf(true, "forks of " + run.faulty.size() + " faulty among " + run.group.replicaCount());
        countIf(branches.get(0).regency() != branches.get(1).regency(), "forks across regencies");
        countIf(
                audit.faulty().stream().anyMatch(named -> named.fault().kind() == ReplicaFault.Kind.HID_A_LOCK),
                "forks with a proof of a hidden lock");
        countIf(audit.faulty().size() == run.faulty.size(), "forks with all faulty replicas named");
        run.stops.forEach(reason -> countIf(true, "forks after which an honest replica stopped: " + reason));
        countIf(run.hasDiverged, "forks after which an honest replica diverged");
        countIf(run.hasChangedMembership, "forks with a second membership");
    }

    private void countIf(boolean condition, String what) {
        counts.merge(what, condition ? 1 : 0, Integer::sum);
    }

    private int count(String what) {
        return counts.getOrDefault(what, 0);
    }

    private static String replay(long seed, Object found) {
        return "replay with -Dkingcobra.fork.seed=" + seed + ": " + found;
    }

    /**
     * Audits the run, and demands that no honest replica has signed evidence or is named, and that each proof convinces
     * a third party.
     */
    private ForkAudit audit(long seed, ForkSchedule run) throws IOException {
        assertEquals(List.of(), run.violations, () -> replay(seed, "faulty are " + run.faulty));
        GroupIdentities identities = run.group.identities();
        Path all = Files.createDirectory(folder.resolve("seed-" + seed));
        ForkAudit audit =
                ForkAudit.of(folders(all, run), identities.membership().chain(), identities.keys());
        OfflineVerifier thirdParty = new OfflineVerifier(identities.genesis(), identities.keys());
        for (ForkAudit.FaultyVoter named : audit.faulty()) {
            assertTrue(run.faulty.contains(named.fault().replica()), () -> replay(seed, audit));
            assertEquals(
                    Optional.of(identities.replica(named.fault().replica()).id()),
                    thirdParty.convicted(named.fault().evidence()),
                    () -> replay(seed, audit));
        }
        MoreFiles.deleteRecursively(all, RecursiveDeleteOption.ALLOW_INSECURE);
        return audit;
    }

    /** A faulty replica hands in nothing, forgeries, or a damaged folder. Those come first, so that the audit meets them first. */
    private static List<Path> folders(Path all, ForkSchedule run) throws IOException {
        RandomStream random = run.group.random("folders");
        List<Path> folders = new ArrayList<>();
        for (int replicaId : run.faulty) {
            int choice = random.below(4);
            if (choice == 0) {
                folders.add(copy(forgeries(run, replicaId), all.resolve("forged-" + replicaId)));
            } else if (choice == 1) {
                SimDisk disk = random.pick(run.disks(replicaId));
                IntStream.range(0, 20).forEach(flip -> disk.rot());
                folders.add(copy(disk, all.resolve("damaged-" + replicaId)));
            }
        }
        for (int replicaId : run.honest) {
            folders.add(copy(run.disks(replicaId).get(0), all.resolve("replica-" + replicaId)));
        }
        return folders;
    }

    private static Path copy(SimDisk disk, Path target) throws IOException {
        Files.createDirectory(target);
        for (String file : disk.files()) {
            Files.write(target.resolve(file), disk.read(file).toByteArray());
        }
        return target;
    }

    /** Decisions, locks and empty STOPDATAs in the names of all replicas. No signature is valid, so they convict nobody. */
    private static SimDisk forgeries(ForkSchedule run, int replicaId) {
        Digest group = run.group.identities().groupId();
        SimDisk disk = run.group.machines().newDisk("forged disk " + replicaId);
        ReplicaLog log = ReplicaLog.open(
                        disk,
                        new ReplicaLog.LogSettings(
                                new LogOwner(group, replicaId, group).encode(), 1, SimDisk.SEGMENT_BYTES))
                .log();
        log.beginIncarnation(ByteString.EMPTY, LogMode.DURABLE);
        ByteString body = MessageCodec.encode(new StopDataBody(Optional.empty(), List.of(), List.of()));
        List<Vote> stopData = forged(run, replicaId, SignedKind.STOP_DATA, new Slot(0, 9, 0), Digest.of(body));
        log.append(new LogRecord.Entered(new Message.Sync(
                stopData.get(0),
                stopData.stream()
                        .map(vote -> new Message.SignedStopData(vote, body))
                        .toList())));
        for (long sequence = 1; sequence <= 20; sequence++) {
            Slot slot = new Slot(0, sequence % 2, sequence);
            List<Vote> accepts = forged(run, replicaId, SignedKind.ACCEPT, slot, group);
            log.append(new LogRecord.Accepted(
                    accepts.get(0), Certificate.of(forged(run, replicaId, SignedKind.WRITE, slot, group))));
            log.append(new LogRecord.Decided(Certificate.of(accepts), Optional.empty()));
        }
        return disk;
    }

    private static List<Vote> forged(ForkSchedule run, int forger, SignedKind kind, Slot slot, Digest digest) {
        ByteString signature = run.group.identities().replica(forger).sign(digest);
        return IntStream.range(0, run.group.replicaCount())
                .mapToObj(name -> new Vote(kind, slot, digest, name, signature))
                .toList();
    }
}
