package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkState;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.GroupSetting;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.LedgerEvents.Posted;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerEvents.Sent;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.CoinState;
import org.kingcobra.mac.Payment.Kind;

/**
 * Stores the coins and the accounts, and is the only class that moves money.
 *
 * <p>Anybody can send coins to any key. If they piled up, an opponent would choose the cost of that key's next payment.
 * So every request moves its coins in one {@link Posting}, which ends by restoring these invariants:
 *
 * <ul>
 *   <li>An account has at most {@link Ledger#COINS_MAX} free coins, so even a payment of all its money is cheap.
 *   <li>A coin is either listed by its holder's account, or locked in one escrow.
 *   <li>A coin without a holder is reaped at once. Serial numbers ascend, so it never returns.
 *   <li>The minted value equals the sum of the free, escrowed and retired value.
 * </ul>
 *
 * <p>New business needs room in its sender's storage quota, also in a timer ({@link #post}). A settlement needs none ({@link #settle}).
 */
final class CoinBook {
    /** A merge leaves this many coins, so it is rare and spares the larger ones. */
    private static final int COINS_AFTER_MERGE = Ledger.COINS_MAX / 2;
    /** An envelope ends with its signature. */
    private static final int SIGNATURE_BYTES = 64;

    /** A living coin, with the newest hop of its trail. */
    record Holding(ClientId holder, Hop.Source newest, Optional<EscrowId> escrow) {
        Coin coin() {
            return newest.coin();
        }
    }

    /** The parts of a {@link Payment} that a request determines. */
    record Order(Kind kind, ClientId from, ClientId to, String reference) {
        Payment payment(long number, Instant time, long amount) {
            return new Payment(number, time, from, to, amount, Optional.of(reference), kind);
        }
    }

    /** @param secret a hash of the signatures behind all postings, from which salts derive. No query may reveal it */
    private record Totals(long lastSerial, long minted, long held, long escrowed, long retired, Digest secret) {}

    private final HopLog hops;
    private final StatementBook statements;
    private final ServiceMap<Long, Holding> coins;
    private final ServiceMap<ClientId, Account.Packed> accounts;
    private final ServiceCell<Totals> totals;
    private final GroupSetting<Long> cap;

    CoinBook(Definition service, HopLog hops, StatementBook statements, long firstCap) {
        this.hops = hops;
        this.statements = statements;
        coins = service.map("coins", Long.class, Holding.class);
        accounts = service.map("accounts", ClientId.class, Account.Packed.class);
        totals = service.cell("totals", Totals.class, new Totals(0, 0, 0, 0, 0, Digest.ZERO));
        cap = service.groupSetting("supplyCap", Long.toString(firstCap), ChangeSetting.wholeNumber(1, Long.MAX_VALUE));
    }

    Account account(ClientId key) {
        return accounts.get(key).map(Account.Packed::unpack).orElse(Account.EMPTY);
    }

    boolean hasAccount(ClientId key) {
        return accounts.contains(key);
    }

    Optional<Holding> find(CoinId id) {
        return coins.get(id.serial());
    }

    Holding require(CoinId id) {
        return find(id).orElseThrow(
                        () -> refusal(wasIssued(id) ? LedgerStatus.COIN_RETIRED : LedgerStatus.COIN_UNKNOWN, id));
    }

    private boolean wasIssued(CoinId id) {
        return id.serial() <= totals.get().lastSerial;
    }

    long nextSerial(Invocation call) {
        return Math.max(totals.get().lastSerial, call.idFloor()) + 1;
    }

    /** Whether a spend can never succeed, because its coin has left the signed hop. */
    boolean hasMovedOn(Spend spend) {
        return find(spend.coin()).map(held -> held.coin().hop() > spend.hop()).orElseGet(() -> wasIssued(spend.coin()));
    }

