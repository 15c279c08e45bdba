package org.kingcobra.workload.consortium;

import com.google.common.base.Strings;
import org.kingcobra.sim.check.InvariantId;

/** Ends a run at its first violation, because the model may differ from the group in everything after it. */
public final class InvariantViolationException extends RuntimeException {
    final InvariantId invariant;

    public InvariantViolationException(InvariantId invariant, String what) {
        super(what);
        this.invariant = invariant;
    }

    public static void unless(boolean holds, InvariantId invariant, String template, Object... values) {
        if (!holds) {
            throw new InvariantViolationException(invariant, Strings.lenientFormat(template, values));
        }
    }
}
