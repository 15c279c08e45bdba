package org.kingcobra.spring;

import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;

/** The service of the tests. */
public final class Tally {
    public record Add(int amount) implements Command<Long> {}

    public record Total() implements Query<Long> {}

    public enum Refusal {
        NOT_POSITIVE
    }

    public Tally(Definition service) {
        ServiceMap<String, Long> totals = service.map("totals", String.class, Long.class);
        long factor = Long.parseLong(service.groupSetting("tally.timesEach").orElse("1"));
        service.query(Total.class, query -> totals.getOrDefault("", 0L));
        service.command(Add.class, (add, call) -> {
            call.require(add.amount() > 0, Refusal.NOT_POSITIVE);
            return totals.update("", 0L, total -> total + factor * add.amount());
        });
    }
}
