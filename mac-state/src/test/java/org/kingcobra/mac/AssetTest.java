package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.SHOP;
import static org.kingcobra.mac.Trades.DEADLINE;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.StorageOf;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.ChangeAsset;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerEvents.AssetReceived;
import org.kingcobra.mac.LedgerEvents.Posted;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerQueries.AssetsOf;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.LedgerQueries.EscrowsOfAccount;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.ListAssets;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money.Burn;
import org.kingcobra.mac.Money.Freeze;
import org.kingcobra.mac.Money.Grant;
import org.kingcobra.mac.Money.Hold;
import org.kingcobra.mac.Money.HoldCoins;
import org.kingcobra.mac.Money.HoldFor;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.Money.PayCoins;
import org.kingcobra.mac.Money.PayFor;
import org.kingcobra.mac.Money.Payout;
import org.kingcobra.mac.Money.Release;

/** The party Alice issues euros with the key Desk, and the party Bob certificates. Carol is a client of Alice, and Eve of Bob. */
class AssetTest {
    private static final Identity DESK = ServiceHarness.identity("desk");
    private static final Identity EVE = ServiceHarness.identity("eve");
    private static final String EUR = "EUR";
    private static final String GO = "bob:GO";

    private final Cast cast = Cast.ofParties(LedgerConfiguration.defaults(ClientId.AUTHORITY, 1_000));

    @BeforeEach
    void issueBoth() {
        List.of(CAROL, DESK).forEach(new GroupAuthority(cast.harness.client(ALICE))::permit);
        new GroupAuthority(cast.harness.client(BOB)).permit(EVE);
        cast.harness
                .govern(new DefineAsset(new Asset(EUR, DESK.id(), 2, 5_000)))
                .orThrow();
        cast.done(BOB, new DefineAsset(GO, BOB.id()));
        cast.harness.govern(new MintAmount(7, CAROL.id())).orThrow();
        cast.done(DESK, new MintAmount(1_000, CAROL.id()).in(EUR));
        cast.done(BOB, new MintAmount(50, EVE.id()).in(GO));
    }

    private List<Long> balances(Identity holder) {
        return Stream.of(Asset.FIRST, EUR, GO)
                .map(asset -> cast.ledger().balance(holder.id(), asset).value())
                .toList();
    }

    private Coin coinOf(Identity holder, String asset) {
        return cast.call(holder, new HoldingsOf(holder.id()).in(asset)).get(0);
    }

    @Test
    void aRefusalForLackOfMoneyNamesTheAsset() {
        assertEquals(
                "the command requires 1001 of the asset " + EUR + ", but the free coins are worth 1000",
                cast.harness
                        .client(CAROL)
                        .submit(new Pay(EVE.id(), 1_001).in(EUR))
                        .join()
                        .explanation());
    }

    @Test
    void accountsSuppliesStatementsAndTrailsAreSeparateForEachAsset() {
        Payment paid = cast.done(CAROL, new Pay(EVE.id(), 900, "bill 3").in(EUR));
        cast.done(CAROL, new Burn(40).in(EUR));

        assertEquals(List.of(7L, 60L, 0L), balances(CAROL));
        assertEquals(List.of(0L, 900L, 50L), balances(EVE));
        assertEquals(new Supply(5_000, 1_000, 960, 0, 40), cast.call(EVE, new TotalSupply().in(EUR)));
        assertEquals(new Supply(1_000, 7, 7, 0, 0), cast.call(EVE, new TotalSupply()));
        assertEquals(
                new Statement(List.of(new StatementLine(1, paid, 900)), 1, 900, false),
                cast.call(EVE, new StatementOf(EVE.id(), 0).in(EUR)));
        assertTrue(cast.call(DESK, new TrailOf(coinOf(EVE, EUR).id(), 0).in(EUR))
                .isComplete());
        assertEquals(
                List.of("9.00 EUR", "50 bob:GO"),
                Lists.transform(
                        cast.call(BOB, new AssetsOf(EVE.id(), Optional.empty())),
                        each -> each.asset().format(each.balance().value())));
        assertEquals(
                List.of(EUR, GO, Asset.FIRST),
                Lists.transform(cast.call(EVE, new ListAssets(Optional.empty())), Asset::name));
        cast.refused(LedgerStatus.INSUFFICIENT_FUNDS, CAROL, new Pay(EVE.id(), 8));
        cast.refused(LedgerStatus.SUPPLY_CAP_EXCEEDED, DESK, new MintAmount(4_041, EVE.id()).in(EUR));
    }

