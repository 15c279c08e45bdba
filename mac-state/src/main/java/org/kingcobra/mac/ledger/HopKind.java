package org.kingcobra.mac.ledger;

/** The way in which a coin reached its holder. */
public enum HopKind {
    /** The mint issued it. */
    MINTED(0),
    /** The previous holder signed a transfer. */
    TRANSFERRED(1),
    /** The previous holder put this very coin into an escrow, which was released. */
    RELEASED(2),
    /** It was taken as a fine. The ledger no longer makes such hops, but stored records may hold them. */
    TAKEN(3),
    /** The ledger broke a larger coin into change for its holder. The previous hop is the newest hop of that coin. */
    CHANGED(4),
    /** A service paid it on behalf of the previous holder, whose signature need not cover this coin. */
    PAID(5);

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
        return this == TRANSFERRED || this == RELEASED;
    }
}
