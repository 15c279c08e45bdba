package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * One link of a coin's {@link Trail}: a payment, with the coins that it took and gave.
 *
 * <p>If the payer's coins are worth exactly the amount, they move whole. Otherwise they cease to exist, and the ledger
 * issues one coin for the payee and one as the payer's change.
 *
 * @param payment who paid whom, how much and when
 * @param sequence the number of the batch that executed the payment, by which the group's history finds it
 * @param sources the coins that the payer gave; empty for minted money
 * @param paid the coins that the payee got; empty for retired money
 * @param change the coin that the payer got back
 * @param salt prevents a reader from guessing the concealed coins; {@link Digest#ZERO} in a concealed hop
 * @param concealed the hash of sources, change and salt, which replaces them if the reader may not see the payer's account
 */
public record Hop(
        Payment payment,
        long sequence,
        List<Source> sources,
        List<Coin> paid,
        Optional<Coin> change,
        Digest salt,
        Optional<Digest> concealed) {
    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra hop 1");

    /**
     * A coin that a payment took, and the hop by which the payer had got it.
     *
     * @param coin the coin before this payment
     * @param payment the number of that earlier hop's payment
     * @param digest the {@link Hop#digest} of that earlier hop
     */
    public record Source(Coin coin, long payment, Digest digest) {}

    /** Rejects a concealed hop with sources, change or salt, because its hash would not cover them. */
    public Hop {
        checkArgument(
                concealed.isEmpty() || (sources.isEmpty() && change.isEmpty() && salt.equals(Digest.ZERO)),
                "expected a concealed hop without the payer's coins");
    }

    /**
     * The SHA-256 hash of this hop, and through its sources of all hops before it. It omits the payment's reference,
     * so a reader who may not see the reference can still verify the trail.
     */
    public Digest digest() {
        Instant time = payment.time();
        Digest.Hasher hasher = Digest.hasher();
        Digest payerCoins = concealed.orElseGet(() -> hashPayerCoins(hasher));
        hasher.addSized(DOMAIN)
                .add(payment.number())
                .add(time.getEpochSecond())
                .add(time.getNano())
                .add(payment.from().key())
                .add(payment.to().key())
                .add(payment.amount())
                .addSized(ByteString.copyFromUtf8(payment.kind().name()))
                .addSized(ByteString.copyFromUtf8(payment.asset()))
                .add(sequence)
                .add(payerCoins);
        paid.forEach(coin -> add(hasher, coin));
        return hasher.digest();
    }

    private Digest hashPayerCoins(Digest.Hasher hasher) {
        hasher.add(salt).add(sources.size());
        sources.forEach(source -> add(hasher, source.coin).add(source.payment).add(source.digest));
        change.ifPresent(coin -> add(hasher, coin));
        return hasher.digest();
    }

    private static Digest.Hasher add(Digest.Hasher hasher, Coin coin) {
        return hasher.add(coin.serial()).add(coin.hop()).add(coin.value());
    }

    /** The key to which this hop gave a coin; empty if it did not give that coin. */
    public Optional<ClientId> receiverOf(CoinId id) {
        return paid.stream().anyMatch(coin -> coin.serial() == id.serial())
                ? Optional.of(payment.to())
                : change.filter(coin -> coin.serial() == id.serial()).map(coin -> payment.from());
    }

    /** Where a coin's trail continues: with the coin itself if it moved whole, or else with the largest source. */
    public Optional<Source> sourceOf(CoinId id) {
        return sources.stream()
                .filter(source -> source.coin.serial() == id.serial())
                .findFirst()
                .or(() -> sources.stream().reduce((one, other) -> other.coin.value() > one.coin.value() ? other : one));
    }

    Hop withoutReference() {
        return new Hop(payment.withoutReference(), sequence, sources, paid, change, salt, concealed);
    }

    /** The payee's view, with the same digest. Sources and change would show it the payer's balance. */
    Hop withoutPayerCoins() {
        return sources.isEmpty()
                ? this
                : new Hop(
                        payment,
                        sequence,
                        List.of(),
                        paid,
                        Optional.empty(),
                        Digest.ZERO,
                        Optional.of(hashPayerCoins(Digest.hasher())));
    }
}
