package org.kingcobra.mac.ledger;

/** How a coin came to its holder. */
public enum HopKind {
    /** Out of the mint. */
    MINTED(0),
    /** By a transfer that the holder before signed. */
    TRANSFERRED(1),
    /** Out of an escrow into which the holder before put this very coin. */
    RELEASED(2),
    /** By a fine. The ledger makes no such hops any more, but stored records may hold them. */
    TAKEN(3),
    /**
     * Out of a larger coin that the ledger broke into change for its holder. The hop before is the newest of that coin, whose trail
     * goes on from there.
     */
    CHANGED(4),
    /** By a service on behalf of the holder before, whose signature need not have named this coin. */
    PAID(5);

    private final int code;

    HopKind(int code) {
        this.code = code;
    }

    /** In the records, for ever; also the place among all kinds. */
    public int code() {
        return code;
    }

    /** Whether the holder before gave this coin away with their own hand; only against such a hop can they spend twice. */
    public boolean isSpentByHolder() {
        return this == TRANSFERRED || this == RELEASED;
    }
}
