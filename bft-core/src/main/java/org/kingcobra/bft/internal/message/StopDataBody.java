package org.kingcobra.bft.internal.message;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a replica proves about itself when its regency ends (rule 5): how far it has executed, and what it knows beyond.
 *
 * @param stable its stable checkpoint's certificate
 * @param executed the decisions of the last W sequences that it executed, those at or below the checkpoint left out; ascending
 * @param undecided for what lies beyond: the decision, or the WRITE certificate of the highest regency; ascending
 */
public record StopDataBody(Optional<Certificate> stable, List<Certificate> executed, List<Certificate> undecided) {
    public StopDataBody {
        executed = ImmutableList.copyOf(executed);
        undecided = ImmutableList.copyOf(undecided);
    }

    public long stableSequence() {
        return stable.map(Certificate::sequence).orElse(0L);
    }

    /**
     * Whether it denies an ACCEPT in this slot: it has not executed the sequence, and shows neither a decision there nor a lock of
     * that regency or a later one. Only its claims count, and not whether their signatures are valid.
     */
    public boolean omitsLock(Slot accepted) {
        return executedSequence() < accepted.sequence()
                && undecided.stream()
                        .noneMatch(known -> known.sequence() == accepted.sequence()
                                && (known.kind() == SignedKind.ACCEPT
                                        || known.slot().regency() >= accepted.regency()));
    }

    /** The last sequence that the sender has executed. */
    public long executedSequence() {
        return executed.isEmpty()
                ? stableSequence()
                : executed.get(executed.size() - 1).sequence();
    }

    /**
     * Whether it is in order and proves how far its sender has executed.
     *
     * @param isKnown whether a certificate is known to hold Q valid signatures
     */
    public boolean provesPast(Membership membership, int window, long logLength, Predicate<Certificate> isKnown) {
        return stable.stream().allMatch(made -> isValid(made, SignedKind.CHECKPOINT, membership, isKnown))
                && isContiguousTail(window)
                && isNear(logLength)
                && isAscendingBeyondExecuted()
                && undecided.stream().allMatch(known -> membership.mayHaveMade(known))
                && executed.stream().allMatch(made -> isValid(made, SignedKind.ACCEPT, membership, isKnown));
    }

    /** Whether what it knows beyond a sequence holds: there may be a thousand signatures for what somebody has executed since. */
    public boolean provesBeyond(long sequence, Membership membership) {
        return undecided.stream()
                .filter(made -> made.sequence() > sequence)
                .allMatch(made ->
                        made.isValid(membership, SignedKind.ACCEPT) || made.isValid(membership, SignedKind.WRITE));
    }

    /** A correct replica has voted for nothing further on, even if a crash has set it back to the state of an older checkpoint. */
    private boolean isNear(long logLength) {
        long most = executedSequence() + 2 * logLength;
        return undecided.isEmpty() || undecided.get(undecided.size() - 1).sequence() <= most;
    }

    /** Of this membership or one before. */
    private static boolean isValid(
            Certificate made, SignedKind kind, Membership membership, Predicate<Certificate> isKnown) {
        long id = made.slot().membership();
        return id <= membership.id() && made.kind() == kind && (isKnown.test(made) || membership.accepts(made, kind));
    }

    private boolean isContiguousTail(int window) {
        long next = Math.max(stableSequence(), executedSequence() - window) + 1;
        for (Certificate decision : executed) {
            if (decision.sequence() != next) {
                return false;
            }
            next++;
        }
        return executed.size() <= window;
    }

    private boolean isAscendingBeyondExecuted() {
        long last = executedSequence();
        for (Certificate known : undecided) {
            if (known.sequence() <= last) {
                return false;
            }
            last = known.sequence();
        }
        return true;
    }
}
