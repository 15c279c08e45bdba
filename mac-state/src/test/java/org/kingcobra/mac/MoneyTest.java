package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerEvents.EscrowRefunded;
import org.kingcobra.mac.ledger.HopKind;

/** A typed service moves its client's coins. Alice holds coins 1 and 2 of 10, and Bob coin 3 of 100. */
class MoneyTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final int RELAY = 77;

    record Run() implements Command<Boolean> {}

    private enum Refusal {
        CHANGED_ITS_MIND
    }

    private final List<Object> answers = new ArrayList<>();
    private Function<Invocation, ?> next = call -> true;
    private WorkMeter shopWork = new WorkMeter();

    private final Cast cast = Cast.withThreeCoins(
            new Mount(
                    RELAY,
                    "relay",
                    space -> (command, context) -> context.forward(NamedRequest.TAG, command.payload())),
            Services.mount("shop", service -> {
                shopWork = service.space().work();
                service.command(Run.class, (run, call) -> answers.add(next.apply(call)));
                service.on(
                        EscrowRefunded.class,
                        (refund, call) -> call.require(!refund.payer().equals(BOB.id()), Refusal.CHANGED_ITS_MIND));
                service.timer(Run.class, (run, call) -> answers.add(next.apply(call)));
                return this;
            }));

    private void inShop(Identity client, Function<Invocation, ?> handler) {
        next = handler;
        cast.harness.client(client).call(new Run());
        assertEquals(List.of(), cast.ledger().audit());
    }

    @SuppressWarnings("unchecked") // It is the request's answer.
    private <R> R viaShop(Identity client, Request<R> request) {
        inShop(client, call -> call.call(request));
        return (R) answers.get(answers.size() - 1);
    }

    private void refused(Enum<?> reason, Runnable command) {
        var root = cast.harness.stateRoots().get(Ledger.NAME);
        RefusedException refusal = assertThrows(RefusedException.class, command::run);
        assertEquals(reason.name(), refusal.status().name());
        assertEquals(root, cast.harness.stateRoots().get(Ledger.NAME));
    }

    private List<Long> balances() {
        return List.of(ALICE, BOB, CAROL).stream()
                .map(each -> cast.ledger().balance(each.id()))
                .toList();
    }

    @Test
    void aSlipToItsOwnPayerCannotCountACoinTwice() {
        List<Spend> twice = List.of(new Spend(new CoinId(3), 0, BOB.id()), new Spend(new CoinId(3), 1, BOB.id()));
        Redeem redeem = new Redeem(PaymentSlip.sign(ServiceHarness.groupId(), BOB, 0, twice, Long.MAX_VALUE));

        refused(LedgerStatus.COIN_NAMED_TWICE, () -> cast.harness.client(BOB).call(redeem));
    }

    @Test
    void anAmountIsPaidExactlyWithChange() {
        Payment payment = viaShop(BOB, new Money.Pay(CAROL.id(), 37));
        List<CoinId> paid =
                cast.answer(BOB, new LedgerQueries.HopsAfter(payment.firstHop() - 1, payment.coins())).hops().stream()
                        .map(hop -> new CoinId(hop.serial()))
                        .toList();
        assertEquals(List.of(20L, 63L, 37L), balances());
        assertEquals(37, paid.stream().mapToLong(cast.ledger()::value).sum());
        assertEquals(
                HopKind.PAID,
                cast.ledger()
                        .trail(paid.get(0))
                        .orElseThrow()
                        .steps()
                        .get(0)
                        .facts()
                        .kind());
        assertEquals(0, viaShop(BOB, new Money.Pay(CAROL.id(), 0)).coins());
    }

    @Test
    void namedCoinsArePaidAllOrNone() {
        refused(
                LedgerStatus.NOT_THE_OWNER,
                () -> viaShop(ALICE, new Money.PayCoins(CAROL.id(), List.of(new CoinId(1), new CoinId(3)))));
        assertEquals(10, viaShop(ALICE, new Money.PayCoins(CAROL.id(), List.of(new CoinId(2)))));
        assertEquals(List.of(10L, 100L, 10L), balances());
    }

    @Test
    void aRefusalOfEitherServiceLeavesNoPaymentAndNoChange() {
        refused(LedgerStatus.INSUFFICIENT_FUNDS, () -> viaShop(ALICE, new Money.Pay(BOB.id(), 21)));
        refused(LedgerStatus.INSUFFICIENT_FUNDS, () -> viaShop(CAROL, new Money.Pay(BOB.id(), 1)));
        refused(LedgerStatus.AMOUNT_NOT_POSITIVE, () -> viaShop(ALICE, new Money.Pay(BOB.id(), -1)));
        refused(
                Refusal.CHANGED_ITS_MIND,
                () -> inShop(BOB, call -> {
                    call.call(new Money.Pay(CAROL.id(), 37));
                    throw new RefusedException(Refusal.CHANGED_ITS_MIND);
                }));
    }

    @Test
    void manySmallCoinsDoNotHideALargeOne() {
        cast.done(MINT, new Mint(1, 9_000, CAROL.id()));
        refused(LedgerStatus.AMOUNT_NOT_PAYABLE, () -> viaShop(CAROL, new Money.Pay(BOB.id(), 4_150)));
        cast.done(MINT, new Mint(100, 1, CAROL.id()));
        assertEquals(4_051, viaShop(CAROL, new Money.Pay(BOB.id(), 4_150)).coins());
    }

    @Test
    void aClientCannotActAsAServiceEvenThroughARelay() {
        Money.Hold pay = new Money.Hold(CAROL.id(), 1, MINUTE);
        refused(LedgerStatus.ONLY_FOR_SERVICES, () -> cast.harness.client(BOB).call(pay));
        assertTrue(cast.harness.execute(BOB, RELAY, NamedRequest.payloadOf(pay)).is(LedgerStatus.ONLY_FOR_SERVICES));
    }

    @Test
    void onlyTheServiceClosesItsEscrow() {
        EscrowId escrow = viaShop(BOB, new Money.Hold(CAROL.id(), 37, MINUTE)).escrow();
        assertEquals(List.of(20L, 63L, 0L), balances());
        refused(LedgerStatus.HELD_BY_A_SERVICE, () -> cast.harness.client(BOB).call(new Money.Release(escrow)));
        refused(LedgerStatus.HELD_BY_A_SERVICE, () -> cast.harness.client(CAROL).call(new Money.Refund(escrow)));
        viaShop(ALICE, new Money.Release(escrow));
        assertEquals(List.of(20L, 63L, 37L), balances());
        refused(LedgerStatus.ESCROW_UNKNOWN, () -> viaShop(ALICE, new Money.Release(escrow)));
    }

    @Test
    void aTimerReleasesAnEscrowBeforeItsDeadlineAfterAnOutage() {
        EscrowId escrow = viaShop(BOB, new Money.Hold(CAROL.id(), 37, Duration.ofHours(1)))
                .escrow();
        inShop(BOB, call -> call.after(Duration.ofMinutes(30), new Run()));
        next = call -> call.call(new Money.Release(escrow));

        cast.harness.advanceTo(Instant.EPOCH.plus(Duration.ofMinutes(90)));

        assertEquals(List.of(20L, 63L, 37L), balances());
    }

    @Test
    void aPayerCannotOvertakeTheReleaseOfItsEscrowInABacklog() {
        EscrowId escrow = viaShop(BOB, new Money.Hold(CAROL.id(), 37, Duration.ofHours(1)))
                .escrow();
        inShop(BOB, call -> call.after(Duration.ofMinutes(10), new Run()));
        inShop(BOB, call -> call.after(Duration.ofMinutes(30), new Run()));
        next = call -> {
            shopWork.count(EnvelopeWork.CLIENT_STEPS_MAX);
            return true;
        };
        cast.harness.advanceTo(Instant.EPOCH.plus(Duration.ofMinutes(90)));

        refused(LedgerStatus.HELD_BY_A_SERVICE, () -> cast.harness.client(BOB).call(new Money.Refund(escrow)));

        next = call -> call.call(new Money.Release(escrow));
        cast.harness.advance(Duration.ofSeconds(1));
        assertEquals(List.of(20L, 63L, 37L), balances());
    }

    @Test
    void aTimerActsForItsClientAndMayRefundAfterTheDeadline() {
        EscrowId escrow = viaShop(ALICE, new Money.HoldCoins(CAROL.id(), List.of(new CoinId(1)), MINUTE))
                .escrow();
        inShop(ALICE, call -> call.after(MINUTE, new Run()));
        next = call -> {
            call.call(new Money.Refund(escrow));
            return call.call(new Money.Pay(BOB.id(), 15));
        };
        cast.harness.advance(MINUTE);
        assertEquals(List.of(5L, 115L, 0L), balances());
    }

    @Test
    void aListenerThatRefusesARefundKeepsNoCoinsLocked() {
        viaShop(BOB, new Money.HoldCoins(CAROL.id(), List.of(new CoinId(3)), MINUTE));
        viaShop(ALICE, new Money.HoldCoins(CAROL.id(), List.of(new CoinId(1)), MINUTE.plusSeconds(1)));
        cast.harness.expectingFailures().advance(MINUTE.plusSeconds(1));
        assertEquals(List.of(20L, 100L, 0L), balances());
        assertEquals(List.of(), cast.ledger().audit());
        assertEquals(1, cast.harness.failures().size());
    }

    @Test
    void aCoinThatAServiceChoseIsNoEvidenceAndNoTransferOfTheHolder() {
        PaymentSlip slip =
                PaymentSlip.sign(ServiceHarness.groupId(), BOB, 0, List.of(spend(3, 0, ALICE)), Long.MAX_VALUE);
        viaShop(BOB, new Money.Pay(CAROL.id(), 100));
        assertEquals(Optional.of(CAROL.id()), cast.ledger().owner(new CoinId(3)));
        cast.refused(LedgerStatus.HOP_GONE_BY, ALICE, new Redeem(slip));
        cast.refused(LedgerStatus.HOP_GONE_BY, BOB, LedgerCommands.transfer(List.of(spend(3, 0, CAROL))));
    }

    @Test
    void anEscrowIsReleasedInPartsWithChangeAndItsReference() {
        ByteString name = ByteString.copyFromUtf8("order 7");
        EscrowId escrow = viaShop(BOB, new Money.Hold(CAROL.id(), 100, MINUTE, "tea", Optional.of(name)))
                .escrow();
        assertEquals(name, escrow.name());
        refused(
                LedgerStatus.ONLY_FOR_SERVICES,
                () -> cast.harness.client(BOB).call(new Money.ReleasePart(escrow, BOB.id(), 1)));
        viaShop(CAROL, new Money.ReleasePart(escrow, ALICE.id(), 37));
        assertEquals(List.of(57L, 0L, 0L), balances());
        refused(LedgerStatus.INSUFFICIENT_FUNDS, () -> viaShop(CAROL, new Money.ReleasePart(escrow, ALICE.id(), 64)));
        viaShop(CAROL, new Money.Release(escrow));
        assertEquals(List.of(57L, 0L, 63L), balances());
        assertEquals(
                List.of("37 tea leaves 63", "63 tea leaves 0"),
                cast.answer(BOB, new LedgerQueries.StatementOf(BOB.id(), 2)).lines().stream()
                        .map(line -> line.payment().amount() + " "
                                + line.payment().reference().orElseThrow() + " leaves " + line.balance())
                        .toList());
    }
}
