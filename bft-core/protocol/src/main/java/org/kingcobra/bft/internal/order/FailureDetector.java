package org.kingcobra.bft.internal.order;

import com.google.common.math.LongMath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;

/**
 * Decides when to start a leader change because the leader appears to have failed.
 *
 * <p><b>Problem.</b> A replica that sends STOP (PBFT's VIEW-CHANGE) may no longer vote under the current leader.
 * Sending it after a short timeout could exclude correct replicas, whereas a long timeout makes failover slow.
 *
 * <p><b>Steps.</b> A non-binding round therefore precedes the STOP, like Raft's pre-vote:
 *
 * <ol>
 *   <li>A replica that waits for progress sends PING to the leader.
 *   <li>If no PONG arrives, the link closes or the {@link LeaderTimeout} expires, the replica broadcasts SUSPECT and
 *       keeps voting.
 *   <li>A follower that receives SUSPECT from f+1 other voters also suspects the leader, because one of them is
 *       correct.
 *   <li>Once a quorum suspects the leader, the replica sends STOP.
 * </ol>
 *
 * <p><b>Invariants.</b> This class only chooses when to send STOP, so a false suspicion cannot violate safety.
 *
 * <p><b>Threads.</b> Only the thread that drives the {@link OrderingReplica} calls it.
 *
 * <p>Sources: the pre-vote of Ongaro, 2014, section 9.6; the echo of Bracha, 1987; the growing timeout of Chandra and
 * Toueg, JACM 1996. See rule 7 in {@code docs/internals/protocol.md}. {@code docs/internals/failover.md} explains
 * the timing.
 */
final class FailureDetector {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int PINGS_PER_TIMEOUT = 4;
    private static final int PROMPTED_PINGS_PER_TIMEOUT = 16;
    private static final int DOUBLINGS_MAX = 4;

    /** A PONG may take this many round trips beside the ping timeout, so that TCP can repeat a lost packet. */
    private static final int ROUND_TRIPS_PER_PONG = 3;

    /** The ping timeout is meant for a LAN. Unless it is very short, it already covers a round trip of this length. */
    private static final long LAN_ROUND_TRIP_MICROS = 2_000;

    /** One doubling of a ping timeout lasts this many leader timeouts, and a round of terms: only the leader is pinged. */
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

        /** Until this time, another late PONG shows that the peer is slow. */
        long onNoticeUntilMicros = Long.MIN_VALUE;

