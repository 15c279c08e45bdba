package org.kingcobra.market;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/** Limits the entries that one answer or one step of a cleanup reads, by their count and by the bytes of their bodies. */
final class PageBudget {
    private static final int CLEANUP_ENTRIES = 1_000;
    private static final int CLEANUP_BYTES = 2 << 20;

    /** A cleanup continues at the next clock reading. A delay of zero would keep the market's other timers waiting until its end. */
    static final long CLEANUP_PAUSE_MICROS = 1;

    private int entriesLeft;
    private int bytesLeft;

    private PageBudget(int entries, int bytes) {
        entriesLeft = entries;
        bytesLeft = bytes;
    }

    static PageBudget ofAnswer(int entries) {
        return new PageBudget(entries, MarketLimits.PAGE_BYTES);
    }

    static PageBudget ofCleanup() {
        return new PageBudget(CLEANUP_ENTRIES, CLEANUP_BYTES);
    }

    /** Whether another entry may be read. The last one can exceed the bytes. */
    boolean hasRoom() {
        return entriesLeft > 0 && bytesLeft > 0;
    }

    /** Reads from a lazy source until the budget is spent. */
    <T> List<T> take(Iterator<T> source, Function<T, ByteString> body) {
        List<T> taken = new ArrayList<>();
        while (hasRoom() && source.hasNext()) {
            T entry = source.next();
            taken.add(entry);
            count(body.apply(entry));
        }
        return taken;
    }

    void count(ByteString body) {
        entriesLeft--;
        bytesLeft -= body.size();
    }
}
