package org.kingcobra.bft.internal.order;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;

/**
 * Resends protocol messages that a peer has missed, so that consensus tolerates the loss of any message.
 *
 * <p>Each replica periodically reports its progress in a STATUS message, from which its peers infer what to resend.
 * FETCH requests a missing batch, and DECIDED carries a decision with its certificate. A replica that lags too far
 * behind uses the separate state transfer protocol instead.
 *
 * <p>Source: the retransmission scheme of Castro and Liskov, TOCS 2002. See rules 7 and 8 in
 * {@code docs/internals/protocol.md}.
 */
final class Retransmission {

    /** A peer's STATUS shows a batch as executed within this many round trips of a vote for it. */
    private static final int ROUND_TRIPS_TO_EXECUTE = 3;

    private final OrderState state;
    private final LeaderChange leaderChange;
    private final Checkpoints checkpoints;
    private final PeerRateLimit answers;
    private final PeerRateLimit continuations;
    private final PayloadAnnouncer announcer;
    private final CatchUp catchUp;
    private final TreeMap<Integer, Message.Status> latest = new TreeMap<>();

    /** The peers that lack more decisions than they were last offered. They get the next ones even if they make progress. */
    private final TreeSet<Integer> laggards = new TreeSet<>();

    private final TreeMap<Integer, Long> syncSentMicros = new TreeMap<>();
    private long statusTimerMicros;
    private long startedMicros;
    private long executedAtLastStatus;
    /** The executed sequence in the last STATUS that was sent, for whichever reason. */
    private long announced;
    /** The highest sequence of a DECIDED that was taken. */
    private long fetched;

    Retransmission(
            OrderState state,
            LeaderChange leaderChange,
            Checkpoints checkpoints,
            PayloadAnnouncer announcer,
            CatchUp catchUp) {
        this.catchUp = catchUp;
        this.state = state;
        this.leaderChange = leaderChange;
        this.checkpoints = checkpoints;
        long periodMicros = state.settings.statusMicros() / 2;
        this.answers = new PeerRateLimit(1, periodMicros);
        this.continuations = new PeerRateLimit(PayloadAnnouncer.DECISIONS_MAX, periodMicros);
        this.announcer = announcer;
    }

    /**
     * On the status timer: send STATUS to all. If a certified batch is missing, and a SYNC has chosen it or this replica
     * has made no progress: fetch it from the certificate's signers.
     */
    void onStatusTimer() {
        statusTimerMicros = state.nowMicros;
        state.broadcast(status());
        boolean isStalled = state.instances.executed() == executedAtLastStatus;
        executedAtLastStatus = state.instances.executed();
        fetchMissing(isStalled);
        fetchProposed();
    }

    /** A leader drops a FETCH beyond its rate limit. It offers a proposal again only after two STATUS messages, which may be too late. */
    private void fetchProposed() {
        for (ConsensusInstance instance : state.instances.after(state.instances.delivered())) {
            if (!instance.awaitedEnvelopes().isEmpty()
                    && state.nowMicros - instance.awaitedSinceMicros() >= state.settings.statusMicros() / 2) {
                instance.proposal(state.regencies.installed())
                        .ifPresent(proposal -> state.send(
                                state.regencies.leader(),
                                new Message.FetchBatch(instance.sequence, proposal.digest())));
            }
        }
    }

    /** The time at which the status timer fires next. Its period is shorter while this replica has unfinished work. */
    long nextWakeMicros(OptionalLong waiting) {
        boolean isBusy = waiting.isPresent()
                || !state.isMember()
                || !state.regencies.isActive()
                || !state.instances.after(state.instances.executed()).isEmpty()
                || catchUp.isFarBehind();
        return statusTimerMicros + (isBusy ? state.settings.statusMicros() : state.settings.idleStatusMicros());
    }

