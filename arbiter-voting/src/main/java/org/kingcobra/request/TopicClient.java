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

    public CompletableFuture<Answer<Done>> create(String topic) {
        return client.submit(new CreateTopic(topic));
    }

    public CompletableFuture<Answer<Done>> delete(String topic) {
        return client.submit(new DeleteTopic(topic));
    }

    /** Answers with the message's number in the topic. */
    public CompletableFuture<Answer<Long>> publish(String topic, ByteString body) {
        return client.submit(new PublishMessage(topic, body));
    }

    /** Answers with the number of the topic's next message. */
    public CompletableFuture<Answer<Long>> subscribe(String topic) {
        return client.submit(new Subscribe(topic));
    }

    public CompletableFuture<Answer<Done>> unsubscribe(String topic) {
        return client.submit(new Unsubscribe(topic));
    }

    public CompletableFuture<Answer<MessagePage>> fetch(String topic, long fromNumber, int most) {
        return client.submit(new FetchMessages(topic, fromNumber, most));
    }

    /** Hears a topic from now on. {@link #fetch} has the earlier messages. */
    public Client.Subscription onMessages(String topic, Consumer<TopicMessage> listener) {
        MarketArguments.name("topic", topic);
        return client.on(TopicMessage.class, topic, listener);
    }
}