    @Test
    void aProgramOfOneAssetNeverTakesAnotherForIt() {
        List<Received> heard = new ArrayList<>();
        cast.harness.client(CAROL).on(Received.class, Posted.subject(CAROL.id()), heard::add);
        List<Query<?>> queries = List.of(
                new BalancesOf(List.of(CAROL.id())),
                new StatementOf(CAROL.id(), 0),
                new HoldingsOf(CAROL.id()),
                new RecentPayments(Optional.empty(), 0),
                new HopsAfter(0),
                new EscrowsOf(Ledger.TAG, 0),
                new EscrowsOfAccount(CAROL.id(), LedgerQueries.Side.PAYEE, Optional.empty()));
        Supplier<List<Object>> answers = () -> queries.stream()
                .flatMap(query -> Stream.of(cast.call(CAROL, query), cast.call(ALICE, query), cast.viaShop(EVE, query)))
                .toList();
        List<Object> before = answers.get();

        cast.done(EVE, new Pay(CAROL.id(), 30, "invoice 17").in(GO));
        cast.done(EVE, new OpenEscrow(CAROL.id(), 5, DEADLINE).in(GO));

        assertEquals(before, answers.get());
        assertEquals(List.of(), heard);
        MacClient carol = new MacClient(cast.harness.client(CAROL));
        assertTrue(carol.receive(coinOf(CAROL, GO).id()).join().is(LedgerStatus.ASSETS_DIFFER));
        Coin coin = coinOf(EVE, GO);
        PaymentSlip slip = PaymentSlip.sign(carol.groupId(), EVE, coin.to(CAROL.id()), DEADLINE);
        cast.refused(LedgerStatus.ASSETS_DIFFER, CAROL, new Redeem(slip));
        cast.refusedViaShop(LedgerStatus.ASSETS_DIFFER, EVE, new PayCoins(CAROL.id(), List.of(coin.id())));
        cast.refusedViaShop(LedgerStatus.ASSETS_DIFFER, EVE, new HoldCoins(CAROL.id(), List.of(coin.id())));
        assertTrue(carol.in(GO).redeem(slip).join().orThrow().isPaid());
    }

    @Test
    void theEventsOfAFurtherAssetHaveTheirOwnSubject() {
        List<Identity> hearers = new ArrayList<>();
        for (Identity reader : List.of(CAROL, ALICE, EVE, BOB, DESK)) {
            cast.harness
                    .client(reader)
                    .on(AssetReceived.class, Posted.subject(CAROL.id(), GO), event -> hearers.add(reader));
        }
        cast.done(EVE, new Pay(CAROL.id(), 1).in(GO));
        assertEquals(List.of(CAROL, ALICE), hearers);
    }

    @Test
    void anUnknownAssetOrAMixMovesNothing() {
        ClientId eve = EVE.id();
        for (Asset.Named<? extends Request<?>> request : List.<Asset.Named<? extends Request<?>>>of(
                new Pay(eve, 1),
                new Pay(eve, 0),
                new Hold(eve, 0),
                new Payout(eve, 1),
                new Burn(1),
                new OpenEscrow(eve, 1, DEADLINE),
                new MintAmount(1, eve),
                new Grant(SHOP, true),
                new Freeze(eve, true),
                new BalancesOf(List.of(CAROL.id())),
                new StatementOf(CAROL.id(), 0),
                new RecentPayments(Optional.empty(), 0),
                new EscrowsOf(SHOP, 0),
                new TotalSupply())) {
            cast.refusedViaShop(LedgerStatus.ASSET_UNKNOWN, CAROL, request.in("eur"));
        }
        cast.refused(
                LedgerStatus.ASSETS_DIFFER,
                CAROL,
                new Retire(List.of(
                        coinOf(CAROL, EUR).id(), coinOf(CAROL, Asset.FIRST).id())));
    }