    /** On the start of a regency: fetch every certified batch that is missing. The old leader may have sent it to some only. */
    void onRegencyStarted() {
        startedMicros = state.nowMicros;
        syncSentMicros.clear();
        fetchMissing(true);
    }

    /** On a state from others: send STATUS at once, to get the decisions after it. */
    void onRestored() {
        state.broadcast(status());
    }

    /**
     * On the end of the log, once the digest of its last checkpoint is known: send STATUS at once. Otherwise a replica would
     * gain 2K decisions a status period, and never catch up with a group that decides more. Deferred checkpoints move
     * that end, so the same holds for a fetched decision at the end that the peers know of.
     */
    void onProgress() {
        long executed = state.instances.executed();
        boolean needsMore = executed == state.instances.logEnd()
                ? checkpoints.hasReached(executed - executed % state.settings.checkpointInterval())
                : executed <= fetched && executed == state.instances.logEndAfter(announced);
        if (needsMore) {
            state.broadcast(status());
        }
    }

    /** Whether f+1 voters were at most one checkpoint interval and one window ahead in their last STATUS. */
    boolean hasCaughtUp() {
        long near = state.instances.executed() + state.settings.checkpointInterval() + state.settings.window();
        return latest.entrySet().stream()
                        .filter(peer -> state.membership.isVoter(peer.getKey())
                                && peer.getValue().executed() <= near)
                        .count()
                >= state.membership.size().oneCorrect();
    }

    private void fetchMissing(boolean isStalled) {
        for (ConsensusInstance instance : state.instances.after(state.instances.executed())) {
            instance.missing(state.quorum())
                    .filter(certificate -> state.instances.isNear(instance.sequence))
                    .filter(certificate -> isStalled || instance.chosen().isPresent())
                    .ifPresent(this::fetchFromSigners);
        }
    }

    private Message.Status status() {
        Regencies regencies = state.regencies;
        announced = state.instances.executed();
        long stable = state.instances.stableSequence();
        return new Message.Status(
                state.membership.id(),
                regencies.installed(),
                regencies.isSynced(),
                regencies.stopped(),
                state.instances.executed(),
                stable,
                state.instances.logEnd() - stable - state.settings.logLength(),
                state.firstServed(),
                catchUp.isFarBehind());
    }

    private void fetchFromSigners(Certificate certificate) {
        for (int signer : certificate.signatures().keySet()) {
            state.send(signer, new Message.FetchBatch(certificate.sequence(), certificate.digest()));
        }
    }

    /** On FETCH, if the batch is here: offer it. */
    void onFetchBatch(int from, Message.FetchBatch message) {
        MessageBodyId body = new MessageBodyId(MessageBodyId.Kind.FOUND_BATCH, message.sequence(), message.digest());
        Optional<Batch> batch = announcer.batch(body);
        if (state.require(batch.isPresent(), Refusal.BATCH_UNKNOWN)) {
            announcer.offer(from, body, batch.orElseThrow().bytes());
        }
    }

    /** On a fetched batch, if a proposal or certificate names its digest: keep it. */
    void onFoundBatch(Message.FoundBatch message) {
        Digest digest = message.batch().digest();
        Optional<ConsensusInstance> needing =
                state.instances.find(message.sequence()).filter(instance -> instance.hasUseFor(digest, state.quorum()));
        if (state.require(state.fits(message.batch()), Refusal.MALFORMED)
                && state.require(needing.isPresent(), Refusal.NOT_NEEDED)) {
            needing.orElseThrow().hold(message.batch());
        }
    }

    /** On DECIDED from any peer, if its certificate is valid: decide, and keep the batch (rule 4). */
    void onDecided(Message.Decided message) {
        Certificate certificate = message.certificate();
        boolean isIntact = certificate.digest().equals(message.batch().digest()) && state.fits(message.batch());
        if (!state.requireOpen(certificate.sequence()) || !state.require(isIntact, Refusal.MALFORMED)) {
            return;
        }
        ConsensusInstance instance = state.instances.at(certificate.sequence());
        if (instance.isDecided() || state.requireValid(certificate, SignedKind.ACCEPT)) {
            instance.decide(instance.decision().orElse(certificate));
            fetched = Math.max(fetched, instance.sequence);
            if (instance.needs(message.batch().digest())) {
                instance.hold(message.batch());
            }
        }
    }

