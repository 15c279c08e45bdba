package org.kingcobra.bft.internal.message;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The state that a replica reports to the new leader in a STOPDATA message, like the contents of PBFT's VIEW-CHANGE.
 *
 * <p>It proves how far the sender has executed, and lists the sender's decisions and locks (prepared certificates)
 * beyond that point. W below is the number of consensus instances that may run concurrently. See rule 5 in
 * {@code docs/internals/protocol.md}.
 *
 * @param stable its stable checkpoint's certificate
 * @param executed the decisions of the last W executed sequences, ascending, without those at or below the checkpoint
 * @param undecided for each later sequence, ascending: the decision, or else the WRITE certificate of the highest
 *     regency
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
     * Whether this body denies an ACCEPT in the slot. It does if the sequence is not executed, and has neither a
     * decision nor a lock of that regency or a later one. Only the claims count here, and no signature is verified.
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
        return executed.isEmpty() ? stableSequence() : executed.getLast().sequence();
    }

    /**
     * Whether this body is well-formed and proves how far its sender has executed.
     *
     * @param isKnown whether a certificate is known to hold Q valid signatures
     */
    public boolean provesPast(Membership membership, int window, long logLength, Predicate<Certificate> isKnown) {
        return stable.stream().allMatch(certificate -> isValid(certificate, SignedKind.CHECKPOINT, membership, isKnown))
                && isContiguousTail(window)
                && isNear(logLength)
                && isAscendingBeyondExecuted()
                && undecided.stream().allMatch(known -> membership.mayHaveMade(known))
                && executed.stream()
                        .allMatch(certificate -> isValid(certificate, SignedKind.ACCEPT, membership, isKnown));
    }

    /**
     * Whether the certificates after a sequence are valid. Earlier ones are skipped: they may hold a thousand
     * signatures, and another replica has executed them since.
     */
    public boolean provesBeyond(long sequence, Membership membership) {
        return undecided.stream()
                .filter(certificate -> certificate.sequence() > sequence)
                .allMatch(certificate -> certificate.isValid(membership, SignedKind.ACCEPT)
                        || certificate.isValid(membership, SignedKind.WRITE));
    }

    /** A correct replica has cast no vote beyond this bound, even if a crash has set it back to an older checkpoint. */
    private boolean isNear(long logLength) {
        long most = executedSequence() + 2 * logLength;
        return undecided.isEmpty() || undecided.getLast().sequence() <= most;
    }

    /** Whether a certificate is valid, and of this membership or an earlier one. */
    private static boolean isValid(
            Certificate certificate, SignedKind kind, Membership membership, Predicate<Certificate> isKnown) {
        long id = certificate.slot().membership();
        return id <= membership.id()
                && certificate.kind() == kind
                && (isKnown.test(certificate) || membership.accepts(certificate, kind));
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
