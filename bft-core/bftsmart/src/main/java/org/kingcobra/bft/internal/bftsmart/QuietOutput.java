package org.kingcobra.bft.internal.bftsmart;

import java.io.PrintStream;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Silences the artifact while any group runs, because it prints to standard output and error in about four hundred
 * places. Its lines go to our log at debug level. All other output passes unchanged, even if the application prints
 * from one of the artifact's threads. The last group that closes restores the original streams.
 *
 * <p>The class is public for the benchmarks, which also run the artifact without our wrapper (decision 0008).
 */
public final class QuietOutput {
    private static final String ARTIFACT = "bftsmart";

    private static int groups;
    private static @Nullable QuietOutput installed;

    private final PrintStream outBefore = System.out;
    private final PrintStream errBefore = System.err;
    private final PrintStream out = new FilteredStream(outBefore);
    private final PrintStream err = new FilteredStream(errBefore);
    private final Logger logger = Logger.getLogger(ARTIFACT);
    private final @Nullable Level levelBefore = logger.getLevel();

    private QuietOutput() {
        System.setOut(out);
        System.setErr(err);
        logger.setLevel(Level.OFF);
    }

    public static synchronized void install() {
        if (groups == 0) {
            installed = new QuietOutput();
        }
        groups++;
    }

    public static synchronized void remove() {
        groups--;
        if (groups == 0 && installed != null) {
            installed.end();
            installed = null;
        }
    }

    /** If the application has installed its own stream over ours, that stream stays, and ours lets everything pass. */
    @SuppressWarnings("ReferenceEquality") // It asks whether this is the same object.
    private void end() {
        if (System.out == out) {
            System.setOut(outBefore);
        }
        if (System.err == err) {
            System.setErr(errBefore);
        }
        logger.setLevel(levelBefore);
    }

    /** A thread group in which the artifact cannot print while {@link QuietOutput} is installed. */
    public static class QuietThreads extends ThreadGroup {
        public QuietThreads(String name) {
            super(name);
        }

        static boolean isCurrent() {
            return Thread.currentThread().getThreadGroup() instanceof QuietThreads;
        }
    }
}
