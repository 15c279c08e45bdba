package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.SETTINGS;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.certificate;
import static org.kingcobra.bft.internal.order.TestReplica.count;
import static org.kingcobra.bft.internal.order.TestReplica.find;
import static org.kingcobra.bft.internal.order.TestReplica.propose;
import static org.kingcobra.bft.internal.order.TestReplica.sent;
import static org.kingcobra.bft.internal.order.TestReplica.status;
import static org.kingcobra.bft.internal.order.TestReplica.vote;
import static org.kingcobra.bft.internal.order.TestReplica.voteMessage;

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

/** Retransmission to lagging peers, decisions fetched from others, and checkpoints. */
class CatchingUpTest {
    private static final Digest STATE = Digest.hasher().add(1).digest();
    private static final Digest OTHER_STATE = Digest.hasher().add(2).digest();

    private static Message.Checkpoint checkpoint(int from, long sequence, Digest state) {
        return new Message.Checkpoint(vote(from, SignedKind.CHECKPOINT, new Slot(0, 0, sequence), state));
    }

    @Test
    void aRelayedProposalIsComparedWithoutItsBatch() {
        TestReplica node = TestReplica.of(1);
        node.receive(0, propose(0, 1, ONE));
        assertEquals(0, count(node.receive(2, voteMessage(0, SignedKind.PROPOSE, 0, 1, ONE)), Effect.Report.class));
        assertEquals(0, count(node.receive(2, voteMessage(2, SignedKind.PROPOSE, 0, 1, TWO)), Effect.Report.class));
        assertEquals(0, count(node.receive(2, voteMessage(0, SignedKind.PROPOSE, 0, 2, TWO)), Effect.Report.class));
        List<Effect> reported = node.receive(2, voteMessage(0, SignedKind.PROPOSE, 0, 1, TWO));
        assertEquals(
                0, find(reported, Effect.Report.class).orElseThrow().evidence().accused());
        assertTrue(sent(reported).contains("STOP 1.0"));
    }

    @Test
    void decisionsAreSentWithCertificatesUpToTheSizeOfABatchAtATime() {
        TestReplica node = TestReplica.of(1);
        for (long sequence = 1; sequence <= 5; sequence++) {
            node.decides(sequence, TestReplica.batch("of " + sequence + " which is long: " + "x".repeat(30)));
        }
        for (long sequence = 6; sequence <= 10; sequence++) {
            node.decides(sequence, TestReplica.batch("of " + sequence));
        }
        List<String> two = List.of("Decided >3", "Decided >3", "Have >3");
        assertEquals(two, sent(node.receive(3, status(0, true, 0, 0, 0))));
        assertEquals(5, sent(node.receive(2, status(0, true, 0, 5, 0))).size());
        assertEquals(List.of("Decided >0"), sent(node.receive(0, status(0, true, 0, 9, 0))));
    }

    @Test
    void eachPartOfTheDecisionsNamesTheNextOne() {
        TestReplica node = TestReplica.of(1);
        for (long sequence = 1; sequence <= 5; sequence++) {
            node.decides(sequence, TestReplica.batch("of " + sequence + " which is long: " + "x".repeat(30)));
        }
        List<Effect> answer = node.receive(3, status(0, true, 0, 0, 0));
        assertEquals(List.of(1L, 2L), given(answer));
        for (List<Long> part : List.of(List.of(3L, 4L), List.of(5L))) {
            Message.Have next = (Message.Have) ((Effect.Send) answer.get(answer.size() - 1)).message();
            node.now += 60;
            answer = node.receive(3, new Message.Want(next.body()));
            assertEquals(part, given(answer));
        }
        assertEquals(List.of("Decided >3"), sent(answer));
    }

    private static List<Long> given(List<Effect> effects) {
        return effects.stream()
                .filter(effect -> effect instanceof Effect.Send one && one.message() instanceof Message.Decided)
                .map(effect -> ((Message.Decided) ((Effect.Send) effect).message())
                        .certificate()
                        .sequence())
                .toList();
    }

