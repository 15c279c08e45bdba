package org.kingcobra.workload.ledger;

import com.google.common.collect.Lists;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.random.RandomStream;

/**
 * The requests of all clients, who know each other's coins. They fill accounts with dust, pay whole balances, and flood
 * their storage quota. Some requests are wrong on purpose, and others become stale before the group orders them.
 */
final class LedgerRequestGenerator {
    private static final int BURST_CALLS = 15;

    private final Setting setting;
    private final LedgerSetup setup;
    private final LedgerModel model;
    private final RandomStream random;
    private final List<JointTransaction> transactions = new ArrayList<>();
    /** Coins that a key has held. A slip for one of them is often a double spend. */
    private final List<Map.Entry<ClientId, Coin>> named = new ArrayList<>();

    private final LedgerQueryGenerator queries;
    private final Burst burst;
    private int burstLeft = 6;

    /** Makes more entries than a page has, and than one step of a timer refunds or removes. */
    private enum Burst {
        NONE,
        HOLDS,
        PAYMENTS
    }

    LedgerRequestGenerator(Setting setting, LedgerSetup setup, LedgerModel model) {
        this.setting = setting;
        this.setup = setup;
        this.model = model;
        random = LedgerSetup.random(setting, "requests");
        queries = new LedgerQueryGenerator(model, random);
        burst = random.pick(Burst.class);
    }

    Request<?> next(int client) {
        ClientId me = setting.clients().get(client);
        if (burst != Burst.NONE && burstLeft > 0) {
            burstLeft--;
            return partOfBurst(me);
        } else if (oneIn(client == 0 ? 4 : 100)) {
            return ofMint();
        }
        return switch (random.below(24)) {
            case 0, 1 -> pay(me);
            case 2, 3 -> ofService(byAmount(me));
            case 4, 5 -> ofTimer(deadline() - random.below(2) * setup.tickMicros() / 2, byAmount(me));
            case 6, 7, 8 -> byCoins(me);
            case 9 -> new OpenEscrow(oneIn(3) ? me : anyKey(), amountOf(me), deadline());
            case 10, 11 -> ofService(hold(me));
            case 12, 13, 14 -> settle();
            case 15, 16 -> redeem(me);
            case 17, 18 -> transact(me);
            case 19 -> queryInTimer();
            default -> query(me);
        };
    }

    private boolean oneIn(int count) {
        return random.below(count) == 0;
    }

    private <T> T recent(List<T> all) {
        return all.get(all.size() - 1 - random.below(Math.min(4, all.size())));
    }

    private ClientId anyClient() {
        return random.pick(setting.clients());
    }

    private ClientId anyKey() {
        return switch (random.below(12)) {
            case 0 -> madeUpKey();
            case 1, 2 -> Cashier.ACCOUNT;
            default -> anyClient();
        };
    }

    private ClientId madeUpKey() {
        return new ClientId(Digest.hasher().add(random.nextLong()).digest().bytes());
    }

    private Identity signer(ClientId key) {
        return setting.signers().get(setting.clients().indexOf(key));
    }

    private Digest group() {
        return oneIn(20) ? Digest.ZERO : setup.group();
    }

    private long amountOf(ClientId key) {
        return partOf(model.accounts.balance(key).value());
    }

    /** A whole balance takes every coin, and one cent less also requires change. */
    private long partOf(long whole) {
        return random.pick(List.of(0L, 1L, 2L, 3L, 8L, whole / 8, whole / 3, whole / 2, whole - 1, whole, whole + 1));
    }

    private long timeoutMicros() {
        return setup.tickMicros() * random.pick(List.of(0, 1, 1, 2, 2, 3, 4, 5, 8, 12, 31));
    }

    /** Often the exact time of a clock reading. */
    private long deadline() {
        return Math.max(
                1, setting.passedMicros().getAsLong() / setup.tickMicros() * setup.tickMicros() + timeoutMicros());
    }

    private Request<?> ofService(Request<?> request) {
        return oneIn(20) ? request : new Cashier.PassOn(NamedRequest.payloadOf(request));
    }

