package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.store.RunMap;

class EventIndexTest {
    /** One topic takes 62 nodes of each lower level, and a few on the way to its events. */
    private static final int WORST_STEPS = 15_000;

    private final Journal journal = new Journal();
    private final StateSpace space = new StateSpace("events", journal);
    private final EventIndex index = new EventIndex(space);
    private long newest;
    private long expired;

    private void add(long count, long retention, LongFunction<String> topics) {
        for (long i = 0; i < count; i++) {
            newest++;
            expired = Math.max(0, newest - retention);
            index.add(newest, topics.apply(newest), expired);
            journal.commit();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 33, 1_500, 35_000})
    void aSearchFindsExactlyTheRetainedEventsOfItsTopics(long retention) {
        Random random = new Random(retention);
        LongFunction<String> topics =
                number -> (number % 97 == 0 ? "Rare" : "Busy") + (number % 5 == 0 ? "" : "/" + number * number % 1_009);
        while (newest < 2 * retention + 2_000) {
            add(1 + random.nextInt(50 + (int) retention / 10), retention, topics);
            long after = random.nextBoolean() ? expired : expired + random.nextLong(newest - expired + 1);
            Set<String> wanted =
                    Set.of(topics.apply(newest - random.nextInt(40)), random.nextBoolean() ? "Rare/" : "Other");
            List<Long> found = new ArrayList<>();
            for (long passed = after; passed < newest; ) {
                passed = index.search(expired, newest).run(passed, wanted, found::add);
            }
            assertEquals(
                    LongStream.rangeClosed(after + 1, newest)
                            .filter(number -> wanted.contains(topics.apply(number))
                                    || wanted.contains(ReadEvents.nameOf(topics.apply(number)) + "/"))
                            .boxed()
                            .toList(),
                    found);
        }
    }

    @Test
    void aQuietTopicIsFoundWithLittleWork() {
        assertQuietTopicIsCheap(40_000);
    }

    @Test
    @Tag("full")
    void aQuietTopicIsFoundWithLittleWorkAmongAMillionEvents() {
        assertQuietTopicIsCheap(1_200_000);
    }

    private void assertQuietTopicIsCheap(long count) {
        add(count, count, number -> number % (count / 4) == 7 ? "Paid/quiet" : "Paid/" + number);
        EventIndex.Search search = index.search(expired, newest);
        List<Long> found = new ArrayList<>();
        assertEquals(count, search.run(0, Set.of("Paid/quiet"), found::add));
        assertEquals(List.of(7L, count / 4 + 7, count / 2 + 7, 3 * count / 4 + 7), found);
        assertTrue(search.steps() < WORST_STEPS, search.steps() + " steps");
    }

    @Test
    void aSearchWithManyLookupsEndsEarlyAndAdvances() {
        add(50_000, 50_000, number -> "Paid/" + number % 256);
        Set<String> topics = IntStream.range(0, 256).mapToObj(i -> "Paid/" + i).collect(Collectors.toSet());
        long passed = index.search(expired, newest).run(0, topics, number -> true);
        assertTrue(passed > 0 && passed < newest, "ended at " + passed);
    }

    /** Otherwise a rival with many subjects could push the command that merges them over the work limit. */
    @Test
    void anEventCostsTheSameWhateverOthersHavePublished() {
        Set<Long> costs = new TreeSet<>();
        for (int i = 0; i < 2_000; i++) {
            long before = journal.work().stepsLeft();
            add(1, 1_500, number -> "Paid/" + number);
            costs.add(before - journal.work().stepsLeft());
        }
        assertEquals(1, costs.size(), costs::toString);
    }

    @Test
    void theIndexShrinksWithTheRetention() {
        add(3_000, 3_000, number -> "Paid/" + number);
        add(6_000, 10, number -> "Paid/" + number);
        assertTrue(storedBytes() < 2_000, storedBytes() + " bytes");
    }

    private long storedBytes() {
        return space.collections(RunMap.class).stream()
                .flatMap(map -> map.usage().stream())
                .mapToLong(RunMap.RangeUsage::liveBytes)
                .sum();
    }
}
