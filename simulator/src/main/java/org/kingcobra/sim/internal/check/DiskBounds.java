package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.storage.log.RetainedSegments;
import org.kingcobra.bft.internal.storage.log.VoteRing;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.CheckpointStable;
import org.kingcobra.sim.internal.event.SimEvent.Crashed;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.SimEvent.UsageSampled;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimDisk.DiskUse;

/**
 * Checks {@code bounded-resources} for disks: a replica deletes the files that it no longer needs, and does not write
 * the others over and over.
 *
 * <p>A stable checkpoint is settled once its snapshot is synced. The next checkpoint finishes the snapshot at the
 * latest. A log needs two snapshots and the records after the older one. A replica votes at most 2K + W sequences, that
 * is three checkpoints, beyond a stable one. So no file is older than the checkpoint that settled four before the
 * newest.
 *
 * <p>Page files may be older; those of one snapshot hold at most twice as much as the largest. Files from before a
 * crash may stay until as many checkpoints have settled again. Nothing settles on a disk that is full or fails.
 *
 * <p>The ring of votes has a fixed bound of its own. The segments for lagging peers are bounded by the size of the state.
 */
final class DiskBounds implements Check {
    /** The newest settled checkpoint and the four before it. */
    private static final int SETTLED_NEEDED = 5;

    /** A snapshot has few page files, because each shared one is larger than all newer ones together. */
    private static final int PAGE_FILES = 16;

    /** The file that marks a first boot, and the marker of intact pages, which a crash may double. */
    private static final int TOKENS = 3;

    /** A head has 53 bytes for each page of 256. The rest allows for growth since the last head was written. */
    private static final int STATE_BYTES_PER_HEAD_BYTE = 8;

    /**
     * A stable checkpoint.
     *
     * @param syncsAsked the number of requested syncs when it became stable or overdue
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

    /** The checkpoints, starts and regencies of one replica. */
    private static final class ReplicaHistory {
        private final List<Stable> settled = new ArrayList<>();
        private final List<Stable> unsettled = new ArrayList<>(); // one at most
        /** The highest regency of each membership. */
        private final TreeMap<Long, Long> regencies = new TreeMap<>();

        private long stable;
        private long starts;
        private long startedMicros;
        private long stableAtStart;

        void reset() {
            settled.clear();
            unsettled.clear();
        }

        void start(long atMicros) {
            reset();
            starts++;
            startedMicros = atMicros;
            stableAtStart = stable;
        }

        /** Whether a file that was created at this time can no longer be needed. */
        boolean isBehind(Stable settledLongAgo, long micros) {
            boolean isLeft = micros < startedMicros && settledLongAgo.sequence() < stableAtStart;
            return micros < settledLongAgo.atMicros() && !isLeft;
        }

        /** The number of regencies so far. In each a replica may vote again for a sequence. */
        long regencies() {
            long count = 0;
            for (long highest : regencies.values()) {
                count += highest + 1;
            }
            return count;
        }
    }

    private final RunContext context;
    private final Violations findings;
    private final List<ReplicaHistory> replicas;

