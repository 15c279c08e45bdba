package org.kingcobra.mac.ledger;

/** The way in which a coin reached its holder. */
public enum HopKind {
    /** The mint issued it. */
    MINTED(0),
    /** The previous holder signed a transfer. */
    TRANSFERRED(1),
    /** The previous holder put this very coin into an escrow, which was released. */
    RELEASED(2),
    /** Its holder handed it in for change, and is also this hop's receiver. It has no holder until it is issued again. */
    EXCHANGED(3),
    /**
     * The ledger issued it as change, for the {@link #EXCHANGED} hops just before it in the log. If the coin is new, its
     * previous hop is the last of those.
     */
    CHANGED(4),
    /** A service paid it on behalf of the previous holder, whose signature need not cover this coin. */
    PAID(5),
    /** The previous holder signed a payment by amount, for which the ledger chose this coin. */
    SENT(6);

    private final int code;

    HopKind(int code) {
        this.code = code;
    }

    /** The permanent code in stored records, which equals the ordinal. */
    public int code() {
        return code;
    }

    /** Whether the previous holder itself spent this coin. Only such a hop can be evidence of a double spend. */
    public boolean isSpentByHolder() {
        return isNamedByHolder() || this == SENT;
    }

    /** Whether the previous holder named this very coin. Only such a hop can be the outcome of a signed spend. */
    public boolean isNamedByHolder() {
        return this == TRANSFERRED || this == RELEASED;
    }
}
