package org.kingcobra.bft.internal.node.replica;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.order.DecisionLog;
import org.kingcobra.bft.internal.order.OrderSettings;

/**
 * The {@link DecisionLog} of a replica without a disk. It retains batches only for a peer that has reported its lag, up
 * to the size of the state plus two full batches, and never more than K/2 full batches.
 */
final class InMemoryDecisionLog implements DecisionLog {
    /** The memory of an envelope besides its bytes, rounded up. */
    private static final int ENVELOPE_BYTES = 256;

    private static final long SPARE_BATCHES = 2;

    private final OrderSettings settings;
    private final TreeMap<Long, Message.Decided> decisions = new TreeMap<>();
    private long bytes;

    InMemoryDecisionLog(OrderSettings settings) {
        this.settings = settings;
    }

    /** Adds an executed batch. A transferred state leaves a gap, and the range then begins anew. */
    void add(Message.Decided decided) {
        long sequence = decided.certificate().sequence();
        if (!decisions.isEmpty() && sequence != decisions.lastKey() + 1) {
            decisions.clear();
            bytes = 0;
        }
        decisions.put(sequence, decided);
        bytes += weight(decided);
    }

    private static long weight(Message.Decided decided) {
        return decided.batch().bytes()
                + OrderSettings.BATCH_OVERHEAD_BYTES
                + (long) ENVELOPE_BYTES * decided.batch().envelopes().size();
    }

    @Override
    public long firstSequence() {
        return decisions.isEmpty() ? Long.MAX_VALUE : decisions.firstKey();
    }

    @Override
    public OptionalLong batchBytes(long sequence) {
        return read(sequence)
                .map(decided -> OptionalLong.of(decided.batch().bytes()))
                .orElse(OptionalLong.empty());
    }

    @Override
    public Optional<Message.Decided> read(long sequence) {
        return Optional.ofNullable(decisions.get(sequence));
    }

    @Override
    public void retain(Demand demand) {
        long batchBytes = settings.batchBytesMax();
        long bytesMax = Math.min(
                demand.stateBytes() + SPARE_BATCHES * batchBytes, settings.checkpointInterval() * batchBytes / 2);
        long unneeded = Math.max(Math.min(demand.laggingExecuted(), demand.stableSequence()), demand.erasedUpTo());
        while (firstSequence() <= demand.stableSequence() && (firstSequence() <= unneeded || bytes > bytesMax)) {
            bytes -= weight(requireNonNull(decisions.pollFirstEntry()).getValue());
        }
    }
}
