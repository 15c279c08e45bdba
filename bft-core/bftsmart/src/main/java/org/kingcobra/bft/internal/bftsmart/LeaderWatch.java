package org.kingcobra.bft.internal.bftsmart;

import bftsmart.tom.core.TOMLayer;
import bftsmart.tom.core.messages.TOMMessage;
import bftsmart.tom.leaderchange.RequestsTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Suspects the leader when requests are pending and nothing was decided within the timeout. The timeout doubles until
 * the next decision.
 *
 * <p>It replaces the artifact's timer, which keeps running while any request is pending and so accuses a busy leader.
 * It has no thread: the guard calls it when the protocol thread has nothing left to read. So a replica with a backlog
 * accuses nobody.
 */
final class LeaderWatch extends RequestsTimer {
    /** The most requests that a suspicion names. Every replica gets all requests anyway. */
    private static final int NAMED_REQUESTS_MAX = 8;

    private static final int DOUBLINGS_MAX = 5;

    private final TOMLayer layer;
    private final long timeoutNanos;
    private final LongSupplier nanoClock;
    private int decisionsSeen;
    private long quietSinceNanos;
    private boolean forwarded;
    private int suspicions;

    LeaderWatch(TOMLayer layer, long timeoutMillis, LongSupplier nanoClock) {
        super(layer, layer.getCommunication(), layer.controller);
        super.shutdown(); // This ends the artifact's timer thread. STOPs have timers of their own.
        setTimeout(timeoutMillis);
        this.layer = layer;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.nanoClock = nanoClock;
        this.quietSinceNanos = nanoClock.getAsLong();
    }

    /** Checks the timeout. It runs on the protocol thread when that is idle. */
    void checkTimeout(ArtifactPool pool) {
        long now = nanoClock.getAsLong();
        List<TOMMessage> oldest = pool.oldest(NAMED_REQUESTS_MAX);
        int decisions = pool.decisions();
        if (oldest.isEmpty() || decisions != decisionsSeen) {
            decisionsSeen = decisions;
            quietSinceNanos = now;
            suspicions = 0;
            forwarded = false;
            return;
        }
        long limitNanos = timeoutNanos << Math.min(suspicions, DOUBLINGS_MAX);
        long quietNanos = now - Math.max(quietSinceNanos, oldest.getFirst().receptionTime);
        if (quietNanos >= limitNanos) {
            suspicions++;
            quietSinceNanos = now;
            forwarded = false;
            layer.getSynchronizer().triggerTimeout(new ArrayList<>(oldest));
        } else if (quietNanos >= limitNanos / 2 && !forwarded) {
            forwarded = true;
            oldest.forEach(layer::forwardRequestToLeader); // The leader may never have got them.
        }
    }

    @Override
    public void watch(TOMMessage request) {
        // The pool tracks the pending requests.
    }

    @Override
    public void unwatch(TOMMessage request) {
        // The pool tracks the pending requests.
    }

    @Override
    public void startTimer() {
        // The guard calls checkTimeout() instead.
    }

    @Override
    public void stopTimer() {
        // There is no timer to stop.
    }
}
