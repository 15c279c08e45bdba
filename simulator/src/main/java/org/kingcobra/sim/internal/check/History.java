package org.kingcobra.sim.internal.check;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.SimEvent.Executed;
import org.kingcobra.sim.check.SimEvent.Signed;

/** What correct replicas have executed: for each sequence what the first of them made of it. */
final class History {
    private final TreeMap<Long, Executed> bySequence = new TreeMap<>();
    private long replayed;

    /** Takes an execution; the one that was first at its sequence, if it was not this. */
    Optional<Executed> add(Executed event) {
        return Optional.ofNullable(bySequence.putIfAbsent(event.sequence(), event));
    }

    /** The executions that follow without a gap on those handed out before; each is handed out once. */
    List<Executed> takeNext() {
        List<Executed> next = new ArrayList<>();
        for (Executed event = bySequence.get(replayed + 1); event != null; event = bySequence.get(replayed + 1)) {
            next.add(event);
            replayed++;
        }
        return next;
    }

    /** The last that was handed out. */
    long replayed() {
        return replayed;
    }

    Optional<Digest> chainHead(long sequence) {
        return Optional.ofNullable(bySequence.get(sequence)).map(Executed::chainHead);
    }

    Optional<Executed> at(long sequence) {
        return Optional.ofNullable(bySequence.get(sequence));
    }

    /** All envelopes that their clients have signed. What is none of these was signed by nobody. */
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
