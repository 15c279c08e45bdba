package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.stream.IntStream;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;

/**
 * The commands that change the ledger.
 *
 * <p>Transfers of specific coins use a packed binary format, and are submitted as payloads for {@link Ledger#TAG}. All
 * other commands are typed records. See {@link Money} for payments by amount, for the commands that services call, and
 * for releasing or refunding an escrow. All commands are immutable and thread-safe.
 */
@API(status = API.Status.STABLE)
public final class LedgerCommands {
    private LedgerCommands() {}

    /**
     * Issues coins. Only the mint may.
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
     * Issues an amount in few coins, which the ledger chooses and may merge with others of the receiver. Only the mint may. A ledger that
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
     * A coin, and the number of moves that its holder expects it to have made.
     *
     * @param serial the coin's serial number
     * @param hop the number of the coin's moves
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record CoinAt(long serial, int hop) {
        /**
         * Checks the values.
         *
         * @param serial the coin's serial number
         * @param hop the number of moves
         * @throws IllegalArgumentException if the hop is negative
         */
        public CoinAt {
            checkArgument(hop >= 0, "expected a hop of at least 0, got %s", hop);
        }

        static List<CoinAt> of(List<Spend> spends) {
            return spends.stream()
                    .map(spend -> new CoinAt(spend.coin().serial(), spend.hop()))
                    .toList();
        }
    }

    /**
     * Puts 1 to 4,096 coins into escrow. If the payee is the payer, they are reserved for a payment slip.
     *
     * @param payee the key that receives the coins if the escrow is released
     * @param coins the client's coins
     * @param deadlineMicros when the escrow expires, in microseconds of agreed time since 1970
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record OpenEscrow(ClientId payee, List<CoinAt> coins, long deadlineMicros) implements Command<EscrowId> {
        /**
         * Creates the command from spends that all have the payee as their receiver.
         *
         * @param spends the coins and their payee
         * @param deadlineMicros the agreed time of the automatic refund, in microseconds since the epoch
         * @throws IllegalArgumentException if there is no spend, or the receivers differ
         */
        public OpenEscrow(List<Spend> spends, long deadlineMicros) {
            this(payeeOf(spends), CoinAt.of(spends), deadlineMicros);
        }

        private static ClientId payeeOf(List<Spend> spends) {
            checkArgument(
                    spends.stream().map(Spend::receiver).distinct().count() == 1,
                    "expected at least one coin, and one payee for all");
            return spends.get(0).receiver();
        }
    }

    /**
     * Retires 1 to {@value #COINS_MAX} coins permanently, all or none.
     *
     * @param coins the client's coins
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Retire(List<CoinAt> coins) implements Command<Done> {
        /**
         * The most coins in one command.
         */
        public static final int COINS_MAX = 32_768;

        /**
         * Checks the values.
         *
         * @param coins the coins to retire
         * @throws IllegalArgumentException unless there are 1 to {@value #COINS_MAX} coins
         */
        public Retire {
            checkArgument(
                    !coins.isEmpty() && coins.size() <= COINS_MAX,
                    "expected 1 to %s coins, got %s",
                    COINS_MAX,
                    coins.size());
        }

        /**
         * Creates the command for the coins of these spends, and ignores their receivers.
         *
         * @param spends the coins to retire
         * @return the command
         */
        public static Retire of(List<Spend> spends) {
            return new Retire(CoinAt.of(spends));
        }
    }

    /**
     * Exchanges about 4,096 small coins of the client for larger ones, and answers how many fewer it holds. Only coins that arrived by
     * serial number or by {@link Mint} need this. Repeat it until the answer is 0.
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record MergeCoins() implements Command<Integer> {}

    /** Runs the reaper now, and answers with the number of retired coins that it has reaped. */
    @API(status = API.Status.EXPERIMENTAL)
    public record Reap() implements Command<Integer> {}

    /**
     * Redeems a payment slip. Only the slip's receiver may send it.
     *
     * @param slip see {@link PaymentSlip#encode}
     * @param spentHop 0, or the number of the hop by which a coin of the slip left the payer. That spares the ledger a
     *     search that may be too much work. A wrong number is ignored
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Redeem(ByteString slip, long spentHop) implements Command<Redeemed> {
        /**
         * Redeems the slip, and lets the ledger search for a double spend itself.
         *
         * @param slip the slip to redeem
         */
        public Redeem(PaymentSlip slip) {
            this(slip.encode(), 0);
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
     * As {@link LedgerQueries.TrailOf}, and answers with the bytes of a {@link TrailProof}. It is ordered, because a very large ledger
     * records when it has last digested its state for one.
     *
     * @param coin the coin's id
     * @param fromHop as in {@link LedgerQueries.TrailOf}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ProveTrail(CoinId coin, long fromHop) implements Command<ByteString> {}

    /**
     * Returns the payload of a transfer that executes all spends or none.
     *
     * @param spends the coins and their receivers
     * @return the payload for {@link Ledger#TAG}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static ByteString transfer(List<Spend> spends) {
        return TransferColumns.of(spends).allOrNothing();
    }

    /**
     * Returns the payload of a transfer that executes each spend independently. {@link TransferColumns} builds it
     * faster.
     *
     * @param spends the coins and their receivers
     * @return the payload for {@link Ledger#TAG}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static ByteString transferBatch(List<Spend> spends) {
        return TransferColumns.of(spends).each();
    }

    /** Decodes the spends of a payload that this class has built. */
    static List<Spend> spends(ByteString payment) {
        try {
            LedgerCommand command = LedgerCommand.parseFrom(payment);
            Transfer columns = command.hasTransfer() ? command.getTransfer() : command.getTransferBatch();
            return IntStream.range(0, columns.getCoinsCount())
                    .mapToObj(i -> new Spend(
                            new CoinId(columns.getCoins(i)),
                            columns.getHops(i),
                            new ClientId(columns.getReceiverTable(
                                    columns.getReceivers(columns.getReceiversCount() == 1 ? 0 : i)))))
                    .toList();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("expected a payment", e);
        }
    }

    /** The outcome of a payment slip that the ledger did not refuse. Only {@link Paid} means that its receiver has the coins. */
    @API(status = API.Status.EXPERIMENTAL)
    public sealed interface Redeemed {
        /** The receiver has all coins of the slip. */
        record Paid() implements Redeemed {}

        /**
         * No coin has moved, because the payer gave one of them to somebody else. The services above the ledger have
         * received a {@link LedgerEvents.DoubleSpendAttempted}.
         *
         * @param bytes the encoded {@link #evidence()}
         */
        record DoubleSpent(ByteString bytes) implements Redeemed {
            /**
             * Decodes the proof of the double spend.
             *
             * @return the two conflicting spends
             */
            public DoubleSpend evidence() {
                return Encodings.trusted(DoubleSpend.decode(bytes));
            }
        }

        /**
         * Whether the receiver has the coins. Otherwise this is a {@link DoubleSpent}.
         *
         * @return true for a {@link Paid}
         */
        default boolean isPaid() {
            return this instanceof Paid;
        }
    }
}
