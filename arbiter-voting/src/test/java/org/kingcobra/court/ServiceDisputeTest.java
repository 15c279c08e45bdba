package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.RESPONSE;
import static org.kingcobra.court.CourtFixture.assertRefused;
import static org.kingcobra.court.CourtFixture.key;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.CourtCase.Phase;
import org.kingcobra.court.CourtCommands.AcceptSplit;
import org.kingcobra.court.CourtCommands.Appeal;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.DecideCase;
import org.kingcobra.court.CourtCommands.Dismiss;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.ListWaitingCases;
import org.kingcobra.court.CourtCommands.OfferSplit;
import org.kingcobra.court.CourtCommands.RevealNonce;
import org.kingcobra.court.CourtCommands.WaitingCases;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.Verdict.Outcome;
import org.kingcobra.court.client.Judge;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;

/** A user's service holds a price in escrow, and lets the court decide who gets it. Neither litigant is a member. */
class ServiceDisputeTest {
    private static final long PRICE = 40;
    private static final Duration WEEKS = Duration.ofDays(14);
    private static final String OFFENSE = "spoiled goods";

    record Complain(String shipment, ClientId carrier, String question, String evidence, boolean isSlow)
            implements Command<Long> {}

    /** The handler takes the key for an id, as if it had stored that id before it became a later key. */
    record Accuse(ClientKey carrier) implements Command<Long> {}

    record Freeze(boolean isFrozen) implements Command<Done> {}

    record Settled(String shipment, Outcome outcome, ClientId client) {}

    enum Refusal {
        FROZEN
    }

    private static final class Shipping {
        Shipping(Definition service) {
            ServiceMap<String, EscrowId> prices = service.map("prices", String.class, EscrowId.class);
            ServiceCell<Boolean> frozen = service.cell("frozen", Boolean.class, false);
            Disputes.Handler<String> settle = (shipment, verdict, call) -> {
                call.require(!frozen.get(), Refusal.FROZEN);
                EscrowId price = prices.remove(shipment).orElseThrow();
                call.call(verdict.isForClaimant() ? new Money.Refund(price) : new Money.Release(price));
                call.publish(new Settled(shipment, verdict.outcome().orElseThrow(), call.client()));
            };
            Disputes.SplitHandler<String> divide = (shipment, split, call) -> {
                split.pay(call, prices.remove(shipment).orElseThrow());
                call.publish(new Settled(shipment, Outcome.SPLIT, call.client()));
            };
            Disputes<String> quick = Disputes.declare(service, OFFENSE, String.class, settle);
            Disputes<String> slow = Disputes.declare(service, "lost goods", String.class, WEEKS, settle, divide);
            service.event(Settled.class);
            service.command(
                    Accuse.class, (claim, call) -> slow.open(call, "truck 8", claim.carrier.asId(), "Lost?", ""));
            service.action(Freeze.class, (freeze, call) -> frozen.set(freeze.isFrozen));
            service.command(Complain.class, (claim, call) -> {
                Disputes<String> claims = claim.isSlow ? slow : quick;
                prices.put(
                        claim.shipment,
                        call.call(new Money.Hold(claim.carrier, PRICE)).escrow());
                return claims.open(call, claim.shipment, claim.carrier, claim.question, claim.evidence);
            });
        }
    }

    /** Uses the same offense and keys. If it got the verdict of another service, that verdict would never be delivered. */
    private static final class Bystander {
        Bystander(Definition service) {
            Disputes.declare(
                    service, OFFENSE, String.class, (shipment, verdict, call) -> call.require(false, Refusal.FROZEN));
        }
    }

    private Vote vote = Vote.UPHOLD;
    private final Mount shipping = Services.mount("shipping", Shipping::new);
    private final CourtFixture court =
            new CourtFixture(Collections.<Judge>nCopies(9, matter -> vote), shipping, Services.mount(Bystander::new));
    private final Trader shipper = court.trader("shipper", 100);
    private final Trader carrier = court.trader("carrier", 0);
    private final List<Settled> settled = new ArrayList<>();

    ServiceDisputeTest() {
        shipper.stop();
        carrier.stop();
        shipper.client.on(Settled.class, settled::add);
    }

