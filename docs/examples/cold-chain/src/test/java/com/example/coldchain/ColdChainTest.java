package com.example.coldchain;

import static com.example.coldchain.ColdChain.Refusal.*;
import static com.example.coldchain.ColdChain.Stage.*;
import static com.example.coldchain.Haulage.FUNDS;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.*;

import com.example.coldchain.ColdChain.*;
import java.math.BigDecimal;
import java.time.*;
import java.util.*;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.kingcobra.bft.*;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.*;
import org.kingcobra.fusion.service.*;
import org.kingcobra.fusion.service.ChannelRules.*;
import org.kingcobra.fusion.testing.SimulatedSensors;
import org.kingcobra.mac.*;
import org.kingcobra.sim.junit.*;
import org.kingcobra.sim.service.*;

/** States the rules of the contract. The simulator generates the requests, readings, votes, outages and faults. */
class ColdChainTest {
    private static final Set<Stage> SETTLED = Set.of(PAID, SPLIT, REFUNDED);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration GRACE = Duration.ofMinutes(15);

    private final Set<Stage> reached = EnumSet.noneOf(Stage.class);
    private int runs;

    @SimTest
    void everyShipmentPaysTheRightLitigant(Sim sim) {
        sim.service(ColdChain::new)
                .with(Haulage.SETUP)
                .always(ColdChainTest::moneyFollowsTheEvidence)
                .after(Book.class, ColdChainTest::acceptsExactlyTheValidTerms)
                .after(
                        PickUp.class,
                        observed ->
                                moves(observed, observed.request().shipment(), IN_TRANSIT, Set.of(), Set.of(BOOKED)))
                .after(
                        Deliver.class,
                        observed ->
                                moves(observed, observed.request().shipment(), DELIVERED, Set.of(), Set.of(IN_TRANSIT)))
                .after(
                        Confirm.class,
                        observed ->
                                moves(observed, observed.request().shipment(), CONFIRMED, Set.of(DELIVERED), Set.of()))
                .after(
                        Claim.class,
                        observed -> moves(
                                observed,
                                observed.request().shipment(),
                                DISPUTED,
                                Set.of(DELIVERED, CONFIRMED),
                                Set.of(DELIVERED)))
                .after(PickUp.class, ColdChainTest::measuresWithTheAgreedProbes)
                .after(Claim.class, ColdChainTest::accusesTheOtherSide)
                .idleAtEnd(Duration.ofDays(60))
                .atEnd(this::noMoneyIsLocked);
        sim.example(2, ColdChainTest::termsAtTheirLimits);
        sim.example(5, ColdChainTest::readingsAtTheLimit);
        sim.example(5, ColdChainTest::heatAroundTheDelivery);
        sim.example(5, ColdChainTest::probesFailInEveryStage);
        sim.example(2, ColdChainTest::lastMomentsAfterOutages);
        sim.example(5, ColdChainTest::roundsAroundTheSettlement);
    }

    /**
     * A rule about a stage that no run reaches is not tested. A replay or an early failure has too few runs to tell.
     */
    @AfterEach
    void everyStageWasReached() {
        assertTrue(runs < 200 || reached.equals(EnumSet.allOf(Stage.class)), "reached only " + reached);
    }

    private static void acceptsExactlyTheValidTerms(Call<Book, Long> observed) {
        Book terms = observed.request();
        ClientId shipper = observed.caller().client();
        int probes = Set.copyOf(terms.probes()).size();
        boolean isValid = terms.days() >= 1
                && terms.days() <= 30
                && terms.price() > 0
                && !terms.carrier().equals(shipper)
                && probes == terms.probes().size()
                && probes >= 3
                && probes <= 9;
        assertEquals(!isValid, observed.answer().is(INVALID_TERMS));
        if (observed.answer().isDone()) {
            Shipment booked = observed.after().ask(new Track(observed.answer().orThrow()));
            assertEquals(List.of(shipper, terms, BOOKED), List.of(booked.shipper(), booked.terms(), booked.stage()));
        } else if (isValid) {
            assertTrue(terms.price()
                    > observed.after()
                            .ask(new LedgerQueries.BalancesOf(List.of(shipper)))
                            .get(0)
                            .value());
        }
    }

