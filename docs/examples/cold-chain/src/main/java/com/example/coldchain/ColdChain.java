package com.example.coldchain;

import java.math.BigDecimal;
import java.time.*;
import java.time.temporal.ChronoUnit;
import java.util.*;
import org.kingcobra.bft.*;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.*;
import org.kingcobra.court.*;
import org.kingcobra.fusion.service.*;
import org.kingcobra.fusion.service.ChannelRules.*;
import org.kingcobra.fusion.service.FusionRequests.*;
import org.kingcobra.mac.*;

/**
 * A shipper pays a carrier to keep goods cold. The price waits in escrow, probes watch the load, and arbiters decide
 * claims.
 */
public final class ColdChain {
    public record Book(ClientId carrier, long price, int limitCelsius, int days, List<ClientId> probes)
            implements Command<Long> {}

    public record PickUp(long shipment) implements Command<Shipment> {}

    public record Deliver(long shipment) implements Command<Shipment> {}

    public record Confirm(long shipment) implements Command<Shipment> {}
    /** Answers with the number of the case in the court. */
    public record Claim(long shipment, String complaint) implements Command<Long> {}

    public record Track(long shipment) implements Query<Shipment> {}

    public record StageChanged(long shipment, Stage stage, Instant at) {}

    public enum Stage {
        BOOKED,
        IN_TRANSIT,
        DELIVERED,
        CONFIRMED,
        DISPUTED,
        PAID,
        SPLIT,
        REFUNDED
    }

    public enum Refusal {
        INVALID_TERMS,
        UNKNOWN_SHIPMENT,
        NOT_YOUR_SHIPMENT,
        WRONG_STAGE
    }

    /**
     * The evidence of a trip: the minutes that have a temperature, the highest estimate, and the probes that raised an
     * alarm.
     */
    public record Log(int minutes, Optional<BigDecimal> peakCelsius, Set<String> faultyProbes) {}
    /** The deadline of the stage is in running time, which leaves out the group's outages. */
    public record Shipment(
            ClientId shipper,
            Book terms,
            EscrowId escrow,
            Stage stage,
            Map<Stage, Instant> since,
            Duration deadline,
            Log log) {
        Shipment with(Log next) {
            return new Shipment(shipper, terms, escrow, stage, since, deadline, next);
        }

        Shipment until(Duration next) {
            return new Shipment(shipper, terms, escrow, stage, since, next, log);
        }
        /**
         * A round can be heard late. It counts if the shipment is not settled, and its whole minute was between the
         * pickup and a stage.
         */
        boolean counts(Instant minute, Stage end) {
            return stage.compareTo(Stage.PAID) < 0
                    && !minute.isBefore(since.get(Stage.IN_TRANSIT))
                    && !minute.plusSeconds(60).isAfter(since.getOrDefault(end, Instant.MAX));
        }
    }

    record Settle(long shipment, Set<Stage> stages, long carriersPart) {}

    record Dispute(long shipment, boolean isByCarrier) {}

    public static final Duration CLAIM_WINDOW = Duration.ofDays(2);
    public static final CloseRule ROUNDS = new CloseRule(Duration.ofMinutes(1), /* grace= */ Duration.ofMinutes(15));
    static final String INCOMPLETE =
            ", but rounds are still open: track the shipment after their grace, and vote only then";
    private static final BigDecimal PROBE_ACCURACY_CELSIUS = new BigDecimal("0.5");
    private final ServiceMap<Long, Shipment> shipments;
    private final Disputes<Dispute> claims;

    public ColdChain(Definition service) {
        shipments = service.map("shipments", Long.class, Shipment.class);
        claims = Disputes.declare(
                service,
                "spoiled goods",
                Dispute.class,
                (dispute, verdict, call) -> award(dispute, verdict.isForClaimant() ? 100 : 0, call),
                (dispute, split, call) -> award(dispute, split.claimantPercent(), call));
        service.requires(CreateChannel.class);
        service.event(StageChanged.class);
        service.command(Book.class, this::book);
        service.command(PickUp.class, (pickUp, call) -> pickUp(pickUp.shipment(), call));
        // A full store must not use up a deadline.
        service.command(Deliver.class, (deliver, call) -> call.withoutQuota(() -> deliver(deliver.shipment(), call)));
        service.command(Confirm.class, (confirm, call) -> call.withoutQuota(() -> confirm(confirm.shipment(), call)));
        service.command(
                Claim.class,
                (claim, call) -> call.withoutQuota(() -> claim(claim.shipment(), claim.complaint(), call)));
        service.query(Track.class, track -> get(track.shipment()));
        service.on(ClosedRound.class, this::measured);
        service.on(AlarmRaised.class, (alarm, call) -> noteFaultyProbes(alarm));
        service.timer(Settle.class, this::settleWhenHeard);
    }

