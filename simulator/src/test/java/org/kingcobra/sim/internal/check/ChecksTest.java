package org.kingcobra.sim.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;
import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;
import static org.kingcobra.sim.check.InvariantId.DETERMINISM;
import static org.kingcobra.sim.check.InvariantId.DURABILITY;
import static org.kingcobra.sim.check.InvariantId.EXACTLY_ONCE;
import static org.kingcobra.sim.check.InvariantId.LINEARIZABILITY;
import static org.kingcobra.sim.check.InvariantId.LIVENESS;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;
import static org.kingcobra.sim.check.InvariantId.VALIDITY;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.replica.ResourceUsage;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.StateComparison.Determinism;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Blamed;
import org.kingcobra.sim.internal.event.SimEvent.CheckpointStable;
import org.kingcobra.sim.internal.event.SimEvent.Diverged;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.event.SimEvent.Restored;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.SplitReported;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.SimEvent.Suspected;
import org.kingcobra.sim.internal.event.SimEvent.Unanswered;
import org.kingcobra.sim.internal.event.SimEvent.UsageSampled;
import org.kingcobra.sim.internal.event.Violations;

/** Each invariant finds a history that violates it, and accepts one that does not. */
class ChecksTest {
    private final CheckFixture fixture = new CheckFixture();

    private void answer(Identity client, long first, String... results) {
        List<Reply> replies = List.of(results).stream().map(Reply::done).toList();
        fixture.checks.on(
                new Answered(fixture.nowMicros, 4, new OperationId(client.id(), first), replies, ByteString.EMPTY));
    }

    private static ByteString leaf(BatchOutcome execution, int index) {
        return execution.leaves().get(index).leaf();
    }

    @Test
    void aHistoryInWhichNothingIsWrongViolatesNothing() {
        ByteString first = fixture.signed(fixture.alice, 1, 2);
        ByteString second = fixture.signed(fixture.bob, 1, 1);
        fixture.executeEverywhere(first, second);
        fixture.nowMicros = 10;
        answer(fixture.alice, 1, "1", "2");
        answer(fixture.bob, 1, "3");
        fixture.nowMicros = 20;
        ByteString again = fixture.signed(fixture.alice, 3, 1);
        fixture.executeEverywhere(first, again); // a copy of the first changes nothing
        fixture.nowMicros = 30;
        answer(fixture.alice, 3, "4");
        fixture.checks.on(new UsageSampled(30, 0, new ResourceUsage(16, 20, 3)));
        fixture.expect();
    }

    @Test
    void replicasThatExecuteDifferentBatchesDisagree() {
        ByteString one = fixture.signed(fixture.alice, 1, 1);
        ByteString other = fixture.signed(fixture.bob, 1, 1);
        fixture.execute(0, one);
        fixture.execute(1, other);
        fixture.execute(2, one);
        List<Violation> violations = fixture.end();
        assertEquals(
                "replica 1 executed a batch of 1 envelopes, replica 0 another one of 1",
                violations.get(0).what());
        assertEquals(1, violations.get(0).node());
        assertEquals(AGREEMENT, violations.get(0).invariant());
    }

    @Test
    void aReplicaThatRestoresAnUnknownStateDisagrees() {
        fixture.executeEverywhere(fixture.signed(fixture.alice, 1, 1));
        fixture.checks.on(new Restored(5, 1, 1, Digest.ZERO));
        fixture.expect(AGREEMENT);
    }

    @Test
    void theExecutionsOfAFaultyReplicaAreNotJudged() {
        ByteString one = fixture.signed(fixture.alice, 1, 1);
        fixture.execute(CheckFixture.FAULTY, fixture.signed(fixture.bob, 1, 1));
        fixture.execute(0, one);
        fixture.execute(1, one);
        fixture.execute(2, one);
        fixture.expect();
    }

    @Test
    void anOperationThatItsOwnerHasNotSignedMustNotBeExecuted() {
        fixture.executeEverywhere(fixture.secretly(fixture.alice, 1, 1));
        List<Violation> violations = fixture.end();
        assertEquals(Set.of(VALIDITY), CheckFixture.ids(violations));
        assertTrue(violations.get(0).what().contains("executed operation 1 of client "), violations.toString());
    }

