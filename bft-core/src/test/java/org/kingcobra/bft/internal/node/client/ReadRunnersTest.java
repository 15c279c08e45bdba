package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.session.SessionCodec;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.client.ClientEffect.SendRead;
import org.kingcobra.bft.internal.request.RequestedOperation;

/**
 * Which replicas run a query, and what a bad choice costs in virtual time. The measure is a client that sends each query to all replicas,
 * so that its reads take one round trip to the three correct ones.
 */
class ReadRunnersTest {
    private static final long SECOND = 1_000_000;
    private static final long TRY_MICROS = 125_000;
    private static final long WAIT_MICROS = TRY_MICROS / 8;
    private static final int READS = 2_000;
    private static final int ODD = 3;
    private static final ReadMark MARK = new ReadMark(0, 5, 5);

    private record Arrival(long micros, int replica, ReplicaNotice notice) {}

    private final FakeClientIo io = new FakeClientIo();
    private final ClientCore<String> core = new ClientCore<>(
            io,
            new ClientCore.Settings(8, 1, 1 << 20, SECOND, 15 * SECOND, TRY_MICROS, true, false),
            Identities.wellKnown("alice"),
            0,
            1);
    private final PriorityQueue<Arrival> arrivals = new PriorityQueue<>(Comparator.comparingLong(Arrival::micros));
    private final int[] queries = new int[4];
    private final Set<Integer> blamed = new TreeSet<>();
    private final List<RequestedOperation> ordered = new ArrayList<>();
    private Consumer<SendRead<?>> odd = this::answerCorrectly;
    private long roundTripMicros = 1_000;
    private long nowMicros;
    private int requests;

    private void answerCorrectly(SendRead<?> read) {
        answer(read, roundTripMicros, MARK, "true");
    }

    private void answer(SendRead<?> read, long afterMicros, ReadMark mark, String result) {
        ReadResponse response = read.query().isPresent()
                ? ReadResponse.of(mark, SessionCodec.encodeRead(Reply.done(result)))
                : ReadResponse.markOnly(mark);
        arrivals.add(new Arrival(
                nowMicros + afterMicros, read.replica(), new ReplicaNotice.ReadReply(read.number(), response)));
    }

    /** Returns the time that the reads have taken. None may be ordered. */
    private long read(int callers, int reads) {
        long startMicros = nowMicros;
        int begun = 0;
        int done = 0;
        while (done < reads) {
            if (begun < Math.min(reads, done + callers)) {
                core.read(
                        new RequestedOperation(1, ByteString.EMPTY),
                        "caller " + begun++,
                        nowMicros + 15 * SECOND,
                        nowMicros);
            } else if (arrivals.isEmpty()
                    || core.nextWakeMicros() <= arrivals.element().micros()) {
                nowMicros = core.nextWakeMicros();
                core.tick(nowMicros);
            } else {
                Arrival next = arrivals.remove();
                nowMicros = Math.max(nowMicros, next.micros());
                core.receive(next.replica(), next.notice(), nowMicros);
            }
            done += performEffects();
        }
        return nowMicros - startMicros;
    }

    private int performEffects() {
        int done = 0;
        for (ClientEffect<String> effect : core.takeEffects()) {
            switch (effect) {
                case SendRead<String> read -> {
                    requests++;
                    queries[read.replica()] += read.query().isPresent() ? 1 : 0;
                    Consumer<SendRead<?>> replica = read.replica() == ODD ? odd : this::answerCorrectly;
                    replica.accept(read);
                }
                case ClientEffect.Blame<String> blame ->
                    blamed.add(blame.fault().replica());
                case ClientEffect.Send<String> send when !blamed.isEmpty() -> ordered.addAll(send.operations());
                case ClientEffect.Repeat<String> _, ClientEffect.Resend<String> _ ->
                    assertFalse(ordered.isEmpty(), "only a challenge stays unanswered");
                default -> {
                    assertEquals(
                            "true",
                            assertInstanceOf(ClientEffect.ReadDone.class, effect)
                                    .reply()
                                    .text());
                    done++;
                }
            }
        }
        return done;
    }

