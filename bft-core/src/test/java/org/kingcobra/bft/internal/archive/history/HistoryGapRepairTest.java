package org.kingcobra.bft.internal.archive.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Usage;

class HistoryGapRepairTest {
    private static final BatchRange TRUE = MadeHistory.batches("bank C");
    private static final BatchRangeIndex.Hole HOLE =
            new BatchRangeIndex.Hole(2, TRUE.between(0, 10).end());
    private static final List<Integer> PEERS = List.of(1, 2, 3);

    private final HistoryGapRepair filling =
            new HistoryGapRepair(() -> Membership.first(MadeHistory.TODAY.chain(), Ed25519.fastest()));

    @Test
    void oldBatchesLeaveSpaceForNewOnes() {
        assertFalse(HistoryGapRepair.hasSpace(new Usage(91 << 20, 100 << 20)));
        assertTrue(HistoryGapRepair.hasSpace(new Usage(90 << 20, 100 << 20)));
        assertTrue(HistoryGapRepair.hasSpace(new Usage(99L << 30, 100L << 30)));
        assertTrue(HistoryGapRepair.hasSpace(new Usage(0, 0)));
    }

    @Test
    void onlyBatchesThatLeadToTheOwnChainHeadCount() {
        for (BatchRange wrong : List.of(
                MadeHistory.batches("bank D").between(2, 10),
                TRUE.between(2, 9),
                TRUE.between(2, 11),
                TRUE.between(10, 10))) {
            assertEquals(Optional.empty(), filling.onResponse(1, HOLE, MadeHistory.withDecisions(wrong), 0));
        }
        assertEquals(
                Optional.of(TRUE.between(2, 10)),
                filling.onResponse(2, HOLE, MadeHistory.withDecisions(TRUE.between(0, 10)), 0));
    }

    @Test
    void peersTakeTurnsAndAFaultyOneWaitsLongerThanAnEmptyOne() {
        assertEquals(
                List.of(1, 2, 3, 1),
                Stream.generate(() -> filling.nextPeer(PEERS, 0).orElseThrow())
                        .limit(4)
                        .toList());
        assertEquals(Optional.empty(), filling.onResponse(1, HOLE, ByteString.EMPTY, 0));
        assertEquals(Optional.empty(), filling.onResponse(2, HOLE, ByteString.copyFromUtf8("nonsense"), 0));
        filling.onSilence(3, 0);
        assertEquals(Optional.empty(), filling.nextPeer(PEERS, 0));
        assertEquals(Optional.of(1), filling.nextPeer(PEERS, HistoryGapRepair.RETRY_MICROS));
        assertEquals(Optional.of(2), filling.nextPeer(PEERS, HistoryGapRepair.PENALTY_MICROS));
    }

    @Test
    void aPeerCannotSplitAHoleIntoTinyFilesAtFullSpeed() {
        assertEquals(
                Optional.of(TRUE.between(9, 10)),
                filling.onResponse(1, HOLE, MadeHistory.withDecisions(TRUE.between(9, 10)), 0));
        assertEquals(Optional.empty(), filling.nextPeer(List.of(1), 0));
        assertEquals(Optional.of(1), filling.nextPeer(List.of(1), HistoryGapRepair.RETRY_MICROS));
    }

    @Test
    void theBatchesOfADivergedReplicaAreFetchedAgain() {
        BatchRangeIndex<BatchRange> index = new BatchRangeIndex<>(file -> file);
        for (BatchRange own : List.of(MadeHistory.batches("bank D").between(0, 8), TRUE.between(20, 30))) {
            index.add(own, own.start(), own.end());
        }
        for (String expected : List.of("batches 9 to 20", "batches 1 to 8")) {
            BatchRangeIndex.Hole hole = index.route(0, TRUE.end()).hole().orElseThrow();
            assertEquals(expected, hole.toString());
            BatchRange fetched = TRUE.between(hole.after(), hole.end().sequence());
            index.add(fetched, fetched.start(), fetched.end());
        }
        assertEquals(Optional.empty(), index.route(0, TRUE.end()).hole());
    }

    @Test
    void trueBatchesWithDecisionsOfAnotherHistoryAreRefused() {
        HistoryGapRepair other = new HistoryGapRepair(() ->
                Membership.first(MadeHistory.TODAY.chain(), Ed25519.fastest()).inHistory(Digest.ZERO));
        assertEquals(Optional.empty(), other.onResponse(1, HOLE, MadeHistory.withDecisions(TRUE.between(2, 10)), 0));
    }
}