    /** A command leads to the next stage if, and only if, its sender may send it in the stage before. */
    private static void moves(Call<?, ?> observed, long id, Stage next, Set<Stage> byShipper, Set<Stage> byCarrier) {
        List<StageChanged> changes = observed.after().events(StageChanged.class).stream()
                .filter(change -> change.shipment() == id)
                .toList();
        assertEquals(changes.isEmpty(), observed.answer().is(UNKNOWN_SHIPMENT));
        if (changes.isEmpty() || observed.answer().is(CourtStatus.AGREED_TIME_UNKNOWN)) {
            return;
        }
        Shipment shipment = observed.after().ask(new Track(id));
        ClientId sender = observed.caller().client();
        Set<Stage> allowed = sender.equals(shipment.shipper())
                ? byShipper
                : sender.equals(shipment.terms().carrier()) ? byCarrier : Set.of();
        Stage before = changes.get(changes.size() - (observed.answer().isDone() ? 2 : 1))
                .stage();
        boolean isLate = before == CONFIRMED
                && observed.after()
                                .runningTimeSince(shipment.since().get(CONFIRMED))
                                .toDays()
                        >= 2;
        boolean isEarly = before == DELIVERED
                && !sender.equals(shipment.shipper())
                && observed.after()
                                .runningTimeSince(shipment.since().get(DELIVERED))
                                .toDays()
                        < 2;
        assertEquals(
                allowed.contains(before) && !isLate && !isEarly,
                observed.answer().isDone(),
                "in the stage " + before);
        if (observed.answer().isDone()) {
            assertEquals(new StageChanged(id, next, observed.after().now()), changes.get(changes.size() - 1));
            assertTrue(next == DISPUTED || shipment.equals(observed.answer().orThrow()), "the answer is the new state");
        } else {
            assertTrue(observed.answer().is(allowed.isEmpty() ? NOT_YOUR_SHIPMENT : WRONG_STAGE)
                    || (next == DISPUTED && before == CONFIRMED));
        }
    }

    private static void measuresWithTheAgreedProbes(Call<PickUp, Shipment> observed) {
        observed.answer()
                .value()
                .ifPresent(shipment -> assertEquals(
                        ChannelRules.periodic(
                                        new Unit("Cel", 2),
                                        MINUTE,
                                        new BigDecimal("0.5"),
                                        1,
                                        Sensor.numbered(shipment.terms().probes()))
                                .with(new CloseRule(MINUTE, GRACE)),
                        observed.after()
                                .ask(new FusionRequests.GetChannel(
                                        channel(observed.request().shipment())))
                                .rules()));
    }

    private static void accusesTheOtherSide(Call<Claim, Long> observed) {
        observed.answer().value().ifPresent(number -> {
            Shipment shipment =
                    observed.after().ask(new Track(observed.request().shipment()));
            Matter matter =
                    observed.after().ask(new CourtCommands.LookUpCase(number)).matter();
            boolean isByShipper = observed.caller().client().equals(shipment.shipper());
            assertEquals(isByShipper ? shipment.terms().carrier() : shipment.shipper(), matter.accused());
            assertEquals(!isByShipper, matter.subject().contains("lack proof"), matter.subject());
            Log log = shipment.log();
            String peak = log.peakCelsius().map(BigDecimal::toPlainString).orElse("unknown");
            assertEquals(
                    log.minutes() + " minutes, peak " + peak + ", faulty " + log.faultyProbes() + "\n"
                            + observed.request().complaint(),
                    matter.evidenceText().replace(ColdChain.INCOMPLETE, ""));
        });
    }

    /** An unconfirmed delivery has no deadline, but either side can take it to the court. */
    private void noMoneyIsLocked(ColdChain chain, ServiceView group) {
        chain.shipments()
                .forEach(entry -> assertTrue(
                        SETTLED.contains(entry.getValue().stage())
                                || entry.getValue().stage() == DELIVERED,
                        () -> "never settled: " + entry));
        group.events(StageChanged.class).forEach(change -> reached.add(change.stage()));
        runs++;
    }

