package org.kingcobra.bft.internal.replica;

import java.util.Optional;
import org.kingcobra.bft.internal.execution.MembershipChange;
import org.kingcobra.bft.internal.execution.ReplicaHost;
import org.kingcobra.bft.internal.order.Roster;
import org.kingcobra.bft.model.Digest;

/** What a state says about who decides what follows it. */
final class Rosters {
    private Rosters() {}

    static Roster current(ReplicaHost host) {
        return seats(host.membership());
    }

    static Optional<Roster> next(ReplicaHost host) {
        return host.nextMembership().map(Rosters::seats);
    }

    /** The last one that was ordered. */
    static Roster newest(ReplicaHost host) {
        return seats(host.newestMembership());
    }

    /** Its number. */
    static long newestId(ReplicaHost host) {
        return host.newestMembership().id();
    }

    private static Roster seats(MembershipChange membership) {
        return new Roster(
                membership.id(),
                membership.firstSequence(),
                membership.nonces().stream()
                        .map(nonce -> nonce.isEmpty() ? Digest.ZERO : new Digest(nonce))
                        .toList());
    }
}
