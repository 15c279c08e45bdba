package org.kingcobra.bft.internal.execution.typed;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.store.SortKey;

/**
 * The entries that the maps of one replica have last read or written in this batch, so that equal bytes are not decoded again.
 * It only offers a guess. The caller compares the stored bytes, so neither an undo nor a collision can give a wrong value.
 */
public final class RecentEntries {
    private static final int SLOTS = 512;

    private final @Nullable Object[] slots = new @Nullable Object[SLOTS];

    private RecentEntries() {}

    /** The one instance for all collections that share a journal. */
    public static RecentEntries of(Journal journal) {
        return journal.shared(RecentEntries.class, _ -> new RecentEntries());
    }

    public @Nullable Object guess(String map, SortKey key) {
        return slots[slotOf(map, key)];
    }

    public void remember(String map, SortKey key, Object entry) {
        slots[slotOf(map, key)] = entry;
    }

    private static int slotOf(String map, SortKey key) {
        return (map.hashCode() + key.hashOfEnds()) & (SLOTS - 1);
    }

    /** Ends a batch. A written value may refer to a slice of that batch, which must not stay in memory. */
    public void clear() {
        Arrays.fill(slots, null);
    }
}
