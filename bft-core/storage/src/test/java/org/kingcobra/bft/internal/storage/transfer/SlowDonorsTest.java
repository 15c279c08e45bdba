package org.kingcobra.bft.internal.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskCheckpoint;

/** Replica 3 of 4 fetches a state of many chunks over slow links. */
class SlowDonorsTest {
    private static final int TAKER = 3;
    private static final TransferSettings SETTINGS = new TransferSettings(Snapshots.CHUNK_BYTES, 1_000, 16);
    private static final Snapshot LARGE = ofPieces(100);
    private static final Snapshot LARGER = ofPieces(400);

    private record Letter(long atMicros, long number, int from, int to, TransferMessage message) {}

    private final List<StateTransfer> replicas = new ArrayList<>();
    private final PriorityQueue<Letter> onTheirWay =
            new PriorityQueue<>(Comparator.comparingLong(Letter::atMicros).thenComparingLong(Letter::number));
    private Optional<TransferEffect.Install> installed = Optional.empty();
    private long nowMicros = 1;
    private long delayMicros = 10;
    private long letters;
    private long polls;

    /** The time of a chunk on a thin link that all donors share; 0 for a fast link. */
    private long chunkMicros;

    private long linkFreeMicros;
    private long chunks;
    private IntPredicate isMute = replicaId -> false;
    private Runnable onShow = () -> {};
    private IntToLongFunction extraMicros = replicaId -> 0;

    private static Snapshot ofPieces(int count) {
        return Snapshots.of(
                8,
                IntStream.range(1_000, 1_000 + count)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining()));
    }

    private void givenBy(int... donors) {
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            replicas.add(new StateTransfer(Snapshots.MEMBERSHIP, replicaId, SETTINGS));
        }
        IntStream.of(donors).forEach(replicaId -> replicas.get(replicaId).keep(LARGE));
    }

    private void runUntil(long endMicros) {
        StateTransfer taker = replicas.get(TAKER);
        perform(TAKER, taker.need(LARGE.checkpoint(), nowMicros));
        while (installed.isEmpty() && nowMicros < endMicros) {
            long arrival =
                    onTheirWay.isEmpty() ? Long.MAX_VALUE : onTheirWay.element().atMicros();
            nowMicros = Math.min(arrival, taker.nextWakeMicros());
            if (arrival == nowMicros) {
                Letter letter = onTheirWay.remove();
                perform(letter.to(), replicas.get(letter.to()).received(letter.from(), letter.message(), nowMicros));
            } else {
                perform(TAKER, taker.tick(nowMicros));
            }
        }
    }

    private void perform(int replicaId, List<TransferEffect> effects) {
        for (TransferEffect effect : effects) {
            if (effect instanceof TransferEffect.Send send) {
                polls += send.to() == 0 && send.message() instanceof AskCheckpoint ? 1 : 0;
                boolean isLost =
                        isMute.test(replicaId) && !(send.message() instanceof TransferMessage.NewestCheckpoint);
                if (!isLost) {
                    letters++;
                    boolean isPrompt = send.message() instanceof TransferMessage.NewestCheckpoint;
                    long extra = isPrompt ? 0 : extraMicros.applyAsLong(replicaId);
                    long arrival = nowMicros + delayMicros + extra;
                    if (chunkMicros > 0 && send.message() instanceof TransferMessage.FoundChunk) {
                        chunks++;
                        linkFreeMicros = Math.max(linkFreeMicros, arrival) + chunkMicros;
                        arrival = linkFreeMicros;
                    }
                    onTheirWay.add(new Letter(arrival, letters, replicaId, send.to(), send.message()));
                }
            } else if (effect instanceof TransferEffect.Show) {
                onShow.run();
            } else if (effect instanceof TransferEffect.Install install) {
                installed = Optional.of(install);
            }
        }
    }

    @Test
    void aDonorThatWithholdsItsAnnouncedStateCausesOnlyAShortDelay() {
        givenBy(0, 1);
        isMute = replicaId -> replicaId == 0;
        runUntil(3 * SETTINGS.answerMicros());
        assertEquals(
                Optional.of(LARGE.state()),
                installed.map(install -> install.state().state()));
        assertEquals(1, polls, "the other donor is as good as before");
    }

    @Test
    void aThinLinkCarriesNearlyEveryChunkOnlyOnce() {
        givenBy();
        replicas.subList(0, TAKER).forEach(replica -> replica.keep(LARGER));
        chunkMicros = SETTINGS.answerMicros() / 12;
        runUntil(1_000 * SETTINGS.answerMicros());
        assertTrue(installed.isPresent());
        assertTrue(
                chunks < 1.05 * LARGER.manifest().chunks(),
                chunks + " of " + LARGER.manifest().chunks());
    }

    @Test
    void aSlowDonorDelaysOnlyItsOwnShare() {
        givenBy();
        replicas.subList(0, TAKER).forEach(replica -> replica.keep(LARGER));
        extraMicros = replicaId -> replicaId == 0 ? SETTINGS.answerMicros() - 3 * delayMicros : 0;
        runUntil(5 * SETTINGS.answerMicros());
        assertEquals(
                Optional.of(LARGER.state()),
                installed.map(install -> install.state().state()));
    }

    @Test
    void aSlowDonorThatAloneAnnouncesTheStateAtMostDoublesTheTime() {
        long[] tookMicros = new long[2];
        for (int withholds = 0; withholds < 2; withholds++) {
            SlowDonorsTest run = new SlowDonorsTest();
            run.givenBy();
            run.onShow = () -> run.replicas.subList(0, TAKER).forEach(replica -> replica.keep(LARGER));
            run.replicas.subList(0, withholds == 1 ? 1 : TAKER).forEach(replica -> replica.keep(LARGER));
            run.extraMicros = replicaId -> replicaId == 0 ? SETTINGS.answerMicros() - 3 * delayMicros : 0;
            run.runUntil(1_000 * SETTINGS.answerMicros());
            assertTrue(run.installed.isPresent());
            tookMicros[withholds] = run.nowMicros;
        }
        assertTrue(tookMicros[1] <= 2 * tookMicros[0], () -> Arrays.toString(tookMicros));
    }

    /** The donor's link carries one answer at a time, and is fast at first. */
    @Test
    void aLateDonorGetsFewerRequestsHoweverFastItWasBefore() {
        givenBy();
        replicas.subList(0, TAKER).forEach(replica -> replica.keep(LARGER));
        long[] free = new long[TAKER + 1];
        extraMicros = replicaId -> {
            boolean isSlow = replicaId < TAKER && (letters < 40 || letters > 600);
            free[replicaId] = Math.max(free[replicaId], nowMicros) + (isSlow ? SETTINGS.answerMicros() * 3 / 5 : 0);
            return free[replicaId] - nowMicros;
        };
        runUntil(1_000 * SETTINGS.answerMicros());
        assertTrue(installed.isPresent());
        assertTrue(
                letters < 4L * LARGER.state().pages().size(),
                () -> letters + " letters: too much is asked for in vain");
    }

    @Test
    void aStateIsFetchedHoweverLongMessagesTake() {
        for (long times : new long[] {1, 2, 5, 20}) {
            SlowDonorsTest slow = new SlowDonorsTest();
            slow.givenBy(0, 1, 2);
            slow.delayMicros = times * SETTINGS.answerMicros();
            slow.runUntil(1_000 * slow.delayMicros);
            assertTrue(slow.installed.isPresent(), times + " times as long as a donor may take");
        }
    }
}
