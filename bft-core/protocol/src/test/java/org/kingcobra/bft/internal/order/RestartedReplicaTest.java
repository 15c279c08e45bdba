package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.KEYS;
import static org.kingcobra.bft.internal.order.TestReplica.MEMBERSHIP;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.afterRejoin;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.model.Digest;

/** The promises that bind replica 1 of 4 when it restarts from its log. */
class RestartedReplicaTest {
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(1, 1)
            .withBatchesUpTo(16, 1 << 20)
            .withPendingEnvelopesMax(1_024)
            .withTimersMicros(500_000, 100_000, 1_000_000);
    private static final int ME = 1;
    private static final Digest NONCE = Digest.of(ByteString.copyFromUtf8("another incarnation"));

    private OrderingReplica replica = started(List.of());

    private static OrderingReplica started(List<LogRecord> records) {
        Roster genesis = Roster.genesis(4);
        return new OrderingReplica(
                new Replica(MEMBERSHIP, ME, KEYS.get(ME)),
                SETTINGS,
                new TestReplica.Trust(),
                new Incarnation(Digest.ZERO, genesis, Optional.empty(), Optional.empty(), records));
    }

    private List<Effect> receive(int from, Message message) {
        return TestReplica.handle(replica, new Event.Received(from, message), 1);
    }

    private static Vote vote(int from, SignedKind kind, Slot slot, Digest digest) {
        return MEMBERSHIP.sign(from, KEYS.get(from), kind, slot, digest);
    }

    private List<Effect> propose(long regency) {
        return propose(regency, ONE);
    }

    private List<Effect> propose(long regency, Batch batch) {
        int leader = MEMBERSHIP.leader(regency);
        Vote vote = vote(leader, SignedKind.PROPOSE, MEMBERSHIP.slot(regency, 1), batch.digest());
        return receive(leader, new Message.Propose(vote, batch));
    }

    private static List<SignedStopData> proofs(long regency) {
        ByteString body = MessageCodec.encode(new StopDataBody(Optional.empty(), List.of(), List.of()));
        return Stream.of(0, 2, 3)
                .map(from -> new SignedStopData(
                        vote(from, SignedKind.STOP_DATA, MEMBERSHIP.slot(regency, 0), Digest.of(body)), body))
                .toList();
    }

    /** The SYNC of a regency that the others have installed without this replica's STOP. */
    private static Message.Sync sync(long regency) {
        List<SignedStopData> proofs = proofs(regency);
        Slot slot = MEMBERSHIP.slot(regency, 0);
        return new Message.Sync(
                vote(MEMBERSHIP.leader(regency), SignedKind.SYNC, slot, Message.Sync.digest(proofs)), proofs);
    }

