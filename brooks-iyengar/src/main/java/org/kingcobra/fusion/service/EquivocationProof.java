package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * Proof that a sensor signed one interval to a receiver, while another one counted in the group (docs/explanation/fusion.md, section 7, class 1). A
 * second reading that only the group has seen is not such a proof. The group refuses it, and it harms nobody.
 *
 * <p>Anybody can verify the signature offline. Only the group vouches for the ordered reading, so the proof is valid
 * only if it comes from {@link FusionService}.
 *
 * <p>The proof holds no envelope, so it does not matter how the ordered reading arrived. If another service or a timer
 * submitted it for the sensor, {@link FusionClient#sign} signs that very reading. So no proof against an honest sensor
 * arises.
 *
 * @param orderedLo the lower end of the reading that counted in the group
 * @param told the reading that the receiver got
 */
public record EquivocationProof(SignedReading told, long orderedLo, long orderedHi) {
    private static final RecordCodec<EquivocationProof> CODEC = RecordCodec.of(EquivocationProof.class);

    /** Whether the accused signed a reading for this group that differs from the ordered one. */
    public boolean isAgainst(ClientId accused, Digest group, SignatureCheck signatures) {
        return differs() && told.sensor().equals(accused) && told.isSigned(group, signatures);
    }

    private boolean differs() {
        return told.reading().lo() != orderedLo || told.reading().hi() != orderedHi;
    }

    public ByteString encode() {
        return CODEC.encode(this);
    }

    /** Decodes a proof without verifying it, or returns empty for invalid bytes. */
    public static Optional<EquivocationProof> decode(ByteString bytes) {
        return CODEC.tryDecode(bytes);
    }
}
