package org.kingcobra.bft.internal.order;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;

/**
 * STATUS, FETCH and DECIDED: peers resend the messages that a replica has missed, so any message may get lost (rules 7
 * and 8). Source: Castro and Liskov, TOCS 2002, retransmission. Whole states have a protocol of their own.
 */
final class Retransmission {

    /** The most decisions in one answer. A peer catches up only if the group decides fewer in a status period. */
    private static final int DECISIONS_PER_ANSWER = 512;

    /** Status periods until a peer without progress gets the same decisions again. */
    private static final int PERIODS_TO_REPEAT = 2;
    /** Full batches that one peer gets in half a status period. */
    private static final long BATCHES_PER_PERIOD = 2;

    private final OrderState state;
    private final LeaderChange leaderChange;
    private final Checkpoints checkpoints;
    private final PeerRateLimit answers;
    private final PeerRateLimit continuations;
    private final PeerRateLimit repeatedBytes;
    private final TreeMap<Integer, Message.Status> latest = new TreeMap<>();
    private final TreeMap<Integer, Pushed> pushed = new TreeMap<>();
    private long statusTimerMicros;
    private long executedAtLastStatus;
    /** The executed sequence in the last STATUS that was sent, for whichever reason. */
    private long announced;
    /** The highest sequence of a DECIDED that was taken. */
    private long fetched;

    /**
     * The decisions that a peer was sent, and since when.
     *
     * @param isPart whether more remain; the next answer then continues even if the peer makes progress
     * @param share the fraction of a full answer that the last one took, by its decisions or its bytes, in 512ths
     */
    private record Pushed(long upTo, long sinceMicros, boolean isPart, long share) {}

    Retransmission(OrderState state, LeaderChange leaderChange, Checkpoints checkpoints) {
        this.state = state;
        this.leaderChange = leaderChange;
        this.checkpoints = checkpoints;
        long periodMicros = state.settings.statusMicros() / 2;
        this.answers = new PeerRateLimit(1, periodMicros);
        this.continuations = new PeerRateLimit(DECISIONS_PER_ANSWER, periodMicros);
        this.repeatedBytes = new PeerRateLimit(BATCHES_PER_PERIOD * state.settings.batchBytesMax(), periodMicros);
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
    }

    /** The time at which the status timer fires next. Its period is shorter while this replica has unfinished work. */
    long nextWakeMicros(OptionalLong waiting) {
        boolean isBusy = waiting.isPresent()
                || !state.isMember()
                || !state.regencies.isActive()
                || !state.instances.after(state.instances.executed()).isEmpty();
        return statusTimerMicros + (isBusy ? state.settings.statusMicros() : state.settings.idleStatusMicros());
    }

