package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;

/** A linear workflow with numbered entries, a deadline for each step, and a way out. A buyer, an approver and a supplier take part. */
final class Purchases {
    enum Bug {
        NONE,
        BUYER_APPROVES,
        PAYS_TWICE,
        EXPIRES_WHEN_INVOICED
    }

    record Ask(String item, int units, ClientId approver) implements Command<Long> {}

    record Approve(long purchase) implements Command<Done> {}

    record Place(long purchase, ClientId supplier, long price) implements Command<Done> {}

    record Ship(long purchase, int units) implements Command<Done> {}

    record Receive(long purchase) implements Command<Done> {}

    record Invoice(long purchase, long amount) implements Command<Done> {}

    record Pay(long purchase) implements Command<Done> {}

    record Cancel(long purchase) implements Command<Done> {}

    record Show(long purchase) implements Query<Purchase> {}

    enum Stage {
        ASKED,
        APPROVED,
        PLACED,
        SHIPPED,
        RECEIVED,
        INVOICED,
        PAID,
        CANCELLED
    }

    enum Refusal {
        INVALID,
        UNKNOWN,
        NOT_YOURS,
        WRONG_STAGE
    }

    record Purchase(
            Ask terms, ClientId buyer, Optional<ClientId> supplier, long price, Stage stage, boolean hasArrived) {
        Purchase in(Stage next) {
            return new Purchase(terms, buyer, supplier, price, next, hasArrived || next == Stage.RECEIVED);
        }
    }

    record Deadline(long purchase, Stage stage) {}

    private final ServiceMap<Long, Purchase> purchases;
    private final ServiceCell<Long> spent;

    Purchases(Definition service, Bug bug) {
        purchases = service.map("purchases", Long.class, Purchase.class);
        spent = service.cell("spent", Long.class, 0L);
        service.query(Show.class, show -> purchases.require(show.purchase(), Refusal.UNKNOWN));
        declareOrdering(service, bug);
        declareDelivery(service, bug);
        service.timer(Deadline.class, (deadline, call) -> {
            Purchase purchase = purchases.require(deadline.purchase(), Refusal.UNKNOWN);
            boolean expires = purchase.stage().compareTo(Stage.SHIPPED) < 0
                    || (bug == Bug.EXPIRES_WHEN_INVOICED && purchase.stage() == Stage.INVOICED);
            if (purchase.stage() == deadline.stage() && expires) {
                purchases.put(deadline.purchase(), purchase.in(Stage.CANCELLED));
            }
        });
    }

    private void declareOrdering(Definition service, Bug bug) {
        service.command(Ask.class, (ask, call) -> {
            call.require(ask.units() > 0 && !ask.approver().equals(call.client()), Refusal.INVALID);
            long id = call.nextId();
            enter(id, new Purchase(ask, call.client(), Optional.empty(), 0, Stage.ASKED, false), call);
            return id;
        });
        service.action(Approve.class, (approve, call) -> {
            Purchase purchase = at(approve.purchase(), call, Stage.ASKED);
            call.require(
                    call.client().equals(purchase.terms().approver())
                            || (bug == Bug.BUYER_APPROVES && call.client().equals(purchase.buyer())),
                    Refusal.NOT_YOURS);
            enter(approve.purchase(), purchase.in(Stage.APPROVED), call);
        });
        service.action(Place.class, (place, call) -> {
            Purchase purchase = at(place.purchase(), call, Stage.APPROVED);
            call.require(call.client().equals(purchase.buyer()), Refusal.NOT_YOURS);
            call.require(
                    place.price() > 0
                            && place.price() <= 1_000_000
                            && !List.of(purchase.buyer(), purchase.terms().approver())
                                    .contains(place.supplier()),
                    Refusal.INVALID);
            enter(
                    place.purchase(),
                    new Purchase(
                            purchase.terms(),
                            purchase.buyer(),
                            Optional.of(place.supplier()),
                            place.price(),
                            Stage.PLACED,
                            false),
                    call);
        });
        service.action(Cancel.class, (cancel, call) -> {
            Purchase purchase = at(cancel.purchase(), call, Stage.ASKED, Stage.APPROVED, Stage.PLACED);
            call.require(call.client().equals(purchase.buyer()), Refusal.NOT_YOURS);
            purchases.put(cancel.purchase(), purchase.in(Stage.CANCELLED));
        });
    }

    private void declareDelivery(Definition service, Bug bug) {
        service.action(Ship.class, (ship, call) -> {
            Purchase purchase = at(ship.purchase(), call, Stage.PLACED);
            call.require(purchase.supplier().equals(Optional.of(call.client())), Refusal.NOT_YOURS);
            call.require(ship.units() == purchase.terms().units(), Refusal.INVALID);
            enter(ship.purchase(), purchase.in(Stage.SHIPPED), call);
        });
        service.action(Receive.class, (receive, call) -> {
            Purchase purchase = at(receive.purchase(), call, Stage.SHIPPED);
            call.require(call.client().equals(purchase.buyer()), Refusal.NOT_YOURS);
            enter(receive.purchase(), purchase.in(Stage.RECEIVED), call);
        });
        service.action(Invoice.class, (invoice, call) -> {
            Purchase purchase = at(invoice.purchase(), call, Stage.RECEIVED);
            call.require(purchase.supplier().equals(Optional.of(call.client())), Refusal.NOT_YOURS);
            call.require(invoice.amount() == purchase.price(), Refusal.INVALID);
            enter(invoice.purchase(), purchase.in(Stage.INVOICED), call);
        });
        service.action(Pay.class, (pay, call) -> {
            Purchase purchase =
                    at(pay.purchase(), call, Stage.INVOICED, bug == Bug.PAYS_TWICE ? Stage.PAID : Stage.INVOICED);
            call.require(call.client().equals(purchase.terms().approver()), Refusal.NOT_YOURS);
            spent.update(old -> old + purchase.price());
            purchases.put(pay.purchase(), purchase.in(Stage.PAID));
        });
    }

    private Purchase at(long id, Invocation call, Stage... stages) {
        Purchase purchase = purchases.require(id, Refusal.UNKNOWN);
        call.require(List.of(stages).contains(purchase.stage()), Refusal.WRONG_STAGE);
        return purchase;
    }

    private void enter(long id, Purchase purchase, Invocation call) {
        purchases.put(id, purchase);
        call.afterRunningTime(Duration.ofMinutes(30), new Deadline(id, purchase.stage()));
    }

    static void describe(Sim sim, Bug bug) {
        sim.service(service -> new Purchases(service, bug))
                .after(
                        Approve.class,
                        call -> assertFalse(
                                call.answer().isDone()
                                        && call.after()
                                                .ask(new Show(call.request().purchase()))
                                                .buyer()
                                                .equals(call.caller().client()),
                                "BUYER_APPROVES"))
                .always(shop -> {
                    List<Purchase> all = shop.purchases.values().toList();
                    assertEquals(
                            all.stream()
                                    .filter(each -> each.stage() == Stage.PAID)
                                    .mapToLong(Purchase::price)
                                    .sum(),
                            shop.spent.get(),
                            "PAYS_TWICE");
                    assertFalse(
                            all.stream().anyMatch(each -> each.hasArrived() && each.stage() == Stage.CANCELLED),
                            "EXPIRES_WHEN_INVOICED");
                });
    }
}
