package org.kingcobra.arbiter;

import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.kingcobra.arbiter.ArbiterContext.Turn;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Leases;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;

/**
 * What the arbiters remember of people: for a limited time, and of a limited number. Where that is reached, what concerns people with least at
 * stake is forgotten first: they lose nothing by beginning anew under another key, and gain nothing by it.
 */
final class Remembered<K extends Comparable<K>, V> {
    private final ReplicatedMap<K, V> values;
    private final Leases<K> places;

    Remembered(StateSpace state, String name, Codec<K> keys, Codec<V> codec, Span span) {
        values = state.map(name, keys, codec);
        places = new Leases<>(state, name, keys, new Leases.Terms(span.most, span.most, span.micros, 0));
    }

    /** How much is remembered, and for how long. */
    record Span(int most, long micros) {}

    Optional<V> get(K key) {
        return values.get(key);
    }

    V getOrDefault(K key, V otherwise) {
        return values.getOrDefault(key, otherwise);
    }

    NavigableMap<K, V> view() {
        return values.view();
    }

    /** Whether anything is remembered of somebody. */
    boolean concerns(ClientId somebody) {
        return places.placesOf(somebody) > 0;
    }

    /**
     * Remembers something from now on.
     *
     * @param forgotten is told what is forgotten for it, once it is
     */
    void put(K key, V value, ClientId about, Turn turn, BiConsumer<K, V> forgotten) {
        if (places.owner(key).isPresent()) {
            places.close(key);
        } else {
            places.surplus(turn.context()::stake).forEach(weakest -> forget(weakest, forgotten));
        }
        places.open(key, about, turn.nowMicros(), turn.context()::stake);
        values.put(key, value);
    }

    void remove(K key) {
        places.close(key);
        values.remove(key);
    }

    /** Forgets some of what was remembered long enough. */
    void forgetOld(Turn turn, int most, BiConsumer<K, V> forgotten) {
        places.lapsed(turn.nowMicros(), most).forEach(old -> forget(old, forgotten));
    }

    private void forget(K key, BiConsumer<K, V> forgotten) {
        V value = values.get(key).orElseThrow();
        remove(key);
        forgotten.accept(key, value);
    }
}
