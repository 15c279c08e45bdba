package org.kingcobra.upgrade;

import static com.google.common.base.Preconditions.checkState;

import java.nio.file.Path;
import java.util.function.Function;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/** Signs two votes for one slot with a replica's key, and accuses that replica of them. */
public final class Equivocator {
    private Equivocator() {}

    /** The arguments are the group file beside the keys of the replica and its party, and the replica's id. */
    public static void main(String[] arguments) {
        GroupConfig config = GroupConfig.load(Path.of(arguments[0]));
        int replica = Integer.parseInt(arguments[1]);
        Identity key = config.identity("replica");
        Membership voters = Membership.first(config.chain(), Ed25519.fastest())
                .inHistory(config.historyId().orElseThrow());
        Function<Digest, Vote> vote = batch -> voters.sign(replica, key, SignedKind.ACCEPT, voters.slot(0, 1), batch);
        Evidence votes = new Evidence.Equivocation(
                vote.apply(Digest.ZERO), vote.apply(config.chain().groupId()));
        try (Client party =
                Clients.connect(config, config.identity(config.partyKeyName().orElseThrow()))) {
            Reply reply = UntypedClient.untyped(party)
                    .execute(CoreRequests.TAG, CoreRequests.accuseOfVotes(MessageCodec.encode(votes, voters)));
            checkState(reply.isDone(), reply);
        }
    }
}
