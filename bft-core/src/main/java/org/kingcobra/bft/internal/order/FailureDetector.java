package org.kingcobra.bft.internal.order;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.kingcobra.bft.internal.order.Timers.LeaderTimeout;

/**
 * PING, PONG and SUSPECT: when the group leaves its leader (docs/failover.md). A suspicion binds nobody, so a replica may
 * voice it early and be wrong. Only Q suspicions lead to STOP. Sources: the pre-vote of Ongaro, 2014, section 9.6; the
 * echo of Bracha, 1987; the growing timeout of Chandra and Toueg, JACM 1996.
 */
final class FailureDetector {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int PINGS_PER_TIMEOUT = 4;
    private static final int DOUBLINGS_MAX = 4;

    /** One doubling of a ping timeout lasts so many leader timeouts. */
    private static final int TIMEOUTS_PER_HALVING = 10;

    /**
     * @param executed how far this replica had executed when the suspicion arrived
     * @param isRepeated whether the sender's previous one still counted then
     */
    private record Suspicion(Message.Suspect message, long atMicros, long executed, boolean isRepeated) {}

    private static final class Peer {
        boolean isUnlinked;
        Optional<Suspicion> suspicion = Optional.empty();

        /** The first PING of the latest series, until a PONG arrives. */
        long pingedMicros = NEVER;

        /** Until then, another late PONG shows that the peer is slow. */
        long onNoticeUntilMicros = Long.MIN_VALUE;

        int doublings;
        long doubledMicros;
    }

    private final OrderState state;
    private final LeaderTimeout timeout;
    private final LeaderChange leaderChange;
    private final TreeMap<Integer, Peer> peers = new TreeMap<>();

    /** The last sign of life of the leader, or the last PING to it. */
    private long quietSinceMicros;

    /** When the leader must have answered the current series of PINGs. */
    private long pongDueMicros = NEVER;

    /** Since when no regency has started. */
    private long changingSinceMicros = NEVER;

    private long repeatMicros = Long.MIN_VALUE;
    private boolean isLeaderLate;

    FailureDetector(OrderState state, LeaderTimeout timeout, LeaderChange leaderChange) {
        this.state = state;
        this.timeout = timeout;
        this.leaderChange = leaderChange;
    }

    /** On a regency that was installed or has started: watch its leader. If the last one was late: double the timeout. */
    void onRegency() {
        if (isLeaderLate && !state.regencies.isSynced()) {
            timeout.backOff();
        }
        isLeaderLate = false;
        repeatMicros = Long.MIN_VALUE;
        changingSinceMicros = state.regencies.isSynced() ? NEVER : Math.min(changingSinceMicros, state.nowMicros);
        onProgress();
        countSuspicions();
    }

    /** The leader has answered, or a batch was executed. */
    void onProgress() {
        quietSinceMicros = state.nowMicros;
        pongDueMicros = NEVER;
    }

    void onLink(int seat, boolean isOpen) {
        peer(seat).isUnlinked = !isOpen;
    }

    /** On PING, if this replica could propose the sender's next sequence: send PONG. A lagging leader counts as silent. */
    void onPing(int from, Message.Ping ping) {
        if (!state.isDiverged() && ping.executed() < state.instances.executed() + state.settings.window()) {
            state.send(from, new Message.Pong());
        }
    }

    /**
     * On a late PONG: double the peer's ping timeout until it would have sufficed. A single delay beyond half the leader
     * timeout was a failure, and changes nothing.
     */
    void onPong(int from) {
        Peer peer = peer(from);
        long waitedMicros = peer.pingedMicros == NEVER ? 0 : state.nowMicros - peer.pingedMicros;
        peer.pingedMicros = NEVER;
        long leaderMicros = state.settings.leaderTimeoutMicros();
        if (waitedMicros > pingTimeoutMicros(peer) / 2) { // Its doublings are still needed.
            peer.doublings = doublings(peer);
            peer.doubledMicros = state.nowMicros;
            boolean isSlow = waitedMicros < leaderMicros / 2 || state.nowMicros < peer.onNoticeUntilMicros;
            while (isSlow && waitedMicros > pingTimeoutMicros(peer) && peer.doublings < DOUBLINGS_MAX) {
                peer.doublings++;
            }
        }
        if (waitedMicros >= leaderMicros / 2) {
            peer.onNoticeUntilMicros = state.nowMicros + TIMEOUTS_PER_HALVING * timeout.timeoutMicros();
        }
        if (from == state.regencies.leader()) {
            onProgress();
        }
    }

    /** On SUSPECT: keep the latest one of each peer. */
    void onSuspect(int from, Message.Suspect message) {
        Peer peer = peer(from);
        boolean isRepeated = peer.suspicion.filter(this::counts).isPresent();
        peer.suspicion = Optional.of(new Suspicion(message, state.nowMicros, state.instances.executed(), isRepeated));
        countSuspicions();
    }

    /** On f+1 other replicas that suspect the leader: suspect it too. One of them is correct. */
    void countSuspicions() {
        if (isWatching()
                && otherSuspicions() >= state.membership.size().oneCorrect()
                && (!state.leads() || state.membership.voters().stream().anyMatch(this::insists))) {
            suspect();
        }
    }

