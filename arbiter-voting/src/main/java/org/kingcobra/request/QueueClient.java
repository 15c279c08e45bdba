package org.kingcobra.request;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.request.MarketCommands.Acknowledge;
import org.kingcobra.request.MarketCommands.ClaimItem;
import org.kingcobra.request.MarketCommands.ClaimedItem;
import org.kingcobra.request.MarketCommands.CreateQueue;
import org.kingcobra.request.MarketCommands.DeleteQueue;
import org.kingcobra.request.MarketCommands.Enqueue;
import org.kingcobra.request.MarketCommands.EnqueuedItem;

/** One participant's access to work queues, from {@link MarketClient#queues()}. */
public final class QueueClient {
    private final Client client;

    QueueClient(Client client) {
        this.client = client;
    }

    /**
     * Creates a queue that this client owns.
     *
     * @param capacityItems 1 to {@link MarketLimits#QUEUE_ITEMS}
     */
    public CompletableFuture<Answer<Done>> create(String queue, int capacityItems) {
        return client.submit(new CreateQueue(queue, capacityItems));
    }

    /** Deletes a queue of this client, with its items. */
    public CompletableFuture<Answer<Done>> delete(String queue) {
        return client.submit(new DeleteQueue(queue));
    }

    /** Appends an item. A full queue refuses it as {@link MarketStatus#QUEUE_FULL}. */
    public CompletableFuture<Answer<EnqueuedItem>> enqueue(String queue, ByteString body) {
        return client.submit(new Enqueue(queue, body));
    }

    /**
     * Leases the first ready item, or is refused as {@link MarketStatus#QUEUE_EMPTY}.
     *
     * @param leaseMicros agreed time after which others can claim the item, unless it is acknowledged; at most an hour
     */
    public CompletableFuture<Answer<ClaimedItem>> claim(String queue, long leaseMicros) {
        return client.submit(new ClaimItem(queue, leaseMicros));
    }

    /** Removes an item that this client has claimed. It is refused once the lease has ended. */
    public CompletableFuture<Answer<Done>> acknowledge(String queue, long itemNumber) {
        return client.submit(new Acknowledge(queue, itemNumber));
    }
}
