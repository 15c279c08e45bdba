package org.kingcobra.workload.ledger;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerQueries.AssetsOf;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.LedgerQueries.EscrowsOfAccount;
import org.kingcobra.mac.LedgerQueries.FreezesOf;
import org.kingcobra.mac.LedgerQueries.GrantsOf;
import org.kingcobra.mac.LedgerQueries.HeldByKey;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.ListAssets;
import org.kingcobra.mac.LedgerQueries.LookUpAsset;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.Side;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.sim.random.RandomStream;

/** Queries of every type. Half of the pages are the first, and the others start anywhere. */
record LedgerQueryGenerator(LedgerModel model, RandomStream random) {
    /** At least one query of each type. All that name an account, a coin or a payment concern the given account. */
    List<Query<?>> all(ClientId holder) {
        ModelAccount account = new ModelAccount(holder, anyAsset());
        String asset = account.asset();
        List<Long> payments = model.accounts.linesOf(account).stream()
                .map(line -> line.payment().number())
                .toList();
        long payment = anyOf(payments, number -> number).orElseGet(this::anyNumber);
        CoinId coin = anyOf(model.coins.free(account), Coin::id).orElseGet(this::anyCoin);
        Optional<EscrowId> escrow = cursor(model.escrows.everOpened, id -> id);
        Optional<String> after = random.below(2) == 0 ? Optional.empty() : Optional.of(anyAsset());
        // A lookup by number names the account's asset, any asset, or none.
        Optional<String> expected = List.of(Optional.of(asset), Optional.of(Asset.ANY), Optional.<String>empty())
                .get((int) (payment % 3));
        return List.of(
                new LookUpAsset(asset),
                new ListAssets(after),
                new AssetsOf(holder, after),
                new TotalSupply().in(asset),
                new BalancesOf(List.of(holder)).in(asset),
                new BalancesOf(List.of(holder, Cashier.ACCOUNT)).in(asset),
                new HoldingsOf(holder).in(asset),
                new HoldersOf(List.of(coin, random.below(2) == 0 ? coin : anyCoin()), expected),
                balanceAt(account),
                statement(account),
                new PaymentOf(random.below(4) == 0 ? anyNumber() : payment, expected),
                new RecentPayments(Optional.of(holder), paymentCursor()).in(asset),
                new RecentPayments(Optional.empty(), paymentCursor()).in(asset),
                new HopsAfter(paymentCursor()).in(asset),
                new TrailOf(coin, 0, expected),
                new TrailOf(anyOf(model.trails.coinsGivenBy(payment), Coin::id).orElse(coin), payment, expected),
                new EscrowsOf(
                                random.below(3) == 0 ? Ledger.TAG : Cashier.TAG,
                                escrow.map(EscrowId::number).orElse(0L))
                        .in(asset),
                new EscrowsOfAccount(holder, random.pick(Side.class), escrow).in(asset),
                new HeldByKey(ClientKey.of(holder)).in(asset),
                new FreezesOf(after.map(any -> ClientKey.of(holder)), Optional.of(asset)),
                new GrantsOf(after.map(any -> Cashier.TAG), Optional.of(asset)));
    }

    /** Often the first asset, and rarely one that nobody defines. */
    String anyAsset() {
        if (random.below(32) == 0) {
            return "unknown";
        }
        return random.below(4) == 0 ? Asset.FIRST : random.pick(List.copyOf(model.assets.defined.keySet()));
    }

    BalanceAt balanceAt(ModelAccount account) {
        return new BalanceAt(account.holder(), anyTime(account)).in(account.asset());
    }

    StatementOf statement(ModelAccount account) {
        return new StatementOf(
                        account.holder(),
                        paymentCursor(),
                        random.below(3) == 0 ? Optional.of(anyTime(account)) : Optional.empty(),
                        random.below(2) == 0 ? Optional.of(anyTime(account)) : Optional.empty())
                .in(account.asset());
    }

    /** The time of a payment, the present, or a time that is close to one of them. It may not have come. */
    private Instant anyTime(ModelAccount account) {
        List<StatementLine> lines = random.below(3) == 0 ? List.of() : model.accounts.linesOf(account);
        long tick = model.setup.tickMicros();
        return anyOf(lines, line -> line.payment().time())
                .orElse(model.now())
                .plus(random.pick(List.of(0L, 0L, 0L, 1L, -1L, tick)), ChronoUnit.MICROS);
    }

    private long anyNumber() {
        return 1L + random.below((int) model.trails.lastNumber() + 2);
    }

    private long paymentCursor() {
        return random.below(2) == 0 ? 0 : anyNumber();
    }

    private CoinId anyCoin() {
        return new CoinId(1L + random.below((int) model.coins.nextSerial() + 8));
    }

    private <T, R> Optional<R> cursor(List<T> all, Function<T, R> id) {
        return random.below(2) == 0 ? Optional.empty() : anyOf(all, id);
    }

    private <T, R> Optional<R> anyOf(List<T> all, Function<T, R> part) {
        return all.isEmpty() ? Optional.empty() : Optional.of(part.apply(random.pick(all)));
    }
}
