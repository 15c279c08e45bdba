package org.kingcobra.bft.internal.order;

import java.util.Optional;
import java.util.OptionalLong;
import org.kingcobra.bft.internal.message.Message;

/**
 * A contiguous range of decided batches, which a replica serves to lagging peers after it has dropped them from memory.
 *
 * <p>The group continues to order requests during a state transfer, so a large snapshot is outdated when it arrives.
 * The lagging peer then replays the batches after it. See rule 14 in {@code docs/internals/protocol.md}.
 */
public interface DecisionLog {
    /** The log of a replica that serves no old batch. */
    DecisionLog NONE = new DecisionLog() {
        @Override
        public long firstSequence() {
            return Long.MAX_VALUE;
        }

        @Override
        public OptionalLong batchBytes(long sequence) {
            return OptionalLong.empty();
        }

        @Override
        public Optional<Message.Decided> read(long sequence) {
            return Optional.empty();
        }

        @Override
        public void retain(Demand demand) {}
    };

    /**
     * The batches that peers may still need, and the limits on keeping them.
     *
     * @param stableSequence the stable checkpoint. The batches after it must stay
     * @param laggingExecuted the lowest executed sequence among the peers whose last STATUS was from before the stable
     *     checkpoint; {@link Long#MAX_VALUE} if there is none
     * @param lowestExecuted the same among all peers, which includes those that have gone down while they were level
     * @param stateBytes the size of the state. Beyond it, a state transfer is cheaper than a replay
     * @param erasedUpTo the batches up to this sequence must not outlast the write-ahead log; 0 without an erasure
     */
    record Demand(long stableSequence, long laggingExecuted, long lowestExecuted, long stateBytes, long erasedUpTo) {
        /** No peer needs an old batch. */
        public static final Demand NONE = new Demand(0, Long.MAX_VALUE, Long.MAX_VALUE, 0, 0);
    }

    /** The oldest sequence of the range. */
    long firstSequence();

    /** The size of a batch's envelopes, without reading them; empty outside the range. */
    OptionalLong batchBytes(long sequence);

    /** Reads a decision. It is empty outside the range, and if it cannot be read now. */
    Optional<Message.Decided> read(long sequence);

    /** On a stable checkpoint: drop the batches that are not in demand, and the oldest ones beyond the limit. */
    void retain(Demand demand);
}
