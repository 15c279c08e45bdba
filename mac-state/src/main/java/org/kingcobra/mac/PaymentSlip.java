package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.time.Instant;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * A signed payment that works like a cheque: the payer hands it directly to the receiver, without involving the group.
 *
 * <p>The receiver collects the coin by sending {@link LedgerCommands.Redeem} before the deadline. If the payer has
 * named the coin in another payment, the answer proves a {@link DoubleSpend}.
 *
 * <p>Nothing is reserved, so a receiver must redeem a slip before it delivers, or demand an escrow. As a payer, use
 * {@link MacCoin#promise}. A replacement of your key voids its slips.
 *
 * @param signer the key that has signed. Its client is the payer, whose id {@code ClientRequests.ClientOf} returns
 * @param spend the coin and its receiver's id. The signature covers it, so the group refuses a later key here
 * @param deadlineMicros the agreed time at which the slip expires, in microseconds since the epoch
 * @param signature the payer's signature over the group's id and the other components
 */
public record PaymentSlip(ClientKey signer, Spend spend, long deadlineMicros, ByteString signature) {
    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra payment slip 1");

    /** Signs a slip. Prefer {@link MacCoin#promise}, which signs only once. */
    public static PaymentSlip sign(Digest group, Identity payer, Spend spend, long deadlineMicros) {
        ClientKey signer = ClientKey.of(payer.id());
        PaymentSlip unsigned = new PaymentSlip(signer, spend, deadlineMicros, ByteString.EMPTY);
        return new PaymentSlip(signer, spend, deadlineMicros, payer.sign(unsigned.digest(group)));
    }

    private Digest digest(Digest group) {
        return Digest.hasher()
                .addSized(DOMAIN)
                .add(group)
                .add(signer.bytes())
                .add(spend.coin().serial())
                .add(spend.hop())
                .add(spend.receiver().key())
                .add(deadlineMicros)
                .digest();
    }

    /** The only client that can redeem the slip. */
    public ClientId receiver() {
        return spend.receiver();
    }

    /** Whether the {@link #signer} signed it, for this group. */
    public boolean isSigned(Digest group) {
        return Ed25519.fastest().verify(signer.asId(), digest(group), signature);
    }

    boolean isValidAt(Instant time) {
        return time.isBefore(Encodings.instant(deadlineMicros));
    }

    /** The bytes to hand to the receiver. */
    public ByteString encode() {
        return RecordCodec.of(PaymentSlip.class).encode(this);
    }

    /** Decodes a slip without verifying its signature. Invalid bytes give a reason, not an exception. */
    public static Decoded<PaymentSlip> decode(ByteString bytes) {
        return Encodings.decode(PaymentSlip.class, bytes);
    }
}
