package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.Client;
import org.kingcobra.market.MarketCommands.Acknowledge;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketEvents.TypedMessage;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessagingCommands.StorePosition;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/** One queue that is often full, and one topic with messages of several types. */
final class QueueActivity extends Activity {
    static final String QUEUE = "work";
    private static final int CAPACITY = 3;
    static final String TOPIC = "news";
    private static final int PAGE_MESSAGES = 3;
    private static final List<String> TYPES = List.of("", "rain", "rain", "alarm");
    private static final List<Set<String>> FILTERS =
            List.of(Set.of(), Set.of("alarm"), Set.of("alarm", "rain"), Set.of("", "alarm"));

    private final ArrayDeque<Long> claimed = new ArrayDeque<>();
    private final Set<String> filter;
    private long nextMessage = 1;

    QueueActivity(Role role, Client client, RandomStream random) {
        super(role, client, random);
        filter = FILTERS.get(random.below(FILTERS.size()));
        if (filter.size() == 1) {
            client.on(TypedMessage.class, TypedMessage.subject(TOPIC, "alarm"), alarm -> fetch());
        }
    }

    @Override
    void go() {
        if (role.isFounder()) {
            once("queue", () -> new CreateQueue(QUEUE, CAPACITY));
            once("topic", () -> new CreateTopic(TOPIC));
        }
        once("subscription", () -> new Subscribe(TOPIC));
        ByteString body = ByteString.copyFromUtf8("item " + random.below(100));
        switch (random.below(8)) {
            case 0, 1 -> send(new Enqueue(QUEUE, body));
            case 2, 3 ->
                role.expect(client.submit(new ClaimItem(QUEUE, lease()))
                        .thenAccept(answer -> answer.value()
                                .ifPresent(claim -> work(claim.item().number()))));
            case 4, 5 -> Optional.ofNullable(claimed.poll()).ifPresent(number -> send(new Acknowledge(QUEUE, number)));
            case 6 -> send(new PublishMessage(TOPIC, body, TYPES.get(random.below(TYPES.size()))));
            default -> fetch();
        }
    }

    /** Stores how far this client has read. */
    void storePosition() {
        send(new StorePosition(TOPIC, nextMessage));
    }

    private void fetch() {
        role.expect(client.submit(new FetchMessages(TOPIC, nextMessage, PAGE_MESSAGES, filter))
                .thenAccept(answer -> {
                    if (answer.is(MarketStatus.MESSAGE_NO_LONGER_RETAINED)) {
                        nextMessage = Long.parseLong(answer.explanation());
                    }
                    answer.value().ifPresent(page -> nextMessage = page.nextNumber());
                }));
    }

    /** Some items are acknowledged at once, some later and some never. */
    private void work(long number) {
        if (random.below(2) == 0) {
            send(new Acknowledge(QUEUE, number));
        } else {
            claimed.add(number);
        }
    }

    Duration leaseTime() {
        return Duration.of(lease(), ChronoUnit.MICROS);
    }

    long lease() {
        return Math.min(MarketLimits.LEASE_MICROS_MAX, role.calendar().readingMicros() * (1 + random.below(3)));
    }
}
