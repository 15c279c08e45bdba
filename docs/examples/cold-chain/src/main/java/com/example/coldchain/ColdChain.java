package com.example.coldchain;

import java.math.BigDecimal;
import java.time.*;
import java.util.*;
import org.kingcobra.bft.*;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.*;
import org.kingcobra.court.*;
import org.kingcobra.fusion.service.*;
import org.kingcobra.fusion.service.ChannelRules.*;
import org.kingcobra.fusion.service.FusionRequests.*;
import org.kingcobra.mac.*;

/** A shipper pays a carrier to keep goods cold. The price waits in escrow, probes watch the load, and arbiters decide claims. */
public final class ColdChain {
    public record Book(ClientId carrier, long price, int limitCelsius, int days, List<ClientId> probes) implements Command<Long> {}
    public record PickUp(long shipment) implements Command<Shipment> {}
    public record Deliver(long shipment) implements Command<Shipment> {}
    /** Answers with the number of the case in the court. */
    public record Claim(long shipment, String complaint) implements Command<Long> {}
    public record Track(long shipment) implements Query<Shipment> {}

    public record StageChanged(long shipment, Stage stage, Instant at) {}
    public enum Stage { BOOKED, IN_TRANSIT, DELIVERED, DISPUTED, PAID, REFUNDED }
    public enum Refusal { INVALID_TERMS, UNKNOWN_SHIPMENT, NOT_YOUR_SHIPMENT, WRONG_STAGE }

    /** The evidence of a trip: the minutes that have a temperature, the highest estimate, and the probes that raised an alarm. */
    public record Log(int minutes, Optional<BigDecimal> peakCelsius, Set<String> faultyProbes) {}
    public record Shipment(ClientId shipper, Book terms, EscrowId escrow, Stage stage, Instant deadline, Log log) {
        Shipment with(Stage next) { return new Shipment(shipper, terms, escrow, next, deadline, log); }
        Shipment with(Log next) { return new Shipment(shipper, terms, escrow, stage, deadline, next); }
        Shipment until(Instant next) { return new Shipment(shipper, terms, escrow, stage, next, log); }
        /** A round can close after the delivery, and then counts only if its whole minute was part of the trip. */
        boolean counts(Instant minute) {
            boolean isUnloaded = stage == Stage.DELIVERED || stage == Stage.DISPUTED;
            return !isUnloaded || !minute.plusSeconds(60).isAfter(deadline.minus(CLAIM_WINDOW));
        }
    }
    record DeliveryDue(long shipment) {}
    record ClaimWindowEnds(long shipment) {}

    public static final Duration CLAIM_WINDOW = Duration.ofDays(2);
    private static final BigDecimal PROBE_ACCURACY_CELSIUS = new BigDecimal("0.5");

    private final ServiceMap<Long, Shipment> shipments;
    private final Disputes<Long> claims;

    public ColdChain(Definition service) {
        shipments = service.map("shipments", Long.class, Shipment.class);
        claims = Disputes.declare(service, "spoiled goods", Long.class,
                (id, verdict, call) -> settleIf(Set.of(Stage.DISPUTED), id, verdict.isForClaimant() ? Stage.REFUNDED : Stage.PAID, call));
        service.requires(CreateChannel.class);
        service.event(StageChanged.class);
        service.command(Book.class, this::book);
        service.command(PickUp.class, (pickUp, call) -> pickUp(pickUp.shipment(), call));
        service.command(Deliver.class, (deliver, call) -> deliver(deliver.shipment(), call));
        service.command(Claim.class, (claim, call) -> claim(claim.shipment(), claim.complaint(), call));
        service.query(Track.class, track -> get(track.shipment()));
        service.on(ClosedRound.class, this::measured);
        service.on(AlarmRaised.class, (alarm, call) -> noteFaultyProbes(alarm));
        service.timer(DeliveryDue.class, (due, call) -> settleIf(Set.of(Stage.BOOKED, Stage.IN_TRANSIT), due.shipment(), Stage.REFUNDED, call));
        service.timer(ClaimWindowEnds.class, (end, call) -> settleIf(Set.of(Stage.DELIVERED), end.shipment(), Stage.PAID, call));
    }

    List<Map.Entry<Long, Shipment>> shipments() { return shipments.entries().toList(); }