    /** On a new link to a peer: send it STATUS, and answer its next STATUS in full. The old link may have lost messages. */
    void onLinked(int peer) {
        latest.remove(peer);
        answers.forget(peer);
        state.send(peer, status());
    }

    /**
     * On STATUS, if the peer has made no progress since its last one: resend the messages that it lacks. A busy peer
     * gets no repeats, because they would only lengthen its queue. A peer in an earlier membership cannot use votes, so
     * it gets decisions.
     */
    void onStatus(int from, Message.Status status) {
        if (!state.require(answers.take(from, 1, state.nowMicros) || mayContinue(from, status), Refusal.OVER_LIMIT)) {
            return;
        }
        Message.Status before = latest.put(from, status);
        boolean isStalled = before == null || status.executed() <= before.executed();
        if (status.membership() == state.membership.id()) {
            repeatLeaderChange(from, status);
            if (isStalled) {
                repeatVotes(
                        from, status.executed(), instance -> isLate(instance, from, state.settings.statusMicros() / 2));
            }
        }
        boolean isCatchingUp = isStalled
                || laggards.contains(from)
                || status.isFarBehind()
                || status.membership() < state.membership.id();
        if (isCatchingUp && status.executed() < state.instances.stableSequence()) {
            serveLaggard(from, status);
            return;
        }
        if (isStalled || isCheckpointOverdue(status)) {
            repeatCheckpoints(from, status);
        }
        if (isCatchingUp) {
            repeatDecisions(from, status, logEnd(status));
        }
    }

    /** A laggard that has reached the end of its log is answered at once, for a limited number of decisions in a period. */
    private boolean mayContinue(int from, Message.Status status) {
        return laggards.contains(from)
                && status.executed() > latest.getOrDefault(from, status).executed()
                && continuations.take(from, state.settings.logLength(), state.nowMicros);
    }

    /**
     * On STATUS from before the stable checkpoint, if the peer's next decision is in the log: send its last
     * checkpoint and the decisions. Otherwise send the stable checkpoint, so that it can fetch the state.
     */
    private void serveLaggard(int from, Message.Status status) {
        if (status.executed() + 1 < state.firstHeld()) {
            repeatCheckpoints(from, status);
            laggards.add(from);
            return;
        }
        Optional<Certificate> reached =
                state.lagging.checkpointUpTo(status.executed()).filter(known -> known.sequence() > status.stable());
        reached.ifPresent(checkpoint -> state.send(from, new Message.StableCheckpoint(checkpoint)));
        // With that certificate, the peer has deferred every checkpoint after its stable one.
        long lastMultiple = status.executed() - status.executed() % state.settings.checkpointInterval();
        long logEnd = reached.isPresent() ? lastMultiple + state.settings.logLength() : logEnd(status);
        if (status.executed() >= logEnd) { // No retained certificate extends the peer's log.
            repeatCheckpoints(from, status);
        }
        repeatDecisions(from, status, logEnd);
    }

    private long logEnd(Message.Status status) {
        return status.stable() + state.settings.logLength() + status.deferred();
    }

    /** The peer still makes progress, but it will stop at the end of its log. */
    private boolean isCheckpointOverdue(Message.Status status) {
        return 2 * (status.executed() - status.stable() - status.deferred())
                >= 3L * state.settings.checkpointInterval();
    }

