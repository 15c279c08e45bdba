package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;

class TimeWaitTest {
    /** Agreed time is 100 s after 1970. */
    @ParameterizedTest
    @CsvSource({
        "1970-01-01T00:01:40.5Z, 30, 500000",
        "1970-01-01T00:02:00Z, 30, 1000000",
        "1970-01-01T00:01:00Z, 30, 100000",
        "1970-01-01T00:02:10Z, 30, -1",
        "1970-01-01T00:01:00Z, 1, -1",
        "+1000000000-01-01T00:00:00Z, 30, -1",
        "-1000000000-01-01T00:00:00Z, 30, 100000",
        "1970-01-01T00:03:00Z, 300, -1",
        "soon, 30, -1"
    })
    void aClientWaitsOnlyForATimeThatComesWithinItsTimeout(String time, long leftSeconds, long pauseMicros) {
        Reply refusal = Reply.refused(CoreStatus.TIME_NOT_REACHED, time);
        assertEquals(
                pauseMicros,
                TimeWait.pauseMicros(refusal, 100_000_000, leftSeconds * 1_000_000)
                        .orElse(-1));
    }
}
