package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.schema.Since;

/**
 * The commands that change the ledger.
 *
 * <p>See {@link Money} for payments by amount, for the commands that services call, and
 * for releasing or refunding an escrow. All commands are immutable and thread-safe.
 */
@API(status = API.Status.STABLE)
public final class LedgerCommands {
    private LedgerCommands() {}

    /**
     * Defines an asset. That is up to the {@linkplain LedgerConfiguration#mint ledger's administrator}, which in a deployed group means a
     * vote. A party's own key needs no vote for a name that begins with the party's name and a colon, if the issuer is one of its clients or a service.
     *
     * @param name as in {@link Asset}
     * @param issuer the client or service account that mints, freezes and reads the asset
     * @param decimals the decimal places for display; empty for 0
     * @param cap the most value that may exist at a time; empty for no limit
     */
    public record DefineAsset(String name, ClientId issuer, Optional<Integer> decimals, Optional<Long> cap)
            implements Command<Done> {
        /**
         * Checks the values.
         *
         * @param name the asset's name
         * @param issuer its issuer
         * @param decimals its decimal places
         * @param cap its supply cap
         * @throws IllegalArgumentException if {@link Asset} rejects them
         */
        public DefineAsset {
            var _ = new Asset(name, issuer, decimals.orElse(0), cap.orElse(1L));
        }

        /**
         * Defines an asset without decimals or a cap.
         *
         * @param name the asset's name
         * @param issuer its issuer
         */
        public DefineAsset(String name, ClientId issuer) {
            this(name, issuer, Optional.empty(), Optional.empty());
        }

        /**
         * Defines an asset with all its values.
         *
         * @param asset the new asset
         */
        public DefineAsset(Asset asset) {
            this(asset.name(), asset.issuer(), Optional.of(asset.decimals()), Optional.of(asset.cap()));
        }

        Asset toAsset() {
            return new Asset(name, issuer, decimals.orElse(0), cap.orElse(Long.MAX_VALUE));
        }
    }

    /**
     * Replaces an asset's issuer or cap. The ledger's administrator may send this. So may the party that could {@linkplain DefineAsset define}
     * the changed asset, while the issuer is one of its clients. Grants and freezes stay.
     *
     * @param name the asset's name
     * @param issuer empty to keep the issuer
     * @param cap empty to keep the cap. That of the first asset is the group setting {@code supplyCap}
     */
    public record ChangeAsset(String name, Optional<ClientId> issuer, Optional<Long> cap) implements Command<Done> {
        /**
         * Checks the cap.
         *
         * @param name the asset's name
         * @param issuer its new issuer
         * @param cap its new cap
         * @throws IllegalArgumentException if the cap is below 1
         */
        public ChangeAsset {
            checkArgument(cap.orElse(1L) >= 1, "expected a supply cap of at least 1");
        }
    }

    /**
     * Issues 1 to {@value Ledger#COINS_MAX} coins of any positive value. Only the asset's issuer may. If the receiver then has
     * more coins than that, the ledger merges its smallest.
     *
     * @param denomination the value of each
     * @param count the number of coins
     * @param receiver their first holder
     * @param firstSerial 0, or the serial number that must come next
     * @param nonces 8 bytes for each coin, if the ledger demands a {@link ProofOfWork}
     * @param asset the asset; empty for the first
     */
    public record Mint(
            long denomination,
            int count,
            ClientId receiver,
            long firstSerial,
            ByteString nonces,
            Optional<String> asset)
            implements Command<Minted>, Asset.Named<Mint> {
        /**
         * Issues coins without proof of work.
         *
         * @param denomination the value of each coin
         * @param count the number of coins
         * @param receiver their first holder
         * @param firstSerial 0, or the serial number that must come next
         */
        public Mint(long denomination, int count, ClientId receiver, long firstSerial) {
            this(denomination, count, receiver, firstSerial, ByteString.EMPTY);
        }

        /**
         * Issues coins with the next serial numbers, without proof of work.
         *
         * @param denomination the value of each coin
         * @param count the number of coins
         * @param receiver their first holder
         */
        public Mint(long denomination, int count, ClientId receiver) {
            this(denomination, count, receiver, 0);
        }

        /**
         * Concerns the first asset.
         *
         * @param denomination the value of each
         * @param count the number of coins
         * @param receiver their first holder
         * @param firstSerial 0
         * @param nonces 8 bytes for each coin, if the ledger demands a {@link ProofOfWork}
         */
        public Mint(long denomination, int count, ClientId receiver, long firstSerial, ByteString nonces) {
            this(denomination, count, receiver, firstSerial, nonces, Optional.empty());
        }

        @Override
        public Mint in(String name) {
            return new Mint(denomination, count, receiver, firstSerial, nonces, Optional.of(name));
        }
    }

