package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkState;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.testing.ServiceHarness;

class TypedServiceTest {
    enum Refusal {
        NO_FUNDS,
        CLOSED,
        TOO_MANY,
        FULL
    }

    record Credit(String account, long amount) implements Command<Long> {}

    record Balance(String account) implements Query<Long> {}

    record Credited(String account, long amount) {}

    record Sneak() implements Query<Long> {}

    static final class Bank {
        final ServiceMap<String, Long> balances;

        Bank(Definition service) {
            balances = service.map("balances", String.class, Long.class);
            service.query(Balance.class, query -> balances.getOrDefault(query.account(), 0L));
            service.query(Sneak.class, query -> balances.update("sneak", 0L, old -> old + 1));
            service.event(Credited.class);
            service.command(Credit.class, (credit, call) -> {
                long balance = balances.update(credit.account(), 0L, old -> old + credit.amount());
                call.publish(new Credited(credit.account(), credit.amount()));
                call.require(balance >= 0, Refusal.NO_FUNDS, "short by " + -balance);
                return balance;
            });
        }
    }

    enum Ending {
        WELL,
        REFUSED,
        THROWN,
        FORGIVING
    }

    record Buy(long price, Ending ending) implements Command<Long> {}

    record Remind(Duration delay, Due due) implements Command<TimerId> {}

    record Forget(TimerId timer) implements Command<Done> {}

    record Due(String text, Ending ending) {}

    record Spin() implements Command<Done> {}

    static final class Shop {
        final ServiceMap<Long, String> log;
        final ServiceCell<Long> heard;

        Shop(Definition service) {
            log = service.map("log", Long.class, String.class);
            heard = service.cell("heard", Long.class, 0L);
            service.on(Credited.class, (credited, call) -> {
                call.require(!credited.account().equals("closed"), Refusal.CLOSED);
                heard.update(old -> old + 1);
            });
            service.command(Buy.class, this::buy);
            service.command(Remind.class, (remind, call) -> call.afterRunningTime(remind.delay(), remind.due()));
            service.action(Forget.class, (forget, call) -> call.cancel(forget.timer()));
            service.action(Spin.class, (spin, call) -> call.call(spin));
            service.event(Due.class);
            service.timer(Due.class, (due, call) -> {
                log.put(call.nextId(), due.text());
                call.publish(due);
                end(due.ending(), call);
            });
        }

        private long buy(Buy buy, Invocation call) {
            long id = call.nextId();
            log.put(id, "bought");
            call.afterRunningTime(Duration.ofSeconds(1), new Due("delivered", Ending.WELL));
            try {
                call.call(new Credit("alice", -buy.price()));
            } catch (RefusedException e) {
                if (buy.ending() != Ending.FORGIVING) {
                    throw e;
                }
            }
            end(buy.ending(), call);
            return id;
        }

        private static void end(Ending ending, Invocation call) {
            call.require(ending != Ending.REFUSED, Refusal.CLOSED);
            checkState(ending != Ending.THROWN, "planted");
        }
    }

    private final ServiceHarness harness = ServiceHarness.with(Services.mount(Bank::new), Services.mount(Shop::new));
    private final Client alice = harness.client("alice");

    private List<String> log() {
        return harness.service(Shop.class).log.values().toList();
    }

    @Test
    void aRefusalArrivesUnderItsOwnName() {
        RefusedException refusal = assertThrows(RefusedException.class, () -> alice.call(new Credit("bob", -3)));
        assertEquals("NO_FUNDS: short by 3", refusal.getMessage());
        assertTrue(refusal.is(Refusal.NO_FUNDS));
        assertFalse(refusal.is(Refusal.CLOSED));
        Answer<Long> answer = alice.submit(new Credit("bob", -4)).join();
        assertTrue(answer.is(Refusal.NO_FUNDS));
        assertEquals("short by 4", answer.explanation());
    }

    @Test
    void aCommandIsAtomicAcrossServices() {
        harness.expectingFailures();
        alice.call(new Credit("alice", 10));
        SortedMap<String, Digest> before = harness.stateRoots();
        assertTrue(alice.submit(new Buy(11, Ending.WELL)).join().is(Refusal.NO_FUNDS));
        assertTrue(alice.submit(new Buy(4, Ending.REFUSED)).join().is(Refusal.CLOSED));
        assertTrue(alice.submit(new Buy(4, Ending.THROWN)).join().is(CoreStatus.SERVICE_FAILED));
        harness.advance(Duration.ofSeconds(5));
        assertEquals(before.get("bank"), harness.stateRoots().get("bank"));
        assertEquals(before.get("shop"), harness.stateRoots().get("shop"));
        assertEquals(1, harness.events().size());

        assertEquals(1, alice.call(new Buy(4, Ending.WELL)));
        harness.advance(Duration.ofSeconds(1));
        assertEquals(6, alice.call(new Balance("alice")));
        assertEquals(List.of("bought", "delivered"), log());
    }