    /** The model sees no coins between two timers, so these requests name none. */
    private Request<?> ofTimer(long dueMicros, Request<?> request) {
        boolean isNewBusiness = request instanceof Money.Pay || request instanceof Money.HoldFor;
        return new Cashier.PassOnAt(
                Instant.EPOCH.plus(Math.max(0, dueMicros), ChronoUnit.MICROS),
                NamedRequest.payloadOf(request),
                isNewBusiness && oneIn(2));
    }

    private Request<?> ofMint() {
        return switch (random.below(10)) {
            case 0 -> new Money.Grant(Cashier.TAG, !oneIn(4));
            case 1 -> new MintAmount(random.pick(List.of(0L, 777L, 5_000L, 1L << 40, Long.MAX_VALUE)), anyKey());
            case 2 ->
                new Mint(
                        1,
                        random.pick(List.of(0, 1, 2, Ledger.COINS_MAX + 1)),
                        anyKey(),
                        model.coins.nextSerial() - 1 + random.below(3));
            case 3, 4 ->
                new RefundEscrows(
                        oneIn(8) ? Ledger.TAG : Cashier.TAG,
                        random.below(4),
                        oneIn(3) ? random.below(model.escrows.everOpened.size() + 1) : Long.MAX_VALUE);
            default -> mint(anyKey());
        };
    }

    /** Mostly a full account of equal coins, so that no single coin covers a payment. */
    Mint mint(ClientId receiver) {
        int count = oneIn(3) ? 1 + random.below(Ledger.COINS_MAX) : Ledger.COINS_MAX;
        return setup.configuration()
                .proofOfWork()
                .mintCommand(
                        setup.group(),
                        model.accounts.supply().minted(),
                        random.pick(List.of(1L, 1L, 7L, 50L)),
                        count,
                        receiver);
    }

    private Money.Pay pay(ClientId payer) {
        return new Money.Pay(anyKey(), amountOf(payer), "bill " + random.below(100));
    }

    private Money.Hold hold(ClientId payer) {
        return new Money.Hold(anyKey(), amountOf(payer), "order");
    }

    private Request<?> byAmount(ClientId me) {
        ClientId other = anyClient();
        return switch (random.below(7)) {
            case 0, 1 -> new Money.Payout(anyKey(), amountOf(Cashier.ACCOUNT), "prize");
            case 2 -> new Money.Burn(amountOf(Cashier.ACCOUNT));
            case 3 -> new Money.PayFor(other, pay(other));
            case 4 -> new Money.HoldFor(other, hold(other));
            default -> pay(me);
        };
    }

    /** Mostly a free coin of the holder. Otherwise it is locked, another key's, gone, unknown or at a wrong hop. */
    private Coin coinOf(ClientId holder) {
        List<Coin> free = model.coins.free(oneIn(8) ? anyClient() : holder);
        if (!model.escrows.lockedCoins.isEmpty() && oneIn(10)) {
            return random.pick(List.copyOf(model.escrows.lockedCoins.values()));
        } else if (free.isEmpty() || oneIn(10)) {
            return new Coin(Math.max(1, model.coins.nextSerial() + 8 - random.below(64)), random.below(2), 1);
        }
        return random.pick(free);
    }

    private Request<?> byCoins(ClientId me) {
        List<Coin> coins = oneIn(3)
                ? model.coins.free(me)
                : Stream.generate(() -> coinOf(me)).limit(1L + random.below(2)).toList();
        coins.stream().limit(1).forEach(coin -> named.add(Map.entry(me, coin)));
        List<CoinId> ids = Lists.transform(coins, Coin::id);
        ClientId victim = anyKey();
        return switch (random.below(10)) {
            case 0 -> new Retire(ids);
            case 1, 2 -> ofService(new Money.PayCoins(victim, ids));
            case 3 -> ofService(new Money.HoldCoins(victim, ids));
            case 4 ->
                new Transfer(coins.stream().map(coin -> coin.to(madeUpKey())).toList());
            case 5 -> new Transfer(coins.stream().map(coin -> coin.to(anyKey())).toList());
            default -> new Transfer(Lists.transform(coins, coin -> coin.to(victim)));
        };
    }

