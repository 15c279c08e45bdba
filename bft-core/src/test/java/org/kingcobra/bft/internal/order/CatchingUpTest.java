package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.SETTINGS;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.cast;
import static org.kingcobra.bft.internal.order.TestReplica.certificate;
import static org.kingcobra.bft.internal.order.TestReplica.count;
import static org.kingcobra.bft.internal.order.TestReplica.find;
import static org.kingcobra.bft.internal.order.TestReplica.propose;
import static org.kingcobra.bft.internal.order.TestReplica.said;
import static org.kingcobra.bft.internal.order.TestReplica.status;
import static org.kingcobra.bft.internal.order.TestReplica.vote;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;

/** What a replica sends whoever is behind, what it takes from others, and where its log begins. */
class CatchingUpTest {
    private static final Digest STATE = Digest.hasher().add(1).digest();
    private static final Digest OTHER_STATE = Digest.hasher().add(2).digest();

    private static Message.Checkpoint checkpoint(int from, long sequence, Digest state) {
        return new Message.Checkpoint(vote(from, SignedKind.CHECKPOINT, new Slot(0, 0, sequence), state));
    }

    @Test
    void whatTheLeaderHasSaidToOthersIsComparedWithoutItsBatch() {
        TestReplica scene = TestReplica.of(1);
        scene.hear(0, propose(0, 1, ONE));
        assertEquals(0, count(scene.hear(2, cast(0, SignedKind.PROPOSE, 0, 1, ONE)), Effect.Report.class));
        assertEquals(0, count(scene.hear(2, cast(2, SignedKind.PROPOSE, 0, 1, TWO)), Effect.Report.class));
        assertEquals(0, count(scene.hear(2, cast(0, SignedKind.PROPOSE, 0, 2, TWO)), Effect.Report.class));
        List<Effect> told = scene.hear(2, cast(0, SignedKind.PROPOSE, 0, 1, TWO));
        assertEquals(0, find(told, Effect.Report.class).orElseThrow().evidence().accused());
        assertTrue(said(told).contains("STOP 1.0"));
    }

    @Test
    void whatIsDecidedIsGivenWithItsProofAsMuchAsABatchMayHoldAtATime() {
        TestReplica scene = TestReplica.of(1);
        for (long sequence = 1; sequence <= 5; sequence++) {
            scene.decides(sequence, TestReplica.batch("of " + sequence + " which is long: " + "x".repeat(30)));
        }
        for (long sequence = 6; sequence <= 10; sequence++) {
            scene.decides(sequence, TestReplica.batch("of " + sequence));
        }
        List<String> two = List.of("Decided >3", "Decided >3");
        assertEquals(two, said(scene.hear(3, status(0, true, 0, 0, 0))));
        assertEquals(5, said(scene.hear(2, status(0, true, 0, 5, 0))).size());
        assertEquals(List.of("Decided >0"), said(scene.hear(0, status(0, true, 0, 9, 0))));
    }

    @Test
    void whoIsNoFurtherGetsOtherDecisionsBeforeTheSameAgain() {
        TestReplica scene = TestReplica.of(1);
        for (long sequence = 1; sequence <= 5; sequence++) {
            scene.decides(sequence, TestReplica.batch("of " + sequence + " which is long: " + "x".repeat(30)));
        }
        assertEquals(List.of(1L, 2L), givenAt(scene, 0));
        assertEquals(List.of(3L, 4L), givenAt(scene, 60));
        assertEquals(List.of(5L), givenAt(scene, 120));
        assertEquals(List.of(), givenAt(scene, 180));
        assertEquals(List.of(1L, 2L), givenAt(scene, 240));
    }

    private static List<Long> givenAt(TestReplica scene, long now) {
        scene.now = now;
        return given(scene.hear(3, status(0, true, 0, 0, 0)));
    }

    private static List<Long> given(List<Effect> effects) {
        return effects.stream()
                .filter(effect -> effect instanceof Effect.Send one && one.message() instanceof Message.Decided)
                .map(effect -> ((Message.Decided) ((Effect.Send) effect).message())
                        .certificate()
                        .sequence())
                .toList();
    }

