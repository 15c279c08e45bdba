package org.kingcobra.bft.internal.order;

import java.util.List;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.pool.EnvelopeWork;

/**
 * Decides how long a leader holds back pending envelopes, so that its batches grow under load.
 *
 * <p><b>Problem.</b> Each decision has a fixed cost in signatures, messages and syncs, which is about that of four
 * commands. A leader that proposed every envelope at once would spend most of its time on that.
 *
 * <p><b>Steps.</b> A full batch and a forwarded envelope never wait. Otherwise:
 *
 * <ol>
 *   <li>A batch waits until it is as large as the undecided ones together. Across a distance, that wait has a limit.
 *   <li>If a round is mostly work, overlapping rounds gain nothing. A small batch then waits until the earlier ones are
 *       decided.
 *   <li>If a round is mostly work, the clients of an executed batch soon call again. The next batch waits briefly for
 *       them.
 * </ol>
 *
 * <p><b>Invariants.</b> Only the time of a proposal depends on this class. Each wait ends with a timer, or with the
 * decision of batches that are already proposed. A lone caller never waits.
 */
final class BatchPacing {
    /** With a shorter round trip, more batches would only slow the group. */
    private static final long PACED_ROUND_TRIP_MICROS = 8_000;

    /** A round is mostly work if the round trip to a quorum and the sync of a vote each take at most this long. */
    static final long LOCAL_MICROS_MAX = 2_000;

    /** Larger batches keep the network and the disk busy, so they gain by overlapping. */
    static final int LOCAL_BYTES_MAX = 64 << 10;

    /** From this many envelopes on, the fixed cost is a small part of a batch's work. */
    static final int AMPLE_ENVELOPES = 64;

    /** The leader does not wait if the last batch and the pending envelopes together are fewer. */
    static final int RETURNING_MIN = 8;

    static final long RETURN_MICROS_MAX = 10_000;

    /** The wait for returning clients must stay far below the time after which followers forward an envelope. */
    private static final int RETURNS_PER_TIMEOUT = 32;

    private final OrderState state;
    private Slot proposed;
    private long proposedMicros;

    /** The number of pending envelopes once the clients of the last batch have called again. */
    private int returnedEnvelopes;

    private long returnUntilMicros = Long.MIN_VALUE;

    BatchPacing(OrderState state) {
        this.state = state;
        this.proposed = state.slot(0);
    }

    void onProposed(Slot slot) {
        proposed = slot;
        proposedMicros = state.nowMicros;
        returnUntilMicros = Long.MIN_VALUE;
    }

    /**
     * On the execution of this leader's last proposal: wait for its clients, at most as long as that batch has taken.
     */
    void onExecuted(Event.Executed done, Batch batch) {
        int envelopes = state.pool.size() + batch.envelopes().size();
        if (envelopes >= RETURNING_MIN
                && state.slot(done.sequence()).equals(proposed)
                && isMostlyWork(batch.bytes())
                && hadRoom(done.work())) {
            long microsMax = Math.min(RETURN_MICROS_MAX, state.settings.leaderTimeoutMicros() / RETURNS_PER_TIMEOUT);
            returnedEnvelopes = Math.min(AMPLE_ENVELOPES, envelopes);
            returnUntilMicros = state.nowMicros + Math.min(microsMax, state.nowMicros - proposedMicros);
        }
    }

    /** If execution limits the batches, a wait would only leave the replicas idle. */
    private static boolean hadRoom(List<EnvelopeWork> work) {
        return work.stream().allMatch(EnvelopeWork::isFinished)
                && work.stream().mapToLong(EnvelopeWork::steps).sum() <= EnvelopeWork.CLIENT_STEPS_MAX / 2;
    }

    /**
     * When the pending envelopes are due. It is a past time if they are, and {@code Long.MAX_VALUE} if they await a
     * decision.
     */
    long dueMicros() {
        if (!state.settings.shortcuts().growsBatches()) {
            return Long.MIN_VALUE;
        }
        if (state.nowMicros < returnUntilMicros && !state.pool.fillsBatchOf(returnedEnvelopes)) {
            return returnUntilMicros;
        }
        return state.pool.fillsBatchOf(envelopesToOverlap()) ? Long.MIN_VALUE : pacedMicros();
    }

    /** The size from which a batch may be proposed beside the undecided ones; 0 if there are none. */
    private int envelopesToOverlap() {
        int envelopes = 0;
        long bytes = 0;
        for (ConsensusInstance instance : state.instances.after(state.instances.executed())) {
            if (!instance.isDecided()) {
                Batch batch = instance.proposal(state.regencies.installed())
                        .flatMap(own -> instance.batch(own.digest()))
                        .orElse(Batch.EMPTY);
                envelopes += batch.envelopes().size();
                bytes += batch.bytes();
            }
        }
        return envelopes > 0 && isMostlyWork(bytes) ? Math.max(envelopes, AMPLE_ENVELOPES) : envelopes;
    }

    private boolean isMostlyWork(long batchBytes) {
        return batchBytes <= LOCAL_BYTES_MAX
                && state.roundTrips.hasQuorumWithin(LOCAL_MICROS_MAX)
                && state.fsyncLatencies.voteDelayMicros(state.nowMicros) <= LOCAL_MICROS_MAX;
    }

    /**
     * Across a distance, a batch waits no longer than it takes to spread the window over the three delays of a round.
     */
    private long pacedMicros() {
        long roundTripMicros = state.roundTrips.toQuorumMicros();
        return roundTripMicros < PACED_ROUND_TRIP_MICROS
                ? Long.MAX_VALUE
                : proposedMicros + 3 * roundTripMicros / 2 / Math.max(1, state.settings.window() - 1);
    }
}
