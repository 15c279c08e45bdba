package org.kingcobra.bft.internal.order;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.ConsensusInstance.Proposal;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;

/**
 * Implements the two voting phases of consensus, WRITE and ACCEPT, which are PBFT's PREPARE and COMMIT.
 *
 * <p><b>Problem.</b> A Byzantine leader can propose different batches to different replicas. The replicas must decide
 * at most one batch for each sequence number, and that decision must survive a leader change.
 *
 * <p><b>Steps.</b> For each {@link ConsensusInstance}, a replica does the following:
 *
 * <ol>
 *   <li>On a valid proposal, a replica logs the batch and broadcasts WRITE.
 *   <li>On a quorum of matching WRITEs, it logs them as its <i>lock</i> (PBFT's prepared certificate) and broadcasts
 *       ACCEPT.
 *   <li>On a quorum of matching ACCEPTs from one regency (view), it decides the batch.
 *   <li>It delivers the batch for execution once all earlier batches have been delivered.
 * </ol>
 *
 * <p><b>Invariants.</b> A replica casts each kind of vote at most once per sequence number and regency. Each step
 * examines the whole consensus instance instead of the latest message, so messages may arrive in any order.
 *
 * <p><b>Threads.</b> Only the thread that drives the {@link OrderingReplica} calls it.
 *
 * <p>Source: Cachin, "Yet another visit to Paxos", IBM RZ 3754, 2009, as Mod-SMaRt uses it.
 */
final class Voting {
    /** The last voter first verifies the batch. So each group of this many envelopes adds one basic wait. */
    private static final int ENVELOPES_PER_WAIT = 8;

    /** The longest wait, as a multiple of the basic one. A faulty replica can delay each phase by that time. */
    private static final int WAITS_MAX = 4;

    private final OrderState state;
    private final LeaderChange leaderChange;
    private final TimeFreshness freshness;

    /** Whether a wait for the last votes has timed out, and no later ones have arrived in time. */
    private boolean areLastVotesLate;

    private long nextWakeMicros = Long.MAX_VALUE;

    Voting(OrderState state, LeaderChange leaderChange, TimeFreshness freshness) {
        this.state = state;
        this.leaderChange = leaderChange;
        this.freshness = freshness;
    }

    /** Applies the rules below to every sequence that is not delivered. */
    void advanceAll() {
        nextWakeMicros = Long.MAX_VALUE;
        for (ConsensusInstance instance : undelivered()) {
            vote(instance);
        }
        deliver();
    }

    void advance(ConsensusInstance instance) {
        vote(instance);
        deliver();
    }

    private void vote(ConsensusInstance instance) {
        if (!instance.isDecided()) {
            write(instance);
            awaitLastVotes(instance, instance.writes);
            accept(instance);
            awaitLastVotes(instance, instance.accepts);
            decide(instance);
        }
    }

    private boolean mayVote(ConsensusInstance instance) {
        return state.regencies.isActive() && state.isInWindow(instance.sequence);
    }

    /** On a proposal in the window, if its batch is here and valid: log the batch, then send WRITE (rules 2, 6, 10). */
    private void write(ConsensusInstance instance) {
        long regency = state.regencies.installed();
        if (!mayVote(instance) || instance.hasWrittenIn(regency)) {
            return;
        }
        Optional<Proposal> proposal = instance.proposal(regency);
        Optional<Batch> batch = proposal.flatMap(made -> instance.batch(made.digest()));
        if (batch.isEmpty()) {
            return;
        }
        // A SYNC's choice is not judged again: a correct replica has judged it, or it is the empty batch.
        if (!proposal.orElseThrow().isBySync() && !isValidAndTimely(instance, batch.get())) {
            return;
        }
        Vote write = state.sign(
                SignedKind.WRITE, state.slot(instance.sequence), batch.get().digest());
        instance.wroteAt(write, state.nowMicros);
        instance.writes.add(write);
        state.emit(new Effect.Append(new LogRecord.Wrote(write, batch.get())));
        state.broadcast(new Message.VoteMessage(write));
    }