    /** Who takes a state would throw it away. */
    @Test
    void whatLiesBeyondAPeersLogIsNotGivenToIt() {
        TestReplica scene = TestReplica.of(1);
        scene.goesTo(4, STATE);
        scene.hear(0, new Message.StableCheckpoint(TestReplica.checkpoint(4, STATE)));
        for (long sequence = 5; sequence <= 12; sequence++) {
            scene.decides(sequence, TestReplica.batch("of " + sequence));
        }
        assertEquals(List.of(), given(scene.hear(3, status(0, true, 0, 0, 0))), "its next decision is gone");
        assertEquals(
                List.of(5L, 6L, 7L, 8L, 9L, 10L), given(scene.hear(0, status(0, true, 0, 4, 0))), "of a log of ten");
        assertEquals(List.of(5L, 6L, 7L, 8L, 9L, 10L, 11L, 12L), given(scene.hear(2, status(0, true, 0, 4, 4))));
    }

    @Test
    void aDecisionProvesItself() {
        TestReplica scene = TestReplica.of(1);
        Certificate decision = certificate(SignedKind.ACCEPT, 0, 1, ONE);
        assertEquals(0, count(scene.hear(3, new Message.Decided(decision, TWO)), Effect.Deliver.class));
        Certificate writes = certificate(SignedKind.WRITE, 0, 1, ONE);
        assertEquals(0, count(scene.hear(3, new Message.Decided(writes, ONE)), Effect.Deliver.class));
        Certificate far = certificate(SignedKind.ACCEPT, 0, 11, ONE);
        assertEquals(0, count(scene.hear(3, new Message.Decided(far, ONE)), Effect.Deliver.class));
        List<Effect> taken = scene.hear(3, new Message.Decided(decision, ONE));
        assertEquals(1, count(taken, Effect.Deliver.class));
        assertTrue(find(taken, Effect.Append.class).orElseThrow().entry() instanceof LogRecord.Decided);
        assertEquals(0, count(scene.hear(3, new Message.Decided(decision, ONE)), Effect.Deliver.class), "once");
    }

    @Test
    void decisionsAreDeliveredInOrder() {
        TestReplica scene = TestReplica.of(1);
        assertEquals(0, count(scene.decides(2, TWO), Effect.Deliver.class));
        assertEquals(2, count(scene.decides(1, ONE), Effect.Deliver.class));
    }

    @Test
    void whoSeesAQuorumOfVotesAsksForTheBatchAndHelpsOthersToIt() {
        TestReplica scene = TestReplica.of(1);
        for (int from : new int[] {0, 2, 3}) {
            assertEquals(List.of(), said(scene.hearAndWait(from, cast(from, SignedKind.ACCEPT, 0, 1, ONE))));
        }
        assertEquals(List.of("Status", "FetchBatch >0", "FetchBatch >2", "FetchBatch >3"), said(scene.tickAt(200)));
        assertEquals(List.of(), said(scene.hear(3, new Message.FetchBatch(1, ONE.digest()))));
        List<Effect> found = scene.hear(2, new Message.FoundBatch(1, ONE));
        assertEquals(1, count(found, Effect.Deliver.class));
        assertEquals(List.of("FoundBatch >3"), said(scene.hear(3, new Message.FetchBatch(1, ONE.digest()))));
        assertEquals(List.of(), said(scene.hear(3, new Message.FetchBatch(1, TWO.digest()))));
        assertEquals(List.of(), said(scene.hear(3, new Message.FetchBatch(2, ONE.digest()))));
    }

    @Test
    void aQuorumOfWritesAloneIsReasonToAsk() {
        TestReplica scene = TestReplica.of(1);
        for (int from : new int[] {0, 2, 3}) {
            scene.hear(from, cast(from, SignedKind.WRITE, 0, 1, ONE));
        }
        assertTrue(said(scene.waitUntil(200)).contains("FetchBatch >2"));
        assertEquals(List.of("ACCEPT 0.1"), said(scene.hear(2, new Message.FoundBatch(1, ONE))));
    }

