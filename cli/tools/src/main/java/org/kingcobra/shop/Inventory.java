package org.kingcobra.shop;

import java.time.Duration;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;

/** Goods in stock. A hold reserves some of them until its owner confirms it, or until it expires. */
public final class Inventory {
    public record Restock(String sku, int amount) implements Command<Stock> {}
    public record Reserve(String sku, int amount, Duration time) implements Command<Hold> {}
    public record Confirm(long hold) implements Command<Stock> {}
    public record StockOf(String sku) implements Query<Stock> {}
    public record Stock(long free, long held) {}
    public record Hold(long id, ClientId owner, String sku, int amount, TimerId timer) {}
    public record Expired(Hold hold) {}
    private record Deadline(long hold) {}
    public enum Refusal { NOT_POSITIVE, OUT_OF_STOCK, NO_SUCH_HOLD, NOT_YOURS }

    private final ServiceMap<String, Stock> stock;

    public Inventory(Definition service) {
        stock = service.map("stock", String.class, Stock.class);
        ServiceMap<Long, Hold> holds = service.map("holds", Long.class, Hold.class);
        service.query(StockOf.class, query -> stockOf(query.sku()));
        service.command(Restock.class, (restock, call) -> {
            call.require(restock.amount() > 0, Refusal.NOT_POSITIVE);
            return change(restock.sku(), restock.amount(), 0);
        });
        service.command(Reserve.class, (reserve, call) -> {
            call.require(reserve.amount() > 0, Refusal.NOT_POSITIVE);
            call.require(stockOf(reserve.sku()).free() >= reserve.amount(), Refusal.OUT_OF_STOCK);
            long id = call.nextId();
            TimerId timer = call.afterRunningTime(reserve.time(), new Deadline(id)); // in the group's agreed time
            Hold hold = new Hold(id, call.client(), reserve.sku(), reserve.amount(), timer);
            holds.put(id, hold);
            change(hold.sku(), -hold.amount(), hold.amount());
            return hold;
        });
        service.command(Confirm.class, (confirm, call) -> {
            Hold hold = holds.require(confirm.hold(), Refusal.NO_SUCH_HOLD);
            call.require(hold.owner().equals(call.client()), Refusal.NOT_YOURS);
            holds.remove(hold.id());
            call.cancel(hold.timer());
            return change(hold.sku(), 0, -hold.amount());
        });
        service.event(Expired.class);
        service.timer(Deadline.class, (deadline, call) -> {
            Hold hold = holds.remove(deadline.hold()).orElseThrow();
            change(hold.sku(), hold.amount(), -hold.amount());
            call.publish(new Expired(hold));
        });
    }

    public Stock stockOf(String sku) {
        return stock.getOrDefault(sku, new Stock(0, 0));
    }

    private Stock change(String sku, long free, long held) {
        return stock.update(sku, new Stock(0, 0), old -> new Stock(old.free() + free, old.held() + held));
    }
}