    /** Returns the coin that a holder has signed away, or refuses. */
    Coin spendable(ClientId holder, Spend spend) {
        if (hasMovedOn(spend)) {
            throw refusal(LedgerStatus.HOP_GONE_BY, spend.coin());
        }
        Coin coin = spendable(holder, spend.coin());
        if (coin.hop() != spend.hop()) {
            throw refusal(LedgerStatus.HOP_NOT_REACHED, spend.coin());
        }
        return coin;
    }

    List<Coin> spendable(ClientId holder, List<CoinId> ids) {
        requireFewAndDistinct(ids);
        return ids.stream().map(id -> spendable(holder, id)).toList();
    }

    private Coin spendable(ClientId holder, CoinId id) {
        Holding held = require(id);
        if (!held.holder.equals(holder)) {
            throw refusal(LedgerStatus.NOT_THE_OWNER, id);
        } else if (held.escrow.isPresent()) {
            throw refusal(LedgerStatus.COIN_IN_ESCROW, id);
        }
        return held.coin();
    }

    static void requireFewAndDistinct(List<CoinId> ids) {
        requireFew(ids.size());
        RefusedException.unless(new TreeSet<>(ids).size() == ids.size(), LedgerStatus.COIN_NAMED_TWICE);
    }

    static void requireFew(int count) {
        RefusedException.unless(
                count >= 1 && count <= Ledger.COINS_MAX,
                LedgerStatus.COIN_COUNT_OUT_OF_RANGE,
                LedgerReason.COIN_COUNT.with(Ledger.COINS_MAX));
    }

    private static RefusedException refusal(LedgerStatus status, CoinId id) {
        return new RefusedException(status, LedgerReason.COIN.with(id.serial()));
    }

    CoinState state(CoinId id) {
        if (wasIssued(id) && !coins.contains(id.serial())) {
            return new CoinState(Optional.empty(), 0, 0, CoinCondition.REAPED);
        }
        Holding held = require(id);
        CoinCondition condition = held.escrow.isPresent() ? CoinCondition.IN_ESCROW : CoinCondition.FREE;
        return new CoinState(
                Optional.of(held.holder), held.coin().hop(), held.coin().value(), condition);
    }

    /** A cap below the existing value takes no coin away. It stops the mint, and applies as coins are retired. */
    Supply supply() {
        Totals now = totals.get();
        return new Supply(
                Math.max(cap.get(), now.minted - now.retired), now.minted, now.held, now.escrowed, now.retired);
    }

    /** Refuses a direct payment to a key that could not spend it. Escrows and payouts settle debts, so they skip this. */
    void admitPayee(ClientId payee, Invocation call) {
        call.require(!call.isRevoked(payee), LedgerStatus.RECEIVER_REVOKED, LedgerReason.PAYEE_NOT_SERVED.with());
        Ledger.requireKnown(payee, call);
        open(payee);
    }

    /** Checks the receiver of a debt. An existing account was admitted once, so it is never refused. */
    void requireCreditor(ClientId payee, Invocation call) {
        if (!call.isKnown(payee) && !accounts.contains(payee)) {
            Ledger.requireKnown(payee, call);
        }
    }

    /** Opens a key's account if it has none, within the sender's storage quota. */
    void open(ClientId key) {
        if (!accounts.contains(key)) {
            accounts.put(key, Account.EMPTY.pack());
        }
    }

    /** Runs the moves of one request, and refuses it if they have left its sender beyond its quota. */
    <R> R post(Invocation call, Function<Posting, R> moves) {
        R result = settle(call, moves);
        call.requireQuota(0);
        return result;
    }

    /** Runs the moves of one request regardless of the quota, and returns their result. */
    <R> R settle(Invocation call, Function<Posting, R> moves) {
        return call.withoutQuota(() -> {
            Posting posting = new Posting(call);
            R result = moves.apply(posting);
            posting.finish();
            return result;
        });
    }

