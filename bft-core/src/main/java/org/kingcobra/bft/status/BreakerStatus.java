package org.kingcobra.bft.status;

import java.util.List;
import java.util.Optional;

/**
 * One replica's view of the circuit breakers (docs/how-to/handle-an-incident.md).
 *
 * @param open the newest {@value #LISTED_MAX} open breakers, oldest first
 * @param vote the breaker for which the replica has voted. It does not execute that batch until the group has decided
 * @param declinedQueries the last {@value #LISTED_MAX} queries that have hung on this replica outside a batch. For a day, it runs
 *     them only if they are ordered
 */
public record BreakerStatus(List<Breaker> open, Optional<Breaker> vote, List<Breaker> declinedQueries) {
    /** The longest list. A longer one loses its first entries. */
    public static final int LISTED_MAX = 32;

    /** The status of a replica on which no handler has hung. */
    public static final BreakerStatus NONE = new BreakerStatus(List.of(), Optional.empty(), List.of());

    public BreakerStatus {
        open = newest(open);
        declinedQueries = newest(declinedQueries);
    }

    private static List<Breaker> newest(List<Breaker> all) {
        return List.copyOf(all.subList(Math.max(0, all.size() - LISTED_MAX), all.size()));
    }
}
