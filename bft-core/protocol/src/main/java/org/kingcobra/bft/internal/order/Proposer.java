package org.kingcobra.bft.internal.order;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.ConsensusInstance.Proposal;
import org.kingcobra.bft.model.Digest;

/**
 * Implements the first phase of consensus, PROPOSE, which is PBFT's PRE-PREPARE.
 *
 * <p>The leader assigns a batch of pending requests to the next free sequence number, signs the proposal and broadcasts
 * it. It may have a window of W proposals in flight. A follower keeps only the first proposal for each sequence number
 * in a regency (view). A second, different proposal proves that the leader has equivocated, and triggers a leader
 * change. {@link Voting} runs the remaining two phases.
 *
 * <p>Sources: Sousa and Bessani, EDCC 2012, normal phase; the window is from Castro and Liskov, OSDI 1999, section 4.2.
 */
final class Proposer {
    /**
     * The most bytes of proposals beyond the window that are kept. The replica fetches the others when their turn
     * comes.
     */
    static final long AHEAD_BYTES_MAX = 64L << 20;

    private final OrderState state;
    private final RequestAdmission requestAdmission;
    private final Voting voting;
    private final LeaderChange leaderChange;
    private final LeaderTerm term;
    private final BatchPacing pacing;
    private Slot lastProposed;
    private long heldUntilMicros = Long.MAX_VALUE;

    Proposer(
            OrderState state,
            RequestAdmission requestAdmission,
            Voting voting,
            LeaderChange leaderChange,
            LeaderTerm term) {
        this.term = term;
        this.state = state;
        this.requestAdmission = requestAdmission;
        this.voting = voting;
        this.leaderChange = leaderChange;
        this.pacing = new BatchPacing(state);
        this.lastProposed = state.slot(0);
    }

    /**
     * On an empty inbox or a tick, if this replica leads a regency that has started: propose pending requests for the
     * free sequences of the window (rule 6).
     */
    void proposePending() {
        heldUntilMicros = Long.MAX_VALUE;
        if (!lastProposed.at(0).equals(state.slot(0))) {
            lastProposed = state.slot(0);
        }
        if (!state.leads() || !state.regencies.isActive() || !state.regencies.mayLead()) {
            return;
        }
        if (term.isOver()) {
            handOver();
            return;
        }
        for (long sequence = nextFree(); state.isInWindow(sequence) && isDue(sequence); sequence = nextFree()) {
            Batch batch = requestAdmission.nextBatch(sequence);
            if (batch.isEmpty() && !mustBeFilled(sequence)) {
                return;
            }
            propose(sequence, batch);
        }
    }

    /** At the end of its term, once its proposals are executed: send STOP. The next leader then has nothing to repeat (rule 22). */
    private void handOver() {
        if (state.instances.executed() >= Math.max(lastProposed.sequence(), state.regencies.lastChosen())) {
            leaderChange.suspectLeader();
        }
    }

    private boolean isDue(long sequence) {
        long dueMicros = pacing.dueMicros();
        boolean isDue = state.nowMicros >= dueMicros || mustBeFilled(sequence);
        heldUntilMicros = !isDue && state.pool.fillsBatchOf(1) ? dueMicros : Long.MAX_VALUE;
        return isDue;
    }

    void onExecuted(Event.Executed done, Batch batch) {
        pacing.onExecuted(done, batch);
    }

    /** The time at which a batch that is held back becomes due. */
    long nextWakeMicros() {
        return heldUntilMicros;
    }

    /** An empty batch fills an ending membership, a new configuration up to its first checkpoint, and gaps before a vote. */
    private boolean mustBeFilled(long sequence) {
        for (ConsensusInstance instance : state.instances.after(sequence - 1)) {
            if (instance.isVotedOn()) {
                return true;
            }
        }
        return state.lastOfMembership().isPresent() || sequence <= state.firstCheckpoint();
    }

    private long nextFree() {
        long known = Math.max(state.regencies.lastChosen(), state.instances.executed());
        long candidate = Math.max(known, lastProposed.sequence()) + 1;
        while (state.instances.find(candidate).filter(this::isTaken).isPresent()) {
            candidate++;
        }
        return candidate;
    }

    /** A proposal under this replica's key counts even if a twin has made it. */
    private boolean isTaken(ConsensusInstance instance) {
        return instance.isDecided()
                || instance.proposal(state.regencies.installed()).isPresent();
    }

    private void propose(long sequence, Batch batch) {
        lastProposed = state.slot(sequence);
        pacing.onProposed(lastProposed);
        state.beginToLead();
        Vote vote = state.sign(SignedKind.PROPOSE, lastProposed, batch.digest());
        ConsensusInstance instance = state.instances.at(sequence);
        instance.propose(Proposal.byLeader(vote));
        instance.hold(batch);
        state.broadcast(new Message.Propose(vote, batch)
                .inlineUpTo(state.settings.shortcuts().inlineBytesMax()));
        voting.advance(instance);
    }

