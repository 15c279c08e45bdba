package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.ChangeAsset;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MakeCoin;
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
    private static final List<String> FUNDED_ASSETS = List.of("EUR", "GO");

    private final Setting setting;
    private final LedgerSetup setup;
    private final LedgerModel model;
    private final RandomStream random;
    private final List<JointTransaction> transactions = new ArrayList<>();
    /** Coins that a key has held. A slip for one of them is often a double spend. */
    private final List<Map.Entry<ClientId, Coin>> named = new ArrayList<>();

    private final LedgerQueryGenerator queries;
    private final Configuration first;
    private final Burst burst;
    private final String burstAsset;
    private int burstLeft = 6;
    /** The asset of the request that is being made. */
    private String asset = Asset.FIRST;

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
        first = ConfigurationChain.of(setting.genesis()).newest();
        burst = random.pick(Burst.class);
        burstAsset = random.pick(List.of(Asset.FIRST, FUNDED_ASSETS.get(0)));
    }

    Request<?> next(int client) {
        ClientId me = setting.clients().get(client);
        asset = queries.anyAsset();
        if (burst != Burst.NONE && burstLeft > 0) {
            burstLeft--;
            return partOfBurst();
        } else if (oneIn(client == 0 ? 8 : 100)) {
            return ofAdministrator();
        } else if (model.assets.isIssuer(me, asset) ? oneIn(3) : oneIn(votes(me) ? 2 : 60)) {
            return ofIssuer();
        } else if (oneIn(model.assets.isIssuer(Cashier.ACCOUNT, asset) ? 6 : 50)) {
            return ofService(ofIssuer());
        } else if (setup.hasSmallStorage() && oneIn(6)) {
            return ofService(releaseOneUnit());
        }
        return switch (random.below(27)) {
            case 0, 1 -> payPromised(me);
            case 2, 3 -> ofService(byAmount(me));
            case 4, 5 -> ofTimer(deadline() - random.below(2) * setup.tickMicros() / 2, byAmount(me));
            case 6, 7, 8 -> byCoins(me);
            case 9 -> new OpenEscrow(anyKey(), amountOf(me), deadline()).in(asset);
            case 10, 11 -> ofService(hold(me));
            case 12, 13, 14 -> settle();
            case 15, 16 -> redeem(me);
            case 17, 18 -> transact(me);
            case 19 -> queryInTimer();
            case 20 ->
                oneIn(2) ? new MakeCoin(amountOf(me), Optional.of(asset)) : new Money.Burn(amountOf(me)).in(asset);
            case 21 -> oneIn(2) ? ofService(freeze()) : ofParty(me);
            case 22 -> ofService(debit());
            default -> query(me);
        };
    }

    /** Whether the key votes on the requests of the asset's issuer. */
    private boolean votes(ClientId key) {
        return model.assets.isIssuer(ClientId.AUTHORITY, asset) && first.isAuthorityKey(key);
    }

    private boolean oneIn(int count) {
        return random.below(count) == 0;
    }

    private <T> T recent(List<T> all) {
        return all.get(all.size() - 1 - random.below(Math.min(4, all.size())));
    }

    private ClientId anyClient() {
        return oneIn(5) ? LedgerSetup.CUSTOMER.id() : random.pick(setting.clients());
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
        return key.equals(LedgerSetup.CUSTOMER.id())
                ? LedgerSetup.CUSTOMER
                : setting.signers().get(setting.clients().indexOf(key));
    }

    private Digest group() {
        return oneIn(20) ? Digest.ZERO : setup.group();
    }

    private long amountOf(ClientId key) {
        return partOf(model.accounts.balance(new ModelAccount(key, asset)).value());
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

    /** The first requests. The administrator defines assets, funds all holders, and hands the assets to their issuers. */
    List<Request<?>> founding() {
        ClientId administrator = setup.configuration().mint();
        List<Request<?>> all = new ArrayList<>();
        setting.clients().forEach(client -> all.add(mint(client)));
        all.add(new MintAmount(100, LedgerSetup.CUSTOMER.id()));
        for (String name : FUNDED_ASSETS) {
            all.add(new DefineAsset(name, administrator, Optional.of(2), anyCap()));
            setting.clients().forEach(client -> all.add(new Mint(50, 2, client).in(name)));
            all.add(new MintAmount(100, LedgerSetup.CUSTOMER.id()).in(name));
            all.add(new Money.Grant(Cashier.TAG, oneIn(2)).in(name));
            all.add(new ChangeAsset(name, Optional.of(anyIssuer()), Optional.empty()));
        }
        return all;
    }

    private ClientId anyIssuer() {
        return random.pick(List.of(ClientId.AUTHORITY, Cashier.ACCOUNT, random.pick(setting.clients())));
    }

    private Optional<Long> anyCap() {
        return oneIn(2) ? Optional.empty() : Optional.of(random.pick(List.of(600L, 5_000L)));
    }

    private Request<?> ofAdministrator() {
        return switch (random.below(6)) {
            case 0 -> new DefineAsset(oneIn(2) ? "points" : FUNDED_ASSETS.get(0), oneIn(4) ? anyKey() : anyIssuer());
            case 1, 2 -> change(asset);
            default ->
                new RefundEscrows(
                        oneIn(8) ? Ledger.TAG : Cashier.TAG,
                        random.below(4),
                        oneIn(3) ? random.below(model.escrows.everOpened.size() + 1) : Long.MAX_VALUE);
        };
    }

    private ChangeAsset change(String name) {
        return new ChangeAsset(name, oneIn(3) ? Optional.empty() : Optional.of(anyIssuer()), anyCap());
    }

    /** An asset under the name of a party. Sometimes the sender is only its customer, or its rival. */
    private Request<?> ofParty(ClientId me) {
        String party = first.parties().get(me);
        String name = (party == null || oneIn(4) ? random.pick(LedgerGovernors.PARTIES) : party) + ":rice";
        return model.assets.defined.containsKey(name) ? change(name) : new DefineAsset(name, me);
    }

    private Request<?> ofIssuer() {
        if (!frozen().isEmpty() && oneIn(3)) {
            ClientId holder = random.pick(frozen());
            return new Money.PayFor(holder, pay(holder));
        }
        return switch (random.below(10)) {
            case 0 -> new Money.Grant(Cashier.TAG, !oneIn(4)).in(asset);
            case 1 ->
                new MintAmount(random.pick(List.of(0L, 777L, 5_000L, 1L << 40, Long.MAX_VALUE)), anyKey()).in(asset);
            case 2 ->
                new Mint(
                                1,
                                random.pick(List.of(0, 1, 2, Ledger.COINS_MAX + 1)),
                                anyKey(),
                                model.coins.nextSerial() - 1 + random.below(3))
                        .in(asset);
            case 3, 4, 5, 6 -> freeze();
            default -> mint(anyKey()).in(asset);
        };
    }

    private List<ClientId> frozen() {
        return model.accounts.freezers.keySet().stream()
                .filter(key -> key.asset().equals(asset))
                .map(ModelAccount::holder)
                .toList();
    }

    private Money.Freeze freeze() {
        return frozen().isEmpty() || oneIn(2)
                ? new Money.Freeze(anyKey(), !oneIn(8)).in(asset)
                : new Money.Freeze(random.pick(frozen()), oneIn(3)).in(asset);
    }

    /** Mostly a full account of equal coins, so that no single coin covers a payment. */
    private Mint mint(ClientId receiver) {
        int count = oneIn(3) ? 1 + random.below(Ledger.COINS_MAX) : Ledger.COINS_MAX;
        return setup.configuration()
                .proofOfWork()
                .mintCommand(
                        setup.group(),
                        model.accounts
                                .supply(requireNonNull(model.assets.defined.get(Asset.FIRST)))
                                .minted(),
                        random.pick(List.of(1L, 1L, 7L, 50L)),
                        count,
                        receiver);
    }

    private Money.Pay pay(ClientId payer) {
        return new Money.Pay(anyKey(), amountOf(payer), "bill " + random.below(100)).in(asset);
    }

    /** The ledger may pay with a coin that a slip promises. */
    private Money.Pay payPromised(ClientId payer) {
        Money.Pay pay = pay(payer);
        model.coins.free(new ModelAccount(payer, asset)).stream()
                .filter(coin -> coin.value() >= pay.amount())
                .limit(1)
                .forEach(coin -> named.add(Map.entry(payer, coin)));
        return pay;
    }

    private Money.Hold hold(ClientId payer) {
        return new Money.Hold(anyKey(), amountOf(payer), "order").in(asset);
    }

    private Request<?> byAmount(ClientId me) {
        return switch (random.below(7)) {
            case 0, 1 -> new Money.Payout(anyKey(), amountOf(Cashier.ACCOUNT), "prize").in(asset);
            case 2 -> new Money.Burn(amountOf(Cashier.ACCOUNT)).in(asset);
            case 3, 4 -> debit();
            default -> pay(me);
        };
    }

    /** Often of an account that is frozen, or whose holder may be revoked. */
    private Request<?> debit() {
        ClientId other = oneIn(2) ? LedgerSetup.CUSTOMER.id() : anyClient();
        ClientId payer = frozen().isEmpty() || oneIn(2) ? other : random.pick(frozen());
        return oneIn(2) ? new Money.PayFor(payer, pay(payer)) : new Money.HoldFor(payer, hold(payer));
    }

    /** Mostly a free coin of the holder. Otherwise it is locked, another key's or asset's, gone, unknown or at a wrong hop. */
    private Coin coinOf(ClientId holder) {
        List<Coin> free = model.coins.free(
                new ModelAccount(oneIn(8) ? anyClient() : holder, oneIn(5) ? queries.anyAsset() : asset));
        if (!model.escrows.lockedCoins.isEmpty() && oneIn(10)) {
            return random.pick(List.copyOf(model.escrows.lockedCoins.values()));
        } else if (free.isEmpty() || oneIn(10)) {
            return new Coin(Math.max(1, model.coins.nextSerial() + 8 - random.below(64)), random.below(2), 1);
        }
        return random.pick(free);
    }

    private Request<?> byCoins(ClientId me) {
        List<Coin> coins = oneIn(3)
                ? model.coins.free(new ModelAccount(me, asset))
                : Stream.generate(() -> coinOf(me)).limit(1L + random.below(2)).toList();
        coins.stream().limit(1).forEach(coin -> named.add(Map.entry(me, coin)));
        List<CoinId> ids = Lists.transform(coins, Coin::id);
        ClientId victim = anyKey();
        return switch (random.below(10)) {
            case 0 -> new Retire(ids);
            case 1, 2 -> ofService(new Money.PayCoins(victim, ids).in(asset));
            case 3 -> ofService(new Money.HoldCoins(victim, ids).in(asset));
            case 4 ->
                new Transfer(coins.stream().map(coin -> coin.to(madeUpKey())).toList());
            case 5 -> new Transfer(coins.stream().map(coin -> coin.to(anyKey())).toList());
            default -> new Transfer(Lists.transform(coins, coin -> coin.to(victim)));
        };
    }

    /** A prepaid meter, which goes on when the quota is full. */
    private Request<?> releaseOneUnit() {
        return model.escrows.open.entrySet().stream()
                .filter(each ->
                        each.getKey().issuer() == Cashier.TAG && each.getValue().left() > 0)
                .<Request<?>>map(each -> new Money.ReleasePart(each.getKey(), anyClient(), 1))
                .findFirst()
                .orElseGet(() -> new Money.Hold(anyClient(), 8).in(asset));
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
                        group(),
                        signer(promise.getKey()),
                        promise.getValue().to(oneIn(10) ? anyKey() : me),
                        deadline()))
                .in(assetOf(promise.getValue()));
    }

    /** Mostly the true asset. */
    private String assetOf(Coin coin) {
        return oneIn(8) ? asset : model.coins.state(coin.id()).asset().orElse(asset);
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
        asset = queries.anyAsset();
        Coin coin = coinOf(key);
        List<CoinPayment> payments = !oneIn(6) && used.add(coin.id())
                ? List.of(new CoinPayment(coin.to(anyKey()), coin.value() + (oneIn(10) ? 1 : 0), assetOf(coin)))
                : List.of();
        return new Part(key, "trade " + transactions.size(), deadline, payments);
    }

    /** The last client gets all entries, so that its own lists need a second page. */
    private Request<?> partOfBurst() {
        ClientId victim = setting.clients().getLast();
        Request<?> request = burst == Burst.HOLDS
                ? new Money.Hold(victim, random.below(2)).in(burstAsset)
                : new Money.Pay(victim, 1).in(burstAsset);
        return new Cashier.PassOnOften(NamedRequest.payloadOf(request), BURST_CALLS);
    }

    /** Between two timers, the model knows the statements, but not the coins. */
    private Request<?> queryInTimer() {
        ModelAccount account = new ModelAccount(anyKey(), asset);
        return ofTimer(
                deadline() - random.below(2) * setup.tickMicros() / 2,
                oneIn(2) ? queries.balanceAt(account) : queries.statement(account));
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
