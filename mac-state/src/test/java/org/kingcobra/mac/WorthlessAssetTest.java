package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Trades.DEADLINE;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerEvents.AssetEscrowReleased;
import org.kingcobra.mac.LedgerEvents.AssetReceived;
import org.kingcobra.mac.LedgerEvents.AssetSent;
import org.kingcobra.mac.LedgerEvents.Posted;
import org.kingcobra.mac.LedgerEvents.PostedInAnyAsset;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.Money.Release;

/** Alice issues a worthless asset, and holds its coins 1 and 2. A program that has not named it never takes it for money. */
class WorthlessAssetTest {
    private static final String JUNK = "junk";
    private static final Coin COIN = new Coin(1, 0, 500);

    private final Cast cast = new Cast(CONFIGURATION);

    @BeforeEach
    void issueJunk() {
        cast.done(MINT, new DefineAsset(JUNK, ALICE.id()));
        cast.done(ALICE, new Mint(500, 2, ALICE.id()).in(JUNK));
    }

    @Test
    void aServiceHearsItOnlyThroughTheEventsOfFurtherAssets() {
        List<Object> ofCoin = new ArrayList<>();
        List<Object> ofAll = new ArrayList<>();
        ServiceHarness group =
                ServiceHarness.with(Ledger.mount(CONFIGURATION), Services.mount(Cast.SHOP, "shop", service -> {
                    service.on(Posted.class, (event, call) -> ofCoin.add(event));
                    service.on(PostedInAnyAsset.class, (event, call) -> ofAll.add(event));
                    service.on(AssetEscrowReleased.class, (event, call) -> ofAll.add(event));
                    return service;
                }));
        Client mint = group.client(MINT);
        mint.call(new DefineAsset(JUNK, MINT.id()));

        mint.call(new MintAmount(500, MINT.id()).in(JUNK));
        mint.call(new Release(
                mint.call(new OpenEscrow(BOB.id(), 500, DEADLINE).in(JUNK)).escrow()));
        mint.call(new MintAmount(1, BOB.id()));

        assertEquals(List.of(Received.class), Lists.transform(ofCoin, Object::getClass));
        assertEquals(
                List.of(
                        AssetReceived.class,
                        AssetEscrowReleased.class,
                        AssetSent.class,
                        AssetReceived.class,
                        Received.class),
                Lists.transform(ofAll, Object::getClass));
    }

    @Test
    void aFollowerOfAllSubjectsGetsItOnlyIfItAsksForAnyAsset() throws InterruptedException {
        cast.done(ALICE, new Pay(BOB.id(), 500).in(JUNK));
        cast.fund(BOB, 1);
        Client bob = cast.harness.client(BOB);

        assertEquals(List.of(Asset.FIRST), assetsIn(EventFollower.ofAllSubjects(bob, Ledger.NAME, Posted.class)));
        assertEquals(
                List.of(JUNK, Asset.FIRST),
                assetsIn(EventFollower.ofAllSubjects(bob, Ledger.NAME, PostedInAnyAsset.class)));
        assertEquals(List.of(JUNK), assetsIn(new MacClient(bob).in(JUNK).assetReceived()));
    }

    @Test
    void aFollowerOfReceivedInAFurtherAssetLearnsWhatToFollow() {
        Client bob = cast.harness.client(BOB);
        String subject = Posted.subject(BOB.id(), JUNK);

        RefusedException refusal = assertThrows(
                RefusedException.class, () -> assetsIn(EventFollower.of(bob, Ledger.NAME, subject, Received.class)));

        assertTrue(String.valueOf(refusal.getMessage()).contains("AssetReceived"), refusal::getMessage);
        assertThrows(
                IllegalStateException.class, () -> new MacClient(bob).in(JUNK).received());
        assertThrows(IllegalStateException.class, () -> new MacClient(bob).assetReceived());
    }

    private static List<String> assetsIn(EventFollower<? extends PostedInAnyAsset> follower)
            throws InterruptedException {
        try (follower) {
            return follower.next().events().stream()
                    .map(event -> event.value().payment().asset())
                    .toList();
        }
    }

    @Test
    void aLookupByNumberMustNameIt() {
        for (Asset.Named<? extends Request<?>> lookup : List.<Asset.Named<? extends Request<?>>>of(
                new PaymentOf(1),
                new HoldersOf(List.of(COIN.id())),
                new TrailOf(COIN.id(), 0),
                new TrailOf(COIN.id(), 1))) {
            cast.refused(LedgerStatus.ASSETS_DIFFER, ALICE, (Request<?>) lookup);
            cast.refusedViaShop(LedgerStatus.ASSETS_DIFFER, BOB, (Request<?>) lookup);
            assertEquals(cast.call(ALICE, lookup.in(JUNK)), cast.call(ALICE, lookup.in(Asset.ANY)));
        }
    }

    @Test
    void aServiceThatReadsTheLedgerDirectlyMustNameIt() {
        EscrowId id = cast.done(ALICE, new OpenEscrow(BOB.id(), 500, DEADLINE).in(JUNK))
                .escrow();
        LedgerService ledger = cast.ledger();

        assertEquals(Optional.empty(), ledger.escrow(id));
        assertEquals(Optional.empty(), ledger.coinOf(id));
        assertEquals(Optional.empty(), ledger.hop(1));
        assertEquals(List.of(), ledger.hopsAfter(0));
        for (String asset : List.of(JUNK, Asset.ANY)) {
            assertEquals(500, ledger.escrow(id, asset).orElseThrow().value());
            assertEquals(COIN, ledger.coinOf(id, asset).orElseThrow().coin());
            assertEquals(List.of(ledger.hop(1, asset).orElseThrow()), ledger.hopsAfter(0, asset));
        }
    }

    @Test
    void aServiceThatPassesOnItsClientsCoinsTakesNoneOfIt() {
        cast.refusedViaShop(LedgerStatus.ASSETS_DIFFER, ALICE, Cast.transfer(COIN.to(BOB.id())));
        cast.refusedViaShop(LedgerStatus.ASSETS_DIFFER, ALICE, new Retire(List.of(COIN.id())));
    }

    @Test
    void itsEscrowsAndDoubleSpendsReachNoListenerOfTheFirstAsset() {
        Redeem redeem = new Redeem(PaymentSlip.sign(ServiceHarness.groupId(), ALICE, COIN.to(CAROL.id()), DEADLINE));
        cast.done(ALICE, Cast.transfer(COIN.to(BOB.id())));

        cast.done(
                ALICE,
                new Release(cast.done(ALICE, new OpenEscrow(BOB.id(), 500, DEADLINE).in(JUNK))
                        .escrow()));
        cast.refused(LedgerStatus.ASSETS_DIFFER, CAROL, redeem);
        assertFalse(cast.done(CAROL, redeem.in(JUNK)).isPaid());

        assertEquals(List.of(), cast.heard);
    }
}
