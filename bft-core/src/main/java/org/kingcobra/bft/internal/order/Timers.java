package org.kingcobra.bft.internal.order;

import java.util.OptionalLong;

/** What happens because time passes (rule 7). Source: Castro and Liskov, OSDI 1999, section 4.5.2. */
final class Timers {
    private final Admitting admitting;

    private final OrderState state;
    private final LeaderTimeout timeout;
    private final Retransmission fetching;
    private final FailureDetector detector;
    private boolean mayRejoin;

    Timers(
            OrderState state,
            LeaderTimeout timeout,
            Retransmission fetching,
            FailureDetector detector,
            Admitting admitting) {
        this.state = state;
        this.timeout = timeout;
        this.fetching = fetching;
        this.detector = detector;
        this.admitting = admitting;
    }

    /** This incarnation has the newest state, so it may ask to rejoin (rule 11). */
    void mayRejoin() {
        mayRejoin = true;
    }

    /** On the leader timeout, if something is still awaited: suspect the leader. */
    void tick() {
        if (isLeaderLate()) {
            admitting.forgetSpent(); // nobody is to blame where there is nothing left to do
        }
        detector.tick(isLeaderLate());
        admitting.tick();
        if (state.nowMicros >= timeout.tellAtMicros(isBusy(state.waitingSinceMicros()))) {
            timeout.told(state.nowMicros);
            fetching.onStatusTimer();
            askForSeat();
        }
    }

    long nextWakeMicros() {
        OptionalLong waiting = state.waitingSinceMicros();
        long suspicionMicros = detector.nextWakeMicros(waiting, nextSuspicionMicros(waiting));
        return Math.min(timeout.tellAtMicros(isBusy(waiting)), Math.min(suspicionMicros, admitting.nextWakeMicros()));
    }

    private long nextSuspicionMicros(OptionalLong waiting) {
        if (!mayStop()) {
            return Long.MAX_VALUE;
        } else if (!state.regencies.isSynced()) {
            return timeout.startByMicros();
        }
        return waiting.isPresent() ? timeout.suspectAtMicros(waiting.getAsLong()) : Long.MAX_VALUE;
    }

    private boolean isBusy(OptionalLong waiting) {
        return waiting.isPresent()
                || !state.isSeated()
                || !state.regencies.isActive()
                || !state.instances.after(state.instances.executed()).isEmpty();
    }

    /** Whether it may suspect the leader, and has not done so yet. */
    private boolean mayStop() {
        return state.takesPart() && state.regencies.stopped() <= state.regencies.installed();
    }

    private boolean isLeaderLate() {
        if (!mayStop()) {
            return false;
        } else if (!state.regencies.isSynced()) {
            return state.nowMicros >= timeout.startByMicros();
        }
        OptionalLong waiting = state.waitingSinceMicros();
        return waiting.isPresent() && state.nowMicros >= timeout.suspectAtMicros(waiting.getAsLong());
    }

    /** On the status timer, if this incarnation is up to date and no member: submit REJOIN (rule 11). */
    private void askForSeat() {
        if (!state.isSeated() && mayRejoin && state.mayAskForSeat()) {
            state.emit(new Effect.Rejoin(state.incarnation()));
        }
    }

    /** How long this replica waits: for a leader before it is suspected, twice as long after each time in vain, and for its peers. */
    static final class LeaderTimeout {
        private static final int DOUBLINGS_MAX = 6;

        /** A timeout that is more than half used is halved only after so many timeouts. */
        private static final int TIMEOUTS_BEFORE_A_TRY = 8;

        private final OrderSettings settings;
        private int doublings;
        /** When the regency began, or the timeout was last halved. */
        private long sinceMicros;

        /** When the timeout was last doubled or halved. */
        private long changedMicros;

        private long toldMicros;

        LeaderTimeout(OrderSettings settings) {
            this.settings = settings;
        }

        /** A regency, a membership or this run begins. */
        void startOver(long nowMicros) {
            sinceMicros = nowMicros;
        }

        void backOff(long nowMicros) {
            changedMicros = nowMicros;
            doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        }

        /** On the end of a term: recover, but try no timeout that the present wait would exceed. */
        void recoverIfLessWillDo(OptionalLong waitingSinceMicros, long nowMicros) {
            if (nowMicros - waitingSinceMicros.orElse(nowMicros) < timeoutMicros() / 2) {
                recover(waitingSinceMicros, nowMicros);
            }
        }

        /**
         * On a stable or deferred checkpoint, if no request has waited since before the regency or the last halving: halve the timeout.
         * Without that condition a faulty leader could keep it too short for its successors.
         */
        void recover(OptionalLong waitingSinceMicros, long nowMicros) {
            long oldestMicros = waitingSinceMicros.orElse(Long.MAX_VALUE);
            boolean willLessDo = nowMicros - oldestMicros < timeoutMicros() / 2
                    || nowMicros - changedMicros >= TIMEOUTS_BEFORE_A_TRY * timeoutMicros();
            if (doublings > 0 && oldestMicros > sinceMicros && willLessDo) {
                doublings--;
                changedMicros = nowMicros;
                sinceMicros = nowMicros;
            }
        }

        long timeoutMicros() {
            return settings.leaderTimeoutMicros() << doublings;
        }

        /** When the leader is suspected, given since when the oldest envelope waits. */
        long suspectAtMicros(long waitingSinceMicros) {
            return Math.max(waitingSinceMicros, sinceMicros) + timeoutMicros();
        }

        /** When the regency is given up if it has not started. */
        long startByMicros() {
            return sinceMicros + timeoutMicros();
        }

        void told(long nowMicros) {
            toldMicros = nowMicros;
        }

        /** When this replica tells again where it stands. */
        long tellAtMicros(boolean busy) {
            return toldMicros + (busy ? settings.statusMicros() : settings.idleStatusMicros());
        }
    }
}