    private long book(Book terms, Invocation call) {
        call.require(terms.days() >= 1 && terms.days() <= 30, Refusal.INVALID_TERMS, "a trip takes 1 to 30 days");
        int probes = new TreeSet<>(terms.probes()).size();
        call.require(probes == terms.probes().size() && probes >= 3 && probes <= 9, Refusal.INVALID_TERMS, "name 3 to 9 different probes");
        call.require(!terms.carrier().equals(call.client()), Refusal.INVALID_TERMS, "the shipper cannot be the carrier");
        Duration trip = Duration.ofDays(terms.days());
        Duration longest = trip.plus(CLAIM_WINDOW).plus(claims.maxDuration(call)); // The escrow must outlast every verdict.
        EscrowId escrow = call.call(new Money.Hold(terms.carrier(), terms.price(), longest)).escrow();
        long id = call.nextId();
        shipments.put(id, new Shipment(call.client(), terms, escrow, Stage.BOOKED, call.now().plus(trip), new Log(0, Optional.empty(), Set.of())));
        call.at(get(id).deadline(), new DeliveryDue(id));
        change(id, Stage.BOOKED, call);
        return id;
    }

    /** The carrier accepts the terms, including the probes. The channel belongs to this service, so neither side can touch it. */
    private Shipment pickUp(long id, Invocation call) {
        require(id, get(id).terms().carrier(), Stage.BOOKED, call);
        call.call(new CreateChannel(Long.toString(id), ChannelRules.periodic(new Unit("Cel", 2), Duration.ofMinutes(1),
                PROBE_ACCURACY_CELSIUS, /* tau= */ 1, Sensor.numbered(get(id).terms().probes()))));
        return change(id, Stage.IN_TRANSIT, call);
    }

    private Shipment deliver(long id, Invocation call) {
        require(id, get(id).terms().carrier(), Stage.IN_TRANSIT, call);
        shipments.put(id, get(id).until(call.now().plus(CLAIM_WINDOW)));
        call.at(get(id).deadline(), new ClaimWindowEnds(id));
        return change(id, Stage.DELIVERED, call);
    }

    private long claim(long id, String complaint, Invocation call) {
        require(id, get(id).shipper(), Stage.DELIVERED, call);
        change(id, Stage.DISPUTED, call);
        return claims.open(call, id, get(id).terms().carrier(), "Did shipment " + id + " spoil in transit?", complaint);
    }

    /** The true temperature lies within the bounds even if one probe is faulty, so a lower bound above the limit is conclusive. */
    private void measured(ClosedRound round, Invocation call) {
        long id = Long.parseLong(round.channel());
        round.value().filter(value -> get(id).counts(round.time())).ifPresent(value -> {
            Log log = get(id).log();
            BigDecimal peak = log.peakCelsius().orElse(value.estimate()).max(value.estimate());
            shipments.put(id, get(id).with(new Log(log.minutes() + 1, Optional.of(peak), log.faultyProbes())));
            if (value.lower().compareTo(BigDecimal.valueOf(get(id).terms().limitCelsius())) > 0) {
                settle(id, Stage.REFUNDED, call);
            }
        });
    }

    private void noteFaultyProbes(AlarmRaised alarm) {
        long id = Long.parseLong(alarm.channel());
        Set<String> faulty = new TreeSet<>(get(id).log().faultyProbes());
        faulty.addAll(get(id).counts(alarm.time()) ? alarm.sensors() : List.of());
        shipments.put(id, get(id).with(new Log(get(id).log().minutes(), get(id).log().peakCelsius(), faulty)));
    }

    private void settleIf(Set<Stage> stages, long id, Stage outcome, Invocation call) {
        if (stages.contains(get(id).stage())) {
            settle(id, outcome, call);
        }
    }

    private void settle(long id, Stage outcome, Invocation call) {
        if (get(id).stage() != Stage.BOOKED) {
            call.call(new DeleteChannel(Long.toString(id)));
        }
        call.call(outcome == Stage.PAID ? new Money.Release(get(id).escrow()) : new Money.Refund(get(id).escrow()));
        change(id, outcome, call);
    }

    private void require(long id, ClientId actor, Stage stage, Invocation call) {
        call.require(call.client().equals(actor), Refusal.NOT_YOUR_SHIPMENT);
        call.require(get(id).stage() == stage, Refusal.WRONG_STAGE, "the shipment is " + get(id).stage());
        call.require(call.now().isBefore(get(id).deadline()), Refusal.WRONG_STAGE, "the deadline has passed"); // Its timer may be late.
    }

    private Shipment get(long id) { return shipments.require(id, Refusal.UNKNOWN_SHIPMENT); }

    private Shipment change(long id, Stage stage, Invocation call) {
        call.publish(new StageChanged(id, stage, call.now()));
        return shipments.update(id, get(id), shipment -> shipment.with(stage));
    }
}
