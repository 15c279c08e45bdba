package org.kingcobra.bench.ycsb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.Window;
import site.ycsb.DB;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.Measurements;
import site.ycsb.measurements.exporter.MeasurementsExporter;
import site.ycsb.workloads.CoreWorkload;

/**
 * Runs YCSB's {@link CoreWorkload} in windows. YCSB's own main class ends its JVM after one run, so it can neither warm up nor take
 * turns with a peer.
 */
final class YcsbDriver {
    private final DB database;
    private final Properties overrides;
    private final int threads;
    private final Map<YcsbWorkload, CoreWorkload> workloads = new EnumMap<>(YcsbWorkload.class);
    private final Map<String, AtomicLong> missingByTable = new HashMap<>();

    /** The database must be thread-safe, and must throw on a failure: {@link CoreWorkload} ignores the status. */
    YcsbDriver(DB database, Properties overrides) {
        this.database = database;
        this.overrides = overrides;
        this.threads = Integer.parseInt(overrides.getProperty("threadcount"));
        Measurements.setProperties(new Properties());
    }

    /** Continues the load phase of a workload's table. The window counts the inserts, so it has none once the table is complete. */
    Window insert(YcsbWorkload name, long nanos) {
        CoreWorkload workload = workloads.computeIfAbsent(name, this::create);
        AtomicLong missing = missingByTable.computeIfAbsent(
                name.properties(overrides).getProperty("table"),
                table -> new AtomicLong(Long.parseLong(overrides.getProperty("recordcount"))));
        LongAdder inserted = new LongAdder();
        long start = System.nanoTime();
        Window window = new ClosedLoop(threads, thread -> {
                    if (missing.getAndDecrement() > 0 && workload.doInsert(database, null)) {
                        inserted.increment();
                    }
                })
                .runUntil(() -> missing.get() <= 0 || System.nanoTime() - start >= nanos);
        return new Window(inserted.sum(), window.nanos(), new Histogram(Window.LATENCY_DIGITS), Window.NOT_MEASURED);
    }

    Window run(YcsbWorkload name, long nanos) {
        CoreWorkload workload = workloads.computeIfAbsent(name, this::create);
        long corruptBefore = CorruptReads.count();
        Window window = new ClosedLoop(threads, thread -> workload.doTransaction(database, null)).measure(nanos);
        long corrupt = CorruptReads.count() - corruptBefore;
        if (corrupt > 0) {
            throw new LoadFailedException(
                    corrupt + " reads failed YCSB's data integrity check, so the run has no result");
        }
        return window;
    }

    private CoreWorkload create(YcsbWorkload name) {
        try {
            CoreWorkload workload = new CoreWorkload();
            workload.init(name.properties(overrides));
            return workload;
        } catch (WorkloadException | NumberFormatException e) {
            throw new LoadFailedException("YCSB rejects a property: " + e.getMessage(), e);
        }
    }

    /** YCSB reports the result of {@code dataintegrity=true} only in its measurements. */
    private static final class CorruptReads implements MeasurementsExporter {
        private long total;

        static long count() {
            try (CorruptReads reads = new CorruptReads()) {
                Measurements.getMeasurements().exportMeasurements(reads);
                return reads.total;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void write(String metric, String measurement, int value) {
            if (metric.equals("VERIFY") && measurement.matches("Return=(?!OK).*")) {
                total += value;
            }
        }

        @Override
        public void write(String metric, String measurement, long value) {}

        @Override
        public void write(String metric, String measurement, double value) {}

        @Override
        public void close() {}
    }
}