    private void repeatLeaderChange(int from, Message.Status status) {
        Regencies regencies = state.regencies;
        if (status.stopped() < regencies.stopped() || status.regency() < regencies.stopped()) {
            regencies.ownStop().ifPresent(stop -> state.send(from, new Message.Stop(stop)));
        }
        boolean lacksSync = status.regency() < regencies.installed()
                || (status.regency() == regencies.installed() && !status.synced());
        if (lacksSync && state.nowMicros - syncSentMicros.getOrDefault(from, startedMicros) >= travelMicros(from)) {
            syncSentMicros.put(from, state.nowMicros);
            regencies.sync().filter(sync -> maySend(from, sync)).ifPresent(sync -> state.send(from, sync));
        }
        if (!regencies.isSynced() && from == regencies.leader()) {
            leaderChange.sendStopData();
        }
    }

    private void repeatVotes(int from, long executed, Predicate<ConsensusInstance> isMissed) {
        for (ConsensusInstance instance : state.instances.after(executed)) {
            if (!instance.isDecided() && isMissed.test(instance)) {
                instance.proposal(state.regencies.installed())
                        .flatMap(ConsensusInstance.Proposal::signed)
                        .ifPresent(proposed -> repeatProposal(from, instance, proposed));
                instance.ownWrite().ifPresent(vote -> state.send(from, new Message.VoteMessage(vote)));
                instance.ownAccept().ifPresent(vote -> state.send(from, new Message.VoteMessage(vote)));
            }
        }
    }

    /** Whether this replica voted so long ago that the peer should have reported the batch as executed. */
    private boolean isLate(ConsensusInstance instance, int peer, long marginMicros) {
        return state.nowMicros - instance.votedMicros() >= Math.max(marginMicros, travelMicros(peer));
    }

    /** The time until a peer's STATUS shows the effect of a message. A peer that stretches it only delays its own repeats. */
    private long travelMicros(int peer) {
        return ROUND_TRIPS_TO_EXECUTE
                * Math.max(state.roundTrips.toPeerMicros(peer), state.roundTrips.toQuorumMicros());
    }

    /** The leader offers its proposal again. The others relay its vote alone, which exposes an equivocating leader. */
    private void repeatProposal(int to, ConsensusInstance instance, Vote proposed) {
        if (!state.leads()) {
            state.send(to, new Message.VoteMessage(proposed));
        } else {
            MessageBodyId body = new MessageBodyId(MessageBodyId.Kind.PROPOSE, instance.sequence, proposed.digest());
            announcer.batch(body).ifPresent(batch -> announcer.offer(to, body, batch.bytes()));
        }
    }

    private void repeatCheckpoints(int from, Message.Status status) {
        if (status.stable() < state.instances.executed()) {
            checkpoints.ownVotes().forEach(vote -> state.send(from, new Message.Checkpoint(vote)));
        }
        if (status.stable() < state.instances.stableSequence()) {
            state.instances.stable().ifPresent(stable -> state.send(from, new Message.StableCheckpoint(stable)));
        }
    }

    /**
     * Offers decisions up to the end of the peer's log. After the last of several parts it also repeats its open votes. The peer
     * has dropped them as beyond its log, and would fall behind again without them.
     */
    private void repeatDecisions(int from, Message.Status status, long logEnd) {
        long next = status.executed() + 1;
        boolean wasLaggard = laggards.remove(from);
        if (!wasLaggard
                && state.instances
                        .find(next)
                        .filter(first -> first.isVotedOn() && !isLate(first, from, 0))
                        .isPresent()) {
            return;
        }
        long upTo = announcer.offerDecisions(from, next, logEnd);
        if (state.decidedBytes(upTo + 1).isPresent()) {
            laggards.add(from);
        } else if (wasLaggard && upTo >= next && status.membership() == state.membership.id()) {
            repeatVotes(from, upTo, instance -> true);
        }
    }

    private boolean maySend(int peer, Message.Sync sync) {
        long bytes =
                sync.proofs().stream().mapToLong(proof -> proof.body().size()).sum();
        return announcer.maySend(peer, bytes);
    }
}
