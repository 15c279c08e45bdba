package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * Proves that a sensor equivocated: it signed one interval for a receiver, and submitted a different one to the group
 * for the same round.
 *
 * <p>Submitting two readings to the group is not equivocation, because the group refuses the second and nobody is
 * deceived. See {@code docs/explanation/fusion.md#sensors-that-equivocate}.
 *
 * <p>Anyone can verify the signature on the receiver's reading offline. The submitted reading and the client of the
 * signing key are attested only by the group, so trust a proof only if it comes from {@link FusionService}.
 *
 * <p>The proof does not depend on how the reading reached the group. If another service or a timer submitted it for the
 * sensor, {@link FusionClient#sign} signs that same reading. An honest sensor therefore cannot incriminate itself.
 *
 * @param orderedLo the lower end of the reading that counted in the group
 * @param told the reading that the receiver got
 */
public record EquivocationProof(SignedReading told, long orderedLo, long orderedHi) {
    private static final RecordCodec<EquivocationProof> CODEC = RecordCodec.of(EquivocationProof.class);

    /** Whether this key signed a reading for this group that differs from the ordered one. */
    public boolean isAgainst(ClientId key, Digest group, SignatureCheck signatures) {
        return differs() && told.signer().asId().equals(key) && told.isSigned(group, signatures);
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
