package com.example.coldchain;

import static com.example.coldchain.ColdChain.Stage.*;
import static org.junit.jupiter.api.Assertions.*;

import com.example.coldchain.ColdChain.*;
import java.math.BigDecimal;
import java.time.*;
import java.util.*;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.*;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.*;
import org.kingcobra.fusion.service.*;
import org.kingcobra.mac.*;

/** Neither litigant may gain from a backlog, an outage, a failing listener or its own silence. */
class BacklogTest {
    record Flood() implements Command<Answer.Done> {}

    record Fill() implements Command<Answer.Done> {}
    /** Has the effect of the authority's refund, whose command is not in the stable API. */
    record CloseEscrow(EscrowId escrow) implements Command<Long> {}

    record Chore() {}

    private boolean isBroken;
    private final ClientId bank = ServiceHarness.identity("bank").id();
    private final ServiceHarness group = ServiceHarness.with(
                    Ledger.mount(LedgerConfiguration.defaults(bank, 1_000_000)),
                    FusionService.MOUNT,
                    Court.mount(CourtRules.defaults(bank, keys("a", "b", "c", "d", "e", "f", "g"))),
                    Services.mount("cold-chain", service -> {
                        service.action(Flood.class, (flood, call) -> call.afterRunningTime(Duration.ZERO, new Chore()));
                        service.capacity(16_000);
                        var ballast = service.map("ballast", Integer.class, String.class);
                        service.action(
                                Fill.class,
                                (fill, call) ->
                                        call.withoutQuota(() -> ballast.update(0, "", old -> "x".repeat(16_000))));
                        service.command(
                                CloseEscrow.class, (close, call) -> call.call(new Money.Refund(close.escrow())));
                        service.timer(Chore.class, (chore, call) -> service.spend(1_500_000));
                        service.on(
                                StageChanged.class,
                                (change, call) ->
                                        call.require(!isBroken || change.stage() != REFUNDED, Refusal.WRONG_STAGE));
                        return new ColdChain(service);
                    }))
            .expectingFailures();
    private final Client shipper = group.client("shipper");
    private final Client carrier = group.client("carrier");
    private final Book terms = new Book(carrier.id(), 100, 8, 2, keys("x", "y", "z"));

    private static List<ClientId> keys(String... names) {
        return Stream.of(names).map(name -> ServiceHarness.identity(name).id()).toList();
    }

    BacklogTest() {
        group.advanceTo(Instant.parse("2030-03-01T08:00:00Z"));
        group.client("bank").call(new LedgerCommands.MintAmount(1_000, shipper.id()));
        group.client("bank").call(new LedgerCommands.MintAmount(1_000, carrier.id()));
    }

    private void flood() {
        for (int chore = 0; chore < 4; chore++) {
            carrier.call(new Flood());
        }
    }

    /** Without the third probe, the round waits for its timer. */
    private void reportHeat(long id) {
        report(id, "x", "sensor-1", 10);
        report(id, "y", "sensor-2", 10);
    }

    private void report(long id, String key, String sensor, int celsius) {
        String channel = FusionService.fullName("cold-chain", Long.toString(id));
        group.client(key)
                .call(new FusionRequests.SubmitValues(
                        channel, List.of(SensorValue.of(sensor, BigDecimal.valueOf(celsius)))));
    }

    @Test
    void aDeliveryHidesNoHeatThatWaitsInABacklog() {
        long spoiled = shipper.call(terms);
        carrier.call(new PickUp(spoiled));
        reportHeat(spoiled);
        flood();
        group.advanceTo(Instant.parse("2030-03-01T09:00:00Z"));

        carrier.call(new Deliver(spoiled));
        group.advance(Duration.ofMinutes(17));
        assertEquals(REFUNDED, shipper.call(new Track(spoiled)).stage());
    }

    @Test
    void warmingTheProbesAfterTheConfirmationChangesNothing() {
        long id = shipper.call(terms);
        carrier.call(new PickUp(id));
        carrier.call(new Deliver(id));
        Shipment delivered = shipper.call(new Confirm(id));
        for (int minute = 0; minute < 20; minute++) {
            reportHeat(id);
            report(id, "z", "sensor-3", 30);
            group.advance(Duration.ofMinutes(1));
        }

        assertEquals(delivered, shipper.call(new Track(id)));
    }

