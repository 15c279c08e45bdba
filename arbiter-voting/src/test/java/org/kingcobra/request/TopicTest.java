package org.kingcobra.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.request.MarketBench.BELLA;
import static org.kingcobra.request.MarketBench.BORIS;
import static org.kingcobra.request.MarketBench.bytes;
import static org.kingcobra.request.MarketBench.done;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.request.MarketCommands.MessagePage;
import org.kingcobra.request.MarketEvents.TopicMessage;

class TopicTest {
    private final MarketBench bench = MarketBench.empty();
    private final TopicClient bella = bench.client(BELLA).topics();
    private final TopicClient boris = bench.client(BORIS).topics();

    @Test
    void pushedAndFetchedMessagesAreEqual() {
        done(bella.create("news"));
        assertEquals(1, done(boris.subscribe("news")));
        List<TopicMessage> pushed = new ArrayList<>();
        boris.onMessages("news", pushed::add);
        done(bella.publish("news", bytes("rain")));
        done(bella.publish("news", bytes("sun")));
        MessagePage page = done(boris.fetch("news", 1, 10));
        assertEquals(pushed, page.messages());
        assertEquals(
                List.of("rain", "sun"),
                pushed.stream().map(message -> message.body().toStringUtf8()).toList());
        assertEquals(3, page.nextNumber());
        assertEquals(List.of(), done(boris.fetch("news", 3, 10)).messages());
        assertEquals(1, done(boris.fetch("news", 1, 1)).messages().size());
    }

    @Test
    void anUnknownOrDuplicateTopicIsRefused() {
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> bella.publish("news", bytes("x")));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> bella.subscribe("news"));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> bella.unsubscribe("news"));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> bella.fetch("news", 1, 1));
        done(bella.create("news"));
        bench.refused(MarketStatus.TOPIC_ALREADY_EXISTS, () -> boris.create("news"));
    }

    @Test
    void aClientSubscribesOnceAndMustSubscribeToFetch() {
        done(bella.create("news"));
        bench.refused(MarketStatus.NOT_SUBSCRIBED, () -> boris.fetch("news", 1, 1));
        bench.refused(MarketStatus.NOT_SUBSCRIBED, () -> boris.unsubscribe("news"));
        done(boris.subscribe("news"));
        bench.refused(MarketStatus.ALREADY_SUBSCRIBED, () -> boris.subscribe("news"));
        done(boris.unsubscribe("news"));
        bench.refused(MarketStatus.NOT_SUBSCRIBED, () -> boris.fetch("news", 1, 1));
    }

    @Test
    void retentionIsBoundedInMessagesAndTheRefusalGivesTheOldest() {
        done(bella.create("news"));
        done(boris.subscribe("news"));
        publish(MarketLimits.RETAINED_MESSAGES + 3, ByteString.EMPTY);
        bench.refused(MarketStatus.MESSAGE_NO_LONGER_RETAINED, () -> boris.fetch("news", 3, 1));
        assertEquals("4", boris.fetch("news", 3, 1).join().explanation());
        MessagePage page = done(boris.fetch("news", 4, MarketLimits.FETCH_MESSAGES));
        assertEquals(
                LongStream.range(4, 4 + MarketLimits.FETCH_MESSAGES).boxed().toList(),
                page.messages().stream().map(TopicMessage::number).toList());
    }

    @Test
    void retentionIsBoundedInBytes() {
        done(bella.create("news"));
        done(boris.subscribe("news"));
        ByteString large = ByteString.copyFrom(new byte[MarketLimits.BODY_BYTES]);
        int fit = MarketLimits.RETAINED_BYTES / (MarketLimits.BODY_BYTES + MarketLimits.MESSAGE_OVERHEAD_BYTES);
        publish(fit + 1, large);
        bench.refused(MarketStatus.MESSAGE_NO_LONGER_RETAINED, () -> boris.fetch("news", 1, 1));
        MessagePage page = done(boris.fetch("news", 2, MarketLimits.FETCH_MESSAGES));
        assertEquals(fit, page.messages().size());
    }

    @Test
    void topicsAndSubscriptionsAreBounded() {
        done(bella.create("news"));
        for (int i = 1; i < MarketLimits.TOPICS_PER_CLIENT; i++) {
            done(bella.create("topic" + i));
        }
        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> bella.create("more"));
        for (int i = 0; i < MarketLimits.SUBSCRIPTIONS_PER_CLIENT; i++) {
            done(bench.client(ServiceHarness.identity("owner " + i)).topics().create("their" + i));
            done(boris.subscribe("their" + i));
        }
        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> boris.subscribe("news"));
        done(boris.unsubscribe("their0"));
        done(boris.subscribe("news"));
    }

    @Test
    void itsOwnerDeletesATopicAndSubscribersLeaveIt() {
        done(bella.create("news"));
        done(boris.subscribe("news"));
        done(bella.publish("news", bytes("rain")));
        bench.refused(MarketStatus.NOT_THE_OWNER, () -> boris.delete("news"));
        done(bella.delete("news"));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> boris.fetch("news", 1, 1));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> bella.delete("news"));
        done(boris.unsubscribe("news"));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> boris.unsubscribe("news"));
        done(boris.create("news"));
        assertEquals(1, done(bella.subscribe("news")));
        assertEquals(List.of(), done(bella.fetch("news", 1, 10)).messages());
    }

    @Test
    @Tag("full")
    void topicsOfKeysThatCostNothingLockOutNobodyWithAStake() {
        bench.crowd(MarketLimits.TOPICS, (somebody, i) -> done(somebody.topics().create("t" + i)));
        bench.refused(MarketStatus.MARKET_FULL, () -> bella.create("news"));
        bench.stakes.put(BELLA.id(), 1L);
        done(bella.create("news"));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> boris.subscribe("t0"));
        done(boris.subscribe("t1"));
    }

    private void publish(int count, ByteString body) {
        for (int i = 0; i < count; i++) {
            done(bella.publish("news", body));
        }
    }
}