    DiskBounds(RunContext context, Violations findings) {
        this.context = context;
        this.findings = findings;
        this.replicas =
                Stream.generate(ReplicaHistory::new).limit(context.replicas()).toList();
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Started(long atMicros, int replicaId, var _) ->
                replicas.get(replicaId).start(atMicros);
            case Crashed crashed -> replicas.get(crashed.replicaId()).reset();
            case CheckpointStable stable -> onCheckpointStable(stable);
            case UsageSampled sampled -> onUsageSampled(sampled);
            default -> {}
        }
    }

    private void onCheckpointStable(CheckpointStable event) {
        ReplicaHistory here = replicas.get(event.replicaId());
        SimDisk disk = context.view().disk(event.replicaId());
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

    private static void settle(ReplicaHistory here, SimDisk disk) {
        if (!here.unsettled.isEmpty() && here.unsettled.get(0).isSettled(disk)) {
            here.settled.add(here.unsettled.remove(0));
        }
    }

    private void onUsageSampled(UsageSampled event) {
        int replicaId = event.replicaId();
        ReplicaHistory here = replicas.get(replicaId);
        SimDisk disk = context.view().disk(replicaId);
        settle(here, disk);
        context.view()
                .regency(replicaId)
                .ifPresent(now -> here.regencies.merge(now.membership(), now.regency(), Math::max));
        DiskUse all = disk.use();
        DiskUse ring = disk.ringUse();
        expect(event, ring, allowedRing(disk));
        checkRetired(event, disk);
        DiskUse use = new DiskUse(all.bytes() - ring.bytes(), all.files() - ring.files(), all.oldestMicros());
        int enough = here.settled.size() - SETTLED_NEEDED;
        long behind = 0;
        if (enough >= 0) {
            Stable oldest = here.settled.get(enough);
            behind = oldest.sequence();
            if (here.isBehind(oldest, use.oldestMicros())) {
                add(
                        event,
                        use,
                        "one of which is from " + use.oldestMicros() + " us, before the checkpoint at " + behind
                                + ", after which " + (SETTLED_NEEDED - 1) + " have settled");
            }
        }
        expect(event, use, allowed(disk, here, behind));
    }

    /**
     * The bound for the log and the snapshots. A sequence has one Decided and one Executed record, and in each regency
     * one Wrote and one Accepted. A regency has three records, and a segment has one that opens it.
     */
    private DiskUse allowed(SimDisk disk, ReplicaHistory here, long behind) {
        long sequences = here.stable + context.openMax() - behind;
        long checkpoints = sequences / context.settings().checkpointInterval() + 1;
        long openings = checkpoints + here.starts + disk.failures();
        long records = sequences * (2 * here.regencies() + 2) + 3 * here.regencies() + openings;
        long logged = records * (disk.largestWrite("log-") + disk.largestWrite("marks-"));
        long snapshot = disk.largestFile("snapshot-") + 2L * disk.largestFile("pages-");
        long segments = openings + logged / SimDisk.SEGMENT_BYTES;
        return new DiskUse(
                logged + checkpoints * snapshot + disk.largestFile("first-") + 2L * disk.largestFile("intact-"),
                (int) (2 * segments + 2 * checkpoints + PAGE_FILES + TOKENS),
                behind);
    }

    /** The limit counts records. Each file also has a header. */
    private void checkRetired(UsageSampled event, SimDisk disk) {
        DiskUse use = new DiskUse(disk.retiredBytes(), disk.retiredCount(), 0);
        long allowed = (long) STATE_BYTES_PER_HEAD_BYTE * disk.largestFile("snapshot-")
                + (long) RetainedSegments.SPARE_SEGMENTS * SimDisk.SEGMENT_BYTES
                + (long) use.files() * disk.largestWrite("log-");
        if (use.bytes() > allowed) {
            add(event, use, "of " + allowed + " for lagging peers");
        }
    }

    /** The current ring, and one for each divergence that has left a note.  */
    private static DiskUse allowedRing(SimDisk disk) {
        int notes = disk.largestFile("diverged-") > 0 ? VoteRing.KEPT_RINGS : 0;
        int files = (1 + notes) * SimDisk.RING.files();
        long fileBytes = Math.max(SimDisk.RING.fileBytes(), disk.largestWrite("votes-"));
        return new DiskUse(files * fileBytes + (long) notes * disk.largestFile("diverged-"), files + notes, 0);
    }

    private void expect(UsageSampled event, DiskUse use, DiskUse allowed) {
        if (use.bytes() > allowed.bytes() || use.files() > allowed.files()) {
            add(event, use, "of " + allowed.bytes() + " in " + allowed.files());
        }
    }

    private void add(UsageSampled event, DiskUse use, String what) {
        findings.add(
                BOUNDED_RESOURCES,
                event,
                "its disk keeps " + use.bytes() + " bytes in " + use.files() + " files, " + what);
    }
}