    @Test
    void aCaughtRefusalUndoesOnlyTheCall() {
        alice.call(new Buy(4, Ending.FORGIVING));
        assertEquals(0, alice.call(new Balance("alice")));
        assertEquals(List.of(), harness.events());
        assertEquals(0, harness.service(Shop.class).heard.get());
        assertEquals(List.of("bought"), log());
    }

    @Test
    void aListenerCanRefuseTheCommandOfAnotherService() {
        List<Credited> events = new ArrayList<>();
        alice.on(Credited.class, events::add);
        alice.call(new Credit("bob", 1));
        assertTrue(alice.submit(new Credit("closed", 1)).join().is(Refusal.CLOSED));
        assertEquals(0, alice.call(new Balance("closed")));
        assertEquals(List.of(new Credited("bob", 1)), events);
        assertEquals(1, harness.service(Shop.class).heard.get());
    }

    @Test
    void timersFireOnceInTheOrderOfTheirTimesAndSurviveARestore() {
        alice.call(new Remind(Duration.ofSeconds(3), new Due("third", Ending.WELL)));
        alice.call(new Remind(Duration.ofSeconds(1), new Due("first", Ending.WELL)));
        alice.call(new Remind(Duration.ofSeconds(1), new Due("refused", Ending.REFUSED)));
        alice.call(new Forget(alice.call(new Remind(Duration.ofSeconds(1), new Due("cancelled", Ending.WELL)))));
        alice.call(new Remind(Duration.ofSeconds(2), new Due("second", Ending.WELL)));
        alice.call(new Remind(Duration.ofSeconds(Long.MAX_VALUE), new Due("never", Ending.WELL)));
        harness.advance(Duration.ofMillis(2_999));
        assertEquals(List.of("first", "second"), log());
        ServiceHarness restored = harness.restoredCopy();
        restored.advance(Duration.ofDays(1));
        assertEquals(
                List.of("first", "second", "third"),
                restored.service(Shop.class).log.values().toList());
    }

    @Test
    void aBackdatedTimerDoesNotOvertakeOneThatIsDue() {
        harness.advance(Duration.ofDays(2));
        alice.call(new Remind(Duration.ZERO, new Due("first", Ending.WELL)));
        alice.call(new Remind(Duration.ofDays(-1), new Due("backdated", Ending.WELL)));
        harness.advance(Duration.ofSeconds(1));
        assertEquals(List.of("first", "backdated"), log());
    }

    @Test
    void aThrowingTimerIsRetriedLessAndLessOftenAndBlocksNoOther() {
        harness.expectingFailures();
        TimerId broken = alice.call(new Remind(Duration.ZERO, new Due("broken", Ending.THROWN)));
        alice.call(new Remind(Duration.ZERO, new Due("sound", Ending.WELL)));
        for (int second = 0; second < 20; second++) {
            harness.advance(Duration.ofSeconds(1));
        }
        assertEquals(List.of("sound"), log());
        assertEquals(5, harness.failures().size());
        assertTrue(harness.failures().get(0).during().startsWith("the timer Due[text=broken"));
        alice.call(new Forget(broken));
        harness.advance(Duration.ofDays(1));
        assertEquals(5, harness.failures().size());
    }

    @Test
    void aCycleOfCallsEndsWithAMessage() {
        assertTrue(assertThrows(IllegalStateException.class, () -> alice.call(new Spin()))
                .toString()
                .contains("nested too deeply: the limit is 16"));
    }

    @Test
    void aQueryCannotWriteAndAReadCannotCommand() {
        assertTrue(assertThrows(IllegalStateException.class, () -> alice.call(new Sneak()))
                .toString()
                .contains("balances"));
        assertTrue(untyped(alice)
                .read(NamedRequest.TAG, NamedRequest.payloadOf(new Credit("bob", 1)))
                .is(CoreStatus.NOT_READABLE));
    }

    @Test
    void twoServicesCannotHandleOneName() {
        assertEquals(
                "the services a and b both handle a request named Balance: rename one, or give it a @Namespace",
                assertThrows(
                                IllegalArgumentException.class,
                                () -> ServiceHarness.with(
                                        Services.mount(1, "a", Bank::new), Services.mount(2, "b", Bank::new)))
                        .getMessage());
    }
}
