package org.kingcobra.bench;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Window;

/** The recorded rate of KingCobra's prototype over a message broker, neither replicated nor persistent. */
final class BrokerBaseline {
    static final String NAME = "floor";

    private static final long MESSAGES = 10_001;
    private static final long MILLIS = 9_930;

    private BrokerBaseline() {}

    static BenchRow row() {
        Window window = new Window(
                MESSAGES,
                TimeUnit.MILLISECONDS.toNanos(MILLIS),
                new Histogram(Window.LATENCY_DIGITS),
                Window.NOT_MEASURED);
        return new BenchRow(
                NAME, "the prototype's sample on a broker, not replicated", "messages", List.of(window), List.of());
    }

    /** Adds the ratio to the baseline to KingCobra's rows of peak rates. Other rows stay unchanged. */
    static BenchRow compared(BenchRow row) {
        return row.name().matches("ours-.*|kingcobra-tls-64")
                ? row.against(NAME, row().perSecond().median())
                : row;
    }
}
