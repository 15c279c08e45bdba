package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.BORIS;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.done;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.DeleteTopic;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.MessagePage;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketCommands.Unsubscribe;
import org.kingcobra.market.MarketEvents.TopicMessage;

class TopicTest {
    private final MarketBench bench = MarketBench.empty();
    private final Client bella = bench.client(BELLA);
    private final Client boris = bench.client(BORIS);

    @Test
    void pushedAndFetchedMessagesAreEqual() {
        done(bella.submit(new CreateTopic("news")));
        assertEquals(1, done(boris.submit(new Subscribe("news"))));
        List<TopicMessage> pushed = new ArrayList<>();
        boris.on(TopicMessage.class, "news", pushed::add);
        done(bella.submit(new PublishMessage("news", bytes("rain"))));
        done(bella.submit(new PublishMessage("news", bytes("sun"))));
        MessagePage page = done(boris.submit(new FetchMessages("news", 1, 10)));
        assertEquals(pushed, page.messages());
        assertEquals(
                List.of("rain", "sun"),
                pushed.stream().map(message -> message.body().toStringUtf8()).toList());
        assertEquals(3, page.nextNumber());
        assertEquals(
                List.of(), done(boris.submit(new FetchMessages("news", 3, 10))).messages());
        assertEquals(
                1,
                done(boris.submit(new FetchMessages("news", 1, 1))).messages().size());
    }

    @Test
    void anUnknownOrDuplicateTopicIsRefused() {
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> bella.submit(new PublishMessage("news", bytes("x"))));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> bella.submit(new Subscribe("news")));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> bella.submit(new Unsubscribe("news")));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> bella.submit(new FetchMessages("news", 1, 1)));
        done(bella.submit(new CreateTopic("news")));
        bench.refused(MarketStatus.TOPIC_ALREADY_EXISTS, () -> boris.submit(new CreateTopic("news")));
    }

    @Test
    void aClientSubscribesOnceAndMustSubscribeToFetch() {
        done(bella.submit(new CreateTopic("news")));
        bench.refused(MarketStatus.NOT_SUBSCRIBED, () -> boris.submit(new FetchMessages("news", 1, 1)));
        bench.refused(MarketStatus.NOT_SUBSCRIBED, () -> boris.submit(new Unsubscribe("news")));
        done(boris.submit(new Subscribe("news")));
        bench.refused(MarketStatus.ALREADY_SUBSCRIBED, () -> boris.submit(new Subscribe("news")));
        done(boris.submit(new Unsubscribe("news")));
        bench.refused(MarketStatus.NOT_SUBSCRIBED, () -> boris.submit(new FetchMessages("news", 1, 1)));
    }

    @Test
    void retentionIsBoundedInMessagesAndTheRefusalGivesTheOldest() {
        done(bella.submit(new CreateTopic("news")));
        done(boris.submit(new Subscribe("news")));
        publish(MarketLimits.RETAINED_MESSAGES + 3, ByteString.EMPTY);
        bench.refused(MarketStatus.MESSAGE_NO_LONGER_RETAINED, () -> boris.submit(new FetchMessages("news", 3, 1)));
        assertEquals("4", boris.submit(new FetchMessages("news", 3, 1)).join().explanation());
        MessagePage page = done(boris.submit(new FetchMessages("news", 4, MarketLimits.FETCH_MESSAGES)));
        assertEquals(
                LongStream.range(4, 4 + MarketLimits.FETCH_MESSAGES).boxed().toList(),
                page.messages().stream().map(TopicMessage::number).toList());
    }

    @Test
    void retentionIsBoundedInBytes() {
        done(bella.submit(new CreateTopic("news")));
        done(boris.submit(new Subscribe("news")));
        ByteString large = ByteString.copyFrom(new byte[MarketLimits.BODY_BYTES]);
        int fit = MarketLimits.RETAINED_BYTES / (MarketLimits.BODY_BYTES + MarketLimits.MESSAGE_OVERHEAD_BYTES);
        publish(fit + 1, large);
        bench.refused(MarketStatus.MESSAGE_NO_LONGER_RETAINED, () -> boris.submit(new FetchMessages("news", 1, 1)));
        MessagePage page = done(boris.submit(new FetchMessages("news", 2, MarketLimits.FETCH_MESSAGES)));
        assertEquals(fit, page.messages().size());
    }

    @Test
    void topicsAndSubscriptionsAreBounded() {
        done(bella.submit(new CreateTopic("news")));
        for (int i = 1; i < MarketLimits.TOPICS_PER_CLIENT; i++) {
            done(bella.submit(new CreateTopic("topic" + i)));
        }
        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> bella.submit(new CreateTopic("more")));
        for (int i = 0; i < MarketLimits.SUBSCRIPTIONS_PER_CLIENT; i++) {
            done(bench.client(ServiceHarness.identity("owner " + i)).submit(new CreateTopic("their" + i)));
            done(boris.submit(new Subscribe("their" + i)));
        }
        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> boris.submit(new Subscribe("news")));
        done(boris.submit(new Unsubscribe("their0")));
        done(boris.submit(new Subscribe("news")));
    }

    @Test
    void itsOwnerDeletesATopicAndSubscribersLeaveIt() {
        done(bella.submit(new CreateTopic("news")));
        done(boris.submit(new Subscribe("news")));
        done(bella.submit(new PublishMessage("news", bytes("rain"))));
        bench.refused(MarketStatus.NOT_THE_OWNER, () -> boris.submit(new DeleteTopic("news")));
        done(bella.submit(new DeleteTopic("news")));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> boris.submit(new FetchMessages("news", 1, 1)));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> bella.submit(new DeleteTopic("news")));
        done(boris.submit(new Unsubscribe("news")));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> boris.submit(new Unsubscribe("news")));
        done(boris.submit(new CreateTopic("news")));
        assertEquals(1, done(bella.submit(new Subscribe("news"))));
        assertEquals(
                List.of(), done(bella.submit(new FetchMessages("news", 1, 10))).messages());
    }

    @Test
    @Tag("full")
    void topicsOfKeysThatCostNothingLockOutNobodyWithAStake() {
        bench.crowd(MarketLimits.TOPICS, (somebody, i) -> done(somebody.submit(new CreateTopic("t" + i))));
        bench.refused(MarketStatus.MARKET_FULL, () -> bella.submit(new CreateTopic("news")));
        bench.stakes.put(BELLA.id(), 1L);
        done(bella.submit(new CreateTopic("news")));
        bench.refused(MarketStatus.TOPIC_UNKNOWN, () -> boris.submit(new Subscribe("t0")));
        done(boris.submit(new Subscribe("t1")));
    }

    private void publish(int count, ByteString body) {
        for (int i = 0; i < count; i++) {
            done(bella.submit(new PublishMessage("news", body)));
        }
    }
}
