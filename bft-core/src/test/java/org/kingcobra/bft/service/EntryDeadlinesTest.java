package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.testing.ServiceHarness;

class EntryDeadlinesTest {
    private static final Duration HOUR = Duration.ofHours(1);

    record Act() implements Command<Done> {}

    sealed interface Due {}

    sealed interface Urgent extends Due {}

    record Remind(String key) implements Due {}

    record Expire(String key) implements Urgent, Due {}

    enum Refusal {
        NO
    }

    private final class Orders {
        final ServiceMap<String, Integer> open;
        final ServiceMap<String, Integer> other;

        Orders(Definition service) {
            open = service.map("open", String.class, Integer.class);
            other = service.map("other", String.class, Integer.class);
            var _ = open.index("by-value", Integer.class, value -> value).unique(Refusal.NO);
            service.action(Act.class, (_, call) -> command.accept(this, call));
            service.timer(Due.class, (due, _) -> fired.add(due));
            service.since(2).migrate(other, value -> value + 1);
        }
    }

    private final List<Due> fired = new ArrayList<>();
    private BiConsumer<Orders, Invocation> command = (_, _) -> {};
    private ServiceHarness group =
            ServiceHarness.with(Services.mount(20, "orders", Orders::new).withVersions(1, 1));

    EntryDeadlinesTest() {
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
    }

    private void act(BiConsumer<Orders, Invocation> action) {
        command = action;
        group.client("clerk").call(new Act());
    }

    private void open(String key, int value) {
        act((orders, call) -> orders.open.put(key, value, call.afterRunningTime(HOUR, new Expire(key))));
    }

    private void assertFired(Due... expected) {
        group.advance(HOUR);
        assertEquals(List.of(expected), fired);
    }

    @Test
    void eachKindOfWriteEndsTheDeadlineOfItsOwnEntry() {
        List<String> keys = List.of("put", "update", "remove", "range", "again", "untouched");
        keys.forEach(key -> open(key, keys.indexOf(key)));
        group = group.restoredCopy();
        act((orders, call) -> {
            orders.open.put("put", 0);
            var _ = orders.open.update("update", 0, value -> value);
            orders.open.remove("remove");
            orders.open.from("range").before("rangf").clear();
            orders.open.put("again", 9, call.afterRunningTime(HOUR, new Remind("again")));
            orders.other.put("untouched", 0);
        });
        assertFired(new Expire("untouched"), new Remind("again"));
        act((orders, _) -> assertEquals(Optional.empty(), orders.open.deadlineOf("again")));
    }

    @Test
    void aWriteCanKeepTheDeadline() {
        open("a", 1);
        act((orders, _) -> orders.open.put("a", 2, orders.open.deadlineOf("a").orElseThrow()));
        assertFired(new Expire("a"));
    }

    @Test
    void aRefusedWriteKeepsTheOldDeadlineAndLeavesNoNewOne() {
        open("a", 1);
        open("b", 2);
        assertThrows(
                RefusedException.class,
                () -> act((orders, call) -> {
                    orders.open.remove("a");
                    call.require(false, Refusal.NO);
                }));
        act((orders, call) -> assertThrows(
                RefusedException.class, () -> orders.open.put("b", 1, call.afterRunningTime(HOUR, new Remind("b")))));
        assertFired(new Expire("a"), new Expire("b"));
    }

    @Test
    void aMigrationKeepsTheDeadline() {
        act((orders, call) -> orders.other.put("a", 1, call.afterRunningTime(HOUR, new Expire("a"))));
        group = group.restoredCopy(Services.mount(20, "orders", Orders::new));
        group.upgrade();
        assertFired(new Expire("a"));
        act((orders, _) -> assertEquals(Optional.of(2), orders.other.get("a")));
    }
}
