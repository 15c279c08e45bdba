package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.internal.order.BatchPacing.AMPLE_ENVELOPES;
import static org.kingcobra.bft.internal.order.BatchPacing.LOCAL_BYTES_MAX;
import static org.kingcobra.bft.internal.order.BatchPacing.LOCAL_MICROS_MAX;
import static org.kingcobra.bft.internal.order.BatchPacing.RETURNING_MIN;
import static org.kingcobra.bft.internal.order.BatchPacing.RETURN_MICROS_MAX;
import static org.kingcobra.bft.internal.order.TestReplica.batch;
import static org.kingcobra.bft.internal.order.TestReplica.certificate;
import static org.kingcobra.bft.internal.order.TestReplica.sent;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.testing.TestKeys;

/** When a leader on a local network proposes. */
class BatchPacingTest {
    private static final List<String> SECOND = List.of("PROPOSE 0.2", "WRITE 0.2");

    private static final ClientId CLIENT = TestKeys.named("client").id();

    private final TestReplica leader =
            new TestReplica(0, Incarnation.first(4), OrderSettings.DEFAULT, new TestReplica.Trust() {
                @Override
                public Applicant admits(ByteString envelope, Digest digest) {
                    return Applicant.of(CLIENT);
                }
            });

    private void measures(long roundTripMicros, int... peers) {
        long sentMicros = leader.now;
        leader.tickAt(sentMicros + roundTripMicros);
        for (int peer : peers) {
            leader.receive(peer, new Message.Echo(sentMicros, 0));
        }
    }

    private static Batch envelopes(String name, int count) {
        return batch(IntStream.range(0, count).mapToObj(i -> name + i).toArray(String[]::new));
    }

    /** The envelopes arrive together. Returns what the leader sends. */
    private List<String> submit(Batch envelopes) {
        for (ByteString envelope : envelopes.envelopes()) {
            leader.replica.submit(envelope, leader.now);
        }
        return sent(leader.replica.step(new Event.Settled(), leader.now));
    }

    private void executesFirstBatch(int envelopes, long tookMicros) {
        Batch first = envelopes("first ", envelopes);
        assertEquals(List.of("PROPOSE 0.1", "WRITE 0.1"), submit(first));
        leader.now += tookMicros;
        leader.decides(1, first);
        leader.executes(1);
    }

    @Test
    void aSmallBatchWaitsUntilTheEarlierOneIsDecided() {
        measures(LOCAL_MICROS_MAX, 1, 2);
        submit(batch("a"));

        assertEquals(List.of(), submit(batch("b", "c")));
        assertEquals(SECOND, sent(leader.decides(1, batch("a"))));
    }

    @Test
    void anAmpleBatchOverlapsTheEarlierOne() {
        measures(LOCAL_MICROS_MAX, 1, 2);
        submit(batch("a"));

        assertEquals(List.of(), submit(envelopes("next ", AMPLE_ENVELOPES - 1)));
        assertEquals(SECOND, submit(batch("last")));
    }

    @Test
    void smallBatchesOverlapAcrossADistance() {
        measures(LOCAL_MICROS_MAX + 1, 1, 2);
        submit(batch("a"));

        assertEquals(SECOND, submit(batch("b")));
    }

    @Test
    void smallBatchesOverlapOnASlowDisk() {
        measures(0, 1, 2);
        IntStream.range(0, 3).forEach(_ -> leader.replica.fsyncLatencies().onSynced(LOCAL_MICROS_MAX + 1));
        submit(batch("a"));

        assertEquals(SECOND, submit(batch("b")));
    }

    @Test
    void aSlowDiskDoesNotCountIfVotesDoNotWaitForIt() {
        measures(0, 1, 2);
        leader.replica.fsyncLatencies().setVotesWait(false);
        IntStream.range(0, 3).forEach(_ -> leader.replica.fsyncLatencies().onSynced(LOCAL_MICROS_MAX + 1));
        submit(batch("a"));

        assertEquals(List.of(), submit(batch("b")));
    }

    @Test
    void aSmallBatchOverlapsOneOfManyBytes() {
        measures(0, 1, 2);
        submit(batch("a".repeat(LOCAL_BYTES_MAX + 1)));

        assertEquals(SECOND, submit(batch("b")));
    }

    @Test
    void onePeerCannotMakeTheGroupSeemLocal() {
        measures(0, 1);
        submit(batch("a"));

        assertEquals(SECOND, submit(batch("b")));
    }

    @Test
    void theLeaderProposesOnceTheClientsOfTheLastBatchHaveReturned() {
        measures(0, 1, 2);
        executesFirstBatch(RETURNING_MIN, 1_000);

        assertEquals(List.of(), submit(envelopes("next ", RETURNING_MIN - 1)));
        assertEquals(SECOND, submit(batch("last")));
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 3 * RETURN_MICROS_MAX})
    void itWaitsForThemAsLongAsTheirBatchHasTakenAndNeverLong(long tookMicros) {
        measures(0, 1, 2);
        executesFirstBatch(RETURNING_MIN, tookMicros);
        long dueMicros = leader.now + Math.min(tookMicros, RETURN_MICROS_MAX);

        assertEquals(List.of(), submit(batch("next")));
        assertEquals(dueMicros, leader.replica.nextWakeMicros());
        assertEquals(List.of(), sent(leader.tickAt(dueMicros - 1)));
        assertEquals(SECOND, sent(leader.tickAt(dueMicros)));
    }

    @Test
    void clientsThatTakeTurnsInTwoBatchesComeTogetherInOne() {
        measures(0, 1, 2);
        Batch first = envelopes("first ", RETURNING_MIN - 1);
        submit(first);
        submit(batch("late"));
        leader.now += 1_000;
        leader.replica.step(
                new Event.Received(1, new Message.Decided(certificate(SignedKind.ACCEPT, 0, 1, first), first)),
                leader.now);

        assertEquals(List.of(), sent(leader.executes(1)));
        assertEquals(SECOND, submit(envelopes("next ", RETURNING_MIN - 1)));
    }

    @ParameterizedTest
    @CsvSource({"2000000, true", "1, false"})
    void itDoesNotWaitAfterABatchThatWasShortOfExecutionTime(long steps, boolean isFinished) {
        measures(0, 1, 2);
        Batch first = envelopes("first ", RETURNING_MIN);
        submit(first);
        leader.now += 1_000;
        leader.decides(1, first);
        leader.replica.submit(ByteString.copyFromUtf8("next"), leader.now);
        EnvelopeWork work = new EnvelopeWork(first.digests().getFirst(), CLIENT, 1, steps, true, isFinished);

        assertEquals(SECOND, sent(leader.handle(new Event.Executed(1, Optional.empty(), List.of(work)))));
    }

    @Test
    void itDoesNotWaitForTheClientsOfASmallBatch() {
        measures(0, 1, 2);
        executesFirstBatch(RETURNING_MIN - 1, 1_000);

        assertEquals(SECOND, submit(batch("next")));
    }

    @Test
    void itDoesNotWaitForDistantClients() {
        measures(LOCAL_MICROS_MAX + 1, 1, 2);
        executesFirstBatch(RETURNING_MIN, 1_000);

        assertEquals(SECOND, submit(batch("next")));
    }
}
