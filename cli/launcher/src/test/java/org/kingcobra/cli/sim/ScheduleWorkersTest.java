package org.kingcobra.cli.sim;

import static com.google.common.base.Preconditions.checkArgument;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ScheduleWorkersTest {
    @Test
    void anErrorOfTheSecondThreadIsReportedWhileTheFirstHasEndlessWork() {
        IllegalStateException error = assertThrows(
                IllegalStateException.class,
                () -> ScheduleWorkers.run(
                        2,
                        number -> true,
                        number -> checkArgument(Thread.currentThread().getName().endsWith("-1"), "planned")));

        assertTrue(String.valueOf(error.getMessage()).endsWith("planned"), error::toString);
    }
}
