package org.kingcobra.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.CpuTime;
import org.kingcobra.bench.measure.Window;
import org.kingcobra.bench.report.Report;
import org.kingcobra.bench.report.TextTable;

class TextTableTest {
    @Test
    void everyKindOfRowIsOneLineUnderItsHeading() {
        assertEquals("""
                machine     2 cores of Abacus, 24000 MiB, heap 6000 MiB, load 0.3
                system      Linux 6.1 amd64, Some VM 17.0.1+1
                signatures  Ed25519 by Some Provider
                engine      bftsmart; the replicas and clients of a group share one process
                method      2 windows of 1000 ms after a warm-up; peers take turns window by window; \
                ratios are of neighboring windows

                                                 a second  [min .. max]                   CPU us   less JIT     p50 ms     p99 ms   B each  \
                times its peer [min .. max]
                closed loop, 1 client, 0 B
                  bundled-closed-1-0                2,000  [1,000 .. 3,000]                    -          -      1.000      1.000        -
                  ours-closed-1-0                   5,000  [4,000 .. 6,000]                1.500      1.000      2.001      2.001        -
                    against bundled-closed-1-0       rate 3.00 [2.00 .. 4.00]        p50 2.00 [2.00 .. 2.00]        p99 2.00 [2.00 .. 2.00]
                fusions, N 10 tau 2
                  fuse-10                      20,000,000  [20,000,000 .. 20,000,000]          -          -          -          -      0.5  \
                2.00 gate [2.00 .. 2.00]

                figures; targets are for two quiet cores
                  rate                                                   5.00 times        met     >= 5.0
                  time                                                   2.00 us           MISSED  <= 1.0
                """, TextTable.of(Reports.sample()));
    }

    @Test
    void aJobIsComparedInCpuTimeForEachUnit() {
        BenchRow job = job("job", 10, 900).withCpuRatiosTo(List.of(job("plain", 20, 600)));
        Report sample = Reports.sample();
        Report report = new Report(sample.machine(), "smart", sample.pace(), List.of(job), List.of(), List.of());
        assertTrue(TextTable.of(report).endsWith("  CPU 3.00 plain [3.00 .. 3.00]\n"), TextTable.of(report));
        assertTrue(JsonReport.of(report).contains("\"cpuRatios\":[{\"peer\":\"plain\",\"times\":{\"median\":3.0,"));
    }

    private static BenchRow job(String name, long units, long cpuNanos) {
        Window window = Reports.window(units, 1).withCpu(new CpuTime(cpuNanos, 0));
        return new BenchRow(name, "a job", "units", List.of(window), List.of());
    }

    @Test
    void smallNumbersKeepTheirDigitsAndLargeOnesTheirSeparators() {
        assertEquals("0.0021", TextTable.times(0.0021));
        assertEquals("0.07", TextTable.times(0.0712));
        assertEquals("99.90", TextTable.times(99.9));
        assertEquals("1,234", TextTable.times(1_234.4));
        assertEquals("12.3", TextTable.number(12.34));
        assertEquals("100", TextTable.number(100));
    }
}