    @Test
    void aProposalIsTheLeadersAndWhole() {
        refuses(propose(1, 1, ONE), "of another regency");
        refuses(new Message.Propose(vote(2, SignedKind.PROPOSE, 0, 1, ONE), ONE), "not of the leader");
        refuses(new Message.Propose(vote(0, SignedKind.WRITE, 0, 1, ONE), ONE), "no proposal");
        refuses(new Message.Propose(vote(0, SignedKind.PROPOSE, 0, 1, ONE), TWO), "another batch");
        refuses(propose(0, 0, ONE), "no sequence");
        refuses(propose(0, 11, ONE), "too far");
        refuses(propose(0, 1, TestReplica.batch("1", "2", "3", "4")), "too many");
        Vote stolen = new Vote(
                SignedKind.PROPOSE,
                new Slot(0, 0, 1),
                ONE.digest(),
                0,
                vote(2, SignedKind.PROPOSE, 0, 1, ONE).signature());
        refuses(new Message.Propose(stolen, ONE), "signed by another");
        TestReplica scene = TestReplica.of(1);
        assertEquals(List.of("WRITE 0.1"), said(scene.hear(0, propose(0, 1, TestReplica.batch("1", "2", "3")))));
        assertEquals(List.of("WRITE 0.2"), said(scene.hear(0, propose(0, 2, ONE))));
        assertEquals(List.of(), said(scene.hear(0, propose(0, 3, ONE))), "beyond the window it waits");
        scene.decides(1, TestReplica.batch("1", "2", "3"));
        assertEquals(List.of("WRITE 0.3"), said(scene.executes(1)));
    }

    @Test
    void proposalsAheadAreKeptAsLongAsThereIsRoom() {
        TestReplica scene = TestReplica.of(1);
        byte[] half = new byte[(int) (Proposing.AHEAD_BYTES_MAX / 2)];
        scene.hear(0, propose(0, 4, Batch.of(List.of(ByteString.copyFrom(half)))));
        scene.hear(0, propose(0, 5, TWO));
        half[0] = 1;
        scene.hear(0, propose(0, 6, Batch.of(List.of(ByteString.copyFrom(half)))));
        scene.goesTo(3, STATE);
        scene.now += SETTINGS.statusMicros();
        assertEquals(List.of("WRITE 0.4 >3", "WRITE 0.5 >3"), openVotes(scene.hear(3, status(0, true, 0, 3, 0))));
        scene.goesTo(5, STATE);
        assertEquals(List.of(), openVotes(scene.hear(2, status(0, true, 0, 5, 0))), "there was no room for the last");
    }

    private static List<String> openVotes(List<Effect> effects) {
        return said(effects).stream().filter(word -> word.startsWith("WRITE")).toList();
    }

    private static void refuses(Message message, String why) {
        assertEquals(List.of(), said(TestReplica.of(1).hear(0, message)), why);
    }

    @Test
    void votesThatAreNoneAreNotCounted() {
        TestReplica scene = TestReplica.of(1);
        scene.hear(0, propose(0, 1, ONE));
        scene.hear(0, cast(0, SignedKind.WRITE, 0, 1, ONE));
        scene.hear(2, cast(2, SignedKind.PROPOSE, 0, 1, ONE));
        scene.hear(2, cast(2, SignedKind.CHECKPOINT, 0, 1, ONE));
        scene.hear(2, cast(2, SignedKind.WRITE, 0, 11, ONE));
        scene.hear(2, cast(2, SignedKind.WRITE, 1, 1, ONE));
        Vote elsewhere = vote(3, SignedKind.WRITE, new Slot(1, 0, 1), ONE.digest());
        assertEquals(List.of(), said(scene.hearAndWait(3, new Message.VoteMessage(elsewhere))));
        assertEquals(List.of("ACCEPT 0.1"), said(scene.hearAndWait(3, cast(3, SignedKind.WRITE, 0, 1, ONE))));
    }

    @Test
    void aReplicaThatWasRepairedTakesBackWhatItSaidOfItsState() {
        TestReplica scene = TestReplica.of(1);
        scene.goesTo(4, STATE);
        assertEquals(0, count(scene.hear(3, checkpoint(3, 4, OTHER_STATE)), Effect.Stable.class));
        assertEquals(0, count(scene.hear(0, checkpoint(0, 4, STATE)), Effect.Stable.class));
        assertEquals(1, count(scene.hear(3, checkpoint(3, 4, STATE)), Effect.Stable.class));
    }

