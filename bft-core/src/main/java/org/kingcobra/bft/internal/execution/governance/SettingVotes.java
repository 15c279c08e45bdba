package org.kingcobra.bft.internal.execution.governance;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * The change of a setting that each voter has last asked for. An embedded group need not have an authority, but its
 * application holds the keys of all voters. So a quorum of voters can approve a change in the authority's place. A replica
 * on a network never asks for one, so faulty replicas cannot form that quorum.
 */
public final class SettingVotes {
    private final ReplicatedMap<ClientId, ByteString> votes;

    public SettingVotes(StateSpace space) {
        votes = space.map("setting-votes", Codec.CLIENT, Codec.BYTES);
    }

    /** Where several keys share the authority, not even a quorum of replicas may bypass its threshold. */
    public static boolean areAllowedIn(Configuration current) {
        return current.authority()
                .map(authority ->
                        authority.threshold() == 1 && authority.parties().isEmpty())
                .orElse(true);
    }

    /** Counts a vote in place of the voter's last one. If it completes a quorum, returns true and forgets all votes. */
    public boolean approves(Configuration current, ClientId voter, Digest change) {
        votes.put(voter, change.bytes());
        List.copyOf(votes.view().keySet()).stream()
                .filter(key -> !current.votes(current.replicaIdOf(key)))
                .forEach(votes::remove);
        boolean isApproved =
                votes.view().values().stream().filter(change.bytes()::equals).count()
                        >= current.size().quorum();
        if (isApproved) {
            List.copyOf(votes.view().keySet()).forEach(votes::remove);
        }
        return isApproved;
    }
}
