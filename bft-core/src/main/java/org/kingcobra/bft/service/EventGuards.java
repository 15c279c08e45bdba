package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.typed.ReadEvents;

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
        String subject = ReadEvents.subjectOf(topic);
        return guardOf(topic)
                .map(guard -> state.readOnly(() -> guard.test(subject, reader)))
                .orElse(true);
    }

    /**
     * Selects the topics that a query asks for. Among all subjects, a guard that refuses with a reason of its service hides
     * only that subject. Any other failure ends the read, so a follower never skips an event that it may see.
     */
    Predicate<String> filter(Requester reader, ReadEvents query) {
        Set<String> named = new TreeSet<>(query.topics());
        return topic -> {
            try {
                return named.contains(topic)
                        || (named.contains(ReadEvents.allSubjectsOf(ReadEvents.nameOf(topic)))
                                && mayRead(reader, topic));
            } catch (RefusedException e) {
                if (!e.is(CoreStatus.REFUSED) && !e.is(CoreStatus.NOT_A_READER)) {
                    throw e;
                }
                return false;
            }
        };
    }

    private Optional<BiPredicate<String, Requester>> guardOf(String topic) {
        return Optional.ofNullable(guards.get(ReadEvents.nameOf(topic)))
                .map(versions -> versions.floorEntry(state.version()))
                .map(Map.Entry::getValue);
    }
}
