package org.kingcobra.bft.internal.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.pool.EnvelopeWork.BATCH_STEPS_MAX;
import static org.kingcobra.bft.internal.pool.EnvelopeWork.CLIENT_STEPS_MAX;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.pool.RequestPool.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** The rules of admission and their bounds. The word before an envelope's first space names its key, as {@code party/client} or alone. */
class RequestPoolTest {
    private static final int WINDOW = 8;
    private static final int REPLICAS = 4;

    private static Request request(String text) {
        ByteString envelope = ByteString.copyFromUtf8(text);
        String key = text.split(" ", 2)[0];
        return new Request(envelope, Digest.of(envelope), id(key.split("/", 2)[0]), id(key), key.equals("replica"));
    }

    private static ClientId id(String name) {
        return new ClientId(Digest.of(ByteString.copyFromUtf8(name)).bytes());
    }

    private static List<String> texts(List<Request> requests) {
        return requests.stream()
                .map(request -> request.envelope().toStringUtf8())
                .toList();
    }

    /** Returns the envelopes that were dropped. */
    private static List<String> add(RequestPool pool, String... texts) {
        List<Request> dropped = new ArrayList<>();
        for (String text : texts) {
            dropped.addAll(pool.add(request(text), 1));
        }
        return texts(dropped);
    }

    /** A leader with a window of proposals, and an executor that keeps to the limits of a batch. */
    private static final class Leader {
        final RequestPool pool;
        final ToLongFunction<String> steps;
        final ArrayDeque<List<Request>> unexecuted = new ArrayDeque<>();
        final List<String> finished = new ArrayList<>();
        final Map<ClientId, Long> spentSteps = new HashMap<>();
        final Map<ClientId, Long> stepsByClient = new HashMap<>();
        long executed;

        Leader(int batchEnvelopesMax, ToLongFunction<String> steps) {
            this.pool = new RequestPool(4_096, batchEnvelopesMax, 1 << 20);
            this.steps = steps;
        }

        void propose() {
            while (unexecuted.size() < WINDOW) {
                List<Request> batch = pool.take(executed + unexecuted.size() + 1);
                if (batch.isEmpty()) {
                    return;
                }
                unexecuted.add(batch);
            }
        }

        void executeOne() {
            propose();
            List<Request> batch = unexecuted.remove();
            List<EnvelopeWork> work = new ArrayList<>();
            Map<ClientId, Long> used = new HashMap<>();
            long left = BATCH_STEPS_MAX;
            for (Request request : batch) {
                long needed = steps.applyAsLong(request.envelope().toStringUtf8());
                long allowed = Math.min(left, CLIENT_STEPS_MAX - used.getOrDefault(request.account(), 0L));
                long spent = Math.min(needed, allowed);
                left -= spent;
                spentSteps.merge(request.account(), spent, Long::sum);
                stepsByClient.merge(request.client(), spent, Long::sum);
                used.merge(request.account(), spent, Long::sum);
                work.add(new EnvelopeWork(
                        request.digest(),
                        request.account(),
                        request.client(),
                        request.envelope().size(),
                        spent,
                        spent == needed,
                        spent == needed));
                if (spent == needed) {
                    finished.add(request.envelope().toStringUtf8());
                }
            }
            pool.executed(++executed, batch.stream().map(Request::digest).toList(), work, executed);
        }

        long finishedOf(String key) {
            return finished.stream().filter(text -> text.startsWith(key + " ")).count();
        }
    }

    private static void addMany(RequestPool pool, String key, int count) {
        for (int i = 0; i < count; i++) {
            add(pool, key + " " + i);
        }
    }

    private static long costOf(String text) {
        return text.contains("heavy") ? CLIENT_STEPS_MAX : 100;
    }

    @Test
    void theClientsOfAPartyTakeTurnsWithinItsTurn() {
        RequestPool pool = new RequestPool(64, 8, 1_024);
        add(pool, "p/a 1", "p/a 2", "p/a 3", "p/b 1", "q/a 1", "q/a 2", "q/a 3", "q/a 4");
        assertEquals(
                List.of("p/a 1", "q/a 1", "p/b 1", "q/a 2", "p/a 2", "q/a 3", "p/a 3", "q/a 4"), texts(pool.take(1)));
    }

