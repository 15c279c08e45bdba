package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.market.MarketBench.BELLA;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MessagingCommands.ListTopicSubscriptions;
import org.kingcobra.market.MessagingCommands.LookUpPosition;
import org.kingcobra.market.MessagingCommands.OpenTopicSubscription;
import org.kingcobra.market.MessagingCommands.StorePosition;
import org.kingcobra.market.typed.Subscriber;
import org.kingcobra.market.typed.SubscriberLoop;

/** Subscribers of one client in virtual time. Their handlers run when a test lets them. */
class SubscriberLoopTest {
    private final MarketBench bench = MarketBench.empty();
    private final Client client = bench.client(BELLA);
    private final ArrayDeque<Runnable> handlers = new ArrayDeque<>();
    private final List<String> heard = new ArrayList<>();

    SubscriberLoopTest() {
        client.call(new CreateTopic("orders"));
    }

    private SubscriberLoop start(String name, Subscriber.Handler handler) {
        SubscriberLoop loop = new SubscriberLoop(
                client, client.call(new OpenTopicSubscription("orders", name)), handler, handlers::add);
        loop.start();
        return loop;
    }

    private SubscriberLoop start(String name) {
        return start(name, message -> heard.add(name + message.number()));
    }

    private void publish(int messages) {
        bench.repeat(BELLA, messages, new PublishMessage("orders", MarketBench.bytes("x")));
    }

    private void runHandlers() {
        while (!handlers.isEmpty()) {
            handlers.remove().run();
        }
    }

    @Test
    void eachSubscriptionHasItsOwnPosition() {
        var _ = start("billing");
        start("mailer").stop();
        publish(2);
        runHandlers();
        var _ = start("mailer");
        runHandlers();
        assertEquals(List.of("billing1", "billing2", "mailer1", "mailer2"), heard);
    }

    @Test
    void anErrorRepeatsItsMessageAtTheNextTick() {
        SubscriberLoop loop = start("billing", message -> {
            heard.add("" + message.number());
            if (heard.size() == 2) {
                throw new NoClassDefFoundError("only once");
            }
        });
        publish(3);
        runHandlers();
        assertEquals(2, client.call(new LookUpPosition("orders", "billing")));
        loop.tick();
        runHandlers();
        assertEquals(List.of("1", "2", "2", "3"), heard);
    }

    @Test
    void aSubscriberThatWasTakenOverStopsAndMovesNoPosition() {
        SubscriberLoop first = start("billing");
        publish(2);
        client.call(new OpenTopicSubscription("orders", "billing"));
        runHandlers();
        assertTrue(first.stopped().isDone());
        assertEquals(1, client.call(new LookUpPosition("orders", "billing")));
    }

    @Test
    void anAbortLeavesTheMessageOfAHungHandlerUnread() {
        SubscriberLoop loop = start("billing");
        publish(1);
        loop.abort();
        for (int i = 0; i < 10; i++) {
            loop.tick();
        }
        assertTrue(loop.stopped().isDone());
        assertEquals(1, client.call(new LookUpPosition("orders", "billing")));
    }

    @Test
    void theLagFollowsTheFetchesUntilTheClientStoresAPosition() {
        client.call(new Subscribe("orders"));
        publish(3);
        client.call(new FetchMessages("orders", 1, 2));
        assertEquals(1, client.call(new ListTopicSubscriptions()).getFirst().unread());
        client.call(new StorePosition("orders", 2));
        client.call(new FetchMessages("orders", 2, 9));
        assertEquals(2, client.call(new ListTopicSubscriptions()).getFirst().unread());
    }
}
