package org.kingcobra.request;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.request.wire.QueueState;

/**
 * What is counted of a queue.
 *
 * @param items ready and claimed
 * @param bytes that they are taken to occupy
 */
record WorkQueue(ClientId creator, int capacity, int items, int bytes, long nextNumber) {
    static final Codec<WorkQueue> CODEC = Codec.message(
            QueueState.parser(),
            queue -> QueueState.newBuilder()
                    .setCreator(queue.creator.key())
                    .setCapacityItems(queue.capacity)
                    .setSizeItems(queue.items)
                    .setSizeBytes(queue.bytes)
                    .setNextNumber(queue.nextNumber)
                    .build(),
            state -> new WorkQueue(
                    new ClientId(state.getCreator()),
                    state.getCapacityItems(),
                    state.getSizeItems(),
                    state.getSizeBytes(),
                    state.getNextNumber()));

    WorkQueue {
        checkArgument(items >= 0 && items <= capacity, "expected 0 to %s items, got %s", capacity, items);
        checkArgument(
                bytes >= 0 && bytes <= MarketLimits.QUEUE_BYTES,
                "expected 0 to %s bytes, got %s",
                MarketLimits.QUEUE_BYTES,
                bytes);
        checkArgument(nextNumber >= 1, "expected a next number of at least 1, got %s", nextNumber);
    }

    static WorkQueue createdBy(ClientId creator, int capacity) {
        return new WorkQueue(creator, capacity, 0, 0, 1);
    }

    /** How many more items like this one the queue takes. */
    int freeItems(ByteString body) {
        return Math.min(capacity - items, (MarketLimits.QUEUE_BYTES - bytes) / occupied(body));
    }

    WorkQueue oneMore(ByteString body) {
        return new WorkQueue(creator, capacity, items + 1, bytes + occupied(body), Math.addExact(nextNumber, 1));
    }

    WorkQueue oneLess(ByteString body) {
        return new WorkQueue(creator, capacity, items - 1, bytes - occupied(body), nextNumber);
    }

    private static int occupied(ByteString body) {
        return body.size() + MarketLimits.MESSAGE_OVERHEAD_BYTES;
    }
}
