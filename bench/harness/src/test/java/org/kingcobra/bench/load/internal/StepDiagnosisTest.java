package org.kingcobra.bench.load.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bench.load.internal.RateStep.Bottleneck;

class StepDiagnosisTest {
    private final VirtualLoad load = new VirtualLoad();

    /** The group serves 200 operations a second. Reserve takes nine tenths of the replica's execution time. */
    private StepDiagnosis diagnose(int rate, long busyPercent, long steps, HostLoad host) {
        RequestProfile profile = RequestProfile.of(
                Map.of(),
                Map.of("0", Map.of()),
                Map.of(
                        "0",
                        Map.of(
                                "Confirm", new ExecutionTotals(10, busyPercent, 10, 4_000, 0),
                                "Reserve", new ExecutionTotals(10, 9 * busyPercent, 10, 10 * steps, 0))),
                1_000);
        return new StepDiagnosis(load.run(rate, VirtualLoad.serving(200)), profile, Optional.of(host));
    }

    @Test
    void aScanIsTheCauseEvenIfItOverloadsTheHostAndDelaysTheGenerator() {
        load.isGeneratorAwake = millis -> millis % 5_000 == 0;
        StepDiagnosis diagnosis = diagnose(400, 80, 160_000, HostLoad.of(2, 1.0, 0.98));

        assertEquals(Bottleneck.GENERATOR, diagnosis.step().bottleneck());
        assertEquals(Optional.of("Reserve"), diagnosis.cause());
        assertEquals(
                List.of(
                        "The cause is Reserve: the busiest replica spent 80 % of its time executing requests, and Reserve took 90 % of that.",
                        "Each Reserve meters 160,000 steps, as much as hundreds of lookups: look for a scan or a loop in its handler.",
                        "This host was overloaded, which inflates all times: its 2 cores were 100 % busy, and other processes"
                                + " used 2 % of them. More cores would give other results."),
                diagnosis.findings());
    }

    @ParameterizedTest
    @CsvSource({
        "80, 0.3, 0.1, SERVICE, The cause is Reserve",
        "10, 0.3, 0.1, GROUP, the cause lies outside the handlers",
        "10, 0.99, 0.1, HOST, 'other processes used 89 % of them. Stop those processes'",
        "10, 0.99, 0.9, GENERATOR, This host was overloaded",
        "80, 0.99, 0.1, NONE, This host was overloaded"
    })
    void theLimitFollowsTheEvidence(
            int busyPercent, double hostShare, double generatorShare, Bottleneck limit, String finding) {
        load.cpuShare = generatorShare;
        int rate = limit == Bottleneck.NONE ? 100 : 400;
        StepDiagnosis diagnosis = diagnose(rate, busyPercent, 400, HostLoad.of(2, hostShare, generatorShare));

        assertEquals(limit, diagnosis.limit());
        assertEquals(limit == Bottleneck.SERVICE, diagnosis.cause().isPresent());
        String findings = String.join(" ", diagnosis.findings());
        assertTrue(findings.contains(finding) && !findings.contains("scan"), findings);
    }

    @ParameterizedTest
    @CsvSource({"30, 160000, SERVICE", "30, 400, HOST", "5, 160000, HOST"})
    void anExpensiveRequestIsTheCauseEvenIfItsReplicaOftenWaits(int busyPercent, long steps, Bottleneck limit) {
        assertEquals(
                limit,
                diagnose(400, busyPercent, steps, HostLoad.of(2, 1.0, 0.4)).limit());
    }

    @Test
    void tooFewSlotsAreNotBlamedOnARequest() {
        load.concurrency = 2;

        assertEquals(
                Bottleneck.CONCURRENCY,
                diagnose(190, 80, 400, HostLoad.of(2, 0.2, 0.1)).limit());
    }

    @Test
    void aProcessThatFillsItsOwnCoresIsOverloadedOnAnIdleOrUnknownMachine() {
        assertEquals(new HostLoad(2, 97, 0), HostLoad.of(2, 0.05, 0.97));
        assertEquals(new HostLoad(2, 100, 0), HostLoad.of(2, Double.NaN, 1.02));
    }
}
