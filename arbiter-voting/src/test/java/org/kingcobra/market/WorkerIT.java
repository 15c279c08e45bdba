package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketEvents.TopicMessage;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.market.MessagingCommands.SetRetention;
import org.kingcobra.market.typed.Subscriber;
import org.kingcobra.market.typed.Worker;

/** The threads of a worker and a subscriber, on an embedded group. */
class WorkerIT {
    private static ReplicaGroup group() {
        return Replicas.embedded(
                4,
                Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 1).withGrant(MarketService.TAG)),
                MarketService.mount(ClientId.AUTHORITY));
    }

    @Test
    void handlersRunAtOnceAndGetEachItemOnce() throws InterruptedException {
        int items = 3_000;
        Multiset<Long> handled = ConcurrentHashMultiset.create();
        CountDownLatch together = new CountDownLatch(4);
        CountDownLatch all = new CountDownLatch(items);
        try (ReplicaGroup group = group()) {
            Client client = group.client(Identities.generate());
            assertThrows(RefusedException.class, () -> Worker.start(client, "work", 4, item -> {}));
            client.call(new CreateQueue("work"));
            Worker worker = Worker.start(group.client(Identities.generate()), "work", 4, item -> {
                together.countDown();
                together.await();
                handled.add(item.number());
                all.countDown();
            });
            try (worker) {
                IntStream.range(0, items)
                        .mapToObj(i -> client.submit(new Enqueue("work", MarketBench.bytes("x"))))
                        .toList()
                        .forEach(MarketBench::done);
                all.await();
            }

            assertEquals(items, handled.elementSet().size());
            assertEquals(items, handled.size());
            assertEquals(0, client.call(new LookUpQueue("work")).depth());
        }
    }

    @Test
    void anInterruptOfCloseReachesTheHandlerAndItsItemGoesBack() throws InterruptedException {
        CountDownLatch hasBegun = new CountDownLatch(1);
        try (ReplicaGroup group = group()) {
            Client client = group.client(Identities.generate());
            client.call(new CreateQueue("work"));
            client.call(new Enqueue("work", MarketBench.bytes("x")));
            Worker worker = Worker.start(client, "work", 1, _ -> {
                hasBegun.countDown();
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt(); // It returns, but has not done its work.
                }
            });
            hasBegun.await();
            Thread.currentThread().interrupt();
            worker.close();
            assertTrue(Thread.interrupted());
            assertEquals(1, client.call(new ClaimItem("work", 1)).item().deliveries());
        }
    }

    @Test
    void aSubscriberRepeatsAFailedMessageAndGoesOnWhereItStopped() throws InterruptedException {
        BlockingQueue<Long> heard = new LinkedBlockingQueue<>();
        AtomicBoolean hasFailed = new AtomicBoolean();
        Subscriber.Handler handler = message -> {
            heard.add(message.number());
            if (message.number() == 2 && !hasFailed.getAndSet(true)) {
                throw new IOException("the database is down");
            }
        };
        try (ReplicaGroup group = group()) {
            Client owner = group.client(Identities.generate());
            Client reader = group.client(Identities.generate());
            PublishMessage message = new PublishMessage("news", MarketBench.bytes("x"));
            owner.call(new CreateTopic("news"));
            Subscriber first = Subscriber.start(reader, "news", handler);
            try (first) {
                owner.call(message);
                owner.call(message);
                assertEquals(List.of(1L, 2L, 2L), List.of(heard.take(), heard.take(), heard.take()));
            }
            owner.call(message);

            Subscriber second = Subscriber.start(reader, "news", handler);
            try (second) {
                assertEquals(3, heard.take());
            }
        }
    }

    @Test
    void aSubscriberSkipsLostMessagesOnlyIfItsHandlerAcceptsThat() throws InterruptedException {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        AtomicBoolean accepts = new AtomicBoolean();
        Subscriber.Handler handler = new Subscriber.Handler() {
            @Override
            public void handle(TopicMessage message) {
                heard.add("message " + message.number());
            }

            @Override
            public void onLost(String topic, long fromNumber, long nextNumber) {
                heard.add("lost " + fromNumber);
                if (!accepts.getAndSet(true)) {
                    Subscriber.Handler.super.onLost(topic, fromNumber, nextNumber);
                }
            }
        };
        try (ReplicaGroup group = group()) {
            Client client = group.client(Identities.generate());
            PublishMessage message = new PublishMessage("news", MarketBench.bytes("x"));
            client.call(new CreateTopic("news"));
            client.call(new Subscribe("news"));
            client.call(new SetRetention("news", Duration.ofSeconds(1)));
            client.call(message);
            while (client.submit(new FetchMessages("news", 1, 1)).join().isDone()) {
                group.syncClocks();
            }
            client.call(new SetRetention("news", Duration.ofDays(1)));
            client.call(message);

            Subscriber subscriber = Subscriber.start(client, "news", handler);
            try (subscriber) {
                assertEquals(
                        List.of("lost 1", "lost 1", "message 2"), List.of(heard.take(), heard.take(), heard.take()));
            }
        }
    }

    @Test
    void aSecondSubscriberOfOneSubscriptionIsRefusedUntilTheFirstOrItsClientIsClosed() {
        try (ReplicaGroup group = group()) {
            Client client = group.client(MarketBench.BELLA);
            Client again = group.client(MarketBench.BELLA);
            assertThrows(RefusedException.class, () -> Subscriber.start(client, "news", _ -> {}));
            client.call(new CreateTopic("news"));
            Subscriber first = Subscriber.start(client, "news", _ -> {});
            assertThrows(IllegalStateException.class, () -> Subscriber.start(client, "news", _ -> {}));
            assertThrows(IllegalStateException.class, () -> Subscriber.start(again, "news", _ -> {}));
            Subscriber.start(client, "news", "mailer", _ -> {}).close();
            assertTrue(first.isRunning());
            client.close();
            Subscriber.start(again, "news", _ -> {}).close();
            first.close();
            assertFalse(first.isRunning());
        }
    }
}
