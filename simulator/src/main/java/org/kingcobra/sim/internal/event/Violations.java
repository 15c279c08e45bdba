package org.kingcobra.sim.internal.event;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;

/** Collects the violations of a run. It keeps the first few of each invariant. */
public final class Violations {
    /** The most violations that are kept for one invariant. Later ones mostly follow from the first. */
    public static final int EACH_MAX = 3;

    private final List<Violation> violations = new ArrayList<>();
    private final TreeMap<InvariantId, Integer> counts = new TreeMap<>();

    /** Counts a violation, and keeps it unless its invariant has {@link #EACH_MAX} already. */
    public void add(Violation violation) {
        if (counts.merge(violation.invariant(), 1, Integer::sum) <= EACH_MAX) {
            violations.add(violation);
        }
    }

    /** Adds a violation at the time, the replica and the sequence of an event. */
    public void add(InvariantId invariant, SimEvent.AtReplica event, String what) {
        add(new Violation(invariant, event.atMicros(), event.replicaId(), event.sequence(), what));
    }

    /** Whether an invariant was violated. */
    public boolean has(InvariantId invariant) {
        return counts.containsKey(invariant);
    }

    /** The kept violations, the earliest first. */
    public List<Violation> list() {
        return violations.stream()
                .sorted(Comparator.comparingLong(Violation::atMicros))
                .toList();
    }
}