    @Test
    void theLongestClientOfTheLongestPartyDropsItsNewestEnvelope() {
        RequestPool pool = new RequestPool(8, 64, 1_024);
        add(pool, "p/a 1", "p/a 2", "p/a 3", "p/b 1", "p/c 1", "q/a 1", "q/a 2", "q/a 3");
        assertEquals(List.of("p/a 3", "p/a 2"), add(pool, "q/a 4", "p/d 1"));
    }

    @Test
    void aCheapEnvelopeWaitsForOneBatchOfAnExpensiveClientOfItsParty() {
        Leader leader = new Leader(64, RequestPoolTest::costOf);
        add(leader.pool, "p/light 0", "p/heavy first");
        while (leader.finished.size() < 2) {
            leader.executeOne();
        }
        addMany(leader.pool, "p/heavy", 50);
        for (int i = 1; i <= 10; i++) {
            leader.propose();
            add(leader.pool, "p/light " + i);
            leader.executeOne();
            leader.executeOne();
            assertEquals(1 + i, leader.finishedOf("p/light"));
        }
    }

    @Test
    void aBatchSkipsAPartyWhoseShareCannotPayForItsNextEnvelope() {
        Leader leader = new Leader(64, RequestPoolTest::costOf);
        for (String text : List.of("p/light 0", "p/heavy 0", "q/light 0")) {
            add(leader.pool, text);
            leader.executeOne();
        }
        add(leader.pool, "p/heavy 1", "p/light 1");
        assertEquals(List.of("p/light 1"), texts(leader.pool.take(4)));
        assertEquals(List.of("p/heavy 1"), texts(leader.pool.take(5)));
        leader.pool.reset();

        leader.pool.forward(1, request("p/heavy 1"));
        add(leader.pool, "q/light 1");
        assertEquals(List.of("p/heavy 1", "q/light 1"), texts(leader.pool.take(4)));
    }

    @Test
    void anExpensiveClientDoesNotMakeTheNewClientsOfItsPartySeemExpensive() {
        Leader leader = new Leader(64, RequestPoolTest::costOf);
        List<String> first = new ArrayList<>(List.of("p/heavy 0"));
        IntStream.range(0, 12).forEach(key -> first.add("p/" + key + " x"));
        first.add("p/heavy 1");
        for (String text : first) {
            add(leader.pool, text);
            leader.executeOne();
        }
        add(leader.pool, "p/a 1", "p/b 1", "p/c 1");
        assertEquals(3, leader.pool.take(leader.executed + 1).size());
    }

    @Property(tries = 20)
    void partiesGetEqualStepsAndSoDoTheClientsOfEach(
            @ForAll @IntRange(min = 2, max = 4) int clients, @ForAll @IntRange(max = 127) int seed) {
        Leader leader = new Leader(64, text -> CLIENT_STEPS_MAX >> ((seed >> (text.charAt(2) - 'a')) & 3));
        addMany(leader.pool, "q/e", 1_200);
        IntStream.range(0, clients).forEach(client -> addMany(leader.pool, "p/" + (char) ('a' + client), 600));
        while (leader.executed < 120) {
            leader.executeOne();
        }
        double slack = 2.0 * CLIENT_STEPS_MAX + 2.0 * BATCH_STEPS_MAX;
        double ofParty = leader.spentSteps.getOrDefault(id("p"), 0L);
        assertEquals((double) leader.spentSteps.getOrDefault(id("q"), 0L), ofParty, slack);
        leader.stepsByClient.remove(id("q/e"));
        assertEquals(clients, leader.stepsByClient.size());
        leader.stepsByClient.values().forEach(steps -> assertEquals(ofParty / clients, (double) steps, slack));
    }

    @Test
    void anUnfinishedEnvelopePaysForEachTurnWithinItsParty() {
        RequestPool pool = new RequestPool(64, 1, 1_024);
        add(pool, "p/a 1", "p/a 2", "p/b 1", "p/b 2");
        assertEquals(10, Collections.frequency(serveUnfinished(pool), "p/b 1"), 1);
    }

