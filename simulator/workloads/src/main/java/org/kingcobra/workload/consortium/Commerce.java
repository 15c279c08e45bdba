package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.PARTY_SHARES;

import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtRules;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.sim.random.RandomStream;

/**
 * The payments and trades of four parties. The clients of three, one of them hostile, send any command. The fourth party is a
 * bystander, which must be able to pay and to buy whatever the others have done.
 */
final class Commerce {
    static final Identity ARBITER = ServiceHarness.identity("arbiter");
    static final int KEYS_PER_PARTY = 4;

    /** A few dozen commands fill a quota of this capacity. */
    private static final long LEDGER_BYTES = 256 << 10;

    /** The hostile sellers undercut the only honest one in this type, and never answer. */
    private static final TypeId SHOP = new TypeId(4);

    private static final int HOSTILE_SELLERS = 3;
    private static final long SHOP_PRICE = 10;

    private final GroupUnderTest testedGroup;
    private final CommerceOracle oracle;
    private final CommerceClients merchants;
    private final RandomStream random;

    private final List<Identity> traders = new ArrayList<>();
    private final Identity bystander;
    private final Identity shop;
    private final LedgerFillingAttack fillingAttack;
    private final TradeGenerator sales;

    /** Permits and funds the keys, and opens the market. */
    Commerce(
            GroupUnderTest testedGroup,
            CommerceOracle oracle,
            String hostile,
            List<String> honest,
            RandomStream random) {
        this.testedGroup = testedGroup;
        this.oracle = oracle;

        this.random = random;
        merchants = new CommerceClients(testedGroup, oracle);
        oracle.balances.parties.put(ClientId.AUTHORITY, "the authority");
        bystander = permit(honest.get(0), testedGroup.newKey());
        permit(honest.get(0), ARBITER);
        shop = permit(honest.get(1), testedGroup.newKey());
        Stream.of(hostile, hostile, hostile, honest.get(1), honest.get(2), honest.get(2))
                .forEach(party -> traders.add(permit(party, testedGroup.newKey())));
        fillingAttack = new LedgerFillingAttack(merchants, testedGroup.newKey(), random);
        testedGroup.permit(hostile, fillingAttack.key()).orThrow();
        sales = new TradeGenerator(merchants, traders, random);
        open();
    }

    static List<Mount> mounts() {
        LedgerConfiguration money = LedgerConfiguration.defaults(ClientId.AUTHORITY, 1_000_000_000);
        return List.of(
                Services.mount(Ledger.TAG, Ledger.NAME, service -> {
                    service.capacity(LEDGER_BYTES);
                    return new LedgerService(money, service);
                }),
                MarketService.mount(ClientId.AUTHORITY),
                Court.mount(CourtRules.defaults(ClientId.AUTHORITY, List.of(ARBITER.id()))));
    }

    private Identity permit(String party, Identity key) {
        testedGroup.permit(party, key).orThrow();
        oracle.balances.parties.put(key.id(), party);
        return key;
    }

    private void open() {
        merchants.govern(new MintAmount(100_000_000, fillingAttack.key().id()));
        merchants.govern(new MintAmount(10_000, bystander.id()));
        for (int number = 1; number <= SHOP.number(); number++) {
            TypeId type = new TypeId(number);
            merchants.demand(shop, new DefineType(type, "goods", Optional.empty(), ModelSales.termsOf(type)));
        }
        for (Identity key : Iterables.concat(traders, List.of(shop))) {
            merchants.demand(bystander, new Money.Pay(key.id(), 200L + random.below(200)));
            merchants.demand(key, new Join("member", Optional.of(ModelBalances.LEAST_BOND + random.below(60))));
        }
        for (int i = 0; i <= HOSTILE_SELLERS; i++) {
            merchants.demand(
                    i == 0 ? shop : traders.get(i - 1),
                    new RegisterOffer(SHOP, "goods", SHOP_PRICE - i, ModelSales.HOUR_MICROS, Optional.empty()));
        }
        traders.forEach(sales::offer);
    }

    /** A few steps between two rounds of other business. */
    void round() {
        IntStream.range(0, 3).forEach(unused -> step());
        if (random.below(50) == 0) {
            hoard();
        }
    }

