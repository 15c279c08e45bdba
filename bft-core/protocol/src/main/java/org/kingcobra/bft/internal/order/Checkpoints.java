package org.kingcobra.bft.internal.order;

import com.google.common.collect.ImmutableSortedMap;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;

/**
 * Implements PBFT's checkpoint protocol, which bounds the log and detects a replica whose state has diverged.
 *
 * <p>At each checkpoint, every replica signs the digest of its state and broadcasts it in a CHECKPOINT message. Once a
 * quorum has signed the same digest, the checkpoint is <i>stable</i>, and the log before it can be discarded. A replica
 * whose own digest differs from the quorum's has diverged, and stops voting.
 *
 * <p>Source: Castro and Liskov, OSDI 1999, section 4.3. See rule 13 in {@code docs/internals/protocol.md}.
 */
final class Checkpoints {
    private final OrderState state;
    private final LeaderTimeout timeout;
    private final CatchUp catchUp;
    private final TreeMap<Long, VoteCollector> votes = new TreeMap<>();
    private final TreeMap<Long, Digest> ownStates = new TreeMap<>();
    private Optional<Certificate> proven = Optional.empty();

    Checkpoints(OrderState state, LeaderTimeout timeout, CatchUp catchUp) {
        this.catchUp = catchUp;
        this.state = state;
        this.timeout = timeout;
    }

    /** On the digest of its own state at a checkpoint, if this replica takes part: sign it and send CHECKPOINT. */
    void onReached(long sequence, Digest digest) {
        ownStates.put(sequence, digest);
        if (state.signsCheckpoint(sequence)) {
            sign(sequence, digest);
        }
        stabilize();
    }

    /** On a multiple of K at which no checkpoint is due: extend the log by K. That is progress, as a stable checkpoint is. */
    void onDeferred(long sequence) {
        state.instances.defer(sequence);
        timeout.recover(state.waitingSinceMicros(), state.nowMicros);
        stabilize();
    }

    /** Whether this replica knows the digest of its own state at a checkpoint that is not stable yet. */
    boolean hasReached(long sequence) {
        return ownStates.containsKey(sequence);
    }

    private void sign(long sequence, Digest digest) {
        Slot slot = new Slot(state.membershipOf(sequence), 0, sequence);
        Vote own = state.sign(SignedKind.CHECKPOINT, slot, digest);
        state.broadcast(new Message.Checkpoint(own));
        count(own);
    }

    /**
     * On a new membership: sign the earlier checkpoints that are not stable. This replica's previous incarnation may
     * have signed none, and the log cannot grow unless they get a quorum.
     */
    void signUnstable() {
        ImmutableSortedMap<Long, Digest> reached = ImmutableSortedMap.copyOfSorted(ownStates);
        reached.forEach((sequence, digest) -> {
            boolean isSigned = Optional.ofNullable(votes.get(sequence))
                    .flatMap(box -> box.of(state.me).stream().findAny())
                    .isPresent();
            if (state.signsCheckpoint(sequence) && !isSigned && sequence > state.instances.stableSequence()) {
                sign(sequence, digest);
            }
        });
    }

    /** On CHECKPOINT, if it is signed and within the log: count it. */
    void onCheckpoint(Vote vote) {
        long sequence = vote.slot().sequence();
        long membership = state.membershipOf(sequence);
        boolean isCheckpoint = vote.kind() == SignedKind.CHECKPOINT
                && vote.slot().regency() == 0
                && state.settings.mayCheckpointAt(sequence);
        if (state.require(isCheckpoint, Refusal.MALFORMED)
                && (isReplayed(sequence) || state.requireOpen(sequence))
                && state.require(vote.slot().membership() == membership, Refusal.OTHER_REGENCY)
                && state.require(state.membership.numbered(membership).verifies(vote), Refusal.INVALID_SIGNATURE)) {
            count(vote);
        }
    }

