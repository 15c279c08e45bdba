package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Command;

/** The replicas get all that a test's set-up has prepared. Otherwise they would disagree with the oracle. */
class TestSetUpTest {
    record Price(long cents) {}

    record Buy() implements Command<String> {}

    private static int tax;
    private final List<Price> prices = new ArrayList<>();
    private final UUID key = UUID.randomUUID();
    private String order = "";

    @TempDir
    private Path folder;

    @BeforeAll
    static void setTax() {
        tax = 19;
    }

    @BeforeEach
    void setPrices() {
        prices.add(new Price(3));
        order = folder.resolve(UUID.randomUUID().toString()).toString();
    }

    @SimTest(sequences = 1, schedules = 0)
    void fieldsReachTheReplica(Sim sim) {
        String answer = prices + order + tax + key;
        sim.service(service -> {
            service.command(Buy.class, (buy, call) -> answer + call.nextId());
            return new Object();
        });
    }

    @Test
    void theReplicaStillHasItsOwnClasses() throws NoSuchMethodException {
        Sim sim = new Sim();
        fieldsReachTheReplica(sim);

        assertTrue(ProcessIsolation.of(
                        sim,
                        new TestMethod(
                                getClass(),
                                getClass().getDeclaredMethod("fieldsReachTheReplica", Sim.class),
                                List.of(this)))
                .isPresent());
    }

    @Nested
    class Inner {
        @BeforeEach
        void addPrice() {
            prices.add(new Price(4));
        }

        @SimTest(sequences = 1, schedules = 0)
        void fieldsOfBothInstancesReachTheReplica(Sim sim) {
            fieldsReachTheReplica(sim);
        }
    }
}
