package org.kingcobra.sim.junit;

import static com.google.common.base.Preconditions.checkState;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import org.junit.jupiter.api.Tag;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.ServiceZone;

@Tag("full")
class RecurringTimersSimTest {
    record Subscribe() implements Command<Done> {}

    record Bill(long subscription) {}

    record Heartbeat() {}

    record TrialEnd() {}

    static final class Subscriptions {
        final ServiceCell<Integer> trials;

        Subscriptions(Definition service) {
            ServiceZone zurich = service.zone("Europe/Zurich", "CET-1CEST,M3.5.0,M10.5.0/3");
            ServiceMap<Long, LocalDate> billed = service.map("billed", Long.class, LocalDate.class);
            trials = service.cell("trials", Integer.class, 0);
            service.action(Subscribe.class, (subscribe, call) -> {
                long id = call.nextId();
                billed.put(id, zurich.dateAt(call.now()));
                trials.update(open -> open + 1);
                call.advanced().withoutClient().every(zurich.daily(LocalTime.MIDNIGHT), new Bill(id));
                call.advanced().withoutClient().every(Duration.ofMillis(100), new Heartbeat());
                call.afterRunningTime(Duration.ofDays(30), new TrialEnd());
            });
            service.timer(Heartbeat.class, (heartbeat, call) -> {});
            service.timer(TrialEnd.class, (end, call) -> trials.update(open -> open - 1));
            service.timer(Bill.class, (bill, call) -> {
                LocalDate next = billed.update(bill.subscription(), LocalDate.EPOCH, last -> last.plusDays(1));
                checkState(next.equals(zurich.dateAt(call.scheduledTime())), "a date is skipped or billed twice");
            });
        }
    }

    @SimTest(sequences = 10, schedules = 2)
    void aTestEndsAlthoughItsTimersNeverDo(Sim sim) {
        sim.service(Subscriptions::new)
                .untested(Heartbeat.class)
                .atEnd(service -> assertEquals(0, service.trials.get()));
    }
}
