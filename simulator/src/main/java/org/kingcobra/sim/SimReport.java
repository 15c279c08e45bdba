package org.kingcobra.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.Behaviour;
import org.kingcobra.sim.fault.FaultKind;

/**
 * What a run came to.
 *
 * @param violations the earliest first
 * @param trace equal for equal scenarios, on every machine
 * @param faults how many of each kind have begun
 * @param behaviours how often each took effect
 */
public record SimReport(
        Scenario scenario,
        List<Violation> violations,
        Digest trace,
        Marks marks,
        SortedMap<FaultKind, Long> faults,
        SortedMap<Behaviour, Long> behaviours,
        long virtualMicros,
        long events) {
    public SimReport {
        violations = ImmutableList.sortedCopyOf(Comparator.comparingLong(Violation::atMicros), violations);
        faults = ImmutableSortedMap.copyOfSorted(faults);
        behaviours = ImmutableSortedMap.copyOfSorted(behaviours);
    }

    /** The same, with one violation more. */
    public SimReport with(Violation found) {
        List<Violation> all =
                ImmutableList.<Violation>builder().addAll(violations).add(found).build();
        return new SimReport(scenario, all, trace, marks, faults, behaviours, virtualMicros, events);
    }

    public boolean isClean() {
        return violations.isEmpty();
    }
}
