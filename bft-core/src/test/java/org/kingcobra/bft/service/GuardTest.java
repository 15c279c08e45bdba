package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.testing.ServiceHarness;

class GuardTest {
    record Count() implements Command<Long> {}

    record Total() implements Query<Long> {}

    enum Refusal {
        NOT_THE_OWNER
    }

    @Test
    void aGuardRefusesCommandsAndLeavesQueriesAlone() {
        ServiceHarness harness = ServiceHarness.with(Services.mount("counter", service -> {
            ServiceCell<Long> count = service.cell("count", Long.class, 0L);
            Definition guarded = service.guardedBy(call -> call.require(
                    call.client().equals(ServiceHarness.identity("owner").id()), Refusal.NOT_THE_OWNER));
            guarded.since(2).command(Count.class, (command, call) -> count.update(old -> old + 1));
            guarded.query(Total.class, query -> count.get());
            return count;
        }));
        Client outsider = harness.client("stranger");
        assertEquals(1, harness.client("owner").call(new Count()));
        assertTrue(outsider.submit(new Count()).join().is(Refusal.NOT_THE_OWNER));
        assertEquals(1, outsider.call(new Total()));
    }
}
