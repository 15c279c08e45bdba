package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;
import static org.kingcobra.sim.check.InvariantId.PARTY_SHARES;

import com.google.common.collect.Iterables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests.ReinstateClient;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.admin.ClientRequests.RevokeClient;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtRules;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerEvents;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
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

    /** A flood fills a party's share of this capacity. Honest business does not, because its payments leave with the retention. */
    private static final long LEDGER_BYTES = 1 << 20;

    private static final Duration RETENTION = Duration.ofDays(1);

    /** The hostile sellers undercut the only honest one in this type, and never answer. */
    private static final TypeId SHOP = new TypeId(4);

    private static final int HOSTILE_SELLERS = 3;
    private static final long SHOP_PRICE = 10;

    private final GroupUnderTest testedGroup;
    private final CommerceOracle oracle;
    private final CommerceClients merchants;
    private final RandomStream random;

    private final List<Identity> traders = new ArrayList<>();
    private final Map<String, Identity> firstPartyKeys = new TreeMap<>();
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
        fillingAttack = new LedgerFillingAttack(merchants, testedGroup.newKey());
        testedGroup.permit(hostile, List.of(fillingAttack.key()));
        sales = new TradeGenerator(merchants, traders, random);
        followParties();
        open();
    }

    static List<Mount> mounts() {
        LedgerConfiguration money = LedgerConfiguration.defaults(ClientId.AUTHORITY, 1_000_000_000)
                .withRetention(RETENTION)
                .withGrant(MarketService.TAG);
        return List.of(
                Services.mount(Ledger.TAG, Ledger.NAME, service -> {
                    service.capacity(LEDGER_BYTES);
                    return new LedgerService(money, service);
                }),
                MarketService.mount(ClientId.AUTHORITY),
                Court.mount(CourtRules.defaults(ClientId.AUTHORITY, List.of(ARBITER.id()))));
    }

    private Identity permit(String party, Identity key) {
        testedGroup.permit(party, List.of(key));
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
                    new RegisterOffer(SHOP, "goods", SHOP_PRICE - i, ModelSales.HOUR_MICROS, Optional.empty())
                            .withLossMax(Long.MAX_VALUE));
        }
        traders.forEach(sales::offer);
    }

    /** A few steps between two rounds of other business. */
    void round() {
        IntStream.range(0, 3).forEach(_ -> step());
        if (random.below(50) == 0) {
            hoard();
        }
    }

    /** A party's coins stay under its first key. */
    private void followParties() {
        testedGroup.partyKeys().forEach((party, key) -> {
            ClientId id = firstPartyKeys.computeIfAbsent(party, _ -> key).id();
            oracle.balances.parties.put(id, party);
            oracle.follow(id, key);
        });
    }

    void step() {
        followParties();
        Identity trader = random.pick(traders);
        switch (random.below(44)) {
            case 0 -> merchants.govern(new MintAmount(1L + random.below(300), oracle.keyOf(anyKey())));
            case 1, 2 -> merchants.send(trader, new Money.Pay(oracle.keyOf(anyKey()), random.below(60)));
            case 3, 4 -> merchants.send(bystander, new Money.Pay(anyKey(), random.below(100)));
            case 5 -> replaceKey(trader);
            case 6 -> revokeForAWhile(trader);
            case 7 -> changeCourtRule();
            case 8 -> merchants.send(anyParty(), new Money.Pay(anyKey(), random.below(30)));
            case 9 -> merchants.send(trader, new Money.Pay(unknownOrOwnKey(trader), 1));
            case 10, 11 -> readAccount(random.pick(List.of(trader, anyParty())), anyKey());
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

    private Identity anyParty() {
        return random.pick(List.copyOf(firstPartyKeys.values()));
    }

    private ClientId unknownOrOwnKey(Identity payer) {
        Identity current = oracle.keyOf(payer);
        return (current.equals(payer) || random.below(2) == 0 ? testedGroup.newKey() : current).id();
    }

    /** The client keeps its coins, offers, orders and cases, and its old key cannot spend. */
    private void replaceKey(Identity client) {
        Identity party = testedGroup.partyKeys().get(oracle.balances.partyOf(client.id()));
        if (party != null) {
            Identity old = oracle.keyOf(client);
            Identity next = testedGroup.newKey();
            ReplaceKey replace = oracle.announce(ReplaceKey.signedBy(next, testedGroup.groupId(), client.id()), next);
            boolean isOwn = random.below(2) == 0 && testedGroup.state().permits(old.id());
            testedGroup.send(isOwn ? old : party, List.of(RequestedOperation.of(replace)));
            Reply theft = testedGroup.call(old, RequestedOperation.of(new Money.Pay(shop.id(), 1)));
            InvariantViolationException.unless(
                    theft.is(CoreStatus.CLIENT_NOT_PERMITTED), CORRECT_REPLIES, "a replaced key gets %s", theft);
            readAccount(client, client.id());
            if (oracle.keyOf(client).equals(next)) {
                followPayments(next.id());
            }
        }
    }

    /** No event has a later key as its subject, so a follower of that key must not be left waiting. */
    private void followPayments(ClientId laterKey) {
        String topic = NamedRequest.topic(Received.class, LedgerEvents.Posted.subject(laterKey));
        ReadEvents read = new ReadEvents(ReadEvents.Start.OLDEST, ReadEvents.Position.START, List.of(topic));
        NamedRequest query = new NamedRequest(
                ReadEvents.nameFor(Ledger.NAME),
                RecordCodec.of(ReadEvents.class).encode(read));
        Reply reply = testedGroup.state().read(NamedRequest.TAG, query.encode());
        InvariantViolationException.unless(
                reply.is(CoreStatus.MALFORMED_COMMAND), CORRECT_REPLIES, "a follower of a later key gets %s", reply);
    }

    /** Only its holder and the holder's party see an account, and the holder's current key names the same account. */
    private void readAccount(Identity reader, ClientId holder) {
        ClientId key = oracle.keyOf(reader).id();
        if (testedGroup.state().permits(key)) {
            Reply reply = holdings(key, holder);
            Reply byKey = holdings(key, oracle.keyOf(holder));
            InvariantViolationException.unless(
                    byKey.equals(reply), CORRECT_REPLIES, "the current key of %s names another account", holder);
            boolean may =
                    reader.id().equals(holder) || reader.equals(firstPartyKeys.get(oracle.balances.partyOf(holder)));
            InvariantViolationException.unless(
                    may ? reply.isDone() : reply.is(CoreStatus.NOT_A_READER),
                    CORRECT_REPLIES,
                    "%s gets %s for the account of %s",
                    reader.id(),
                    reply.statusName(),
                    holder);
        }
    }

    private Reply holdings(ClientId reader, ClientId holder) {
        return testedGroup.state().read(reader, NamedRequest.TAG, NamedRequest.payloadOf(new HoldingsOf(holder)));
    }

    private void revokeForAWhile(Identity client) {
        String party = oracle.balances.partyOf(client.id());
        if (testedGroup.partyKeys().containsKey(party)) {
            testedGroup.callAs(party, new RevokeClient(client.id()));
            sales.step();
            testedGroup.callAs(party, new ReinstateClient(client.id()));
            merchants.send(bystander, new Money.Pay(client.id(), 150));
        }
    }

    /** The hostile party sends dust and fills its storage quota, and the bystander does business at once. */
    void hoard() {
        oracle.expectFullQuota(oracle.balances.partyOf(traders.get(0).id()));
        fillingAttack.sendDust(random.pick(List.of(bystander, shop)).id());
        if (random.below(3) == 0) {
            fillingAttack.floodAccounts();
        }
        if (random.below(3) == 0) {
            fillingAttack.floodEscrows();
        }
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

    void close() {
        serveBystander();
        oracle.audit(testedGroup);
    }
}
