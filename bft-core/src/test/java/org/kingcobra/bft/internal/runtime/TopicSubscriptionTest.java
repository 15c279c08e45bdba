package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client.EventGap;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.GapListener;
import org.kingcobra.bft.internal.client.Replies;
import org.kingcobra.bft.internal.runtime.GroupAccess.ReplySink;
import org.kingcobra.bft.model.ClientId;

class TopicSubscriptionTest {
    private final FakeGroup group = new FakeGroup();
    private final List<TopicEvent> heard = new ArrayList<>();
    private final List<OptionalLong> gaps = new ArrayList<>();
    private final FaultLog faults = new FaultLog(Replies.REPLICAS.get(0).id(), group, fault -> {});
    private final TopicSubscription subscription = new TopicSubscription(
            ClientId.AUTHORITY,
            "news",
            new GapListener(this::hear, gap -> gaps.add(gap.missed())),
            group,
            faults,
            dispute -> {});

    private void hear(TopicEvent event) {
        heard.add(event);
        if (event.payload().toStringUtf8().equals("poison")) {
            throw new IllegalStateException("the listener has a bug");
        }
    }

    @Test
    void theFirstEventNeedsThreeCopiesAndEachFurtherOneTwo() {
        tell(0, 5, "five");
        tell(1, 5, "five");
        assertEquals(List.of(), numbers());
        tell(2, 5, "five");
        assertEquals(List.of(5L), numbers());
        tell(3, 6, "six");
        assertEquals(List.of(5L), numbers());
        tell(1, 6, "six");
        assertEquals(List.of(5L, 6L), numbers());
    }

    /** The fault bound is tight: a subscriber cannot distinguish f+1 colluding replicas from correct ones. */
    @Test
    void oneFaultyReplicaCannotForgeAnEventButTwoCan() {
        tellAll(1, "one");
        tell(2, 2, "forged");
        assertEquals(List.of(1L), numbers());
        tell(3, 2, "forged");
        assertEquals("forged", heard.get(1).payload().toStringUtf8());
    }

    @Test
    void anEventThatCameEarlyWaitsForTheOneBefore() {
        tellAll(1, "one");
        tellAll(3, "three");
        assertEquals(List.of(1L), numbers());
        tellAll(2, "two");
        assertEquals(List.of(1L, 2L, 3L), numbers());
    }

    /** The group has forgotten how far it had counted. */
    @Test
    void aTopicThatWasSilentForLongGoesOnWithAHigherNumber() {
        tellAll(1, "one");
        tell(0, 70, "invented");
        ByteString again = Replies.first("news", 90, ByteString.copyFromUtf8("ninety"));
        group.sinks.get(0).receive(0, Replies.signed(0, 900, again));
        assertEquals(List.of(1L), numbers());
        group.sinks.get(0).receive(1, Replies.signed(1, 900, again));
        tellAll(91, "ninety-one");
        assertEquals(List.of(1L, 90L, 91L), numbers());
    }

    @Test
    void withOneReplicaDownAndOneFarBehindTheFirstEventIsStillFound() {
        group.eventBytesMax = 1 << 20;
        int lead = 1_000; // more than there is room for
        for (long number = 1; number <= lead; number++) {
            tell(1, number, "event");
            tell(2, number, "event");
        }
        for (long number = 1; number <= lead; number++) {
            tell(3, number, "event");
        }
        long first = numbers().get(0);
        assertTrue(first > 1, "the oldest were dropped");
        assertEquals(List.of(OptionalLong.empty()), gaps);
        assertEquals(LongStream.rangeClosed(first, lead).boxed().toList(), numbers());
    }

