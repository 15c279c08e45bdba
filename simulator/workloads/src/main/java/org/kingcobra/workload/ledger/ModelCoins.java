package org.kingcobra.workload.ledger;

import static org.kingcobra.sim.check.InvariantId.NO_DOUBLE_SPEND;
import static org.kingcobra.workload.ledger.LedgerStep.check;
import static org.kingcobra.workload.ledger.LedgerStep.expect;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.CoinState;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Payment.Kind;
import org.kingcobra.mac.Spend;
import org.kingcobra.workload.consortium.InvariantViolationException;

/**
 * The coins behind the balances. The ledger may choose which coins to pay, split and merge. So this class reads them after
 * each operation, and checks what must hold for every choice.
 */
final class ModelCoins {
    private static final int COINS_PER_QUERY = 128;

    final Map<CoinId, CoinState> living = new TreeMap<>();
    /** The numbers of the payments whose coins the payer itself has named. */
    final Set<Long> namedByPayer = new TreeSet<>();

    private final ModelAccounts accounts;
    /** The expected states of the coins that the current operation names. */
    private final Map<CoinId, CoinState> promised = new TreeMap<>();

    private long lastSerial;

    ModelCoins(ModelAccounts accounts) {
        this.accounts = accounts;
    }

    long nextSerial() {
        return lastSerial + 1;
    }

    /** An account's free coins, ascending by value. */
    List<Coin> free(ModelAccount key) {
        return living.entrySet().stream()
                .filter(coin -> coin.getValue().condition() == CoinCondition.FREE
                        && accountOf(coin.getValue()).equals(key))
                .map(coin -> new Coin(
                        coin.getKey().serial(),
                        coin.getValue().hop(),
                        coin.getValue().denomination()))
                .sorted(Comparator.comparingLong(Coin::value))
                .toList();
    }

    CoinState state(CoinId id) {
        return living.getOrDefault(id, new CoinState(Optional.empty(), 0, 0, CoinCondition.REAPED, Optional.empty()));
    }

    private static ModelAccount accountOf(CoinState coin) {
        return new ModelAccount(coin.holder().orElseThrow(), coin.asset().orElseThrow());
    }

    Optional<ModelAccount> accountOf(CoinId id) {
        return Optional.ofNullable(living.get(id)).map(coin -> accountOf(coin));
    }

    List<Coin> holdings(HoldingsOf query, LedgerStep step) {
        return free(step.requireVisible(step.account(query.holder(), query)));
    }

    List<CoinState> holders(HoldersOf query, LedgerStep step) {
        for (CoinId id : query.coins()) {
            step.require(id.serial() <= lastSerial, LedgerStatus.COIN_UNKNOWN);
            accountOf(id).map(step::requireVisible).ifPresent(account -> step.requireSelected(query, account.asset()));
        }
        return query.coins().stream().map(this::state).toList();
    }

    void requireLiving(CoinId id, LedgerStep step) {
        step.require(
                living.containsKey(id),
                id.serial() > lastSerial ? LedgerStatus.COIN_UNKNOWN : LedgerStatus.COIN_RETIRED);
    }

    void requireHeld(ClientId holder, CoinId id, LedgerStep step) {
        requireLiving(id, step);
        step.require(state(id).holder().orElse(holder).equals(holder), LedgerStatus.NOT_THE_OWNER);
    }

    /** Returns the value of the coins, which must all be of the account's asset. */
    long requireFree(ModelAccount account, List<CoinId> ids, LedgerStep step) {
        ids.forEach(id -> step.require(
                state(id).asset().orElse(account.asset()).equals(account.asset()), LedgerStatus.ASSETS_DIFFER));
        return requireOwnAndFree(account.holder(), ids, step);
    }

    long requireOwnAndFree(ClientId holder, List<CoinId> ids, LedgerStep step) {
        step.require(!ids.isEmpty() && ids.size() <= Ledger.COINS_MAX, LedgerStatus.COIN_COUNT_OUT_OF_RANGE);
        step.require(new TreeSet<>(ids).size() == ids.size(), LedgerStatus.COIN_NAMED_TWICE);
        for (CoinId id : ids) {
            requireHeld(holder, id, step);
            step.require(state(id).condition() != CoinCondition.IN_ESCROW, LedgerStatus.COIN_IN_ESCROW);
        }
        return ids.stream().mapToLong(id -> state(id).denomination()).sum();
    }

    void requireCurrent(Spend spend, LedgerStep step) {
        step.requirePayee(spend.receiver());
        step.require(!hasMovedOn(spend), LedgerStatus.HOP_GONE_BY);
        step.require(
                !living.containsKey(spend.coin())
                        || spend.hop() <= state(spend.coin()).hop(),
                LedgerStatus.HOP_NOT_REACHED);
    }

    boolean hasMovedOn(Spend spend) {
        return living.containsKey(spend.coin())
                ? state(spend.coin()).hop() > spend.hop()
                : spend.coin().serial() <= lastSerial;
    }

