package org.kingcobra.bft.internal.message;

/**
 * Informs a client of a replica's current regency (view) and leader, so that the client can send requests directly to
 * the leader. The hint is unsigned, and a faulty replica may send a false one. See rule 23 in
 * {@code docs/internals/protocol.md}.
 */
public record LeaderHint(long membership, long regency, int leader) {
    /** Earlier than any regency. */
    public static final LeaderHint NONE = new LeaderHint(-1, -1, Routing.UNKNOWN);

    public boolean isAfter(LeaderHint other) {
        return membership == other.membership ? regency > other.regency : membership > other.membership;
    }
}
