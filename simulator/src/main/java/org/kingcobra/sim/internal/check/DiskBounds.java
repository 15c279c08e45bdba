package org.kingcobra.sim.internal.check;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.log.VoteRing;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.SimEvent.CheckpointStable;
import org.kingcobra.sim.check.SimEvent.Crashed;
import org.kingcobra.sim.check.SimEvent.Started;
import org.kingcobra.sim.check.SimEvent.UsageSampled;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimDisk.DiskUse;

/**
 * I13 of disks: what is not needed any more goes, and what is needed is not written over and over.
 *
 * <p>A stable checkpoint is settled once its snapshot is synced. The next checkpoint finishes the snapshot at the latest.
 * A log needs two snapshots and the records after the older one. A replica votes at most 2K + W sequences, that is three
 * checkpoints, beyond a stable one. So no file is older than the checkpoint that settled four before the newest.
 *
 * <p>Page files may be older; those of one snapshot hold at most twice as much as the largest. Files from before a crash
 * may stay until as many checkpoints have settled again. Nothing settles on a disk that is full or fails.
 *
 * <p>The ring of votes has a fixed bound of its own.
 */
final class DiskBounds implements Check {
    /** The newest settled one and the four before. */
    private static final int SETTLED_NEEDED = 5;

    /** Of each file of pages that a snapshot shares with those before, all that are newer are smaller together. */
    private static final int PAGE_FILES = 16;

    /** The file that says that a replica was never started. */
    private static final int TOKENS = 1;

    /**
     * A stable checkpoint.
     *
     * @param syncsAsked when it became stable, or overdue
     * @param isOverdue whether a later checkpoint is stable, so that all slices must be written
     */
    private record Stable(long atMicros, long sequence, long syncsAsked, boolean isOverdue) {
        boolean isSettled(SimDisk disk) {
            return syncsAsked < disk.syncsDone() && (isOverdue || disk.isBegunAndSynced(snapshotFile(sequence)));
        }

        Stable overdue(SimDisk disk) {
            return isOverdue ? this : new Stable(atMicros, sequence, disk.syncsAsked(), true);
        }
    }

    /** What one seat has been through. */
    private static final class Seat {
        private final List<Stable> settled = new ArrayList<>();
        private final List<Stable> unsettled = new ArrayList<>(); // one at most
        /** The highest one of each membership. */
        private final TreeMap<Long, Long> regencies = new TreeMap<>();

        private long stable;
        private long starts;
        private long startedMicros;
        private long stableAtStart;

        void startOver() {
            settled.clear();
            unsettled.clear();
        }

        void start(long atMicros) {
            startOver();
            starts++;
            startedMicros = atMicros;
            stableAtStart = stable;
        }

        /** Whether nothing that began at this time can be needed any more. */
        boolean isBehind(Stable settledLongAgo, long micros) {
            boolean isLeft = micros < startedMicros && settledLongAgo.sequence() < stableAtStart;
            return micros < settledLongAgo.atMicros() && !isLeft;
        }

        /** In each a replica may vote for a sequence anew. */
        long regencies() {
            long count = 0;
            for (long highest : regencies.values()) {
                count += highest + 1;
            }
            return count;
        }
    }

    private final RunContext facts;
    private final Violations findings;
    private final List<Seat> seats;

    DiskBounds(RunContext facts, Violations findings) {
        this.facts = facts;
        this.findings = findings;
        this.seats = Stream.generate(Seat::new).limit(facts.replicas()).toList();
    }

    @Override
public void on(SimEvent event) {
if (event instanceof Started started) {
        seats.get(started.replicaId()).start(started.atMicros());
    } else if (event instanceof Crashed crashed) {
        seats.get(crashed.replicaId()).startOver();
    } else if (event instanceof CheckpointStable stable) {
onCheckpointStable(stable);
} else if (event instanceof UsageSampled sampled) {
onUsageSampled(sampled);
}
}



    

