package org.kingcobra.bft.time;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedMap;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The logical time of an event: its Lamport clock (Lamport, CACM 1978) and its vector clock (Fidge 1988; Mattern 1989).
 * Two stamps of one net or graph decide offline whether one event happened before the other.
 *
 * @param process the sequence of events that this one belongs to, from 0
 * @param lamport the number of events on the longest causal path that ends here, from 1
 * @param frontier the vector clock: the newest event of each process that is this one or happened before it, by process
 */
public record EventStamp(int process, long lamport, List<EventId> frontier) {
    /** Lamport's total order, which puts every cause before its effects: by Lamport clock, then by process. */
    public static final Comparator<EventStamp> TOTAL_ORDER =
            Comparator.comparingLong(EventStamp::lamport).thenComparingInt(EventStamp::process);

    private static final Comparator<EventId> BY_PROCESS = Comparator.comparingInt(EventId::process);

    /** The causal relation of one event to another. */
    public enum Relation {
        BEFORE,
        AFTER,
        CONCURRENT,
        SAME
    }

    /**
     * Checks the clocks.
     *
     * @throws IllegalArgumentException if the frontier does not ascend by process, or the clocks do not count the event
     *     itself
     */
    public EventStamp {
        frontier = List.copyOf(frontier);
        checkArgument(Comparators.isInStrictOrder(frontier, BY_PROCESS), "expected each process once, in order");
        checkArgument(lamport >= 1 && count(frontier, process) > 0, "expected clocks that count the event itself");
    }

    /** The stamp of a new event. The process's previous event must be among the causes or have happened before one. */
    static EventStamp after(List<EventStamp> causes, int process) {
        SortedMap<Integer, Long> vector = new TreeMap<>();
        long lamport = 0;
        for (EventStamp cause : causes) {
            lamport = Math.max(lamport, cause.lamport);
            cause.frontier.forEach(seen -> vector.merge(seen.process(), seen.number(), Math::max));
        }
        vector.merge(process, 1L, Long::sum);
        return new EventStamp(
                process,
                lamport + 1,
                vector.entrySet().stream()
                        .map(seen -> new EventId(seen.getKey(), seen.getValue()))
                        .toList());
    }

    /** The id of the stamped event. */
    public EventId id() {
        return new EventId(process, count(process));
    }

    /** One component of the vector clock. */
    public long count(int ofProcess) {
        return count(frontier, ofProcess);
    }

    private static long count(List<EventId> frontier, int process) {
        int index = process < 0 ? -1 : Collections.binarySearch(frontier, new EventId(process, 1), BY_PROCESS);
        return index < 0 ? 0 : frontier.get(index).number();
    }

    /** For each process, how many of its events are this one or happened before it. Zeros are left out. */
    public SortedMap<Integer, Long> vector() {
        return frontier.stream()
                .collect(ImmutableSortedMap.toImmutableSortedMap(
                        Comparator.naturalOrder(), EventId::process, EventId::number));
    }

    /** Whether a causal path leads from this event to the other. No event happened before itself. */
    public boolean happenedBefore(EventStamp other) {
        return lamport < other.lamport && count(process) <= other.count(process);
    }

    /** The relation of this event to another one of the same net or graph. */
    public Relation relationTo(EventStamp other) {
        if (id().equals(other.id())) {
            return Relation.SAME;
        }
        if (happenedBefore(other)) {
            return Relation.BEFORE;
        }
        return other.happenedBefore(this) ? Relation.AFTER : Relation.CONCURRENT;
    }
}
