package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.schema.Since;

/**
 * The ledger's queries and their answers. Each is a linearizable read. All are immutable and thread-safe.
 *
 * <p>An account is visible to its holder, its party, services, and the issuer of its asset. A query that names another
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
     * @param asset the asset; empty for the first
     */
    public record BalancesOf(List<ClientId> participants, Optional<String> asset)
            implements Query<List<Balance>>, Asset.Named<BalancesOf> {
        /**
         * Checks the number of participants.
         *
         * @param participants the participants to look up
         * @param asset the asset; empty for the first
         * @throws IllegalArgumentException if there are too many
         */
        public BalancesOf {
            checkAsked(participants);
        }

        /**
         * Concerns the first asset.
         *
         * @param participants at most {@value LedgerQueries#ASKED_MAX} keys
         */
        public BalancesOf(List<ClientId> participants) {
            this(participants, Optional.empty());
        }

        @Override
        public BalancesOf in(String name) {
            return new BalancesOf(participants, Optional.of(name));
        }
    }

    /**
     * The value that a participant can spend.
     *
     * @param value the value of its coins, without those in escrow
     * @param escrowed the value of its coins in escrow
     * @param isFrozen whether a {@link Money.Freeze} keeps the holder from spending it
     */
    public record Balance(long value, long escrowed, boolean isFrozen) {
        /**
         * The balance of an account that is not frozen.
         *
         * @param value the value of its free coins
         * @param escrowed the value of its coins in escrow
         */
        public Balance(long value, long escrowed) {
            this(value, escrowed, false);
        }
    }

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} accounts of a holder, ascending by asset. A shorter page is the last. An issuer may not ask.
     *
     * @param holder the holder's id
     * @param after empty, or the last asset of the previous page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record AssetsOf(ClientId holder, Optional<String> after) implements Query<List<AssetBalance>> {}

    /**
     * One account of a holder.
     *
     * @param asset the account's asset
     * @param balance its balance, which may be 0
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record AssetBalance(Asset asset, Balance balance) {}

    /**
     * Asks for an asset's issuer, decimals and cap.
     *
     * @param name the asset's name
     */
    public record LookUpAsset(String name) implements Query<Asset> {}

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} assets, ascending by name. A shorter page is the last.
     *
     * @param after empty, or the last name of the previous page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ListAssets(Optional<String> after) implements Query<List<Asset>> {}

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} frozen accounts of an asset, ascending by holder. A shorter page is the last. The issuer
     * may ask, and so may a service and a group's single owner. If the authority is the issuer, each party may.
     *
     * @param after empty, or the last holder of the previous page
     * @param asset the asset; empty for the first
     */
    @Since(2)
    @API(status = API.Status.EXPERIMENTAL)
    public record FreezesOf(Optional<ClientKey> after, Optional<String> asset)
            implements Query<List<FrozenAccount>>, Asset.Named<FreezesOf> {
        /** Asks for the first page, in the first asset. */
        public FreezesOf() {
            this(Optional.empty(), Optional.empty());
        }

        @Override
        public FreezesOf in(String name) {
            return new FreezesOf(after, Optional.of(name));
        }
    }

    /**
     * An account with a {@link Money.Freeze}.
     *
     * @param holder the account's holder
     * @param frozenBy the issuer at the time of the freeze, or the {@linkplain Money#account(int) account} of the service that has frozen it
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record FrozenAccount(ClientId holder, ClientId frozenBy) {}

    /**
     * Asks for the tags of the next {@value #PAGE_PAYMENTS} services with a {@link Money.Grant}, ascending. A shorter page is the last.
     * It has the same readers as {@link FreezesOf}.
     *
     * @param after empty, or the last tag of the previous page
     * @param asset the asset; empty for the first
     */
    @Since(2)
    @API(status = API.Status.EXPERIMENTAL)
    public record GrantsOf(Optional<Integer> after, Optional<String> asset)
            implements Query<List<Integer>>, Asset.Named<GrantsOf> {
        /** Asks for the first page, in the first asset. */
        public GrantsOf() {
            this(Optional.empty(), Optional.empty());
        }

        @Override
        public GrantsOf in(String name) {
            return new GrantsOf(after, Optional.of(name));
        }
    }

    /**
     * Asks for an account's balance, including its money in escrow, after all payments before a time. The answer is
     * final: a time that has not come is refused with {@code TIME_NOT_REACHED}, and clients wait for it. If a payment that it depends on has left the ledger's
     * state, the query is refused with {@code BEYOND_RETENTION}.
     *
     * @param account the account's key
     * @param time the exclusive end, such as midnight on 1 February for the closing balance of January
     * @param asset the asset; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record BalanceAt(ClientId account, Instant time, Optional<String> asset)
            implements Query<Long>, Asset.Named<BalanceAt> {
        /**
         * Concerns the first asset.
         *
         * @param account the account's key
         * @param time the exclusive end, such as midnight on 1 February for the closing balance of January
         */
        public BalanceAt(ClientId account, Instant time) {
            this(account, time, Optional.empty());
        }

        @Override
        public BalanceAt in(String name) {
            return new BalanceAt(account, time, Optional.of(name));
        }
    }

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} lines of an account's statement, oldest first.
     *
     * @param account the account's key
     * @param after 0, or the number of the last payment that the reader has
     * @param from the time of the earliest payment to include; empty for all times
     * @param until the exclusive end of a closed period, whose statement never changes; empty for all lines so far. Both times are
     *     treated as in {@link BalanceAt}, except that a start beyond the retention only sets {@link Statement#hasGap}
     * @param asset the asset; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record StatementOf(
            ClientId account, long after, Optional<Instant> from, Optional<Instant> until, Optional<String> asset)
            implements Query<Statement>, Asset.Named<StatementOf> {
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

        /**
         * Concerns the first asset.
         *
         * @param account the account's key
         * @param after 0
         * @param from the time of the earliest payment to include
         * @param until the exclusive end of a closed period, whose statement never changes
         */
        public StatementOf(ClientId account, long after, Optional<Instant> from, Optional<Instant> until) {
            this(account, after, from, until, Optional.empty());
        }

        @Override
        public StatementOf in(String name) {
            return new StatementOf(account, after, from, until, Optional.of(name));
        }
    }

    /**
     * A page of a statement. It has no lines once the reader has caught up.
     *
     * @param lines the lines, oldest first
     * @param lineCount how many lines the account has ever had, now or at {@link StatementOf#until}
     * @param balance the value of the account's coins at that same time, including those in escrow
     * @param hasGap whether a line that belongs on this page has left the ledger's state, so that only the group's history has
     *     it, or may have been lost in a disaster recovery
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
     * @param asset the expected asset, or {@link Asset#ANY}; empty for the first. Another is refused as {@code ASSETS_DIFFER}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record PaymentOf(long number, @Since(2) Optional<String> asset)
            implements Query<Payment>, Asset.Named<PaymentOf> {
        /**
         * Concerns the first asset.
         *
         * @param number its {@link Payment#number}
         */
        public PaymentOf(long number) {
            this(number, Optional.empty());
        }

        @Override
        public PaymentOf in(String name) {
            return new PaymentOf(number, Optional.of(name));
        }
    }

    /**
     * Asks for {@value #PAGE_PAYMENTS} payments of one account or of all, newest first.
     *
     * @param account the account's key; empty for all accounts that the reader may see. If those are a party's or the group's, the
     *     list includes the payments that only split or merge coins
     * @param before 0 for the newest, or {@link PaymentPage#next}
     * @param asset the asset; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record RecentPayments(Optional<ClientId> account, long before, Optional<String> asset)
            implements Query<PaymentPage>, Asset.Named<RecentPayments> {
        /**
         * Concerns the first asset.
         *
         * @param account the account's key
         * @param before 0 for the newest
         */
        public RecentPayments(Optional<ClientId> account, long before) {
            this(account, before, Optional.empty());
        }

        @Override
        public RecentPayments in(String name) {
            return new RecentPayments(account, before, Optional.of(name));
        }
    }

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
     * @param asset the expected asset, or {@link Asset#ANY}; empty for the first. Another is refused as {@code ASSETS_DIFFER}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HoldersOf(List<CoinId> coins, @Since(2) Optional<String> asset)
            implements Query<List<CoinState>>, Asset.Named<HoldersOf> {
        /**
         * Checks the number of coins.
         *
         * @param coins the coins to look up
         * @param asset their asset
         * @throws IllegalArgumentException if there are too many
         */
        public HoldersOf {
            checkAsked(coins);
        }

        /**
         * Concerns the first asset.
         *
         * @param coins the coins' ids
         */
        public HoldersOf(List<CoinId> coins) {
            this(coins, Optional.empty());
        }

        @Override
        public HoldersOf in(String name) {
            return new HoldersOf(coins, Optional.of(name));
        }
    }

    /**
     * A coin as it is now. A reaped coin has neither holder nor asset, and its hop and denomination are 0.
     *
     * @param holder the holder's key
     * @param hop the number of the coin's moves
     * @param denomination the coin's value
     * @param condition the coin's state
     * @param asset the coin's asset
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record CoinState(
            Optional<ClientId> holder, long hop, long denomination, CoinCondition condition, Optional<String> asset) {}

    /**
     * Asks for all free coins of a client, ascending by value. There are at most {@value Ledger#COINS_MAX}.
     *
     * @param holder the holder's id
     * @param asset the asset; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HoldingsOf(ClientId holder, Optional<String> asset)
            implements Query<List<Coin>>, Asset.Named<HoldingsOf> {
        /**
         * Concerns the first asset.
         *
         * @param holder the holder's id
         */
        public HoldingsOf(ClientId holder) {
            this(holder, Optional.empty());
        }

        @Override
        public HoldingsOf in(String name) {
            return new HoldingsOf(holder, Optional.of(name));
        }
    }

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} open escrows of a service, oldest first.
     *
     * @param serviceTag the numeric id (tag) of the service, or the ledger's tag for the clients' own escrows
     * @param after 0, or {@link EscrowPage#next}
     * @param asset the asset; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record EscrowsOf(int serviceTag, long after, Optional<String> asset)
            implements Query<EscrowPage>, Asset.Named<EscrowsOf> {
        /**
         * Concerns the first asset.
         *
         * @param serviceTag the numeric id
         * @param after 0
         */
        public EscrowsOf(int serviceTag, long after) {
            this(serviceTag, after, Optional.empty());
        }

        @Override
        public EscrowsOf in(String name) {
            return new EscrowsOf(serviceTag, after, Optional.of(name));
        }
    }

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
     * @param asset the asset of the locked money
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record EscrowState(
            EscrowId id,
            ClientId payer,
            ClientId payee,
            long value,
            Optional<String> reference,
            Optional<Instant> deadline,
            String asset) {}

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} open escrows of an account, of all services and ascending by id. A shorter page is the last.
     *
     * @param account the account's key
     * @param side the two sides are separate, so that escrows which others open for an account do not hide what holds its own money
     * @param after empty, or the last id of the previous page
     * @param asset the asset; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record EscrowsOfAccount(ClientId account, Side side, Optional<EscrowId> after, Optional<String> asset)
            implements Query<List<EscrowState>>, Asset.Named<EscrowsOfAccount> {
        /**
         * Asks for the first page of the escrows that hold an account's money.
         *
         * @param payer the account's key
         */
        public EscrowsOfAccount(ClientId payer) {
            this(payer, Side.PAYER, Optional.empty());
        }

        /**
         * Concerns the first asset.
         *
         * @param account the account's key
         * @param side the two sides are separate, so that escrows which others open for an account do not hide what holds its own money
         * @param after empty
         */
        public EscrowsOfAccount(ClientId account, Side side, Optional<EscrowId> after) {
            this(account, side, after, Optional.empty());
        }

        @Override
        public EscrowsOfAccount in(String name) {
            return new EscrowsOfAccount(account, side, after, Optional.of(name));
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

    /**
     * Asks for the totals of the {@link Supply}.
     *
     * @param asset the asset; empty for the first
     */
    public record TotalSupply(Optional<String> asset) implements Query<Supply>, Asset.Named<TotalSupply> {
        /** Concerns the first asset. */
        public TotalSupply() {
            this(Optional.empty());
        }

        @Override
        public TotalSupply in(String name) {
            return new TotalSupply(Optional.of(name));
        }
    }

    /**
     * Asks for a page of a coin's trail.
     *
     * @param coin the coin's id
     * @param fromPayment 0 for the newest hop of a living coin. Otherwise the number of any payment that gave the
     *     coin, as in {@link Trail#next}; that also works for a reaped coin
     * @param asset the expected asset, or {@link Asset#ANY}; empty for the first. Another is refused as {@code ASSETS_DIFFER}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record TrailOf(
            CoinId coin, long fromPayment, @Since(2) Optional<String> asset)
            implements Query<Trail>, Asset.Named<TrailOf> {
        /**
         * Concerns the first asset.
         *
         * @param coin the coin's id
         * @param fromPayment 0, or a payment that gave the coin
         */
        public TrailOf(CoinId coin, long fromPayment) {
            this(coin, fromPayment, Optional.empty());
        }

        @Override
        public TrailOf in(String name) {
            return new TrailOf(coin, fromPayment, Optional.of(name));
        }
    }

    /**
     * Asks for the coins that a key had received before it became a party's new key. That can happen only in a group that serves every key.
     *
     * @param key a current or former key of the reader's party
     * @param asset the asset; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HeldByKey(ClientKey key, Optional<String> asset)
            implements Query<List<Coin>>, Asset.Named<HeldByKey> {
        /**
         * Concerns the first asset.
         *
         * @param key a current or former key of the reader's party
         */
        public HeldByKey(ClientKey key) {
            this(key, Optional.empty());
        }

        @Override
        public HeldByKey in(String name) {
            return new HeldByKey(key, Optional.of(name));
        }
    }

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} hops that the ledger keeps, oldest first and without their references.
     * They are those of {@link RecentPayments} without an account.
     *
     * @param payment 0, {@link HopPage#next}, or the number of the last payment that the reader has
     * @param asset the asset; empty for the first
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HopsAfter(long payment, Optional<String> asset) implements Query<HopPage>, Asset.Named<HopsAfter> {
        /**
         * Concerns the first asset.
         *
         * @param payment 0, {@link HopPage#next}
         */
        public HopsAfter(long payment) {
            this(payment, Optional.empty());
        }

        @Override
        public HopsAfter in(String name) {
            return new HopsAfter(payment, Optional.of(name));
        }
    }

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
