package org.kingcobra.bft.internal.message;

/**
 * The position that a vote refers to. It is PBFT's pair of view (here: regency) and sequence number, extended by the
 * membership because the set of voters can change.
 *
 * @param membership the id of the set of voters, from 0
 * @param regency the number that selects the leader, from 0 in each membership
 * @param sequence from 1, or 0 in a message about a whole regency
 */
public record Slot(long membership, long regency, long sequence) {
    public Slot at(long otherSequence) {
        return new Slot(membership, regency, otherSequence);
    }

    /** This method is written by hand, because the generated one is slow until the JIT compiles it. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Slot slot
                && slot.sequence == sequence
                && slot.regency == regency
                && slot.membership == membership;
    }

    @Override
    public int hashCode() {
        return (Long.hashCode(membership) * 31 + Long.hashCode(regency)) * 31 + Long.hashCode(sequence);
    }
}
