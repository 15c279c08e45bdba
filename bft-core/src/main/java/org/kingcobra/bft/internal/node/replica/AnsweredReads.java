package org.kingcobra.bft.internal.node.replica;

import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.model.ClientInstance;

/**
 * Remembers the most recently answered reads, so that a retransmitted request does not run its query again.
 *
 * <p>Retransmissions are rare, and a hash map would cost every request several cache misses. Each client numbers its
 * requests in ascending order, so a number above all its earlier ones requires no lookup. Any other request scans one
 * array of {@value #CAPACITY} numbers.
 */
final class AnsweredReads {
    /** Each read takes at most 300 bytes. */
    static final int CAPACITY = 4_096;

    private static final int READER_SLOTS = 256;

    /** The state from which a result came. */
    record SentResult(ClientInstance reader, ReadMark mark) {}

    /** The highest number of the readers that share a slot. Sharing only causes needless searches. */
    private final long[] highest = new long[READER_SLOTS];

    /** A ring, which grows up to the capacity. */
    private final List<SentResult> results = new ArrayList<>();

    private long[] numbers = {};
    private int next;

    void add(long number, SentResult result) {
        if (next == results.size()) {
            results.add(result);
            numbers = Longs.ensureCapacity(numbers, results.size(), results.size());
        }
        results.set(next, result);
        numbers[next] = number;
        next = (next + 1) % CAPACITY;
        int slot = slotOf(result.reader());
        highest[slot] = Math.max(highest[slot], number);
    }

    /** The newest result of a read; null if none is remembered. */
    @Nullable
    SentResult find(ClientInstance reader, long number) {
        if (number > highest[slotOf(reader)]) {
            return null;
        }
        SentResult newer = search(reader, number, 0, next);
        return newer != null ? newer : search(reader, number, next, results.size());
    }

    private @Nullable SentResult search(ClientInstance reader, long number, int from, int to) {
        for (int at = to - 1; at >= from; at--) {
            if (numbers[at] == number && results.get(at).reader().equals(reader)) {
                return results.get(at);
            }
        }
        return null;
    }

    private static int slotOf(ClientInstance reader) {
        return Math.floorMod(reader.hashCode(), READER_SLOTS);
    }
}
