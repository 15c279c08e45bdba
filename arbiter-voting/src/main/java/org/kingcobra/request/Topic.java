package org.kingcobra.request;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.request.wire.TopicState;

/**
 * What is counted of a topic.
 *
 * @param firstNumber of the oldest message retained
 * @param nextNumber of the next message to be published
 */
record Topic(ClientId creator, long firstNumber, long nextNumber, long retainedBytes) {
    static final Codec<Topic> CODEC = Codec.message(
            TopicState.parser(),
            topic -> TopicState.newBuilder()
                    .setCreator(topic.creator.key())
                    .setFirstNumber(topic.firstNumber)
                    .setNextNumber(topic.nextNumber)
                    .setRetainedBytes(topic.retainedBytes)
                    .build(),
            state -> new Topic(
                    new ClientId(state.getCreator()),
                    state.getFirstNumber(),
                    state.getNextNumber(),
                    state.getRetainedBytes()));

    Topic {
        checkArgument(
                firstNumber >= 1 && nextNumber >= firstNumber,
                "expected numbers from 1, got %s to %s",
                firstNumber,
                nextNumber);
        checkArgument(retainedBytes >= 0, "expected at least 0 bytes, got %s", retainedBytes);
    }

    static Topic createdBy(ClientId creator) {
        return new Topic(creator, 1, 1, 0);
    }

    boolean retainsTooMuch() {
        return nextNumber - firstNumber > MarketLimits.RETAINED_MESSAGES || retainedBytes > MarketLimits.RETAINED_BYTES;
    }

    Topic published(int bytes) {
        return new Topic(creator, firstNumber, Math.addExact(nextNumber, 1), retainedBytes + bytes);
    }

    Topic droppedFirst(int bytes) {
        return new Topic(creator, firstNumber + 1, nextNumber, retainedBytes - bytes);
    }
}
