package org.kingcobra.cli.bench;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.HdrHistogram.HistogramLogProcessor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bench.load.internal.ExecutionTotals;
import org.kingcobra.bench.load.internal.HostLoad;
import org.kingcobra.bench.load.internal.RateStep;
import org.kingcobra.bench.load.internal.RequestProfile;
import org.kingcobra.bench.load.internal.StepDiagnosis;
import org.kingcobra.bench.load.internal.Tally;
import org.kingcobra.bench.load.internal.VirtualLoad;
import org.kingcobra.bench.report.Machine;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.cli.JsonOutput;

class LoadReportTest {
    @ParameterizedTest
    @CsvSource({"'', 2000", "-tag step-2, 1000"})
    void theLibrarysProcessorReadsTheLogInMilliseconds(String options, int count, @TempDir Path folder)
            throws IOException {
        Path file = folder.resolve("run.hlog");
        try (IntervalLog log = new IntervalLog(file, Instant.parse("2026-01-01T00:00:00Z"), true)) {
            log.add(1, 0, 10, new VirtualLoad().run(100, VirtualLoad.taking(10)).tally());
            log.add(
                    2,
                    10,
                    20,
                    new VirtualLoad().run(100, VirtualLoad.paused(4_000, 6_000)).tally());
        }
        Runnable processor = new HistogramLogProcessor(Stream.concat(
                        Stream.of(
                                "-i",
                                file.toString(),
                                "-o",
                                folder.resolve("out").toString()),
                        Splitter.on(' ').omitEmptyStrings().splitToStream(options))
                .toArray(String[]::new));
        processor.run();
        String text = Files.readString(folder.resolve("out.hgrm"));
        assertTrue(text.matches("(?s).*Max += +2010\\.\\d+, Total count += +" + count + "].*"), text);
    }

    @Test
    void textJsonAndPageNameTheRequestThatCausesTheLimit() {
        RequestProfile profile = RequestProfile.of(
                Map.of(),
                Map.of("0", Map.of()),
                Map.of("0", Map.of("<b>Reserve", new ExecutionTotals(10, 900, 10, 1_230, 4_560))),
                1_000);
        StepDiagnosis diagnosis = new StepDiagnosis(
                new VirtualLoad().run(400, VirtualLoad.serving(200)), profile, Optional.of(new HostLoad(2, 99, 40)));
        LoadReport report = LoadReport.of(
                new LoadReport.Setup("Buying", Digest.hasher().digest(), 4, false, 1, 1_024, 0, 5_000, Instant.EPOCH),
                Machine.here(),
                false,
                Stream.of(diagnosis, StepDiagnosis.of(new VirtualLoad().run(220, VirtualLoad.serving(200))))
                        .map(step -> LoadReport.Step.of(step, List.of()))
                        .toList(),
                List.of());

        for (String output : List.of(report.text(), JsonOutput.of(report), LoadPage.of(report))) {
            for (String part : List.of("The cause is ", "Reserve took 100 %", "host was overloaded", "123", "456")) {
                assertTrue(output.contains(part), () -> part + " in " + output);
            }
        }
        assertTrue(JsonOutput.of(report).contains("\"limit\":\"service\""));
        assertFalse(LoadPage.of(report).contains("<b>"));
    }

    @Test
    void textJsonAndPageNameTheSustainedRateAndTheLimit() {
        List<RateStep> steps = Stream.of(100, 400)
                .map(rate -> new VirtualLoad().run(rate, VirtualLoad.serving(200)))
                .toList();
        LoadReport report = LoadReport.of(
                new LoadReport.Setup("Buying", Digest.hasher().digest(), 4, false, 1, 1_024, 0, 5_000, Instant.EPOCH),
                Machine.here(),
                false,
                Lists.transform(steps, step -> LoadReport.Step.of(StepDiagnosis.of(step), List.of())),
                List.of(
                        LoadReport.Interval.of(1, 10, steps.getFirst().tally()),
                        LoadReport.Interval.of(2, 11, new Tally())));
        for (String output : List.of(report.text(), JsonOutput.of(report), LoadPage.of(report))) {
            assertTrue(output.contains("sustained 100 operations a second, with a median latency of 15 ms"), output);
            assertTrue(output.contains("At 400 a second the group fell behind, and completed 200 a second."), output);
            assertFalse(output.contains("NaN"), output);
        }
        assertTrue(JsonOutput.of(report).contains("\"limit\":\"group\""));
        assertTrue(LoadPage.of(report).contains("<title>p50: 100, 15</title>"));
    }
}
