package com.example.coldchain;

import static com.example.coldchain.ColdChain.Stage.*;
import static org.junit.jupiter.api.Assertions.*;

import com.example.coldchain.ColdChain.*;
import java.math.BigDecimal;
import java.time.*;
import java.util.*;
import java.util.function.Function;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.*;
import org.kingcobra.court.testing.SimulatedArbiters;
import org.kingcobra.fusion.service.*;
import org.kingcobra.fusion.testing.SimulatedSensors;
import org.kingcobra.mac.*;
import org.kingcobra.sim.junit.*;
import org.kingcobra.sim.service.*;

/** States the rules of the contract. The simulator generates all requests, readings, votes and faults. */
class ColdChainTest {
    private static final long FUNDS = 10_000;

    @SimTest
    void everyShipmentPaysTheRightParty(Sim sim) {
        sim.service(ColdChain::new)
                .with(Ledger.mount(LedgerConfiguration.defaults(ServiceSim.operator().id(), 1_000_000)))
                .with(SimulatedSensors.between(-2, 6).withFaulty(1))
                .with(SimulatedArbiters.of(7).withFaulty(2).withRules(rules -> rules.withFeePerSeat(0)))
                .setUpEachClient(client -> new LedgerCommands.MintAmount(FUNDS, client))
                .always(ColdChainTest::moneyFollowsTheStage)
                .always(ColdChainTest::stageFollowsTheEvidence)
                .after(PickUp.class, call -> succeedsExactlyFor(call, call.request().shipment(), BOOKED, ColdChainTest::carrier))
                .after(Deliver.class, call -> succeedsExactlyFor(call, call.request().shipment(), IN_TRANSIT, ColdChainTest::carrier))
                .after(Claim.class, call -> succeedsExactlyFor(call, call.request().shipment(), DELIVERED, Shipment::shipper))
                .after(Book.class, call -> assertTrue(!call.answer().isDone() || isValid(call.request(), call.caller().client())))
                .idleAtEnd(Duration.ofDays(60))
                .atEnd(chain -> chain.shipments().forEach(entry -> assertTrue(
                        Set.of(PAID, REFUNDED).contains(entry.getValue().stage()), "never settled: " + entry)));
    }

    private static ClientId carrier(Shipment shipment) {
        return shipment.terms().carrier();
    }

    private static boolean isValid(Book terms, ClientId shipper) {
        return terms.days() >= 1 && terms.days() <= 30 && Set.copyOf(terms.probes()).size() >= 3 && !terms.carrier().equals(shipper);
    }

    private static void succeedsExactlyFor(Call<?, ?> call, long id, Stage stage, Function<Shipment, ClientId> actor) {
        ServiceView before = call.answer().isDone() ? call.before() : call.after(); // A refusal changes nothing.
        boolean isAllowed = before.askAs(call.caller().client(), new Track(id)).value()
                .filter(shipment -> shipment.stage() == stage && actor.apply(shipment).equals(call.caller().client()))
                .isPresent();
        assertEquals(isAllowed, call.answer().isDone() || call.answer().is(CourtStatus.AGREED_TIME_UNKNOWN));
    }

    private static void moneyFollowsTheStage(ColdChain chain, ServiceView group) {
        Map<ClientId, Long> expected = new HashMap<>();
        group.clients().forEach(client -> expected.put(client, FUNDS));
        chain.shipments().forEach(entry -> {
            Shipment shipment = entry.getValue();
            long price = shipment.terms().price();
            expected.merge(shipment.shipper(), shipment.stage() == REFUNDED ? 0 : -price, Long::sum);
            expected.merge(carrier(shipment), shipment.stage() == PAID ? price : 0, Long::sum);
        });
        expected.forEach((client, balance) ->
                assertEquals(balance, group.ask(new LedgerQueries.BalancesOf(List.of(client))).get(0).value()));
    }

    private static void stageFollowsTheEvidence(ColdChain chain, ServiceView group) {
        chain.shipments().forEach(entry -> {
            Shipment shipment = entry.getValue();
            String channel = FusionService.fullName("cold-chain", entry.getKey().toString());
            boolean hasChannel = group.askAs(shipment.shipper(), new FusionRequests.GetChannel(channel)).isDone();
            assertEquals(Set.of(IN_TRANSIT, DELIVERED, DISPUTED).contains(shipment.stage()), hasChannel, "from pickup to settlement");

            Map<Stage, Instant> times = new EnumMap<>(Stage.class);
            group.events(StageChanged.class).stream()
                    .filter(change -> change.shipment() == entry.getKey())
                    .forEach(change -> assertNull(times.put(change.stage(), change.at()), "a stage never returns"));
            NavigableMap<Instant, FusedValue> minutes = new TreeMap<>();
            group.events(ClosedRound.class).stream()
                    .filter(round -> round.channel().equals(channel))
                    .forEach(round -> round.value().ifPresent(value -> minutes.put(round.time(), value)));
            // The minute of the delivery counts if its round has closed first. Only the log shows that order.
            Instant delivery = times.getOrDefault(DELIVERED, Instant.MAX);
            Instant last = minutes.headMap(delivery, true).size() == shipment.log().minutes() ? delivery : delivery.minusSeconds(60);
            Collection<FusedValue> values = minutes.headMap(last, true).values();
            Set<String> alarmed = new TreeSet<>();
            group.events(AlarmRaised.class).stream()
                    .filter(alarm -> alarm.channel().equals(channel) && !alarm.time().isAfter(last))
                    .forEach(alarm -> alarmed.addAll(alarm.sensors()));
            Optional<BigDecimal> peak = values.stream().map(FusedValue::estimate).max(Comparator.naturalOrder());
            assertEquals(new Log(values.size(), peak, alarmed), shipment.log());

            BigDecimal limit = BigDecimal.valueOf(shipment.terms().limitCelsius());
            boolean wasTooWarm = values.stream().anyMatch(value -> value.lower().compareTo(limit) > 0);
            assertEquals(stageByContract(entry.getKey(), shipment, times, wasTooWarm, group), shipment.stage());
        });
    }

    /** Heat or lateness refunds the shipper, a verdict decides a claim, and otherwise the carrier is paid. */
    private static Stage stageByContract(long id, Shipment shipment, Map<Stage, Instant> times, boolean wasTooWarm, ServiceView group) {
        if (wasTooWarm) {
            return REFUNDED;
        } else if (times.containsKey(DISPUTED)) {
            Optional<Stage> decided = group.events(Verdict.class).stream()
                    .filter(verdict -> verdict.ground() instanceof Verdict.Decision decision
                            && decision.matter().subject().contains(" " + id + " ")
                            && decision.matter().accused().equals(carrier(shipment)))
                    .map(verdict -> verdict.isForClaimant() ? REFUNDED : PAID)
                    .findFirst();
            return shipment.stage() == DISPUTED ? DISPUTED : decided.orElse(DISPUTED); // The handler runs a moment later.
        } else if (times.containsKey(DELIVERED)) {
            return group.now().isBefore(times.get(DELIVERED).plus(Duration.ofDays(2))) ? DELIVERED : PAID;
        } else if (group.now().isBefore(times.get(BOOKED).plus(Duration.ofDays(shipment.terms().days())))) {
            return times.containsKey(IN_TRANSIT) ? IN_TRANSIT : BOOKED;
        }
        return REFUNDED;
    }
}