    /** This runs after every change, so it reads each kind of event once, and asks one query for all shipments. */
    private static void moneyFollowsTheEvidence(ColdChain chain, ServiceView group) {
        var changes = group.events(StageChanged.class).stream().collect(groupingBy(StageChanged::shipment));
        var rounds = group.events(ClosedRound.class).stream().collect(groupingBy(ClosedRound::channel));
        var alarms = group.events(AlarmRaised.class).stream().collect(groupingBy(AlarmRaised::channel));
        var verdicts = group.events(Verdict.class).stream()
                .filter(verdict -> verdict.outcome().isPresent())
                .collect(groupingBy(
                        verdict -> Long.valueOf(matter(verdict).subject().split(" ")[2])));
        Map<ClientId, Long> gains = new HashMap<>();
        Set<String> channels = new TreeSet<>();
        chain.shipments().forEach(entry -> {
            Shipment shipment = entry.getValue();
            String channel = channel(entry.getKey());
            Map<Stage, Instant> times = new EnumMap<>(Stage.class);
            changes.remove(entry.getKey())
                    .forEach(change -> assertNull(times.put(change.stage(), change.at()), "a stage never returns"));
            assertEquals(times, shipment.since());
            assertEquals(Collections.max(times.keySet()), shipment.stage());

            Trip trip = new Trip(shipment, times, group);
            boolean wasTooWarm =
                    trip.checkLog(rounds.getOrDefault(channel, List.of()), alarms.getOrDefault(channel, List.of()));
            long price = shipment.terms().price();
            long part = wasTooWarm ? 0 : trip.checkSettlement(verdicts.getOrDefault(entry.getKey(), List.of()));
            if (wasTooWarm || trip.isSettled()) {
                assertEquals(part == 0 ? REFUNDED : part == price ? PAID : SPLIT, shipment.stage());
                gains.merge(shipment.terms().carrier(), part, Long::sum);
            } else if (shipment.stage() != BOOKED) {
                channels.add(channel);
            }
            gains.merge(shipment.shipper(), trip.isSettled() ? -part : -price, Long::sum);
        });
        assertEquals(Map.of(), changes, "no shipment is forgotten");
        assertEquals(
                group.clients().stream()
                        .map(client -> FUNDS + gains.getOrDefault(client, 0L))
                        .toList(),
                group.ask(new LedgerQueries.BalancesOf(group.clients())).stream()
                        .map(LedgerQueries.Balance::value)
                        .toList());
        assertEquals(
                List.copyOf(channels),
                group.ask(new FusionRequests.ListChannels(Optional.empty())),
                "from pickup to settlement");
    }

    /** One shipment, with the time at which each of its stages began. */
    private record Trip(Shipment shipment, Map<Stage, Instant> times, ServiceView group) {
        boolean isSettled() {
            return SETTLED.contains(shipment.stage());
        }

        /** The running time from a moment to the settlement, or to the present. */
        Duration openSince(Instant start) {
            return group.runningTimeSince(start)
                    .minus(isSettled() ? group.runningTimeSince(times.get(shipment.stage())) : Duration.ZERO);
        }

        boolean endsBefore(ClosedRound round, Stage stage) {
            return !round.time().plus(MINUTE).isAfter(times.getOrDefault(stage, Instant.MAX));
        }