    private Request<?> settle() {
        EscrowId id = model.escrows.open.isEmpty() || oneIn(5)
                ? new EscrowId(Cashier.TAG, random.below(model.escrows.everOpened.size() + 3))
                : random.pick(List.copyOf(model.escrows.open.keySet()));
        ModelEscrows.Escrow escrow = model.escrows.open.get(id);
        Request<?> request = switch (random.below(3)) {
            case 0 -> new Money.Release(id);
            case 1 -> new Money.Refund(id);
            default -> new Money.ReleasePart(id, anyKey(), partOf(escrow == null ? 0 : escrow.left()));
        };
        if (escrow != null && oneIn(4)) {
            return ofTimer(
                    (id.issuer() == Ledger.TAG ? escrow.deadlineMicros() : deadline()) - random.below(2), request);
        }
        return id.issuer() == Ledger.TAG && !oneIn(4) ? request : ofService(request);
    }

    private Request<?> redeem(ClientId me) {
        if (!model.escrows.lockedCoins.isEmpty() && oneIn(3)) {
            Coin locked = random.pick(List.copyOf(model.escrows.lockedCoins.values()));
            named.add(Map.entry(model.coins.state(locked.id()).holder().orElse(me), locked));
        } else if (named.isEmpty() || oneIn(3)) {
            ClientId payer = anyClient();
            named.add(Map.entry(payer, coinOf(payer)));
        }
        Map.Entry<ClientId, Coin> promise = recent(named);
        return new Redeem(PaymentSlip.sign(
                group(), signer(promise.getKey()), promise.getValue().to(oneIn(10) ? anyKey() : me), deadline()));
    }

    private Request<?> transact(ClientId me) {
        if (!transactions.isEmpty() && oneIn(3)) {
            return oneIn(2) ? new Commit(recent(transactions)) : new OutcomeOf(recent(transactions));
        }
        Set<CoinId> used = new TreeSet<>();
        JointTransaction terms = JointTransaction.of(
                group(),
                Stream.of(me, anyClient())
                        .distinct()
                        .map(key -> part(key, used))
                        .toList());
        for (ClientId key : terms.signers()) {
            terms = oneIn(16) ? terms : terms.signUnchecked(signer(key));
        }
        transactions.add(terms);
        return oneIn(8) ? new OutcomeOf(terms) : new Commit(terms);
    }

    private Part part(ClientId key, Set<CoinId> used) {
        long deadline = deadline();
        Coin coin = coinOf(key);
        List<CoinPayment> payments = oneIn(2) && used.add(coin.id())
                ? List.of(new CoinPayment(coin.to(anyKey()), coin.value() + (oneIn(10) ? 1 : 0)))
                : List.of();
        return new Part(key, "trade " + transactions.size(), deadline, payments);
    }

    /** The last client gets all entries, so that its own lists need a second page. */
    private Request<?> partOfBurst(ClientId me) {
        ClientId victim = setting.clients().get(setting.clients().size() - 1);
        Request<?> request = burst == Burst.HOLDS ? new Money.Hold(victim, random.below(2)) : new Money.Pay(victim, 1);
        return new Cashier.PassOnOften(NamedRequest.payloadOf(request), BURST_CALLS);
    }

    /** Between two timers, the model knows the statements, but not the coins. */
    private Request<?> queryInTimer() {
        return ofTimer(
                deadline() - random.below(2) * setup.tickMicros() / 2,
                oneIn(2) ? queries.balanceAt(anyKey()) : queries.statement(anyKey()));
    }

    /** The audit reads directly, so most of these come through the service. */
    Request<?> query(ClientId me) {
        Query<?> query = random.pick(queries.all(oneIn(2) ? me : anyKey()));
        return switch (random.below(4)) {
            case 0 -> query;
            case 1 -> Cashier.Ask.of(query);
            default -> ofService(query);
        };
    }
}