    /** The moves of one request. It merges coins only at its end, so no coin that the request names disappears. */
    final class Posting {
        private final Invocation call;
        private final Map<ClientId, Account> before = new TreeMap<>();
        private final Map<ClientId, Account> after = new TreeMap<>();
        private final Digest secret;
        private long nextSerial;
        private long minted;
        private long retired;

        private Posting(Invocation call) {
            this.call = call;
            Totals old = totals.get();
            nextSerial = Math.max(old.lastSerial, call.idFloor()) + 1;
            ByteString envelope = call.ordered().origin().envelope();
            ByteString signature = envelope.substring(Math.max(0, envelope.size() - SIGNATURE_BYTES));
            secret = Digest.hasher().add(old.secret).add(signature).digest();
        }

        Account account(ClientId key) {
            return after.getOrDefault(key, before.computeIfAbsent(key, CoinBook.this::account));
        }

        Hop mint(Order order, long value, int count) {
            List<Coin> issued = new ArrayList<>();
            while (issued.size() < count) {
                issued.add(issue(value));
            }
            minted += value * count;
            return move(order, value * count, List.of(), issued);
        }

        /** Pays an amount out of free coins that are worth at least as much. */
        Hop pay(Order order, long amount, List<Coin> taken) {
            if (order.kind == Kind.RETIRED) {
                retired += amount;
                return move(order, amount, taken, List.of());
            }
            boolean isExact = Coin.valueOf(taken) == amount;
            return move(
                    order,
                    amount,
                    taken,
                    isExact ? taken.stream().map(Coin::moved).toList() : List.of(issue(amount)));
        }

        /** Transfers named coins, with one payment for each receiver, in the order of their first coins. */
        List<Payment> transfer(Kind kind, ClientId payer, List<Spend> spends) {
            Map<ClientId, List<Coin>> byReceiver = new LinkedHashMap<>();
            for (Spend spend : spends) {
                byReceiver
                        .computeIfAbsent(spend.receiver(), key -> new ArrayList<>())
                        .add(spendable(payer, spend));
            }
            List<Payment> payments = new ArrayList<>();
            byReceiver.forEach(
                    (to, taken) -> payments.add(pay(new Order(kind, payer, to, ""), Coin.valueOf(taken), taken)
                            .payment()));
            return payments;
        }

        /** Exchanges a holder's free coins for a new coin of an amount, which it returns, and the change. */
        Coin exchange(ClientId holder, long amount, List<Coin> taken) {
            Coin made = issue(amount);
            move(new Order(Kind.CHANGED, holder, holder, ""), amount, taken, List.of(made));
            return made;
        }

        void lock(Coin coin, EscrowId escrow) {
            ClientId holder = setEscrow(coin, Optional.of(escrow));
            after.put(holder, account(holder).without(List.of(coin)).plusEscrowed(coin.value()));
        }

        void unlock(Coin coin) {
            ClientId holder = setEscrow(coin, Optional.empty());
            after.put(holder, account(holder).with(List.of(coin)).plusEscrowed(-coin.value()));
        }

        private ClientId setEscrow(Coin coin, Optional<EscrowId> escrow) {
            Holding held = require(coin.id());
            checkState(held.escrow.isPresent() != escrow.isPresent(), "%s is locked or unlocked twice", coin);
            coins.put(coin.serial(), new Holding(held.holder, held.newest, escrow));
            return held.holder;
        }

        private Coin issue(long value) {
            return new Coin(nextSerial++, 0, value);
        }

