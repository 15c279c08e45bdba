package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;

class ServiceMapTest {
    enum Refusal {
        TOO_MANY,
        FULL
    }

    record Line(String order, int number) {}

    record Cart(List<String> items) {}

    record Put(Line line, int size) implements Command<Done> {}

    record Drop(String order) implements Command<Done> {}

    record Fill(int count) implements Command<Done> {}

    record CountAll() implements Query<Integer> {}

    record Claim(String name) implements Command<Done> {}

    record Touch(String name) implements Command<Done> {}

    record LeaseExpired(String name, ClientId owner) {}

    static final class Store {
        final ServiceMap<Line, Cart> lines;
        final ServiceMap<Long, Long> numbers;

        Store(Definition service, long capacityBytes) {
            service.capacity(capacityBytes);
            lines = service.map("lines", Line.class, Cart.class);
            numbers = service.map("numbers", Long.class, Long.class);
            service.event(LeaseExpired.class);
            LeasedMap<String, Long> names = service.leasedMap(
                    "names",
                    String.class,
                    Long.class,
                    new LeasedMap.Terms(3, 2, 100_000_000, 50_000_000),
                    (removed, call) -> call.publish(new LeaseExpired(removed.key(), removed.owner())));
            service.action(Put.class, (put, call) -> {
                List<String> items = new ArrayList<>(List.of("x".repeat(put.size())));
                lines.put(put.line(), new Cart(items));
                items.clear();
            });
            service.action(
                    Drop.class, (drop, call) -> lines.withPrefix(drop.order()).clear());
            service.action(Fill.class, (fill, call) -> {
                for (int i = 0; i < fill.count(); i++) {
                    numbers.put(numbers.size() + 1L, 0L);
                }
            });
            service.query(CountAll.class, count -> numbers.from(0L).size());
            service.action(
                    Claim.class, (claim, call) -> names.open(claim.name(), 0L, call, Refusal.TOO_MANY, Refusal.FULL));
            service.action(Touch.class, (touch, call) -> names.use(touch.name(), call));
        }
    }

    private static ServiceHarness store(long capacityBytes) {
        return ServiceHarness.with(Services.mount(service -> new Store(service, capacityBytes)));
    }

    /** Returns how many entries of 1,024 charged bytes the client could add. */
    private static int fill(Client client, String order) {
        for (int added = 0; ; added++) {
            Answer<Done> answer =
                    client.submit(new Put(new Line(order, added), 960)).join();
            if (!answer.isDone()) {
                assertTrue(answer.is(CoreStatus.STORAGE_QUOTA_EXHAUSTED), answer::toString);
                return added;
            }
        }
    }

    @Test
    void aCompoundKeyHasRanges() {
        ServiceHarness harness = store(1 << 20);
        List<Line> sorted =
                List.of(new Line("", 5), new Line("a", -1), new Line("a", 2), new Line("a", 10), new Line("ab", 0));
        Lists.reverse(sorted).forEach(line -> harness.client("alice").call(new Put(line, 1)));
        ServiceMap<Line, Cart> lines = harness.restoredCopy().service(Store.class).lines;

        assertEquals(sorted, lines.keys().toList());
        assertEquals(sorted.subList(1, 4), lines.withPrefix("a").keys().toList());
        assertEquals(
                Lists.reverse(sorted.subList(2, 4)),
                lines.withPrefix("a").after(sorted.get(1)).reversed().keys().toList());
        assertEquals(
                sorted.subList(1, 3),
                lines.from(sorted.get(1)).before(sorted.get(3)).keys().toList());
        assertEquals(
                sorted.get(3), lines.upTo(sorted.get(3)).last().orElseThrow().getKey());
        assertTrue(lines.after(sorted.get(3)).before(sorted.get(1)).isEmpty());
        assertThrows(IllegalArgumentException.class, () -> lines.withPrefix(7));
    }

    @Test
    void aStoredListIsACopy() {
        ServiceHarness harness = store(1 << 20);
        harness.client("alice").call(new Put(new Line("a", 1), 1));
        assertEquals(
                List.of(new Cart(List.of("x"))),
                harness.service(Store.class).lines.values().toList());
    }

    @Test
    void aClientHoldsAtMostAsMuchAsRemainsFree() {
        ServiceHarness harness = store(32 << 10);
        assertEquals(16, fill(harness.client("alice"), "a"));
        assertEquals(8, fill(harness.client("bob"), "b"));

        // The bytes go back to their owner, no matter which client removes the entries.
        ServiceHarness restored = harness.restoredCopy();
        restored.client("carol").call(new Drop("a"));
        restored.client("carol").call(new Drop("b"));
        assertEquals(16, fill(restored.client("alice"), "c"));
    }

    @Test
    void aClientThatEnlargesAnEntryPaysForAllOfIt() {
        ServiceHarness harness = store(32 << 10);
        harness.client("alice").call(new Put(new Line("shared", 0), 1));
        assertTrue(harness.client("mallory")
                .submit(new Put(new Line("shared", 0), 17_000))
                .join()
                .is(CoreStatus.STORAGE_QUOTA_EXHAUSTED));
        harness.client("mallory").call(new Put(new Line("shared", 0), 15_000));
        assertEquals(8, fill(harness.client("alice"), "a"));
    }

    @Test
    void writesAndScansAreChargedWithoutTheAuthor() {
        ServiceHarness harness = store(1 << 30);
        Client alice = harness.client("alice");
        assertTrue(alice.submit(new Fill(Integer.MAX_VALUE)).join().is(CoreStatus.TOO_MUCH_WORK));
        assertEquals(0, alice.call(new CountAll()));
        for (int i = 0; i < 7; i++) {
            alice.call(new Fill(10_000));
        }
        assertTrue(alice.submit(new CountAll()).join().is(CoreStatus.TOO_MUCH_WORK));
    }

    @Test
    void aLeaseIsBoundedAndExpiresUnlessItIsUsed() {
        ServiceHarness harness = store(1 << 20);
        harness.advance(Duration.ofSeconds(1));
        Client alice = harness.client("alice");
        Client bob = harness.client("bob");
        List<LeaseExpired> expired = new ArrayList<>();
        bob.on(LeaseExpired.class, expired::add);
        alice.call(new Claim("one"));
        alice.call(new Claim("two"));
        assertTrue(alice.submit(new Claim("three")).join().is(Refusal.TOO_MANY));
        bob.call(new Claim("three"));
        assertTrue(bob.submit(new Claim("four")).join().is(Refusal.FULL));

        harness.advance(Duration.ofSeconds(60));
        alice.call(new Touch("one"));
        bob.call(new Touch("three"));
        bob.call(new Claim("four"));
        assertEquals(List.of(new LeaseExpired("two", alice.id())), expired);
        harness.advance(Duration.ofSeconds(100));
        assertEquals(4, expired.size());
    }
}
