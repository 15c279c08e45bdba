package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;

/**
 * The ledger's queries and their answers. Each is a linearizable read. All are immutable and thread-safe.
 *
 * <p>An account is visible to its holder, its party, services, and a mint that belongs to no party. A query that names another
 * account, or its coin or payment, is refused as {@code NOT_A_READER}. A list without an account has only the entries
 * that the reader may see, and its cost does not depend on the others.
 */
@API(status = API.Status.STABLE)
public final class LedgerQueries {
    /** The most coins or participants in one query. */
    public static final int ASKED_MAX = 1_024;

    /** The most payments or escrows in one page. */
    @API(status = API.Status.EXPERIMENTAL)
    public static final int PAGE_PAYMENTS = 50;

    private LedgerQueries() {}

    private static void checkAsked(List<?> asked) {
        checkArgument(asked.size() <= ASKED_MAX, "expected at most %s in one query, got %s", ASKED_MAX, asked.size());
    }

    /**
     * Answers with one balance for each participant.
     *
     * @param participants at most {@value LedgerQueries#ASKED_MAX} keys
     */
    public record BalancesOf(List<ClientId> participants) implements Query<List<Balance>> {
        /**
         * Checks the number of participants.
         *
         * @param participants the participants to look up
         * @throws IllegalArgumentException if there are too many
         */
        public BalancesOf {
            checkAsked(participants);
        }
    }

    /**
     * The value that a participant can spend.
     *
     * @param value the value of its coins, without those in escrow
     * @param escrowed the value of its coins in escrow
     */
    public record Balance(long value, long escrowed) {}

    /**
     * Asks for an account's balance, including its money in escrow, after all payments before a time. The answer is
     * final: a time that has not come is refused with {@code TIME_NOT_REACHED}, and clients wait for it. If a payment that it depends on has left the ledger's
     * state, the query is refused with {@code BEYOND_RETENTION}.
     *
     * @param account the account's key
     * @param time the exclusive end, such as midnight on 1 February for the closing balance of January
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record BalanceAt(ClientId account, Instant time) implements Query<Long> {}

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} lines of an account's statement, oldest first.
     *
     * @param account the account's key
     * @param after 0, or the number of the last payment that the reader has
     * @param from the time of the earliest payment to include; empty for all times
     * @param until the exclusive end of a closed period, whose statement never changes; empty for all lines so far. Both times are
     *     treated as in {@link BalanceAt}, except that a start beyond the retention only sets {@link Statement#hasGap}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record StatementOf(ClientId account, long after, Optional<Instant> from, Optional<Instant> until)
            implements Query<Statement> {
        /**
         * Asks for lines of the period that is still open.
         *
         * @param account the account's key
         * @param after 0, or the number of the last payment that the reader has
         * @param from the time of the earliest payment to include; empty for all times
         */
        public StatementOf(ClientId account, long after, Optional<Instant> from) {
            this(account, after, from, Optional.empty());
        }

        /**
         * Asks for the lines after a payment.
         *
         * @param account the account's key
         * @param after 0, or the number of the last payment that the reader has
         */
        public StatementOf(ClientId account, long after) {
            this(account, after, Optional.empty());
        }

