package org.kingcobra.cli;

import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Prints progress on standard error, if that is a terminal and the work has taken more than two seconds. */
public final class ProgressPrinter {
    /** The launcher sets this property if standard error is a terminal. */
    private static final String WATCHED = "kingcobra.terminal";

    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int BAR_COLUMNS = 40;

    private final PrintWriter err;
    private final boolean watched;
    private final LongSupplier clockNanos;
    private final long startNanos;
    private long lastNanos;

    public ProgressPrinter(PrintWriter err) {
        this(err, Boolean.getBoolean(WATCHED), System::nanoTime);
    }

    public ProgressPrinter(PrintWriter err, boolean watched, LongSupplier clockNanos) {
        this.err = err;
        this.watched = watched;
        this.clockNanos = clockNanos;
        this.startNanos = clockNanos.getAsLong();
        this.lastNanos = startNanos;
    }

    public void at(String what) {
        long now = clockNanos.getAsLong();
        if (watched && now - startNanos >= QUIET_NANOS && now - lastNanos >= QUIET_NANOS / 4) {
            lastNanos = now;
            err.println(what);
        }
    }

    /** Draws a bar in place of the last one. The last step erases it. */
    public void bar(String unit, long done, long total) {
        if (watched && clockNanos.getAsLong() - startNanos >= QUIET_NANOS) {
            int filled = (int) (BAR_COLUMNS * done / total);
            String bar = "[" + "#".repeat(filled) + "-".repeat(BAR_COLUMNS - filled) + "] " + unit + " " + done + " of "
                    + total;
            err.print((done < total ? bar : " ".repeat(bar.length())) + "\r");
            err.flush();
        }
    }
}
