package org.kingcobra.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.status.ReplicaMetrics;

class HealthReportTest {
    @ParameterizedTest
    @CsvSource({"READY, UP", "DIVERGED, UP", "SPLIT, DOWN"})
    void aGroupThatAnswersIsUpUnlessItIsSplit(ReplicaMetrics.Health replica, String status) {
        assertEquals(
                status,
                HealthReport.ofGroup(Optional.empty(), Map.of("0", replica)).status());
    }
}