        /**
         * Asks for the first page from a time on.
         *
         * @param account the account's key
         * @param from the time of the earliest payment to include
         */
        public StatementOf(ClientId account, Instant from) {
            this(account, 0, Optional.of(from));
        }
    }

    /**
     * A page of a statement. It has no lines once the reader has caught up.
     *
     * @param lines the lines, oldest first
     * @param lineCount how many lines the account has ever had, now or at {@link StatementOf#until}
     * @param balance the value of the account's coins at that same time, including those in escrow
     * @param hasGap whether a line that belongs on this page has left the ledger's state. The group's history has it
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Statement(List<StatementLine> lines, long lineCount, long balance, boolean hasGap) {}

    /**
     * A payment from or to an account.
     *
     * @param line counts the account's payments from 1, so a gap shows that the ledger has forgotten some
     * @param payment the payment that the line records
     * @param balance the value of the account's coins after the payment, including those in escrow
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record StatementLine(long line, Payment payment, long balance) {}

    /**
     * Asks for a payment by its number.
     *
     * @param number its {@link Payment#number}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record PaymentOf(long number) implements Query<Payment> {}

    /**
     * Asks for {@value #PAGE_PAYMENTS} payments of one account or of all, newest first.
     *
     * @param account the account's key; empty for all accounts that the reader may see. If those are a party's or the group's, the
     *     list includes the payments that only split or merge coins
     * @param before 0 for the newest, or {@link PaymentPage#next}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record RecentPayments(Optional<ClientId> account, long before) implements Query<PaymentPage> {}

    /**
     * A page of payments.
     *
     * @param payments those that the reader may see
     * @param next where to continue; empty after the last page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record PaymentPage(List<Payment> payments, Optional<Long> next) {}

    /**
     * Answers with one state for each coin. It is refused if one of them was never issued.
     *
     * @param coins the coins' ids
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HoldersOf(List<CoinId> coins) implements Query<List<CoinState>> {
        /**
         * Checks the number of coins.
         *
         * @param coins the coins to look up
         * @throws IllegalArgumentException if there are too many
         */
        public HoldersOf {
            checkAsked(coins);
        }
    }

    /**
     * A coin as it is now. A reaped coin has no holder, and its hop and denomination are 0.
     *
     * @param holder the holder's key
     * @param hop the number of the coin's moves
     * @param denomination the coin's value
     * @param condition the coin's state
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record CoinState(Optional<ClientId> holder, long hop, long denomination, CoinCondition condition) {}

    /**
     * Asks for all free coins of a client, ascending by value. There are at most {@value Ledger#COINS_MAX}.
     *
     * @param holder the holder's id
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HoldingsOf(ClientId holder) implements Query<List<Coin>> {}

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} open escrows of a service, oldest first.
     *
     * @param serviceTag the numeric id (tag) of the service, or the ledger's tag for the clients' own escrows
     * @param after 0, or {@link EscrowPage#next}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record EscrowsOf(int serviceTag, long after) implements Query<EscrowPage> {}

    /**
     * A page of escrows.
     *
     * @param escrows those that the reader may see
     * @param next where to continue; empty after the last page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record EscrowPage(List<EscrowState> escrows, Optional<Long> next) {}

    /**
     * An open escrow.
     *
     * @param id the escrow's id
     * @param payer the key that receives the money on a refund
     * @param payee the key that receives the money on release
     * @param value the amount that is still locked
     * @param reference as in the {@link Payment} that a release makes
     * @param deadline when the ledger refunds a client's own escrow; empty if a service holds it
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record EscrowState(
            EscrowId id,
            ClientId payer,
            ClientId payee,
            long value,
            Optional<String> reference,
            Optional<Instant> deadline) {}

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} open escrows of an account, of all services and ascending by id. A shorter page is the last.
     *
     * @param account the account's key
     * @param side the two sides are separate, so that escrows which others open for an account do not hide what holds its own money
     * @param after empty, or the last id of the previous page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record EscrowsOfAccount(ClientId account, Side side, Optional<EscrowId> after)
            implements Query<List<EscrowState>> {
        /**
         * Asks for the first page of the escrows that hold an account's money.
         *
         * @param payer the account's key
         */
        public EscrowsOfAccount(ClientId payer) {
            this(payer, Side.PAYER, Optional.empty());
        }
    }

    /** The role of an account in an escrow. */
    @API(status = API.Status.EXPERIMENTAL)
    public enum Side {
        /** The escrow holds its money. */
        PAYER,
        /** It receives the money on release. */
        PAYEE
    }

    /** Asks for the totals of the {@link Supply}. */
    public record TotalSupply() implements Query<Supply> {}

    /**
     * Asks for a page of a coin's trail.
     *
     * @param coin the coin's id
     * @param fromPayment 0 for the newest hop of a living coin. Otherwise the number of any payment that gave the
     *     coin, as in {@link Trail#next}; that also works for a reaped coin
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record TrailOf(CoinId coin, long fromPayment) implements Query<Trail> {}

    /**
     * Asks for a page of a holder's goods receipts, ascending by id. {@link Digest#ZERO} precedes all ids.
     *
     * @param holder the holder's id
     * @param after the last id of the previous page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ReceiptsOf(ClientId holder, Digest after) implements Query<ReceiptPage> {}

    /**
     * Goods receipts, and whether their holder has further ones.
     *
     * @param receipts the receipts of this page
     * @param hasMore whether another page follows
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ReceiptPage(List<GoodsReceipt> receipts, boolean hasMore) {}

    /**
     * Asks for what a key had received before it became a party's new key. That can happen only in a group that serves every key.
     *
     * @param key a current or former key of the reader's party
     * @param after the last receipt's id of the previous page, or {@link Digest#ZERO}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HeldByKey(ClientKey key, Digest after) implements Query<KeyHoldings> {}

    /**
     * What the ledger holds under one key.
     *
     * @param coins all its free coins, ascending by value
     * @param receipts one page of its goods receipts
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record KeyHoldings(List<Coin> coins, ReceiptPage receipts) {}

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} hops that the ledger keeps, oldest first and without their references.
     * They are those of {@link RecentPayments} without an account.
     *
     * @param payment 0, {@link HopPage#next}, or the number of the last payment that the reader has
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HopsAfter(long payment) implements Query<HopPage> {}

    /**
     * A page of hops.
     *
     * @param hops those that the reader may see
     * @param next where to continue; empty after the last page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HopPage(List<Hop> hops, Optional<Long> next) {}

    /** The state of a coin. */
    @API(status = API.Status.EXPERIMENTAL)
    public enum CoinCondition {
        /** The holder can spend the coin. */
        FREE,
        /** The coin is locked for a payee, and still belongs to its payer. */
        IN_ESCROW,
        /** The coin was retired, split or merged. Its serial number is never used again. */
        REAPED
    }
}
