package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.wire.SignedSlip;
import org.kingcobra.mac.wire.Slip;

/**
 * A signed payment that works like a cheque: the payer hands it directly to the receiver, without involving the group.
 *
 * <p>The receiver collects the coins by calling {@link MacClient#redeem} before the deadline. If the payer has
 * transferred one of them to someone else, the slip proves a {@link DoubleSpend}, for at least two days.
 *
 * <p>As a payer, create slips through {@link MacClient#reserve}. It reserves the coins, so that you cannot
 * accidentally promise a coin twice.
 */
public final class PaymentSlip {
    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra payment slip 1");

    private final SignedSlip signed;
    private final Slip slip;

    /** @throws IllegalArgumentException if the slip names no payer, no receiver or no coins */
    private PaymentSlip(SignedSlip signed) throws InvalidProtocolBufferException {
        this.signed = signed;
        this.slip = Slip.parseFrom(signed.getSlip());
        boolean hasColumns = slip.getCoinsCount() >= 1
                && slip.getCoinsCount() <= Escrows.COINS_MAX
                && slip.getHopsCount() == slip.getCoinsCount();
        checkArgument(hasColumns, "expected 1 to %s coins, each with its hop", Escrows.COINS_MAX);
        payer();
        spends(); // Both throw for an invalid key or coin.
    }

    /**
     * Signs a slip without checking for earlier slips on the same coins. Prefer {@link BlankSlip#payTo}, which signs
     * only once.
     *
     * @param escrow the number of the escrow in which the payer reserved the coins, or 0 if there is none
     * @param spends 1 to 4,096, all to one receiver
     * @throws IllegalArgumentException if the receivers differ, or there are too many coins
     */
    public static PaymentSlip sign(Digest group, Identity payer, long escrow, List<Spend> spends, long deadlineMicros) {
        ClientId receiver = spends.get(0).receiver();
        Slip.Builder slip = Slip.newBuilder()
                .setGroup(group.bytes())
                .setPayer(payer.id().key())
                .setEscrow(escrow)
                .setReceiver(receiver.key())
                .setDeadlineMicros(deadlineMicros);
        for (Spend spend : spends) {
            checkArgument(spend.receiver().equals(receiver), "expected one receiver, got %s too", spend.receiver());
            slip.addCoins(spend.coin().serial()).addHops(spend.hop());
        }
        ByteString text = slip.build().toByteString();
        return decode(SignedSlip.newBuilder()
                        .setSlip(text)
                        .setSignature(payer.sign(digest(text)))
                        .build()
                        .toByteString())
                .match(valid -> valid, reason -> {
                    throw new IllegalArgumentException(reason);
                });
    }

    private static Digest digest(ByteString text) {
        return Digest.hasher().addSized(DOMAIN).add(text).digest();
    }

    public ClientId payer() {
        return new ClientId(slip.getPayer());
    }

    public ClientId receiver() {
        return new ClientId(slip.getReceiver());
    }

    /** The coins of the slip, each at the hop that the payer has signed. */
    public List<Spend> spends() {
        return IntStream.range(0, slip.getCoinsCount())
                .mapToObj(i -> new Spend(new CoinId(slip.getCoins(i)), slip.getHops(i), receiver()))
                .toList();
    }

    /** The agreed time at which the slip expires, in microseconds. */
    public long deadlineMicros() {
        return slip.getDeadlineMicros();
    }

    long escrow() {
        return slip.getEscrow();
    }

    /** Whether the payer signed it, for this group. */
    public boolean isSigned(Digest group, SignatureCheck signatures) {
        return slip.getGroup().equals(group.bytes())
                && signatures.verify(payer(), digest(signed.getSlip()), signed.getSignature());
    }

    /** The bytes to hand to the receiver. */
    public ByteString encode() {
        return signed.toByteString();
    }

    /** Decodes a slip without verifying its signature. Invalid bytes give a reason, not an exception. */
    public static Decoded<PaymentSlip> decode(ByteString bytes) {
        try {
            return Decoded.valid(new PaymentSlip(SignedSlip.parseFrom(bytes)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Decoded.invalid("expected a payment slip: " + e.getMessage());
        }
    }
}