    @Test
    void anIssuerMintsFreezesGrantsAndReadsOnlyItsOwnAsset() {
        cast.done(EVE, new Pay(CAROL.id(), 5).in(GO));
        cast.done(CAROL, new Pay(ALICE.id(), 1, "secret").in(GO));
        cast.viaShop(CAROL, new Hold(ALICE.id(), 1, "secret").in(GO));
        for (Asset.Named<? extends Request<?>> command : List.<Asset.Named<? extends Request<?>>>of(
                new MintAmount(1, EVE.id()), new Grant(SHOP, true), new Freeze(CAROL.id(), true))) {
            List.of(BOB, ALICE, MINT).forEach(other -> cast.refused(LedgerStatus.NOT_THE_MINT, other, command.in(EUR)));
            cast.refused(CoreStatus.NOT_THE_AUTHORITY, DESK, command.in(Asset.FIRST));
        }
        for (Asset.Named<? extends Request<?>> query : List.<Asset.Named<? extends Request<?>>>of(
                new BalancesOf(List.of(CAROL.id())),
                new StatementOf(CAROL.id(), 0),
                new HoldingsOf(CAROL.id()),
                new EscrowsOfAccount(CAROL.id()))) {
            assertFalse(cast.call(BOB, query.in(GO)).toString().contains("secret"));
            cast.refused(CoreStatus.NOT_A_READER, BOB, query.in(EUR));
            cast.refused(CoreStatus.NOT_A_READER, DESK, query.in(GO));
        }
        cast.refused(CoreStatus.NOT_A_READER, BOB, new AssetsOf(CAROL.id(), Optional.empty()));
        cast.refused(
                CoreStatus.NOT_A_READER, BOB, new TrailOf(coinOf(CAROL, EUR).id(), 0));
        assertEquals(4, cast.call(BOB, new HopsAfter(0).in(GO)).hops().size());
        assertEquals(1, cast.call(BOB, new EscrowsOf(SHOP, 0).in(GO)).escrows().size());
        assertEquals(List.of(), cast.call(BOB, new HopsAfter(0).in(EUR)).hops());
    }

    @Test
    void onlyAVoteOrAPartysOwnKeyDefinesAnAssetAndReplacesItsIssuer() {
        assertTrue(cast.harness.execute(BOB, new DefineAsset("USD", BOB.id())).is(CoreStatus.APPROVAL_RECORDED));
        assertTrue(cast.harness
                .execute(BOB, new DefineAsset("alice:tea", BOB.id()))
                .is(CoreStatus.APPROVAL_RECORDED));
        cast.refused(CoreStatus.NOT_THE_AUTHORITY, EVE, new DefineAsset("bob:rice", EVE.id()));
        cast.refused(LedgerStatus.ASSET_EXISTS, BOB, new DefineAsset(GO, EVE.id()));
        cast.refused(LedgerStatus.PAYEE_UNKNOWN, BOB, new DefineAsset("bob:rice", Money.account(SHOP + 1)));
        assertTrue(
                cast.harness.execute(BOB, new DefineAsset("bob:EUR", DESK.id())).is(CoreStatus.APPROVAL_RECORDED));
        ChangeAsset toEve = new ChangeAsset(EUR, Optional.of(EVE.id()), Optional.empty());
        cast.refused(CoreStatus.NOT_THE_AUTHORITY, DESK, toEve);

        cast.harness.govern(toEve).orThrow();
        cast.done(BOB, new ChangeAsset(GO, Optional.empty(), Optional.of(50L)));

        cast.refused(LedgerStatus.NOT_THE_MINT, DESK, new MintAmount(1, EVE.id()).in(EUR));
        cast.done(EVE, new MintAmount(1, EVE.id()).in(EUR));
        cast.refused(LedgerStatus.SUPPLY_CAP_EXCEEDED, BOB, new MintAmount(1, EVE.id()).in(GO));
    }

    @Test
    void theFirstAssetNeedsNoVoteOnceItHasAnIssuer() {
        assertTrue(cast.harness.execute(ALICE, new MintAmount(1, EVE.id())).is(CoreStatus.APPROVAL_RECORDED));
        cast.harness
                .govern(new ChangeAsset(Asset.FIRST, Optional.of(DESK.id()), Optional.empty()))
                .orThrow();
        cast.done(DESK, new MintAmount(1, EVE.id()));
    }

    @Test
    void aServiceCanBeAnIssuer() {
        cast.done(BOB, new DefineAsset("bob:points", Money.account(SHOP)));
        cast.viaShop(CAROL, new MintAmount(9, CAROL.id()).in("bob:points"));
        cast.viaShop(EVE, new PayFor(CAROL.id(), new Pay(EVE.id(), 4).in("bob:points")));
        assertEquals(5, cast.ledger().balance(CAROL.id(), "bob:points").value());
        cast.refusedViaShop(LedgerStatus.NOT_THE_MINT, CAROL, new MintAmount(9, CAROL.id()).in(EUR));
    }

