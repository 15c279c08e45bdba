package org.kingcobra.console;

import static org.kingcobra.console.ConsolePageTest.assertHas;
import static org.kingcobra.console.ConsolePageTest.assertLacks;
import static org.kingcobra.console.ConsolePageTest.between;

import com.google.common.collect.Maps;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/** A clerk of the party acme looks up its customers. The market and the court use acme's euros. */
class ClerkPagesTest {
    private static final String EUR = "acme:EUR";
    private static final TypeId GOODS = new TypeId(1);

    private final ClientId issuer = ServiceHarness.identity("acme").id();
    private final ServiceHarness group = ServiceHarness.ofParties(
            List.of("acme", "bolt"),
            2,
            Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 100)),
            MarketService.mount(issuer, EUR),
            Court.mount(CourtRules.defaults(issuer, List.of()).withAsset(EUR)));
    private final Client acme = group.client("acme");
    private final Client erin = group.client("erin");
    private final Client frank = group.client("frank");

    @BeforeEach
    void start() {
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        acme.call(new DefineAsset(new Asset(EUR, issuer, 2, 1_000_000)));
        for (String name : List.of("erin", "frank")) {
            new GroupAuthority(acme).permit(ServiceHarness.identity(name));
        }
        acme.call(new MintAmount(123_511, erin.id()).in(EUR));
    }

    private String open(String address) {
        QueryStringDecoder parts = new QueryStringDecoder(address);
        ConsoleSnapshot snapshot =
                ConsoleSnapshot.read(acme, Map.of(), Instant.EPOCH).withParties(PartyState.read(acme, _ -> ""));
        ConsoleSite site = new ConsoleSite(acme, snapshot, GroupActivity.NONE, Optional.empty());
        return between(
                site.page(parts.rawPath(), Maps.transformValues(parts.parameters(), List::getFirst))
                        .html(),
                "main",
                "legend");
    }

    private String open(Client customer) {
        return open(KeyNames.path(customer.id()));
    }

    @Test
    void aCustomersPageOpensOnWhatSheHoldsAndNotOnARivalsJunk() {
        Client bolt = group.client("bolt");
        bolt.call(new DefineAsset(new Asset("bolt:junk", bolt.id(), 0, 100)));
        bolt.call(new MintAmount(7, erin.id()).in("bolt:junk"));
        erin.call(new Money.Pay(frank.id(), 500, "rent").in(EUR));
        erin.call(new Money.Pay(frank.id(), 11).in(EUR));

        assertHas(
                open(erin), "<b>1,230.00 acme:EUR</b><small>balance", "−5.00 acme:EUR<small>balance 1,230.11 acme:EUR");
        assertHas(open("/"), "0.11 acme:EUR", "<b><bdi>acme</bdi></b>");
        assertHas(open("/search?q=eur"), "/asset?name=acme%3AEUR");
    }

    @Test
    void aRevokedOrFrozenCustomerIsCalledSo() {
        assertLacks(open(erin), "revoked", "frozen", "nothing on record");
        acme.call(new Money.Freeze(erin.id(), true).in(EUR));
        assertHas(open(erin), "Its account in acme:EUR is frozen.", "They are frozen.");
        new GroupAuthority(acme).revoke(frank.id());
        assertHas(open(frank), "This client is revoked");
    }

    @Test
    void aMistypedKeyIsNoAccount() {
        String hex = erin.id().toHex();
        String page = open("/search?q=" + hex.substring(0, 63) + (hex.endsWith("0") ? "1" : "0"));
        assertHas(page, "The group does not know this key");
        assertLacks(page, "balance");
    }

    @Test
    void aLaterKeyOpensTheCustomersStatement() {
        Identity phone = ServiceHarness.identity("phone");
        erin.call(ClientRequests.ReplaceKey.signedBy(phone, acme.groupId(), erin.id()));
        assertHas(
                open(KeyNames.path(phone.id())),
                "+1,235.11 acme:EUR",
                "now signs with <code>" + phone.id().toHex());
    }

    @Test
    void aSpentCoinLeadsToItsSuccessors() {
        erin.call(new Money.Pay(frank.id(), 123_511).in(EUR));
        frank.call(new Money.Pay(erin.id(), 500).in(EUR));
        for (String address : List.of("/coin/1", "/coin/1?before=1")) {
            assertHas(open(address), "Successors", "/payment/3", "<b>5.00 acme:EUR</b>", "<b>1,230.11 acme:EUR</b>");
        }
    }

    @Test
    void aTradeShowsItsBondItsHoldItsWholeOrderAndItsAward() {
        acme.call(new MintAmount(10_000, frank.id()).in(EUR));
        acme.call(new Money.Grant(MarketService.TAG, true).in(EUR));
        frank.call(new Join("shop", Optional.of(5_000L)));
        acme.call(new DefineType(
                GOODS, "goods", Optional.empty(), TypeTerms.NONE.withDisputeWindowMicros(MarketLimits.DAY_MICROS)));
        frank.call(new RegisterOffer(GOODS, "goods", 250, MarketLimits.HOUR_MICROS, Optional.empty())
                .withLossMax(Long.MAX_VALUE));
        String order = "a long order, ".repeat(10) + "the end";
        RequestId request = erin.call(new Buy(GOODS, 250, order, Optional.of(frank.id()), Optional.empty()))
                .request();
        assertHas(open(frank), "<b>50.00 acme:EUR</b><small>bond");
        assertHas(open("/"), "data-label='Bond'>50.00 acme:EUR");
        assertHas(
                between(open(erin), "holds", "payments"),
                "held by a service",
                "2.50 acme:EUR",
                frank.id().toHex());

        frank.call(new Deliver(request, "poor"));
        long number = new Litigant(erin, ServiceHarness.identity("erin"))
                .dispute(request)
                .join()
                .orThrow();
        assertHas(open(CasePage.path(number)), order);
        frank.call(new Concede(number));
        assertHas(open(CasePage.path(number)), order, "2.50 acme:EUR back to", "and 0.00 acme:EUR to");
        assertHas(open(erin), "href='" + CasePage.path(number) + "'");
    }

    @Test
    void aCoinOfAFrozenOrRevokedHolderIsNotCalledFree() {
        assertHas(open("/coin/1"), "badge'>free<");
        acme.call(new Money.Freeze(erin.id(), true).in(EUR));
        assertHas(open("/coin/1"), "badge'>frozen<");
        assertHas(open("/search?q=coin+1"), "1,235.11 acme:EUR, frozen");
        acme.call(new Money.Freeze(erin.id(), false).in(EUR));
        new GroupAuthority(acme).revoke(erin.id());
        assertHas(open("/coin/1"), "badge'>frozen<");
    }

    @Test
    void burntMoneyHasNoPayee() {
        long number = erin.call(new Money.Burn(11, Optional.of(EUR))).number();
        assertHas(open(erin), "retired</small></td><td data-label='To'>–<");
        assertHas(open("/search?q=payment+" + number), "retired 0.11 acme:EUR");
        assertLacks(open("/payment/" + number), "<dt>To", "The payee got", issuer.toHex());
    }

    @Test
    void theRefundOfAnOpenHoldLiesInTheFuture() {
        long deadline = group.agreedTimeMicros() + MarketLimits.HOUR_MICROS;
        erin.call(new OpenEscrow(frank.id(), 30, deadline, Optional.of(EUR)));
        assertHas(open(erin), "open; a refund is due at <time>2030-01-01 01:00");
    }
}