    @Test
    void aCheckpointOfAQuorumIsStableWhereOneHasExecutedAsFar() {
        TestReplica scene = TestReplica.of(1);
        scene.goesTo(3, STATE);
        scene.decides(4, TWO);
        assertEquals(List.of("CHECKPOINT 0.4"), said(scene.executes(4, STATE)).subList(0, 1));
        assertEquals(0, count(scene.hear(0, checkpoint(0, 4, STATE)), Effect.Stable.class));
        assertEquals(0, count(scene.hear(3, checkpoint(3, 4, OTHER_STATE)), Effect.Stable.class));
        List<Effect> effects = scene.hear(2, checkpoint(2, 4, STATE));
        assertEquals(
                4, find(effects, Effect.Stable.class).orElseThrow().checkpoint().sequence());
        assertTrue(scene.replica.toString().contains("stable 4"));
        assertEquals(0, count(scene.hear(3, checkpoint(3, 4, STATE)), Effect.Stable.class));
    }

    @Test
    void aCheckpointThatOthersReachedFirstWaits() {
        TestReplica scene = TestReplica.of(1);
        scene.goesTo(3, STATE);
        for (int from : new int[] {0, 2, 3}) {
            assertEquals(0, count(scene.hear(from, checkpoint(from, 4, STATE)), Effect.Stable.class));
        }
        scene.decides(4, TWO);
        assertEquals(1, count(scene.executes(4, STATE), Effect.Stable.class));
    }

    @Test
    void checkpointsThatAreNoneAreNotCounted() {
        TestReplica scene = TestReplica.of(1);
        scene.goesTo(4, STATE);
        scene.hear(0, checkpoint(0, 4, STATE));
        scene.hear(2, checkpoint(2, 3, STATE));
        scene.hear(2, checkpoint(2, 12, STATE));
        scene.hear(2, new Message.Checkpoint(vote(2, SignedKind.STOP, new Slot(0, 0, 4), STATE)));
        scene.hear(2, new Message.Checkpoint(vote(2, SignedKind.CHECKPOINT, new Slot(0, 1, 4), STATE)));
        scene.hear(2, new Message.Checkpoint(vote(2, SignedKind.CHECKPOINT, new Slot(1, 0, 4), STATE)));
        Vote stolen = new Vote(
                SignedKind.CHECKPOINT,
                new Slot(0, 0, 4),
                STATE,
                2,
                checkpoint(3, 4, STATE).vote().signature());
        scene.hear(2, new Message.Checkpoint(stolen));
        assertTrue(scene.replica.toString().contains("stable 0"), scene.replica.toString());
    }

    @Test
    void whoLacksItIsToldOfTheCheckpointAgain() {
        TestReplica scene = TestReplica.of(1);
        scene.goesTo(4, STATE);
        assertTrue(said(scene.hear(3, status(0, true, 0, 4, 0))).contains("CHECKPOINT 0.4 >3"));
        scene.hear(0, checkpoint(0, 4, STATE));
        scene.hear(2, checkpoint(2, 4, STATE));
        scene.now = 300;
        assertEquals(List.of("StableCheckpoint >3"), said(scene.hear(3, status(0, true, 0, 4, 0))));
        assertEquals(List.of(), said(scene.hear(2, status(0, true, 0, 4, 4))));
    }

    @Test
    void whoIsFurtherBehindThanLogsReachNeedsAState() {
        TestReplica scene = TestReplica.of(1);
        Message.StableCheckpoint ahead = new Message.StableCheckpoint(TestReplica.checkpoint(4, STATE));
        assertEquals(1, count(scene.hear(0, ahead), Effect.Behind.class));
        Message.StableCheckpoint unproven =
                new Message.StableCheckpoint(certificate(SignedKind.CHECKPOINT, new Slot(0, 0, 8), STATE, 0, 2));
        assertEquals(0, count(scene.hear(0, unproven), Effect.Behind.class));
        scene.goesTo(4, STATE);
        assertEquals(1, count(scene.hear(0, ahead), Effect.Stable.class));
        List<Effect> again = scene.hear(0, ahead);
        assertEquals(0, count(again, Effect.Stable.class) + count(again, Effect.Behind.class));
    }