    @Test
    void anOperationWithAnotherResultTheSecondTimeWasExecutedTwice() {
        ByteString envelope = fixture.signed(fixture.alice, 1, 1);
        fixture.executeEverywhere(envelope);
        BatchOutcome again = fixture.apply(0, envelope);
        fixture.publish(0, List.of(envelope), CheckFixture.saying(again, List.of(oneMore(again))));
        assertEquals(EXACTLY_ONCE, fixture.checks.violations().get(0).invariant());
    }

    /** The reply that the counter would give had it counted once more. */
    private static ByteString oneMore(BatchOutcome execution) {
        int size = leaf(execution, 0).size();
        byte[] bytes = leaf(execution, 0).toByteArray();
        bytes[size - 1]++; // the last character of the result
        return ByteString.copyFrom(bytes);
    }

    @Test
    void aResultThatTheModelDoesNotPredictIsFound() {
        ByteString envelope = fixture.signed(fixture.alice, 1, 1);
        BatchOutcome honest = fixture.apply(0, envelope);
        BatchOutcome wrong = CheckFixture.saying(honest, List.of(oneMore(honest)));
        fixture.publish(0, List.of(envelope), wrong);
        fixture.execute(1, envelope);
        fixture.execute(2, envelope);
        List<Violation> violations = fixture.end();
        assertEquals(CORRECT_REPLIES, violations.get(0).invariant(), violations.toString());
        assertTrue(violations.get(0).what().endsWith("returned '2' instead of '1'"));
    }

    @Test
    void aClientThatAcceptsAnotherResultIsFound() {
        fixture.executeEverywhere(fixture.signed(fixture.alice, 1, 1));
        answer(fixture.alice, 1, "7");
        fixture.expect(CORRECT_REPLIES);
    }

    @Test
    void aClientThatAcceptsAReplyToAnUnexecutedOperationIsFound() {
        fixture.signed(fixture.alice, 1, 1);
        answer(fixture.alice, 1, "1");
        fixture.expect(CORRECT_REPLIES);
    }

    @Test
    void anOperationThatStandsBeforeOneThatHadEndedIsFound() {
        ByteString early = fixture.signed(fixture.alice, 1, 1);
        fixture.nowMicros = 20;
        ByteString late = fixture.signed(fixture.bob, 1, 1);
        fixture.executeEverywhere(late);
        fixture.executeEverywhere(early);
        fixture.nowMicros = 10;
        answer(fixture.alice, 1, "2");
        fixture.nowMicros = 30;
        answer(fixture.bob, 1, "1");
        fixture.expect(LINEARIZABILITY);
    }

    @Test
    void aReplicaThatLacksAnAcknowledgedOperationIsFound() {
        ByteString envelope = fixture.signed(fixture.alice, 1, 1);
        fixture.execute(0, envelope);
        fixture.execute(1, envelope);
        answer(fixture.alice, 1, "1");
        List<Violation> violations = fixture.end();
        assertEquals(Set.of(DURABILITY), CheckFixture.ids(violations));
        assertEquals(2, violations.get(0).node());
    }

    @Test
    void anOperationThatDoesNotEndIsFound() {
        fixture.checks.on(new RunEnded(99, List.of(), List.of(new Unanswered(4, 3, 7))));
        assertEquals(
                "liveness at 99 us, node 4: operation 3 has waited since 7 us and everything is healed",
                fixture.checks.violations().get(0).toString());
    }

