package org.kingcobra.sim.junit;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Tells the user what a slow test is doing. It only reads the clock, so no run depends on how fast the machine is. */
final class Progress {
    static final Duration INTERVAL = Duration.ofSeconds(10);

    private final LongSupplier nanoTime;
    private final Consumer<String> output;
    private final long startNanos;
    private long lastNanos;
    private Supplier<String> activity = () -> "starting";

    Progress(LongSupplier nanoTime, Consumer<String> output) {
        this.nanoTime = nanoTime;
        this.output = output;
        startNanos = nanoTime.getAsLong();
        lastNanos = startNanos;
    }

    static Progress silent() {
        return new Progress(() -> 0, _ -> {});
    }

    /** Logs each line with the name of a test. */
    static Progress logged(Object test) {
        System.Logger log = System.getLogger(SimTest.class.getName());
        return new Progress(System::nanoTime, line -> log.log(System.Logger.Level.INFO, test + ": " + line));
    }

    /** Sets the description of the test's current activity. It is computed only for a line of output. */
    void begin(Supplier<String> description) {
        activity = description;
    }

    /** Prints a line if the last one is older than the interval. */
    void tick() {
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - lastNanos >= INTERVAL.toNanos()) {
            lastNanos = nowNanos;
            output.accept("after " + TimeUnit.NANOSECONDS.toSeconds(nowNanos - startNanos) + " s, " + activity.get());
        }
    }
}
