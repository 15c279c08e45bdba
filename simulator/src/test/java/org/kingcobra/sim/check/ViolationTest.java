package org.kingcobra.sim.check;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ViolationTest {
    private static String describe(int invariant) {
        return new Violation("I" + invariant, 0, Violation.NOWHERE, 0, "a breach", List.of()).toString();
    }

    @Test
    void everyInvariantCanBeReportedAndNoOther() {
        IntStream.rangeClosed(0, Violation.LAST_INVARIANT).forEach(each -> assertDoesNotThrow(() -> describe(each)));
        assertThrows(IllegalArgumentException.class, () -> describe(Violation.LAST_INVARIANT + 1));
    }
}
