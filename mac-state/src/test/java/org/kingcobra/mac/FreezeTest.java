package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.SHOP;
import static org.kingcobra.mac.Trades.DEADLINE;

import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.FreezesOf;
import org.kingcobra.mac.LedgerQueries.FrozenAccount;
import org.kingcobra.mac.LedgerQueries.GrantsOf;
import org.kingcobra.mac.Money.Burn;
import org.kingcobra.mac.Money.Freeze;
import org.kingcobra.mac.Money.Hold;
import org.kingcobra.mac.Money.HoldCoins;
import org.kingcobra.mac.Money.HoldFor;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.Money.PayCoins;
import org.kingcobra.mac.Money.PayFor;
import org.kingcobra.mac.Money.Refund;
import org.kingcobra.mac.Money.Release;
import org.kingcobra.mac.Money.ReleasePart;

/** Carol is a client of the party Alice. The shop has a grant. */
class FreezeTest {
    private static final Freeze FREEZE = new Freeze(CAROL.id(), true);
    private static final Freeze LIFT = new Freeze(CAROL.id(), false);
    private static final PayFor TAKE = new PayFor(CAROL.id(), new Pay(BOB.id(), 10, "fraud"));

    private final Cast cast = Cast.ofParties(CONFIGURATION.withGrant(SHOP));
    private final GroupAuthority bank = new GroupAuthority(cast.harness.client(ALICE));

    @BeforeEach
    void fundCarol() {
        bank.permit(CAROL);
        cast.fund(CAROL, 100);
        cast.fund(BOB, 100);
    }

    private Balance balance() {
        return cast.call(ALICE, new BalancesOf(List.of(CAROL.id()))).get(0);
    }

    @Test
    void noRequestOfAFrozenHolderLowersItsFreeValue() {
        Digest group = cast.harness.client(CAROL).groupId();
        Coin coin = cast.ledger().holdings(CAROL.id()).get(0);
        cast.viaShop(BOB, FREEZE);

        for (Request<?> request : List.<Request<?>>of(
                new Pay(BOB.id(), 1),
                Cast.transfer(coin.to(BOB.id())),
                new Retire(List.of(coin.id())),
                new Burn(1),
                new OpenEscrow(CAROL.id(), 1, DEADLINE),
                new Commit(JointTransaction.of(group, List.of(Trades.paying(CAROL, coin.to(BOB.id()), 100)))
                        .signUnchecked(CAROL)))) {
            cast.refused(LedgerStatus.ACCOUNT_FROZEN, CAROL, request);
        }
        for (Request<?> request : List.<Request<?>>of(
                new Pay(BOB.id(), 1),
                new PayCoins(BOB.id(), List.of(coin.id())),
                new Hold(BOB.id(), 1),
                new HoldCoins(BOB.id(), List.of(coin.id())))) {
            cast.refusedViaShop(LedgerStatus.ACCOUNT_FROZEN, CAROL, request);
        }
        cast.refused(
                LedgerStatus.ACCOUNT_FROZEN,
                BOB,
                new Redeem(PaymentSlip.sign(group, CAROL, coin.to(BOB.id()), DEADLINE)));
        cast.refused(LedgerStatus.NOT_THE_MINT, CAROL, LIFT);
        cast.refused(LedgerStatus.ONLY_FOR_SERVICES, CAROL, TAKE);
        cast.refused(LedgerStatus.ACCOUNT_FROZEN, cast.replaceKey(CAROL), new Pay(BOB.id(), 1));
        assertEquals(new Balance(100, 0, true), balance());
    }

    @Test
    void moneyComesInAndAServiceSettlesItsEarlierEscrows() {
        EscrowId held = cast.viaShop(CAROL, new Hold(BOB.id(), 20)).escrow();

        cast.done(MINT, FREEZE);

        cast.done(BOB, new Pay(CAROL.id(), 1));
        cast.viaShop(BOB, new ReleasePart(held, BOB.id(), 15));
        cast.viaShop(BOB, new Refund(held));

        assertEquals(new Balance(86, 0, true), balance());
    }

    @Test
    void aFrozenHolderReleasesItsOwnEscrowOnlyAfterTheFreeze() {
        Release release = new Release(
                cast.done(CAROL, new OpenEscrow(BOB.id(), 5, DEADLINE)).escrow());
        cast.done(MINT, FREEZE);

        cast.refused(LedgerStatus.ACCOUNT_FROZEN, CAROL, release);
        cast.refusedViaShop(LedgerStatus.ACCOUNT_FROZEN, CAROL, release);

        cast.done(MINT, LIFT);
        assertEquals(5, cast.done(CAROL, release));
    }

