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

    public CompletableFuture<Answer<Done>> create(String queue, int capacityItems) {
        return client.submit(new CreateQueue(queue, capacityItems));
    }

    public CompletableFuture<Answer<Done>> delete(String queue) {
        return client.submit(new DeleteQueue(queue));
    }

    public CompletableFuture<Answer<EnqueuedItem>> enqueue(String queue, ByteString body) {
        return client.submit(new Enqueue(queue, body));
    }

    public CompletableFuture<Answer<ClaimedItem>> claim(String queue, long leaseMicros) {
        return client.submit(new ClaimItem(queue, leaseMicros));
    }

    public CompletableFuture<Answer<Done>> acknowledge(String queue, long itemNumber) {
        return client.submit(new Acknowledge(queue, itemNumber));
    }
}