    @AfterEach
    void noCoinStaysLocked() {
        court.assertSound();
        assertEquals(
                List.of(0L, 0L),
                List.of(court.ledger().supply().escrowed(), court.ledger().balance(Money.account(Court.TAG))));
    }

    private long complain(boolean isSlow) {
        return shipper.client.call(new Complain("truck 7", carrier.key, "Spoiled?", "9 degrees", isSlow));
    }

    private void drawPanel(long number) {
        carrier.litigant.contest(number).join().orThrow();
        shipper.litigant.proceed(number).join().orThrow();
        carrier.litigant.proceed(number).join().orThrow();
    }

    private void dismissAll() {
        IntStream.range(0, 9).forEach(i -> court.authority.call(new Dismiss(key("arbiter " + i))));
    }

    private void assertSettledOnce(Outcome outcome, long ofShipper, long ofCarrier) {
        court.run();
        court.pass(Duration.ofDays(1));
        assertEquals(List.of(new Settled("truck 7", outcome, shipper.key)), settled);
        assertEquals(List.of(ofShipper, ofCarrier), List.of(shipper.balance(), carrier.balance()));
        assertEquals(List.of(), carrier.record().integrity().scores());
    }

    @Test
    void noDisputeOpensAgainstAnIdThatASplitCouldNotPay() {
        Identity later = ServiceHarness.identity("later key");
        carrier.client.call(ClientRequests.ReplaceKey.signedBy(later, carrier.client.groupId(), carrier.key));
        assertRefused(LedgerStatus.PAYEE_UNKNOWN, shipper.client, new Accuse(ClientKey.of(later.id())));

        long number = shipper.client.call(new Complain("truck 9", later.id(), "Lost?", "", /* isSlow= */ true));
        assertEquals(carrier.key, court.openCase(number).matter().accused());
        court.harness.client(later).call(new Concede(number));
        court.pass(Duration.ofDays(1));
    }

    @Test
    void concessionRefundsThePriceAndTheFee() {
        long number = complain(false);
        assertEquals("9 degrees", court.openCase(number).matter().evidenceText());
        assertRefused(CourtStatus.NOT_YOUR_TURN, court.authority, new Concede(number));
        carrier.client.call(new Concede(number));
        assertSettledOnce(Outcome.CONCEDED, 100, 0);
    }

    @Test
    void accusedWithoutCoinsContestsBeforeARandomPanel() {
        vote = Vote.REJECT;
        long number = complain(false);
        drawPanel(number);
        assertEquals(5, court.openCase(number).panel().seats());
        court.run();
        shipper.client.call(new Concede(number));
        assertSettledOnce(Outcome.REJECTED, 55, PRICE);
    }

    @Test
    void appealOverturnsTheFirstPanelAndTheWinnerGetsItsFeeBack() {
        long number = complain(false);
        drawPanel(number);
        court.run();
        shipper.client.call(new Money.Pay(carrier.key, 9));
        carrier.client.call(new Appeal(number));
        assertEquals(List.of(9, 0L), List.of(court.openCase(number).panel().seats(), carrier.balance()));
        vote = Vote.REJECT;
        assertSettledOnce(Outcome.REJECTED, 55 - 9, PRICE + 9);
    }

    @Test
    void accusedThatLosesItsAppealPaysTheArbiters() {
        long number = complain(false);
        drawPanel(number);
        court.run();
        shipper.client.call(new Money.Pay(carrier.key, 9));
        carrier.client.call(new Appeal(number));
        assertSettledOnce(Outcome.UPHELD, 100 - 9, 0);
    }

    /** The timer that ends the time to appeal has an arbiter as its client. */
    @Test
    void courtPaysNoAppealForAnAbsentAccused() {
        long number = complain(false);
        carrier.client.call(new Contest(number, CourtCase.commitment(Digest.ZERO), /* appealIfAbsent= */ true));
        shipper.client.call(new RevealNonce(number, Digest.ZERO));
        carrier.client.call(new RevealNonce(number, Digest.ZERO));
        court.run();
        court.pass(RESPONSE);
        assertSettledOnce(Outcome.UPHELD, 95, 0);
    }

    @Test
    void allArbitersVoteIfTheAccusedIsSilent() {
        long number = complain(false);
        court.pass(RESPONSE);
        assertEquals(9, court.openCase(number).panel().seats());
        assertSettledOnce(Outcome.UPHELD, 95, 0);
    }