    /**
     * On a valid batch with a client's command, while agreed time is old: wait. An earlier batch may bring the readings.
     * Otherwise the leader timeout expires (rule 12).
     */
    private boolean isValidAndTimely(ConsensusInstance instance, Batch batch) {
        if (instance.awaitsTime()) {
            return freshness.mayVote();
        } else if (!isValid(instance, batch)) {
            return false;
        } else if (freshness.mayVote() || !state.validation.holdsClients(batch)) {
            return true;
        }
        instance.awaitTime();
        return false;
    }

    /** On an invalid batch: replace the leader. If the batch holds a forged envelope: report the leader too (rule 18). */
    private boolean isValid(ConsensusInstance instance, Batch batch) {
        Validation.Verdict verdict = state.validation.judge(batch, instance.sequence);
        if (verdict == Validation.Verdict.HOLDS_A_FORGED_ENVELOPE) {
            Vote proposed = instance.proposal().flatMap(Proposal::signed).orElseThrow();
            leaderChange.accuse(new Evidence.ForgedEnvelope(proposed, batch, state.validation.forgedEnvelope(batch)));
        }
        if (verdict != Validation.Verdict.VALID) {
            leaderChange.replaceLeader(); // This replica votes no more in this regency.
        }
        return verdict == Validation.Verdict.VALID;
    }

    /** On Q WRITEs for one digest in this regency, if the batch is here: log them as the lock, then send ACCEPT. */
    private void accept(ConsensusInstance instance) {
        long regency = state.regencies.installed();
        if (!mayVote(instance) || instance.hasAcceptedIn(regency)) {
            return;
        }
        Optional<Certificate> written = instance.writes.certificateIn(regency, state.quorum());
        if (written.isEmpty() || instance.batch(written.get().digest()).isEmpty()) {
            return;
        }
        Digest digest = written.get().digest();
        Vote accept = state.sign(SignedKind.ACCEPT, state.slot(instance.sequence), digest);
        instance.acceptedAt(accept, written.get(), state.nowMicros);
        instance.accepts.add(accept);
        state.emit(new Effect.Append(new LogRecord.Accepted(accept, written.get())));
        state.broadcast(new Message.VoteMessage(accept));
    }

    /** On Q ACCEPTs for one digest in any one regency: decide the batch (rule 1). */
    private void decide(ConsensusInstance instance) {
        // A vote from before a restart may be of a later membership, which has another quorum.
        instance.accepts
                .anyCertificate(state.quorum())
                .filter(made -> made.slot().membership() == state.membership.id())
                .ifPresent(instance::decide);
    }

    /** On a decision, if its batch is here and all earlier ones are delivered: log it and deliver it (rule 6). */
    private void deliver() {
        for (Optional<ConsensusInstance> next = nextToDeliver(); next.isPresent(); next = nextToDeliver()) {
            ConsensusInstance instance = next.get();
            Certificate decision = instance.decision().orElseThrow();
            Batch batch = instance.decidedBatch().orElseThrow();
            state.instances.deliver(instance.sequence);
            if (!instance.isLogged()) {
                instance.logged();
                Optional<Batch> unwritten = instance.hasWritten(batch) ? Optional.empty() : Optional.of(batch);
                state.emit(new Effect.Append(new LogRecord.Decided(decision, unwritten)));
            }
            state.emit(new Effect.Deliver(decision, batch));
        }
    }

    private Optional<ConsensusInstance> nextToDeliver() {
        Optional<ConsensusInstance> next = state.instances.find(state.instances.delivered() + 1);
        return !state.isDiverged()
                        && next.isPresent()
                        && next.get().decidedBatch().isPresent()
                ? next
                : Optional.empty();
    }

