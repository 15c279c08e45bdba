package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.kingcobra.bft.Requester;

/** The rules by which one typed service chooses the readers of its events. */
final class EventGuards {
    private final ServiceState state;

    /** By the event's name, then by the first version that has the guard. */
    private final Map<String, NavigableMap<Integer, BiPredicate<String, Requester>>> guards = new TreeMap<>();

    EventGuards(ServiceState state) {
        this.state = state;
    }

    void add(Declaration event, BiPredicate<String, Requester> guard) {
        checkArgument(
                guards.computeIfAbsent(event.name(), unused -> new TreeMap<>()).put(event.since(), guard) == null,
                "%s has two guards in version %s",
                event.name(),
                event.since());
        state.settings().set("guard of " + event.name(), event.since(), true);
    }

    boolean isGuarded(String topic) {
        return !guards.isEmpty() && guardOf(topic).isPresent();
    }

    boolean mayRead(Requester reader, String topic) {
        String subject = topic.contains("/") ? topic.substring(topic.indexOf('/') + 1) : "";
        return guardOf(topic)
                .map(guard -> state.readOnly(() -> guard.test(subject, reader)))
                .orElse(true);
    }

    private Optional<BiPredicate<String, Requester>> guardOf(String topic) {
        return Optional.ofNullable(guards.get(topic.split("/", 2)[0]))
                .map(versions -> versions.floorEntry(state.version()))
                .map(Map.Entry::getValue);
    }
}
