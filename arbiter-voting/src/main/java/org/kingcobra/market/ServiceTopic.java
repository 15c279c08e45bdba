package org.kingcobra.market;

import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MessagingCommands.Right;

/**
 * A typed topic that your service owns. Unlike for an event, the group stores the position of each subscription, and reports its lag.
 * The callers of your service need no right, and nobody else can publish.
 *
 * <pre>{@code
 * record Book(String load) implements Command<Answer.Done> {}
 * record Booked(String load) {}
 *
 * ServiceTopic<Booked> bookings = ServiceTopic.declare(service, "bookings", Booked.class, reader -> reader.isOf("carrier"));
 * service.action(Book.class, (book, call) -> bookings.publish(new Booked(book.load()), call));
 * }</pre>
 *
 * <p>{@code Subscriber.start(client, Booked.class, "billing", handler)} gets these messages. See docs/how-to/hand-out-work.md.
 *
 * <p>This class is not thread-safe. Use it only in the service's handlers.
 *
 * @param <M> the type of the messages
 */
@API(status = API.Status.STABLE)
public final class ServiceTopic<M> {
    record SubscriberCheck(ConsumerCheck check) {}

    private final TypedDestination<M> topic;

    private ServiceTopic(Definition service, String name, Class<M> type, Predicate<Requester> isSubscriber) {
        topic = new TypedDestination<>(service, Right.SUBSCRIBE, name, type, isSubscriber);
        service.on(SubscriberCheck.class, (event, call) -> topic.check(event.check, call));
    }

    /**
     * Declares a topic, in the constructor of a service.
     *
     * @param <M> the type of the messages
     * @param service the service, whose group must have the market
     * @param name at most 64 letters, digits, dots, underscores or hyphens. It names stored data, so keep it in later releases
     * @param type a record or a sealed interface, by whose name subscribers find the topic
     * @param isSubscriber decides at each command whether a client may read the messages. It may read the service's state
     * @return the topic, for use in the service's handlers
     * @throws IllegalArgumentException if the name is malformed or already declared in this service
     */
    public static <M> ServiceTopic<M> declare(
            Definition service, String name, Class<M> type, Predicate<Requester> isSubscriber) {
        return new ServiceTopic<>(service, name, type, isSubscriber);
    }

    /**
     * Publishes a message as a part of the current command, whose client pays for its storage. Before the version of the declaration is
     * active, this has no effect.
     *
     * @param message a record of at most 256 KiB
     * @param call the current command or timer
     * @throws RefusedException if the client has used three quarters of its storage quota, except within {@link Invocation#withoutQuota}
     */
    public void publish(M message, Invocation call) {
        if (topic.isActive()) {
            var _ = call.call(new PublishMessage(topicName(call), topic.encode(message, call)));
        }
    }

    /**
     * Returns the topic's name in the market, for example for {@link MessagingCommands.SetRetention}.
     *
     * @param call the current command or timer
     * @return the names of the service and of the topic, with a colon between them
     */
    public String topicName(Invocation call) {
        return topic.marketName(call);
    }
}
