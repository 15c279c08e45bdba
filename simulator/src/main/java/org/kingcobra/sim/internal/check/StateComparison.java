package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.DETERMINISM;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.Violations;

/**
 * Checks {@code agreement} with the bytes that differ. It compares the whole states of correct replicas at equal
 * sequences. That takes time in proportion to the state, so only tests of one service use it, and only for some
 * batches.
 */
public final class StateComparison implements Check {
    private record First(int replicaId, StateImage state) {}

    private final int everySequences;
    private final Violations findings;
    private final TreeMap<Long, First> states = new TreeMap<>();

    /** @param everySequences the distance between two compared sequences */
    public StateComparison(int everySequences, Violations findings) {
        this.everySequences = everySequences;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Executed executed) {
            onExecuted(executed);
        }
    }

    private void onExecuted(Executed event) {
        if (event.sequence() % everySequences != 0) {
            return;
        }
        StateImage state = event.executor().snapshot();
        First first = states.putIfAbsent(event.sequence(), new First(event.replicaId(), state));
        if (first != null && !first.state().equals(state)) {
            between(first.state(), state)
                    .ifPresent(difference -> findings.add(
                            AGREEMENT,
                            event,
                            "replica " + first.replicaId() + " and replica " + event.replicaId()
                                    + " have different states after equal batches: " + difference));
        }
    }

    /** Describes the first difference in the first collection that differs. */
    static Optional<String> between(StateImage one, StateImage other) {
        SortedMap<String, List<Page>> others = other.byCollection();
        for (Map.Entry<String, List<Page>> collection : one.byCollection().entrySet()) {
            List<Page> second = others.getOrDefault(collection.getKey(), List.of());
            if (!collection.getValue().equals(second)) {
                return Optional.of("in " + collection.getKey() + " "
                        + Bytes.firstDifference(bytes(collection.getValue()), bytes(second)));
            }
        }
        return Optional.empty();
    }

    private static ByteString bytes(List<Page> pages) {
        return ByteString.copyFrom(pages.stream().map(Page::bytes).toList());
    }

    /** Describes the first difference between two byte strings, for a report. */
    public static final class Bytes {
        private static final int SHOWN_BYTES = 40;
        /** The number of equal bytes that are shown before the first difference, if the text must be cut. */
        private static final int ALIKE_BYTES = 8;

        private Bytes() {}

        /** The index of the first difference, and an excerpt of both strings. */
        public static String firstDifference(ByteString one, ByteString other) {
            int at = Arrays.mismatch(one.toByteArray(), other.toByteArray());
            return "byte " + at + " is the first that differs, in " + shown(one, other) + " and " + shown(other, one);
        }

        /** The excerpt of the first string that differs from the second. */
        static String shown(ByteString bytes, ByteString others) {
            int from = firstShown(Arrays.mismatch(bytes.toByteArray(), others.toByteArray()));
            int to = Math.min(bytes.size(), from + SHOWN_BYTES);
            return (from > 0 ? "'..." : "'")
                    + TextFormat.escapeBytes(bytes.substring(from, to))
                    + (to < bytes.size() ? "...'" : "'");
        }

        private static int firstShown(int firstDifferent) {
            return firstDifferent < SHOWN_BYTES - ALIKE_BYTES ? 0 : firstDifferent - ALIKE_BYTES;
        }
    }

    /** Checks {@code determinism}: equal seeds, equal traces. */
    public static final class Determinism {
        private Determinism() {}

        /** Compares the traces of two runs of one scenario. */
        public static Optional<Violation> compare(Digest first, Digest second) {
            return first.equals(second)
                    ? Optional.empty()
                    : Optional.of(new Violation(
                            DETERMINISM,
                            0,
                            Violation.NOWHERE,
                            0,
                            "one scenario was run twice, with the traces " + first.abbreviated() + " and "
                                    + second.abbreviated()));
        }
    }
}
