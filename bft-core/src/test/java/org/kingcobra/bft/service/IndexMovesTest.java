package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.testing.ServiceHarness;

/** A loop over an index changes entries that it has not reached yet. */
class IndexMovesTest {
    private static final int ENTRIES = 6;
    private static final int END = 100;
    private static final int REMOVED = -1;

    enum Refusal {
        UNDONE
    }

    /** It happens while the loop is at the entry with the number {@code turn}, counted from 0. */
    record Write(int turn, int id, int rank, boolean isUndone) implements Command<Done> {}

    record Met(List<Integer> ids) {}

    /** Gives each id the rank 10 * id, and loops over the ranks below {@link #END}. */
    record Loop(boolean isReversed, List<Write> writes) implements Command<Met> {}

    private final Client client =
            ServiceHarness.with(Services.mount("ranks", IndexMovesTest::define)).client("alice");

    private static Done define(Definition service) {
        ServiceMap<Integer, Integer> ranks = service.map("ranks", Integer.class, Integer.class);
        ServiceIndex<Integer, Integer, Integer> byRank = ranks.index("rank", Integer.class, rank -> rank);
        service.action(Write.class, (write, call) -> {
            if (write.rank() == REMOVED) {
                ranks.remove(write.id());
            } else {
                ranks.put(write.id(), write.rank());
            }
            call.require(!write.isUndone(), Refusal.UNDONE);
        });
        service.command(Loop.class, (loop, call) -> {
            ranks.clear();
            IntStream.range(0, ENTRIES).forEach(id -> ranks.put(id, 10 * id));
            var range = loop.isReversed() ? byRank.lessThan(END).reversed() : byRank.lessThan(END);
            List<Integer> met = new ArrayList<>();
            range.values().forEach(entry -> {
                loop.writes().stream()
                        .filter(write -> write.turn() == met.size())
                        .forEach(write -> attempt(write, call));
                met.add(entry.getKey());
            });
            return new Met(met);
        });
        return Done.DONE;
    }

    private static void attempt(Write write, Invocation call) {
        try {
            call.call(write);
        } catch (RefusedException e) {
            call.require(write.isUndone(), Refusal.UNDONE);
        }
    }

    private List<Integer> afterMoving(int id, int rank) {
        return client.call(new Loop(/* isReversed= */ false, List.of(new Write(1, id, rank, /* isUndone= */ false))))
                .ids();
    }

    @Test
    void anUnreadEntryComesAtItsNewPositionOrNextIfThatIsPassed() {
        assertEquals(List.of(0, 1, 3, 4, 2, 5), afterMoving(2, 45));
        assertEquals(List.of(0, 1, 4, 2, 3, 5), afterMoving(4, 5));
        assertEquals(List.of(0, 1, 2, 4, 5), afterMoving(3, END));
        assertEquals(List.of(0, 1, 2, 3, 4, 5), afterMoving(0, 45));
        assertEquals(List.of(0, 1, 2, 3, 4, 5), afterMoving(ENTRIES, 45));
    }

    @Test
    void aLoopAlwaysGetsTheFirstUnreadEntryOfThoseThatItBeganWith() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 300; round++) {
            List<Write> writes = IntStream.range(0, 10)
                    .mapToObj(_ -> new Write(
                            random.nextInt(4),
                            random.nextInt(ENTRIES + 1),
                            Math.max(REMOVED, 10 * random.nextInt(-1, 12)),
                            random.nextInt(4) == 0))
                    .toList();
            Loop loop = new Loop(random.nextBoolean(), writes);
            assertEquals(predict(loop), client.call(loop).ids(), loop::toString);
        }
    }

    private static List<Integer> predict(Loop loop) {
        Map<Integer, Integer> unread = new TreeMap<>();
        IntStream.range(0, ENTRIES).forEach(id -> unread.put(id, 10 * id));
        Comparator<Map.Entry<Integer, Integer>> order =
                Map.Entry.<Integer, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey());
        List<Integer> met = new ArrayList<>();
        while (unread.values().stream().anyMatch(rank -> rank < END)) {
            int next = unread.entrySet().stream()
                    .filter(entry -> entry.getValue() < END)
                    .min(loop.isReversed() ? order.reversed() : order)
                    .orElseThrow()
                    .getKey();
            unread.remove(next);
            for (Write write : loop.writes()) {
                if (write.turn() == met.size() && !write.isUndone()) {
                    unread.computeIfPresent(write.id(), (_, _) -> write.rank() == REMOVED ? null : write.rank());
                }
            }
            met.add(next);
        }
        return met;
    }
}