    /** On PROPOSE, if the leader has signed it and it is the first for its slot: keep it for {@link Voting} (rule 1). */
    void onPropose(Message.Propose message) {
        Vote vote = message.vote();
        Batch batch = message.batch();
        boolean isIntact = vote.digest().equals(batch.digest()) && state.fits(batch);
        if (isFromLeader(vote)
                && state.require(isIntact, Refusal.MALFORMED)
                && state.require(mayBuffer(vote.slot().sequence(), batch), Refusal.OVER_LIMIT)
                && keep(vote)) {
            state.instances.at(vote.slot().sequence()).hold(batch);
        }
    }

    /**
     * On PROPOSE by digests, if all its envelopes are pending here: treat it as a PROPOSE of them. Otherwise keep the vote
     * and fetch the batch from the leader.
     */
    void onProposeDigests(Message.ProposeDigests message) {
        Vote vote = message.vote();
        boolean isIntact = message.envelopes().size() <= state.settings.batchEnvelopesMax()
                && vote.digest().equals(Batch.digestOf(message.envelopes()));
        if (isFromLeader(vote) && state.require(isIntact, Refusal.MALFORMED)) {
            requestAdmission
                    .find(message.envelopes())
                    .ifPresentOrElse(
                            batch -> onPropose(new Message.Propose(vote, batch)),
                            () -> fetch(vote, message.envelopes()));
        }
    }

    /** The size of the batch is unknown, so only those of two windows are fetched (rule 9). */
    private void fetch(Vote vote, List<Digest> envelopes) {
        long sequence = vote.slot().sequence();
        boolean isNear = state.instances.isNear(sequence);
        boolean isFirst =
                state.instances.at(sequence).proposal(vote.slot().regency()).isEmpty();
        if (state.require(isNear || !isFirst, Refusal.OVER_LIMIT) && keep(vote) && isFirst) {
            state.instances.at(sequence).awaitEnvelopes(envelopes, state.nowMicros);
            state.send(vote.replica(), new Message.FetchBatch(sequence, vote.digest()));
        }
    }

    /** On an empty inbox, if the clients' copies have completed a proposal by digests: keep its batch. */
    void matchEnvelopes() {
        boolean hasMatched = false;
        for (ConsensusInstance instance : state.instances.after(state.instances.delivered())) {
            if (!instance.awaitedEnvelopes().isEmpty()) {
                Optional<Batch> batch =
                        requestAdmission.find(instance.awaitedEnvelopes()).filter(state::fits);
                batch.ifPresent(instance::hold);
                hasMatched |= batch.isPresent();
            }
        }
        if (hasMatched) {
            voting.advanceAll();
        }
    }

    /** Returns whether the slot's proposal is now for the digest of this vote. */
    private boolean keep(Vote vote) {
        ConsensusInstance instance = state.instances.at(vote.slot().sequence());
        Optional<Proposal> earlier = instance.proposal(vote.slot().regency());
        if (earlier.isPresent()) {
            accuseIfDifferent(earlier.get(), vote);
            return state.require(earlier.get().digest().equals(vote.digest()), Refusal.NOT_NEEDED);
        }
        if (!state.require(state.isToBeProposed(instance.sequence), Refusal.NOT_NEEDED) || !state.requireSigned(vote)) {
            return false;
        }
        instance.propose(Proposal.byLeader(vote));
        return true;
    }

    /** On a PROPOSE vote that a peer relays without its batch: compare it with the proposal that arrived here. */
    void onRelayedProposal(Vote vote) {
        if (isFromLeader(vote)) {
            state.instances
                    .find(vote.slot().sequence())
                    .flatMap(instance -> instance.proposal(vote.slot().regency()))
                    .ifPresent(own -> accuseIfDifferent(own, vote));
        }
    }

    /** On a second signed PROPOSE for a slot, if its digest differs: report the leader and replace it (rule 18). */
    private void accuseIfDifferent(Proposal earlier, Vote vote) {
        earlier.signed()
                .filter(vote::contradicts)
                .filter(first -> state.requireSigned(vote))
                .ifPresent(first -> leaderChange.accuse(new Evidence.Equivocation(first, vote)));
    }

    private boolean isFromLeader(Vote vote) {
        long sequence = vote.slot().sequence();
        return state.require(vote.kind() == SignedKind.PROPOSE, Refusal.MALFORMED)
                && state.require(vote.slot().equals(state.slot(sequence)), Refusal.OTHER_REGENCY)
                && state.require(vote.replica() == state.regencies.leader(), Refusal.NOT_THE_LEADER)
                && state.requireOpen(sequence);
    }

    private boolean mayBuffer(long sequence, Batch batch) {
        long last = state.instances.executed() + state.settings.window();
        return sequence <= last || batch.bytes() + bytesAfter(last) <= AHEAD_BYTES_MAX;
    }

    private long bytesAfter(long sequence) {
        return state.instances.after(sequence).stream()
                .mapToLong(ConsensusInstance::bytes)
                .sum();
    }
}
