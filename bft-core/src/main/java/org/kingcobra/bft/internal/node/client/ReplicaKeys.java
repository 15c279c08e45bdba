package org.kingcobra.bft.internal.node.client;

import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Decoded;

/** The keys by which a client judges replies. */
public interface ReplicaKeys {
    /** The newest configuration that the client has verified. */
    Configuration configuration();

    /** Checks a reply against the replicas' keys. */
    Decoded<SignedReplies.Verified> verify(SignedReply reply);
}
