package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.MEMBERSHIP;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.afterRejoin;
import static org.kingcobra.bft.internal.order.TestReplica.certificate;
import static org.kingcobra.bft.internal.order.TestReplica.emptyStopData;
import static org.kingcobra.bft.internal.order.TestReplica.stopData;
import static org.kingcobra.bft.internal.order.TestReplica.vote;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence.HiddenLock;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;

/** Which pairs are a hidden lock, and that a correct replica signs none, even between the branches of a fork. */
class HiddenLockTest {
    private static final int ME = 3;
    private static final Vote ACCEPT = vote(ME, SignedKind.ACCEPT, 1, 5, ONE);
    private static final long K = TestReplica.SETTINGS.checkpointInterval();
    private static final Roster FIRST = Roster.genesis(4);
    private static final Roster SECOND = afterRejoin(FIRST, 2, TWO.digest(), 2);

    private static boolean proves(Vote accept, SignedStopData data) {
        return new HiddenLock(accept, data).isSigned(MEMBERSHIP);
    }

    private static boolean provesWith(Certificate shown) {
        return proves(ACCEPT, stopData(ME, 3, new StopDataBody(Optional.empty(), List.of(), List.of(shown))));
    }

    @Test
    void anAcceptAndALaterStopDataWithoutItsLockAreEvidence() {
        Membership signers = MEMBERSHIP.inHistory(TWO.digest());
        ByteString body = MessageCodec.encode(emptyStopData());
        HiddenLock evidence = new HiddenLock(
                signers.sign(ME, TestReplica.KEYS.get(ME), SignedKind.ACCEPT, ACCEPT.slot(), ONE.digest()),
                new SignedStopData(
                        signers.sign(
                                ME, TestReplica.KEYS.get(ME), SignedKind.STOP_DATA, new Slot(0, 2, 0), Digest.of(body)),
                        body));
        ByteString bytes = MessageCodec.encode(evidence, signers);
        assertEquals(Optional.of(evidence), MessageCodec.decodeEvidence(bytes));
        assertTrue(evidence.isSigned(signers));
    }

    @Test
    void anOlderLockOrOneOfAnotherSequenceIsNoExcuse() {
        assertTrue(provesWith(certificate(SignedKind.WRITE, 0, 5, ONE)));
        assertTrue(provesWith(certificate(SignedKind.WRITE, 1, 6, ONE)));
    }

    @Test
    void theLockANewerOneOrADecisionIsAnExcuseWhateverItsSignatures() {
        assertFalse(provesWith(certificate(SignedKind.WRITE, 1, 5, ONE)));
        assertFalse(provesWith(certificate(SignedKind.WRITE, 2, 5, TWO)));
        assertFalse(provesWith(certificate(SignedKind.ACCEPT, 0, 5, TWO)));
        assertFalse(provesWith(certificate(SignedKind.WRITE, new Slot(0, 1, 5), ONE.digest(), 0)));
    }

    @Test
    void aReplicaThatHasExecutedTheSequenceNeedsNoLock() {
        assertTrue(proves(ACCEPT, stopData(ME, 2, executed(4))));
        assertFalse(proves(ACCEPT, stopData(ME, 2, executed(5))));
        StopDataBody stable =
                new StopDataBody(Optional.of(TestReplica.checkpoint(5, Digest.ZERO)), List.of(), List.of());
        assertFalse(proves(ACCEPT, stopData(ME, 2, stable)));
    }

    private static StopDataBody executed(long sequence) {
        return new StopDataBody(Optional.empty(), List.of(certificate(SignedKind.ACCEPT, 0, sequence, ONE)), List.of());
    }

    @Test
    void bothAreOfOneReplicaAndOneMembershipAndTheStopDataIsLater() {
        SignedStopData data = stopData(ME, 2, emptyStopData());
        assertFalse(proves(ACCEPT, stopData(ME, 1, emptyStopData())));
        assertFalse(proves(ACCEPT, stopData(2, 2, emptyStopData())));
        assertFalse(proves(vote(ME, SignedKind.WRITE, 1, 5, ONE), data));
        assertFalse(proves(vote(ME, SignedKind.ACCEPT, new Slot(1, 1, 5), ONE.digest()), data));
    }