    /** Two replicas are so far ahead that their copies find no room, one is down: the next event would never get its second copy. */
    @Test
    void aSubscriptionWhoseNextEventHasLostItsCopiesGoesOnWithALaterOne() {
        tellAll(1, "one");
        group.eventBytesMax = 4 * 4_096; // two copies of each replica
        for (int replica = 1; replica <= 3; replica++) {
            for (long number = 2; number <= 10; number++) {
                tell(replica, number, "event");
            }
        }
        for (long number = 11; number <= 20; number++) {
            for (int replica = 1; replica <= 3; replica++) {
                tell(replica, number, "event");
            }
        }
        assertEquals(20, numbers().get(numbers().size() - 1));
        assertEquals(numbers().stream().sorted().distinct().toList(), numbers());
        assertTrue(numbers().size() < 20, "their numbers show that some are left out");
        assertEquals(
                20 - heard.size(),
                gaps.stream().mapToLong(OptionalLong::orElseThrow).sum());
    }

    @Test
    void aReplicaThatFalsifiesAnEventIsNamed() {
        tell(3, 1, "false");
        tellAll(1, "one");
        assertEquals(3, faults.list().get(0).replica());
        assertTrue(faults.list().get(0).isProof());
        assertEquals(1, faults.list().size());
    }

    @Test
    void aSlowListenerGetsTheGapAndAFastOneLosesNothing() {
        List<Runnable> blocked = new ArrayList<>();
        List<Object> seen = new ArrayList<>();
        group.eventBytesMax = 350_000;
        group.listeners = blocked::add;
        subscribe(new GapListener(event -> seen.add(event.number()), seen::add));
        for (long number = 1; number <= 6; number++) {
            for (int replica = 0; replica < 4; replica++) {
                var copy = Replies.signed(replica, number, Replies.event("news", number, "x".repeat(100_000)));
                group.sinks.get(0).receive(replica, copy);
                group.sinks.get(1).receive(replica, copy);
            }
        }
        blocked.forEach(Runnable::run);
        assertEquals(List.of(new EventGap("news", OptionalLong.of(3)), 4L, 5L, 6L), seen);
        assertEquals(6, heard.size());
        assertEquals(List.of(), gaps);
    }

    @Test
    void neitherQuietSubscriptionsNorAFloodOnAnotherOneTakeTheRoomOfABurst() {
        group.eventBytesMax = 4 * 64_000;
        for (int quiet = 0; quiet < 200; quiet++) {
            subscribe(event -> {});
        }
        for (long number = 1; number <= 20; number++) {
            group.sinks.get(1).receive(3, Replies.signed(3, number, Replies.event("news", number, "x".repeat(20_000))));
        }
        for (int replica = 0; replica < 3; replica++) {
            for (long number = 1; number <= 25; number++) {
                tell(replica, number, "event");
            }
        }
        assertEquals(25, heard.size());
        assertEquals(List.of(), gaps);
    }

    @Test
    void eventsThatTheReplicasHaveDroppedBecomeGaps() {
        List.of(1, 4, 6).forEach(number -> tellAll(number, "event"));
        passTime();
        assertEquals(List.of(1L, 4L, 6L), numbers());
        assertEquals(List.of(OptionalLong.of(2), OptionalLong.of(1)), gaps);
    }

    @Test
    void standbysCauseNoGapByReconnectingOrFlooding() {
        subscription.established();
        group.eventBytesMax = 4 * 4_096;
        for (int standby : List.of(4, 5)) {
            for (long number = 1; number <= 5; number++) {
                group.sinks.get(0).receive(standby, Replies.signed(0, number, Replies.event("news", number, "x")));
            }
        }
        List.of(0, 4, 5).forEach(group.sinks.get(0)::linked);
        passTime();
        tellAll(7, "seven");
        assertEquals(List.of(7L), numbers());
        assertEquals(List.of(), gaps);

        for (int replica : List.of(4, 5, 0, 1)) {
            group.sinks.get(0).linked(replica);
            passTime();
        }
        assertEquals(List.of(OptionalLong.empty()), gaps);
    }

    @Test
    void aReconnectionIsAGapButOneReplicaCannotCauseAny() {
        subscription.established();
        tellAll(1, "one");
        tell(0, Long.MAX_VALUE, "invented");
        List.of(0, 0, 0).forEach(group.sinks.get(0)::linked);
        passTime();
        assertEquals(List.of(), gaps);
        List.of(1, 2, 3).forEach(group.sinks.get(0)::linked);
        passTime();
        assertEquals(List.of(OptionalLong.empty()), gaps);
    }

