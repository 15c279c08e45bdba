package org.kingcobra.mac.internal.ledger;

import java.util.Arrays;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.ClientId;

/**
 * Maps public keys to numbers. A cache serves most look-ups. Keys that were chosen to collide cost a search in a tree.
 */
public final class KeyNumbers {
    private static final int SLOTS_A_KEY = 16;
    private static final int SLOTS_MAX = 1 << 16;

    private record Numbered(ClientId id, int number) {}

    private final TreeMap<ClientId, Numbered> all = new TreeMap<>();
    private @Nullable Numbered[] cache = new @Nullable Numbered[SLOTS_A_KEY];

    /** The key's number; 0 if it has none. */
    public int get(ClientId id) {
        int slot = slot(id);
        Numbered found = cache[slot];
        if (found == null || !found.id().key().equals(id.key())) {
            found = all.get(id);
            cache[slot] = found;
        }
        return found == null ? 0 : found.number();
    }

    /** Gives a new key the next number, counted from 1. */
    public int add(ClientId id) {
        all.put(id, new Numbered(id, all.size() + 1));
        if (cache.length < SLOTS_MAX && cache.length < all.size() * SLOTS_A_KEY) {
            cache = new @Nullable Numbered[4 * cache.length];
        }
        return all.size();
    }

    /** Undoes the last {@link #add}. */
    void removeLast(ClientId id) {
        all.remove(id);
        cache[slot(id)] = null;
    }

    void clear() {
        all.clear();
        Arrays.fill(cache, null);
    }

    private int slot(ClientId id) {
        return (id.key().byteAt(0) << Byte.SIZE ^ id.key().byteAt(1)) & (cache.length - 1);
    }
}