    private void assertKeepsItsRate(int callers) {
        double share = (double) READS * roundTripMicros / callers / read(callers, READS);
        assertTrue(share >= 0.9, "share of the rate: " + share);
        assertTrue(Arrays.stream(queries).sum() < 2.1 * READS, Arrays.toString(queries));
    }

    @Test
    void twoOfFourReplicasRunEachQueryInTurnWithinOneRoundTrip() {
        assertEquals(100 * roundTripMicros, read(1, 100));
        assertArrayEquals(new int[] {50, 50, 50, 50}, queries);
        assertEquals(400, requests);
    }

    @Test
    void aReplicaWithoutALinkCostsNothing() {
        io.unlinked.add(ODD);
        odd = read -> {};
        assertEquals(100 * roundTripMicros, read(1, 100));
    }

    @Test
    void aReplicaThatIsCatchingUpGetsNoQuery() {
        reportCatchingUp(ODD);
        read(1, 100);
        assertEquals(0, queries[ODD]);
    }

    private void reportCatchingUp(int replica) {
        core.receive(replica, new ReplicaNotice.Busy(core.instance(), 1, Admission.CATCHING_UP), nowMicros);
    }

    @Test
    void aSilentReplicaIsAvoidedUntilItAnswersAgain() {
        odd = read -> {};
        assertKeepsItsRate(1);
        odd = this::answerCorrectly;
        read(1, READS);
        assertTrue(queries[ODD] > READS / 5, Arrays.toString(queries));
    }

    @Test
    void passingOverTwoCorrectReplicasForcesNoFaultyRunner() {
        reportCatchingUp(0);
        reportCatchingUp(1);
        odd = read -> {};
        assertKeepsItsRate(1);
    }

    /** A replica that claims a newer state cannot be outvoted. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFalseRunnerIsAvoidedEvenIfItEscapesBlame(boolean claimsNewerState) {
        odd = read -> answer(read, 1, claimsNewerState ? new ReadMark(0, 5, 6) : MARK, "false");
        assertEquals(5 * roundTripMicros, read(1, 4), "one read takes a second round trip");
        assertKeepsItsRate(1);
        assertEquals(claimsNewerState ? Set.of() : Set.of(ODD), blamed);
        assertEquals(claimsNewerState ? 0 : 2, ordered.size(), "one challenge and one report");
    }

    @ParameterizedTest
    @CsvSource({"1, 500", "1, 4000", "1, " + (WAIT_MICROS - 1), "8, " + (WAIT_MICROS - 1)})
    @Tag("full")
    void aRunnerGainsLittleByAnsweringBeforeTheWaitEnds(int callers, long lateMicros) {
        odd = read -> answer(read, read.query().isPresent() ? roundTripMicros + lateMicros : 1, MARK, "true");
        assertKeepsItsRate(callers);
        assertEquals(4 * READS, requests, "no wait has ended");
    }

    @Test
    void aLaggingRunnerIsAvoided() {
        odd = read -> {
            if (read.minimum() == 0) {
                answer(read, 1, new ReadMark(0, 4, 4), "stale");
            }
        };
        assertKeepsItsRate(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {60_000, 79_000, 300_000})
    void aDistantReplicaIsAvoidedEvenByAClientThatSeldomReads(long distantMicros) {
        roundTripMicros = 40_000;
        odd = read -> answer(read, distantMicros, MARK, "true");
        int delayed = 0;
        for (int minute = 0; minute < 200; minute++) {
            nowMicros += 60 * SECOND;
            delayed += read(1, 1) > roundTripMicros ? 1 : 0;
        }
        assertTrue(delayed <= 10, "delayed reads: " + delayed);
    }
}
