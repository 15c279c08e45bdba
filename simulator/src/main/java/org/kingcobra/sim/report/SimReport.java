package org.kingcobra.sim.report;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.scenario.Scenario;

/**
 * The outcome of a run.
 *
 * @param violations the earliest first; at equal times, those with details first. A run ends at most a million events after
 *     its first violation
 * @param trace the hash of the run, which is equal for equal scenarios on every machine
 * @param faults how many faults of each kind have begun
 * @param behaviors how often each Byzantine behavior took effect
 * @param virtualMicros the length of the run in virtual time
 * @param events the number of scheduled actions that have run
 */
public record SimReport(
        Scenario scenario,
        List<Violation> violations,
        Digest trace,
        Marks marks,
        SortedMap<FaultKind, Long> faults,
        SortedMap<Behavior, Long> behaviors,
        long virtualMicros,
        long events) {
    public SimReport {
        violations = ImmutableList.sortedCopyOf(
                Comparator.comparingLong(Violation::atMicros)
                        .thenComparing(found -> found.details().isEmpty()),
                violations);
        faults = ImmutableSortedMap.copyOfSorted(faults);
        behaviors = ImmutableSortedMap.copyOfSorted(behaviors);
    }

    /** The same report with one more violation. */
    public SimReport with(Violation found) {
        List<Violation> all =
                ImmutableList.<Violation>builder().addAll(violations).add(found).build();
        return new SimReport(scenario, all, trace, marks, faults, behaviors, virtualMicros, events);
    }

    /** Whether the run has violated no invariant. */
    public boolean isClean() {
        return violations.isEmpty();
    }

    /** How often each {@link Mark} was reached, and which refusals have fired. It is not thread-safe. */
    public static final class Marks {
        private final EnumMap<Mark, Long> counts = new EnumMap<>(Mark.class);
        private final SortedSet<String> refusals = new TreeSet<>();

        /** Adds 1 to the count of a mark. */
        public void reach(Mark mark) {
            reach(mark, 1);
        }

        /** Adds to the count of a mark. A count of 0 leaves it unreached. */
        public void reach(Mark mark, long times) {
            if (times > 0) {
                counts.merge(mark, times, Math::addExact);
            }
        }

        public void addAll(Marks others) {
            others.counts.forEach(this::reach);
            refusals.addAll(others.refusals);
        }

        /** Notes that the group has refused an operation for the reason of this name. */
        public void refuse(String name) {
            refusals.add(name);
        }

        /** The names of the statuses with which the group has refused an operation, and of the core's finer reasons. */
        public SortedSet<String> refusals() {
            return ImmutableSortedSet.copyOfSorted(refusals);
        }

        public boolean has(Mark mark) {
            return counts.containsKey(mark);
        }

        public long count(Mark mark) {
            return counts.getOrDefault(mark, 0L);
        }

        /** The counts of the marks that were reached. */
        public Map<Mark, Long> counts() {
            return new EnumMap<>(counts);
        }

        @Override
        public String toString() {
            return counts.toString();
        }
    }
}
