package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.ledger.HopKind;

/** The ledger's queries and their answers. Each is a linearizable read. All are immutable and thread-safe. */
@API(status = API.Status.STABLE)
public final class LedgerQueries {
    /** The most coins or participants in one query, and the most coins in one page. */
    public static final int ASKED_MAX = 8_192;

    /** The most payments in one answer, which then stays below 16 KiB. */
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
     * @param participant the number by which a transfer may name it; 0 if it never had a coin
     */
    public record Balance(long value, int participant) {}

    /**
     * Asks for the next {@value #PAGE_PAYMENTS} lines of an account's statement, oldest first.
     *
     * @param account the account's key
     * @param after 0, or the number of the last payment that the reader has
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record StatementOf(ClientId account, long after) implements Query<Statement> {}

    /**
     * A page of a statement. It has no lines once the reader has caught up.
     *
     * @param lines the lines, oldest first
     * @param lineCount how many lines the account has ever had
     * @param balance the value of the account's coins now, including those in escrow
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Statement(List<StatementLine> lines, long lineCount, long balance) {}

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
     * @param account the account's key; empty for all accounts
     * @param before 0 for the newest, or the number of the last payment of the previous page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record RecentPayments(Optional<ClientId> account, long before) implements Query<List<Payment>> {}

    /**
     * Answers with one state for each coin. It is refused if one of them does not exist.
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
     * A coin as it is now. It has no holder once it is retired.
     *
     * @param holder the holder's key
     * @param hop the number of the coin's moves
     * @param denomination the coin's value
     * @param condition the coin's state
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record CoinState(Optional<ClientId> holder, int hop, long denomination, CoinCondition condition) {}

    /**
     * Asks for a page of a participant's free coins, from a serial number upwards.
     *
     * @param holder the holder's key
     * @param fromSerial the lowest serial number to return
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HoldingsOf(ClientId holder, long fromSerial) implements Query<HoldingsPage> {}

    /**
     * Free coins, and the serial number at which the next page begins; that is 0 after the last page.
     *
     * @param coins the coins of this page
     * @param nextSerial the {@link HoldingsOf#fromSerial} of the next page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HoldingsPage(List<HeldCoin> coins, long nextSerial) {}

    /**
     * A free coin, and how often it has moved.
     *
     * @param id the coin's id
     * @param hop the number of the coin's moves
     * @param denomination the coin's value
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HeldCoin(CoinId id, int hop, long denomination) {}

    /** Asks for the totals of the {@link Supply}. */
    public record TotalSupply() implements Query<Supply> {}

    /** Asks for the coin that is issued next. */
    @API(status = API.Status.EXPERIMENTAL)
    public record NextSerial() implements Query<CoinId> {}

    /**
     * Asks for a page of a coin's trail.
     *
     * @param coin the coin's id
     * @param fromHop 0 for the newest hop, or the {@link Trail#nextHop} of the previous page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record TrailOf(CoinId coin, long fromHop) implements Query<Trail> {}

    /**
     * Asks for the outcome of an encoded {@link JointTransaction} for this ledger, signed or not.
     *
     * @param transaction the transaction's bytes
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record OutcomeOf(ByteString transaction) implements Query<JointTransaction.Outcome> {
        /**
         * Encodes the transaction.
         *
         * @param transaction the transaction to look up
         */
        public OutcomeOf(JointTransaction transaction) {
            this(transaction.encode());
        }
    }

    /**
     * Asks for a page of a holder's goods receipts, ascending by id. {@link Digest#ZERO} precedes all ids.
     *
     * @param holder the holder's key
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

    /** Asks how many hops there are. */
    @API(status = API.Status.EXPERIMENTAL)
    public record HopCount() implements Query<HopTotal> {}

    /**
     * The number of hops, and the mint from which the first hop of a coin comes.
     *
     * @param hops the total over all coins
     * @param mint the mint's key
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HopTotal(long hops, ClientId mint) {}

    /**
     * Asks for existing hops after a hop number. A page never changes, so replicas agree on it while the ledger grows.
     *
     * @param after 0, or the number of the last hop that the reader has
     * @param count how many hops to return
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HopsAfter(long after, int count) implements Query<HopPage> {
        /**
         * Checks the values.
         *
         * @param after 0, or the number of the last hop of the previous page
         * @param count the most hops in the answer
         * @throws IllegalArgumentException if a number is negative, or the count exceeds 8,192
         */
        public HopsAfter {
            checkArgument(
                    after >= 0 && count >= 0 && count <= HopReader.PAGE_HOPS_MAX,
                    "expected at most %s hops after a number from 0",
                    HopReader.PAGE_HOPS_MAX);
        }
    }

    /**
     * Hops in order, and each of their receivers once.
     *
     * @param hops the hops of this page
     * @param receivers the keys to which {@link HopRow#receiver} refers
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HopPage(List<HopRow> hops, List<ClientId> receivers) {}

    /**
     * One hop of a page.
     *
     * @param serial the coin's serial number
     * @param position the hop's place in the coin's trail, from 0
     * @param kind the way in which the coin reached the receiver
     * @param sequence the number of the batch that has moved the coin
     * @param receiver its index in the page's receivers, from 0
     * @param value the coin's value at position 0, and 0 at later ones
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record HopRow(long serial, int position, HopKind kind, long sequence, int receiver, long value) {}

    /** The state of a coin. */
    @API(status = API.Status.EXPERIMENTAL)
    public enum CoinCondition {
        /** The holder can spend the coin. */
        FREE,
        /** The coin is locked for a payee, and still belongs to its payer. */
        IN_ESCROW,
        /** The coin has no holder, and waits for the reaper. */
        RETIRED,
        /** The reaper has taken the coin out of circulation permanently. */
        REAPED,
        /** The coin was handed in for change. It has no holder until the ledger issues it as change again. */
        EXCHANGED
    }
}
