package org.kingcobra.mac;

import java.util.Optional;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.SpaceRoots;
import org.kingcobra.mac.internal.ledger.HopHistory;
import org.kingcobra.mac.internal.ledger.Participants;

/**
 * The Merkle roots of two collections of the ledger's state: all hops, and all participants. Proofs are verified
 * against them.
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
