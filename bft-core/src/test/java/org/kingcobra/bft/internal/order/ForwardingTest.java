package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.order.Admitting.Admission;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** Envelopes that a leader passes over, while it serves others. An envelope's first character names its client. */
class ForwardingTest {
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(8, 1 << 20)
            .withBatchesUpTo(400, 1 << 25)
            .withTimersMicros(1_000L * TIMEOUT_MILLIS, 100_000, 1_000_000);

    private final Scene follower = scene(2);
    /** When an envelope of client 1 was forwarded. */
    private final List<Long> forwardsMillis = new ArrayList<>();

    private final List<Long> suspicionsMillis = new ArrayList<>();

    static Scene scene(int seat) {
        return new Scene(seat, Incarnation.first(4), SETTINGS, new Scene.Trust() {
            @Override
            public Applicant admits(ByteString envelope, Digest digest) {
                return Applicant.of(
                        new ClientId(Digest.of(envelope.substring(0, 1)).bytes()));
            }
        });
    }

    private static String envelope(int client, int bytes) {
        return client + "x".repeat(bytes - 1);
    }

    private static Admission submit(Scene scene, String envelope) {
        return scene.replica.submit(ByteString.copyFromUtf8(envelope), scene.now);
    }

    private void watch(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send
                    && send.message() instanceof Message.Forward forward
                    && forward.envelope().byteAt(0) == '1') {
                forwardsMillis.add(follower.now / 1_000);
            } else if (effect instanceof Effect.Broadcast all && all.message() instanceof Message.Suspect) {
                suspicionsMillis.add(follower.now / 1_000);
            }
        }
    }

    /** The leader answers every PING. */
    private void advanceTo(int millis) {
        follower.now = 1 + 1_000L * millis;
        if (follower.replica.nextWakeMicros() <= follower.now) {
            List<Effect> effects = follower.tickAt(follower.now);
            watch(effects);
            if (Scene.said(effects).contains("Ping >0")) {
                watch(follower.hear(0, new Message.Pong()));
            }
        }
    }

    private void order(Batch batch) {
        long sequence = follower.replica.executed() + 1;
        watch(follower.decides(sequence, batch));
        watch(follower.executes(sequence));
    }

    /** Client 2 is served every 10 ms, and the victims repeat their requests. */
    private void censor(int millis, String... victims) {
        for (int now = 0; now < millis; now++) {
            advanceTo(now);
            if (now % 200 == 0) {
                List.of(victims).forEach(victim -> watch(follower.submit(victim)));
            }
            if (now % 10 == 5) {
                watch(follower.submit("2 " + now));
            } else if (now % 10 == 7) {
                order(Scene.batch("2 " + (now - 2)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 30_000, 100_000, 900_000})
    void aLeaderThatCensorsAnEnvelopeOfAnySizeIsSuspectedInTime(int bytes) {
        censor(TIMEOUT_MILLIS + 10, envelope(1, bytes));

        assertEquals(List.of((long) TIMEOUT_MILLIS), suspicionsMillis);
        assertEquals(2, forwardsMillis.size(), forwardsMillis::toString);
    }

    @Test
    void anEnvelopeThatKeepsLosingItsPlaceIsForwardedAsSkippedOnce() {
        censor(TIMEOUT_MILLIS / 2, envelope(3, 30_000), envelope(1, 20_000));

        assertEquals(1, forwardsMillis.size(), forwardsMillis::toString);
    }

    @Test
    void envelopesThatOnlyTheLeaderGotHideNoSkippedOne() {
        watch(follower.submit("1 cut off"));
        Batch open = Batch.EMPTY;
        for (int now = 0; now < TIMEOUT_MILLIS / 8; now += 5) {
            advanceTo(now);
            watch(follower.submit("2 " + now));
            Batch next = Scene.batch("2 " + now, "0 " + now);
            watch(follower.hear(0, Scene.propose(0, 1 + now / 5, next)));
            if (!open.isEmpty()) {
                order(open);
            }
            open = next;
        }

        assertEquals(1, forwardsMillis.size());
        assertTrue(forwardsMillis.get(0) >= TIMEOUT_MILLIS / 16, forwardsMillis::toString);
    }

    @Test
    void oneLargeEnvelopeATimeoutIsNeitherRefusedNorDisplacedForSmallOnes() {
        assertEquals(Admission.Outcome.TAKEN, submit(follower, "2 before").outcome());
        assertEquals(
                Admission.Outcome.TAKEN, submit(follower, envelope(1, 900_000)).outcome());
        assertEquals(new Admission(Admission.Outcome.TAKEN, "", List.of()), submit(follower, "2 after"));
        order(Scene.batch(envelope(1, 900_000)));
        follower.now += 1_000L * TIMEOUT_MILLIS - 1;

        assertEquals(
                Admission.Outcome.BUSY, submit(follower, envelope(3, 1_000_000)).outcome());
        follower.now++;
        assertEquals(
                Admission.Outcome.TAKEN,
                submit(follower, envelope(3, 1_000_000)).outcome());
    }

    @Test
    void clientsTakeTurnsAtThePlaceForLargeEnvelopes() {
        submit(follower, "2 small");
        submit(follower, envelope(3, 40_000));
        assertEquals(
                Admission.Outcome.BUSY, submit(follower, envelope(1, 200_000)).outcome());
        order(Scene.batch(envelope(3, 40_000)));
        follower.now += 1_000L * TIMEOUT_MILLIS;

        submit(follower, envelope(3, 40_001));

        assertEquals(
                Admission.Outcome.TAKEN, submit(follower, envelope(1, 200_000)).outcome());
    }

    /** Each of 32 clients has one small envelope pending, so none of them makes room. */
    @ParameterizedTest
    @ValueSource(ints = {100, 8_000, 30_000})
    void aRefusedEnvelopeGetsASafePlaceWhenItIsSentAgain(int bytes) {
        fillWithSmallOnes();
        assertEquals(
                Admission.Outcome.BUSY, submit(follower, envelope(1, bytes)).outcome());

        assertEquals(
                Admission.Outcome.TAKEN, submit(follower, envelope(1, bytes)).outcome());

        assertEquals(Admission.Outcome.BUSY, submit(follower, "2 small").outcome());
        assertEquals(33, follower.replica.pendingEnvelopes());
    }

    @Test
    void roomIsKeptForAnEarlierRefusedEnvelopeUntilItsClientGivesUp() {
        fillWithSmallOnes();
        submit(follower, envelope(1, 30_000));
        submit(follower, "2 later");

        follower.now += 900_000;
        assertEquals(Admission.Outcome.BUSY, submit(follower, "2 later").outcome());
        follower.now += 200_000;
        submit(follower, "2 later");

        assertEquals(Admission.Outcome.TAKEN, submit(follower, "2 later").outcome());
    }

    /** Otherwise a leader could raise and lower the bound so that the envelope is always in the wrong queue. */
    @Test
    void anEnvelopeThatWasLargeKeepsItsTurnAmongLargeOnesWhenTheBoundGrows() {
        submit(follower, envelope(3, 40_000));
        assertEquals(
                Admission.Outcome.BUSY, submit(follower, envelope(1, 140_000)).outcome());
        order(Scene.batch(envelope(3, 40_000)));
        order(Scene.batch(IntStream.range(0, 150).mapToObj(i -> "2 " + i).toArray(String[]::new)));
        submit(follower, "2 small");
        follower.now += 1_000L * TIMEOUT_MILLIS;

        assertEquals(
                Admission.Outcome.BUSY, submit(follower, envelope(4, 900_000)).outcome());
    }

    @Test
    void nobodyPassesAnEnvelopeThatWasFirstInTheQueueAndDidNotFit() {
        fillWithSmallOnes();
        List.of(envelope(3, 20_000), envelope(3, 20_000), envelope(1, 20_000), envelope(1, 20_000), "2 later")
                .forEach(envelope -> submit(follower, envelope));
        order(Scene.batch(envelope(3, 20_000)));

        assertEquals(Admission.Outcome.BUSY, submit(follower, "2 later").outcome());
        assertEquals(
                Admission.Outcome.TAKEN, submit(follower, envelope(1, 20_000)).outcome());
    }

    private void fillWithSmallOnes() {
        IntStream.range(0, 32).forEach(key -> submit(follower, (char) ('A' + key) + " small"));
    }

    /** Its bytes take far less time than as many bytes of small envelopes. */
    @Test
    void oneLargeEnvelopeDoesNotPassForAFastGroup() {
        submit(follower, envelope(1, 1_000_000));
        order(Scene.batch(envelope(1, 1_000_000)));

        long taken = IntStream.range(0, 250)
                .filter(i -> submit(follower, "2 " + i).outcome() == Admission.Outcome.TAKEN)
                .count();

        assertEquals(32, taken);
    }

    @ParameterizedTest
    @CsvSource({"20000, false", "30000, false", "20000, true", "30000, true"})
    void aFloodOfManyKeysDisplacesNothingThatAFollowerAwaits(int bytes, boolean wasPending) {
        Scene leader = scene(0);
        ByteString awaited = ByteString.copyFromUtf8(envelope(1, bytes));
        if (wasPending) {
            submit(leader, awaited.toStringUtf8());
        }
        leader.replica.step(new Event.Received(2, new Message.Forward(awaited)), leader.now);

        for (char key = 'A'; key <= 'z'; key++) {
            assertEquals(List.of(), submit(leader, key + " flood").displaced());
        }
    }

    @Test
    void aPeerCannotProtectMoreThanItMayAwait() {
        Scene leader = scene(0);
        for (int i = 0; i < 100; i++) {
            leader.replica.step(
                    new Event.Received(2, new Message.Forward(ByteString.copyFromUtf8("1 " + i))), leader.now);
        }

        assertEquals(Admission.Outcome.TAKEN, submit(leader, "2 small").outcome());
        assertEquals(32 + 5 + 1, leader.replica.pendingEnvelopes());
    }

    /** Otherwise the follower that awaits it would blame a correct leader. */
    @Test
    void aLeaderKeepsALargeEnvelopeThatWasForwarded() {
        Scene leader = scene(0);
        submit(leader, envelope(3, 900_000));
        leader.replica.step(
                new Event.Received(2, new Message.Forward(ByteString.copyFromUtf8(envelope(1, 900_000)))), leader.now);

        assertEquals(List.of(), submit(leader, "2 small").displaced());
        assertEquals(3, leader.replica.pendingEnvelopes());
    }
}