        /**
         * The log has all minutes from the pickup to the confirmation, but the newest may be on its way. Returns
         * whether heat has ended the trip.
         */
        boolean checkLog(List<ClosedRound> rounds, List<AlarmRaised> alarms) {
            Log log = new Log(0, Optional.empty(), Set.of());
            boolean wasTooWarm = false;
            for (ClosedRound round : rounds) {
                if (round.time().isBefore(times.get(IN_TRANSIT))) {
                    continue;
                }
                boolean isOwed = (endsBefore(round, CONFIRMED)
                                && openSince(round.time()).minus(GRACE).toMinutes() >= 2)
                        || (endsBefore(round, DELIVERED) && isSettled() && shipment.stage() != REFUNDED);
                if (wasTooWarm
                        || round.time().isAfter(times.getOrDefault(CONFIRMED, Instant.MAX))
                        || (!isOwed && log.equals(shipment.log()))) {
                    break;
                }
                if (round.value().isPresent()) {
                    FusedValue value = round.value().get();
                    log = new Log(
                            log.minutes() + 1,
                            Optional.of(
                                    log.peakCelsius().orElse(value.estimate()).max(value.estimate())),
                            log.faultyProbes());
                    BigDecimal proven = round.watch().silent().isEmpty()
                            ? value.lower()
                            : value.upper().subtract(BigDecimal.ONE);
                    wasTooWarm = endsBefore(round, DELIVERED)
                            && proven.compareTo(
                                            BigDecimal.valueOf(shipment.terms().limitCelsius()))
                                    > 0;
                }
                if (!wasTooWarm) { // An alarm follows its round, and the log of a settled shipment is final.
                    Set<String> faulty = new TreeSet<>(log.faultyProbes());
                    alarms.stream()
                            .filter(alarm -> alarm.round() == round.round())
                            .forEach(alarm -> faulty.addAll(alarm.sensors()));
                    log = new Log(log.minutes(), log.peakCelsius(), faulty);
                }
            }
            assertEquals(log, shipment.log());
            return wasTooWarm;
        }

        /**
         * A verdict decides a claim, an unused claim window pays, and a late delivery refunds. Returns the carrier's
         * part.
         */
        long checkSettlement(List<Verdict> verdicts) {
            long price = shipment.terms().price();
            if (!verdicts.isEmpty()) {
                Verdict verdict = verdicts.get(0);
                BigDecimal share = BigDecimal.valueOf(((Verdict.Decision) verdict.ground()).claimantPercent(), 2);
                long awarded = share.multiply(BigDecimal.valueOf(price)).longValue();
                long part = matter(verdict).claimant().equals(shipment.shipper()) ? price - awarded : awarded;
                assertTrue(
                        openSince(verdict.at()).isZero() || (part > 0 && mayAwaitRounds(verdict.at())),
                        "a verdict settles at once");
                return part;
            } else if (!times.containsKey(DELIVERED)) {
                checkPeriod(BOOKED, Duration.ofDays(shipment.terms().days()), false);
            } else if (times.containsKey(CONFIRMED) && !times.containsKey(DISPUTED)) {
                checkPeriod(CONFIRMED, Duration.ofDays(2), mayAwaitRounds(group.now()));
                return price;
            } else {
                assertFalse(isSettled(), "time alone decides neither a dispute nor an unconfirmed delivery");
            }
            return 0;
        }

        void checkPeriod(Stage start, Duration period, boolean mayEndLate) {
            int used = openSince(times.get(start)).compareTo(period);
            assertTrue(!isSettled() || used >= 0, "settled before its period of running time was over");
            assertTrue(mayEndLate || (isSettled() ? used == 0 : used < 0), "not settled at the end of its period");
            assertEquals(
                    period,
                    shipment.deadline()
                            .minus(group.runningTimeSince(Instant.EPOCH))
                            .plus(group.runningTimeSince(times.get(start))));
        }

        /** A payment waits for the trip's last round, whose grace an outage extends. */
        boolean mayAwaitRounds(Instant time) {
            Instant pickUp = times.get(IN_TRANSIT);
            return time.isBefore(times.get(DELIVERED).plus(GRACE).plus(MINUTE))
                    || !pickUp.plus(group.runningTimeSince(pickUp)).equals(group.now());
        }
    }

    /** Random values seldom hit these limits. The checks above judge the answers. */
    private static void termsAtTheirLimits(ServiceHarness harness) {
        Client shipper = fund(harness, "client 0"), carrier = fund(harness, "client 1");
        // A command may name only permitted clients, and the simulation has five sensors.
        List<ClientId> probes = IntStream.range(0, 10)
                .mapToObj(number -> ServiceHarness.identity((number < 5 ? "sensor " : "arbiter ") + number % 5)
                        .id())
                .toList();
        List.of(0, 1, 30, 31)
                .forEach(days -> shipper.submit(new Book(carrier.id(), 1_001, -20, days, probes.subList(0, 3))));
        List.of(2, 9, 10).forEach(count -> shipper.submit(new Book(carrier.id(), 1, 8, 1, probes.subList(0, count))));
        shipper.submit(
                new Book(carrier.id(), 1, 8, 1, List.of(probes.get(0), probes.get(1), probes.get(2), probes.get(0))));
        List.of(1, 2, 3).forEach(id -> carrier.submit(new PickUp(id)));
    }