    /** A leader that hears a first SUSPECT is running again, and its PONG may be on the way. So it waits for more. */
    private boolean insists(int seat) {
        return state.regencies.hasLeft(seat)
                || peer(seat)
                        .suspicion
                        .filter(Suspicion::isRepeated)
                        .filter(this::counts)
                        .isPresent();
    }

    /** On a late leader, a closed link to it, or unanswered PINGs: suspect it. */
    void tick(boolean isLate) {
        isLeaderLate = isWatching() ? isLate : isLeaderLate;
        long sinceMicros = waitingSinceMicros(state.waitingSinceMicros());
        long pingAtMicros = pingAtMicros(sinceMicros);
        if (state.nowMicros >= pingAtMicros) {
            ping(state.nowMicros - pingAtMicros);
        }
        if (isLate || state.nowMicros >= hintAtMicros(sinceMicros)) {
            suspect();
        } else {
            countSuspicions();
        }
    }

    /** @param lateAtMicros when the leader timeout ends */
    long nextWakeMicros(OptionalLong waiting, long lateAtMicros) {
        long sinceMicros = waitingSinceMicros(waiting);
        long suspectMicros = Math.max(repeatMicros, Math.min(lateAtMicros, hintAtMicros(sinceMicros)));
        return Math.min(suspectMicros, pingAtMicros(sinceMicros));
    }

    /** Sends SUSPECT once a status period. On Q suspicions with its own: ask for the next regency. */
    private void suspect() {
        if (state.nowMicros >= repeatMicros) {
            repeatMicros = state.nowMicros + state.settings.statusMicros();
            state.broadcast(new Message.Suspect(state.membership.id(), state.regencies.installed()));
        }
        if (otherSuspicions() + 1 >= state.quorum()) {
            leaderChange.suspectLeader();
        } else {
            leaderChange.confirmRegency();
        }
    }

    /** A STOP for a later regency is a suspicion that never expires. */
    private int otherSuspicions() {
        int count = 0;
        for (int seat : state.membership.voters()) {
            boolean suspects = state.regencies.hasLeft(seat)
                    || peer(seat).suspicion.filter(this::counts).isPresent();
            count += suspects && seat != state.me && state.membership.isLinkedVoter(seat) ? 1 : 0;
        }
        return count;
    }

    /** A suspicion expires after a leader timeout, but not before the group has made progress. */
    private boolean counts(Suspicion suspicion) {
        return suspicion.message().membership() == state.membership.id()
                && suspicion.message().regency() >= state.regencies.installed()
                && (state.nowMicros - suspicion.atMicros() < timeout.timeoutMicros()
                        || suspicion.executed() == state.instances.executed());
    }

    /** Time by which this replica is late itself does not count against the leader, which may have stood still with it. */
    private void ping(long lateMicros) {
        int leader = state.regencies.leader();
        if (pongDueMicros == NEVER) {
            peer(leader).pingedMicros = state.nowMicros;
            pongDueMicros = state.nowMicros + pingTimeoutMicros(peer(leader));
        } else if (pongDueMicros > quietSinceMicros) {
            pongDueMicros += lateMicros;
        }
        quietSinceMicros = state.nowMicros;
        state.send(leader, new Message.Ping(state.instances.executed()));
    }

    /** A replica that waits for nothing sends no PING. */
    private long pingAtMicros(long sinceMicros) {
        return sinceMicros != NEVER && takesHints(sinceMicros)
                ? Math.max(sinceMicros, quietSinceMicros)
                        + Math.max(1, state.settings.pingTimeoutMicros() / PINGS_PER_TIMEOUT)
                : NEVER;
    }

    private long hintAtMicros(long sinceMicros) {
        boolean isUnlinked = peer(state.regencies.leader()).isUnlinked && isWatching();
        if (isUnlinked
                && (takesHints(sinceMicros)
                        || closedLinks() <= state.membership.size().f())) {
            return state.nowMicros;
        }
        return takesHints(sinceMicros) && sinceMicros <= quietSinceMicros ? pongDueMicros : NEVER;
    }

    /** Up to f closed links are believed for as long as they last. More point to this replica's own network. */
    private long closedLinks() {
        return state.membership.voters().stream()
                .filter(seat -> peer(seat).isUnlinked)
                .count();
    }

    /** Other hints that have not helped for a whole leader timeout are ignored.  The doubling timeout takes over. */
    private boolean takesHints(long sinceMicros) {
        return isWatching() && !state.leads() && sinceMicros > state.nowMicros - state.settings.leaderTimeoutMicros();
    }

    private long waitingSinceMicros(OptionalLong waiting) {
        return Math.min(waiting.orElse(NEVER), changingSinceMicros);
    }

    private boolean isWatching() {
        return state.takesPart() && state.regencies.stopped() <= state.regencies.installed();
    }

    private long pingTimeoutMicros(Peer peer) {
        return state.settings.pingTimeoutMicros() << doublings(peer);
    }

    private int doublings(Peer peer) {
        long halvings =
                (state.nowMicros - peer.doubledMicros) / TIMEOUTS_PER_HALVING / state.settings.leaderTimeoutMicros();
        return (int) Math.max(0, peer.doublings - Math.max(0, halvings));
    }

    private Peer peer(int seat) {
        return peers.computeIfAbsent(seat, unused -> new Peer());
    }
}
