package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Utf8;
import com.google.common.collect.Comparators;
import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.DeterminismExemption;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * An atomic multi-signature transaction, such as an exchange of one asset for another, with the signatures collected so far.
 *
 * <p>The ledger executes either all parts or none, and at most once. The value is immutable, and the signers pass it to
 * each other as {@link #encode bytes}. Use {@link MacTransaction} to propose and sign it, and {@link MacClient#commit}
 * to execute it.
 *
 * <p>Each signature covers the group, the ledger and all parts. Signing does not reserve any coins, so a signer may
 * still spend them elsewhere. The transaction then fails, and the signer is not accused of a double spend.
 */
public final class JointTransaction {
    public static final int SIGNERS_MAX = 16;

    /** The most coins in all parts together. */
    public static final int COINS_MAX = Ledger.COINS_MAX;

    public static final int REFERENCE_BYTES_MAX = 128;

    private record Terms(Digest ledger, List<Part> parts) {}

    private record Signed(Terms terms, List<ByteString> signatures) {}

    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra joint transaction 1");

    /** A coin with its value and asset, which the ledger checks: the receiver can rely on them. */
    public record CoinPayment(Spend spend, long denomination, String asset) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the denomination is below 1, or the asset's name is malformed
         */
        public CoinPayment {
            checkArgument(denomination >= 1, "expected a denomination of at least 1, got %s", denomination);
            Asset.checkName(asset);
        }

        /** A coin of the first asset. */
        public CoinPayment(Spend spend, long denomination) {
            this(spend, denomination, Asset.FIRST);
        }
    }

    /**
     * The coins that one party gives.
     *
     * @param signer the party's id as a client
     * @param key the key that signs for it. The ledger checks that, so a replacement of the key aborts the transaction
     * @param reference the signer's own name for the trade, such as an order number; at most 128 bytes of UTF-8
     * @param deadlineMicros agreed time at which the signer's consent ends
     */
    public record Part(
            ClientId signer, ClientKey key, String reference, long deadlineMicros, List<CoinPayment> payments) {
        /** The part of a client that still has its first key. */
        public Part(ClientId signer, String reference, long deadlineMicros, List<CoinPayment> payments) {
            this(signer, ClientKey.of(signer), reference, deadlineMicros, payments);
        }

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the reference is too long, or the deadline is below 1
         */
        public Part {
            payments = List.copyOf(payments);
            checkArgument(
                    Utf8.encodedLength(reference) <= REFERENCE_BYTES_MAX,
                    "expected a reference of at most %s bytes",
                    REFERENCE_BYTES_MAX);
            checkArgument(deadlineMicros >= 1, "expected a deadline in agreed time, got %s", deadlineMicros);
        }
    }

    /** The outcome of a transaction. */
    public enum Outcome {
        /** All parts were executed. */
        COMMITTED,
        /** Not executed so far. Anybody with all signatures may still commit it. */
        PENDING,
        /** Not executed, and it never will be: its deadline has passed, a signer's key was replaced, or a coin has moved on. */
        ABORTED,
        /** Its deadline passed over 30 days ago, and the ledger has forgotten it. Statements show its payments. */
        NOT_KNOWN
    }

    /** Announces a transaction to the services above the ledger. Each of them may refuse the whole command. */
    public record Committed(JointTransaction transaction) {}

    private final Digest ledger;
    private final List<Part> parts;
    private final List<ByteString> signatures;
    private final Digest id;

    /** @param signatures one for each part, empty where it is missing */
    JointTransaction(Digest ledger, List<Part> parts, List<ByteString> signatures) {
        this.ledger = ledger;
        this.parts = List.copyOf(parts);
        this.signatures = List.copyOf(signatures);
        checkArgument(
                !parts.isEmpty() && parts.size() <= SIGNERS_MAX,
                "expected 1 to %s parts, got %s",
                SIGNERS_MAX,
                parts.size());
        checkArgument(signatures.size() == parts.size(), "expected a place for each part's signature");
        checkArgument(
                Comparators.isInStrictOrder(signers(), Comparator.naturalOrder()),
                "expected one part for each signer, in the order of their keys");
        List<CoinId> coins =
                payments().stream().map(payment -> payment.spend.coin()).toList();
        checkArgument(coins.size() <= COINS_MAX, "expected at most %s coins", COINS_MAX);
        checkArgument(new TreeSet<>(coins).size() == coins.size(), "expected each coin once");
        ByteString terms = RecordCodec.of(Terms.class).encode(new Terms(ledger, parts));
        id = Digest.hasher().addSized(DOMAIN).add(terms).digest();
    }

    /**
     * An unsigned transaction for the ledger of a group. The order of the parts does not matter.
     *
     * @throws IllegalArgumentException if a signer or a coin occurs twice, or a limit is exceeded
     */
    public static JointTransaction of(Digest group, List<Part> parts) {
        return unsigned(ledgerId(group, Ledger.NAME), parts.stream());
    }

    private static JointTransaction unsigned(Digest ledger, Stream<Part> parts) {
        List<Part> sorted = parts.sorted(Comparator.comparing(Part::signer)).toList();
        return new JointTransaction(ledger, sorted, Collections.nCopies(sorted.size(), ByteString.EMPTY));
    }

    /** A mount name is unique in its group. */
    static Digest ledgerId(Digest group, String mountName) {
        return Digest.hasher()
                .add(group)
                .add(ByteString.copyFromUtf8(mountName))
                .digest();
    }

    /**
     * The parts of both proposals, unsigned. Parties that combine the same proposals in any order get the same transaction.
     *
     * @throws IllegalArgumentException if they are for different ledgers, or as {@link #of}
     */
    public JointTransaction and(JointTransaction other) {
        checkArgument(ledger.equals(other.ledger), "expected a proposal for the same group and ledger");
        return unsigned(ledger, Stream.concat(parts.stream(), other.parts.stream()));
    }

    /**
     * Adds a signature without looking at the terms. For terms that came from another party, use {@link MacTransaction#sign}.
     *
     * @throws IllegalArgumentException if the signer has no part
     */
    public JointTransaction signUnchecked(Identity signer) {
        List<ClientKey> keys = parts.stream().map(Part::key).toList();
        int at = keys.indexOf(ClientKey.of(signer.id()));
        checkArgument(at >= 0, "expected one of the signers %s, got %s", keys, signer.id());
        List<ByteString> all = new ArrayList<>(signatures);
        all.set(at, signer.sign(id));
        return new JointTransaction(ledger, parts, all);
    }

    /**
     * Takes the missing signatures from another copy, for parties that sign in parallel.
     *
     * @throws IllegalArgumentException if the copy has other terms
     */
    public JointTransaction withSignaturesOf(JointTransaction copy) {
        checkArgument(id.equals(copy.id), "expected a copy of %s, got %s", this, copy);
        return new JointTransaction(
                ledger,
                parts,
                IntStream.range(0, parts.size())
                        .mapToObj(i -> (hasValidSignature(i) ? signatures : copy.signatures).get(i))
                        .toList());
    }

    /** The signers whose signature is absent or invalid. Verifies each signature offline, under the {@link Part#key} that its part states. */
    public List<ClientId> missingSigners() {
        return IntStream.range(0, parts.size())
                .filter(i -> !hasValidSignature(i))
                .mapToObj(i -> parts.get(i).signer)
                .toList();
    }

    private boolean hasValidSignature(int part) {
        return Ed25519.fastest().verify(parts.get(part).key.asId(), id, signatures.get(part));
    }

    /** The digest of the terms, which each party signs. Signatures do not change it. */
    public Digest id() {
        return id;
    }

    /** Whether the terms name the ledger of this group. */
    public boolean isFor(Digest group) {
        return ledger.equals(ledgerId(group, Ledger.NAME));
    }

    /** The parts, in the order of their signers' keys. */
    public List<Part> parts() {
        return parts;
    }

    /** The signers, in the order of their keys. */
    public List<ClientId> signers() {
        return parts.stream().map(Part::signer).toList();
    }

    /** The earliest deadline of any part, in microseconds of agreed time. */
    public long deadlineMicros() {
        return parts.stream().mapToLong(Part::deadlineMicros).min().orElseThrow();
    }

    List<CoinPayment> payments() {
        return parts.stream().flatMap(part -> part.payments.stream()).toList();
    }

    /** The value of the coins that a party receives from the others, by asset. */
    public SortedMap<String, Long> valuesFor(ClientId party) {
        SortedMap<String, Long> values = new TreeMap<>();
        parts.stream()
                .filter(part -> !part.signer.equals(party))
                .flatMap(part -> part.payments.stream())
                .filter(payment -> payment.spend.receiver().equals(party))
                .forEach(payment -> values.merge(payment.asset, payment.denomination, LongMath::saturatedAdd));
        return values;
    }

    /** The bytes that signers pass to each other. */
    public ByteString encode() {
        return RecordCodec.of(Signed.class).encode(new Signed(new Terms(ledger, parts), signatures));
    }

    /**
     * Decodes a transaction without verifying its signatures. Anything but the canonical encoding gives a reason, not
     * an exception.
     */
    public static Decoded<JointTransaction> decode(ByteString bytes) {
        try {
            return Encodings.decode(Signed.class, bytes)
                    .match(
                            signed -> Decoded.valid(
                                    new JointTransaction(signed.terms.ledger, signed.terms.parts, signed.signatures)),
                            Decoded::invalid);
        } catch (IllegalArgumentException e) {
            return invalid(e);
        }
    }

    @DeterminismExemption("the ledger drops this text, and only clients show it")
    private static Decoded<JointTransaction> invalid(IllegalArgumentException cause) {
        return Decoded.invalid("expected a joint transaction: " + cause.getMessage());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JointTransaction that && id.equals(that.id) && signatures.equals(that.signatures);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return "transaction " + id.abbreviated() + " of " + signers();
    }
}