    @Test
    void bothNeedValidSignatures() {
        SignedStopData data = stopData(ME, 2, emptyStopData());
        assertFalse(proves(
                ACCEPT, new SignedStopData(stopData(ME, 2, executed(5)).vote(), data.body())));
        Vote sent = data.vote();
        assertFalse(proves(new Vote(ACCEPT.kind(), ACCEPT.slot(), ACCEPT.digest(), ME, sent.signature()), data));
        assertFalse(proves(
                ACCEPT,
                new SignedStopData(
                        new Vote(sent.kind(), sent.slot(), sent.digest(), ME, ACCEPT.signature()), data.body())));
        assertFalse(new HiddenLock(ACCEPT, data).isSigned(MEMBERSHIP.inHistory(ONE.digest())));
    }

    /** Lets the replica hear a proposal and the WRITEs of all others. */
    private static List<Effect> offer(TestReplica node, Slot slot, Batch batch) {
        int leader = MEMBERSHIP.numbered(slot.membership()).leader(slot.regency());
        List<Effect> effects = new ArrayList<>(node.receive(
                leader, new Message.Propose(vote(leader, SignedKind.PROPOSE, slot, batch.digest()), batch)));
        for (int from = 0; from < ME; from++) {
            effects.addAll(
                    node.receive(from, new Message.VoteMessage(vote(from, SignedKind.WRITE, slot, batch.digest()))));
        }
        return effects;
    }

    private static List<SignedStopData> changeLeader(TestReplica node, long membership) {
        List<Effect> effects = new ArrayList<>();
        for (int from = 0; from < ME; from++) {
            effects.addAll(node.receive(
                    from, new Message.Stop(vote(from, SignedKind.STOP, new Slot(membership, 1, 0), Digest.ZERO))));
        }
        return effects.stream()
                .flatMap(effect -> effect instanceof Effect.Send sent && sent.message() instanceof Message.StopData data
                        ? Stream.of(data.data())
                        : Stream.empty())
                .toList();
    }

    private static List<Effect> restore(TestReplica node, long sequence, Roster roster) {
        Slot slot = new Slot(roster.membership(), 0, sequence);
        return node.handle(new Event.Restored(
                certificate(SignedKind.CHECKPOINT, slot, Digest.ZERO, 0, 1, 2), roster, Optional.empty()));
    }

    private static List<LogRecord> records(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.Append.class::isInstance)
                .map(effect -> ((Effect.Append) effect).entry())
                .toList();
    }

    private static TestReplica restarted(Roster roster, List<LogRecord> records) {
        return TestReplica.of(ME, new Incarnation(Digest.ZERO, roster, Optional.empty(), Optional.empty(), records));
    }

    @Test
    void aDecisionOfAnotherMembershipDoesNotDisplaceTheLock() {
        TestReplica node = TestReplica.of(ME);
        assertTrue(TestReplica.sent(offer(node, new Slot(0, 0, 2), ONE)).contains("ACCEPT 0.2"));
        node.receive(
                0, new Message.Decided(certificate(SignedKind.ACCEPT, new Slot(1, 0, 2), TWO.digest(), 0, 1, 2), TWO));
        assertFalse(proves(
                vote(ME, SignedKind.ACCEPT, 0, 2, ONE), changeLeader(node, 0).get(0)));
    }

    @Test
    void aReplicaThatIsLedBackToAnEarlierMembershipVotesThereNoMore() {
        TestReplica node = TestReplica.of(ME);
        assertEquals(1, changeLeader(node, 0).size());
        List<LogRecord> carried = records(restore(node, K, SECOND));
        restore(node, 2 * K, FIRST);
        assertEquals(List.of(), TestReplica.sent(offer(node, new Slot(0, 0, 2 * K + 1), ONE)));
        assertEquals(List.of(), changeLeader(node, 0));
        assertEquals(List.of(), TestReplica.sent(offer(restarted(FIRST, carried), new Slot(0, 0, 1), ONE)));
    }

    @Test
    void aRestartRecallsTheLockOfTheLaterMembershipAlthoughItsRegencyIsLower() {
        Slot later = new Slot(1, 0, 1);
        List<LogRecord> records = new ArrayList<>();
        for (Slot slot : List.of(new Slot(0, 4, 1), later)) {
            records.add(new LogRecord.Accepted(
                    vote(ME, SignedKind.ACCEPT, slot, ONE.digest()),
                    certificate(SignedKind.WRITE, slot, ONE.digest(), 0, 1, 2)));
        }
        TestReplica node = restarted(afterRejoin(FIRST, 0, TWO.digest(), 1), records);
        assertFalse(proves(
                vote(ME, SignedKind.ACCEPT, later, ONE.digest()),
                changeLeader(node, 1).get(0)));
    }
}
