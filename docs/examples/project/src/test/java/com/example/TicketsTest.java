package com.example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.Tickets.Offer;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;

class TicketsTest {
    /** Simulated clients draw commands about the shows "a", "b" and "c", while replicas crash or turn Byzantine. */
    @SimTest
    void noShowIsOversold(Sim sim) {
        sim.service(Tickets::new)
                .setUp(new Offer("a", 5))
                .always(tickets -> assertTrue(tickets.leftFor("a").tickets() >= 0));
    }
}
