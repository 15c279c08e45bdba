package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.order.DecisionLog.Demand;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;

/** The old batches that a log serves to lagging peers, and the limits on keeping them. */
class RetainedSegmentsTest extends LogScene {
    private static final long NOBODY = Long.MAX_VALUE;
    private static final long LARGE_STATE_BYTES = 1 << 20;

    @BeforeEach
    void begin() {
        live();
    }

    private void peerLagsAt(long executed) {
        log.decisions().retain(new Demand(0, executed, executed, LARGE_STATE_BYTES, 0));
    }

    private void assertServes(long first, long last) {
        for (long sequence = first; sequence <= last; sequence++) {
            assertEquals(
                    Optional.of(new Message.Decided(
                            Entries.certificate(SignedKind.ACCEPT, sequence), Entries.batch(sequence))),
                    log.decisions().read(sequence));
            assertEquals(
                    OptionalLong.of(Entries.batch(sequence).bytes()),
                    log.decisions().batchBytes(sequence));
        }
    }

    @Test
    void aGroupWithoutALaggingPeerRetainsNothing() {
        grow(1, 60);
        assertEquals(0, storage.retired.size());
        assertServes(51, 60);
        assertEquals(Optional.empty(), log.decisions().read(40));
    }

    @Test
    void theBatchesAfterALaggingPeerStayUntilItHasPassedThem() {
        peerLagsAt(15);
        grow(1, 100);
        assertServes(16, 100);
        assertEquals(Optional.empty(), log.decisions().read(5));
        peerLagsAt(70);
        assertServes(71, 100);
        assertEquals(Optional.empty(), log.decisions().read(60));
        peerLagsAt(100);
        assertEquals(0, storage.retired.size());
    }

    @Test
    void aBatchIsFoundInTheVoteOfAnEarlierSegment() {
        peerLagsAt(0);
        for (long sequence = 1; sequence <= 9; sequence++) {
            append(Entries.wrote(sequence));
        }
        for (long sequence = 1; sequence <= 9; sequence++) {
            append(new LogRecord.Decided(Entries.certificate(SignedKind.ACCEPT, sequence), Optional.empty()));
        }
        grow(10, 40);
        assertServes(1, 40);
    }

    @Test
    void onlyALargeStateRetainsBatchesForAPeerThatWentDownWhileItWasLevel() {
        log.decisions().retain(new Demand(0, NOBODY, 0, LARGE_STATE_BYTES, 0));
        grow(1, 60);
        assertServes(1, 60);
        log.decisions().retain(new Demand(0, NOBODY, 0, 100, 0));
        assertEquals(0, storage.retired.size());
    }

    @Test
    void retainedSegmentsTakeAtMostTheSizeOfTheStateAndSomeSpareSegments() {
        long stateBytes = 50_000;
        log.decisions().retain(new Demand(0, 0, 0, stateBytes, 0));
        grow(1, 100);
        long bytesMax = stateBytes + (long) RetainedSegments.SPARE_SEGMENTS * Entries.SETTINGS.segmentBytes();
        assertTrue(log.decisions().retiredBytes() <= bytesMax);
        assertTrue(log.decisions().retiredBytes() > bytesMax / 2);
        assertServes(log.decisions().firstSequence(), 100);
    }

    @Test
    void retainedSegmentsTakeNoMoreThanIsStillFreeAndYieldToTheLog() {
        peerLagsAt(0);
        storage.setFreeBytes(20_000);
        grow(1, 100);
        assertTrue(log.decisions().retiredBytes() <= 20_000 && !storage.retired.isEmpty());
        storage.setFreeBytes(0);
        assertEquals(Outcome.NO_SPACE, log.append(Entries.wrote(101)));
        assertEquals(0, storage.retired.size());
    }

    @Test
    void anErasureDeletesTheBatchesBeforeItAlthoughAPeerNeedsThem() {
        peerLagsAt(0);
        grow(1, 50);
        log.decisions().retain(new Demand(0, 0, 0, LARGE_STATE_BYTES, 55));
        grow(51, 100);
        String retained = ByteString.copyFrom(storage.retired.values()).toStringUtf8();
        assertFalse(retained.contains("operation 55") || retained.contains("operation 30"));
        assertServes(60, 100);
    }

    @Test
    void aRestartServesTheBatchesOfItsLogAgain() {
        grow(1, 25);
        recover();
        peerLagsAt(20);
        grow(26, 70);
        assertServes(21, 70);
    }

    @Test
    void aTransferredStateEndsTheRange() {
        peerLagsAt(0);
        grow(1, 25);
        grow(41, 70);
        assertEquals(41, log.decisions().firstSequence());
        assertServes(41, 70);
    }

    @Test
    void aDamagedSegmentIsReportedAndNoLongerOffered() {
        peerLagsAt(0);
        grow(1, 60);
        storage.retired.computeIfPresent(storage.retired.firstKey(), (file, bytes) -> bytes.substring(0, 10));
        assertEquals(Optional.empty(), log.decisions().read(1));
        assertTrue(log.decisions().takeDamage().orElseThrow().contains("batch 1"));
        assertEquals(OptionalLong.empty(), log.decisions().batchBytes(1));
        assertServes(10, 60);
    }
}