    /** A replica that is fetching a state would discard it. */
    @Test
    void decisionsBeyondAPeersLogAreNotSentToIt() {
        TestReplica node = TestReplica.of(1);
        node.executesUpTo(4, STATE);
        node.receive(0, new Message.StableCheckpoint(TestReplica.checkpoint(4, STATE)));
        for (long sequence = 5; sequence <= 12; sequence++) {
            node.decides(sequence, TestReplica.batch("of " + sequence));
        }
        assertEquals(List.of(), given(node.receive(3, status(0, true, 0, 0, 0))), "its next decision is gone");
        assertEquals(
                List.of(5L, 6L, 7L, 8L, 9L, 10L), given(node.receive(0, status(0, true, 0, 4, 0))), "of a log of ten");
        assertEquals(List.of(5L, 6L, 7L, 8L, 9L, 10L, 11L, 12L), given(node.receive(2, status(0, true, 0, 4, 4))));
    }

    @Test
    void aDecisionProvesItself() {
        TestReplica node = TestReplica.of(1);
        Certificate decision = certificate(SignedKind.ACCEPT, 0, 1, ONE);
        assertEquals(0, count(node.receive(3, new Message.Decided(decision, TWO)), Effect.Deliver.class));
        Certificate writes = certificate(SignedKind.WRITE, 0, 1, ONE);
        assertEquals(0, count(node.receive(3, new Message.Decided(writes, ONE)), Effect.Deliver.class));
        Certificate far = certificate(SignedKind.ACCEPT, 0, 11, ONE);
        assertEquals(0, count(node.receive(3, new Message.Decided(far, ONE)), Effect.Deliver.class));
        List<Effect> taken = node.receive(3, new Message.Decided(decision, ONE));
        assertEquals(1, count(taken, Effect.Deliver.class));
        assertTrue(find(taken, Effect.Append.class).orElseThrow().entry() instanceof LogRecord.Decided);
        assertEquals(0, count(node.receive(3, new Message.Decided(decision, ONE)), Effect.Deliver.class), "once");
    }

    @Test
    void decisionsAreDeliveredInOrder() {
        TestReplica node = TestReplica.of(1);
        assertEquals(0, count(node.decides(2, TWO), Effect.Deliver.class));
        assertEquals(2, count(node.decides(1, ONE), Effect.Deliver.class));
    }

    @Test
    void aReplicaFetchesTheBatchOfAQuorumOfVotesAndServesItToOthers() {
        TestReplica node = TestReplica.of(1);
        for (int from : new int[] {0, 2, 3}) {
            assertEquals(List.of(), sent(node.receiveAndWait(from, voteMessage(from, SignedKind.ACCEPT, 0, 1, ONE))));
        }
        assertEquals(List.of("Status", "FetchBatch >0", "FetchBatch >2", "FetchBatch >3"), sent(node.tickAt(200)));
        assertEquals(List.of(), sent(node.receive(3, new Message.FetchBatch(1, ONE.digest()))));
        List<Effect> found = node.receive(2, new Message.FoundBatch(1, ONE));
        assertEquals(1, count(found, Effect.Deliver.class));
        assertEquals(List.of("FoundBatch >3"), sent(node.receive(3, new Message.FetchBatch(1, ONE.digest()))));
        assertEquals(List.of(), sent(node.receive(3, new Message.FetchBatch(1, TWO.digest()))));
        assertEquals(List.of(), sent(node.receive(3, new Message.FetchBatch(2, ONE.digest()))));
    }

    @Test
    void aQuorumOfWritesSufficesToFetchTheBatch() {
        TestReplica node = TestReplica.of(1);
        for (int from : new int[] {0, 2, 3}) {
            node.receive(from, voteMessage(from, SignedKind.WRITE, 0, 1, ONE));
        }
        assertTrue(sent(node.waitUntil(200)).contains("FetchBatch >2"));
        assertEquals(List.of("ACCEPT 0.1"), sent(node.receive(2, new Message.FoundBatch(1, ONE))));
    }

