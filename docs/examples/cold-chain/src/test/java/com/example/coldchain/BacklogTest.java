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

/** Commands do not wait for overdue timers, so a party could keep the group busy and then act after its deadline. */
class BacklogTest {
    record Flood() implements Command<Answer.Done> {}
    record Chore() {}

    private final ClientId bank = ServiceHarness.identity("bank").id();
    private final ServiceHarness group = ServiceHarness.with(
            Ledger.mount(LedgerConfiguration.defaults(bank, 1_000_000)),
            FusionService.MOUNT,
            Court.mount(CourtRules.defaults(bank, keys("a", "b", "c", "d", "e", "f", "g"))),
            Services.mount(ColdChain::new),
            Services.mount("busy", service -> {
                service.action(Flood.class, (flood, call) -> call.after(Duration.ZERO, new Chore()));
                service.timer(Chore.class, (chore, call) -> service.spend(1_500_000));
                return "busy";
            }));
    private final Client shipper = group.client("shipper");
    private final Client carrier = group.client("carrier");
    private final Book terms = new Book(carrier.id(), 100, 8, 2, keys("x", "y", "z"));

    private static List<ClientId> keys(String... names) {
        return Stream.of(names).map(name -> ServiceHarness.identity(name).id()).toList();
    }

    BacklogTest() {
        group.advanceTo(Instant.parse("2030-03-01T08:00:00Z"));
        group.client("bank").call(new LedgerCommands.MintAmount(1_000, shipper.id()));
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
        group.client(key).call(new FusionRequests.SubmitValues(channel, List.of(SensorValue.of(sensor, BigDecimal.valueOf(celsius)))));
    }

    @Test
    void aDeliveryHidesNoHeatThatWaitsInABacklog() {
        long spoiled = shipper.call(terms);
        carrier.call(new PickUp(spoiled));
        reportHeat(spoiled);
        flood();
        group.advanceTo(Instant.parse("2030-03-01T09:00:00Z"));

        carrier.call(new Deliver(spoiled));
        group.advance(Duration.ofMinutes(1));
        group.advance(Duration.ofMinutes(1));
        assertEquals(REFUNDED, shipper.call(new Track(spoiled)).stage());
    }

    @Test
    void whoeverWarmsTheProbesAfterTheDeliveryChangesNothing() {
        long id = shipper.call(terms);
        carrier.call(new PickUp(id));
        Shipment delivered = carrier.call(new Deliver(id));
        for (int minute = 0; minute < 10; minute++) {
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
        flood();

        group.advanceTo(Instant.parse("2030-03-03T09:00:00Z"));

        assertEquals(IN_TRANSIT, shipper.call(new Track(late)).stage(), "the deadline's timer still waits");
        assertTrue(carrier.submit(new Deliver(late)).join().is(Refusal.WRONG_STAGE), "a late delivery");
        assertTrue(shipper.submit(new Claim(punctual, "It has thawed.")).join().is(Refusal.WRONG_STAGE), "a late claim");
        group.advance(Duration.ofSeconds(1));
        group.advance(Duration.ofSeconds(1));
        assertEquals(REFUNDED, shipper.call(new Track(late)).stage());
        assertEquals(PAID, shipper.call(new Track(punctual)).stage());
    }
}
