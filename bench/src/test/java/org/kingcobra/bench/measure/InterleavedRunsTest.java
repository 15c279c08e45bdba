package org.kingcobra.bench.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.BenchRow.PeerRatio;
import org.kingcobra.bench.measure.InterleavedRuns.MeasuredSystem;

class InterleavedRunsTest {
    private static final WindowPlan PACE = new WindowPlan(2, 1, 0);

    private final List<String> turns = new ArrayList<>();

    private MeasuredSystem system(String name, long operations) {
        return new MeasuredSystem(name, "title", "operations", nanos -> {
            turns.add(name);
            return Windows.of(operations, 1);
        });
    }

    @Test
    void systemsTakeTurnsAndNobodyIsAlwaysFirst() {
        InterleavedRuns.run(List.of(system("a", 1), system("b", 1), system("c", 1)), PACE, text -> {});
        assertEquals(List.of("a", "b", "c", "b", "c", "a"), turns);
    }

    @Test
    void theWarmUpIsNotCounted() {
        List<BenchRow> rows = InterleavedRuns.run(List.of(system("a", 1)), new WindowPlan(2, 1, 1), text -> {});
        assertEquals(3, turns.size());
        assertEquals(2, rows.getFirst().windows().size());
    }

    @Test
    void theLastSystemIsComparedToEachOfTheOthers() {
        List<BenchRow> rows =
                InterleavedRuns.run(List.of(system("a", 2), system("b", 4), system("c", 8)), PACE, text -> {});
        assertEquals(List.of(), rows.getFirst().ratios());
        assertEquals(List.of(), rows.get(1).ratios());
        assertEquals(
                List.of(new PeerRatio("a", new Spread(4, 4, 4)), new PeerRatio("b", new Spread(2, 2, 2))),
                rows.get(2).ratios());
    }

    @Test
    void aSystemThatFailsLosesItsRowAndTheOthersKeepTheirs() {
        MeasuredSystem failing = new MeasuredSystem("b", "title", "operations", nanos -> {
            if (turns.contains("c")) {
                throw new LoadFailedException("no answer");
            }
            return Windows.of(1, 1);
        });
        List<String> failures = new ArrayList<>();

        List<BenchRow> rows = InterleavedRuns.run(
                List.of(system("a", 2), failing, system("c", 8)),
                new WindowPlan(3, 1, 0),
                text -> {},
                failure -> failures.add(failure.getMessage()));

        assertEquals(List.of("b: no answer"), failures);
        assertEquals(List.of("a", "c"), rows.stream().map(BenchRow::name).toList());
        assertEquals(3, rows.get(1).windows().size());
        assertEquals(
                List.of(new PeerRatio("a", new Spread(4, 4, 4))), rows.get(1).ratios());
    }

    @Test
    void aSystemThatDoesNotAnswerIsNamed() {
        MeasuredSystem silent = new MeasuredSystem("mute", "title", "operations", nanos -> {
            throw new LoadFailedException("no answer");
        });
        LoadFailedException failure =
                assertThrows(LoadFailedException.class, () -> InterleavedRuns.run(List.of(silent), PACE, text -> {}));
        assertEquals("mute: no answer", failure.getMessage());
    }
}
