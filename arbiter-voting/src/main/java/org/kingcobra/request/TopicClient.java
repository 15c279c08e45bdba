package org.kingcobra.request;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.request.MarketCommands.CreateTopic;
import org.kingcobra.request.MarketCommands.DeleteTopic;
import org.kingcobra.request.MarketCommands.FetchMessages;
import org.kingcobra.request.MarketCommands.MessagePage;
import org.kingcobra.request.MarketCommands.PublishMessage;
import org.kingcobra.request.MarketCommands.Subscribe;
import org.kingcobra.request.MarketCommands.Unsubscribe;
import org.kingcobra.request.MarketEvents.TopicMessage;

/**
 * One participant's access to topics, from {@link MarketClient#topics()}. {@link #subscribe} is recorded by the group and
 * allows fetching. {@link #onMessages} pushes to this program.
 */
public final class TopicClient {
    private final Client client;

    TopicClient(Client client) {
        this.client = client;
    }

    /** Creates a topic that this client owns. */
    public CompletableFuture<Answer<Done>> create(String topic) {
        return client.submit(new CreateTopic(topic));
    }

    /** Deletes a topic of this client, with its messages. */
    public CompletableFuture<Answer<Done>> delete(String topic) {
        return client.submit(new DeleteTopic(topic));
    }

    /** Appends a message, and answers with its number in the topic. */
    public CompletableFuture<Answer<Long>> publish(String topic, ByteString body) {
        return client.submit(new PublishMessage(topic, body));
    }

    /** Subscribes to a topic, and answers with the number of its next message. */
    public CompletableFuture<Answer<Long>> subscribe(String topic) {
        return client.submit(new Subscribe(topic));
    }

    /** Ends this client's subscription, also one to a deleted topic. */
    public CompletableFuture<Answer<Done>> unsubscribe(String topic) {
        return client.submit(new Unsubscribe(topic));
    }

    /**
     * Reads retained messages from a number upwards. The client must have subscribed.
     *
     * @param most 1 to {@link MarketLimits#FETCH_MESSAGES}
     */
    public CompletableFuture<Answer<MessagePage>> fetch(String topic, long fromNumber, int most) {
        return client.submit(new FetchMessages(topic, fromNumber, most));
    }

    /** Calls the listener for each message from now on. Use {@link #fetch} for earlier messages. */
    public Client.Subscription onMessages(String topic, Consumer<TopicMessage> listener) {
        MarketArguments.name("topic", topic);
        return client.on(TopicMessage.class, topic, listener);
    }
}