    @Test
    void aProposalMustBeIntactAndFromTheLeader() {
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
        TestReplica node = TestReplica.of(1);
        assertEquals(List.of("WRITE 0.1"), sent(node.receive(0, propose(0, 1, TestReplica.batch("1", "2", "3")))));
        assertEquals(List.of("WRITE 0.2"), sent(node.receive(0, propose(0, 2, ONE))));
        assertEquals(List.of(), sent(node.receive(0, propose(0, 3, ONE))), "beyond the window it waits");
        node.decides(1, TestReplica.batch("1", "2", "3"));
        assertEquals(List.of("WRITE 0.3"), sent(node.executes(1)));
    }

    @Test
    void proposalsBeyondTheWindowAreKeptUpToALimit() {
        TestReplica node = TestReplica.of(1);
        byte[] half = new byte[(int) (Proposer.AHEAD_BYTES_MAX / 2)];
        node.receive(0, propose(0, 4, Batch.of(List.of(ByteString.copyFrom(half)))));
        node.receive(0, propose(0, 5, TWO));
        half[0] = 1;
        node.receive(0, propose(0, 6, Batch.of(List.of(ByteString.copyFrom(half)))));
        node.executesUpTo(3, STATE);
        node.now += SETTINGS.statusMicros();
        assertEquals(List.of("WRITE 0.4 >3", "WRITE 0.5 >3"), openVotes(node.receive(3, status(0, true, 0, 3, 0))));
        node.executesUpTo(5, STATE);
        assertEquals(List.of(), openVotes(node.receive(2, status(0, true, 0, 5, 0))), "the last one did not fit");
    }

    private static List<String> openVotes(List<Effect> effects) {
        return sent(effects).stream().filter(word -> word.startsWith("WRITE")).toList();
    }

    private static void refuses(Message message, String why) {
        assertEquals(List.of(), sent(TestReplica.of(1).receive(0, message)), why);
    }

    @Test
    void invalidVotesAreNotCounted() {
        TestReplica node = TestReplica.of(1);
        node.receive(0, propose(0, 1, ONE));
        node.receive(0, voteMessage(0, SignedKind.WRITE, 0, 1, ONE));
        node.receive(2, voteMessage(2, SignedKind.PROPOSE, 0, 1, ONE));
        node.receive(2, voteMessage(2, SignedKind.CHECKPOINT, 0, 1, ONE));
        node.receive(2, voteMessage(2, SignedKind.WRITE, 0, 11, ONE));
        node.receive(2, voteMessage(2, SignedKind.WRITE, 1, 1, ONE));
        Vote elsewhere = vote(3, SignedKind.WRITE, new Slot(1, 0, 1), ONE.digest());
        assertEquals(List.of(), sent(node.receiveAndWait(3, new Message.VoteMessage(elsewhere))));
        assertEquals(List.of("ACCEPT 0.1"), sent(node.receiveAndWait(3, voteMessage(3, SignedKind.WRITE, 0, 1, ONE))));
    }

    @Test
    void aRepairedReplicaMayReplaceItsCheckpointVote() {
        TestReplica node = TestReplica.of(1);
        node.executesUpTo(4, STATE);
        assertEquals(0, count(node.receive(3, checkpoint(3, 4, OTHER_STATE)), Effect.Stable.class));
        assertEquals(0, count(node.receive(0, checkpoint(0, 4, STATE)), Effect.Stable.class));
        assertEquals(1, count(node.receive(3, checkpoint(3, 4, STATE)), Effect.Stable.class));
    }

