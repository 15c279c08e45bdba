package org.kingcobra.sim.internal.kernel;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.PriorityQueue;

/**
 * Virtual time and its scheduled events. Events run in order of time, and at equal times in order of scheduling. It is
 * not thread-safe.
 */
public final class EventQueue {
    private record Event(long atMicros, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atMicros != other.atMicros
                    ? Long.compare(atMicros, other.atMicros)
                    : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowMicros;
    private long asked;
    private long ran;
    private long ranMax = Long.MAX_VALUE;

    public long nowMicros() {
        return nowMicros;
    }

    /** How many events have happened. */
    public long ran() {
        return ran;
    }

    /** Lets at most this many more events happen. After them, time still advances, but no event runs. */
    public void endWithin(long eventCount) {
        ranMax = Math.min(ranMax, Math.addExact(ran, eventCount));
    }

    /** Whether the limit of {@link #endWithin} is reached. */
    public boolean hasEnded() {
        return ran == ranMax;
    }

    public void after(long delayMicros, Runnable action) {
        checkArgument(delayMicros >= 0, "expected a delay of at least 0 us, got %s", delayMicros);
        events.add(new Event(Math.addExact(nowMicros, delayMicros), asked++, action));
    }

    /** Runs the next event if it is due by this time. Otherwise it advances to this time and returns false. */
    public boolean runNext(long untilMicros) {
        Event next = events.peek();
        if (hasEnded() || next == null || next.atMicros() > untilMicros) {
            nowMicros = Math.max(nowMicros, untilMicros);
            return false;
        }
        nowMicros = next.atMicros();
        events.remove();
        ran++;
        next.action().run();
        return true;
    }
}