    private void onCheckpointStable(CheckpointStable event) {
        Seat here = seats.get(event.replicaId());
        SimDisk disk = facts.seats().disk(event.replicaId());
        settle(here, disk);
        here.stable = Math.max(here.stable, event.sequence());
        here.unsettled.replaceAll(before -> before.overdue(disk));
        if (disk.takesWrites() && here.unsettled.isEmpty()) {
            here.unsettled.add(new Stable(event.atMicros(), event.sequence(), disk.syncsAsked(), false));
        }
    }

    /** The head of a snapshot, which is written last. */
    static String snapshotFile(long sequence) {
        return "snapshot-" + HexFormat.of().toHexDigits(sequence);
    }

    private static void settle(Seat here, SimDisk disk) {
        if (!here.unsettled.isEmpty() && here.unsettled.get(0).isSettled(disk)) {
            here.settled.add(here.unsettled.remove(0));
        }
    }

    private void onUsageSampled(UsageSampled event) {
long atMicros = event.atMicros();
int replicaId = event.replicaId();
        Seat here = seats.get(replicaId);
        SimDisk disk = facts.seats().disk(replicaId);
        settle(here, disk);
        facts.seats()
                .regency(replicaId)
                .ifPresent(now -> here.regencies.merge(now.membership(), now.regency(), Math::max));
        DiskUse all = disk.use();
        DiskUse ring = disk.ringUse();
        expect(atMicros, replicaId, ring, allowedRing(disk));
        DiskUse use = new DiskUse(all.bytes() - ring.bytes(), all.files() - ring.files(), all.oldestMicros());
        int enough = here.settled.size() - SETTLED_NEEDED;
        long behind = 0;
        if (enough >= 0) {
            Stable oldest = here.settled.get(enough);
            behind = oldest.sequence();
            if (here.isBehind(oldest, use.oldestMicros())) {
                add(
                        atMicros,
                        replicaId,
                        use,
                        "one of which is from " + use.oldestMicros() + " us, before the checkpoint at " + behind
                                + ", after which " + (SETTLED_NEEDED - 1) + " have settled");
            }
        }
        expect(atMicros, replicaId, use, allowed(disk, here, behind));
    }

    /** One Decided and one Executed a sequence, one Wrote and one Accepted of it in each regency, three of the regency, and what opens a segment. */
    private DiskUse allowed(SimDisk disk, Seat here, long behind) {
        long sequences = here.stable + facts.openMax() - behind;
        long checkpoints = sequences / facts.settings().checkpointInterval() + 1;
        long openings = checkpoints + here.starts + disk.failures();
        long records = sequences * (2 * here.regencies() + 2) + 3 * here.regencies() + openings;
        long logged = records * (disk.largestWrite("log-") + disk.largestWrite("marks-"));
        long snapshot = disk.largestFile("snapshot-") + 2L * disk.largestFile("pages-");
        long segments = openings + logged / RunContext.SEGMENT_BYTES;
        return new DiskUse(
                logged + checkpoints * snapshot + disk.largestFile("first-"),
                (int) (2 * segments + 2 * checkpoints + PAGE_FILES + TOKENS),
                behind);
    }

    /** The current ring, and one for each divergence that has left a note.  */
    private static DiskUse allowedRing(SimDisk disk) {
        int notes = disk.largestFile("diverged-") > 0 ? VoteRing.KEPT_RINGS : 0;
        int files = (1 + notes) * RunContext.RING.files();
        long fileBytes = Math.max(RunContext.RING.fileBytes(), disk.largestWrite("votes-"));
        return new DiskUse(files * fileBytes + (long) notes * disk.largestFile("diverged-"), files + notes, 0);
    }

    private void expect(long atMicros, int replicaId, DiskUse use, DiskUse allowed) {
        if (use.bytes() > allowed.bytes() || use.files() > allowed.files()) {
            add(atMicros, replicaId, use, "of " + allowed.bytes() + " in " + allowed.files());
        }
    }

    private void add(long atMicros, int replicaId, DiskUse use, String what) {
        findings.add(new Violation(
                "I13",
                atMicros,
                replicaId,
                0,
                "its disk keeps " + use.bytes() + " bytes in " + use.files() + " files, " + what));
    }
}