    /** Applies the rules for blocked accounts to the net effect of all coins that one request moves. */
    void requireUnblocked(List<Spend> spends, LedgerStep step) {
        Map<ModelAccount, Long> falls = new TreeMap<>();
        for (Spend spend : spends) {
            long value = state(spend.coin()).denomination();
            accountOf(spend.coin()).ifPresent(from -> {
                falls.merge(from, value, Long::sum);
                falls.merge(from.of(spend.receiver()), -value, Long::sum);
            });
        }
        falls.forEach((key, fall) -> accounts.requireUnblocked(key, fall, Optional.empty(), step));
    }

    /** Books one payment for each receiver and asset of named coins. */
    List<Payment> transfer(Kind kind, ClientId payer, List<Spend> spends, LedgerStep step) {
        step.accept();
        Map<ModelAccount, Long> amounts = new LinkedHashMap<>();
        for (Spend spend : spends) {
            long value = state(spend.coin()).denomination();
            ModelAccount receiver = accountOf(spend.coin()).orElseThrow().of(spend.receiver());
            amounts.merge(receiver, value, Long::sum);
            promise(new Coin(spend.coin().serial(), spend.hop() + 1, value), receiver);
        }
        List<Payment> payments = new ArrayList<>();
        amounts.forEach((to, amount) ->
                payments.add(accounts.pay(kind, to.of(payer), new Money.Pay(to.holder(), amount), step)));
        if (kind == Kind.SENT) {
            payments.forEach(payment -> namedByPayer.add(payment.number()));
        }
        return payments;
    }

    void promise(Coin coin, ModelAccount receiver) {
        promised.put(
                coin.id(),
                new CoinState(
                        Optional.of(receiver.holder()),
                        coin.hop(),
                        coin.value(),
                        CoinCondition.FREE,
                        Optional.of(receiver.asset())));
    }

    void follow(LedgerView ledger) {
        List<CoinId> ids = new ArrayList<>(living.keySet());
        while (ledger.ask(new HoldersOf(List.of(new CoinId(nextSerial()))).in(Asset.ANY))
                .isDone()) {
            ids.add(new CoinId(++lastSerial));
        }
        Map<CoinId, CoinState> next = new TreeMap<>();
        for (List<CoinId> some : Lists.partition(ids, COINS_PER_QUERY)) {
            Iterator<CoinState> states =
                    ledger.read(new HoldersOf(some).in(Asset.ANY)).iterator();
            some.forEach(id -> next.put(id, states.next()));
        }
        next.forEach((id, now) -> InvariantViolationException.unless(
                mayBecome(id, now), NO_DOUBLE_SPEND, "%s has gone from %s to %s", id, state(id), now));
        promised.clear();
        living.putAll(next);
        living.values().removeIf(coin -> coin.condition() == CoinCondition.REAPED);
        compareBalances(ledger);
    }

    private boolean mayBecome(CoinId id, CoinState now) {
        boolean isReaped = now.condition() == CoinCondition.REAPED;
        CoinState promise = promised.get(id);
        CoinState old = living.get(id);
        if (promise != null) {
            return isReaped ? mayMerge(accountOf(promise)) : now.equals(promise);
        } else if (old == null || old.equals(now)) {
            return isReaped || now.denomination() > 0;
        }
        long leastHop = old.hop() + (now.holder().equals(old.holder()) ? 0 : 1);
        return accounts.touched.contains(accountOf(old))
                && (isReaped
                        || (now.asset().equals(old.asset())
                                && now.denomination() == old.denomination()
                                && now.hop() >= leastHop));
    }

    private boolean mayMerge(ModelAccount receiver) {
        return free(receiver).size() + promised.size() > Ledger.COINS_MAX;
    }

    private void compareBalances(LedgerView ledger) {
        Map<ModelAccount, Balance> sums =
                new TreeMap<>(Maps.transformValues(accounts.balances, any -> new Balance(0, 0)));
        living.values()
                .forEach(coin -> sums.merge(
                        accountOf(coin),
                        coin.condition() == CoinCondition.FREE
                                ? new Balance(coin.denomination(), 0)
                                : new Balance(0, coin.denomination()),
                        (one, other) -> new Balance(one.value() + other.value(), one.escrowed() + other.escrowed())));
        sums.forEach((key, sum) -> check(
                sum.equals(accounts.balances.get(key)),
                "the coins of %s should make up %s instead of %s",
                key,
                accounts.balance(key),
                sum));
        for (ModelAccount key : accounts.touched) {
            List<Coin> held = ledger.read(new HoldingsOf(key.holder()).in(key.asset()));
            expect("the holdings", free(key), held);
            expect(
                    "the balance",
                    List.of(accounts.balance(key)),
                    ledger.read(new BalancesOf(List.of(key.holder())).in(key.asset())));
            check(
                    held.size() <= Ledger.COINS_MAX,
                    "%s has %s coins, so others choose the cost of its payments",
                    key,
                    held.size());
        }
    }
}
