package org.kingcobra.bench.features;

import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Money;

/** A user's service with the features that no standard service offers to a client: escrows, timers and events. */
public final class Chores {
    public static final String NAME = "chores";

    record LockMoney(ClientId payee, long amount) implements Command<Money.Held> {}

    record ReleaseMoney(EscrowId escrow) implements Command<Long> {}

    record SetAlarms(int count) implements Command<Done> {}

    record Alarm(int number) {}

    record AlarmsRung() implements Query<Long> {}

    record PublishTicks(int count) implements Command<Done> {}

    /** An event of about 100 bytes. */
    public record Tick(int number, String text) {}

    private Chores(Definition service) {
        ServiceCell<Long> rung = service.cell("rung", Long.class, 0L);
        service.requires(Money.Hold.class);
        service.command(LockMoney.class, (lock, call) -> call.call(new Money.Hold(lock.payee(), lock.amount())));
        service.command(ReleaseMoney.class, (release, call) -> call.call(new Money.Release(release.escrow())));
        service.action(SetAlarms.class, (set, call) -> {
            for (int number = 0; number < set.count(); number++) {
                call.at(call.now(), new Alarm(number));
            }
        });
        service.timer(Alarm.class, (alarm, call) -> rung.update(count -> count + 1));
        service.query(AlarmsRung.class, query -> rung.get());
        service.event(Tick.class);
        service.action(PublishTicks.class, (publish, call) -> {
            for (int number = 0; number < publish.count(); number++) {
                call.publish(new Tick(number, "x".repeat(100)));
            }
        });
    }

    static Mount mount() {
        return Services.mount(NAME, Chores::new);
    }
}
