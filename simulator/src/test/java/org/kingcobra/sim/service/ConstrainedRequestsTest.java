package org.kingcobra.sim.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.validation.constraints.Negative;
import org.junit.jupiter.api.Tag;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;

/** Generated requests meet the constraints of Bean Validation as real ones do. */
@Tag("full")
class ConstrainedRequestsTest {
    record Store(@Negative int amount) implements Command<Integer> {}

    static final class Register {
        private final ServiceCell<Integer> last;

        Register(Definition service) {
            last = service.cell("last", Integer.class, -1);
            service.command(Store.class, (store, call) -> last.update(old -> store.amount()));
        }
    }

    @SimTest(sequences = 20, schedules = 1)
    void noInvalidRequestReachesItsHandler(Sim sim) {
        sim.service(Register::new).always(register -> assertTrue(register.last.get() < 0));
    }
}
