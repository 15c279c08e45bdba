package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.BORIS;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.done;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketEvents.TopicMessage;

class TopicProperties {
    private static final List<Identity> PUBLISHERS = List.of(BELLA, BORIS, SALLY);

    // Every subscriber sees the same sequence, in FIFO order for each publisher, without loss or duplicates.
    @Property(tries = 100)
    void numbersHaveNoGapSubscribersSeeOneSequenceAndPublishersKeepTheirOrder(
            @ForAll @Size(max = 40) List<@IntRange(max = 5) Integer> script) {
        MarketBench bench = MarketBench.empty();
        done(bench.client(BELLA).submit(new CreateTopic("a")));
        done(bench.client(BELLA).submit(new CreateTopic("b")));
        PUBLISHERS.forEach(reader -> done(bench.client(reader).submit(new Subscribe("a"))));
        List<List<TopicMessage>> pushed = new ArrayList<>();
        for (Identity reader : PUBLISHERS) {
            List<TopicMessage> heard = new ArrayList<>();
            bench.client(reader).on(TopicMessage.class, "a", heard::add);
            pushed.add(heard);
        }
        List<String> published = new ArrayList<>();
        for (int i = 0; i < script.size(); i++) {
            Client topics = bench.client(PUBLISHERS.get(script.get(i) % 3));
            long number = done(topics.submit(new PublishMessage(script.get(i) < 3 ? "a" : "b", bytes("message " + i))));
            if (script.get(i) < 3) {
                published.add("message " + i);
                assertEquals(published.size(), number);
            }
        }
        List<TopicMessage> fetched =
                done(bench.client(BORIS).submit(new FetchMessages("a", 1, 256))).messages();
        assertEquals(
                published,
                fetched.stream().map(message -> message.body().toStringUtf8()).toList());
        TreeMap<ClientId, Long> lastOf = new TreeMap<>();
        for (TopicMessage message : fetched) {
            long before = lastOf.getOrDefault(message.source().client(), 0L);
            assertTrue(message.source().number() > before, "one publisher's operations rise");
            lastOf.put(message.source().client(), message.source().number());
        }
        pushed.forEach(heard -> assertEquals(fetched, heard));
    }
}
