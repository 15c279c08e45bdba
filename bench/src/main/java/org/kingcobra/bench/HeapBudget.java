package org.kingcobra.bench;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Ints;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bench.measure.WindowPlan;

/**
 * Computes how large a ledger fits into the heap, for all replicas together. Each coin and each hop stays in memory. On
 * a small heap the benchmark uses fewer of them and reports that.
 */
record HeapBudget(long heapBytes, int replicas) {
    /** A coin's columns (16 bytes), the hop that minted it (32 bytes), and the slack of arrays that double. */
    static final int BYTES_PER_COIN = 64;

    static final int BYTES_PER_HOP = 32;

    /** The ledgers' share of the heap. The rest is for garbage collection and for messages in flight. */
    private static final int PERCENT = 70;

    /** The rate may still rise when the warm-up is over. */
    private static final double RISE = 1.3;

    HeapBudget {
        checkArgument(heapBytes > 0 && replicas > 0, "expected a heap and replicas, got %s, %s", heapBytes, replicas);
    }

    static HeapBudget here(int replicas) {
        return new HeapBudget(Runtime.getRuntime().maxMemory(), replicas);
    }

    private long bytes() {
        return heapBytes / 100 * PERCENT / replicas;
    }

    /** The wanted number of coins, limited to half of the budget. */
    int coins(int wanted) {
        return Math.min(wanted, Ints.saturatedCast(bytes() / 2 / BYTES_PER_COIN));
    }

    /**
     * The wanted number of windows, limited to those whose hops fit at this rate after the warm-up. It is at least one.
     */
    int windows(int coins, double transfersPerSecond, WindowPlan wanted) {
        double hops = (bytes() - (double) coins * BYTES_PER_COIN) / BYTES_PER_HOP;
        double seconds = hops / (transfersPerSecond * RISE);
        double forWindows = seconds * TimeUnit.SECONDS.toNanos(1) - wanted.warmupNanos();
        return Math.max(1, Math.min(wanted.windows(), (int) (forWindows / wanted.windowNanos())));
    }
}
