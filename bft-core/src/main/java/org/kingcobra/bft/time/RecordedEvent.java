package org.kingcobra.bft.time;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.kingcobra.bft.time.CausalGraph.Edge;

/**
 * An event as a group recorded it.
 *
 * @param causes its direct causes, including the previous event of its process
 * @param sequence the batch that ordered it
 * @param agreedTimeMicros the group's agreed time then
 */
public record RecordedEvent(
        NetEvent event, List<EventId> causes, EventStamp stamp, long sequence, long agreedTimeMicros) {
    public RecordedEvent {
        causes = List.copyOf(causes);
    }

    public EventId id() {
        return stamp.id();
    }

    /**
     * The graph of some events of one net, for analysis or {@link EventNetText}. It has stamps of its own, and no edges to other events.
     * If two events share a name, every name gets the suffix {@code @process.number}.
     */
    public static CausalGraph graph(List<RecordedEvent> recorded) {
        boolean isUnique =
                recorded.stream().map(one -> one.event.name()).distinct().count() == recorded.size();
        Map<EventId, String> names = new LinkedHashMap<>();
        recorded.forEach(one -> names.put(one.id(), one.event.name() + (isUnique ? "" : "@" + one.id())));
        List<NetEvent> events = new ArrayList<>();
        List<Edge> edges = new ArrayList<>();
        for (RecordedEvent one : recorded) {
            String name = requireNonNull(names.get(one.id()));
            events.add(new NetEvent(name, one.event.partakers(), one.event.interactions()));
            one.causes.stream()
                    .filter(names::containsKey)
                    .forEach(cause -> edges.add(new Edge(requireNonNull(names.get(cause)), name)));
        }
        return CausalGraph.of(events, edges);
    }
}
