package org.kingcobra.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.CpuTime;
import org.kingcobra.bench.measure.Spread;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.report.Report;
import org.kingcobra.bench.report.Summary;

class BenchPageTest {
    private static BenchRow row(String name, int clients, int replicas, int linkMillis, long latencyMillis) {
        Window window =
                Reports.window(clients * 1_000L / latencyMillis, latencyMillis).withCpu(new CpuTime(2_000_000_000, 0));
        return new BenchRow(name, "title", "operations", List.of(window), List.of())
                .with(ImmutableMap.of("clients", clients, "replicas", replicas, "linkMillis", linkMillis));
    }

    static String page(List<BenchRow> rows) {
        Report sample = Reports.sample();
        return BenchPage.of(new Report(sample.machine(), "smart", sample.pace(), rows, List.of(), sample.summary()));
    }

    private static long count(String regex, String page) {
        return Pattern.compile(regex).matcher(page).results().count();
    }

    @Test
    void eachSystemAndEachLinkDelayHasItsCurve() {
        List<BenchRow> rows = new ArrayList<>();
        for (int clients : List.of(64, 1)) {
            for (String system : List.of("kingcobra-tls-", "ratis-fsync-", "kingcobra-fsync-")) {
                rows.add(row(system + clients, clients, 4, 0, 2 + clients / 4));
            }
            for (int n : List.of(4, 7, 10, 16)) {
                for (int link : List.of(0, 20)) {
                    rows.add(row("kingcobra-n" + n + "-" + link + "ms-" + clients, clients, n, link, n + 5 * link));
                }
            }
        }
        String page = page(rows);
        assertEquals(4, count("<svg ", page));
        assertEquals(2 + 2 + 2 + 1, count("<polyline ", page));
        assertEquals(2 * 2 + 5 * 4, count("<circle ", page));
        assertTrue(page.contains("<title>Ratis, fsync: 500, 2</title>"), page);
        assertFalse(page.matches("(?s).*(NaN|Infinity|<script|src=|href=).*"), page);
    }

    @Test
    void rowsWithoutACurveGiveTheTableAlone() {
        String page = page(Reports.sample().rows());
        assertEquals(0, count("<svg ", page));
        assertTrue(page.contains(">fuse-10</td>"), page);
    }

    @Test
    void theSummaryHasOneSentenceEachForRateLatencyAndLeaders() {
        Summary summary = new Summary(
                Optional.of(row("many", 64, 4, 0, 16)),
                Optional.of(row("one", 1, 4, 0, 2)),
                Optional.of(Spread.of(120, 90, 400)),
                Optional.of(Spread.of(0.74)));
        assertEquals(
                List.of(
                        "Four replicas on this machine, with TLS and fsync, answer 4,000 operations a second from 64 clients.",
                        "One client waits 2.0 ms for an answer in the median, and 2.0 ms at the 99th percentile.",
                        "A crashed leader costs a pause of 120 ms, and a replica that proposes 200 ms late leaves 74 % of the rate."),
                summary.sentences(200));
    }
}
