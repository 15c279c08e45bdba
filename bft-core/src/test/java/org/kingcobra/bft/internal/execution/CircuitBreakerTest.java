package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.breaker.OpenBreakers;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.status.Breaker;

/** What an open breaker does to each kind of handler, and what lifts it. */
class CircuitBreakerTest {
    private static final Identity REPLICA = Identities.wellKnown("replica");
    private static final Identity AUTHORITY = Identities.wellKnown("authority");
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final Identity BOB = Identities.wellKnown("bob");
    private static final Genesis GENESIS =
            new Genesis(Digest.ZERO.bytes(), List.of(REPLICA.id()), List.of(AUTHORITY.id()), 1);
    private static final long SECOND = 1_000_000;

    record PlanLoan() implements Command<Answer.Done> {}

    record Forecast() implements Query<Integer> {}

    record Remind() {}

    record Planned() {}

    private final List<String> ran = new ArrayList<>();
    private final BatchExecutor executor = newExecutor();
    private long operation;
    private BatchOutcome last = new BatchOutcome(0, Digest.ZERO, List.of(), new MerkleTree(List.of()));

    private BatchExecutor newExecutor() {
        Mount loans = Services.mount("loans", service -> {
            service.event(Planned.class);
            service.action(PlanLoan.class, (plan, call) -> {
                call.at(Instant.EPOCH, new Remind());
                call.advanced().broadcast(new Planned());
            });
            service.query(Forecast.class, forecast -> 1);
            service.timer(Remind.class, (remind, call) -> ran.add("timer"));
            service.on(Planned.class, (planned, call) -> ran.add("listener"));
            service.since(2).query(Forecast.class, forecast -> 2);
            return service;
        });
        return new BatchExecutor(
                GENESIS,
                new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest()),
                List.of(loans),
                ExecutorOptions.upgradable(ExecutionLimits.SEQUENTIAL).build());
    }

    private Reply run(Identity sender, int tag, ByteString payload, Breaker... opening) {
        operation++;
        ByteString envelope = new EnvelopeSigner(GENESIS.groupId(), sender)
                .sign(operation, operation, List.of(new RequestedOperation(tag, payload)));
        List<Reply> replies = new ArrayList<>();
        last = executor.apply(
                new DecidedBatch(
                        executor.state().sequence() + 1,
                        List.of(envelope),
                        List.of(Digest.of(envelope)),
                        List.of(opening)),
                (id, request, reply) -> replies.add(reply));
        return replies.get(0);
    }

    private Reply plan(Identity client, Breaker... opening) {
        return run(client, NamedRequest.TAG, NamedRequest.payloadOf(new PlanLoan()), opening);
    }

    private Reply forecast(Identity client) {
        return executor.state().read(client.id(), NamedRequest.TAG, NamedRequest.payloadOf(new Forecast()));
    }

    private Breaker breaker(String handler) {
        return new Breaker(executor.state().sequence() + 1, "loans", handler, Optional.of(ALICE.id()));
    }

    private void startWithVersion(int version) {
        assertTrue(run(REPLICA, CoreRequests.TAG, executor.announcementUpTo(tag -> version))
                .isDone());
    }

    private void passTimeTo(long seconds, Breaker... opening) {
        assertTrue(run(REPLICA, CoreRequests.TAG, CoreCommands.clockReading(seconds * SECOND), opening)
                .isDone());
    }

    private void lift(long batch) {
        ByteString change = new ChangeSetting(Breaker.LIFT_SETTING, "" + batch).requestTo("host");
        assertEquals("DONE", run(AUTHORITY, NamedRequest.TAG, change).statusName());
    }

    @Test
    void aCommandFailsForItsClientAloneUntilTheNextVersion() {
        startWithVersion(1);

        assertTrue(plan(ALICE, breaker("PlanLoan")).is(CoreStatus.CIRCUIT_BREAKER_OPEN));
        assertTrue(plan(ALICE).is(CoreStatus.CIRCUIT_BREAKER_OPEN));
        assertTrue(plan(BOB).isDone());
        assertTrue(forecast(ALICE).isDone());
        startWithVersion(2);

        assertTrue(plan(ALICE).isDone());
        assertEquals(List.of(), executor.state().breakers());
    }

    /** Release 1 has signed and chained these bytes. */
    @Test
    void aBreakerWithoutARequestIsEncodedAsInRelease1() {
        record OfRelease1(long batch, String service, String handler, Optional<ClientId> client) {}
        ByteString stored = RecordCodec.of(OfRelease1.class)
                .encode(new OfRelease1(1, "loans", "PlanLoan", Optional.of(ALICE.id())));

        assertEquals(Optional.of(breaker("PlanLoan")), OpenBreakers.CODEC.tryDecode(stored));
        assertEquals(stored, OpenBreakers.CODEC.encode(breaker("PlanLoan")));
    }

    @Test
    void aBreakerForAllClientsCoversFastReadsToo() {
        startWithVersion(1);

        plan(BOB, breaker("Forecast").forAllClients());

        assertTrue(forecast(BOB).is(CoreStatus.CIRCUIT_BREAKER_OPEN));
    }

    @Test
    void aListenerFailsTheCommandThatItHears() {
        startWithVersion(1);

        assertTrue(plan(ALICE, breaker("listener Planned")).is(CoreStatus.CIRCUIT_BREAKER_OPEN));
        passTimeTo(1);

        assertEquals(List.of(), ran);
    }

    @Test
    void aTimerIsKeptAndFiresAfterTheAuthorityHasLiftedItsBreaker() {
        startWithVersion(1);
        plan(ALICE);
        Breaker open = breaker("timer Remind");
        passTimeTo(1, open);
        passTimeTo(5);
        assertEquals(List.of("listener"), ran);

        lift(open.batch());
        passTimeTo(20);

        assertEquals(List.of("listener", "timer"), ran);
    }

    @Test
    void aDeclinedQueryRunsOnlyInABatch() {
        startWithVersion(1);
        executor.decline(() -> List.of(new Breaker(0, "loans", "Forecast", Optional.of(ALICE.id()))), query -> {});

        assertEquals(GroupState.DECLINED, forecast(BOB));
        assertTrue(run(BOB, NamedRequest.TAG, NamedRequest.payloadOf(new Forecast()))
                .isDone());
    }

    @Test
    void aRestoredStateAndASuccessorGroupKeepTheBreaker() throws Exception {
        startWithVersion(1);
        plan(ALICE, breaker("PlanLoan"));
        BatchExecutor restored = newExecutor();
        BatchExecutor successor = newExecutor();

        restored.restore(executor.snapshot());
        successor.restore(executor.handOver(GENESIS, ExecutionLimits.SEQUENTIAL, 100, SECOND));

        assertEquals(1, restored.state().breakers().size());
        assertEquals(restored.state().breakers(), successor.state().breakers());
    }

    @Test
    void aReplyWithoutTheBreakerConvictsNobodyButALaterFalseOneDoes() {
        startWithVersion(1);
        plan(BOB, breaker("PlanLoan"));
        assertFalse(executor.state().wouldConvict(accusationOfAnotherHead()));

        ExecutionLimits rules = ExecutionLimits.SEQUENTIAL;
        long logBatches = 3L * rules.checkpointInterval() + rules.window() + rules.deferralBytesMax() / 2_048;
        for (int batch = 2; batch < logBatches; batch++) {
            executor.apply(new DecidedBatch(executor.state().sequence() + 1, List.of()));
        }
        plan(BOB);
        assertFalse(executor.state().wouldConvict(accusationOfAnotherHead()));
        plan(BOB);

        assertTrue(executor.state().wouldConvict(accusationOfAnotherHead()));
    }

    private ByteString accusationOfAnotherHead() {
        assertNotEquals(Digest.ZERO, last.chainHead());
        BatchOutcome other = new BatchOutcome(last.sequence(), Digest.ZERO, last.leaves(), last.tree());
        ByteString attestation = BatchReplies.attestation(GENESIS, 0, other);
        return CoreRequests.accuseOfReply(
                BatchReplies.reply(other, 0, attestation, SignedReplies.sign(REPLICA, attestation)), 0);
    }
}