    @Test
    void aCertifiedCheckpointIsStableAtAReplicaThatHasReachedIt() {
        TestReplica node = TestReplica.of(1);
        node.executesUpTo(3, STATE);
        node.decides(4, TWO);
        assertEquals(List.of("CHECKPOINT 0.4"), sent(node.executes(4, STATE)).subList(0, 1));
        assertEquals(0, count(node.receive(0, checkpoint(0, 4, STATE)), Effect.Stable.class));
        assertEquals(0, count(node.receive(3, checkpoint(3, 4, OTHER_STATE)), Effect.Stable.class));
        List<Effect> effects = node.receive(2, checkpoint(2, 4, STATE));
        assertEquals(
                4, find(effects, Effect.Stable.class).orElseThrow().checkpoint().sequence());
        assertTrue(node.replica.toString().contains("stable 4"));
        assertEquals(0, count(node.receive(3, checkpoint(3, 4, STATE)), Effect.Stable.class));
    }

    @Test
    void aCheckpointThatOthersReachedFirstWaits() {
        TestReplica node = TestReplica.of(1);
        node.executesUpTo(3, STATE);
        for (int from : new int[] {0, 2, 3}) {
            assertEquals(0, count(node.receive(from, checkpoint(from, 4, STATE)), Effect.Stable.class));
        }
        node.decides(4, TWO);
        assertEquals(1, count(node.executes(4, STATE), Effect.Stable.class));
    }

    @Test
    void invalidCheckpointVotesAreNotCounted() {
        TestReplica node = TestReplica.of(1);
        node.executesUpTo(4, STATE);
        node.receive(0, checkpoint(0, 4, STATE));
        node.receive(2, checkpoint(2, 3, STATE));
        node.receive(2, checkpoint(2, 12, STATE));
        node.receive(2, new Message.Checkpoint(vote(2, SignedKind.STOP, new Slot(0, 0, 4), STATE)));
        node.receive(2, new Message.Checkpoint(vote(2, SignedKind.CHECKPOINT, new Slot(0, 1, 4), STATE)));
        node.receive(2, new Message.Checkpoint(vote(2, SignedKind.CHECKPOINT, new Slot(1, 0, 4), STATE)));
        Vote stolen = new Vote(
                SignedKind.CHECKPOINT,
                new Slot(0, 0, 4),
                STATE,
                2,
                checkpoint(3, 4, STATE).vote().signature());
        node.receive(2, new Message.Checkpoint(stolen));
        assertTrue(node.replica.toString().contains("stable 0"), node.replica.toString());
    }

    @Test
    void aCheckpointIsResentToAPeerThatLacksIt() {
        TestReplica node = TestReplica.of(1);
        node.executesUpTo(4, STATE);
        assertTrue(sent(node.receive(3, status(0, true, 0, 4, 0))).contains("CHECKPOINT 0.4 >3"));
        node.receive(0, checkpoint(0, 4, STATE));
        node.receive(2, checkpoint(2, 4, STATE));
        node.now = 300;
        assertEquals(List.of("StableCheckpoint >3"), sent(node.receive(3, status(0, true, 0, 4, 0))));
        assertEquals(List.of(), sent(node.receive(2, status(0, true, 0, 4, 4))));
    }

    @Test
    void aReplicaThatLagsBeyondTheLogsNeedsAState() {
        TestReplica node = TestReplica.of(1);
        Message.StableCheckpoint ahead = new Message.StableCheckpoint(TestReplica.checkpoint(4, STATE));
        List.of(0, 2, 3).forEach(peer -> node.receive(peer, status(0, true, 0, 4, 4)));
        assertEquals(1, count(node.receive(0, ahead), Effect.Behind.class));
        Message.StableCheckpoint unproven =
                new Message.StableCheckpoint(certificate(SignedKind.CHECKPOINT, new Slot(0, 0, 8), STATE, 0, 2));
        assertEquals(0, count(node.receive(0, unproven), Effect.Behind.class));
        node.executesUpTo(4, STATE);
        assertEquals(1, count(node.receive(0, ahead), Effect.Stable.class));
        List<Effect> again = node.receive(0, ahead);
        assertEquals(0, count(again, Effect.Stable.class) + count(again, Effect.Behind.class));
    }

