package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.internal.util.CallScope;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;

/** Timeout and cancellation, with one envelope in flight and a queue after it. */
class GroupClientDeadlinesTest {
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final ClientOptions OPTIONS = ClientOptions.DEFAULT
            .withEnvelopesInFlight(1)
            .withEnvelopeOperations(4)
            .withTimeout(TIMEOUT);
    private static final long BUDGET_BYTES = 1 << 20;

    record Pay() implements Command<Long> {}

    private final FakeGroup group = new FakeGroup();
    private final MemoryBudget budget = new MemoryBudget(BUDGET_BYTES);
    private GroupClient client = group.client(OPTIONS, ALICE, budget);

    private CompletableFuture<Reply> submit() {
        return client.submit(1, ByteString.EMPTY);
    }

    private void answer(long first, Reply... replies) {
        for (int replica = 1; replica <= 2; replica++) {
            client.receive(replica, Replies.signed(replica, first, Replies.reply(ALICE.id(), first, replies)));
        }
    }

    private void reachDeadlineOf(CallScope scope) {
        var _ = client.onTimer(scope.startNanos() + TIMEOUT.toNanos());
    }

    private long envelopes() {
        return group.envelopes().stream().distinct().count();
    }

    private static Throwable failureOf(CompletableFuture<?> call) {
        assertTrue(call.isDone());
        return Throwables.getRootCause(assertThrows(RuntimeException.class, call::join));
    }

    private static OperationId indeterminate(CompletableFuture<?> call) {
        return assertInstanceOf(IndeterminateOutcomeException.class, failureOf(call))
                .operation();
    }

    @Test
    void oneTimeoutEndsSentAndQueuedCommandsAndQueriesAndFreesTheirMemory() {
        var sent = submit();
        List<CompletableFuture<Reply>> others = List.of(
                submit(),
                client.submitRead(1, ByteString.EMPTY),
                client.submitRead(1, ByteString.copyFrom(new byte[Limits.UNORDERED_QUERY_BYTES_MAX + 1])));
        reachDeadlineOf(CallScope.current());
        assertEquals(1, indeterminate(sent).number());
        others.forEach(call -> assertInstanceOf(NotSentException.class, failureOf(call)));
        answer(1, Reply.DONE);
        assertEquals(1, envelopes());
        assertTrue(budget.tryTake(BUDGET_BYTES));
        assertFalse(budget.tryTake(1));
    }

    @Test
    void eachCommandOfAnEnvelopeAndEachRetryHasItsOwnDeadline() {
        CallScope early = CallScope.current();
        var _ = submit();
        var older = early.run(this::submit);
        var newer = submit();
        answer(1, Reply.DONE);
        CallScope afterSending = CallScope.current();
        reachDeadlineOf(early);
        assertFalse(newer.isDone());

        var retry = client.retry(indeterminate(older));
        reachDeadlineOf(afterSending);
        assertEquals(3, indeterminate(newer).number());
        assertFalse(retry.isDone());
        reachDeadlineOf(CallScope.current());
        assertEquals(2, indeterminate(retry).number());
    }

    @Test
    void theWaitForTheFirstConnectionCounts() {
        client = new GroupClient(group, OPTIONS, ALICE, budget, new GroupClient.Numbering(0, 1));
        var expired = submit();
        reachDeadlineOf(CallScope.current());
        assertInstanceOf(NotSentException.class, failureOf(expired));
        submit().cancel(false);
        var waiting = submit();
        CallScope beforeConnecting = CallScope.current();
        client.connected();
        reachDeadlineOf(beforeConnecting);
        assertEquals(1, indeterminate(waiting).number());
    }

    @Test
    void theOperationsOfAnExpiredScopeAreNeverSent() {
        client = group.client(OPTIONS.withTimeout(Duration.ofMillis(1)), ALICE, budget);
        CallScope scope = CallScope.current();
        Awaitility.await().until(() -> System.nanoTime() - scope.startNanos() > 1_000_000);
        assertThrows(NotSentException.class, () -> scope.run(() -> client.receipt(new Pay())));
        assertThrows(NotSentException.class, () -> scope.run(() -> client.readReceipt(1, ByteString.EMPTY)));
        assertEquals(0, envelopes());
    }

    static Stream<Function<Client, CompletableFuture<?>>> calls() {
        return Stream.of(
                client -> untyped(client).submit(1, ByteString.EMPTY),
                client -> client.submit(new Pay()),
                client -> RequestIds.submit(client, "id", new Pay()),
                client -> client.submit(new Pay()).thenCompose(paid -> client.submit(new Pay())),
                client -> client.submit(new Pay())
                        .exceptionallyCompose(failure -> client.submit(new Pay()))
                        .thenApply(Object::toString));
    }

    @ParameterizedTest
    @MethodSource("calls")
    void aCancellationWithdrawsTheCallAndSaysWhetherItWasSent(Function<Client, CompletableFuture<?>> call) {
        CompletableFuture<?> sent = call.apply(client);
        CompletableFuture<?> queued = call.apply(client);
        assertTrue(queued.cancel(false) && sent.cancel(false));
        assertInstanceOf(NotSentException.class, failureOf(queued));
        answer(1, Reply.DONE);
        assertEquals(Reply.DONE, client.retry(indeterminate(sent)).join());
        assertEquals(1, envelopes());
        assertTrue(budget.tryTake(BUDGET_BYTES));
        assertFalse(budget.tryTake(1));
    }

    @Test
    void aFuturesOwnTimeoutWithdrawsTheCallButThatOfACopyDoesNot() {
        var sent = submit();
        var queued = submit();
        sent.copy().cancel(false);
        var _ = queued.thenApply(Reply::text).orTimeout(0, TimeUnit.SECONDS);
        Awaitility.await().until(queued::isCancelled);
        answer(1, Reply.DONE);
        assertEquals(Reply.DONE, sent.join());
        assertEquals(1, envelopes());
    }

    @Test
    void aCallWhoseFirstStepHasRunIsNeverReportedAsNotSent() {
        var chained = submit().thenCompose(first -> submit());
        var once = RequestIds.submit(client, "id", new Pay());
        answer(1, Reply.DONE);
        assertTrue(chained.cancel(false));
        assertFalse(failureOf(chained) instanceof NotSentException);
        var _ = submit();
        answer(2, Reply.ended(CoreStatus.RESULT_FORGOTTEN, ByteString.EMPTY));
        assertEquals(1, group.envelopes().get(2).operations().size());
        client.close();
        assertEquals(2, indeterminate(once).number());
    }

    @Test
    void aTimeoutOutOfRangeIsRejected() {
        assertThrows(IllegalArgumentException.class, () -> OPTIONS.withTimeout(Duration.ofNanos(1)));
        assertThrows(IllegalArgumentException.class, () -> OPTIONS.withTimeout(Duration.ofDays(50)));
    }
}