    @Test
    void arbitersGetTheirWholeResponseTimeAfterAnOutage() {
        long number = complain(false);
        carrier.client.call(new Contest(number));
        court.harness.advanceTo(court.harness.agreedTime().plus(Duration.ofDays(90)));
        assertEquals(
                court.harness.agreedTime().plus(RESPONSE),
                court.openCase(number).deadline());
        court.pass(RESPONSE.minusSeconds(1));
        assertEquals(Phase.SEAL, court.openCase(number).phase());
        assertSettledOnce(Outcome.UPHELD, 95, 0);
    }

    @Test
    void allArbitersVoteIfTheClaimantIsSilent() {
        long number = complain(false);
        carrier.litigant.contest(number).join().orThrow();
        court.pass(RESPONSE);
        assertEquals(9, court.openCase(number).panel().seats());
        assertSettledOnce(Outcome.UPHELD, 95, 0);
    }

    @Test
    void accusedCannotSwapItsNonceOrGetASecondDraw() {
        long number = complain(false);
        carrier.litigant.contest(number).join().orThrow();
        long sequence = court.harness.sequence();
        assertTrue(carrier.litigant.proceed(number).join().is(CourtStatus.NOT_YOUR_TURN));
        assertEquals(sequence, court.harness.sequence(), "an early nonce must not reach the replicas");
        shipper.litigant.proceed(number).join().orThrow();
        assertRefused(CourtStatus.SEAL_MISMATCH, carrier.client, new RevealNonce(number, Digest.ZERO));
        court.pass(RESPONSE);
        assertEquals(9, court.openCase(number).panel().seats());
        assertSettledOnce(Outcome.UPHELD, 95, 0);
    }

    @Test
    void noncesOfBothLitigantsSeedTheDraw() {
        long number = complain(false);
        carrier.litigant.contest(number).join().orThrow();
        Set<Digest> seeds = new HashSet<>(Set.of(court.openCase(number).seed()));
        for (Trader trader : List.of(shipper, carrier)) {
            trader.litigant.proceed(number).join().orThrow();
            assertTrue(seeds.add(court.openCase(number).seed()));
        }
        court.run();
        carrier.client.call(new Concede(number));
        assertSettledOnce(Outcome.UPHELD, 95, 0);
    }

    @Test
    void claimantWithdrawsAfterAContest() {
        long number = complain(false);
        carrier.litigant.contest(number).join().orThrow();
        shipper.client.call(new Concede(number));
        assertSettledOnce(Outcome.ABANDONED, 55, PRICE);
    }

    @Test
    void caseWaitsForYearsAndIsReportedUnderItsService() {
        long number = complain(false);
        carrier.client.call(new Contest(number));
        Instant since = court.openCase(number).deadline();
        long before = court.harness.sequence();
        court.pass(Duration.ofDays(730));
        assertTrue(court.harness.sequence() - before < 50, "few timers");
        assertEquals(
                List.of(new WaitingCases("shipping", 1, number, since)), shipper.client.call(new ListWaitingCases()));
        assertSettledOnce(Outcome.UPHELD, 95, 0);
        assertEquals(List.of(), shipper.client.call(new ListWaitingCases()));
    }

    @Test
    void authorityDecidesIfAllArbitersLeave() {
        long number = complain(false);
        dismissAll();
        carrier.client.call(new Contest(number));
        DecideCase order = new DecideCase(number, 100, "the logger shows 9 degrees");
        assertRefused(CourtStatus.NOT_THE_AUTHORITY, shipper.client, order);
        court.authority.call(order);
        assertSettledOnce(Outcome.AWARDED, 100, 0);
        assertTrue(court.verdict(number).explanation().endsWith(order.reason()));
    }

    @Test
    void splitIsPaidByItsOwnHandlerAndKeepsTheFeeOfAPanel() {
        vote = Vote.ABSTAIN;
        long number = complain(true);
        carrier.client.call(new Contest(number));
        court.run();
        carrier.client.call(new OfferSplit(number, 26, 9));
        shipper.client.call(new AcceptSplit(number, 26, 9));
        assertSettledOnce(Outcome.SPLIT, 55 + 10, 30);
    }

