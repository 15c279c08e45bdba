package org.kingcobra.mac;

import java.util.Optional;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.SpaceRoots;
import org.kingcobra.mac.internal.ledger.HopHistory;
import org.kingcobra.mac.internal.ledger.Participants;

/**
 * The Merkle roots of the ledger's two append-only logs: the coin transfers (hops) and the participants. Inclusion
 * proofs, such as those in a {@link Trail}, are verified against these roots.
 */
public record LedgerRoots(Digest hops, Digest participants) {
    /**
     * Extracts the two roots from those of a service's collections. It returns empty if the service is not a ledger.
     */
    public static Optional<LedgerRoots> in(SpaceRoots opening) {
        return opening.of(HopHistory.COLLECTION)
                .flatMap(hops ->
                        opening.of(Participants.COLLECTION).map(participants -> new LedgerRoots(hops, participants)));
    }
}
