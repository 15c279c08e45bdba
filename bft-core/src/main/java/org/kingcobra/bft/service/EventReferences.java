package org.kingcobra.bft.service;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.request.ReadEvents.Event;
import org.kingcobra.bft.internal.request.ReadEvents.Outcome;
import org.kingcobra.bft.internal.request.ReadEvents.Page;
import org.kingcobra.bft.schema.RecordCodec;

/** The events of one service that are retained without the contents that its maps hold. See {@link Definition#retainByReference}. */
final class EventReferences {
    /** As in the {@link EventLog}, only a page with a single event is larger. */
    private static final int PAGE_BYTES = 16_000;

    private static final int HEADER_BYTES = 64;

    record Rule<E>(
            RecordCodec<E> codec, int since, UnaryOperator<E> shorten, BiFunction<String, E, Optional<E>> restore) {
        ByteString shortened(ByteString body, int version) {
            return codec.encodeAnswer(shorten.apply(codec.readBack(body)), version);
        }

        Optional<ByteString> restored(Event event, int version) {
            return restore.apply(ReadEvents.subjectOf(event.topic()), codec.readBack(event.body()))
                    .map(whole -> codec.encodeAnswer(whole, version));
        }
    }

    private final ServiceState state;
    private final Map<String, Rule<?>> rules = new TreeMap<>();

    EventReferences(ServiceState state) {
        this.state = state;
    }

    void add(Rule<?> rule) {
        state.checkDefining();
        state.settings().set("reference in " + rule.codec.name(), rule.since, true);
        rules.put(rule.codec.name(), rule);
    }

    private Optional<Rule<?>> ruleOf(String topic) {
        Rule<?> rule = rules.isEmpty() ? null : rules.get(ReadEvents.nameOf(topic));
        return rule != null && rule.since <= state.version() ? Optional.of(rule) : Optional.empty();
    }

    /** The bytes that the log keeps of an event. */
    ByteString retained(String topic, ByteString body) {
        return ruleOf(topic).map(rule -> rule.shortened(body, state.version())).orElse(body);
    }

    /** The page as its reader gets it. It ends early if the contents make it too large. */
    Page restore(Page page) {
        if (page.events().stream().allMatch(event -> ruleOf(event.topic()).isEmpty())) {
            return page;
        }
        List<Event> events = new ArrayList<>();
        long bytes = 0;
        for (Event event : page.events()) {
            Optional<ByteString> body = ruleOf(event.topic())
                    .map(rule -> rule.restored(event, state.version()))
                    .orElse(Optional.of(event.body()));
            if (body.isPresent()) {
                bytes += HEADER_BYTES + event.topic().length() + body.get().size();
                if (bytes > PAGE_BYTES && !events.isEmpty()) {
                    return new Page(Outcome.MORE, events, events.getLast().position());
                }
                events.add(new Event(event.position(), event.timeMicros(), event.topic(), body.get()));
            }
        }
        return new Page(page.outcome(), events, page.position());
    }
}
