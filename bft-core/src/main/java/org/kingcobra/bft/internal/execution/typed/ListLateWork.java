package org.kingcobra.bft.internal.execution.typed;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.schema.Namespace;

/**
 * The query for the heads of queues that are overdue, or whose handler has failed.
 *
 * <p>The answer of a healthy group is empty, so replicas at different batches still agree on it.
 */
@Namespace("kingcobra")
public record ListLateWork() implements Query<ListLateWork.Listing> {
    /** A shorter backlog is normal when many timers are due at once. */
    private static final Duration TOLERATED = Duration.ofSeconds(10);

    /** The oldest work comes first. */
    public record Listing(List<LateWork> all) {}

    /** A {@link QueueHead}, with the agreed time since it was due. That is zero if the work is not overdue. */
    public record LateWork(String owner, String work, Duration overdue, int failures) {}

    public static Listing answer(Stream<QueueHead> heads, long nowMicros) {
        return new Listing(heads.sorted(Comparator.comparingLong(QueueHead::dueMicros))
                .map(head -> new LateWork(head.owner(), head.work(), overdue(head, nowMicros), head.failures()))
                .filter(late -> late.failures > 0 || !late.overdue.isZero())
                .toList());
    }

    /** Work that is due at once, such as applying new zone rules, has the first microsecond as its time, and so has no age. */
    private static Duration overdue(QueueHead head, long nowMicros) {
        Duration age = Duration.of(nowMicros - head.dueMicros(), ChronoUnit.MICROS);
        return head.dueMicros() > 1 && age.compareTo(TOLERATED) > 0 ? age : Duration.ZERO;
    }
}