    @Test
    void aRevokedClientsTimerReleasesNoEscrow() {
        Release release = new Release(
                cast.done(CAROL, new OpenEscrow(BOB.id(), 5, DEADLINE)).escrow());
        Cast.Run later = cast.script(call -> call.call(release));
        cast.done(CAROL, cast.script(call -> call.afterRunningTime(Duration.ofSeconds(1), later)));
        bank.revoke(CAROL.id());

        cast.harness.advance(Duration.ofSeconds(10));

        assertEquals(100, cast.ledger().balance(BOB.id()));
    }

    @Test
    void aNewIssuerFindsTheFreezesAndGrantsOfItsAsset() {
        cast.done(MINT, new DefineAsset("GO", ALICE.id()));
        cast.done(ALICE, new Money.Grant(SHOP, true).in("GO"));
        cast.done(ALICE, FREEZE.in("GO"));
        cast.viaShop(BOB, new Freeze(BOB.id(), true));
        cast.done(MINT, new LedgerCommands.ChangeAsset("GO", Optional.of(BOB.id()), Optional.empty()));

        assertEquals(List.of(new FrozenAccount(CAROL.id(), ALICE.id())), cast.call(BOB, new FreezesOf().in("GO")));
        assertEquals(List.of(new FrozenAccount(BOB.id(), Money.account(SHOP))), cast.call(MINT, new FreezesOf()));
        assertEquals(List.of(SHOP), cast.call(BOB, new GrantsOf().in("GO")));
        assertEquals(List.of(), cast.call(BOB, new GrantsOf(Optional.of(SHOP), Optional.of("GO"))));
        for (Request<?> query : List.<Request<?>>of(new FreezesOf().in("GO"), new GrantsOf().in("GO"))) {
            List.of(ALICE, CAROL, MINT).forEach(other -> cast.refused(CoreStatus.NOT_A_READER, other, query));
        }

        cast.done(BOB, LIFT.in("GO"));
        cast.done(BOB, new Money.Grant(SHOP, false).in("GO"));
        assertEquals(List.of(), cast.call(BOB, new FreezesOf().in("GO")));
        assertEquals(List.of(), cast.call(BOB, new GrantsOf().in("GO")));
    }

    @Test
    void theListOfFreezesHasPages() {
        Cast open = new Cast(CONFIGURATION);
        List<ClientId> holders = LongStream.rangeClosed(0, LedgerQueries.PAGE_PAYMENTS)
                .mapToObj(Cast::key)
                .sorted()
                .toList();
        holders.forEach(holder -> open.call(MINT, new Freeze(holder, true)));

        List<FrozenAccount> all = new ArrayList<>(open.call(MINT, new FreezesOf()));
        assertEquals(LedgerQueries.PAGE_PAYMENTS, all.size());
        ClientKey last = ClientKey.of(all.get(all.size() - 1).holder());
        all.addAll(open.call(MINT, new FreezesOf(Optional.of(last), Optional.empty())));

        assertEquals(holders, Lists.transform(all, FrozenAccount::holder));
    }

    @Test
    void onlyTheOneThatHasFrozenTakesMoneyAndTheIssuerOverrulesAService() {
        cast.refused(LedgerStatus.ONLY_FOR_SERVICES, MINT, TAKE);
        cast.viaShop(BOB, FREEZE);
        cast.viaShop(BOB, TAKE);
        cast.viaShop(BOB, new HoldFor(CAROL.id(), new Hold(BOB.id(), 5)));
        cast.refused(LedgerStatus.ONLY_FOR_SERVICES, MINT, TAKE);

        cast.done(MINT, FREEZE);
        List.<Request<?>>of(TAKE, FREEZE, LIFT)
                .forEach(request -> cast.refusedViaShop(LedgerStatus.ACCOUNT_FROZEN, BOB, request));
        cast.done(MINT, TAKE);

        cast.done(MINT, LIFT);
        cast.viaShop(BOB, FREEZE);
        cast.done(MINT, LIFT);
        cast.done(CAROL, new Pay(BOB.id(), 1));
        assertEquals(new Balance(74, 5), balance());
    }

    @Test
    void anIssuerCannotFrameAHolderByTakingAPromisedCoin() {
        Spend promised = cast.ledger().holdings(CAROL.id()).get(0).to(ALICE.id());
        PaymentSlip slip = PaymentSlip.sign(cast.harness.client(CAROL).groupId(), CAROL, promised, DEADLINE);
        cast.done(MINT, FREEZE);
        cast.done(MINT, TAKE);
        cast.refused(LedgerStatus.HOP_GONE_BY, ALICE, new Redeem(slip));
    }