    @Test
    void aBacklogAllowsNeitherALateDeliveryNorALateClaim() {
        long late = shipper.call(terms);
        long punctual = shipper.call(terms);
        List.of(new PickUp(late), new PickUp(punctual), new Deliver(punctual)).forEach(carrier::call);
        shipper.call(new Confirm(punctual));
        group.advance(Duration.ofDays(2).minusSeconds(1));
        flood();

        group.advanceTo(Instant.parse("2030-03-03T08:00:01Z"));

        assertEquals(IN_TRANSIT, shipper.call(new Track(late)).stage(), "the deadline's timer still waits");
        assertTrue(carrier.submit(new Deliver(late)).join().is(Refusal.WRONG_STAGE), "a late delivery");
        assertTrue(
                shipper.submit(new Claim(punctual, "It has thawed.")).join().is(Refusal.WRONG_STAGE), "a late claim");
        group.advance(Duration.ofSeconds(1));
        group.advance(Duration.ofSeconds(1));
        assertEquals(REFUNDED, shipper.call(new Track(late)).stage());
        assertEquals(PAID, shipper.call(new Track(punctual)).stage());
    }

    @Test
    void anOutageUsesUpNeitherTheTripNorTheClaimWindow() {
        long id = shipper.call(terms);
        carrier.call(new PickUp(id));
        group.advanceTo(Instant.parse("2030-03-10T08:00:00Z"));
        carrier.call(new Deliver(id));
        shipper.call(new Confirm(id));
        group.advanceTo(Instant.parse("2030-03-20T08:00:00Z"));

        assertTrue(shipper.submit(new Claim(id, "It has thawed.")).join().isDone());
    }

    @Test
    void aFailingListenerDoesNotPayTheCarrier() {
        long id = shipper.call(terms);
        carrier.call(new PickUp(id));
        isBroken = true;
        for (int minute = 0; minute < 2; minute++) {
            reportHeat(id);
            group.advance(Duration.ofMinutes(1));
        }
        carrier.call(new Deliver(id));
        shipper.call(new Confirm(id));
        group.advance(ColdChain.CLAIM_WINDOW.plusMinutes(5));
        assertEquals(CONFIRMED, shipper.call(new Track(id)).stage());

        isBroken = false;
        group.advance(Duration.ofHours(2));
        assertEquals(REFUNDED, shipper.call(new Track(id)).stage());
        assertEquals(1, shipper.call(new Track(id)).log().minutes(), "the round after the refund changes nothing");
    }

    /** The carrier may have reported too early, or the shipper may have warmed the probes. */
    @Test
    void heatAfterAnUnconfirmedDeliveryIsEvidenceAndTimePaysNobody() {
        long id = shipper.call(terms);
        carrier.call(new PickUp(id));
        carrier.call(new Deliver(id));
        reportHeat(id);
        group.advance(Duration.ofDays(30));
        assertEquals(DELIVERED, shipper.call(new Track(id)).stage());
        assertEquals(
                Optional.of(BigDecimal.TEN), shipper.call(new Track(id)).log().peakCelsius());

        shipper.call(new CourtCommands.Concede(carrier.call(new Claim(id, "Here is the signed receipt."))));
        group.advance(Duration.ofMinutes(1));
        assertEquals(PAID, shipper.call(new Track(id)).stage());
    }

    private long pickUp() {
        long id = shipper.call(terms);
        carrier.call(new PickUp(id));
        return id;
    }

    private Stage stageAfter(Duration time, long id) {
        group.advance(time);
        return shipper.call(new Track(id)).stage();
    }

    /** Reports from the first two probes. */
    private void reportAt(Instant time, long id, double... celsius) {
        for (int probe = 0; probe < 2; probe++) {
            SensorValue value = SensorValue.of("sensor-" + (probe + 1), BigDecimal.valueOf(celsius[probe]))
                    .at(time);
            group.client(probe == 0 ? "x" : "y")
                    .call(new FusionRequests.SubmitValues("cold-chain/" + id, List.of(value)));
        }
    }

    @Test
    void aLostMessageDoesNotLetOneProbeRefundAColdLoad() {
        long id = pickUp();
        reportAt(group.agreedTime(), id, 7.7, 8.6);
        assertEquals(IN_TRANSIT, stageAfter(Duration.ofHours(1), id));
    }

    @Test
    void probesHaveMinutesToSendTheirBuffersAfterAnOutage() {
        long id = pickUp();
        group.advanceTo(Instant.parse("2030-03-01T09:00:00Z"));
        report(id, "z", "sensor-3", 4);
        group.advance(Duration.ofMinutes(14));
        reportAt(Instant.parse("2030-03-01T08:30:00Z"), id, 30, 30);
        assertEquals(REFUNDED, stageAfter(Duration.ofHours(1), id));
    }

