package org.kingcobra.shop;

import java.time.Duration;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.Namespace;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Money;

/**
 * Goods that cost coins. One command reserves the goods and locks their price, or does neither. The seller gets the money
 * when the buyer confirms. Otherwise goods and money go back. It needs a ledger in the same group.
 */
@Namespace("paid")
public final class PaidInventory {
    /** The price of one unit, in the ledger's unit of value. */
    public static final long PRICE = 3;

    private static final Duration RESERVATION_MAX = Duration.ofDays(30);

    public record Restock(String sku, int amount) implements Command<Done> {}

    public record Reserve(String sku, int amount, Duration time) implements Command<Reservation> {}

    public record Confirm(EscrowId payment) implements Command<Done> {}

    public record StockOf(String sku) implements Query<Stock> {}

    public record Stock(long free, long held, long sold) {}

    public record Reservation(EscrowId payment, ClientId buyer, String sku, int amount) {}

    public enum Refusal {
        NOT_THE_SELLER,
        NOT_POSITIVE,
        TOO_LONG,
        OUT_OF_STOCK,
        NO_SUCH_RESERVATION,
        NOT_YOURS
    }

    private record Expired(Reservation reservation) {}

    private final ClientId seller;
    private final ServiceMap<String, Stock> stock;
    private final ServiceMap<EscrowId, Reservation> reservations;

    public PaidInventory(Definition service, ClientId seller) {
        this.seller = seller;
        stock = service.map("stock", String.class, Stock.class);
        reservations = service.map("reservations", EscrowId.class, Reservation.class);
        service.query(StockOf.class, query -> stockOf(query.sku()));
        service.action(Restock.class, this::restock);
        service.command(Reserve.class, this::reserve);
        service.action(Confirm.class, this::confirm);
        service.timer(Expired.class, this::expire);
    }

    private void restock(Restock restock, Invocation call) {
        call.require(call.client().equals(seller), Refusal.NOT_THE_SELLER);
        call.require(restock.amount() > 0, Refusal.NOT_POSITIVE);
        change(restock.sku(), restock.amount(), 0, 0);
    }

    private Reservation reserve(Reserve reserve, Invocation call) {
        call.require(reserve.amount() > 0, Refusal.NOT_POSITIVE);
        call.require(reserve.time().compareTo(Duration.ZERO) > 0, Refusal.NOT_POSITIVE);
        call.require(reserve.time().compareTo(RESERVATION_MAX) <= 0, Refusal.TOO_LONG);
        call.require(stockOf(reserve.sku()).free() >= reserve.amount(), Refusal.OUT_OF_STOCK);
        change(reserve.sku(), -reserve.amount(), reserve.amount(), 0);
        // If the ledger refuses, such as with INSUFFICIENT_FUNDS, the line above is undone.
        Money.Held paid = call.call(new Money.Hold(seller, PRICE * reserve.amount()));
        Reservation reservation = new Reservation(paid.escrow(), call.client(), reserve.sku(), reserve.amount());
        reservations.put(reservation.payment(), reservation);
        // The escrow has no deadline of its own, so this timer must end it.
        call.afterRunningTime(reserve.time(), new Expired(reservation));
        return reservation;
    }

    private void confirm(Confirm confirm, Invocation call) {
        Reservation reservation = reservations.require(confirm.payment(), Refusal.NO_SUCH_RESERVATION);
        call.require(reservation.buyer().equals(call.client()), Refusal.NOT_YOURS);
        reservations.remove(reservation.payment());
        change(reservation.sku(), 0, -reservation.amount(), reservation.amount());
        call.call(new Money.Release(reservation.payment()));
    }

    private void expire(Expired expired, Invocation call) {
        Reservation reservation = expired.reservation();
        if (reservations.remove(reservation.payment()).isPresent()) {
            change(reservation.sku(), reservation.amount(), -reservation.amount(), 0);
            call.call(new Money.Refund(reservation.payment()));
        }
    }

    public Stock stockOf(String sku) {
        return stock.getOrDefault(sku, new Stock(0, 0, 0));
    }

    private void change(String sku, long free, long held, long sold) {
        Stock old = stockOf(sku);
        stock.put(sku, new Stock(old.free() + free, old.held() + held, old.sold() + sold));
    }
}
