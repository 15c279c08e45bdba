package org.kingcobra.spring;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupStartException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.ssl.NoSuchSslBundleException;

/** The application's properties or beans do not let KingCobra start. {@link SetupFailureAnalyzer} prints it without a stack trace. */
final class SetupException extends RuntimeException {
    /** An error that points to this page is about the release, so no property would fix it. */
    private static final String RELEASE_GUIDE = "docs/how-to/release-a-change.md";

    private final String problem;
    private final String action;

    SetupException(String problem, String action) {
        this(problem, action, null);
    }

    SetupException(String problem, String action, @Nullable Throwable cause) {
        super(problem + " " + action, cause);
        this.problem = problem;
        this.action = action;
    }

    /** Runs a step that checks its input, and names the properties of that input if it fails. */
    static <T> T checked(String properties, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException | GroupStartException | NoSuchSslBundleException e) {
            String action = String.valueOf(e.getMessage()).contains(RELEASE_GUIDE)
                    ? "Follow " + RELEASE_GUIDE
                    : "Check " + properties;
            throw new SetupException("KingCobra cannot start: " + e.getMessage() + ".", action + ".", e);
        }
    }

    /** The value of a property that the mode needs. */
    static <T> T required(@Nullable T value, String property, String meaning) {
        if (value == null) {
            throw new SetupException("The property " + property + " is missing.", "Set it to " + meaning + ".");
        }
        return value;
    }

    static int millis(Duration value, String property) {
        if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
            throw new SetupException(
                    "The property " + property + " is out of range: " + value + ".", "Set it to between 1ms and 1d.");
        }
        return (int) value.toMillis();
    }

    FailureAnalysis analysis() {
        return new FailureAnalysis(problem, action, this);
    }
}
