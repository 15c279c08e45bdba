package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.NO_LIBRARY_BUG;

import com.google.common.base.Strings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;

/** Ends a run at its first violation, because the model may differ from the group in everything after it. */
public final class InvariantViolationException extends RuntimeException {
    final InvariantId invariant;

    public InvariantViolationException(InvariantId invariant, String what) {
        super(what);
        this.invariant = invariant;
    }

    @SuppressWarnings("AnnotateFormatMethod") // The template is lenient.
    public static void unless(boolean holds, InvariantId invariant, String template, Object... values) {
        if (!holds) {
            throw new InvariantViolationException(invariant, Strings.lenientFormat(template, values));
        }
    }

    /** Any other exception that ends a run is a bug in the library. */
    public static Violation violationOf(Throwable thrown, long atMicros, long sequence, List<String> story) {
        List<String> details = new ArrayList<>(story);
        Stream.of(thrown.getStackTrace()).limit(8).forEach(frame -> details.add("  at " + frame));
        if (thrown instanceof InvariantViolationException violated) {
            String what = String.valueOf(violated.getMessage());
            return new Violation(violated.invariant, atMicros, Violation.NOWHERE, sequence, what, details);
        }
        return new Violation(NO_LIBRARY_BUG, atMicros, Violation.NOWHERE, sequence, "library bug: " + thrown, details);
    }
}
