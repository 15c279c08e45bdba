package org.kingcobra.bft.service;

import java.util.LinkedHashMap;
import java.util.Map;
import org.kingcobra.bft.internal.store.SortKey;

/**
 * The last few large values of one map, so that a value that every command reads is decoded once. An entry counts only if it has
 * the stored bytes, so neither an undo nor a restore concerns this cache. It saves time, and never changes the counted work.
 */
final class DecodedValues<V> {
    /** A smaller value is decoded about as fast as it is found here. */
    private static final int STEPS_MIN = 32;

    /** A step of decoding makes about 20 bytes of objects. */
    private static final int STEPS_MAX = 1 << 15;

    private final Map<SortKey, StoredValue<V>> byKey = new LinkedHashMap<>();
    private long steps;

    /** A value with the same bytes, which may be decoded already. */
    StoredValue<V> known(SortKey key, StoredValue<V> stored) {
        if (stored.readSteps() < STEPS_MIN || stored.readSteps() > STEPS_MAX) {
            return stored;
        }
        StoredValue<V> earlier = byKey.get(key);
        if (earlier != null && earlier.bytes().equals(stored.bytes())) {
            return earlier;
        }
        steps += stored.readSteps() + (earlier == null ? MapRange.stepsToRead(key) : -earlier.readSteps());
        byKey.put(key, stored);
        var oldestFirst = byKey.entrySet().iterator();
        while (steps > STEPS_MAX && oldestFirst.hasNext()) {
            var oldest = oldestFirst.next();
            steps -= oldest.getValue().readSteps() + MapRange.stepsToRead(oldest.getKey());
            oldestFirst.remove();
        }
        return stored;
    }
}