    /** On WRITE or ACCEPT: count it. If its replica has signed another digest for the slot: report it (rules 4, 18). */
    void onVote(int from, Vote vote) {
        boolean isVote = vote.kind() == SignedKind.WRITE || vote.kind() == SignedKind.ACCEPT;
        if (!state.require(isVote, Refusal.MALFORMED)
                || !state.requireOpen(vote.slot().sequence())) {
            return;
        }
        ConsensusInstance instance = state.instances.at(vote.slot().sequence());
        VoteCollector box = vote.kind() == SignedKind.WRITE ? instance.writes : instance.accepts;
        Optional<Vote> unverified = box.unverifiedOf(vote.replica());
        boolean isNew = box.isNew(vote, state.regencies.installed()) && !unverified.equals(Optional.of(vote));
        if (!state.require(isNew, Refusal.NOT_NEEDED)) {
            return;
        }
        boolean isFirstHand = from == vote.replica()
                && unverified.isEmpty()
                && box.against(vote).isEmpty();
        if (isFirstHand && mayStayUnverified(vote, instance, box)) {
            GroupSize size = state.membership.size();
            box.addUnverified(vote, state.settings.shortcuts().trustsLinks() ? size.f() : size.n());
        } else if (state.requireSigned(vote)) {
            unverified.ifPresent(earlier -> verify(box, earlier));
            count(box, vote);
        }
        if (box.isCompleteInTime(state.quorum() + state.membership.size().f(), state.nowMicros)) {
            areLastVotesLate = false;
        }
    }

    /** Without trust in links, only a vote that comes after its quorum stays unverified. */
    private boolean mayStayUnverified(Vote vote, ConsensusInstance instance, VoteCollector box) {
        return vote.slot().equals(state.slot(instance.sequence))
                && state.membership.isLinkedVoter(vote.replica())
                && (state.settings.shortcuts().trustsLinks()
                        || instance.isDecided()
                        || box.certificateIn(vote.slot().regency(), state.quorum())
                                .isPresent());
    }

    private void verify(VoteCollector box, Vote unverified) {
        box.dropUnverified(unverified.replica());
        if (state.membership.verifies(unverified)) {
            count(box, unverified);
        }
    }

    private void count(VoteCollector box, Vote verified) {
        box.add(verified, state.regencies.installed())
                .ifPresent(first -> leaderChange.accuse(new Evidence.Equivocation(first, verified)));
    }

    /**
     * On Q equal votes, some of them unverified: wait a moment for f more, because Q+f hold Q valid signatures. If they
     * do not arrive: verify, and wait no more until the last votes of another quorum arrive in time (rule 4).
     */
    private void awaitLastVotes(ConsensusInstance instance, VoteCollector box) {
        if (box.decisive(state.quorum()).isEmpty()) {
            return;
        }
        long dueMicros = box.dueMicros(state.nowMicros + waitMicros(instance));
        if (state.nowMicros < dueMicros) {
            nextWakeMicros = Math.min(nextWakeMicros, dueMicros);
        } else {
            areLastVotesLate = true;
            verifyDecisive(box);
        }
    }

    private long waitMicros(ConsensusInstance instance) {
        int envelopes = instance.proposal()
                .flatMap(proposal -> instance.batch(proposal.digest()))
                .orElse(Batch.EMPTY)
                .envelopes()
                .size();
        return state.settings.shortcuts().lastVoteWaitMicros()
                * waits(state.membership.size().f(), envelopes);
    }

    /** The multiple of the basic wait. A larger group awaits more votes, and saves more checks by them. */
    static int waits(int f, int envelopes) {
        return Math.min(WAITS_MAX, Math.max(1, 2 * f - 1) + envelopes / ENVELOPES_PER_WAIT);
    }

    private void verifyDecisive(VoteCollector box) {
        while (box.decisive(state.quorum()).isPresent()) {
            verify(box, box.decisive(state.quorum()).orElseThrow());
        }
    }

    /** On an empty inbox, while the last votes are late: verify the votes that are here. */
    void onSettled() {
        while (nextWakeMicros != Long.MAX_VALUE && areLastVotesLate) {
            for (ConsensusInstance instance : undelivered()) {
                if (!instance.isDecided()) {
                    verifyDecisive(instance.writes);
                    verifyDecisive(instance.accepts);
                }
            }
            advanceAll();
        }
    }

    private List<ConsensusInstance> undelivered() {
        return state.instances.after(state.instances.delivered());
    }

    /** The time at which the first wait for last votes ends. */
    long nextWakeMicros() {
        return nextWakeMicros;
    }
}