    /** The first minute begins before the pickup, and only the last one proves heat. */
    private static void readingsAtTheLimit(ServiceHarness harness) {
        Client shipper = fund(harness, "client 0"), carrier = fund(harness, "client 1");
        long id = shipper.call(new Book(carrier.id(), 100, 8, 1, probes(harness)));
        harness.advance(Duration.ofSeconds(1));
        carrier.call(new PickUp(id));
        for (double[] celsius : new double[][] {{20, 20, 20}, {8.5, 8.5, 8.5}, {8.5, 9.4}, {8, 8.51, 8.51}}) {
            report(harness, id, celsius);
            harness.advance(MINUTE);
        }
        harness.advance(GRACE);
        assertEquals(3, shipper.call(new Track(id)).log().minutes());
    }

    /**
     * One probe is silent in a hot minute, so the service hears of it only after the carrier has delivered, and perhaps
     * won a claim.
     */
    private static void heatAroundTheDelivery(ServiceHarness harness) {
        Client shipper = fund(harness, "client 0"), carrier = fund(harness, "client 1");
        List<ClientId> probes = probes(harness);
        for (int second : List.of(59, 60, 61)) {
            for (Stage stage : List.of(DELIVERED, CONFIRMED, DISPUTED)) {
                startMinute(harness);
                long id = shipper.call(new Book(carrier.id(), 100, 8, 1, probes));
                carrier.call(new PickUp(id));
                report(harness, id, 8.51, 8.51);
                harness.advance(Duration.ofSeconds(second));
                carrier.call(new Deliver(id));
                if (stage == CONFIRMED) {
                    shipper.call(new Confirm(id));
                } else if (stage == DISPUTED) {
                    shipper.call(new CourtCommands.Concede(shipper.call(new Claim(id, "thawed"))));
                }
                harness.advance(GRACE.plus(MINUTE));
                Shipment shipment = shipper.call(new Track(id));
                assertEquals(
                        second >= 60, shipment.stage() == REFUNDED, "only a whole minute before the delivery refunds");
                assertEquals(
                        second >= 60 || stage == DELIVERED ? 1 : 0,
                        shipment.log().minutes());
            }
        }
    }

    /** A frozen load thaws after the delivery. In each stage, another probe raises an alarm. */
    private static void probesFailInEveryStage(ServiceHarness harness) {
        Client shipper = fund(harness, "client 0"), carrier = fund(harness, "client 1");
        List<ClientId> probes = probes(harness);
        long id = shipper.call(new Book(carrier.id(), 100, -18, 1, probes));
        List<Command<Shipment>> steps = List.of(new PickUp(id), new Deliver(id), new Confirm(id));
        double[][] celsius = {{30, -19, -19}, {-5, 30, -5}, {2, 2, 30}};
        for (int step = 0; step < steps.size(); step++) {
            (step < 2 ? carrier : shipper).call(steps.get(step));
            for (int minute = 0; minute < 5; minute++) {
                report(harness, id, celsius[step]);
                harness.advance(MINUTE);
            }
        }
        assertEquals(2, shipper.call(new Track(id)).log().faultyProbes().size());
    }

