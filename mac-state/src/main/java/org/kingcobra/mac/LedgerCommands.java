package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.util.List;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;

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
     * Issues 1 to {@value Ledger#COINS_MAX} coins of any positive value. Only the mint may. If the receiver then has
     * more coins than that, the ledger merges its smallest.
     *
     * @param denomination the value of each
     * @param count the number of coins
     * @param receiver their first holder
     * @param firstSerial 0, or the serial number that must come next
     * @param nonces 8 bytes for each coin, if the ledger demands a {@link ProofOfWork}
     */
    public record Mint(long denomination, int count, ClientId receiver, long firstSerial, ByteString nonces)
            implements Command<Minted> {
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
    }

    /**
     * Issues an amount as one coin. Only the mint may. A ledger that
     * demands a {@link ProofOfWork} takes only {@link Mint}.
     *
     * @param amount the value to issue
     * @param receiver its first holder
     */
    public record MintAmount(long amount, ClientId receiver) implements Command<Minted> {}

    /**
     * New coins with consecutive serial numbers.
     *
     * @param first the coin with the lowest serial number
     * @param count the number of coins
     */
    public record Minted(CoinId first, int count) {}

    /**
     * Transfers named coins, all or none, and answers with one payment for each receiver. To retry it after a crash,
     * store the command and send it under a request id.
     *
     * @param spends 1 to {@value Ledger#COINS_MAX} of the client's coins, each with its receiver. A party may instead
     *     name the coins that one of its later keys had received before the renewal
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Transfer(List<Spend> spends) implements Command<List<Payment>> {}

    /**
     * Locks an amount of the client's money until the client releases it, the payee refunds it, or it expires. If the
     * payee is the payer, the money is reserved for a {@link PaymentSlip}.
     *
     * @param payee the key that receives the money if the escrow is released
     * @param amount the value to lock
     * @param deadlineMicros the agreed time of the automatic refund, in microseconds since the epoch
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record OpenEscrow(ClientId payee, long amount, long deadlineMicros) implements Command<OpenedEscrow> {}

    /**
     * A client's new escrow.
     *
     * @param escrow the id with which to release or refund it
     * @param coin the locked coin, which is worth exactly the amount
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record OpenedEscrow(EscrowId escrow, Coin coin) {}

    /**
     * Returns the money in a broken service's escrows to their payers. Only the mint may, which in a deployed group is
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
     * Takes coins out of circulation permanently, all or none. They are reaped in the same command.
     *
     * @param coins 1 to {@value Ledger#COINS_MAX} of the client's coins
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Retire(List<CoinId> coins) implements Command<Payment> {}

    /**
     * Redeems a payment slip. Only the slip's receiver may send it. Check {@link Redeemed#isPaid}, because a double
     * spend is answered with evidence, and not refused.
     *
     * @param slip the payer's signed promise
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Redeem(PaymentSlip slip) implements Command<Redeemed> {}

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
         * received a {@link LedgerEvents.DoubleSpendAttempted}.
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
