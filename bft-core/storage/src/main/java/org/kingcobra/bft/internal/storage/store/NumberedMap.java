package org.kingcobra.bft.internal.storage.store;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.MalformedStateException;

/** A {@link RunMap} with numbers as keys, for the library's own logs. */
public final class NumberedMap<V> {
    private final RunMap map;
    private final Codec<V> values;

    public NumberedMap(StateSpace space, String name, Codec<V> values) {
        this.map = RunMap.in(space, name);
        this.values = values;
    }

    public Optional<V> get(long number) {
        return Optional.ofNullable(map.get(SortKey.of(number))).map(this::decode);
    }

    public void put(long number, V value) {
        SortKey key = SortKey.of(number);
        map.write(key, map.get(key), values.encode(value));
    }

    /** The entry with the lowest number from {@code from} to before {@code until}. */
    public Optional<Map.Entry<Long, V>> firstIn(long from, long until) {
        return endIn(from, until, /* isReversed= */ false);
    }

    /** The entry with the highest number from {@code from} to before {@code until}. */
    public Optional<Map.Entry<Long, V>> lastIn(long from, long until) {
        return endIn(from, until, /* isReversed= */ true);
    }

    private Optional<Map.Entry<Long, V>> endIn(long from, long until, boolean isReversed) {
        KeyBounds range = new KeyBounds(SortKey.of(from), SortKey.of(until));
        Iterator<Map.Entry<SortKey, ByteString>> entries = map.entries(range, isReversed);
        return entries.hasNext() ? Optional.of(decoded(entries.next())) : Optional.empty();
    }

    /** Removes the entry with this number, which must exist. */
    public void remove(long number) {
        SortKey key = SortKey.of(number);
        map.write(key, requireNonNull(map.get(key)), null);
    }

    private Map.Entry<Long, V> decoded(Map.Entry<SortKey, ByteString> entry) {
        return Map.entry(entry.getKey().toLong(), decode(entry.getValue()));
    }

    private V decode(ByteString bytes) {
        try {
            return values.decode(bytes);
        } catch (MalformedStateException e) {
            throw new IllegalStateException("expected a value that this map has written", e);
        }
    }
}