    @Test
    void whoHasComeToAnotherStateVotesNoMoreUntilItHasTheRightOne() {
        TestReplica scene = TestReplica.of(1);
        scene.goesTo(4, OTHER_STATE);
        Message.StableCheckpoint proof = new Message.StableCheckpoint(TestReplica.checkpoint(4, STATE));
        assertEquals(1, count(scene.hear(0, proof), Effect.Diverged.class));
        assertEquals(0, count(scene.hear(0, proof), Effect.Diverged.class));
        assertTrue(scene.replica.isDiverged());
        assertEquals(Optional.empty(), scene.replica.readMark());
        assertEquals(List.of(), said(scene.hear(0, propose(0, 5, ONE))));
        assertEquals(0, count(scene.decides(5, ONE), Effect.Deliver.class));
        Event.Restored restored =
                new Event.Restored(TestReplica.checkpoint(4, STATE), Roster.genesis(4), Optional.empty());
        List<Effect> effects = scene.happens(restored);
        assertFalse(scene.replica.isDiverged());
        assertEquals(1, count(effects, Effect.Stable.class));
        assertEquals(1, count(effects, Effect.Deliver.class));
        assertTrue(scene.replica.toString().contains("executed 4, stable 4"), scene.replica.toString());
    }

    /** The earlier state is not given any more, so nothing else would end its silence. */
    @Test
    void whoHasComeRightByItselfVotesAgain() {
        TestReplica scene = TestReplica.of(1);
        scene.goesTo(4, OTHER_STATE);
        scene.goesTo(8, STATE);
        scene.hear(0, new Message.StableCheckpoint(TestReplica.checkpoint(4, STATE)));
        assertTrue(scene.replica.isDiverged());
        assertEquals(
                1,
                count(
                        scene.hear(0, new Message.StableCheckpoint(TestReplica.checkpoint(8, STATE))),
                        Effect.Stable.class));
        assertFalse(scene.replica.isDiverged());
        assertEquals(List.of("WRITE 0.9"), said(scene.hear(0, propose(0, 9, ONE))));
    }

    /** Nobody would ever judge it: a leader could fill the memory of whoever has not heard its proposals. */
    @Test
    void aProposalForWhatWasExecutedIsNotKept() {
        TestReplica scene = TestReplica.of(1);
        scene.goesTo(1, STATE);
        assertFalse(scene.replica.keepsProposal(1));
        assertEquals(List.of(), said(scene.hear(0, propose(0, 1, TWO))));
        assertEquals(List.of(), said(scene.hear(3, new Message.FetchBatch(1, TWO.digest()))));
        assertTrue(scene.replica.keepsProposal(2));
    }

    @Test
    void aStateThatIsOlderThanOnesOwnIsNotTaken() {
        TestReplica scene = TestReplica.of(1);
        scene.goesTo(5, STATE);
        scene.happens(new Event.Restored(TestReplica.checkpoint(4, STATE), Roster.genesis(4), Optional.empty()));
        assertEquals(5, scene.replica.executed());
        scene.happens(new Event.Restored(TestReplica.checkpoint(8, STATE), Roster.genesis(4), Optional.empty()));
        assertEquals(8, scene.replica.executed());
        assertTrue(scene.replica.toString().contains("stable 8"), scene.replica.toString());
    }

    @Test
    void aFastReadIsMarkedWithTheHighestAccept() {
        TestReplica scene = TestReplica.of(1);
        assertEquals(Optional.of(new ReadMark(0, 0, 0)), scene.replica.readMark());
        scene.hear(0, propose(0, 2, ONE));
        scene.hear(0, cast(0, SignedKind.WRITE, 0, 2, ONE));
        assertEquals(Optional.of(new ReadMark(0, 0, 0)), scene.replica.readMark());
        scene.hearAndWait(2, cast(2, SignedKind.WRITE, 0, 2, ONE));
        assertEquals(Optional.of(new ReadMark(0, 2, 0)), scene.replica.readMark());
        scene.goesTo(1, STATE);
        scene.hear(0, propose(0, 3, TWO));
        assertEquals(Optional.of(new ReadMark(0, 2, 1)), scene.replica.readMark());
    }
}