        private Hop move(Order order, long amount, List<Coin> taken, List<Coin> paid) {
            List<Hop.Source> sources = new ArrayList<>();
            for (Coin coin : taken) {
                sources.add(coins.remove(coin.serial()).orElseThrow().newest);
            }
            if (!taken.isEmpty()) {
                after.put(order.from, account(order.from).without(taken));
            }
            long rest = Coin.valueOf(taken) - amount;
            Optional<Coin> change = rest > 0 ? Optional.of(issue(rest)) : Optional.empty();
            Payment payment = order.payment(hops.nextNumber(call), hops.now(call), amount);
            Digest salt = Digest.hasher().add(payment.number()).add(secret).digest();
            Hop hop = new Hop(payment, call.ordered().sequence(), sources, paid, change, salt, Optional.empty());
            Digest digest = hop.digest();
            paid.forEach(coin -> give(order.to, new Hop.Source(coin, payment.number(), digest)));
            change.ifPresent(coin -> give(order.from, new Hop.Source(coin, payment.number(), digest)));
            hops.append(hop, call);
            payment.accounts().forEach(key -> addLine(key, payment));
            return hop;
        }

        private void addLine(ClientId key, Payment payment) {
            Account account = statements.addLine(key, account(key), payment);
            after.put(key, account);
            long line = account.newest().line();
            call.publish(
                    Posted.subject(key),
                    payment.effectOn(key) < 0
                            ? new Sent(payment, line, account.total())
                            : new Received(payment, line, account.total()));
        }

        private void give(ClientId holder, Hop.Source newest) {
            coins.put(newest.coin().serial(), new Holding(holder, newest, Optional.empty()));
            after.put(holder, account(holder).with(List.of(newest.coin())));
        }

        private void finish() {
            Totals old = totals.get();
            long held = 0;
            long escrowed = 0;
            for (ClientId key : List.copyOf(after.keySet())) {
                Account earlier = before.getOrDefault(key, Account.EMPTY);
                mergeSmallCoins(key);
                Account later = account(key);
                accounts.put(key, later.pack());
                held += later.free() - earlier.free();
                escrowed += later.escrowed() - earlier.escrowed();
            }
            checkState(minted == held + escrowed + retired, "a request has created or lost money");
            totals.set(new Totals(
                    nextSerial - 1,
                    old.minted + minted,
                    old.held + held,
                    old.escrowed + escrowed,
                    old.retired + retired,
                    secret));
        }

        private void mergeSmallCoins(ClientId holder) {
            List<Coin> free = account(holder).coins();
            if (free.size() > Ledger.COINS_MAX) {
                List<Coin> smallest = free.subList(0, free.size() - COINS_AFTER_MERGE + 1);
                exchange(holder, Coin.valueOf(smallest), smallest);
            }
        }
    }

    /** Recomputes all accounts and totals from the coins, and reports each difference. */
    void audit(Consumer<String> findings) {
        Map<ClientId, Account> recounted = new TreeMap<>();
        coins.values().forEach(held -> {
            Account account = recounted.getOrDefault(held.holder, Account.EMPTY);
            recounted.put(
                    held.holder,
                    held.escrow.isPresent()
                            ? account.plusEscrowed(held.coin().value())
                            : account.with(List.of(held.coin())));
            hops.find(held.newest.payment())
                    .filter(hop -> !hop.digest().equals(held.newest.digest())
                            || !hop.receiverOf(held.coin().id()).equals(Optional.of(held.holder)))
                    .ifPresent(hop -> findings.accept(held + " does not follow from " + hop));
        });
        accounts.keys().forEach(key -> recounted.putIfAbsent(key, Account.EMPTY));
        recounted.forEach((key, expected) -> {
            Account stored = account(key);
            if (!stored.equals(expected.at(stored.newest())) || stored.coins().size() > Ledger.COINS_MAX) {
                findings.accept(key + " has " + stored + ", and its coins make up " + expected);
            }
        });
        long free = recounted.values().stream().mapToLong(Account::free).sum();
        long escrowed = recounted.values().stream().mapToLong(Account::escrowed).sum();
        if (free != supply().held() || escrowed != supply().escrowed() || !supply().isConserved()) {
            findings.accept("coins of " + free + " are free and " + escrowed + " in escrow, against " + supply());
        }
    }
}
