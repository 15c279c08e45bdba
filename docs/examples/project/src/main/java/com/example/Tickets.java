package com.example;

import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;

/** Sells the tickets of shows, and never more than were offered. */
public final class Tickets {
    public record Offer(String show, int tickets) implements Command<Left> {}

    public record Buy(String show, int tickets) implements Command<Left> {}

    public record LeftFor(String show) implements Query<Left> {}

    public record Left(long tickets) {}

    public enum Refusal {
        NOT_POSITIVE,
        SOLD_OUT
    }

    private final ServiceMap<String, Left> shows;

    public Tickets(Definition service) {
        shows = service.map("shows", String.class, Left.class);
        service.query(LeftFor.class, query -> leftFor(query.show()));
        service.command(Offer.class, (offer, call) -> {
            call.require(offer.tickets() > 0, Refusal.NOT_POSITIVE);
            return change(offer.show(), offer.tickets());
        });
        service.command(Buy.class, (buy, call) -> {
            call.require(buy.tickets() > 0, Refusal.NOT_POSITIVE);
            call.require(leftFor(buy.show()).tickets() >= buy.tickets(), Refusal.SOLD_OUT);
            return change(buy.show(), -buy.tickets());
        });
    }

    public Left leftFor(String show) {
        return shows.getOrDefault(show, new Left(0));
    }

    private Left change(String show, int tickets) {
        return shows.update(show, new Left(0), old -> new Left(old.tickets() + tickets));
    }
}