    /** On the start of a regency: fetch every certified batch that is missing. The old leader may have sent it to some only. */
    void onRegencyStarted() {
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

    private void fetchMissing(boolean isStalled) {
        for (Instance instance : state.instances.after(state.instances.executed())) {
            missing(instance)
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
                state.instances.logEnd() - stable - state.settings.logLength());
    }

    private void fetchFromSigners(Certificate certificate) {
        for (int signer : certificate.signatures().keySet()) {
            state.send(signer, new Message.FetchBatch(certificate.sequence(), certificate.digest()));
        }
    }

    /** A certificate whose batch this replica needs and lacks. */
    private Optional<Certificate> missing(Instance instance) {
        return Stream.of(instance.decision(), instance.writes.anyCertificate(state.quorum()), instance.chosen())
                .flatMap(Optional::stream)
                .filter(certificate -> instance.batch(certificate.digest()).isEmpty())
                .findFirst();
    }

    /** On FETCH, if the batch is here and the peer is within its rate limit: send the batch (rule 9). */
    void onFetchBatch(int from, Message.FetchBatch message) {
        Optional<Batch> batch =
                state.instances.find(message.sequence()).flatMap(instance -> instance.batch(message.digest()));
        if (state.require(batch.isPresent(), Refusal.BATCH_UNKNOWN)
                && state.require(maySend(from, batch.orElseThrow()), Refusal.OVER_LIMIT)) {
            state.send(from, new Message.FoundBatch(message.sequence(), batch.orElseThrow()));
        }
    }

    /** On a fetched batch, if a proposal or certificate names its digest: keep it. */
    void onFoundBatch(Message.FoundBatch message) {
        Digest digest = message.batch().digest();
        Optional<Instance> needing = state.instances
                .find(message.sequence())
                .filter(instance -> instance.needs(digest)
                        || missing(instance).map(Certificate::digest).equals(Optional.of(digest)));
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
        Instance instance = state.instances.at(certificate.sequence());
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
        pushed.remove(peer);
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
        if (!isStalled) { // The decisions are arriving, so they are not sent again.
            pushed.computeIfPresent(
                    from, (peer, last) -> new Pushed(last.upTo(), state.nowMicros, last.isPart(), last.share()));
        }
        if (status.membership() == state.membership.id()) {
            repeatLeaderChange(from, status);
            if (isStalled) {
                repeatVotes(from, status.executed(), this::isLate);
            }
        }
        boolean isCatchingUp = isStalled || pushedTo(from).isPart() || status.membership() < state.membership.id();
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

    /** A peer that has executed a partial answer gets the next part at once, until the parts add up to a full answer. */
    private boolean mayContinue(int from, Message.Status status) {
        Pushed last = pushedTo(from);
        return last.isPart()
                && last.share() > 0
                && status.executed() >= last.upTo()
                && continuations.take(from, last.share(), state.nowMicros);
    }

    /**
     * On STATUS from before the stable checkpoint: retain decisions from now on. If the peer's next one is retained: send
     * its last checkpoint and the decisions. Otherwise send the stable checkpoint, so that it fetches the state.
     */
    private void serveLaggard(int from, Message.Status status) {
        state.retained.want(state.nowMicros);
        if (state.retained.decision(status.executed() + 1).isEmpty()) {
            repeatCheckpoints(from, status);
            pushed.put(from, new Pushed(0, state.nowMicros, true, 0));
            return;
        }
        Optional<Certificate> reached =
                state.retained.checkpointUpTo(status.executed()).filter(known -> known.sequence() > status.stable());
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
        if (lacksSync) {
            regencies.sync().filter(sync -> maySend(from, sync)).ifPresent(sync -> state.send(from, sync));
        }
        if (!regencies.isSynced() && from == regencies.leader()) {
            leaderChange.sendStopData();
        }
    }

    private void repeatVotes(int from, long executed, Predicate<Instance> isMissed) {
        for (Instance instance : state.instances.after(executed)) {
            if (!instance.isDecided() && isMissed.test(instance)) {
                instance.proposal(state.regencies.installed())
                        .flatMap(Instance.Proposal::signed)
                        .ifPresent(proposed -> repeatProposal(from, instance, proposed));
                instance.ownWrite().ifPresent(vote -> state.send(from, new Message.VoteMessage(vote)));
                instance.ownAccept().ifPresent(vote -> state.send(from, new Message.VoteMessage(vote)));
            }
        }
    }

    /** Whether this replica voted so long ago that its votes should have arrived. */
    private boolean isLate(Instance instance) {
        return state.nowMicros - instance.votedMicros() >= state.settings.statusMicros() / 2;
    }

    /** The leader repeats its batch. The others relay its vote alone, which exposes an equivocating leader. */
    private void repeatProposal(int to, Instance instance, Vote proposed) {
        if (!state.leads()) {
            state.send(to, new Message.VoteMessage(proposed));
        } else {
            instance.batch(proposed.digest())
                    .filter(batch -> maySend(to, batch))
                    .ifPresent(batch -> state.send(to, new Message.Propose(proposed, batch)));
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
     * Sends decisions up to the end of the peer's log. After the last of several parts it also repeats its open votes. The peer
     * has dropped them as beyond its log, and would fall behind again without them.
     */
    private void repeatDecisions(int from, Message.Status status, long logEnd) {
        Pushed before = pushedTo(from);
        long upTo = Math.max(status.executed(), before.upTo());
        int count = 0;
        long bytes = 0;
        Optional<Message.Decided> next = decisionAfter(upTo);
        while (next.isPresent()
                && count < DECISIONS_PER_ANSWER
                && bytes < state.settings.batchBytesMax()
                && next.get().certificate().sequence() <= logEnd) {
            count++;
            bytes += weight(next.get().batch());
            upTo = next.get().certificate().sequence();
            state.send(from, next.get());
            next = decisionAfter(upTo);
        }
        long share = Math.max(count, bytes * DECISIONS_PER_ANSWER / state.settings.batchBytesMax());
        pushed.put(from, new Pushed(upTo, before.sinceMicros(), next.isPresent(), share));
        if (before.isPart() && count > 0 && next.isEmpty() && status.membership() == state.membership.id()) {
            repeatVotes(from, upTo, instance -> true);
        }
    }

    private Optional<Message.Decided> decisionAfter(long sequence) {
        return state.retained
                .decision(sequence + 1)
                .or(() -> state.instances.after(sequence).stream().findFirst().flatMap(Instance::asDecided));
    }

    private Pushed pushedTo(int peer) {
        Pushed last = pushed.getOrDefault(peer, new Pushed(0, state.nowMicros, false, 0));
        boolean isLong = state.nowMicros - last.sinceMicros() >= PERIODS_TO_REPEAT * state.settings.statusMicros();
        return isLong ? new Pushed(0, state.nowMicros, last.isPart(), 0) : last;
    }

    private boolean maySend(int peer, Batch batch) {
        return repeatedBytes.take(peer, weight(batch), state.nowMicros);
    }

    private boolean maySend(int peer, Message.Sync sync) {
        long bytes =
                sync.proofs().stream().mapToLong(proof -> proof.body().size()).sum();
        return repeatedBytes.take(peer, bytes, state.nowMicros);
    }

    /** An empty batch also counts against the limit. */
    private static long weight(Batch batch) {
        return batch.bytes() + 1;
    }
}
