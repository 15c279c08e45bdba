package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Optional;

/**
 * A version of the messages between replicas and of their logs (docs/reference/formats.md). Signed and hashed bytes are equal in
 * all versions. A replica reads every version up to its own, so a group can be upgraded one replica at a time.
 */
public enum FormatVersion {
    /** Every vote and certificate holds its digest. */
    V1(1),
    /** Leaves out each digest that the reader can compute from the same message or record. */
    V2(2);

    /** The version that this release writes by default. */
    public static final FormatVersion NEWEST = V2;

    private final int number;

    FormatVersion(int number) {
        this.number = number;
    }

    /**
     * The version with this number.
     *
     * @throws IllegalArgumentException if this release has none
     */
    public static FormatVersion of(int number) {
        checkArgument(
                number >= 1 && number <= NEWEST.number,
                "expected a format version from 1 to %s, got %s",
                NEWEST.number,
                number);
        return values()[number - 1];
    }

    /** The version's number, from 1. */
    public int number() {
        return number;
    }

    /** The version of a link: the newest that both ends know. Empty if the peer's number is below 1. */
    public Optional<FormatVersion> agreeWith(int peersNewest) {
        return peersNewest < 1 ? Optional.empty() : Optional.of(of(Math.min(number, peersNewest)));
    }
}
