package org.kingcobra.sim.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.node.replica.ResourceUsage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.SimEvent.CheckpointStable;
import org.kingcobra.sim.internal.event.SimEvent.Crashed;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.SimEvent.UsageSampled;
import org.kingcobra.sim.internal.kernel.SimDisk;

/** Tests {@code bounded-resources} for the disk of replica 0, on which checkpoints should free space. */
class DiskBoundsTest {
    private static final ByteString RECORD = ByteString.copyFrom(new byte[100]);
    private static final ResourceUsage NOTHING = new ResourceUsage(0, 0, 0);

    /** This many checkpoints must settle after one, before the files of earlier ones are obsolete. */
    private static final int SETTLED_AFTER = 4;

    private final CheckFixture fixture = new CheckFixture();
    private final SimDisk disk = fixture.disks.get(0);
    private long checkpoints;

    private void pass() {
        long until = fixture.queue.nowMicros() + 1_000_000;
        boolean more = true;
        while (more) {
            more = fixture.queue.runNext(until);
        }
    }

    private static String snapshot(long checkpoint) {
        return DiskBounds.snapshotFile(checkpoint * CheckFixture.SETTINGS.checkpointInterval());
    }

    private void sample() {
        fixture.checks.on(new UsageSampled(fixture.queue.nowMicros(), 0, NOTHING));
    }

    /** Begins a new segment after each checkpoint, as a log does. The caller decides whether it deletes old ones. */
    private void checkpoint() {
        checkpoints++;
        disk.append(snapshot(checkpoints), RECORD);
        disk.append("log-" + checkpoints, RECORD);
        fixture.checks.on(new CheckpointStable(
                fixture.queue.nowMicros(), 0, checkpoints * CheckFixture.SETTINGS.checkpointInterval()));
        disk.sync(() -> {});
        pass();
        sample();
    }

    private void checkpointAndDelete() {
        checkpoint();
        disk.delete(snapshot(checkpoints - 2));
        disk.delete("log-" + (checkpoints - 2));
    }

    private void expectOnly(String what) {
        List<Violation> violations = fixture.checks.violations();
        assertTrue(!violations.isEmpty(), "nothing was found");
        assertEquals(BOUNDED_RESOURCES, violations.get(0).invariant());
        assertTrue(violations.get(0).what().contains(what), violations.toString());
    }

    private void expectNothing() {
        assertEquals(List.of(), fixture.checks.violations());
    }

    @Test
    void aLogThatIsCutKeepsWithinItsBounds() {
        for (int i = 0; i < 20; i++) {
            checkpointAndDelete();
        }
        expectNothing();
    }

    @Test
    void aLogThatIsNeverDeletedIsFound() {
        for (int i = 0; i < SETTLED_AFTER + 3; i++) {
            checkpoint();
        }
        expectOnly("before the checkpoint at ");
    }

    @Test
    void aSnapshotThatIsNeverFinishedDoesNotExcuseAnOldFile() {
        disk.append("log-left", RECORD);
        for (int i = 0; i < 2 * (SETTLED_AFTER + 2); i++) {
            fixture.checks.on(new CheckpointStable(
                    fixture.queue.nowMicros(), 0, ++checkpoints * CheckFixture.SETTINGS.checkpointInterval()));
            disk.sync(() -> {});
            pass();
            sample();
        }
        expectOnly("before the checkpoint at ");
    }

    @Test
    void aFileThatIsForgottenIsFound() {
        disk.append("log-left", RECORD);
        pass();
        for (int i = 0; i < SETTLED_AFTER + 3; i++) {
            checkpointAndDelete();
        }
        expectOnly("one of which is from 0 us, before the checkpoint at ");
    }

    @Test
    void aDiskThatIsFullOrFailsOrIsNotSyncedLetsNothingGo() {
        for (int i = 0; i < SETTLED_AFTER + 3; i++) {
            disk.setFull(i % 2 == 0);
            disk.setFailing(i % 2 == 1);
            checkpoint();
        }
        disk.setFailing(false);
        for (int i = 0; i < SETTLED_AFTER + 3; i++) {
            fixture.checks.on(new CheckpointStable(
                    fixture.queue.nowMicros(), 0, ++checkpoints * CheckFixture.SETTINGS.checkpointInterval()));
            sample();
        }
        expectNothing();
    }

    @Test
    void filesFromBeforeACrashMustGoWhenAsManyCheckpointsHaveSettledAgain() {
        disk.append("log-left", RECORD);
        pass();
        for (int i = 0; i < 3; i++) {
            checkpointAndDelete();
        }
        crashAndStart();
        for (int i = 0; i < SETTLED_AFTER; i++) {
            checkpointAndDelete();
        }
        expectNothing();
        checkpointAndDelete();
        expectOnly("before the checkpoint at ");
    }

    @Test
    void aSnapshotOfALaterCheckpointThatACrashLeavesMayStayUntilThatHasSettledAgain() {
        checkpoints = 7;
        disk.append(snapshot(8), RECORD);
        fixture.checks.on(
                new CheckpointStable(fixture.queue.nowMicros(), 0, 8L * CheckFixture.SETTINGS.checkpointInterval()));
        pass();
        crashAndStart();
        checkpoints = 4; // It gets a state from peers that lag.
        for (int i = 0; i < SETTLED_AFTER + 3; i++) {
            checkpointAndDelete();
        }
        expectNothing();
    }

    private void crashAndStart() {
        fixture.checks.on(new Crashed(fixture.queue.nowMicros(), 0));
        fixture.checks.on(new Started(
                fixture.queue.nowMicros(),
                0,
                new Incarnation(Digest.ZERO, Roster.genesis(4), Optional.empty(), Optional.empty(), List.of())));
    }

    @Test
    void aRecordThatIsWrittenOverAndOverIsFound() {
        for (int i = 0; i < 270; i++) {
            disk.append("log-0", RECORD);
        }
        sample();
        expectOnly("its disk keeps 27000 bytes in 1 files, of ");
    }

    @Test
    void retiredSegmentsBeyondTheirLimitAreFound() {
        checkpoint();
        for (int segment = 100; segment < 110; segment++) {
            expectNothing();
            for (int bytes = 0; bytes < SimDisk.SEGMENT_BYTES; bytes += RECORD.size()) {
                disk.append("log-" + segment, RECORD);
            }
            disk.retire("log-" + segment);
            if (segment < 104 || segment == 109) {
                sample();
            }
        }
        expectOnly("for lagging peers");
    }
}