    @Test
    void heatBeforeThePickupDoesNotCount() {
        group.advance(Duration.ofSeconds(30));
        long id = pickUp();
        reportAt(group.agreedTime().minusSeconds(20), id, 20, 20);
        assertEquals(IN_TRANSIT, stageAfter(Duration.ofHours(1), id));
    }

    @Test
    void theCarrierCannotClaimBeforeTheShipperHadItsWindow() {
        long id = pickUp();
        carrier.call(new Deliver(id));
        group.advanceTo(Instant.parse("2030-03-10T08:00:00Z"));
        assertTrue(carrier.submit(new Claim(id, "All is fine.")).join().is(Refusal.WRONG_STAGE));
    }

    @Test
    void aSilentShipperKeepsTheBurdenOfProofAndArbitersSeeTheLog() {
        long id = pickUp();
        carrier.call(new Deliver(id));
        reportHeat(id);
        group.advance(ColdChain.CLAIM_WINDOW);
        Matter matter = carrier.call(new CourtCommands.LookUpCase(carrier.call(new Claim(id, "All is fine."))))
                .matter();
        assertEquals("Does shipment 1 lack proof that it was late, lost or spoiled in transit?", matter.subject());
        assertEquals("1 minutes, peak 10, faulty []" + ColdChain.INCOMPLETE + "\nAll is fine.", matter.evidenceText());
    }

    @Test
    void theEvidenceSaysIfASilentProbeStillHoldsBackARound() {
        List<Long> ids = List.of(pickUp(), pickUp());
        ids.forEach(id -> carrier.call(new Deliver(id)));
        ids.forEach(this::reportHeat);
        group.advance(Duration.ofMinutes(1));
        ids.forEach(id -> shipper.call(new Confirm(id)));
        assertEquals(
                "0 minutes, peak unknown, faulty []" + ColdChain.INCOMPLETE + "\nThawed.", evidenceOfClaim(ids.get(0)));
        group.advance(Duration.ofMinutes(16));
        assertEquals("1 minutes, peak 10, faulty []\nThawed.", evidenceOfClaim(ids.get(1)));
    }

    private String evidenceOfClaim(long id) {
        return shipper.call(new CourtCommands.LookUpCase(shipper.call(new Claim(id, "Thawed."))))
                .matter()
                .evidenceText();
    }

    @Test
    void aFullStoreRefusesNoStepAfterThePickup() {
        long id = pickUp();
        carrier.call(new Fill());
        assertFalse(shipper.submit(terms).join().isDone());

        carrier.call(new Deliver(id));
        shipper.call(new Confirm(id));
        assertTrue(shipper.submit(new Claim(id, "It has thawed.")).join().isDone());
    }

    @Test
    void shipmentsEndAfterTheAuthorityHasRefundedTheirEscrows() {
        long confirmed = pickUp(), disputed = pickUp();
        List.of(new Deliver(confirmed), new Deliver(disputed)).forEach(carrier::call);
        shipper.call(new Confirm(confirmed));
        long number = shipper.call(new Claim(disputed, "It has thawed."));
        List.of(confirmed, disputed)
                .forEach(id ->
                        shipper.call(new CloseEscrow(shipper.call(new Track(id)).escrow())));
        shipper.call(new CourtCommands.Concede(number));

        assertEquals(REFUNDED, stageAfter(Duration.ofHours(1), disputed));
        assertEquals(REFUNDED, stageAfter(ColdChain.CLAIM_WINDOW, confirmed));
    }

    @Test
    void aSplitGivesTheClaimantItsShare() {
        long id = shipper.call(terms);
        carrier.call(new PickUp(id));
        carrier.call(new Deliver(id));
        long number = shipper.call(new Claim(id, "Some boxes have thawed."));
        carrier.call(new CourtCommands.OfferSplit(number, 30, 0));
        shipper.call(new CourtCommands.AcceptSplit(number, 30, 0));
        group.advance(Duration.ofMinutes(17));

        assertEquals(SPLIT, shipper.call(new Track(id)).stage());
        assertEquals(
                1_070,
                carrier.call(new LedgerQueries.BalancesOf(List.of(carrier.id())))
                        .get(0)
                        .value());
    }
}
