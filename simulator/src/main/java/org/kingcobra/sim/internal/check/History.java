package org.kingcobra.sim.internal.check;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Signed;

/** The history of the correct replicas: for each sequence, the first execution by any of them. */
final class History {
    private final TreeMap<Long, Executed> bySequence = new TreeMap<>();
    private long replayed;

    /** Adds an execution. Returns the earlier one at its sequence, if there is one. */
    Optional<Executed> add(Executed event) {
        return Optional.ofNullable(bySequence.putIfAbsent(event.sequence(), event));
    }

    /** The executions that follow the earlier results of this method without a gap. Each is returned once. */
    List<Executed> takeNext() {
        List<Executed> next = new ArrayList<>();
        for (Executed event = bySequence.get(replayed + 1); event != null; event = bySequence.get(replayed + 1)) {
            next.add(event);
            replayed++;
        }
        return next;
    }

    /** The last sequence that {@link #takeNext} has returned. */
    long replayed() {
        return replayed;
    }

    Optional<Digest> chainHead(long sequence) {
        return Optional.ofNullable(bySequence.get(sequence)).map(Executed::chainHead);
    }

    /** All envelopes that their clients have signed. Any other envelope is forged. */
    static final class SignedEnvelopes {
        private final Map<ByteString, Signed> byBytes = new HashMap<>(); // never iterated

        void add(Signed event) {
            byBytes.putIfAbsent(event.envelope().bytes(), event);
        }

        Optional<Signed> find(ByteString envelope) {
            return Optional.ofNullable(byBytes.get(envelope));
        }
    }
}
