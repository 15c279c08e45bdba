package org.kingcobra.sim.check;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.StateImage;

/**
 * I1 with the bytes that differ: the whole states of correct replicas at equal sequences. That takes time in proportion to the state, so
 * it is for tests of one service, and looks at one batch of a few.
 */
public final class StateComparison implements Check {
    private record First(int seat, StateImage state) {}

    private final int everySequences;
    private final Violations findings;
    private final TreeMap<Long, First> states = new TreeMap<>();

    /** @param everySequences at how many sequences one is compared */
    public StateComparison(int everySequences, Violations findings) {
        this.everySequences = everySequences;
        this.findings = findings;
    }

    @Override
    public void executed(Executed event) {
        if (event.sequence() % everySequences != 0) {
            return;
        }
        StateImage state = event.host().snapshot();
        First first = states.putIfAbsent(event.sequence(), new First(event.seat(), state));
        if (first != null && !first.state().equals(state)) {
            between(first.state(), state)
                    .ifPresent(difference -> findings.add(new Violation(
                            "I1",
                            event.atMicros(),
                            event.seat(),
                            event.sequence(),
                            "replica " + first.seat() + " and replica " + event.seat()
                                    + " have different states after equal batches: " + difference)));
        }
    }

    /** Where the first collection that differs does so first. */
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
}