    @Property(tries = 30)
    void newClientsWithoutEndStarveNoClientOfTheirPartyOrAnother(
            @ForAll @IntRange(min = 1, max = 64) int batchEnvelopesMax, @ForAll boolean areCheap) {
        Leader leader = new Leader(
                batchEnvelopesMax, text -> areCheap && text.endsWith("x") ? CLIENT_STEPS_MAX / 64 : CLIENT_STEPS_MAX);
        add(leader.pool, "p/victim 1", "p/victim 2", "q/victim 1", "q/victim 2");
        for (int key = 0; leader.finishedOf("p/victim") + leader.finishedOf("q/victim") < 4; key += 2) {
            add(leader.pool, "p/" + key + " x", "p/" + (key + 1) + " x");
            leader.executeOne();
            assertTrue(leader.executed < 2_000, "a victim starves");
        }
    }

    /** Followers forward their oldest envelopes, which are those of the client with the longest backlog. */
    @Test
    void aClientThatIsServedThroughTheSlotsSpendsNoTurnOfItsParty() {
        Leader leader = new Leader(64, text -> text.startsWith("p/light") ? 100 : CLIENT_STEPS_MAX);
        addMany(leader.pool, "p/heavy", 200);
        addMany(leader.pool, "q/busy", 200);
        for (int next = 0; leader.finishedOf("p/light") == 0; ) {
            for (int peer = 1; peer < REPLICAS; peer++) {
                do {
                    next++;
                } while (leader.finished.contains("p/heavy " + next % 200));
                leader.pool.forward(peer, request("p/heavy " + next % 200));
            }
            if (leader.executed == 60) {
                add(leader.pool, "p/light 1");
            }
            leader.executeOne();
            assertTrue(leader.executed < 60 + WINDOW + 2 * REPLICAS, "the light client starves");
        }
    }

    @Test
    void aWithdrawalDoesNotMakeTheCommandsOfItsKeySeemCheap() {
        Leader leader = new Leader(64, text -> CLIENT_STEPS_MAX);
        add(leader.pool, "a 1");
        leader.executeOne();
        Request withdrawal = request("withdrawals of a");
        leader.pool.add(withdrawal, 1);
        EnvelopeWork work = new EnvelopeWork(withdrawal.digest(), id("a"), 16, 0, true, true);

        leader.pool.executed(2, List.of(withdrawal.digest()), List.of(work), 2);

        add(leader.pool, "a 2", "a 3");
        assertEquals(List.of("a 2"), texts(leader.pool.take(3)));
    }

    @Test
    void theLongestQueueDropsItsNewestEnvelope() {
        RequestPool pool = new RequestPool(4, 64, 1_024);
        assertEquals(List.of("a 5"), add(pool, "a 1", "a 2", "a 3", "a 4", "a 5"));
        assertEquals(List.of("a 4", "a 3", "b 3"), add(pool, "b 1", "b 2", "b 3"));
        assertEquals(List.of("a 1", "b 1", "a 2", "b 2"), texts(pool.take(1)));
    }

    @Test
    void aLargeEnvelopeTakesTheCapacityOfManySmallOnes() {
        RequestPool pool = new RequestPool(4, 64, 1_024);
        String large = "b " + "x".repeat(2 * RequestPool.ENVELOPE_BYTES);
        assertEquals(List.of(), add(pool, "a 1", large));
        assertEquals(List.of(large), add(pool, "c 1"));
    }

    @Test
    void theOldestEnvelopeAndThoseOfReplicasOutlastAFloodOfKeys() {
        RequestPool pool = new RequestPool(4, 64, 1_024);
        add(pool, "a " + "x".repeat(RequestPool.ENVELOPE_BYTES), "b 1");
        assertEquals(List.of("c 1", "b 1", "d 1"), add(pool, "c 1", "replica 1", "replica 2", "d 1"));
        assertEquals(3, pool.size());
    }

    @Test
    void keysTakeTurnsAndEachKeepsItsOrder() {
        RequestPool pool = new RequestPool(64, 2, 1_024);
        add(pool, "a 1", "a 2", "a 3", "a 4", "a 5");
        assertEquals(List.of("a 1", "a 2"), texts(pool.take(1)));
        add(pool, "b 1", "b 2");
        assertEquals(List.of("a 3", "b 1"), texts(pool.take(2)));
        assertEquals(List.of("a 4", "b 2"), texts(pool.take(3)));
        assertEquals(List.of("a 5"), texts(pool.take(4)));
        assertEquals(List.of(), pool.take(5));
        pool.reset();
        assertEquals(List.of("a 1", "a 2"), texts(pool.take(1)));
    }