    @Test
    void aGrantHoldsForOneAsset() {
        cast.done(BOB, new Grant(SHOP, true).in(GO));
        cast.viaShop(CAROL, new PayFor(EVE.id(), new Pay(CAROL.id(), 1).in(GO)));
        cast.refusedViaShop(LedgerStatus.NOT_GRANTED, BOB, new PayFor(CAROL.id(), new Pay(EVE.id(), 1).in(EUR)));
        cast.refusedViaShop(LedgerStatus.NOT_GRANTED, BOB, new HoldFor(CAROL.id(), new Hold(EVE.id(), 1)));
        cast.refusedViaShop(LedgerStatus.NOT_GRANTED, BOB, new Freeze(CAROL.id(), true).in(EUR));
    }

    @ParameterizedTest
    @CsvSource({"4, 40, NOT_GRANTED", "5, 40, NOT_GRANTED", "40, 40, DONE"})
    void onlyTheConfigurationGivesAnInitialGrant(int tag, int granted, String status) {
        ServiceHarness group = ServiceHarness.with(
                Ledger.mount(CONFIGURATION.withGrant(granted)), Services.mount(tag, "billing", service -> {
                    service.action(
                            Cast.Run.class, (run, call) -> call.call(new PayFor(ALICE.id(), new Pay(BOB.id(), 1))));
                    return service;
                }));
        group.client(MINT).call(new MintAmount(1, ALICE.id()));
        assertEquals(
                status,
                group.client(BOB).submit(new Cast.Run(0)).join().status().name());
    }

    @Test
    void otherAssetsInAnAccountAddNoWorkToAPayment() {
        LongSupplier steps = () -> {
            long[] used = {0};
            cast.call(CAROL, cast.script(call -> {
                long before = cast.work.stepsLeft();
                call.call(new Pay(EVE.id(), 1));
                used[0] = before - cast.work.stepsLeft();
            }));
            return used[0];
        };
        long first = steps.getAsLong();
        long alone = Math.max(first, steps.getAsLong());
        for (int i = 0; i < 60; i++) {
            cast.call(BOB, new DefineAsset("bob:dust" + i, BOB.id()));
            cast.call(BOB, new MintAmount(1, CAROL.id()).in("bob:dust" + i));
        }
        assertTrue(steps.getAsLong() <= alone * 1.2);
    }

    @Test
    void aPartyCannotUndoAVoteOnItsAsset() {
        cast.harness
                .govern(new ChangeAsset(GO, Optional.of(DESK.id()), Optional.empty()))
                .orThrow();
        assertTrue(cast.harness
                .execute(BOB, new ChangeAsset(GO, Optional.of(BOB.id()), Optional.empty()))
                .is(CoreStatus.APPROVAL_RECORDED));
    }

    @Test
    void aGrantedServiceCannotFillAHoldersQuota() {
        cast.done(BOB, new Grant(SHOP, true).in(GO));
        cast.done(BOB, new MintAmount(9, CAROL.id()).in(GO));
        StorageOf storage = new StorageOf(List.of(CAROL.id()));
        Object before = cast.call(CAROL, storage);
        cast.viaShop(
                EVE,
                new Release(cast.viaShop(EVE, new HoldFor(CAROL.id(), new Hold(EVE.id(), 1).in(GO)))
                        .escrow()));
        assertEquals(before, cast.call(CAROL, storage));
    }

    @Test
    void aFloodOfAnotherAssetDoesNotBuryTheListsOfTheFirst() {
        List<Long> numbers = new ArrayList<>(List.of(1L));
        for (int i = 0; i < 2; i++) {
            cast.repeat(BOB, LedgerQueries.PAGE_PAYMENTS, (call, n) -> {
                call.call(new MintAmount(1, BOB.id()).in(GO));
                call.call(new Hold(EVE.id(), 1).in(GO));
            });
            numbers.add(cast.done(CAROL, new Pay(EVE.id(), 1)).number());
            numbers.add(cast.done(CAROL, new Pay(EVE.id(), 1)).number());
        }
        cast.viaShop(EVE, new Hold(CAROL.id(), 1));
        cast.done(BOB, new MintAmount(1, BOB.id()).in(GO));

        assertEquals(
                numbers,
                Lists.transform(
                        cast.viaShop(EVE, new HopsAfter(0)).hops(),
                        hop -> hop.payment().number()));
        assertEquals(
                Lists.reverse(numbers),
                Lists.transform(
                        cast.viaShop(EVE, new RecentPayments(Optional.empty(), 0))
                                .payments(),
                        Payment::number));
        assertEquals(1, cast.viaShop(EVE, new EscrowsOf(SHOP, 0)).escrows().size());
    }
}
