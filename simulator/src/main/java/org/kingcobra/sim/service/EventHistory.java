package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.kingcobra.bft.schema.RecordCodec;

/** The events that the oracle's services have published, for {@link ServiceView#events}. */
final class EventHistory {
    private record Event(int position, ByteString payload) {}

    private final SetMultimap<String, String> declared;
    private final ListMultimap<String, Event> byName =
            MultimapBuilder.linkedHashKeys().arrayListValues().build();
    /** A check may ask after every command, so an event is decoded only once. */
    private final Map<Class<?>, List<Object>> decoded = new LinkedHashMap<>();

    private final NavigableMap<Long, Integer> sizeAfterBatch = new TreeMap<>();

    /** @param declared as {@link RecordText#eventLayouts} */
    EventHistory(SetMultimap<String, String> declared) {
        this.declared = declared;
        sizeAfterBatch.put(0L, 0);
    }

    void add(long sequence, String topic, ByteString payload) {
        byName.put(Splitter.on('/').split(topic).iterator().next(), new Event(size(), payload));
        sizeAfterBatch.put(sequence, size());
    }

    int size() {
        return byName.size();
    }

    int sizeAfter(long sequence) {
        return sizeAfterBatch.floorEntry(sequence).getValue();
    }

    /** The events of a type among the first {@code count} events of all types. */
    @SuppressWarnings("unchecked") // The codec of that type has decoded them.
    <E> List<E> first(int count, Class<E> type) {
        List<Event> events = byName.get(declaredName(type));
        List<Object> values = decoded.computeIfAbsent(type, _ -> new ArrayList<>());
        int end = events.size();
        while (end > 0 && events.get(end - 1).position >= count) {
            end--;
        }
        while (values.size() < end) {
            values.add(RecordCodec.of(type).readBack(events.get(values.size()).payload));
        }
        return (List<E>) Collections.unmodifiableList(new ArrayList<>(values.subList(0, end)));
    }

    String declaredName(Class<?> type) {
        String name = RecordCodec.of(type).name();
        checkArgument(
                declared.containsKey(name),
                "no service of this test publishes %s: expected one of %s",
                type.getSimpleName(),
                declared.keySet());
        checkArgument(
                declared.get(name).size() == 1,
                "several event classes have the name %s, so their events cannot be told apart: rename one",
                name);
        return name;
    }
}
