package org.kingcobra.bft.internal.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a JVM in which a handler's loop can freeze all threads, including the {@link HandlerWatchdog}.
 *
 * <p>With the serial and the parallel collector, HotSpot's optimizing compiler leaves the safepoints out of counted loops. The next
 * collection then waits for such a loop to end. Java picks the serial collector on small machines, and a running JVM cannot change
 * the option.
 */
final class SafepointCheck {
    private static final AtomicBoolean IS_DONE = new AtomicBoolean();

    private SafepointCheck() {}

    /** Shows the {@link #warning} for this JVM, at the first call. */
    static void warnOnce() {
        if (!IS_DONE.getAndSet(true)
                && ModuleLayer.boot().findModule("jdk.management").isPresent()) {
            warning(SafepointCheck::option).ifPresent(SafepointCheck::show);
        }
    }

    /** A frozen process can explain nothing later. So without a log, this goes where the JVM's own warnings go. */
    @SuppressWarnings("SystemOut")
    private static void show(String warning) {
        Logger log = LoggerFactory.getLogger(SafepointCheck.class);
        if (log.isWarnEnabled()) {
            log.warn(warning);
        } else {
            System.err.println("WARNING: KingCobra: " + warning);
        }
    }

    /** @param options gives the value of each option of the JVM, or an empty text if it has no such option */
    static Optional<String> warning(UnaryOperator<String> options) {
        boolean optimizes = options.apply("UseCompiler").equals("true")
                && (options.apply("TieredStopAtLevel").equals("4")
                        || options.apply("TieredCompilation").equals("false"));
        return optimizes && options.apply("UseCountedLoopSafepoints").equals("false")
                ? Optional.of(
                        "With this JVM's garbage collector, a handler's endless loop can freeze the whole process, so that no"
                                + " circuit breaker opens. Start Java with -XX:+UseCountedLoopSafepoints -XX:LoopStripMiningIter=1000")
                : Optional.empty();
    }

    private static String option(String name) {
        try {
            return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .getVMOption(name)
                    .getValue();
        } catch (IllegalArgumentException unknown) {
            return "";
        }
    }
}