        int doublings;
        long doubledMicros;
    }

    private final OrderState state;
    private final LeaderTimeout timeout;
    private final LeaderChange leaderChange;
    private final LeaderTerm term;
    private final StarvationGuard starvation;
    private final TreeMap<Integer, Peer> peers = new TreeMap<>();

    /** The time of the leader's last PONG or executed batch, or of the last PING to it. */
    private long quietSinceMicros;

    /** The deadline for the leader's answer to the current series of PINGs. */
    private long pongDueMicros = NEVER;

    /** The start of the current leader change. */
    private long changingSinceMicros = NEVER;

    private long repeatMicros = Long.MIN_VALUE;
    private boolean wasLeaderLate;

    /** Those of the last n regencies that were installed here and have not started. */
    private final List<Slot> unstarted = new ArrayList<>();

    /** Whether a client has retried at this replica since {@link #quietSinceMicros}. */
    private boolean isPrompted;

    FailureDetector(
            OrderState state,
            LeaderTimeout timeout,
            LeaderChange leaderChange,
            LeaderTerm term,
            StarvationGuard starvation) {
        this.starvation = starvation;
        this.term = term;
        this.state = state;
        this.timeout = timeout;
        this.leaderChange = leaderChange;
    }

    /** On a regency that was installed or has started: watch its leader. If the last one was late: double the timeout. */
    void onRegency() {
        if (wasLeaderLate && !state.regencies.isSynced()) {
            timeout.backOff(state.nowMicros);
        }
        Slot current = state.slot(0);
        unstarted.removeIf(earlier -> earlier.equals(current)
                || earlier.membership() != current.membership()
                || earlier.regency()
                        <= current.regency() - state.membership.size().n());
        if (!state.regencies.isSynced()) {
            unstarted.add(current);
        }
        wasLeaderLate = false;
        repeatMicros = Long.MIN_VALUE;
        changingSinceMicros = state.regencies.isSynced() ? NEVER : Math.min(changingSinceMicros, state.nowMicros);
        onProgress();
        countSuspicions();
    }

    /** On an executed batch, if the leader should have handed over by now: suspect it. */
    void onExecuted() {
        onProgress();
        if (isWatching() && state.nowMicros >= term.overdueAtMicros(state.nowMicros)) {
            suspect();
        }
    }

    /** The leader has answered, or a batch was executed. */
    private void onProgress() {
        quietSinceMicros = state.nowMicros;
        pongDueMicros = NEVER;
        isPrompted = false;
    }

    /**
     * On an envelope that first went to the leader alone: send the first PING early, because the client has already
     * waited.
     */
    void onPrompt() {
        isPrompted = pongDueMicros == NEVER;
    }

    void onLink(int replicaId, boolean isOpen) {
        peer(replicaId).isUnlinked = !isOpen;
    }

    /**
     * On PING, if this replica could propose the sender's next sequence, or will soon: send PONG. A leader that lags for
     * a reason of its own counts as silent. One that its predecessor has starved has the leader timeout to catch up.
     */
    void onPing(int from, Message.Ping ping) {
        boolean isLagging = ping.executed() >= state.instances.executed() + state.settings.window();
        if (!state.isDiverged() && !(isLagging && starvation.isAbsent())) {
            state.send(from, new Message.Pong());
        }
    }

    /**
     * On a late PONG: double the peer's ping timeout until it would have sufficed. A single delay beyond half the leader
     * timeout was a failure, and changes nothing.
     */
    void onPong(int from) {
        Peer peer = peer(from);
        long waitedMicros = peer.pingedMicros == NEVER ? 0 : state.nowMicros - peer.pingedMicros - travelMicros(from);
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

    /**
     * On f+1 other replicas that suspect the leader: suspect it too. One of them is correct. On a carried regency that is
     * not installed yet: suspect the leaders before it.
     */
    void countSuspicions() {
        if (!isWatching()) {
            return;
        }
        long installed = state.regencies.installed();
        long echoed = wantedByOthers(state.membership.size().oneCorrect());
        if (isCarrying() || echoed > installed + 1) {
            suspect();
        } else if (echoed > installed
                && (!state.leads() || state.membership.voters().stream().anyMatch(this::insists))) {
            if (!term.hasEnded()) {
                blame();
            }
            suspect();
        }
    }

    private boolean isCarrying() {
        return state.regencies.carried() > state.regencies.installed();
    }

    /**
     * The turn of a replica that is slow, or whose link was closed before, is passed over. That is no leader change to report.
     * Nor does a replica blame its leader while it waits for its own disk.
     */
    private void blame() {
        boolean isAbsent = state.regencies.installed() > 0
                && !state.regencies.isSynced()
                && (peer(state.regencies.leader()).isUnlinked || isIncomingLeaderSlow());
        // A far leader cannot tell why its turn is passed over. Its followers count a replacement.
        boolean isOwnUnusedTurn = state.leads()
                && state.regencies.installed() > 0
                && state.instances.executed() <= state.regencies.lastChosen();
        if (!isAbsent
                && !isOwnUnusedTurn
                && !state.regencies.isPassingOver()
                && !state.fsyncLatencies.explainsDelay(state.nowMicros)) {
            term.blame();
        }
    }

    /**
     * A leader that receives a first SUSPECT is running again, and its PONG may be on the way. So it waits for a
     * repeat.
     */
    private boolean insists(int replicaId) {
        return state.regencies.hasLeft(replicaId)
                || peer(replicaId)
                        .suspicion
                        .filter(Suspicion::isRepeated)
                        .filter(this::counts)
                        .isPresent();
    }

    /** On a late leader, a closed link to it, unanswered PINGs, or a term that is overdue: suspect it. */
    void tick() {
        boolean isLate = isLeaderLate();
        if (isCarrying() && state.nowMicros >= timeout.startByMicros()) {
            state.regencies.forgetCarried();
            term.onRegency();
        }
        wasLeaderLate = isWatching() ? isLate : wasLeaderLate;
        long sinceMicros = waitingSinceMicros(state.waitingSinceMicros());
        long pingAtMicros = pingAtMicros(sinceMicros);
        if (state.nowMicros >= pingAtMicros) {
            ping(state.nowMicros - pingAtMicros);
        }
        if (isLate || state.nowMicros >= hintAtMicros(sinceMicros)) {
            blame();
            suspect();
        } else if (state.nowMicros >= overdueAtMicros(sinceMicros)) {
            suspect();
        } else {
            countSuspicions();
        }
    }

    /** Whether the leader timeout has expired. */
    boolean isLeaderLate() {
        return state.nowMicros >= lateAtMicros(state.waitingSinceMicros());
    }

    /** The leader timeout runs until the regency has started, and then while this replica waits for something. */
    private long lateAtMicros(OptionalLong waiting) {
        if (!isWatching()) {
            return NEVER;
        } else if (!state.regencies.isSynced()) {
            return timeout.startByMicros();
        }
        return waiting.isPresent() ? timeout.suspectAtMicros(waiting.getAsLong()) : NEVER;
    }

    long nextWakeMicros(OptionalLong waiting) {
        long sinceMicros = waitingSinceMicros(waiting);
        long faultMicros = Math.min(lateAtMicros(waiting), hintAtMicros(sinceMicros));
        long turnMicros = isWatching() && isCarrying() ? state.nowMicros : overdueAtMicros(sinceMicros);
        return Math.min(Math.max(repeatMicros, Math.min(faultMicros, turnMicros)), pingAtMicros(sinceMicros));
    }

    private long overdueAtMicros(long sinceMicros) {
        return isWatching() ? term.overdueAtMicros(sinceMicros) : NEVER;
    }

    /**
     * Sends SUSPECT once a status period, for all regencies before the one that this replica wants. That is the next one, the
     * carried one, or one that f+1 others want, whichever is highest. If Q want it, this replica included: send STOP for it.
     */
    private void suspect() {
        long own = Math.max(state.regencies.installed() + 1, state.regencies.carried());
        long wanted = Math.max(own, wantedByOthers(state.membership.size().oneCorrect()));
        state.regencies.want(wanted);
        if (state.nowMicros >= repeatMicros) {
            repeatMicros = state.nowMicros + state.settings.statusMicros();
            state.broadcast(new Message.Suspect(state.membership.id(), wanted - 1));
        }
        if (wantedByOthers(state.quorum() - 1) >= wanted) {
            leaderChange.sendStop(wanted);
        } else {
            leaderChange.confirmRegency();
        }
    }

    /** The highest regency that this many other voters want, or go beyond. A STOP is a suspicion that never expires. */
    private long wantedByOthers(int count) {
        List<Integer> voters = state.membership.voters();
        long[] wanted = new long[voters.size()];
        for (int i = 0; i < wanted.length; i++) {
            int replicaId = voters.get(i);
            if (replicaId != state.me && state.membership.isLinkedVoter(replicaId)) {
                long suspected = peer(replicaId)
                        .suspicion
                        .filter(this::counts)
                        .map(known -> known.message().regency())
                        .orElse(-1L);
                wanted[i] = Math.max(state.regencies.askedFor(replicaId), LongMath.saturatedAdd(suspected, 1));
            }
        }
        Arrays.sort(wanted);
        return count == 0 ? Long.MAX_VALUE : wanted[wanted.length - count];
    }

    /** A suspicion expires after a leader timeout, but not before the group has made progress. */
    private boolean counts(Suspicion suspicion) {
        return suspicion.message().membership() == state.membership.id()
                && suspicion.message().regency() >= state.regencies.installed()
                && (state.nowMicros - suspicion.atMicros() < timeout.timeoutMicros()
                        || suspicion.executed() == state.instances.executed());
    }

    /** This replica's own delay does not count against the leader, which may have been paused with it. */
    private void ping(long lateMicros) {
        int leader = state.regencies.leader();
        if (pongDueMicros == NEVER) {
            peer(leader).pingedMicros = state.nowMicros;
            pongDueMicros = state.nowMicros + pingTimeoutMicros(peer(leader));
        } else if (pongDueMicros > quietSinceMicros) {
            pongDueMicros += lateMicros;
        }
        quietSinceMicros = state.nowMicros;
        isPrompted = false;
        state.send(leader, new Message.Ping(state.instances.executed()));
    }

    /** A replica that waits for nothing sends no PING. */
    private long pingAtMicros(long sinceMicros) {
        if (sinceMicros == NEVER || !takesHints(sinceMicros)) {
            return NEVER;
        }
        long timeoutMicros = state.settings.pingTimeoutMicros() + travelMicros(state.regencies.leader());
        return isPrompted
                ? Math.max(sinceMicros, quietSinceMicros + Math.max(1, timeoutMicros / PROMPTED_PINGS_PER_TIMEOUT))
                : Math.max(sinceMicros, quietSinceMicros) + Math.max(1, timeoutMicros / PINGS_PER_TIMEOUT);
    }

    private long hintAtMicros(long sinceMicros) {
        boolean isUnlinked = peer(state.regencies.leader()).isUnlinked && isWatching();
        if (isUnlinked
                && (takesHints(sinceMicros)
                        || closedLinks() <= state.membership.size().f())) {
            return state.nowMicros;
        }
        if (!takesHints(sinceMicros) || state.roundTrips.areUnknown()) {
            return NEVER;
        } else if (isIncomingLeaderSlow()) {
            return state.nowMicros;
        }
        return sinceMicros <= quietSinceMicros
                ? LongMath.saturatedAdd(pongDueMicros, travelMicros(state.regencies.leader()))
                : NEVER;
    }

    /** A leader that is far or has a slow disk would delay the others, which are a quorum without it. At most f of n turns are passed over. */
    private boolean isIncomingLeaderSlow() {
        return !state.regencies.isSynced()
                && unstarted.size() <= state.membership.size().f()
                && (state.roundTrips.isFar(state.regencies.leader())
                        || state.fsyncLatencies.isSlow(state.regencies.leader(), state.nowMicros));
    }

    /** A faulty leader gains nothing by stretching this, because it could also answer each PING. */
    private long travelMicros(int replicaId) {
        long roundTripMicros = state.roundTrips.toPeerMicros(replicaId);
        long coveredMicros = Math.min(LAN_ROUND_TRIP_MICROS, state.settings.pingTimeoutMicros() / PINGS_PER_TIMEOUT);
        return roundTripMicros <= coveredMicros ? 0 : ROUND_TRIPS_PER_PONG * roundTripMicros;
    }

    /** Up to f closed links are believed for as long as they last. More point to this replica's own network. */
    private long closedLinks() {
        return state.membership.voters().stream()
                .filter(replicaId -> peer(replicaId).isUnlinked)
                .count();
    }

    /**
     * Other hints are ignored once they have not helped for a whole leader timeout. The doubling timeout takes over.
     * A replica with a slow disk takes none, because its own PINGs wait for that disk.
     */
    private boolean takesHints(long sinceMicros) {
        return isWatching()
                && !state.leads()
                && sinceMicros > state.nowMicros - timeout.undoubledMicros()
                && !state.fsyncLatencies.isSlow(state.me, state.nowMicros);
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
        long timeoutMicros = state.settings.leaderTimeoutMicros();
        long roundMicros = state.membership.size().n() * Math.max(state.settings.termMicros(), timeoutMicros);
        long halvings = (state.nowMicros - peer.doubledMicros) / (TIMEOUTS_PER_HALVING * timeoutMicros + roundMicros);
        return (int) Math.max(0, peer.doublings - Math.max(0, halvings));
    }

    private Peer peer(int replicaId) {
        return peers.computeIfAbsent(replicaId, _ -> new Peer());
    }
}