    @Test
    void evidenceAgainstACorrectReplicaIsFound() {
        Vote one = fixture.vote(1, SignedKind.WRITE, "a");
        fixture.checks.on(new Reported(1, 0, new Evidence.Equivocation(one, fixture.vote(1, SignedKind.WRITE, "b"))));
        fixture.expect(NO_FALSE_ACCUSATION);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHiddenLockOfAnHonestReplicaIsFoundAlthoughNobodyReportsIt(boolean isAcceptFirst) {
        ByteString body = MessageCodec.encode(new StopDataBody(Optional.empty(), List.of(), List.of()));
        Vote later = fixture.membership.sign(
                1,
                fixture.replicas.get(1),
                SignedKind.STOP_DATA,
                new Slot(0, CheckFixture.SLOT.regency() + 1, 0),
                Digest.of(body));
        List<Message> pair = List.of(
                new Message.VoteMessage(fixture.vote(1, SignedKind.ACCEPT, "a")),
                new Message.StopData(new Message.SignedStopData(later, body)));
        fixture.sent(1, 1, pair.get(isAcceptFirst ? 0 : 1));
        assertFalse(CheckFixture.ids(fixture.checks.violations()).contains(NO_FALSE_ACCUSATION));
        fixture.sent(2, 1, pair.get(isAcceptFirst ? 1 : 0));
        assertTrue(CheckFixture.ids(fixture.checks.violations()).contains(NO_FALSE_ACCUSATION));
    }

    @Test
    void evidenceThatDoesNotVerifyIsFound() {
        Vote one = fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "a");
        fixture.checks.on(new Reported(1, 0, new Evidence.Equivocation(one, one)));
        fixture.expect(NO_FALSE_ACCUSATION);
    }

    @Test
    void aLeaderThatProposesASignedEnvelopeIsNoForger() {
        Batch batch = Batch.of(List.of(fixture.signed(fixture.alice, 1, 1)));
        Vote proposal = fixture.membership.sign(
                CheckFixture.FAULTY,
                fixture.replicas.get(CheckFixture.FAULTY),
                SignedKind.PROPOSE,
                CheckFixture.SLOT,
                batch.digest());
        fixture.checks.on(new Reported(1, 0, new Evidence.ForgedEnvelope(proposal, batch, 0)));
        assertEquals(Set.of(NO_FALSE_ACCUSATION), CheckFixture.ids(fixture.checks.violations()));
    }