    @Test
    void anUnfinishedEnvelopePaysForEachTurnAlthoughOthersOfItsKeyWait() {
        RequestPool pool = new RequestPool(64, 1, 1_024);
        add(pool, "a 1", "a 2", "b 1", "b 2");
        List<String> served = serveUnfinished(pool);
        assertEquals(10, Collections.frequency(served, "b 1"), 1, served::toString);
    }

    private static List<String> serveUnfinished(RequestPool pool) {
        List<String> served = new ArrayList<>();
        for (long sequence = 1; sequence <= 20; sequence++) {
            Request next = pool.take(sequence).get(0);
            served.add(texts(List.of(next)).get(0));
            EnvelopeWork part =
                    new EnvelopeWork(next.digest(), next.account(), next.client(), 3, CLIENT_STEPS_MAX, true, false);
            pool.executed(sequence, List.of(next.digest()), List.of(part), sequence);
        }
        return served;
    }

    @Test
    void aBatchKeepsItsLimitOfBytesUnlessItHoldsOneEnvelope() {
        RequestPool pool = new RequestPool(64, 8, 100);
        List<String> all = List.of("a " + "x".repeat(48), "a " + "y".repeat(48), "a z", "a " + "z".repeat(99));
        add(pool, all.toArray(String[]::new));
        assertEquals(all.subList(0, 2), texts(pool.take(1)));
        assertEquals(all.subList(2, 3), texts(pool.take(2)));
        assertEquals(all.subList(3, 4), texts(pool.take(3)));
    }

    @Test
    void theTimerBeginsWhenAnEnvelopeBecomesTheOldestAndItsForwardWhenItArrives() {
        RequestPool pool = new RequestPool(64, 8, 100);
        assertEquals(OptionalLong.empty(), pool.waitingSinceMicros());
        pool.add(request("a 1"), 10);
        pool.add(request("b 1"), 20);
        pool.forwarded(110);
        assertEquals(110 + 800, pool.forwardAtMicros(1_600));
        pool.remove(request("a 1").digest(), 500);
        assertEquals(OptionalLong.of(500), pool.waitingSinceMicros());
        assertEquals(20 + 100, pool.forwardAtMicros(1_600));
    }

    @Test
    void aCheapEnvelopeWaitsForOneBatchOfAnExpensiveKey() {
        Leader leader = new Leader(64, text -> text.startsWith("heavy") ? CLIENT_STEPS_MAX : 100);
        add(leader.pool, "heavy 0");
        leader.executeOne();
        for (int i = 1; i <= 50; i++) {
            add(leader.pool, "heavy " + i);
        }
        for (int i = 1; i <= 10; i++) {
            leader.propose();
            add(leader.pool, "light " + i);
            leader.executeOne();
            leader.executeOne();
            assertEquals(i, leader.finishedOf("light"));
        }
        assertEquals(11, leader.finishedOf("heavy"));
    }

    @Test
    void aNewKeyHasOneLargeEnvelopeInFlightUntilItHasProvedCheap() {
        Leader leader = new Leader(1, text -> 100);
        for (int i = 0; i < 20; i++) {
            add(leader.pool, "a " + i + "x".repeat(40_000));
        }
        leader.propose();
        assertEquals(1, leader.unexecuted.size());
        leader.executeOne();
        leader.propose();
        assertEquals(WINDOW, leader.unexecuted.size());
    }

    @Property(tries = 50)
    void keysWithABacklogGetEqualStepsAtAnyCostOfTheirCommands(
            @ForAll @IntRange(min = 2, max = 6) int keys, @ForAll @IntRange(max = 127) int seed) {
        ToLongFunction<String> steps = text -> CLIENT_STEPS_MAX >> ((seed >> (text.charAt(0) - 'a')) & 3);
        Leader leader = new Leader(64, steps);
        for (int i = 0; i < 500 * keys; i++) {
            add(leader.pool, (char) ('a' + i % keys) + " " + i);
        }
        while (leader.executed < 45L * keys) {
            leader.executeOne();
        }
        LongSummaryStatistics spent =
                leader.spentSteps.values().stream().mapToLong(Long::longValue).summaryStatistics();
        assertEquals(keys, spent.getCount());
        // Fair queueing lets two keys differ by an envelope of each. One more batch is in flight, and one is charged
        // late.
        assertTrue(spent.getMax() - spent.getMin() <= 2 * CLIENT_STEPS_MAX + 2 * BATCH_STEPS_MAX, spent::toString);
    }

