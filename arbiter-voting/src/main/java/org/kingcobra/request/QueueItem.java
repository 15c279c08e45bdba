package org.kingcobra.request;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;

/**
 * Something in a queue.
 *
 * @param number counted within the queue from 1: the order in which items came
 * @param deliveries how often it was claimed; above 1, somebody claimed it and did not acknowledge
 */
public record QueueItem(long number, ClientId publisher, int deliveries, ByteString body) {
    public QueueItem {
        MarketArguments.number("item", number);
        MarketArguments.body(body);
        checkArgument(deliveries >= 0, "expected at least 0 deliveries, got %s", deliveries);
    }

    QueueItem deliveredOnceMore() {
        return new QueueItem(number, publisher, Math.addExact(deliveries, 1), body);
    }
}
