package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.SHOP;
import static org.kingcobra.mac.Cast.key;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyStatus;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.Money.Burn;
import org.kingcobra.mac.Money.Hold;
import org.kingcobra.mac.Money.HoldCoins;
import org.kingcobra.mac.Money.HoldFor;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.Money.PayCoins;
import org.kingcobra.mac.Money.PayFor;
import org.kingcobra.mac.Money.Payout;
import org.kingcobra.mac.Money.Release;
import org.kingcobra.mac.Money.ReleasePart;

/** Every request moves exactly its amount, or is refused and moves nothing. */
class MoneyTest {
    private static final ClientId TILL = Money.account(SHOP);

    private final Cast cast = Cast.withThreeCoins();

    @ParameterizedTest
    @CsvSource({"10, '[1]'", "11, '[4]'", "31, '[5]'", "51, '[4, 5]'", "81, '[2, 4, 5]'"})
    void aPaymentTakesTheSmallestCoinThatCoversItOrElseTheLargest(long amount, String serials) {
        cast.fund(ALICE, 30);
        cast.fund(ALICE, 50);
        long number = cast.done(ALICE, new Pay(CAROL.id(), amount)).number();
        Hop hop = cast.ledger().hopsAfter(number - 1).get(0);
        assertEquals(
                serials,
                Lists.transform(hop.sources(), source -> source.coin().serial()).toString());
        cast.assertBalances(100 - amount, 100, amount);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3, 4, 49, 95, 96})
    void everyRequestIsExactBetweenFullPursesOfDust(long amount) {
        List.of(CAROL.id(), TILL, key(0)).forEach(key -> cast.done(MINT, new Mint(3, Ledger.COINS_MAX, key)));
        assertEquals(amount, cast.viaShop(BOB, new Payout(key(0), amount)).amount());
        assertEquals(amount, cast.done(CAROL, new Pay(TILL, amount)).amount());
        assertEquals(amount, cast.viaShop(BOB, new Burn(amount)).amount());
        cast.done(MINT, new Mint(3, Ledger.COINS_MAX, MINT.id()));
        EscrowId escrow = cast.viaShop(MINT, new Hold(key(0), amount)).escrow();
        assertEquals(amount, cast.viaShop(BOB, new Release(escrow)));

        List.of(CAROL.id(), TILL, MINT.id())
                .forEach(payer -> assertEquals(96 - amount, cast.ledger().balance(payer)));
        assertEquals(96 + 2 * amount, cast.ledger().balance(key(0)));
    }

    @ParameterizedTest
    @CsvSource({"21, INSUFFICIENT_FUNDS", "9223372036854775807, INSUFFICIENT_FUNDS", "-1, AMOUNT_NOT_POSITIVE"})
    void anUnfundedOrNegativeAmountMovesNothing(long amount, LedgerStatus reason) {
        cast.done(BOB, new Pay(TILL, 20));
        requestsFor(amount).forEach(request -> cast.refusedViaShop(reason, ALICE, request));
        cast.refusedViaShop(reason, ALICE, new Hold(CAROL.id(), amount));
        cast.refused(reason, ALICE, new OpenEscrow(CAROL.id(), amount, 1));
    }

    private List<Command<Payment>> requestsFor(long amount) {
        EscrowId escrow = cast.viaShop(BOB, new Hold(CAROL.id(), 20)).escrow();
        Pay pay = new Pay(CAROL.id(), amount);
        return List.of(
                pay,
                new PayFor(ALICE.id(), pay),
                new Payout(CAROL.id(), amount),
                new Burn(amount),
                new ReleasePart(escrow, CAROL.id(), amount));
    }

    @Test
    void anAmountOfZeroFromAServiceSucceedsAndChangesNothing() {
        for (Command<Payment> request : requestsFor(0)) {
            Digest root = cast.harness.stateRoots().get(Ledger.NAME);
            Payment payment = cast.viaShop(ALICE, request);
            assertEquals(List.of(0L, 0L), List.of(payment.number(), payment.amount()));
            assertEquals(root, cast.harness.stateRoots().get(Ledger.NAME));
        }
    }

    @Test
    void anAmountOfZeroFromAClientIsRefused() {
        cast.refused(LedgerStatus.AMOUNT_NOT_POSITIVE, ALICE, new Pay(BOB.id(), 0));
        cast.refused(LedgerStatus.AMOUNT_NOT_POSITIVE, ALICE, new OpenEscrow(BOB.id(), 0, 1));
    }

    @Test
    void aFundedPaymentIsNotRefusedHoweverOftenItsCoinsHaveMoved() {
        cast.fund(CAROL, 1_000);
        for (int i = 0; i < 160; i++) {
            cast.call(CAROL, new Pay(MINT.id(), 990 + i % 7));
            cast.call(MINT, new Pay(CAROL.id(), 990 + i % 7));
        }
        cast.assertBalances(20, 100, 1_000);
    }

    @Test
    void aPayoutIsWholeAfterAnotherUserHasChurnedTheAccount() {
        cast.done(BOB, new Pay(TILL, 100));
        cast.fund(CAROL, 50);
        cast.repeat(CAROL, 250, (call, i) -> call.call(i % 2 == 0 ? new Pay(TILL, 50) : new Payout(CAROL.id(), 50)));
        assertEquals(100, cast.viaShop(BOB, new Payout(BOB.id(), 100)).amount());
        cast.assertBalances(20, 100, 50);
    }

    @Test
    void aPriceInThousandsOfCentsIsHeldAndReleased() {
        for (int i = 0; i < 125; i++) {
            cast.call(MINT, new Mint(1, 32, CAROL.id()));
        }
        EscrowId escrow = cast.viaShop(CAROL, new Hold(BOB.id(), 4_000)).escrow();
        assertEquals(4_000, cast.viaShop(BOB, new Release(escrow)));
        cast.assertBalances(20, 4_100, 0);
    }

    @Test
    void namedCoinsArePaidAndHeldAllOrNone() {
        List<CoinId> mixed = List.of(new CoinId(1), new CoinId(3));
        cast.refusedViaShop(LedgerStatus.NOT_THE_OWNER, ALICE, new PayCoins(CAROL.id(), mixed));
        cast.refusedViaShop(LedgerStatus.NOT_THE_OWNER, ALICE, new HoldCoins(CAROL.id(), mixed));
        assertEquals(100, cast.viaShop(BOB, new PayCoins(ALICE.id(), List.of(new CoinId(3)))));
        assertEquals(110, cast.viaShop(ALICE, new HoldCoins(CAROL.id(), mixed)).value());
        cast.assertBalances(10, 0, 0);
    }

    @Test
    void aRefusalOfTheCallingServiceUndoesItsPayment() {
        cast.refused(Cast.Refusal.CHANGED_ITS_MIND, BOB, cast.script(call -> {
            call.call(new Pay(CAROL.id(), 37));
            throw new RefusedException(Cast.Refusal.CHANGED_ITS_MIND);
        }));
    }

    @Test
    void aRefusalThatTheServiceCatchesLocksNothing() {
        cast.done(
                BOB,
                cast.script(call ->
                        assertThrows(RefusedException.class, () -> call.call(new OpenEscrow(CAROL.id(), 37, 0)))));
        cast.assertBalances(20, 100, 0);
    }

    @Test
    void aClientCannotActAsAServiceEvenThroughARelay() {
        Hold hold = new Hold(BOB.id(), 1);
        for (Command<?> command : List.<Command<?>>of(
                hold,
                new HoldFor(ALICE.id(), hold),
                new PayFor(ALICE.id(), new Pay(BOB.id(), 1)),
                new Payout(BOB.id(), 1),
                new ReleasePart(new EscrowId(SHOP, 1), BOB.id(), 1))) {
            cast.refused(LedgerStatus.ONLY_FOR_SERVICES, BOB, command);
            ByteString payload = NamedRequest.payloadOf(command);
            cast.done(
                    BOB,
                    cast.script(call -> assertTrue(Services.unwrap(call, Context.class)
                            .forward(NamedRequest.TAG, payload)
                            .is(LedgerStatus.ONLY_FOR_SERVICES))));
        }
        cast.refusedViaShop(LedgerStatus.NOT_GRANTED, BOB, new HoldFor(ALICE.id(), hold));
    }

    @Test
    void keysWithoutMoneyCannotUseUpTheRequestIdsOfAPayer() {
        ServiceHarness group =
                ServiceHarness.with(Ledger.mount(CONFIGURATION), IdempotencyService.mount(Duration.ofDays(1), 16_000));
        group.client(MINT).call(new MintAmount(100, BOB.id()));
        assertTrue(IntStream.range(0, 1_000)
                .anyMatch(i -> payOnce(group.client("sybil " + i)).is(IdempotencyStatus.NO_ROOM_FOR_IDS)));
        Payment first = payOnce(group.client(BOB)).orThrow();
        assertEquals(first, payOnce(group.client(BOB)).orThrow());
    }

    private static Answer<Payment> payOnce(Client payer) {
        return RequestIds.submit(payer, "rent", new Pay(ALICE.id(), 30)).join();
    }
}
