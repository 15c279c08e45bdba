package org.kingcobra.workload.market;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Client;
import org.kingcobra.market.MarketEvents.TopicMessage;
import org.kingcobra.market.MessagingCommands.OpenTopicSubscription;
import org.kingcobra.market.MessagingCommands.OpenedSubscription;
import org.kingcobra.market.typed.Subscriber;
import org.kingcobra.market.typed.SubscriberLoop;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.ActivityCounts.Kind;
import org.kingcobra.workload.market.Participant.Role;

/** Reads the topic with two shipped subscribers on one key, which stop and start again. Neither may skip a message. */
final class SubscriberActivity extends Activity {
    private static final int INSTANCES = 1 << 30;

    /** One subscription, and what its handlers have got in all their runs. */
    private final class Reader implements Subscriber.Handler {
        private final String name;
        private Optional<SubscriberLoop> loop = Optional.empty();
        private long firstUnseen;

        Reader(String name) {
            this.name = name;
        }

        void opened(OpenedSubscription subscription) {
            firstUnseen = firstUnseen == 0 ? subscription.nextNumber() : firstUnseen;
            loop.ifPresent(SubscriberLoop::stop);
            loop = Optional.of(new SubscriberLoop(client, subscription, this, handlers::add));
            loop.get().start();
        }

        @Override
        public void handle(TopicMessage message) {
            passed(message.number(), message.number() + 1);
            role.tally().count(Kind.HANDLED_MESSAGES);
        }

        @Override
        public void onLost(String topic, long fromNumber, long nextNumber) {
            passed(fromNumber, nextNumber);
        }

        private void passed(long from, long next) {
            if (from > firstUnseen) {
                role.expect(CompletableFuture.failedFuture(new IllegalStateException("the subscription " + name
                        + " has skipped the messages from " + firstUnseen + " to before " + from)));
            }
            firstUnseen = Math.max(firstUnseen, next);
        }
    }

    private final ArrayDeque<Runnable> handlers = new ArrayDeque<>();
    private final List<Reader> readers;

    SubscriberActivity(Role role, Client client, RandomStream random) {
        super(role, client, random);
        int instance = random.below(INSTANCES); // Another program with this key has its own subscriptions.
        readers = List.of(new Reader("billing-" + instance), new Reader("mailer-" + instance));
    }

    @Override
    void go() {
        Reader reader = random.pick(readers);
        if (reader.loop.isEmpty() || random.below(8) == 0) {
            role.expect(client.submit(new OpenTopicSubscription(QueueActivity.TOPIC, reader.name))
                    .thenAccept(answer -> answer.value().ifPresent(reader::opened)));
        } else if (random.below(8) == 0) {
            reader.loop.get().stop();
        } else {
            reader.loop.get().tick();
        }
        Optional.ofNullable(handlers.poll()).ifPresent(Runnable::run);
    }
}