    List<Map.Entry<Long, Shipment>> shipments() {
        return shipments.entries().toList();
    }

    private long book(Book terms, Invocation call) {
        call.require(terms.days() >= 1 && terms.days() <= 30, Refusal.INVALID_TERMS, "a trip takes 1 to 30 days");
        call.require(terms.price() > 0, Refusal.INVALID_TERMS, "the price must be positive");
        int probes = new TreeSet<>(terms.probes()).size();
        call.require(
                probes == terms.probes().size() && probes >= 3 && probes <= 9,
                Refusal.INVALID_TERMS,
                "name 3 to 9 different probes");
        call.require(
                !terms.carrier().equals(call.client()), Refusal.INVALID_TERMS, "the shipper cannot be the carrier");
        Duration trip = Duration.ofDays(terms.days());
        EscrowId escrow =
                call.call(new Money.Hold(terms.carrier(), terms.price())).escrow();
        long id = call.nextId();
        shipments.put(
                id,
                new Shipment(
                        call.client(),
                        terms,
                        escrow,
                        Stage.BOOKED,
                        Map.of(),
                        call.runningTime().plus(trip),
                        new Log(0, Optional.empty(), Set.of())));
        call.afterRunningTime(trip, new Settle(id, Set.of(Stage.BOOKED, Stage.IN_TRANSIT), 0));
        change(id, Stage.BOOKED, call);
        return id;
    }

    /**
     * The carrier accepts the terms, including the probes. The channel belongs to this service, so neither side can
     * touch it.
     */
    private Shipment pickUp(long id, Invocation call) {
        require(id, get(id).terms().carrier(), Stage.BOOKED, call);
        call.call(new CreateChannel(
                Long.toString(id),
                ChannelRules.periodic(
                                new Unit("Cel", 2),
                                ROUNDS.period(),
                                PROBE_ACCURACY_CELSIUS,
                                /* tau= */ 1,
                                Sensor.numbered(get(id).terms().probes()))
                        .with(ROUNDS)));
        return change(id, Stage.IN_TRANSIT, call);
    }

    /** This is only the carrier's word, so the probes go on measuring, and no timer pays either side. */
    private Shipment deliver(long id, Invocation call) {
        require(id, get(id).terms().carrier(), Stage.IN_TRANSIT, call);
        shipments.put(id, get(id).until(call.runningTime().plus(CLAIM_WINDOW)));
        return change(id, Stage.DELIVERED, call);
    }

    private Shipment confirm(long id, Invocation call) {
        require(id, get(id).shipper(), Stage.DELIVERED, call);
        shipments.put(id, get(id).until(call.runningTime().plus(CLAIM_WINDOW)));
        call.afterRunningTime(
                CLAIM_WINDOW,
                new Settle(id, Set.of(Stage.CONFIRMED), get(id).terms().price()));
        return change(id, Stage.CONFIRMED, call);
    }

    /**
     * The carrier may claim only if the shipper stays silent for a whole window. Either way, the shipper bears the
     * burden of proof.
     */
    private long claim(long id, String complaint, Invocation call) {
        ClientId shipper = get(id).shipper(), carrier = get(id).terms().carrier();
        boolean isConfirmed = get(id).stage() == Stage.CONFIRMED,
                isByCarrier = !isConfirmed && call.client().equals(carrier);
        require(id, isByCarrier ? carrier : shipper, isConfirmed ? Stage.CONFIRMED : Stage.DELIVERED, call);
        call.require(
                !isByCarrier || call.runningTime().compareTo(get(id).deadline()) >= 0,
                Refusal.WRONG_STAGE,
                "the shipper still has time to answer");
        Log log = change(id, Stage.DISPUTED, call).log();
        String summary = log.minutes() + " minutes, peak "
                + log.peakCelsius().map(BigDecimal::toPlainString).orElse("unknown") + ", faulty " + log.faultyProbes();
        String question = (isByCarrier ? "Does shipment " + id + " lack proof that it was" : "Was shipment " + id)
                + " late, lost or spoiled in transit?";
        return claims.about(get(id).escrow())
                .open(
                        call,
                        new Dispute(id, isByCarrier),
                        isByCarrier ? shipper : carrier,
                        question,
                        summary + (hasHeard(id, Stage.CONFIRMED, call) ? "" : INCOMPLETE) + "\n" + complaint);
    }

