package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Optional;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.market.MarketCommands.Acknowledge;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Activity;
import org.kingcobra.workload.market.Participant.Role;

/** One queue that is often full, and one topic. */
final class QueueActivity implements Activity {
    static final String QUEUE = "work";
    static final int CAPACITY = 3;
    private static final String TOPIC = "news";

    private final Role role;
    private final RandomStream random;
    private final Client client;

    private final ArrayDeque<Long> claimed = new ArrayDeque<>();
    private long heard;

    QueueActivity(Role role, Client client, RandomStream random) {
        this.role = role;
        this.random = random;
        this.client = client;
    }

    @Override
    public void go() {
        if (role.isFounder()) {
            role.once(
                    "queue",
                    () -> client.submit(new CreateQueue(QUEUE, CAPACITY)).thenApply(Answer::isDone));
            role.once("topic", () -> client.submit(new CreateTopic(TOPIC)).thenApply(Answer::isDone));
        }
        role.once("subscription", () -> client.submit(new Subscribe(TOPIC)).thenApply(Answer::isDone));
        ByteString body = ByteString.copyFromUtf8("item " + random.below(100));
        switch (random.below(8)) {
            case 0, 1 -> role.expect(client.submit(new Enqueue(QUEUE, body)));
            case 2, 3 ->
                role.expect(client.submit(new ClaimItem(QUEUE, lease()))
                        .thenAccept(answer -> answer.value()
                                .ifPresent(claim -> work(claim.item().number()))));
            case 4, 5 ->
                Optional.ofNullable(claimed.poll())
                        .ifPresent(number -> role.expect(client.submit(new Acknowledge(QUEUE, number))));
            case 6 -> role.expect(client.submit(new PublishMessage(TOPIC, body)));
            default ->
                role.expect(client.submit(new FetchMessages(TOPIC, heard + 1, 4))
                        .thenAccept(answer -> answer.value().ifPresent(page -> heard = page.nextNumber() - 1)));
        }
    }

    /** Some items are acknowledged at once, some later and some never. */
    private void work(long number) {
        if (random.below(2) == 0) {
            role.expect(client.submit(new Acknowledge(QUEUE, number)));
        } else {
            claimed.add(number);
        }
    }

    private long lease() {
        return Math.min(MarketLimits.LEASE_MICROS_MAX, role.calendar().readingMicros() * (1 + random.below(3)));
    }
}
