package org.kingcobra.bft.idempotency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

class RequestIdsTest {
    private static final ClientId ALICE = ServiceHarness.identity("alice").id();

    record Count(String suffix) implements Command<String> {}

    record Later() implements Command<Long> {}

    record Counted(long count, String suffix) {}

    enum Refusal {
        BY_HANDLER,
        BY_LISTENER,
        BUSY
    }

    /** It counts. Its first count fails in the way that the suffix names. */
    static final class Counter {
        Counter(Definition service) {
            ServiceCell<Long> count = service.cell("count", Long.class, 0L);
            service.temporaryRefusals(Refusal.BUSY);
            service.since(2).command(Later.class, (command, call) -> count.get());
            service.event(Counted.class);
            service.command(Count.class, (command, call) -> {
                long counted = count.update(old -> old + 1);
                call.require(counted > 1 || !command.suffix().equals("handler"), Refusal.BY_HANDLER, "x".repeat(300));
                call.require(counted > 1 || !command.suffix().equals("busy"), Refusal.BUSY);
                call.require(counted > 1 || !command.suffix().equals("full"), CoreStatus.STORAGE_QUOTA_EXHAUSTED);
                if (counted == 1 && command.suffix().equals("exception")) {
                    throw new IllegalStateException("a bug");
                }
                call.publish(new Counted(counted, command.suffix()));
                return counted + command.suffix();
            });
            service.on(
                    Counted.class,
                    (event, call) ->
                            call.require(event.count() > 1 || !event.suffix().equals("listener"), Refusal.BY_LISTENER));
        }
    }

    private final ServiceHarness group = ServiceHarness.with(IdempotencyService.mount(), Services.mount(Counter::new))
            .expectingFailures();
    private final Client alice = group.client("alice");

    @Test
    void aRepeatedCallGetsTheFirstAnswerAndPublishesNothing() {
        assertEquals("1", RequestIds.call(alice, "a", new Count("")));
        assertEquals("2", RequestIds.call(alice, "b", new Count("")));
        assertEquals("1", RequestIds.call(alice, "a", new Count("")));
        assertEquals(
                Answer.done("2"), RequestIds.submit(alice, "b", new Count("")).join());
        assertEquals(2, group.events().size());
    }

    @ParameterizedTest
    @CsvSource({"handler, BY_HANDLER", "listener, BY_LISTENER", "exception, SERVICE_FAILED"})
    void aRefusalStandsAlthoughTheCommandWouldSucceedLater(String how, String reason) {
        Count command = new Count(how);
        assertEquals(
                reason, RequestIds.submit(alice, "a", command).join().status().name());
        assertEquals(
                reason,
                assertThrows(RefusedException.class, () -> RequestIds.call(alice, "b", command))
                        .status()
                        .name());
        assertEquals(List.of(), group.events());
        assertEquals("1", alice.call(new Count("")));

        assertEquals(
                reason, RequestIds.submit(alice, "a", command).join().status().name());
        assertEquals(
                reason, RequestIds.submit(alice, "b", command).join().status().name());
        assertEquals("2" + how, RequestIds.call(alice, "c", command));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusalWhoseReplyIsForgottenIsStillARefusal(boolean waits) {
        AtomicBoolean forgets = new AtomicBoolean(true);
        Client forgetful = Reflection.newProxy(UntypedClient.class, (proxy, method, arguments) -> {
            Object reply = method.invoke(alice, arguments);
            if (!forgets.getAndSet(false)) {
                return reply;
            }
            ResultForgottenException forgotten = new ResultForgottenException(new OperationId(ALICE, 1), true);
            if (waits) {
                throw forgotten;
            }
            return CompletableFuture.failedFuture(forgotten);
        });
        Count command = new Count("handler");
        assertTrue(
                waits
                        ? RequestIds.execute(forgetful, "a", NamedRequest.TAG, NamedRequest.payloadOf(command))
                                .is(Refusal.BY_HANDLER)
                        : RequestIds.submit(forgetful, "a", command).join().is(Refusal.BY_HANDLER));
    }

    @Test
    void anIdBelongsToOneCommand() {
        RequestIds.call(alice, "a", new Count(""));
        assertTrue(RequestIds.submit(alice, "a", new Count("other"))
                .join()
                .is(IdempotencyStatus.ID_USED_FOR_ANOTHER_REQUEST));
    }

    @Test
    void aRepeatGetsALongAnswer() {
        Count command = new Count("x".repeat(500_000));
        assertEquals("1" + command.suffix(), RequestIds.call(alice, "a", command));
        assertEquals("1" + command.suffix(), RequestIds.call(alice, "a", command));
    }

    @ParameterizedTest
    @CsvSource({"busy, BUSY", "full, STORAGE_QUOTA_EXHAUSTED"})
    void aRefusalThatMeansNotYetLeavesTheIdOpen(String how, String reason) {
        Count command = new Count(how);
        assertEquals(
                reason, RequestIds.submit(alice, "a", command).join().status().name());
        alice.call(new Count(""));

        assertEquals("2" + how, RequestIds.call(alice, "a", command));
        assertEquals("2" + how, RequestIds.call(alice, "a", command));
    }

    @Test
    void aCommandOfALaterVersionRunsUnderItsIdAfterTheUpgrade() {
        int tag = Services.mount(Counter::new).tag();
        group.switchTo(tag, 1);
        assertTrue(RequestIds.submit(alice, "a", new Later()).join().is(CoreStatus.UNKNOWN_REQUEST));
        group.switchTo(tag, 2);
        assertEquals(0, RequestIds.call(alice, "a", new Later()));
    }
}
