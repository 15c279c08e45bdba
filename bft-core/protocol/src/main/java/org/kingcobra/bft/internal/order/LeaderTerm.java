package org.kingcobra.bft.internal.order;

import java.util.OptionalLong;
import org.kingcobra.bft.internal.message.Slot;

/**
 * Measures how long the current leader has served, so that leadership rotates at regular intervals.
 *
 * <p>A Byzantine leader can slow the group down while staying just within every timeout. Rotating the leader limits
 * that damage to the faulty leader's own terms. Each replica measures the term on its local clock.
 *
 * <p>Source: the rotating primary of Veronese et al., Spinning, SRDS 2009. See rule 22 in
 * {@code docs/internals/protocol.md}.
 */
final class LeaderTerm {
    private static final long NEVER = Long.MAX_VALUE;

    /** A suspicion is repeated once a status period. An older one did not cause the leader change. */
    private static final int STATUS_PERIODS_OF_BLAME = 2;

    private final OrderState state;
    private final LeaderTimeout timeout;

    /** The regency that the term belongs to. A term that spans memberships has one in each. */
    private Slot regency;

    private int leader;
    private long endMicros = NEVER;

    /** The time that the leader has for its hand-over. */
    private long graceMicros;

    /** The time when this replica first had work at or after the end. It is set when a batch is executed. */
    private long overMicros = NEVER;

    private long blamedUntilMicros = Long.MIN_VALUE;
    private long completed;
    private long replaced;

    LeaderTerm(OrderState state, LeaderTimeout timeout) {
        this.state = state;
        this.timeout = timeout;
        this.regency = state.membership.slot(state.regencies.current(), 0);
        this.leader = state.membership.leader(regency.regency());
    }

    /**
     * On another regency: end the term, unless a new membership has the same leader. On an accepted SYNC: begin a term,
     * unless one is running.
     */
    void onRegency() {
        if (state.regencies.isPassingOver()) {
            return; // Peers may carry another regency, and install the same leader again.
        }

        Slot next = state.membership.slot(state.regencies.current(), 0);
        int nextLeader = state.membership.leader(next.regency());
        if (nextLeader != leader || (next.membership() == regency.membership() && !next.equals(regency))) {
            end();
        }
        regency = next;
        leader = nextLeader;
        if (state.regencies.sync().isPresent()) {
            begin();
        }
    }

    /** A group with f = 0 has no faulty leader to outlast, so its terms never end. */
    private void begin() {
        if (endMicros == NEVER && state.membership.size().f() > 0) {
            endMicros = state.nowMicros + Math.max(state.settings.termMicros(), timeout.timeoutMicros());
            graceMicros = timeout.changeMicros() / 2;
        }
    }

    private void end() {
        if (state.nowMicros < blamedUntilMicros) {
            replaced++;
        } else if (hasBegun()) {
            completed++;
        }
        endMicros = NEVER;
        overMicros = NEVER;
        blamedUntilMicros = Long.MIN_VALUE;
    }

    /**
     * On an executed batch, while it still counts as awaited. Regency 0 has no SYNC, so its first batch begins the term. The first
     * batch after the end makes the term {@link #isOver over}. So an idle group keeps its leader, who serves the next request.
     */
    void onExecuted(OptionalLong waitingSinceMicros) {
        if (state.regencies.current() == 0) {
            begin();
        }
        if (hasBegun() && state.leads() && state.fsyncLatencies.isSlow(state.me, state.nowMicros)) {
            endMicros = Math.min(endMicros, state.nowMicros); // A leader with a slow disk hands over early.
        }
        if (hasEnded() && !isOver()) {
            overMicros = Math.max(endMicros, waitingSinceMicros.orElse(state.nowMicros));
            timeout.recoverIfHalfSuffices(waitingSinceMicros, state.nowMicros);
        }
    }

    boolean hasBegun() {
        return endMicros != NEVER;
    }

    /** Whether the time of the term has run out. */
    boolean hasEnded() {
        return state.nowMicros >= endMicros;
    }

    /** Whether the leader must propose no more, and hand over. */
    boolean isOver() {
        return overMicros != NEVER;
    }

    /**
     * The time at which a leader that has not handed over is suspected.
     *
     * @param waitingSinceMicros since when this replica has work; {@link Long#MAX_VALUE} if it has none
     */
    long overdueAtMicros(long waitingSinceMicros) {
        return waitingSinceMicros == NEVER || !hasBegun()
                ? NEVER
                : Math.max(endMicros, Math.min(overMicros, waitingSinceMicros)) + graceMicros;
    }

    /** The leader is suspected of a fault. If it loses the lead now, it counts as replaced. */
    void blame() {
        blamedUntilMicros = state.nowMicros + STATUS_PERIODS_OF_BLAME * state.settings.statusMicros();
    }

    /** Terms that ended without a suspicion of a fault, in this run. */
    long completed() {
        return completed;
    }

    /** Leaders that were left because they were suspected of a fault, in this run. */
    long replaced() {
        return replaced;
    }
}
