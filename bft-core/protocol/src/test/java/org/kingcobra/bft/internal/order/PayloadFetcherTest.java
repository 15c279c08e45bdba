package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.internal.order.TestReplica.sent;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.Refusal;

/** HAVE and WANT: a large body crosses a link once, and a faulty holder delays it by a bounded time. */
class PayloadFetcherTest {
    private static final int BYTES = 20_000;
    private static final Batch LARGE = TestReplica.batch("x".repeat(BYTES));
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT.withTimersMicros(1_000_000, 100_000, 1_000_000);

    private final TestReplica leader = new TestReplica(0, Incarnation.first(4), SETTINGS);
    private final TestReplica follower = new TestReplica(1, Incarnation.first(4), SETTINGS);

    private static Message have(long sequence, int bytes) {
        return new Message.Have(new MessageBodyId(MessageBodyId.Kind.FOUND_BATCH, sequence, LARGE.digest()), bytes);
    }

    private static Message haveEnvelope() {
        return new Message.Have(
                new MessageBodyId(MessageBodyId.Kind.FORWARD, 1, LARGE.digests().get(0)), BYTES);
    }

    private static List<String> wants(List<Effect> effects) {
        return sent(effects).stream().filter(words -> words.startsWith("Want")).toList();
    }

    private void proposeByDigests(long sequence) {
        follower.receive(0, TestReplica.propose(0, sequence, LARGE).inlineUpTo(0));
    }

    @Test
    void anUnansweredFetchOfAProposalIsRepeatedUntilTheBatchIsHere() {
        proposeByDigests(1);
        assertEquals(List.of("Status", "FetchBatch >0"), sent(follower.tickAt(100_000)));

        follower.receive(0, new Message.FoundBatch(1, LARGE));
        assertEquals(List.of("Ping >0", "Status"), sent(follower.tickAt(200_000)));
    }

    @Test
    void aStalledPeerGetsNamesAndNoBodies() {
        leader.decides(1, LARGE);
        leader.submit("y".repeat(BYTES));
        for (int period = 0; period < 3; period++) {
            leader.now += 100_000;
            assertEquals(
                    List.of("Have >3", "WRITE 0.2 >3", "Have >3"),
                    sent(leader.receive(3, TestReplica.status(0, true, 0, 0, 0))));
        }
    }

    @Test
    void smallBodiesComeUnwantedOnlyUpToALimit() {
        Batch small = TestReplica.batch("x".repeat(BYTES / 2));
        leader.decides(1, small);
        for (String answer : List.of("FoundBatch >3", "FoundBatch >3", "Have >3")) {
            assertEquals(List.of(answer), sent(leader.receive(3, new Message.FetchBatch(1, small.digest()))));
        }
    }

    @Test
    void oneHolderIsAskedAtATimeWhateverKindOfBodyTheOthersOffer() {
        proposeByDigests(1);
        assertEquals(List.of("Want >0"), wants(follower.receive(0, have(1, BYTES))));
        assertEquals(List.of(), wants(follower.receive(2, have(1, BYTES))));
        assertEquals(List.of(), wants(follower.receive(3, new Message.Have(MessageBodyId.decisions(1, 5), BYTES))));

        assertEquals(List.of("Want >2"), wants(follower.handle(new Event.Unlinked(0))));
    }

    @Test
    void aHolderThatOverstatesAndWithholdsCostsOneTimeoutAndThenComesLast() {
        proposeByDigests(1);
        follower.receive(3, have(1, Integer.MAX_VALUE));
        follower.receive(2, have(1, BYTES));
        follower.receive(3, have(1, Integer.MAX_VALUE));
        assertEquals(List.of("Want >2"), wants(follower.waitUntil(1_000_001)));
        follower.receive(2, new Message.FoundBatch(1, LARGE));

        proposeByDigests(2);
        assertEquals(List.of(), wants(follower.receive(3, have(2, BYTES))));
        assertEquals(List.of("Want >2"), wants(follower.receive(2, have(2, BYTES))));
    }

    @Test
    void aBatchThatNothingNamesIsNotWanted() {
        assertEquals(List.of(), sent(follower.receive(3, have(1, BYTES))));
        assertEquals(Optional.of(Refusal.NOT_NEEDED), follower.replica.refusal());
    }

    @Test
    void acrossADistanceTheClientsCopyIsAwaitedAndUsed() {
        RoundTripsTest.measure(follower, 80, 0, 80, 80);
        proposeByDigests(1);
        assertEquals(List.of(), wants(follower.receive(0, have(1, BYTES))));

        assertEquals(List.of("WRITE 0.1"), sent(follower.submit("x".repeat(BYTES))));
        assertEquals(List.of(), wants(follower.waitUntil(follower.now + 900_000)));
    }

    @Test
    void aLeaderPullsAnEnvelopeFromOneFollowerAndThenFromAll() {
        assertEquals(List.of("Want >1"), wants(leader.receive(1, haveEnvelope())));
        assertEquals(List.of(), wants(leader.receive(2, haveEnvelope())));
        leader.receive(3, haveEnvelope());
        assertEquals(List.of("Want >2", "Want >3"), wants(leader.waitUntil(150_000)));
    }

    @Test
    void aLeaderPullsNoEnvelopeThatItHasJustExecuted() {
        leader.decides(1, LARGE);
        leader.executes(1);
        assertEquals(List.of(), wants(leader.receive(1, haveEnvelope())));
    }

    @Test
    void aHolderCannotReserveFutureBodiesAgainAndAgain() {
        Message everything = new Message.Have(MessageBodyId.decisions(1, Long.MAX_VALUE), Integer.MAX_VALUE);
        follower.receive(3, everything);
        follower.receive(3, everything);
        assertEquals(List.of("Want >3"), wants(follower.waitUntil(1_200_000)));

        proposeByDigests(1);
        assertEquals(List.of("Want >0"), wants(follower.receive(0, have(1, BYTES))));
    }

    /** Small offers fail quickly, so the doubt about their holder ends soon. */
    private void failFourTimes(int holder) {
        for (int failure = 0; failure < 4; failure++) {
            Message nothing = new Message.Have(MessageBodyId.decisions(1, Long.MAX_VALUE), 0);
            assertEquals(List.of("Want >" + holder), wants(follower.receive(holder, nothing)));
            follower.waitUntil(follower.now + 1_000_000);
        }
    }

    @Test
    void aHolderCannotBuyALongReservationWithQuickFailures() {
        failFourTimes(3);
        Message everything = new Message.Have(MessageBodyId.decisions(1, Long.MAX_VALUE), Integer.MAX_VALUE);
        assertEquals(List.of("Want >3"), wants(follower.receive(3, everything)));

        proposeByDigests(1);
        assertEquals(List.of("Want >0"), wants(follower.receive(0, have(1, BYTES))));
    }

    @Test
    void theFailuresOfAnAccompliceBuyNoLongReservation() {
        failFourTimes(3);
        Message everything = new Message.Have(MessageBodyId.decisions(1, Long.MAX_VALUE), Integer.MAX_VALUE);
        assertEquals(List.of("Want >2"), wants(follower.receive(2, everything)));

        proposeByDigests(1);
        assertEquals(List.of(), wants(follower.receive(0, have(1, BYTES))));
        assertEquals(List.of("Want >0"), wants(follower.waitUntil(follower.now + 1_000_001)));
    }
}
