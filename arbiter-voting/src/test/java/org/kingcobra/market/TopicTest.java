package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.BORIS;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.done;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPage;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.StorageBudget;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.DeleteTopic;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.MessagePage;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketCommands.Unsubscribe;
import org.kingcobra.market.MarketEvents.TopicMessage;
import org.kingcobra.market.MarketEvents.TypedMessage;
import org.kingcobra.market.MessagingCommands.LookUpPosition;
import org.kingcobra.market.MessagingCommands.SetRetention;
import org.kingcobra.market.MessagingCommands.StorePosition;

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
    void aSubscriberGetsOnlyItsTypesInTheOrderOfTheTopic() {
        done(bella.submit(new CreateTopic("news")));
        done(bella.submit(new CreateTopic("other")));
        done(boris.submit(new Subscribe("news")));
        List<TopicMessage> pushed = new ArrayList<>();
        boris.on(TypedMessage.class, TypedMessage.subject("news", "storm"), event -> pushed.add(event.message()));
        for (String type : List.of("storm", "rain", "", "sun", "storm", "rain", "storms")) {
            done(bella.submit(new PublishMessage("news", bytes("x"), type)));
            done(bella.submit(new PublishMessage("other", bytes("y"), type)));
        }

        assertEquals(List.of(1L, 4L, 5L), numbers(1, 10, "sun", "storm"));
        assertEquals(List.of(2L, 5L), numbers(2, 2, "storm", "rain"));
        assertEquals(List.of(3L), numbers(1, 10, ""));
        assertEquals(List.of(), numbers(1, 10, "snow"));
        assertEquals(7, numbers(1, 10).size());
        assertEquals(
                done(boris.submit(new FetchMessages("news", 1, 10, Set.of("storm"))))
                        .messages(),
                pushed);
        assertThrows(IllegalArgumentException.class, () -> new PublishMessage("news", bytes("x"), "a/b"));
    }

    /** Answers with the steps that a fetch takes. */
    record Measure(FetchMessages fetch) implements Command<Long> {}

    @Test
    void theMessagesOfOtherTypesAddNoWorkToAFetch() {
        Client client = ServiceHarness.with(
                        Ledger.mount(LedgerConfiguration.defaults(MarketBench.MINT.id(), 1)
                                .withGrant(MarketService.TAG)),
                        MarketService.mount(MarketBench.AUTHORITY.id()),
                        Services.mount("meter", service -> {
                            WorkMeter work =
                                    Services.unwrap(service, StateSpace.class).work();
                            service.command(Measure.class, (measure, call) -> {
                                long before = work.stepsLeft();
                                assertEquals(
                                        1, call.call(measure.fetch()).messages().size());
                                return before - work.stepsLeft();
                            });
                            return service;
                        }))
                .client(BORIS);
        client.call(new CreateTopic("news"));
        client.call(new Subscribe("news"));
        client.call(new PublishMessage("news", bytes("x"), "storm"));
        Measure storms = new Measure(new FetchMessages("news", 1, 10, Set.of("storm")));
        client.call(storms); // The first fetch also records its reader.
        long alone = client.call(storms);

        for (int i = 0; i < 100; i++) {
            client.call(new PublishMessage("news", bytes("x"), "rain"));
        }
        assertEquals(alone, client.call(storms));
    }

    private List<Long> numbers(long from, int most, String... types) {
        return done(boris.submit(new FetchMessages("news", from, most, Set.of(types)))).messages().stream()
                .map(TopicMessage::number)
                .toList();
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
    void aSubscriberThatIsAwayForANightMissesNothing() {
        bella.call(new CreateTopic("news"));
        long next = boris.call(new Subscribe("news"));
        for (int i = 0; i < 480; i++) {
            publish(1, bytes("x".repeat(200)));
            bench.harness.advance(Duration.ofMinutes(1));
        }

        MessagePage first = boris.call(new FetchMessages("news", next, MarketLimits.FETCH_MESSAGES));

        assertEquals(MarketLimits.FETCH_MESSAGES, first.messages().size());
        assertEquals(LongStream.rangeClosed(257, 480).boxed().toList(), numbers(first.nextNumber(), 256));
    }

    @Test
    void aMessageStaysForSevenDaysOfRunningTimeAndTheRefusalGivesTheOldest() {
        bella.call(new CreateTopic("news"));
        boris.call(new Subscribe("news"));
        publish(3, ByteString.EMPTY);
        bench.harness.advance(Duration.ofDays(1));
        publish(1, ByteString.EMPTY);
        bench.harness.advanceTo(bench.harness.agreedTime().plus(Duration.ofDays(30)));

        bench.harness.advance(Duration.ofDays(6));
        assertEquals(List.of(1L, 2L, 3L, 4L), numbers(1, 10));
        bench.harness.advance(Duration.ofMinutes(1));
        bench.refused(MarketStatus.MESSAGE_NO_LONGER_RETAINED, () -> boris.submit(new FetchMessages("news", 3, 1)));
        assertEquals("4", boris.submit(new FetchMessages("news", 3, 1)).join().explanation());
        assertEquals(List.of(4L), numbers(4, 10));
        bench.harness.advance(Duration.ofDays(1));
        assertEquals("5", boris.submit(new FetchMessages("news", 4, 1)).join().explanation());
    }

    @Test
    void theOwnersRetentionAppliesToTheMessagesThatTheTopicHas() {
        bella.call(new CreateTopic("news"));
        boris.call(new Subscribe("news"));
        IntStream.range(0, 5).forEach(i -> bench.repeat(BELLA, 500, new PublishMessage("news", bytes("x"))));
        bench.refused(MarketStatus.NOT_THE_OWNER, () -> boris.submit(new SetRetention("news", Duration.ofSeconds(1))));

        bella.call(new SetRetention("news", Duration.ofDays(30)));
        bench.harness.advance(Duration.ofDays(29));
        assertEquals(List.of(1L), numbers(1, 1));
        bella.call(new SetRetention("news", Duration.ofHours(1), /* isConfirmed= */ true));
        bench.harness.advance(Duration.ofSeconds(1));
        assertEquals(
                "2501", boris.submit(new FetchMessages("news", 1, 1)).join().explanation());
    }

    @Test
    void aRetentionBelowADayNeedsAConfirmationIfItEndangersMessages() {
        bella.call(new CreateTopic("news"));
        boris.call(new Subscribe("news"));
        bella.call(new SetRetention("news", Duration.ofHours(2)));
        bella.call(new PublishMessage("news", bytes("x")));
        bella.call(new SetRetention("news", Duration.ofHours(2)));
        bench.harness.advance(Duration.ofHours(1));

        assertTrue(bella.submit(new SetRetention("news", Duration.ofMinutes(6)))
                .join()
                .explanation()
                .endsWith("set isConfirmed"));
        bench.harness.advance(Duration.ofMinutes(1));
        assertEquals(List.of(1L), numbers(1, 1));

        bella.call(new SetRetention("news", Duration.ofDays(30)));
        bella.call(new SetRetention("news", Duration.ofDays(1)));
    }

    @Test
    void aPageThatEndsForItsBytesSaysWhereToContinue() {
        bella.call(new CreateTopic("news"));
        boris.call(new Subscribe("news"));
        ByteString large = ByteString.copyFrom(new byte[MarketLimits.MESSAGE_BYTES]);
        IntStream.range(0, 3).forEach(i -> bella.call(new PublishMessage("news", large, "scan")));

        for (Set<String> types : List.of(Set.<String>of(), Set.of("scan"))) {
            MessagePage page = boris.call(new FetchMessages("news", 1, 10, types));
            assertEquals(2, page.messages().size());
            assertEquals(3, page.nextNumber());
        }
    }

    @Test
    void aRecreatedTopicContinuesItsNumbersSoItsSubscribersSkipNothing() {
        bella.call(new CreateTopic("news"));
        boris.call(new Subscribe("news"));
        IntStream.range(0, 3).forEach(i -> bench.repeat(BELLA, 500, new PublishMessage("news", bytes("old"))));
        bella.call(new DeleteTopic("news"));
        bella.call(new CreateTopic("news"));
        publish(2, bytes("new"));

        bench.refused(MarketStatus.MESSAGE_NO_LONGER_RETAINED, () -> boris.submit(new FetchMessages("news", 1_500, 9)));
        bench.harness.advance(Duration.ofSeconds(1));
        assertEquals(List.of(1_501L, 1_502L), numbers(1_501, 10));
    }

    @Test
    void aStoredPositionBeginsAtTheSubscriptionAndNeverPassesTheEnd() {
        bella.call(new CreateTopic("news"));
        publish(2, bytes("x"));
        boris.call(new Subscribe("news"));
        publish(2, bytes("x"));
        assertEquals(3, boris.call(new LookUpPosition("news")));

        boris.call(new StorePosition("news", 99));

        assertEquals(5, boris.call(new LookUpPosition("news")));
        bench.refused(MarketStatus.NOT_SUBSCRIBED, () -> bella.submit(new StorePosition("news", 1)));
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
        assertEquals(2, done(bella.submit(new Subscribe("news"))));
        assertEquals(
                List.of(), done(bella.submit(new FetchMessages("news", 2, 10))).messages());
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

    private <E> List<E> followed(Class<E> type, String subject) throws InterruptedException {
        List<E> events = new ArrayList<>();
        try (var follower = EventFollower.of(boris, MarketService.NAME, subject, type)) {
            follower.seek(EventPosition.START);
            EventPage<E> page;
            do {
                page = follower.next();
                page.events().forEach(event -> events.add(event.value()));
            } while (!page.isCaughtUp());
        }
        return events;
    }

    @Test
    void anEventLastsNoLongerThanItsMessage() throws InterruptedException {
        bella.call(new CreateTopic("news"));
        bella.call(new PublishMessage("news", bytes("expired"), "pay"));
        bench.harness.advance(Duration.ofDays(8));
        bella.call(new PublishMessage("news", bytes("kept"), "pay"));
        assertEquals(
                List.of(bytes("kept")),
                followed(TopicMessage.class, "news").stream()
                        .map(TopicMessage::body)
                        .toList());
        assertEquals(
                List.of(bytes("kept")),
                followed(TypedMessage.class, "news/pay").stream()
                        .map(typed -> typed.message().body())
                        .toList());

        IntStream.range(0, 3).forEach(_ -> bench.repeat(BELLA, 400, new PublishMessage("news", bytes("deleted"))));
        bella.call(new DeleteTopic("news"));
        assertEquals(List.of(), followed(TopicMessage.class, "news"));
        bella.call(new CreateTopic("news"));
        assertEquals(List.of(), followed(TopicMessage.class, "news"));
    }

    @Test
    void aBodyIsStoredOnceAndStillReachesItsFollowers() throws InterruptedException {
        StorageBudget storage =
                bench.harness.unwrap(BatchExecutor.class).state().storage();
        ByteString large = ByteString.copyFrom(new byte[MarketLimits.MESSAGE_BYTES]);
        bella.call(new CreateTopic("news"));
        long before = storage.usedBytes();
        IntStream.range(0, 5).forEach(_ -> bella.call(new PublishMessage("news", large, "scan")));
        assertEquals(5, (storage.usedBytes() - before) / large.size());
        assertEquals(
                Collections.nCopies(5, large),
                followed(TopicMessage.class, "news").stream()
                        .map(TopicMessage::body)
                        .toList());
    }

    private void publish(int count, ByteString body) {
        for (int i = 0; i < count; i++) {
            done(bella.submit(new PublishMessage("news", body)));
        }
    }
}
