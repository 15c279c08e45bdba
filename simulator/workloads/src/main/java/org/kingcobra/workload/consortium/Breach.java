package org.kingcobra.workload.consortium;

import com.google.common.base.Strings;
import org.kingcobra.sim.check.InvariantId;

/** Ends a run at its first violation, because the model may differ from the group in everything after it. */
public final class Breach extends RuntimeException {
    final InvariantId invariant;

    public Breach(InvariantId invariant, String what) {
        super(what);
        this.invariant = invariant;
    }

    public static void unless(boolean holds, InvariantId invariant, String template, Object... values) {
        if (!holds) {
            throw new Breach(invariant, Strings.lenientFormat(template, values));
        }
    }
}
