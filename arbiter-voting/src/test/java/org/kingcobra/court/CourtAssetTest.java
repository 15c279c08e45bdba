package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.assertRefused;
import static org.kingcobra.court.CourtFixture.identity;
import static org.kingcobra.court.CourtFixture.key;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.admin.ClientRequests.RevokeClient;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.DecideCase;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.Leave;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.CourtCommands.LookUpRules;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.ListOffers;
import org.kingcobra.market.MarketCommands.LookUpTrade;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessageId;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.market.TypeTerms;

/** A market and a court in euros, beside the first asset, with frozen and revoked accounts. */
class CourtAssetTest {
    private static final String EUR = "EUR";
    private static final CourtRules RULES =
            CourtRules.defaults(ClientId.AUTHORITY, List.of()).withAsset(EUR);
    private static final LedgerConfiguration MONEY = LedgerConfiguration.defaults(ClientId.AUTHORITY, 1_000_000);
    private static final ClientId TREASURY = Money.account(Court.TAG);
    private static final Buy ORDER = new Buy(GOODS, 20, "goods");

    enum Block {
        FROZEN,
        REVOKED
    }

    /** Locks 100 of rice for the accused, and disputes that escrow. */
    record Complain(ClientId accused) implements Command<Long> {}

    private static final class Freight {
        Freight(Definition service) {
            Disputes<EscrowId> claims = Disputes.declare(
                    service,
                    "late",
                    EscrowId.class,
                    (escrow, verdict, call) -> {},
                    (escrow, split, call) -> split.pay(call, escrow));
            service.command(Complain.class, (complaint, call) -> {
                EscrowId escrow = call.call(new Money.Hold(complaint.accused, 100).in("rice"))
                        .escrow();
                return claims.about(escrow).open(call, escrow, complaint.accused, "Was it late?", "");
            });
        }
    }

    private final ServiceHarness group = start(Court.withMarket(RULES, MONEY));
    private final Client bank = group.client("bank");
    private final Client buyer = client("buyer", 100);
    private final Client seller = seller("seller", 10);

    CourtAssetTest() {
        bank.call(new Money.Grant(MarketService.TAG, true).in(EUR));
    }

    private static ServiceHarness start(Mount... mounts) {
        ServiceHarness group = ServiceHarness.ofParties(
                List.of("acme", "bolt", "cedar", "delta"),
                3,
                Stream.concat(Stream.of(mounts), Stream.of(Services.mount("freight", Freight::new)))
                        .toArray(Mount[]::new));
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        new GroupAuthority(group.client("acme")).permit(identity("bank"));
        group.govern(new DefineAsset(EUR, key("bank"))).orThrow();
        group.govern(new DefineAsset("rice", key("bank"))).orThrow();
        group.client("bank")
                .call(new DefineType(
                        GOODS,
                        "goods",
                        Optional.empty(),
                        TypeTerms.NONE.withDisputeWindowMicros(MarketLimits.HOUR_MICROS)));
        return group;
    }

    /** Each client also has 1,000 of the first asset, which nothing may touch. */
    private Client client(String name, long euros) {
        new GroupAuthority(group.client("bolt")).permit(identity(name));
        group.govern(new MintAmount(1_000, key(name))).orThrow();
        bank.call(new MintAmount(euros, key(name)).in(EUR));
        return group.client(name);
    }

    /** It has 100 euros beside its bond. */
    private Client seller(String name, long price) {
        Client member = client(name, 200);
        member.call(new Join(name));
        member.call(new RegisterOffer(GOODS, "goods", price, MarketLimits.HOUR_MICROS, Optional.empty())
                .withLossMax(Long.MAX_VALUE));
        return member;
    }

    private LedgerService ledger() {
        return group.service(LedgerService.class);
    }

    private List<Long> balances(String asset, Client... clients) {
        return Stream.of(clients)
                .map(client -> ledger().balance(client.id(), asset).value())
                .toList();
    }

    private RequestId delivered() {
        RequestId request = buyer.call(ORDER).request();
        seller.call(new Deliver(request, "junk"));
        return request;
    }

    private void freeze(ClientId account, boolean isFrozen) {
        bank.call(new Money.Freeze(account, isFrozen).in(EUR));
    }

    private void block(Block block, Client client) {
        if (block == Block.FROZEN) {
            freeze(client.id(), true);
        } else {
            group.client("bolt").call(new RevokeClient(client.id()));
        }
    }