    @Test
    void aDivergedReplicaStopsVotingUntilItHasTheCertifiedState() {
        TestReplica node = TestReplica.of(1);
        node.executesUpTo(4, OTHER_STATE);
        Message.StableCheckpoint proof = new Message.StableCheckpoint(TestReplica.checkpoint(4, STATE));
        assertEquals(1, count(node.receive(0, proof), Effect.Diverged.class));
        assertEquals(0, count(node.receive(0, proof), Effect.Diverged.class));
        assertTrue(node.replica.isDiverged());
        assertEquals(Optional.empty(), node.replica.readMark());
        assertEquals(List.of(), sent(node.receive(0, propose(0, 5, ONE))));
        assertEquals(0, count(node.decides(5, ONE), Effect.Deliver.class));
        Event.Restored restored =
                new Event.Restored(TestReplica.checkpoint(4, STATE), Roster.genesis(4), Optional.empty());
        List<Effect> effects = node.handle(restored);
        assertFalse(node.replica.isDiverged());
        assertEquals(1, count(effects, Effect.Stable.class));
        assertEquals(1, count(effects, Effect.Deliver.class));
        assertTrue(node.replica.toString().contains("executed 4, stable 4"), node.replica.toString());
    }

    /** No peer serves the earlier state any more, so nothing else would end the replica's silence. */
    @Test
    void aReplicaThatConvergesByItselfVotesAgain() {
        TestReplica node = TestReplica.of(1);
        node.executesUpTo(4, OTHER_STATE);
        node.executesUpTo(8, STATE);
        node.receive(0, new Message.StableCheckpoint(TestReplica.checkpoint(4, STATE)));
        assertTrue(node.replica.isDiverged());
        assertEquals(
                1,
                count(
                        node.receive(0, new Message.StableCheckpoint(TestReplica.checkpoint(8, STATE))),
                        Effect.Stable.class));
        assertFalse(node.replica.isDiverged());
        assertEquals(List.of("WRITE 0.9"), sent(node.receive(0, propose(0, 9, ONE))));
    }

    /**
     * Such a proposal is never validated, so a leader could fill the memory of a replica that has missed its proposals.
     */
    @Test
    void aProposalForAnExecutedSequenceIsNotKept() {
        TestReplica node = TestReplica.of(1);
        node.executesUpTo(1, STATE);
        assertFalse(node.replica.keepsProposal(1));
        assertEquals(List.of(), sent(node.receive(0, propose(0, 1, TWO))));
        assertEquals(List.of(), sent(node.receive(3, new Message.FetchBatch(1, TWO.digest()))));
        assertTrue(node.replica.keepsProposal(2));
    }

    @Test
    void aReplicaIgnoresAStateThatIsOlderThanItsOwn() {
        TestReplica node = TestReplica.of(1);
        node.executesUpTo(5, STATE);
        node.handle(new Event.Restored(TestReplica.checkpoint(4, STATE), Roster.genesis(4), Optional.empty()));
        assertEquals(5, node.replica.executed());
        node.handle(new Event.Restored(TestReplica.checkpoint(8, STATE), Roster.genesis(4), Optional.empty()));
        assertEquals(8, node.replica.executed());
        assertTrue(node.replica.toString().contains("stable 8"), node.replica.toString());
    }

    @Test
    void aFastReadIsMarkedWithTheHighestAccept() {
        TestReplica node = TestReplica.of(1);
        assertEquals(Optional.of(new ReadMark(0, 0, 0)), node.replica.readMark());
        node.receive(0, propose(0, 2, ONE));
        node.receive(0, voteMessage(0, SignedKind.WRITE, 0, 2, ONE));
        assertEquals(Optional.of(new ReadMark(0, 0, 0)), node.replica.readMark());
        node.receiveAndWait(2, voteMessage(2, SignedKind.WRITE, 0, 2, ONE));
        assertEquals(Optional.of(new ReadMark(0, 2, 0)), node.replica.readMark());
        node.executesUpTo(1, STATE);
        node.receive(0, propose(0, 3, TWO));
        assertEquals(Optional.of(new ReadMark(0, 2, 1)), node.replica.readMark());
    }
}
