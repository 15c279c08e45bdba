package org.kingcobra.arbiter;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.fusion.service.EquivocationProof;

/** Checks that a sensor signed something else to a receiver than it sent the order. */
public final class SensorProofVerifier implements EvidenceVerifier {
    public static final String KIND = "sensor proof";

    private final Digest group;
    private final SignatureCheck signatures;

    /** @param group {@link org.kingcobra.bft.model.Genesis#groupId()} */
    public SensorProofVerifier(Digest group, SignatureCheck signatures) {
        this.group = group;
        this.signatures = signatures;
    }

    /** One subject a channel, however many rounds: a sensor that is faulty in all of them is convicted once. */
    static Subject subject(String channel) {
        return Subject.of("readings in channel", channel);
    }

    @Override
    public String kind() {
        return KIND;
    }

    /** What the order took is the group's word. A participant who was told something else shows it to the fusion service. */
    @Override
    public boolean provesOnlyFromService() {
        return true;
    }

    @Override
    public Conclusion verify(ClientId accused, ByteString content) {
        return EquivocationProof.decode(content)
                .filter(proof -> proof.isAgainst(accused, group, signatures))
                .map(proof -> Conclusion.proof(subject(proof.told().channel())))
                .orElse(Conclusion.NOTHING);
    }
}
