package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.OptionalLong;
import org.kingcobra.bft.internal.order.Timers.LeaderTimeout;
import org.kingcobra.bft.model.Digest;

/**
 * FORWARD: a follower passes on what the leader may never have seen, before it blames it (rule 7). Source: Castro and
 * Liskov, OSDI 1999, section 4.1. Clients that cannot reach the leader depend on this for every operation.
 */
final class Forwarding {
    /** An envelope may reach the leader this part of a timeout later than a follower. */
    private static final int PATIENCES_PER_TIMEOUT = 16;

    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private final OrderState state;
    private final LeaderTimeout timeout;

    /** A correct leader has ordered all that it had by then, as far as this replica can tell. */
    private long servedMicros = LONG_AGO;

    /** When the oldest envelope of the last batch arrived here. */
    private long lastArrivedMicros = LONG_AGO;

    private long quietSinceMicros = LONG_AGO;

    Forwarding(OrderState state, LeaderTimeout timeout) {
        this.state = state;
        this.timeout = timeout;
    }

    /** On a regency that was installed or has started: its leader has skipped nothing yet. */
    void onRegency() {
        servedMicros = LONG_AGO;
        lastArrivedMicros = LONG_AGO;
        quietSinceMicros = state.nowMicros;
    }

    /** To be called before the batch leaves the pool. Every second batch begins with the leader's oldest envelope. */
    void onExecuted(Batch batch) {
        long arrivedMicros = state.pool.firstArrivalMicros(batch).orElse(LONG_AGO);
        servedMicros = Math.max(servedMicros, Math.min(arrivedMicros, lastArrivedMicros));
        lastArrivedMicros = arrivedMicros;
        quietSinceMicros = state.nowMicros;
    }

    /**
     * On an envelope that the leader has skipped, because it is idle or orders later ones: forward it. On half the timeout
     * of an envelope: forward it, also for the second time.
     */
    void tick() {
        if (!mayForward()) {
            return;
        }
        forward(state.pool.awaited.takeLate(since -> timeout.forwardAtMicros(since) <= state.nowMicros));
        if (isLeaderIdle() && state.nowMicros >= quietSinceMicros + patienceMicros()) {
            servedMicros = state.nowMicros;
        }
        forward(state.pool.awaited.takeSkipped(servedMicros - patienceMicros(), state.nowMicros));
    }

    long nextWakeMicros() {
        if (!mayForward()) {
            return Long.MAX_VALUE;
        }
        OptionalLong late = state.pool.awaited.nextLateMicros();
        return Math.min(
                late.isPresent() ? timeout.forwardAtMicros(late.getAsLong()) : Long.MAX_VALUE, nextSkipMicros());
    }

    private long nextSkipMicros() {
        long arrivedMicros = state.pool.awaited.nextSkippedMicros();
        if (arrivedMicros <= servedMicros - patienceMicros()) {
            return state.nowMicros;
        }
        return arrivedMicros != Long.MAX_VALUE && isLeaderIdle()
                ? Math.max(arrivedMicros, quietSinceMicros) + patienceMicros()
                : Long.MAX_VALUE;
    }

    /** A leader with no open sequence proposes at once what it has. */
    private boolean isLeaderIdle() {
        return state.instances
                .find(state.instances.executed() + 1)
                .filter(next -> next.isDecided()
                        || next.proposal(state.regencies.installed()).isPresent())
                .isEmpty();
    }

    private long patienceMicros() {
        return timeout.timeoutMicros() / PATIENCES_PER_TIMEOUT;
    }

    /** Also who votes no more in the regency: the others may go on in it. */
    private boolean mayForward() {
        return state.takesPart() && state.regencies.isSynced() && !state.leads();
    }

    /** The leader takes no FORWARD of a client that the group does not serve. So that envelope must not count against it. */
    private void forward(List<ByteString> envelopes) {
        for (ByteString envelope : envelopes) {
            Digest digest = Digest.of(envelope);
            if (state.validation.admits(envelope, digest).isStranger()) {
                state.pool.remove(digest);
            } else {
                state.send(state.regencies.leader(), new Message.Forward(envelope));
            }
        }
    }
}
