package org.kingcobra.workload.consortium;

import java.util.List;
import java.util.function.LongSupplier;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.random.RandomStream;

/** Decides which messages between replicas arrive. A few are always lost, a partition heals by itself, and a silent party sends none. */
final class PartyLinks {
    private static final int DELAY_MICROS_MAX = 1_000;
    private static final int ONE_IN_IS_LOST = 300;
    private static final int PARTITION_MICROS_MAX = 3_000_000;

    private final EventQueue queue;
    private final RandomStream random;
    private final LongSupplier newestBatch;
    private List<String> silent = List.of();
    private long silentAfterBatch;

    /** Each replica id has one bit, which names its side of the partition. */
    private long sides;

    private long healedAtMicros;

    PartyLinks(EventQueue queue, RandomStream random, LongSupplier newestBatch) {
        this.queue = queue;
        this.random = random;
        this.newestBatch = newestBatch;
    }

    /** Splits the replicas into two random sides for a random time. Often neither side has a quorum. */
    void partition() {
        sides = random.nextLong();
        healedAtMicros = queue.nowMicros() + random.below(PARTITION_MICROS_MAX);
    }

    /** The parties fall silent as soon as any replica has executed so many further batches. They keep listening. */
    void silence(List<String> parties, int batches) {
        silent = parties;
        silentAfterBatch = newestBatch.getAsLong() + batches;
    }

    void endFaults() {
        silent = List.of();
        healedAtMicros = 0;
    }

    boolean isSilent(String party) {
        return silent.contains(party) && newestBatch.getAsLong() >= silentAfterBatch;
    }

    void send(PartyMachine from, int to, Runnable delivery) {
        boolean isCutOff = queue.nowMicros() < healedAtMicros && (((sides >> from.replicaId) ^ (sides >> to)) & 1) != 0;
        if (!isCutOff && !isSilent(from.party) && random.below(ONE_IN_IS_LOST) > 0) {
            queue.after(random.below(DELAY_MICROS_MAX), delivery);
        }
    }
}