    @Test
    void splitOfARefundedEscrowPaysNothing() {
        long number = complain(true);
        court.authority.call(new RefundEscrows(shipping.tag(), 1, Long.MAX_VALUE));
        court.pass(Duration.ZERO);
        court.authority.call(new DecideCase(number, 50, "unclear"));
        assertSettledOnce(Outcome.SPLIT, 100, 0);
    }

    @Test
    void splitIsRefusedWithoutItsHandlerAndALateConcessionCostsTheFee() {
        long number = complain(false);
        carrier.client.call(new Contest(number));
        assertRefused(CourtStatus.SPLIT_NOT_SUPPORTED, carrier.client, new OfferSplit(number, 50, 0));
        assertRefused(CourtStatus.SPLIT_NOT_SUPPORTED, court.authority, new DecideCase(number, 50, "unclear"));
        carrier.client.call(new Concede(number));
        assertSettledOnce(Outcome.CONCEDED, 95, 0);
    }

    @Test
    void arbitersThatLeaveDoNotCancelAnAppeal() {
        long number = complain(false);
        drawPanel(number);
        vote = Vote.REJECT;
        court.run();
        court.openCase(number).panel().ballots().stream()
                .limit(4)
                .forEach(ballot -> court.authority.call(new Dismiss(ballot.arbiter())));
        vote = Vote.UPHOLD;
        shipper.client.call(new Appeal(number));
        court.run();
        court.pass(Duration.ofDays(1));
        assertEquals(List.of(new Settled("truck 7", Outcome.UPHELD, shipper.key)), settled);
    }

    @Test
    void refusingHandlerUndoesNoVoteAndGetsItsVerdictLater() {
        shipper.client.call(new Freeze(true));
        long number = complain(false);
        carrier.client.call(new Contest(number));
        assertThrows(IllegalStateException.class, court::run, "the harness reports the failure");
        assertEquals(List.of(Outcome.UPHELD, List.of()), List.of(court.outcome(number), settled));
        shipper.client.call(new Freeze(false));
        assertSettledOnce(Outcome.UPHELD, 95, 0);
    }

    @Test
    void escrowOutlastsEightStepsOfTwoWeeks() {
        vote = Vote.REJECT;
        long number = complain(true);
        shipper.start();
        carrier.start();
        List<Phase> phases = new ArrayList<>();
        while (settled.isEmpty()) {
            court.pass(WEEKS.minusSeconds(1));
            CourtCase open = court.openCase(number);
            phases.add(open.phase());
            open.awaited()
                    .forEach(key -> Objects.requireNonNull(court.programs.get(key))
                            .get()
                            .join());
            court.pass(Duration.ZERO);
        }
        assertEquals(8, phases.size(), phases::toString);
        assertSettledOnce(Outcome.REJECTED, 55 - 9, PRICE);
    }

    @Test
    void badDisputesAreRefusedAndCostNothing() {
        assertRefused(
                CourtStatus.ACCUSES_ITSELF,
                shipper.client,
                new Complain("truck 7", shipper.key, "Spoiled?", "", false));
        for (String question : List.of(" ", "?".repeat(513))) {
            assertRefused(
                    CourtStatus.CLAIM_MALFORMED,
                    shipper.client,
                    new Complain("truck 7", carrier.key, question, "", false));
        }
        assertRefused(
                CourtStatus.CLAIM_MALFORMED,
                shipper.client,
                new Complain("truck 7", carrier.key, "Spoiled?", "9".repeat(16_385), false));
        long number = complain(false);
        assertRefused(
                CourtStatus.ALREADY_DISPUTED,
                shipper.client,
                new Complain("truck 7", carrier.key, "Again?", "", false));
        carrier.client.call(new Concede(number));
        assertSettledOnce(Outcome.CONCEDED, 100, 0);
    }

    @Test
    void disputeWaitsIfOnlyItsLitigantsAreArbiters() {
        dismissAll();
        court.authority.call(new Enroll(carrier.key));
        long number = complain(false);
        court.pass(WEEKS);
        assertEquals(List.of(), court.openCase(number).awaited());
        court.enrollHonest(0);
        court.pass(Duration.ZERO);
        assertSettledOnce(Outcome.UPHELD, 95, 0);
    }
}
