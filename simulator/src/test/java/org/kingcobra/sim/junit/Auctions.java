package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;

/**
 * A workflow that must wait: a timer ends the bidding, and the seller collects only after the time for returns. Sellers choose the
 * ids, the courier needs the winner's code, and all refusals have the same status.
 */
final class Auctions {
    enum Bug {
        NONE,
        KEEPS_AN_OUTBID_DEPOSIT,
        RETURNS_AFTER_COLLECTION,
        COLLECTS_A_RETURNED_LOT
    }

    record Consign(UUID id, long reserve) implements Command<Done> {}

    record Bid(UUID id, long amount) implements Command<Done> {}

    record Checkout(UUID id, String address) implements Command<String> {}

    record Dispatch(UUID id, ClientId courier) implements Command<Done> {}

    record Deliver(UUID id, String code) implements Command<Done> {}

    record SendBack(UUID id) implements Command<Done> {}

    record Collect(UUID id) implements Command<Long> {}

    enum Stage {
        BIDDING,
        UNSOLD,
        WON,
        CHECKED_OUT,
        DISPATCHED,
        DELIVERED,
        RETURNED,
        COLLECTED
    }

    enum Refusal {
        REFUSED
    }

    record Delivery(String code, Optional<ClientId> courier, Instant returnsEnd) {}

    record Lot(ClientId seller, ClientId bidder, long price, Stage stage, Delivery delivery) {
        Lot in(Stage next, Delivery changed) {
            return new Lot(seller, bidder, price, next, changed);
        }
    }

    record Hammer(UUID lot) {}

    private final ServiceMap<UUID, Lot> lots;
    private final ServiceCell<Long> deposits;

    Auctions(Definition service, Bug bug) {
        lots = service.map("lots", UUID.class, Lot.class);
        deposits = service.cell("deposits", Long.class, 0L);
        service.action(Consign.class, (consign, call) -> {
            call.require(!lots.contains(consign.id()) && consign.reserve() >= 0, Refusal.REFUSED);
            lots.put(
                    consign.id(),
                    new Lot(
                            call.client(),
                            call.client(),
                            consign.reserve(),
                            Stage.BIDDING,
                            new Delivery("", Optional.empty(), Instant.EPOCH)));
            call.afterRunningTime(Duration.ofHours(6), new Hammer(consign.id()));
        });
        service.action(Bid.class, (bid, call) -> {
            Lot lot = at(bid.id(), call, Stage.BIDDING);
            call.require(
                    !call.client().equals(lot.seller()) && bid.amount() > lot.price() && bid.amount() <= 1_000_000,
                    Refusal.REFUSED);
            deposits.update(old -> old + bid.amount() - (bug == Bug.KEEPS_AN_OUTBID_DEPOSIT ? 0 : depositOf(lot)));
            lots.put(bid.id(), new Lot(lot.seller(), call.client(), bid.amount(), Stage.BIDDING, lot.delivery()));
        });
        service.timer(Hammer.class, (hammer, call) -> {
            Lot lot = at(hammer.lot(), call, Stage.BIDDING);
            lots.put(
                    hammer.lot(), lot.in(lot.bidder().equals(lot.seller()) ? Stage.UNSOLD : Stage.WON, lot.delivery()));
        });
        service.command(Checkout.class, (checkout, call) -> {
            Lot lot = at(checkout.id(), call, Stage.WON);
            call.require(
                    call.client().equals(lot.bidder()) && !checkout.address().isBlank(), Refusal.REFUSED);
            String code = "PIN-" + call.nextId();
            lots.put(checkout.id(), lot.in(Stage.CHECKED_OUT, new Delivery(code, Optional.empty(), Instant.EPOCH)));
            return code;
        });
        declareDelivery(service, bug);
    }

    private void declareDelivery(Definition service, Bug bug) {
        service.action(Dispatch.class, (dispatch, call) -> {
            Lot lot = at(dispatch.id(), call, Stage.CHECKED_OUT);
            call.require(
                    call.client().equals(lot.seller())
                            && !List.of(lot.seller(), lot.bidder()).contains(dispatch.courier()),
                    Refusal.REFUSED);
            lots.put(
                    dispatch.id(),
                    lot.in(
                            Stage.DISPATCHED,
                            new Delivery(lot.delivery().code(), Optional.of(dispatch.courier()), Instant.EPOCH)));
        });
        service.action(Deliver.class, (deliver, call) -> {
            Lot lot = at(deliver.id(), call, Stage.DISPATCHED);
            Delivery delivery = lot.delivery();
            call.require(
                    delivery.courier().equals(Optional.of(call.client()))
                            && delivery.code().equals(deliver.code()),
                    Refusal.REFUSED);
            lots.put(
                    deliver.id(),
                    lot.in(
                            Stage.DELIVERED,
                            new Delivery("", delivery.courier(), call.now().plus(Duration.ofDays(14)))));
        });
        service.action(SendBack.class, (back, call) -> {
            boolean isLenient = bug == Bug.RETURNS_AFTER_COLLECTION;
            Lot lot = at(back.id(), call, Stage.DELIVERED, isLenient ? Stage.COLLECTED : Stage.DELIVERED);
            call.require(
                    call.client().equals(lot.bidder())
                            && (isLenient || call.now().isBefore(lot.delivery().returnsEnd())),
                    Refusal.REFUSED);
            end(back.id(), lot, Stage.RETURNED);
        });
        service.command(Collect.class, (collect, call) -> {
            Lot lot = at(
                    collect.id(),
                    call,
                    Stage.DELIVERED,
                    bug == Bug.COLLECTS_A_RETURNED_LOT ? Stage.RETURNED : Stage.DELIVERED);
            call.require(
                    call.client().equals(lot.seller())
                            && !call.now().isBefore(lot.delivery().returnsEnd()),
                    Refusal.REFUSED);
            end(collect.id(), lot, Stage.COLLECTED);
            return lot.price();
        });
    }

    private Lot at(UUID id, Invocation call, Stage... stages) {
        Lot lot = lots.require(id, Refusal.REFUSED);
        call.require(List.of(stages).contains(lot.stage()), Refusal.REFUSED);
        return lot;
    }

    private void end(UUID id, Lot lot, Stage last) {
        deposits.update(old -> old - lot.price());
        lots.put(id, lot.in(last, lot.delivery()));
    }

    private static long depositOf(Lot lot) {
        return lot.bidder().equals(lot.seller()) || lot.stage().compareTo(Stage.RETURNED) >= 0 ? 0 : lot.price();
    }

    static void describe(Sim sim, Bug bug) {
        sim.service(service -> new Auctions(service, bug))
                .always(house -> assertEquals(
                        house.lots.values().mapToLong(Auctions::depositOf).sum(), house.deposits.get(), bug.name()));
    }
}
