package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.mac.Payment.Kind;

/**
 * Proves that a payer promised a coin in a {@link PaymentSlip}, but named that coin in another payment.
 *
 * <p>The slip carries the payer's signature, and the group vouches for the hop. So redeem the slip with
 * {@code Client.receipt}: anybody can verify that receipt offline, and then call {@link #reasonAgainst} on its answer.
 * Without the receipt or a verdict, the hop is only a claim.
 *
 * @param slip the promise
 * @param spent the hop of the coin's trail that broke the promise
 */
public record DoubleSpend(PaymentSlip slip, Hop spent) {
    /** The accused payer's id, which differs from the slip's signer after a key replacement. Trust it only if {@link #reasonAgainst} is empty. */
    public ClientId accused() {
        return spent.payment().from();
    }

    /** The coin that was spent twice. */
    public CoinId coin() {
        return slip.spend().coin();
    }

    /** The value of the promised coin; 0 if the hop did not take it. */
    public long value() {
        return spent.sources().stream()
                .map(Hop.Source::coin)
                .filter(coin -> coin.serial() == coin().serial()
                        && coin.hop() == slip.spend().hop())
                .mapToLong(Coin::value)
                .sum();
    }

    /** Whether the hop gave the whole coin to the slip's receiver after all. */
    boolean isHonored() {
        return spent.payment().to().equals(slip.receiver()) && spent.change().isEmpty();
    }

    /**
     * Checks that the hop contradicts the slip. Returns why it does not, or an empty string if it does.
     *
     * @param payer the client of the slip's signer, which only the group knows. Pass {@link #accused} if this proof comes from a
     *     receipt or a verdict, and otherwise the answer to {@code ClientRequests.ClientOf}
     */
    public String reasonAgainst(Digest group, ClientId payer) {
        Payment payment = spent.payment();
        if (!slip.isSigned(group)) {
            return "expected a slip that its payer has signed for this group";
        } else if (payment.kind() != Kind.SENT || !payment.from().equals(payer) || value() == 0) {
            return "expected a payment of the promised coin that the same payer has signed";
        } else if (spent.change().isPresent()) {
            return "expected a payment that names the coin, and so has no change";
        } else if (!slip.isValidAt(payment.time())) {
            return "expected a payment before the slip's deadline";
        }
        return isHonored() ? "expected a coin that did not reach the slip's receiver" : "";
    }

    /** The bytes that a verdict keeps as its evidence. */
    public ByteString encode() {
        return RecordCodec.of(DoubleSpend.class).encode(this);
    }

    /** Decodes a proof without verifying it. Invalid bytes give a reason, not an exception. */
    public static Decoded<DoubleSpend> decode(ByteString bytes) {
        return Encodings.decode(DoubleSpend.class, bytes);
    }
}