    private static List<LogRecord> records(List<Effect> effects) {
        List<LogRecord> records = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Append append) {
                records.add(append.entry());
            }
        }
        return records;
    }

    private static boolean votes(List<Effect> effects) {
        return effects.stream()
                .anyMatch(effect ->
                        effect instanceof Effect.Broadcast sent && sent.message() instanceof Message.VoteMessage);
    }

    @Test
    void aRegencyThatASyncStartedIsLoggedBeforeTheFirstVoteInIt() {
        List<LogRecord> written = records(receive(2, sync(2)));
        assertEquals(List.of(new LogRecord.Entered(sync(2))), written);
        assertTrue(votes(propose(2)));
        assertEquals(List.of(), records(receive(2, sync(2))), "it is written down once");
    }

    @Test
    void anEnteredRegencyBindsAfterARestartEvenWithoutAVoteInIt() {
        List<LogRecord> written = records(receive(2, sync(2)));
        replica = started(written);
        assertFalse(votes(propose(0)));
        assertFalse(votes(propose(2)), "its SYNC is to be seen again first");
        assertTrue(votes(receive(2, sync(2))), "it has kept the early proposal");
        replica = started(List.of());
        assertTrue(votes(propose(0)), "nothing else keeps it from voting");
    }

    @Test
    void aRestartedReplicaWritesNoOtherValueInTheRegency() {
        List<LogRecord> written = records(propose(0));
        replica = started(written);
        assertFalse(votes(propose(0, TWO)));
        replica = started(List.of());
        assertTrue(votes(propose(0, TWO)), "nothing else keeps it from voting");
    }

    @Test
    void aRestartedReplicaAcceptsNoOtherValueInTheRegency() {
        propose(0);
        receive(0, new Message.VoteMessage(write(0, ONE)));
        receive(2, new Message.VoteMessage(write(2, ONE)));
        List<LogRecord> written = records(receive(3, new Message.VoteMessage(write(3, ONE))));
        assertEquals(1, written.size(), "its ACCEPT");
        replica = started(written);
        assertFalse(hasAccepted(TWO));
        replica = started(List.of());
        assertTrue(hasAccepted(TWO), "nothing else keeps it from voting");
    }

    /** All other replicas have sent their WRITEs. */
    private boolean hasAccepted(Batch batch) {
        List<Effect> effects = new ArrayList<>(propose(0, batch));
        for (int from : new int[] {0, 2, 3}) {
            effects.addAll(receive(from, new Message.VoteMessage(write(from, batch))));
        }
        return records(effects).stream().anyMatch(LogRecord.Accepted.class::isInstance);
    }

    @Test
    void aRestartedLeaderProposesNothingAndSendsStop() {
        replica = started(List.of(new LogRecord.Led(MEMBERSHIP.slot(1, 0))));
        List<LogRecord> written = records(replica.step(new Event.Tick(), 1));
        assertTrue(
                written.stream()
                        .anyMatch(entry -> entry instanceof LogRecord.Stopped stopped
                                && stopped.stop().slot().regency() == 2),
                written::toString);
    }

    private static Vote write(int from, Batch batch) {
        return vote(from, SignedKind.WRITE, MEMBERSHIP.slot(0, 1), batch.digest());
    }

    @Test
    void aLeaderLogsItsLeadAndItsSync() {
        receive(0, stop(0));
        List<Effect> effects = new ArrayList<>(receive(2, stop(2)));
        effects.addAll(receive(0, new Message.StopData(proofs(1).get(0))));
        effects.addAll(receive(2, new Message.StopData(proofs(1).get(1))));
        effects.addAll(receive(3, new Message.StopData(proofs(1).get(2))));
        List<LogRecord> written = records(effects);
        assertTrue(written.contains(new LogRecord.Led(MEMBERSHIP.slot(1, 0))), written::toString);
        assertEquals(
                List.of(Optional.of(MEMBERSHIP.slot(1, 0))),
                written.stream()
                        .filter(LogRecord.Entered.class::isInstance)
                        .map(entry -> ((LogRecord.Entered) entry).sync().map(Message.Sync::slot))
                        .toList());
    }

    private static Message stop(int from) {
        return new Message.Stop(vote(from, SignedKind.STOP, MEMBERSHIP.slot(1, 0), Digest.ZERO));
    }

    @Test
    void aWrittenBatchIsLoggedOnceAndDeliveredAfterARestart() {
        List<LogRecord> written = new ArrayList<>(records(propose(0)));
        written.addAll(records(receive(0, decided())));
        assertEquals(List.of(Optional.empty()), batchesOfDecisions(written));
        replica = started(written);
        assertTrue(replica.step(new Event.Tick(), 1).stream()
                .anyMatch(effect -> effect instanceof Effect.Deliver delivered
                        && delivered.batch().equals(ONE)));
    }

    @Test
    void anUnwrittenBatchIsLoggedWithItsDecision() {
        List<LogRecord> written = new ArrayList<>(records(propose(0, TWO)));
        written.addAll(records(receive(0, decided())));
        assertEquals(List.of(Optional.of(ONE)), batchesOfDecisions(written));
    }

    private static List<Optional<Batch>> batchesOfDecisions(List<LogRecord> records) {
        return records.stream()
                .filter(LogRecord.Decided.class::isInstance)
                .map(entry -> ((LogRecord.Decided) entry).batch())
                .toList();
    }

    /**
     * Otherwise a crash of all replicas could undo a membership that the group relies on. The decisions that led to it
     * precede this record.
     */
    @Test
    void aMembershipIsLoggedAfterTheDecisionsThatLedToIt() {
        List<LogRecord> written = new ArrayList<>(records(receive(0, decided())));
        Roster next = afterRejoin(Roster.genesis(4), 2, NONCE, 2);
        written.addAll(records(replica.step(new Event.Executed(1, Optional.of(next), List.of()), 1)));
        assertTrue(written.get(0) instanceof LogRecord.Decided, written::toString);
        assertEquals(new LogRecord.Entered(new Slot(1, 0, 0)), written.get(1));
    }

    @Test
    void aReplacedIncarnationAsksToRejoinAlthoughItKeptItsLog() {
        replica = started(List.of(new LogRecord.Entered(MEMBERSHIP.slot(0, 0))));
        receive(0, decided());
        Roster next = afterRejoin(Roster.genesis(4), ME, NONCE, 2);
        replica.step(new Event.Executed(1, Optional.of(next), List.of()), 1);
        assertFalse(replica.takesPart());
        List<Effect> effects = replica.step(new Event.Tick(), SETTINGS.idleStatusMicros() + 1);
        assertTrue(effects.contains(new Effect.Rejoin(Digest.ZERO)), effects::toString);
        assertFalse(votes(propose(0)));
    }

    private static Message decided() {
        Slot slot = MEMBERSHIP.slot(0, 1);
        List<Vote> accepts = Stream.of(0, 2, 3)
                .map(from -> vote(from, SignedKind.ACCEPT, slot, ONE.digest()))
                .toList();
        return new Message.Decided(Certificate.of(accepts), ONE);
    }
}