    /**
     * Issues an amount as one coin. Only the asset's issuer may. If the first asset
     * demands a {@link ProofOfWork}, it takes only {@link Mint}.
     *
     * @param amount the value to issue
     * @param receiver its first holder
     * @param asset the asset; empty for the first
     */
    public record MintAmount(long amount, ClientId receiver, Optional<String> asset)
            implements Command<Minted>, Asset.Named<MintAmount> {
        /**
         * Concerns the first asset.
         *
         * @param amount the value to issue
         * @param receiver its first holder
         */
        public MintAmount(long amount, ClientId receiver) {
            this(amount, receiver, Optional.empty());
        }

        @Override
        public MintAmount in(String name) {
            return new MintAmount(amount, receiver, Optional.of(name));
        }
    }

    /**
     * New coins with consecutive serial numbers.
     *
     * @param first the coin with the lowest serial number
     * @param count the number of coins
     */
    public record Minted(CoinId first, int count) {}

    /**
     * A {@link Money.Freeze} of the account that a key had before it became a party's new key. {@code Freeze} cannot name that
     * account, because the key now stands for the party.
     *
     * @param key the holder, as {@link LedgerQueries.FreezesOf} lists it
     * @param isFrozen {@code false} to lift the freeze
     * @param asset the asset; empty for the first
     */
    @Since(2)
    @API(status = API.Status.EXPERIMENTAL)
    public record FreezeKey(ClientKey key, boolean isFrozen, Optional<String> asset)
            implements Command<Done>, Asset.Named<FreezeKey> {
        @Override
        public FreezeKey in(String name) {
            return new FreezeKey(key, isFrozen, Optional.of(name));
        }
    }

    /**
     * Transfers named coins, all or none, and answers with one payment for each receiver and asset. To retry it after a crash,
     * store the command and send it under a request id. A service can transfer only the first asset, and names another in {@link Money.PayCoins}.
     *
     * @param spends 1 to {@value Ledger#COINS_MAX} of the client's coins, each with its receiver. A party may instead
     *     name the coins that one of its later keys had received before the renewal
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Transfer(List<Spend> spends) implements Command<List<Payment>> {}

    /**
     * Locks an amount of the client's money until the client releases it, the payee refunds it, or it expires.
     *
     * @param payee the key that receives the money if the escrow is released
     * @param amount the value to lock
     * @param deadlineMicros the agreed time of the automatic refund, in microseconds since the epoch
     * @param asset the asset; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record OpenEscrow(ClientId payee, long amount, long deadlineMicros, Optional<String> asset)
            implements Command<OpenedEscrow>, Asset.Named<OpenEscrow> {
        /**
         * Concerns the first asset.
         *
         * @param payee the key that receives the money if the escrow is released
         * @param amount the value to lock
         * @param deadlineMicros the agreed time of the automatic refund, in microseconds since the epoch
         */
        public OpenEscrow(ClientId payee, long amount, long deadlineMicros) {
            this(payee, amount, deadlineMicros, Optional.empty());
        }

