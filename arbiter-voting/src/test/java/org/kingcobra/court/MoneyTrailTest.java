package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.FRAME;
import static org.kingcobra.court.CourtFixture.GOOD;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.POOR;
import static org.kingcobra.court.CourtFixture.PRICE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.court.Deposits.ClaimEscrow;
import org.kingcobra.court.Deposits.ClaimPayment;
import org.kingcobra.court.Deposits.Lock;
import org.kingcobra.court.MoneyTrail.Disputed;
import org.kingcobra.court.MoneyTrail.End;
import org.kingcobra.court.MoneyTrail.State;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Trail;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.RequestId;

/** The money that a case shows. {@link PrivacyTest} has its readers. */
class MoneyTrailTest {
    private static final Duration AFTER_RETENTION = Duration.ofDays(401);
    private static final Optional<MoneyTrail> MISSING =
            Optional.of(new MoneyTrail(Optional.empty(), Optional.empty(), List.of(), Optional.empty(), End.MISSING));

    private final List<MoneyTrail> judged = new ArrayList<>();
    private final CourtFixture court = new CourtFixture(
            Collections.nCopies(5, matter -> {
                judged.add(matter.money().orElseThrow());
                return Panel.Vote.REJECT;
            }),
            Deposits.MOUNT);
    private final Trader employer = court.trader("employer", 1_000);
    private final Trader payer = court.trader("payer", 0);
    private final Trader payee = court.seller("payee", 100);
    private final Payment wage = employer.client.call(new Money.Pay(payer.key, 100, "wage"));

    private Optional<MoneyTrail> money(long number) {
        return court.openCase(number).matter().money();
    }

    private RequestId order() {
        return payer.client.call(new Buy(GOODS, PRICE, "order")).request();
    }

    private long disputeDeposit(long amount) {
        return payee.client.call(new ClaimEscrow(payer.key, payer.client.call(new Lock(payee.key, amount))));
    }

    private void expire(Payment payment) {
        court.pass(AFTER_RETENTION);
        assertEquals(Optional.empty(), court.ledger().hop(payment.number()));
    }

    @Test
    void judgeSeesThePriceAndItsOriginButNoOtherPaymentOfTheBuyer() {
        Payment rent = payer.client.call(new Money.Pay(court.trader("landlord", 0).key, 30));
        RequestId request = order();
        payee.reply(request, POOR);
        payee.client.call(new Contest(payer.dispute(request)));
        court.run();

        MoneyTrail trail = judged.get(0);
        assertEquals(Collections.nCopies(5, trail), judged);
        assertEquals(
                Optional.of(new Disputed(
                        State.IN_ESCROW, payer.key, payee.key, PRICE, "order " + request.message(), Asset.FIRST)),
                trail.disputed());
        assertEquals(List.of(rent.number() + 1, rent.number()), trail.exchanges());
        assertEquals(
                Optional.of(new Payment(
                        wage.number(), wage.time(), employer.key, payer.key, 100, Optional.empty(), wage.kind())),
                trail.origin());
        assertEquals(End.ORIGIN, trail.end());
    }

    @Test
    void denialShowsTheRefundedPriceAlthoughTheBuyerHasSpentItAgain() {
        RequestId ignored = order();
        court.trader("other", 100).buy(payee, GOOD);
        court.pass(FRAME);
        payer.client.call(new Money.Pay(employer.key, 95));

        MoneyTrail trail = money(payer.dispute(ignored)).orElseThrow();
        assertEquals(
                Optional.of(new Disputed(State.REFUNDED, payer.key, payee.key, PRICE, "", Asset.FIRST)),
                trail.disputed());
        assertTrue(trail.provesOrigin(employer.key), trail::toString);
    }

    @Test
    void serviceCanDisputeAPayment() {
        Payment paid = payer.client.call(new Money.Pay(payee.key, 40, "invoice 7"));

        MoneyTrail trail = money(payee.client.call(new ClaimPayment(payer.key, paid.number())))
                .orElseThrow();
        assertEquals(
                Optional.of(new Disputed(State.PAID, payer.key, payee.key, 40, "invoice 7", Asset.FIRST)),
                trail.disputed());
        assertEquals(List.of(), trail.exchanges());
        assertTrue(trail.provesOrigin(employer.key), trail::toString);

        expire(paid);
        assertEquals(MISSING, money(payee.client.call(new ClaimPayment(payer.key, paid.number()))));
    }

    @Test
    void moneyOfAThirdClientLooksLikeMoneyThatNeverExisted() {
        EscrowId foreign = payer.client.call(new Lock(employer.key, 10));
        for (Trader accused : List.of(payer, employer)) {
            assertEquals(MISSING, money(payee.client.call(new ClaimEscrow(accused.key, foreign))));
            assertEquals(MISSING, money(payee.client.call(new ClaimPayment(accused.key, wage.number()))));
        }
        assertEquals(MISSING, money(payee.client.call(new ClaimEscrow(payer.key, new EscrowId(foreign.issuer(), 99)))));
        assertEquals(MISSING, money(payee.client.call(new ClaimPayment(payer.key, -1))));
    }

    @Test
    void delayHidesNoHopFromThePanelOrTheVerdict() {
        long number = disputeDeposit(10);
        Optional<MoneyTrail> atFirst = money(number);
        expire(wage);

        assertTrue(atFirst.orElseThrow().provesOrigin(employer.key));
        assertEquals(atFirst, money(number));
        payer.client.call(new Concede(number));
        assertEquals(
                atFirst,
                ((Verdict.Decision) court.verdict(number).ground()).matter().money());
    }

    @Test
    void hopThatHasLeftTheLedgerIsMarkedAsMissing() {
        expire(wage);

        MoneyTrail trail = money(disputeDeposit(10)).orElseThrow();
        assertEquals(
                List.of(1, Optional.empty(), End.MISSING),
                List.of(trail.exchanges().size(), trail.origin(), trail.end()));
    }

    @Test
    void accusedCannotBlockACaseWithALongTrailOfTheLargestHops() {
        for (int i = 0; i <= Trail.HOPS_MAX; i++) {
            court.authority.call(new Mint(2, Ledger.COINS_MAX - 1, payer.key));
            payer.client.call(new Money.Pay(payer.key, payer.balance() - 1));
            payer.client.call(new Money.Pay(employer.key, 1));
        }

        MoneyTrail trail = money(disputeDeposit(payer.balance())).orElseThrow();
        assertEquals(
                List.of(Trail.HOPS_MAX, End.TOO_LONG), List.of(trail.exchanges().size(), trail.end()));
    }
}
