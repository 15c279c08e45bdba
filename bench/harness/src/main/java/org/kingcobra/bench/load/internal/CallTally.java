package org.kingcobra.bench.load.internal;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bench.load.internal.Tally.Ending;

/** The calls that began during one step, by the type of their request. It has no clock, and is thread-safe. */
public final class CallTally {
    /** The calls of one type, and their refusals by status. */
    public record OfType(Tally tally, SortedMap<String, Long> refusals) {}

    /** A call in flight. */
    public final class Pending {
        private final String request;
        private final long startNanos;

        private Pending(String request, long startNanos) {
            this.request = request;
            this.startNanos = startNanos;
        }

        /** Has no effect after {@link #close}. Only a refusal has a status. */
        public void end(Ending ending, String status, long nowNanos) {
            synchronized (CallTally.this) {
                if (inFlight.remove(this)) {
                    count(this, ending, status, nowNanos);
                }
            }
        }
    }

    private final Map<String, OfType> byRequest = new TreeMap<>();
    private final Set<Pending> inFlight = new LinkedHashSet<>();
    private boolean isClosed;

    public synchronized Pending begin(String request, long nowNanos) {
        Pending call = new Pending(request, nowNanos);
        if (!isClosed) {
            inFlight.add(call);
        }
        return call;
    }

    private void count(Pending call, Ending ending, String status, long nowNanos) {
        OfType type = byRequest.computeIfAbsent(call.request, _ -> new OfType(new Tally(), new TreeMap<>()));
        type.tally().add(ending, Math.max(0, nowNanos - call.startNanos));
        if (ending == Ending.REFUSED) {
            type.refusals().merge(status, 1L, Long::sum);
        }
    }

    /** Ends the step. Each call in flight counts with the time that it has waited so far. */
    public synchronized Map<String, OfType> close(long nowNanos) {
        isClosed = true;
        inFlight.forEach(call -> count(call, Ending.UNFINISHED, "", nowNanos));
        inFlight.clear();
        return byRequest;
    }
}
