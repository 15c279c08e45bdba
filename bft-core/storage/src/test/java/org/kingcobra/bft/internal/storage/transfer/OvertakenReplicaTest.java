package org.kingcobra.bft.internal.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.Gone;

/**
 * A replica fetches a state while the group continues. It does not wait for discarded snapshots, or fetch a chunk
 * twice.
 */
class OvertakenReplicaTest extends FetchingReplica {
    @Test
    void aDonorThatRepliesGoneIsPausedAndNotAwaited() {
        allAnnounce(NEW);
        sendsManifest(0, NEW);
        assertEquals(List.of(), receive(1, new Gone(8)), "another checkpoint");
        assertEquals(List.of(chunk(2, NEW, 1)), receive(1, new Gone(16)));
        assertEquals(List.of(), receive(1, new Gone(16)), "once");
        assertEquals(List.of(chunk(0, NEW, 2)), sendsChunk(0, NEW, 0));
        assertEquals(chunk(1, NEW, 1), later().get(0));
    }

    @Test
    void aDiscardedSnapshotDoesNotResetTheTimeout() {
        allAnnounce(OLD);
        int atFirst = periodsInVain();
        namedByAll(OLD);
        periodsInVain();
        namedByAll(OLD);
        receive(0, new Gone(8));
        receive(1, new Gone(8));
        later();
        receive(0, new Gone(8));
        assertEquals(askEach(0, 1, 2), receive(1, new Gone(8)));
        namedByAll(NEW);
        int now = periodsInVain();
        assertTrue(now > atFirst, now + " periods after " + atFirst);
    }

    /** Otherwise one donor could stall a replica with a long timeout until the others have discarded the snapshot. */
    @Test
    void anOverdueRequestGoesToIdleDonorsAfterTheDefaultTimeout() {
        allAnnounce(OLD);
        periodsInVain();
        namedByAll(OLD);
        periodsInVain();
        namedByAll(OLD);
        assertEquals(List.of(chunk(0, OLD, 0), chunk(1, OLD, 1)), sendsManifest(1, OLD));
        sendsChunk(0, OLD, 0);
        sendsChunk(2, OLD, 2);
        assertEquals(List.of(), sendsChunk(0, OLD, 3), "1 says nothing");
        assertEquals(nowMicros + TIMEOUT_MICROS, transfer.nextWakeMicros());
        assertEquals(List.of(chunk(0, OLD, 1)), later());
        assertEquals(List.of(install(OLD)), sendsChunk(0, OLD, 1));
    }

    /** Otherwise that donor could send a chunk now and then, and stall a replica that others would serve a newer state. */
    @Test
    void theReplicaPollsAgainIfOnlyOneDonorKeepsTheState() {
        allAnnounce(NEW);
        sendsManifest(0, NEW);
        receive(1, new Gone(16));
        receive(2, new Gone(16));
        sendsChunk(0, NEW, 0);
        later();
        sendsChunk(0, NEW, 1);
        receive(1, new Gone(16));
        assertEquals(askEach(0, 1, 2), receive(2, new Gone(16)));
    }

    private void namedByAll(Snapshot snapshot) {
        announces(0, snapshot);
        announces(1, snapshot);
        announces(2, snapshot);
    }

    /** The loop runs until the replica polls for another state. */
    private int periodsInVain() {
        int periods = 1;
        while (periods < 1_000 && !later().containsAll(askEach(0, 1, 2))) {
            periods++;
        }
        return periods;
    }

    @Test
    void chunksOfTheReplicasOwnStateAreNotRequested() {
        transfer.keep(OLD);
        transfer.need(NEW.checkpoint(), nowMicros);
        announces(0, NEW);
        announces(1, NEW);
        sendsManifest(0, NEW);
        sendsChunk(0, NEW, 1);
        assertEquals(List.of(), sendsChunk(0, NEW, 0), "not missing");
        List<TransferEffect> effects = new ArrayList<>(sendsChunk(1, NEW, 1));
        effects.addAll(sendsChunk(0, NEW, 3));
        assertEquals(List.of(install(NEW)), effects);
    }

    @Test
    void verifiedChunksAreNotRequestedAgainAfterAnInterruption() {
        allAnnounce(OLD);
        sendsManifest(0, OLD);
        sendsChunk(1, OLD, 0);
        sendsChunk(2, OLD, 1);
        sendsChunk(0, OLD, 2);
        List<TransferEffect> effects = later();
        while (!effects.containsAll(askEach(0, 1, 2))) {
            effects = later();
        }
        assertTrue(transfer.isUnderWay());
        announces(0, NEW);
        announces(1, NEW);
        assertEquals(askAllFor(NEW), announces(2, NEW));
        assertEquals(List.of(chunk(0, NEW, 1), chunk(1, NEW, 3)), sendsManifest(0, NEW), "two chunks are the same");
        sendsChunk(1, NEW, 1);
        assertEquals(List.of(install(NEW)), sendsChunk(2, NEW, 3));
    }
}