    private void pass(Duration time) {
        group.advance(time);
        group.advance(Duration.ofSeconds(1));
    }

    @AfterEach
    void theBooksAreRightAndTheFirstAssetHasNotMoved() {
        assertEquals(
                group.service(CourtService.class).liabilities(),
                ledger().balance(TREASURY, EUR).value());
        assertEquals(List.of(), ledger().audit());
        assertEquals(
                List.of(0L, 0L, 0L),
                List.of(
                        ledger().balance(TREASURY),
                        ledger().supply().escrowed(),
                        ledger().supply().retired()));
    }

    @Test
    void pricesBondsFeesAndWarrantiesAreInTheNamedAsset() {
        assertEquals(EUR, buyer.call(new LookUpRules()).asset());
        assertEquals(EUR, buyer.call(new ListOffers(GOODS, Optional.empty())).asset());
        delivered();
        pass(Duration.ofHours(1));
        assertEquals(List.of(90L, 110L), balances(EUR, buyer, seller));

        long number = buyer.call(new Dispute(delivered()));
        MoneyTrail trail = buyer.call(new LookUpCase(number)).matter().money().orElseThrow();
        assertEquals(
                List.of(EUR, EUR),
                List.of(
                        trail.disputed().orElseThrow().asset(),
                        trail.origin().orElseThrow().asset()));
        seller.call(new Concede(number));
        seller.call(new Leave());
        pass(CourtRules.NOTICE);
        long burnt = ledger().supply(EUR).retired();
        assertTrue(burnt > 0);
        assertEquals(List.of(90L, 210 - burnt), balances(EUR, buyer, seller));
        assertEquals(List.of(1_000L, 1_000L), balances(Asset.FIRST, buyer, seller));
    }

    @Test
    void coinsOfAnotherAssetPayNoPriceOrBondAndCoverNoWarranty() {
        CoinId coin = group.govern(new MintAmount(10, buyer.id())).orThrow().first();
        MessageId id = new MessageId(0, group.agreedTimeMicros() / 1_000, 1);
        assertRefused(
                MarketStatus.PAYMENT_NOT_HELD,
                buyer,
                new PurchaseOrder(
                        id, GOODS, Optional.empty(), 10, List.of(coin), 0, ByteString.EMPTY, Optional.empty()));
        Client poor = client("poor", 1);
        assertRefused(LedgerStatus.INSUFFICIENT_FUNDS, poor, ORDER);
        assertRefused(LedgerStatus.INSUFFICIENT_FUNDS, poor, new Join("poor"));
        seller.call(new Money.Pay(poor.id(), 100).in(EUR));
        assertRefused(MarketStatus.WARRANTY_NOT_COVERED, buyer, ORDER);
    }

    private Standing afterDoubleSpendIn(String asset) {
        CoinId coin = bank.call(new MintAmount(5, seller.id()).in(asset)).first();
        seller.call(new Transfer(List.of(new Spend(coin, 0, bank.id()))));
        PaymentSlip slip =
                PaymentSlip.sign(seller.groupId(), identity("seller"), new Spend(coin, 0, buyer.id()), Long.MAX_VALUE);
        assertFalse(buyer.call(new Redeem(slip).in(asset)).isPaid());
        return seller.call(new LookUpMember(seller.id())).standing();
    }

    @Test
    void onlyADoubleSpendInTheCourtsAssetConvicts() {
        assertEquals(Standing.GOOD, afterDoubleSpendIn("rice"));
        assertEquals(Standing.SUSPENDED, afterDoubleSpendIn(EUR));
    }

    @Test
    void aServicesDisputeShowsAndSplitsItsOwnAssetAndCostsTheCourts() {
        bank.call(new MintAmount(100, buyer.id()).in("rice"));
        long number = buyer.call(new Complain(seller.id()));
        MoneyTrail trail = buyer.call(new LookUpCase(number)).matter().money().orElseThrow();
        assertEquals("rice", trail.disputed().orElseThrow().asset());
        assertEquals(List.of(95L, 100L), balances(EUR, buyer, seller));

        group.govern(new DecideCase(number, 30, "both are at fault")).orThrow();
        pass(Duration.ofSeconds(1));
        assertEquals(List.of(30L, 70L), balances("rice", buyer, seller));
    }