    /** Each side acts in the last second of its period. The dispute outlasts all timers, and ends in a split. */
    private static void lastMomentsAfterOutages(ServiceHarness harness) {
        Client shipper = fund(harness, "client 0"), carrier = fund(harness, "client 1");
        for (Client claimant : List.of(shipper, carrier)) {
            long id = shipper.call(
                    new Book(carrier.id(), claimant == shipper ? FUNDS - 1 : 199, 8, 3, SimulatedSensors.keys()));
            harness.advanceTo(harness.agreedTime().plus(Duration.ofDays(4)));
            harness.advance(Duration.ofDays(3).minusSeconds(1));
            carrier.call(new PickUp(id));
            carrier.call(new Deliver(id));
            harness.advance(Duration.ofDays(2).minusSeconds(1));
            carrier.submit(new Claim(id, "too early"));
            harness.advance(Duration.ofSeconds(1));
            if (claimant == shipper) {
                shipper.call(new Confirm(id));
                harness.advanceTo(harness.agreedTime().plus(Duration.ofDays(4)));
                harness.advance(Duration.ofDays(2).minusSeconds(1));
            }
            long number = claimant.call(new Claim(id, "see the log"));
            harness.runTo(harness.agreedTime().plus(Duration.ofDays(40)));
            shipper.call(new CourtCommands.OfferSplit(number, 33, 0));
            carrier.call(new CourtCommands.AcceptSplit(number, 33, 0));
            harness.advance(GRACE.plusMinutes(2));
            assertEquals(SPLIT, shipper.call(new Track(id)).stage());
        }
        long id = shipper.call(new Book(carrier.id(), 100, 8, 1, SimulatedSensors.keys()));
        carrier.call(new PickUp(id));
        harness.advanceTo(harness.agreedTime().plus(Duration.ofDays(4)));
        carrier.call(new Deliver(id));
        shipper.call(new Confirm(id));
        harness.advance(Duration.ofDays(2));
        shipper.submit(new Claim(id, "too late, although the payment still waits for rounds"));
    }

    /**
     * An award waits for the trip's last round, but no longer. A round that arrives after the settlement changes
     * nothing.
     */
    private static void roundsAroundTheSettlement(ServiceHarness harness) {
        Client shipper = fund(harness, "client 0"), carrier = fund(harness, "client 1");
        List<ClientId> probes = probes(harness);
        for (Stage end : List.of(REFUNDED, SPLIT, PAID)) {
            startMinute(harness);
            long id = shipper.call(new Book(carrier.id(), 100, 8, 1, probes));
            carrier.call(new PickUp(id));
            report(harness, id, end == REFUNDED ? new double[] {20, 20} : new double[] {4, 4});
            harness.advance(Duration.ofSeconds(90));
            carrier.call(new Deliver(id));
            harness.advance(end == PAID ? GRACE : Duration.ZERO); // After an empty minute, even a complete round waits.
            harness.client("operator")
                    .call(new CourtCommands.DecideCase(
                            shipper.call(new Claim(id, "thawed")), end == PAID ? 0 : 30, "ok"));
            report(harness, id, 20, 20, 20);
            harness.advance(GRACE.plusMinutes(2));
            assertEquals(end, shipper.call(new Track(id)).stage());
            assertEquals(end == SPLIT ? 2 : 1, shipper.call(new Track(id)).log().minutes());
        }
    }

    private static void startMinute(ServiceHarness harness) {
        harness.advance(Duration.between(
                harness.agreedTime(), Instant.ofEpochSecond(harness.agreedTime().getEpochSecond() / 60 * 60 + 60)));
    }

    /** The clients from 2 on are the probes. */
    private static List<ClientId> probes(ServiceHarness harness) {
        return IntStream.range(2, 5)
                .mapToObj(number -> fund(harness, "client " + number).id())
                .toList();
    }

    private static void report(ServiceHarness harness, long id, double... celsius) {
        for (int probe = 0; probe < celsius.length; probe++) {
            SensorValue value = SensorValue.of("sensor-" + (probe + 1), BigDecimal.valueOf(celsius[probe]))
                    .at(harness.agreedTime());
            harness.client("client " + (probe + 2)).call(new FusionRequests.SubmitValues(channel(id), List.of(value)));
        }
    }

    private static Client fund(ServiceHarness harness, String name) {
        harness.client("operator")
                .call(new LedgerCommands.MintAmount(FUNDS, harness.client(name).id()));
        return harness.client(name);
    }

    private static String channel(long id) {
        return FusionService.fullName("cold-chain", Long.toString(id));
    }

    private static Matter matter(Verdict verdict) {
        return ((Verdict.Decision) verdict.ground()).matter();
    }
}
