package org.kingcobra.sim.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.execution.DecidedBatch;

class ReferenceExecutorTest {
    private final CheckFixture group = new CheckFixture();
    private final ReferenceExecutor<String> reference = new ReferenceExecutor<>(group.executor(0));
    private final List<Long> judged = new ArrayList<>();

    private static DecidedBatch batch(long sequence) {
        return new DecidedBatch(sequence, List.of());
    }

    private Optional<String> follow(long sequence) {
        return reference.follow(batch(sequence), next -> {
            judged.add(reference.executor().apply(next).sequence());
            return Optional.of("outcome " + judged.size());
        });
    }

    @Test
    void eachBatchRunsOnceAndWaitsForThoseBeforeIt() {
        assertEquals(Optional.empty(), follow(2));
        assertFalse(reference.isUpToDate());

        assertEquals(Optional.of("outcome 1"), follow(1));
        assertEquals(Optional.of("outcome 2"), follow(2));
        assertEquals(List.of(1L, 2L), judged);
        assertTrue(reference.isUpToDate());
    }

    @Test
    void noBatchRunsAfterTheOneWithAViolation() {
        assertEquals(Optional.empty(), follow(2));

        assertEquals(Optional.empty(), reference.follow(batch(1), next -> {
            judged.add(reference.executor().apply(next).sequence());
            return Optional.empty();
        }));
        assertEquals(List.of(1L), judged);
    }

    @Test
    void aRecoveredGroupFillsTheDroppedSequencesAnew() {
        assertEquals(Optional.of("outcome 1"), follow(1));
        assertEquals(Optional.of("outcome 2"), follow(2));
        group.executor(1).apply(batch(1));

        reference.continueAfter(1, group.executor(1));

        assertEquals(Map.of(1L, "outcome 1"), reference.outcomes());
        assertEquals(Optional.of("outcome 3"), follow(2));
    }
}