    @Test
    void aRevokedIssuersTimerMintsNothing() {
        cast.done(MINT, new DefineAsset("GO", CAROL.id()));
        Cast.Run mint = cast.script(call -> call.call(new MintAmount(10, BOB.id()).in("GO")));
        cast.done(CAROL, cast.script(call -> call.every(HOUR, mint)));
        cast.harness.advance(HOUR.plusMinutes(1));
        bank.revoke(CAROL.id());
        cast.harness.advance(Duration.ofDays(1));
        assertEquals(10, cast.ledger().supply("GO").minted());
    }

    @Test
    void aRevokedClientsTimerRedeemsNoSlip() {
        Spend promised = cast.ledger().holdings(BOB.id()).get(0).to(CAROL.id());
        PaymentSlip slip = PaymentSlip.sign(cast.harness.client(BOB).groupId(), BOB, promised, Long.MAX_VALUE);
        Cast.Run redeem = cast.script(call -> call.call(new Redeem(slip)));
        cast.done(CAROL, cast.script(call -> call.afterRunningTime(HOUR, redeem)));
        bank.revoke(CAROL.id());
        cast.harness.advance(Duration.ofDays(1));
        assertEquals(100, balance().value());

        bank.reinstate(CAROL.id());
        cast.harness.advance(Duration.ofDays(1));
        assertEquals(200, balance().value());
    }

    @Test
    void aFreezeHoldsForOneAssetAndNeedsNoRoom() {
        cast.done(MINT, new DefineAsset("GO", BOB.id()));
        cast.done(BOB, FREEZE.in("GO"));
        cast.done(CAROL, new Pay(BOB.id(), 1));
        cast.storage().limitTo(1);
        cast.done(MINT, FREEZE);
    }

    @Test
    void aStandingOrderWaitsWhileItsPayerIsRevokedOrFrozen() {
        Cast.Run order = cast.script(call -> call.call(new Pay(BOB.id(), 10)));
        cast.done(CAROL, cast.script(call -> call.afterRunningTime(HOUR, order)));
        EscrowId held = cast.viaShop(CAROL, new Hold(BOB.id(), 20)).escrow();
        cast.viaShop(BOB, FREEZE);
        bank.revoke(CAROL.id());
        cast.refusedViaShop(LedgerStatus.PAYER_REVOKED, BOB, TAKE);
        cast.viaShop(BOB, new Release(held));
        cast.harness.advance(Duration.ofDays(1));
        bank.reinstate(CAROL.id());
        cast.harness.advance(Duration.ofDays(1));
        assertEquals(80, balance().value());

        cast.viaShop(BOB, LIFT);
        cast.harness.advance(Duration.ofDays(1));

        assertEquals(70, balance().value());
    }

    @Test
    void aBlockStopsAStandingOrder() {
        Cast.Run order = cast.script(call -> call.call(new Pay(BOB.id(), 10)));
        cast.done(CAROL, cast.script(call -> call.every(HOUR, order)));
        bank.revoke(CAROL.id());
        cast.harness.advance(Duration.ofDays(1));
        assertEquals(100, balance().value());
    }

    @Test
    void aSalaryIsRepeatedUnderItsRequestId() {
        ServiceHarness group = ServiceHarness.ofParties(
                List.of("mint"), 1, Ledger.mount(CONFIGURATION), IdempotencyService.mount(Map.of()));
        group.advance(HOUR);
        Client employer = group.client(MINT);
        GroupAuthority party = new GroupAuthority(employer);
        party.permit(CAROL);
        employer.call(new MintAmount(50, employer.id()));
        party.revoke(CAROL.id());
        Pay salary = new Pay(CAROL.id(), 50);
        assertTrue(RequestIds.submit(employer, "may", salary).join().is(LedgerStatus.RECEIVER_REVOKED));
        party.reinstate(CAROL.id());
        assertEquals(50, RequestIds.call(employer, "may", salary).amount());
    }

    @Test
    void oneFrozenCustomerDoesNotStopABillingRun() {
        cast.done(MINT, FREEZE);
        List<ClientId> unpaid = new ArrayList<>();
        cast.done(ALICE, cast.script(call -> {
            for (ClientId customer : List.of(CAROL.id(), BOB.id())) {
                try {
                    call.call(new PayFor(customer, new Pay(ALICE.id(), 10)));
                } catch (RefusedException e) {
                    unpaid.add(customer);
                }
            }
        }));
        assertEquals(List.of(CAROL.id()), unpaid);
        cast.assertBalances(10, 90, 100);
    }
}