    @Test
    void evidenceAgainstTheFaultyReplicaIsWelcome() {
        Vote one = fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "a");
        fixture.checks.on(new Reported(
                1, 0, new Evidence.Equivocation(one, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "b"))));
        fixture.expect();
    }

    @Test
    void aClientsProofAgainstACorrectReplicaIsFound() {
        fixture.checks.on(new Blamed(1, 4, blame(0, ReplicaFault.Kind.CONTRADICTS_ITS_BATCH)));
        fixture.expect(NO_FALSE_ACCUSATION);
    }

    @Test
    void aClientMayHoldProofAgainstTheFaultyReplicaAndSuspectAnybody() {
        fixture.checks.on(new Blamed(1, 4, blame(CheckFixture.FAULTY, ReplicaFault.Kind.CONTRADICTS_ITS_BATCH)));
        fixture.checks.on(new Blamed(1, 4, blame(0, ReplicaFault.Kind.LEFT_OUT_A_BATCH)));
        fixture.expect();
    }

    private ReplicaFault blame(int replica, ReplicaFault.Kind kind) {
        OperationId operation = new OperationId(fixture.alice.id(), 1);
        return new ReplicaFault(
                kind,
                new ReplicaKey(Identities.wellKnown("replica " + replica).id(), replica, "", false),
                Optional.of(operation),
                ByteString.EMPTY,
                List.of());
    }

    @Test
    void memoryUseBeyondItsLimitIsFound() {
        fixture.checks.on(new UsageSampled(1, 0, new ResourceUsage(17, 0, 0)));
        fixture.expect(BOUNDED_RESOURCES);
        assertEquals(1, fixture.checks.violations().size());
        fixture.checks.on(new UsageSampled(1, 1, new ResourceUsage(0, 21, 0)));
        fixture.checks.on(new UsageSampled(1, 2, new ResourceUsage(0, 0, 9)));
        assertEquals(3, fixture.checks.violations().size());
        fixture.checks.on(new UsageSampled(1, CheckFixture.FAULTY, new ResourceUsage(1_000, 1_000, 1_000)));
        assertEquals(3, fixture.checks.violations().size());
    }

    @Test
    void aReplicaThatStartsFromItsOlderSnapshotMayKeepMoreVotesUntilItReachesTheNewer() {
        ResourceUsage behindTwo = new ResourceUsage(0, 40, 0);
        fixture.checks.on(new CheckpointStable(1, 0, 16));
        fixture.checks.on(new Started(
                2, 0, new Incarnation(Digest.ZERO, Roster.genesis(4), Optional.empty(), Optional.empty(), List.of())));
        fixture.checks.on(new CheckpointStable(3, 0, 8));
        fixture.checks.on(new UsageSampled(3, 0, behindTwo));
        assertEquals(List.of(), fixture.checks.violations());
        fixture.checks.on(new UsageSampled(4, 0, new ResourceUsage(0, 41, 0)));
        fixture.expect(BOUNDED_RESOURCES);
        fixture.checks.on(new CheckpointStable(5, 0, 16));
        fixture.checks.on(new UsageSampled(5, 0, behindTwo));
        assertEquals(2, fixture.checks.violations().size());
    }

    @Test
    void theMemoryOfAnAmnesiacReplicaIsBoundedToo() {
        fixture.amnesiac.add(0);
        fixture.checks.on(new UsageSampled(1, 0, new ResourceUsage(17, 0, 0)));
        fixture.expect(BOUNDED_RESOURCES);
    }

    @Test
    void statesThatDifferAtTheEndAreFoundThoughNoReplyShowsIt() {
        fixture.executeEverywhere(fixture.signed(fixture.alice, 1, 1));
        fixture.hide(1);
        List<Violation> violations = fixture.end();
        assertEquals(Set.of(AGREEMENT), CheckFixture.ids(violations));
        assertTrue(
                violations.get(0).what().startsWith("replica 1 and replica 0 end with different states"),
                violations.toString());
    }

    @Test
    void aSuspicionOfACorrectReplicaIsFound() {
        fixture.checks.on(new Suspected(1, 0, CheckFixture.FAULTY, "misbehaves"));
        fixture.checks.on(new Suspected(1, CheckFixture.FAULTY, 0, "says so"));
        fixture.expect();
        fixture.checks.on(new Suspected(2, 0, 1, "gave a false piece"));
        fixture.expect(NO_FALSE_ACCUSATION);
    }

    @Test
    void anAmnesiacReplicaMayBeAccusedOnlyIfItsLossIsUnnoticed() {
        fixture.amnesiac.add(1);
        fixture.deceived.add(1);
        fixture.checks.on(new Suspected(1, 0, 1, "says so"));
        fixture.expect();
        fixture.deceived.clear();
        fixture.checks.on(new Suspected(2, 0, 1, "says so"));
        fixture.expect(NO_FALSE_ACCUSATION);
    }

    @Test
    void aSplitThatIsReportedWithoutADivergenceIsAFalseAccusation() {
        fixture.checks.on(new SplitReported(1, 0, 8));
        fixture.expect(NO_FALSE_ACCUSATION);
    }

    @Test
    void aReplicaThatDivergesIsFoundAndMustBeRepaired() {
        fixture.checks.on(new Diverged(1, 0, 8));
        fixture.checks.on(new Restored(2, 0, 0, Digest.ZERO));
        fixture.expect(AGREEMENT, LIVENESS);
    }

    @Test
    void equalScenariosMustHaveEqualTraces() {
        Digest other = Digest.of(ByteString.EMPTY);
        assertEquals(Optional.empty(), Determinism.compare(other, other));
        assertEquals(
                DETERMINISM,
                Determinism.compare(Digest.ZERO, other).orElseThrow().invariant());
    }

    @Test
    void ofEachInvariantTheFirstViolationsAreEnough() {
        for (int i = 0; i < 10; i++) {
            fixture.checks.on(new UsageSampled(i, 0, new ResourceUsage(17, 0, 0)));
        }
        assertEquals(Violations.EACH_MAX, fixture.checks.violations().size());
    }
}