    @Test
    void aMarketWithoutItsGrantRefusesTheOrder() {
        bank.call(new Money.Grant(MarketService.TAG, false).in(EUR));
        assertRefused(LedgerStatus.NOT_GRANTED, buyer, ORDER);
    }

    @Test
    void theHelperGrantsTheFirstAssetAndTheTagAloneDoesNot() {
        CourtRules rules = RULES.withAsset(Asset.FIRST);
        assertRefused(
                MarketStatus.NOT_OFFERED, start(Court.withMarket(rules, MONEY)).client("bank"), ORDER);
        ServiceHarness plain = start(Ledger.mount(MONEY), MarketService.mount(ClientId.AUTHORITY), Court.mount(rules));
        assertRefused(LedgerStatus.NOT_GRANTED, plain.client("bank"), ORDER);
    }

    @Test
    void differentOrUnknownAssetsRefuseOrdersAndMembers() {
        Client mixed = start(
                        Ledger.mount(MONEY.withGrant(MarketService.TAG)),
                        MarketService.mount(ClientId.AUTHORITY),
                        Court.mount(RULES))
                .client("bank");
        Client unknown = start(Court.withMarket(RULES.withAsset("USD").withBond(0), MONEY))
                .client("bank");
        for (Command<?> first : List.of(ORDER, new Join("bank"))) {
            assertRefused(LedgerStatus.ASSETS_DIFFER, mixed, first);
            assertRefused(LedgerStatus.ASSET_UNKNOWN, unknown, first);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aBlockedSellerGetsNoOrderThatItCannotAnswer(Block block) {
        Client dearer = seller("dearer", 20);
        block(block, seller);
        assertEquals(dearer.id(), buyer.call(ORDER).seller());
    }

    @ParameterizedTest
    @EnumSource
    void aBlockedBuyerPaysForEarlierGoodsAndItsOpenOrderEnds(Block block) {
        seller("dearer", 20);
        delivered();
        RequestId open = buyer.call(ORDER).request();
        block(block, buyer);
        pass(Duration.ofHours(1));
        assertEquals(
                RequestState.EXPIRED,
                group.client("bolt").call(new LookUpTrade(open)).state());
        assertEquals(List.of(90L, 110L), balances(EUR, buyer, seller));
    }

    @ParameterizedTest
    @EnumSource
    void aBlockedSellerStillLosesItsWarranty(Block block) {
        long number = buyer.call(new Dispute(delivered()));
        block(block, seller);
        group.govern(new DecideCase(number, 100, "junk")).orThrow();
        pass(Duration.ofSeconds(1));
        assertEquals(List.of(100L, 100 - ledger().supply(EUR).retired()), balances(EUR, buyer, seller));
        assertTrue(ledger().supply(EUR).retired() > 0);
        assertEquals(0, ledger().supply(EUR).escrowed());
    }

    @Test
    void frozenLitigantsSettleFromEscrowsAndMoveNoFreeMoney() {
        RequestId request = delivered();
        freeze(buyer.id(), true);
        assertRefused(LedgerStatus.ACCOUNT_FROZEN, buyer, ORDER);
        freeze(seller.id(), true);
        assertRefused(LedgerStatus.ACCOUNT_FROZEN, seller, new Join("seller", Optional.of(101L)));
        group.govern(new DecideCase(buyer.call(new Dispute(request)), 0, "good goods"))
                .orThrow();
        pass(Duration.ofSeconds(1));
        assertEquals(List.of(85L, 110L), balances(EUR, buyer, seller));
    }

    @Test
    void aFrozenOrEmptiedTreasuryDelaysOnlyItsOwnPayouts() {
        freeze(TREASURY, true);
        seller.call(new Concede(buyer.call(new Dispute(delivered()))));
        delivered();
        pass(Duration.ofHours(1));
        assertEquals(List.of(85L), balances(EUR, buyer));
        assertEquals(0, ledger().supply(EUR).escrowed());

        long held = ledger().balance(TREASURY, EUR).value();
        bank.call(new Money.PayFor(TREASURY, new Money.Pay(bank.id(), held).in(EUR)));
        freeze(TREASURY, false);
        pass(Duration.ofHours(2));
        bank.call(new Money.Pay(TREASURY, held).in(EUR));
        pass(Duration.ofHours(2));
        assertEquals(List.of(90L), balances(EUR, buyer));
    }
}
