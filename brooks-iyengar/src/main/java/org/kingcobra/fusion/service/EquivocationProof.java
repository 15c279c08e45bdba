package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * A sensor told two parties two things: it signed one interval to a receiver, and another counted in the order (FUSION 7, class 1).
 * A second reading that only the order has seen is no such proof. The order refuses it, and it harms nobody.
 *
 * <p>Anybody can check the signature offline. What the order took is the word of the group that accuses, so the proof carries only if
 * {@link FusionService} brings it.
 *
 * <p>The proof holds no envelope, so it does not matter how the ordered reading arrived. If another service or a timer submitted
 * it for the sensor, {@link FusionClient#sign} signs that very reading, and no proof against an honest sensor arises.
 *
 * @param orderedLo the lower end of what counted in the order
 */
public record EquivocationProof(SignedReading told, long orderedLo, long orderedHi) {
    private static final RecordCodec<EquivocationProof> CODEC = RecordCodec.of(EquivocationProof.class);

    /** Whether the accused signed to a receiver of the group something else than what was ordered. */
    public boolean isAgainst(ClientId accused, Digest group, SignatureCheck signatures) {
        return differs() && told.sensor().equals(accused) && told.isSigned(group, signatures);
    }

    private boolean differs() {
        return told.reading().lo() != orderedLo || told.reading().hi() != orderedHi;
    }

    public ByteString encode() {
        return CODEC.encode(this);
    }

    /** Empty for bytes that are no such proof. */
    public static Optional<EquivocationProof> decode(ByteString bytes) {
        return CODEC.tryDecode(bytes);
    }
}
