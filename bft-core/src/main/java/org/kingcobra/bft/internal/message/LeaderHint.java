package org.kingcobra.bft.internal.message;

/** One replica's unsigned report of the regency that it has installed, and of that regency's leader (rule 23). */
public record LeaderHint(long membership, long regency, int leader) {
    /** Earlier than any regency. */
    public static final LeaderHint NONE = new LeaderHint(-1, -1, Routing.UNKNOWN);

    public boolean isAfter(LeaderHint other) {
        return membership == other.membership ? regency > other.regency : membership > other.membership;
    }
}