        @Override
        public OpenEscrow in(String name) {
            return new OpenEscrow(payee, amount, deadlineMicros, Optional.of(name));
        }
    }

    /**
     * A client's new escrow.
     *
     * @param escrow the id with which to release or refund it
     * @param coin the locked coin, which is worth exactly the amount
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record OpenedEscrow(EscrowId escrow, Coin coin) {}

    /**
     * Returns the money in a broken service's escrows to their payers, in all assets. Only the ledger's administrator may, which in a deployed group is
     * the authority. {@link LedgerQueries.EscrowsOf} lists the escrows.
     *
     * <p>The command covers the escrows of the range that are open when it executes, and is refused if there is none. It
     * refunds the first few at once, and the others in steps of due work. The service is not notified.
     *
     * @param serviceTag the numeric id (tag) of the service. The ledger's own tag is refused
     * @param first the lowest {@link EscrowId#number} to refund
     * @param last the highest number to refund
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record RefundEscrows(int serviceTag, long first, long last) implements Command<Done> {}

    /**
     * Exchanges the client's largest coins for a new coin of an amount, and the change. Smaller coins, which slips or joint transactions
     * may name, stay as they are.
     *
     * @param amount the new coin's value
     * @param asset the asset; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record MakeCoin(long amount, Optional<String> asset) implements Command<Coin>, Asset.Named<MakeCoin> {
        @Override
        public MakeCoin in(String name) {
            return new MakeCoin(amount, Optional.of(name));
        }
    }

    /**
     * Takes coins out of circulation permanently, all or none. They are reaped in the same command. A service can retire
     * only the first asset, and names another in {@link Money.Burn}.
     *
     * @param coins 1 to {@value Ledger#COINS_MAX} of the client's coins, all of one asset
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Retire(List<CoinId> coins) implements Command<Payment> {}

    /**
     * Redeems a payment slip. Only the slip's receiver may send it. Check {@link Redeemed#isPaid}, because a double
     * spend is answered with evidence, and not refused.
     *
     * @param slip the payer's signed promise
     * @param asset the asset that the receiver expects; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Redeem(PaymentSlip slip, Optional<String> asset) implements Command<Redeemed>, Asset.Named<Redeem> {
        /**
         * Concerns the first asset.
         *
         * @param slip the payer's signed promise
         */
        public Redeem(PaymentSlip slip) {
            this(slip, Optional.empty());
        }

        @Override
        public Redeem in(String name) {
            return new Redeem(slip, Optional.of(name));
        }
    }

    /**
     * Executes an encoded {@link JointTransaction}. Any client may send it, and pays for its work.
     *
     * @param transaction the transaction's bytes
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Commit(ByteString transaction) implements Command<Done> {
        /**
         * Encodes the transaction.
         *
         * @param transaction the signed transaction
         */
        public Commit(JointTransaction transaction) {
            this(transaction.encode());
        }
    }

    /**
     * Asks for the outcome of an encoded {@link JointTransaction}, signed or not. It changes nothing, but is a command
     * because the answer depends on the agreed time.
     *
     * @param transaction the transaction's bytes
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record OutcomeOf(ByteString transaction) implements Command<JointTransaction.Outcome> {
        /**
         * Encodes the transaction.
         *
         * @param transaction the transaction to look up
         */
        public OutcomeOf(JointTransaction transaction) {
            this(transaction.encode());
        }
    }

    /** The outcome of a payment slip that the ledger did not refuse. Only {@link Paid} means that its receiver has the coin. */
    @API(status = API.Status.EXPERIMENTAL)
    public sealed interface Redeemed {
        /**
         * The receiver has the slip's coin.
         *
         * @param payment the payment, whose amount the receiver must compare with its price
         */
        record Paid(Payment payment) implements Redeemed {}

        /**
         * Nothing has moved, because the payer has spent the coin otherwise. The services above the ledger have
         * received a {@link LedgerEvents.DoubleSpendAttempted} or a {@link LedgerEvents.AssetDoubleSpendAttempted}.
         *
         * @param evidence the slip, and the payment that contradicts it
         */
        record DoubleSpent(DoubleSpend evidence) implements Redeemed {}

        /**
         * Whether the receiver has the coin. Otherwise this is a {@link DoubleSpent}.
         *
         * @return true for a {@link Paid}
         */
        default boolean isPaid() {
            return this instanceof Paid;
        }
    }
}
