package org.kingcobra.bft.internal.request;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.status.ReplicaFault;

/** Judges evidence against a replica. It needs only the configurations, so it also works offline. */
public final class EvidenceCheck {
    private EvidenceCheck() {}

    /**
     * Whether evidence convicts the accused. It must be signed, and an envelope that it calls forged must be forged.
     */
    public static boolean proves(Evidence evidence, Membership membership, EnvelopeCheck check) {
        return evidence.isSigned(membership)
                && (!(evidence instanceof Evidence.ForgedEnvelope forged)
                        || check.isForged(forged.batch().envelopes().get(forged.index())));
    }

    /** The offense that evidence is about. */
    public static ReplicaFault.Kind kindOf(Evidence evidence) {
        return switch (evidence) {
            case Evidence.HiddenLock _ -> ReplicaFault.Kind.HID_A_LOCK;
            case Evidence.Equivocation _ -> ReplicaFault.Kind.VOTED_TWICE;
            case Evidence.ForgedEnvelope _ -> ReplicaFault.Kind.PROPOSED_A_FORGERY;
        };
    }

    /** The fault that evidence proves. The chain must hold the configuration that the evidence names. */
    public static ReplicaFault faultOf(Evidence evidence, ByteString encoded, ConfigurationChain chain) {
        return new ReplicaFault(
                kindOf(evidence),
                evidence.accusedKey(chain).flatMap(chain::replicaKey).orElseThrow(),
                encoded);
    }

    /** The key that encoded evidence convicts: the one that had the replica id when it signed. */
    public static Optional<ClientId> convicted(ByteString bytes, ConfigurationChain chain, SignatureCheck signatures) {
        Optional<Membership> signers =
                MessageCodec.historyIdOf(bytes, chain.groupId()).map(Membership.first(chain, signatures)::inHistory);
        return MessageCodec.decodeEvidence(bytes)
                .filter(evidence -> signers.isPresent()
                        && proves(evidence, signers.get(), new EnvelopeCheck(chain.groupId(), signatures)))
                .flatMap(evidence -> evidence.accusedKey(chain));
    }
}
