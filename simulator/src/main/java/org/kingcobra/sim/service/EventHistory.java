package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.schema.RecordCodec;

/** The events that the oracle's services have published, for {@link ServiceView#events}. */
final class EventHistory {
    /** A check may ask after every command, so an event is decoded only once. */
    private static final class Event {
        private final int position;
        private final ByteString payload;
        private @Nullable Object value;

        Event(int position, ByteString payload) {
            this.position = position;
            this.payload = payload;
        }

        <E> E as(Class<E> type) {
            if (!type.isInstance(value)) {
                value = RecordCodec.of(type).readBack(payload);
            }
            return type.cast(value);
        }
    }

    private final SetMultimap<String, String> declared;
    private final ListMultimap<String, Event> byName = LinkedListMultimap.create();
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
    <E> List<E> first(int count, Class<E> type) {
        return byName.get(declaredName(type)).stream()
                .takeWhile(event -> event.position < count)
                .map(event -> event.as(type))
                .toList();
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
