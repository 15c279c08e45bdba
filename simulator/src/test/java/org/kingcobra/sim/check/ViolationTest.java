package org.kingcobra.sim.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ViolationTest {
    @Test
    void aReportBeginsWithTheNameOfTheInvariant() {
        Violation violation = new Violation(InvariantId.EXACTLY_ONCE, 7, Violation.NOWHERE, 0, "a violation");
        assertEquals("exactly-once at 7 us: a violation", violation.toString());
    }
}