    private void subscribe(Consumer<TopicEvent> listener) {
        var unused = new TopicSubscription(ClientId.AUTHORITY, "news", listener, group, faults, dispute -> {});
    }

    private void passTime() {
        while (!group.timers.isEmpty()) {
            List<Runnable> due = List.copyOf(group.timers);
            group.timers.clear();
            due.forEach(Runnable::run);
        }
    }

    @Test
    void aReplicaThatInventsEventsCannotCrowdOutTheTrueOnes() {
        tellAll(1, "one");
        group.eventBytesMax = 1 << 20;
        for (long number = 2; number < 1_000; number++) {
            tell(0, 1_000_000 + number, "invented");
        }
        tell(1, 2, "two");
        tell(2, 2, "two");
        assertEquals(List.of(1L, 2L), numbers());
    }

    @Test
    void oneReplicaCannotFalsifyTheSequenceOfAnEvent() {
        tellAll(1, "one");
        group.sinks.get(0).receive(0, Replies.signed(0, 99, Replies.event("news", 2, "two")));
        tell(1, 2, "two");
        assertEquals(List.of(1L), numbers());
        tell(2, 2, "two");
        assertEquals(2, heard.get(1).sequence());
    }

    @Test
    void repliesOtherTopicsAndNonsenseAreNotHeard() {
        for (int replica = 0; replica < 4; replica++) {
            ReplySink sink = group.sinks.get(0);
            sink.receive(replica, Replies.signed(replica, 1, Replies.event("olds", 1, "one")));
            sink.receive(replica, Replies.signed(replica, 1, Replies.event("news", 0, "zero")));
            sink.receive(replica, Replies.signed(replica, 1, Replies.event("news", -1, "minus one")));
            sink.receive(
                    replica,
                    Replies.signed(
                            replica, 1, Replies.reply(Replies.REPLICAS.get(0).id(), 1, "a reply")));
            sink.receive(
                    replica, Replies.signed(replica, 1, com.google.protobuf.ByteString.copyFromUtf8("no leaf at all")));
        }
        assertEquals(List.of(), numbers());
    }

    @Test
    void aListenerThatThrowsIsToldTheNextEventAllTheSame() {
        tellAll(1, "poison");
        tellAll(2, "two");
        assertEquals(List.of(1L, 2L), numbers());
    }

    @Test
    void aClosedSubscriptionIsSilent() {
        tellAll(1, "one");
        ReplySink sink = group.sinks.get(0);
        subscription.close();
        for (int replica = 0; replica < 4; replica++) {
            sink.receive(replica, Replies.signed(replica, 2, Replies.event("news", 2, "two")));
        }
        assertEquals(List.of(1L), numbers());
        assertEquals(List.of(), group.sinks);
    }

    @Test
    void aSmallCopyDoesNotHideTheMemoryOfALargeOne() {
        tellAll(1, "one");
        group.eventBytesMax = 4 * 16_000;
        tell(0, 1_000, "x".repeat(12_000));
        tell(0, 1_000, "small");

        tell(0, 1_001, "no room");
        ByteString start = Replies.first("news", 1_000, ByteString.EMPTY);
        group.sinks.get(0).receive(1, Replies.signed(1, 1, start));
        group.sinks.get(0).receive(2, Replies.signed(2, 1, start));
        tell(1, 1_001, "no room");

        assertEquals(List.of(1L, 1_000L), numbers());
    }

    private void tellAll(long number, String payload) {
        for (int replica = 0; replica < 4; replica++) {
            tell(replica, number, payload);
        }
    }

    private void tell(int replica, long number, String payload) {
        group.sinks.get(0).receive(replica, Replies.signed(replica, number, Replies.event("news", number, payload)));
    }

    private List<Long> numbers() {
        return heard.stream().map(TopicEvent::number).toList();
    }
}
