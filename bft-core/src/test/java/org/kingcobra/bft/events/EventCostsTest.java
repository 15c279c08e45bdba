package org.kingcobra.bft.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

/** The number of events that fit into the work limit of one command. */
class EventCostsTest {
    private static final int ROWS = 3_000;

    public record Load(int rows) implements Command<Done> {}

    public record Loaded(long id) {}

    private static Mount loader(Consumer<Definition> retention) {
        return Services.mount("loader", service -> {
            retention.accept(service);
            service.event(Loaded.class);
            service.action(Load.class, (load, call) -> {
                for (int row = 0; row < load.rows(); row++) {
                    call.publish("row-" + row, new Loaded(call.nextId()));
                }
            });
            return service;
        });
    }

    @Test
    void aCommandPublishesThousandsOfSmallEventsEvenIfEachDropsAnOldOne() {
        ServiceHarness harness = ServiceHarness.with(loader(service -> service.retainEvents(100, 1 << 20)));

        harness.client("alice").call(new Load(ROWS));

        assertEquals(ROWS, harness.events().size());
    }

    @Test
    void theyAlsoFitIfEachCountsAgainstTheShareOfAParty() {
        Mount mount = loader(service -> service.retainEvents(100_000, 64 << 20, Duration.ofHours(1)));
        ServiceHarness harness = ServiceHarness.ofParties(List.of("acme", "bolt"), 2, mount);

        harness.client("acme").call(new Load(ROWS));

        assertEquals(ROWS, harness.events().size());
    }

    @Test
    void eventsStillCountAsWork() {
        ServiceHarness harness = ServiceHarness.with(loader(_ -> {}));

        assertTrue(harness.execute(ServiceHarness.identity("alice"), new Load(2 * ROWS))
                .is(CoreStatus.TOO_MUCH_WORK));
        assertEquals(List.of(), harness.events());
    }
}
