package org.kingcobra.spring;

import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;

/** The service of the tests. */
public final class Tally {
    public record Add(int amount) implements Command<Long> {}

    public record Total() implements Query<Long> {}

    public record Added(int amount) {}

    public enum Refusal {
        NOT_POSITIVE
    }

    public Tally(Definition service) {
        ServiceMap<String, Long> totals = service.map("totals", String.class, Long.class);
        long factor = Long.parseLong(service.groupSetting("tally.timesEach").orElse("1"));
        service.event(Added.class);
        service.retainEvents(10, 1 << 20);
        service.query(Total.class, query -> totals.getOrDefault("", 0L));
        service.command(Add.class, (add, call) -> {
            call.require(add.amount() > 0, Refusal.NOT_POSITIVE);
            call.publish("subject-" + add.amount(), new Added(add.amount()));
            return totals.update("", 0L, total -> total + factor * add.amount());
        });
    }
}