    /** Keys cost nothing, and the leader knows nothing about the cost of a new one. */
    @Property(tries = 30)
    void newKeysWithoutEndStarveNoEnvelope(@ForAll @IntRange(min = 1, max = 64) int batchEnvelopesMax) {
        Leader leader = new Leader(batchEnvelopesMax, text -> CLIENT_STEPS_MAX);
        add(leader.pool, "victim 1", "victim 2");
        for (int key = 0; leader.finishedOf("victim") < 2; key += 2) {
            add(leader.pool, key + " x", (key + 1) + " x");
            leader.executeOne();
            assertTrue(leader.executed < 2_000, "the victim starves");
        }
    }

    /** Two faulty peers keep their slots full, and new keys bring the most expensive envelopes. */
    @Property(tries = 100)
    void aForwardedEnvelopeIsExecutedWithinAWindowAndOneBatchForEachReplica(
            @ForAll @IntRange(min = 1, max = 16) int batchEnvelopesMax,
            @ForAll @IntRange(max = 20) int forwardedAfter,
            @ForAll @IntRange(max = 20) int sentAfter,
            @ForAll @IntRange(min = 1, max = 3) int peer) {
        Leader leader = new Leader(batchEnvelopesMax, text -> CLIENT_STEPS_MAX);
        while (leader.executed < forwardedAfter + WINDOW + REPLICAS && leader.finishedOf("victim") == 0) {
            for (int i = 0; i < 40; i++) {
                add(leader.pool, leader.executed + "." + i + " x");
                if (i == 5 && leader.executed == sentAfter) {
                    add(leader.pool, "victim 1");
                }
            }
            for (int other = 1; other < REPLICAS; other++) {
                if (other != peer) {
                    leader.pool.forward(other, request(leader.executed + "-" + other + " x"));
                } else if (leader.executed == forwardedAfter) {
                    leader.pool.forward(peer, request("victim 1"));
                }
            }
            leader.executeOne();
        }
        assertEquals(1, leader.finishedOf("victim"));
    }

    @Test
    void aReplicasCommandWaitsForNoCrowdOfNewKeys() {
        Leader leader = new Leader(16, text -> text.startsWith("replica") ? 0 : CLIENT_STEPS_MAX);
        for (int key = 0; key < 1_000; key++) {
            add(leader.pool, key + " x");
        }
        leader.executeOne();
        add(leader.pool, "replica reading");
        while (leader.executed <= WINDOW) {
            leader.executeOne();
        }
        assertEquals(1, leader.finishedOf("replica"));
    }

    @Test
    void aForwardedEnvelopeKeepsItsSlotIfItCannotFollowAnotherOne() {
        RequestPool pool = new RequestPool(64, 8, 100);
        add(pool, "replica second");
        pool.forward(1, request("replica first"));
        pool.forward(2, request("replica second"));
        assertEquals(List.of("replica first", "replica second"), texts(pool.take(1)));
        pool.putBack(request("replica second").digest());
        add(pool, "a 1");

        assertEquals(List.of("replica second", "a 1"), texts(pool.take(2)));
    }

    @Test
    void anEnvelopeThatDidNotFitKeepsItsTurnAlthoughALargeOneFollowsIt() {
        RequestPool pool = new RequestPool(64, 1, 1 << 20);
        add(pool, "a 1", "a " + "x".repeat(100_000), "b 1");
        Request first = pool.take(1).get(0);
        pool.executed(
                1,
                List.of(first.digest()),
                List.of(new EnvelopeWork(first.digest(), first.account(), first.client(), 3, 0, false, false)),
                1);
        assertEquals(List.of(first), pool.take(2));
    }

    @Test
    void peersThatKeepTheirSlotsFullLeaveTheFairQueueOneBatchInN() {
        Leader leader = new Leader(64, text -> CLIENT_STEPS_MAX);
        for (int i = 0; i < 100; i++) {
            add(leader.pool, "client " + i);
        }
        while (leader.executed < 100) {
            for (int peer = 1; peer < REPLICAS; peer++) {
                leader.pool.forward(peer, request("peer" + peer + " " + leader.executed));
            }
            leader.executeOne();
        }
        assertTrue(leader.finishedOf("client") >= 100 / REPLICAS - 2, "got " + leader.finishedOf("client"));
    }
}
