package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.VOTERS_ARE_CONSISTENT;

import java.util.Optional;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;

/** Checks the configurations that a group's nodes reach or learn. */
final class ChainCheck {
    private final SimGroup group;

    ChainCheck(SimGroup group) {
        this.group = group;
    }

    /**
     * Checks {@code voters-are-consistent}: each configuration in a state is proven from the genesis, and no number has
     * two. No correct replica gets a vote under a wrong address.
     */
    void verify(int replicaId, ConfigurationChain chain) {
        if (!group.identities().learn(chain)) {
            group.log().violate(VOTERS_ARE_CONSISTENT, replicaId, "the genesis does not lead to " + chain.newest());
        }
        chain.newest().members().forEach((id, member) -> {
            if (member.votes() && member.address().equals(SimTransport.WRONG_ADDRESS)) {
                group.log().violate(VOTERS_ARE_CONSISTENT, id, "it votes, although nobody can reach its address");
            }
        });
    }

    /**
     * Checks {@code voters-are-consistent}: an honest replica or a client believes only configurations that some
     * replica's state has reached.
     */
    void verifyLearned(int node, ConfigurationChain chain) {
        Configuration newest = chain.newest();
        if (newest.number() > 0
                && !group.faultBudget().isByzantine(node)
                && !group.identities()
                        .membership()
                        .chain()
                        .numbered(newest.number())
                        .equals(Optional.of(newest))) {
            group.log()
                    .violate(
                            VOTERS_ARE_CONSISTENT,
                            node,
                            "it believes in " + newest + ", which the group has not ordered");
        }
    }
}
