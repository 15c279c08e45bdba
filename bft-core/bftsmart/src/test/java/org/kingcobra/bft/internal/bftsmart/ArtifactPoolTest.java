package org.kingcobra.bft.internal.bftsmart;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import bftsmart.tom.core.messages.TOMMessage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.EnvelopeId;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.Request;

class ArtifactPoolTest {
    private static final long DUPLICATE_MILLIS = 100;
    private static final long CAPACITY_FOR_TWO = 1_100;

    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 1); // The clock may wrap around.
    private final AtomicInteger lastDecided = new AtomicInteger(-1);
    private final AtomicInteger proposerWoken = new AtomicInteger();
    private final AtomicInteger checks = new AtomicInteger();
    private final ArtifactPool pool = new ArtifactPool(
            new ArtifactPool.ReplicaAccess(lastDecided::get, proposerWoken::incrementAndGet, clock::get),
            new ArtifactPool.Limits(CAPACITY_FOR_TWO, 10, 1_000, DUPLICATE_MILLIS),
            envelope -> {
                checks.incrementAndGet();
                return true;
            });

    private boolean handIn(String text) {
        return pool.requestReceived(message(text), true);
    }

    private void order(String text) {
        pool.requestsOrdered(new TOMMessage[] {message(text)});
    }

    private static TOMMessage message(String text) {
        return Request.of(Recorder.envelope(text).toByteArray()).message();
    }

    @Test
    void aLateCopyOfAnOrderedRequestIsDroppedBeforeItsSignatureIsChecked() {
        assertTrue(handIn("a"));
        order("a");
        clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(DUPLICATE_MILLIS));
        assertFalse(handIn("a"));
        assertEquals(1, checks.get());
    }

    @Test
    void aRetryIsTakenAgainAlthoughNothingElseWasOrderedSince() {
        assertTrue(handIn("a"));
        order("a");
        clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(DUPLICATE_MILLIS) + 1);
        assertTrue(handIn("a"));
        assertTrue(pool.havePendingRequests());
    }

    @Test
    void aCopyOrderedAgainIsKnownAsLongAgain() {
        assertTrue(handIn("a"));
        order("a");
        clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(DUPLICATE_MILLIS) + 1);
        assertTrue(handIn("a"));
        order("a");
        clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(DUPLICATE_MILLIS));
        assertFalse(handIn("a"));
    }

    @Test
    void anOrderedButUnfinishedRequestMayComeAgainAtOnce() {
        assertTrue(handIn("a"));
        order("a");
        pool.forgetOrdered(EnvelopeId.of(message("a")));
        assertTrue(handIn("a"));
        assertTrue(pool.havePendingRequests());
    }

    @Test
    void aFullPoolTakesNothingUntilSomethingIsOrdered() {
        assertTrue(handIn("a"));
        assertTrue(handIn("b"));
        assertFalse(handIn("c"));
        order("a");
        assertTrue(handIn("c"));
    }

    @Test
    void aLeaderThatAsksBeforeTheDecisionIsAccountedForDoesNotProposeTheSameAgainAndIsWokenForTheRest() {
        handIn("a");
        handIn("b");
        lastDecided.set(0); // "a" was decided, and the pool does not know it yet.
        assertFalse(pool.havePendingRequests());
        order("a");
        assertEquals(1, proposerWoken.get());
        assertTrue(pool.havePendingRequests());
        assertArrayEquals(
                Recorder.envelope("b").toByteArray(),
                pool.getPendingRequests().getFirst().getContent());
        lastDecided.set(1);
        order("b");
        assertEquals(1, proposerWoken.get());
        assertFalse(pool.havePendingRequests());
    }
}