    void step() {
        testedGroup.partyKeys().forEach((party, key) -> oracle.balances.parties.put(key.id(), party));
        Identity trader = random.pick(traders);
        switch (random.below(40)) {
            case 0 -> merchants.govern(new MintAmount(1L + random.below(300), anyKey()));
            case 1, 2 -> merchants.send(trader, new Money.Pay(anyKey(), random.below(60)));
            case 3, 4 -> merchants.send(bystander, new Money.Pay(anyKey(), random.below(100)));
            case 5 -> collect(anyKey());
            case 6 -> revokeForAWhile(trader);
            case 7 -> changeCourtRule();
            default -> sales.step();
        }
    }

    /** Members, orders and cases that exist must keep their terms. */
    private void changeCourtRule() {
        switch (random.below(3)) {
            case 0 -> merchants.setCourtRule("bond", ModelBalances.LEAST_BOND / 2 * (1 + random.below(3)));
            case 1 -> merchants.setCourtRule("feePerSeat", 1L + random.below(2));
            default -> merchants.setCourtRule("responseSeconds", random.pick(List.of(1_800, 3_600, 7_200)));
        }
    }

    private ClientId anyKey() {
        return random.below(2) == 0
                ? random.pick(traders).id()
                : random.pick(oracle.balances.parties.keySet().stream()
                        .filter(key -> !key.equals(ClientId.AUTHORITY))
                        .toList());
    }

    private void revokeForAWhile(Identity client) {
        String party = oracle.balances.partyOf(client.id());
        if (testedGroup.partyKeys().containsKey(party)) {
            testedGroup.callAs(party, AuthorityCommands.revoke(client.id()));
            sales.step();
            collect(client.id());
            testedGroup.permit(party, client);
            merchants.send(bystander, new Money.Pay(client.id(), 150));
        }
    }

    /** Any party tries first, and then the one with the right. */
    private void collect(ClientId key) {
        merchants.send(random.pick(List.copyOf(testedGroup.partyKeys().values())), new Money.Collect(key));
        Identity heir = testedGroup.partyKeys().get(oracle.balances.partyOf(key));
        if (heir == null) {
            merchants.govern(new Money.Collect(key));
        } else {
            merchants.send(heir, new Money.Collect(key));
        }
    }

    /** The hostile party sends dust and fills its storage quota, and the bystander does business at once. */
    void hoard() {
        oracle.expectFullQuota(oracle.balances.partyOf(traders.get(0).id()));
        if (random.below(3) == 0) {
            fillingAttack.floodAccounts();
        }
        if (random.below(3) == 0) {
            fillingAttack.floodEscrows();
        }
        fillingAttack.sendDust(random.pick(List.of(bystander, shop)).id());
        serveBystander();
    }

    /**
     * Checks {@code party-shares}: the bystander gets new money, pays and buys from the honest seller after at most one
     * silent party.
     */
    void serveBystander() {
        Reply minted = merchants.govern(new MintAmount(8_888, bystander.id()));
        InvariantViolationException.unless(minted.isDone(), PARTY_SHARES, "the parties cannot mint: %s", minted);

        RequestId id =
                merchants.demand(bystander, new Buy(SHOP, SHOP_PRICE, "order")).request();
        if (!oracle.market.sale(id).seller().equals(shop.id())) {
            testedGroup.advance(ModelSales.HOUR_MICROS);
        }
        while (oracle.market.sale(id).dueMicros() <= oracle.market.nowMicros.get()) {
            testedGroup.advance(1_000); // Other timers may come first.
        }
        merchants.demand(bystander, new Money.Pay(shop.id(), 20L + 100L * random.below(80)));
        merchants.demand(shop, new Deliver(id, "goods"));
        merchants.demand(bystander, new AcceptGoods(id));
    }

    /** No money may be stuck with a rotated key or an expelled party. */
    void close() {
        for (ClientId key : List.copyOf(oracle.balances.parties.keySet())) {
            if (!key.equals(ClientId.AUTHORITY) && ModelBalances.isRevoked(key, testedGroup.state())) {
                collect(key);
            }
        }
        serveBystander();
        oracle.audit(testedGroup);
    }
}