    private void award(Dispute dispute, int percent, Invocation call) {
        long price = get(dispute.shipment()).terms().price(),
                awarded = price / 100 * percent + price % 100 * percent / 100; // No overflow.
        settleWhenHeard(
                new Settle(
                        dispute.shipment(), Set.of(Stage.DISPUTED), dispute.isByCarrier() ? awarded : price - awarded),
                call);
    }

    /**
     * The bounds hold with one faulty probe. A silent probe may be an honest one, so then even the coldest reading must
     * show the heat.
     */
    private void measured(ClosedRound round, Invocation call) {
        long id = Long.parseLong(round.channel());
        round.value()
                .filter(value -> get(id).counts(round.time(), Stage.CONFIRMED))
                .ifPresent(value -> {
                    Log log = get(id).log();
                    BigDecimal peak = log.peakCelsius().orElse(value.estimate()).max(value.estimate());
                    shipments.put(id, get(id).with(new Log(log.minutes() + 1, Optional.of(peak), log.faultyProbes())));
                    BigDecimal atLeast = round.watch().silent().isEmpty()
                            ? value.lower()
                            : value.upper().subtract(PROBE_ACCURACY_CELSIUS.multiply(BigDecimal.valueOf(2)));
                    if (atLeast.compareTo(BigDecimal.valueOf(get(id).terms().limitCelsius())) > 0
                            && get(id).counts(round.time(), Stage.DELIVERED)) {
                        settle(id, 0, call);
                    }
                });
    }

    private void noteFaultyProbes(AlarmRaised alarm) {
        long id = Long.parseLong(alarm.channel());
        Set<String> faulty = new TreeSet<>(get(id).log().faultyProbes());
        faulty.addAll(get(id).counts(alarm.time(), Stage.CONFIRMED) ? alarm.sensors() : List.of());
        shipments.put(
                id, get(id).with(new Log(get(id).log().minutes(), get(id).log().peakCelsius(), faulty)));
    }

    /** The carrier gets nothing until this service has heard all rounds of the trip. */
    private void settleWhenHeard(Settle due, Invocation call) {
        if (!due.stages().contains(get(due.shipment()).stage())) {
            return;
        }
        if (due.carriersPart() == 0 || hasHeard(due.shipment(), Stage.DELIVERED, call)) {
            settle(due.shipment(), due.carriersPart(), call);
        } else {
            call.afterRunningTime(Duration.ofMinutes(1), due);
        }
    }

    private boolean hasHeard(long id, Stage end, Invocation call) {
        return call.call(new HasHeardRounds(
                Long.toString(id), get(id).since().getOrDefault(end, call.now()).truncatedTo(ChronoUnit.MINUTES)));
    }

    private void settle(long id, long carriersPart, Invocation call) {
        if (get(id).stage() != Stage.BOOKED) {
            call.call(new DeleteChannel(Long.toString(id)));
        }
        try {
            if (carriersPart > 0) {
                call.call(
                        new Money.ReleasePart(get(id).escrow(), get(id).terms().carrier(), carriersPart));
            }
        } catch (RefusedException refusal) {
            if (!refusal.is(LedgerStatus.ESCROW_UNKNOWN)) {
                throw refusal;
            }
            carriersPart = 0; // The authority has refunded the escrow.
        }
        long refund = call.call(new Money.Refund(get(id).escrow()));
        change(id, carriersPart == 0 ? Stage.REFUNDED : refund == 0 ? Stage.PAID : Stage.SPLIT, call);
    }

    private void require(long id, ClientId actor, Stage stage, Invocation call) {
        call.require(call.client().equals(actor), Refusal.NOT_YOUR_SHIPMENT);
        call.require(get(id).stage() == stage, Refusal.WRONG_STAGE, "the shipment is " + get(id).stage());
        boolean isInTime = stage == Stage.DELIVERED
                || call.runningTime().compareTo(get(id).deadline()) < 0; // Its timer may be late.
        call.require(isInTime, Refusal.WRONG_STAGE, "the deadline has passed");
    }

    private Shipment get(long id) {
        return shipments.require(id, Refusal.UNKNOWN_SHIPMENT);
    }

    private Shipment change(long id, Stage stage, Invocation call) {
        call.publish(new StageChanged(id, stage, call.now()));
        Map<Stage, Instant> since = new TreeMap<>(get(id).since());
        since.put(stage, call.now());
        return shipments.update(
                id,
                get(id),
                old -> new Shipment(old.shipper(), old.terms(), old.escrow(), stage, since, old.deadline(), old.log()));
    }
}