    /** On the valid certificate of a newer checkpoint: use it. If this replica has not executed so far: catch up. */
    void onStableCheckpoint(Certificate checkpoint) {
        if (!state.require(checkpoint.sequence() > state.instances.stableSequence(), Refusal.NOT_NEEDED)
                || !state.requireValid(checkpoint, SignedKind.CHECKPOINT)) {
            return;
        }
        if (checkpoint.sequence() <= state.instances.executed()) {
            proven(checkpoint);
        } else {
            catchUp.onAhead(checkpoint);
        }
    }

    private void count(Vote vote) {
        VoteCollector box = votes.computeIfAbsent(vote.slot().sequence(), _ -> new VoteCollector());
        if (box.add(vote, 0).isPresent()) { // This is no equivocation: a repaired replica replaces its earlier vote.
            box.remove(vote.replica());
            box.add(vote);
        }
        int quorum = state.membership.numbered(vote.slot().membership()).size().quorum();
        box.anyCertificate(quorum).ifPresent(this::proven);
    }

    /** A restart may replay decisions beyond the end of the log. The signers of earlier checkpoints may have retired. */
    private boolean isReplayed(long sequence) {
        return !state.isEstablished() && ownStates.containsKey(sequence);
    }

    /**
     * On a checkpoint that Q replicas have signed: keep it. It becomes stable here when this replica has reached it.
     */
    private void proven(Certificate certificate) {
        if (certificate.sequence() > state.instances.stableSequence()
                && proven.stream().noneMatch(known -> known.sequence() >= certificate.sequence())) {
            proven = Optional.of(certificate);
        }
        stabilize();
    }

    /**
     * Waits for the digest of its own state, which may differ. A replica that has deferred a certified checkpoint had another
     * state at an earlier one.
     */
    private void stabilize() {
        proven.filter(certificate -> state.instances.isDeferred(certificate.sequence()))
                .ifPresent(this::diverged);
        proven.filter(certificate -> certificate.sequence() > state.instances.stableSequence()
                        && ownStates.containsKey(certificate.sequence()))
                .ifPresent(this::stabilize);
    }

    /** On Q CHECKPOINTs for the digest that this replica has too: the checkpoint is stable, so cut the log. */
    private void stabilize(Certificate certificate) {
        Optional<Digest> own = Optional.ofNullable(ownStates.get(certificate.sequence()));
        if (own.filter(digest -> !digest.equals(certificate.digest())).isPresent()) {
            diverged(certificate);
            return;
        }
        if (own.isPresent()) {
            state.setDiverged(false); // The replica has converged again without a state transfer.
        }
        state.lagging.beforeStable();
        state.instances.stabilize(certificate);
        state.forgetBefore(certificate);
        votes.headMap(certificate.sequence(), true).clear();
        ownStates.headMap(certificate.sequence(), true).clear();
        timeout.recover(state.waitingSinceMicros(), state.nowMicros);
        state.emit(new Effect.Stable(certificate));
    }

    /** On Q CHECKPOINTs for another digest: stop voting and executing, and fetch the certified state. */
    private void diverged(Certificate certificate) {
        if (!state.isDiverged()) {
            state.setDiverged(true);
            state.emit(new Effect.Diverged(certificate));
        }
    }

    /** On a state from others: drop this replica's own digests and votes. */
    void onRestored(Certificate checkpoint) {
        state.setDiverged(false);
        ownStates.clear();
        votes.values().forEach(box -> box.remove(state.me));
        if (checkpoint.sequence() > state.instances.stableSequence()) {
            stabilize(checkpoint); // A higher one may be certified, but it is not reached yet.
        }
        stabilize();
    }

    /** This replica's CHECKPOINTs that are not stable yet, for retransmission. */
    Iterable<Vote> ownVotes() {
        return votes.values().stream().flatMap(box -> box.of(state.me).stream()).toList();
    }
}
