package org.kingcobra.cli.bench;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.load.internal.Tally;
import org.kingcobra.bench.load.internal.Tally.Ending;

/** An HdrHistogram interval log, with values in nanoseconds. Each interval is written at once, so a killed run leaves a valid log. */
final class IntervalLog implements AutoCloseable {
    private final PrintStream out;
    private final HistogramLogWriter writer;
    private final boolean tagsSteps;

    /** Without a file, the log is discarded. */
    IntervalLog(@Nullable Path file, Instant start, boolean tagsSteps) throws IOException {
        this.out = new PrintStream(
                file == null ? OutputStream.nullOutputStream() : Files.newOutputStream(file),
                true,
                StandardCharsets.UTF_8);
        this.writer = new HistogramLogWriter(out);
        this.tagsSteps = tagsSteps;
        writer.outputLogFormatVersion();
        writer.outputStartTime(start.toEpochMilli());
        writer.outputBaseTime(start.toEpochMilli());
        writer.outputLegend();
    }

    void add(int step, double fromSeconds, double toSeconds, Tally lap) {
        Histogram latency = lap.latency();
        writer.outputIntervalHistogram(fromSeconds, toSeconds, latency);
        if (tagsSteps) {
            latency.setTag("step-" + step);
            writer.outputIntervalHistogram(fromSeconds, toSeconds, latency);
        }
        for (Ending ending : Ending.values()) {
            if (ending != Ending.OK && lap.count(ending) > 0) {
                Histogram tagged = lap.latency(ending).copy();
                tagged.setTag(ending.toString());
                writer.outputIntervalHistogram(fromSeconds, toSeconds, tagged);
            }
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
        if (out.checkError()) {
            throw new IOException("the file is incomplete, so check its disk");
        }
    }
}
