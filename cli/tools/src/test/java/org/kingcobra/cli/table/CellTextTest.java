package org.kingcobra.cli.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Numbers and times have fixed formats. Any other text is rejected, and never read as a different value. */
class CellTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"21,5", "1,234", "1.234,5", "1 234", "(12)", "12-", "$5", "21 °C", "0x1f", "1e9999"})
    void aFormattedNumberIsRejected(String text) {
        assertEquals(Optional.empty(), NumberText.parse(text));
    }

    @ParameterizedTest
    @CsvSource({
        "2025-10-05T14:30:00.250Z,14:30:00.250",
        "2025-10-05 14:30:00+02,12:30:00",
        "2025-10-05T14:30-0130,16:00:00",
        "2025-10-05 14:30,14:30:00",
        "2025-10-05,00:00:00",
        "1759674600.25,14:30:00.250"
    })
    void isoTimesAndUnixSecondsAreRead(String text, String utc) {
        assertEquals(
                Instant.parse("2025-10-05T" + utc + "Z"),
                TimeText.parse(text).orElseThrow().instant());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "05.10.2025",
                "10/5/2025",
                "25-10-05",
                "20251005",
                "45935.6",
                "1759674600250",
                "2025-10-05 2:30 PM",
                "2025-10-05 14:30 CET",
                "2025-02-30",
                "14:30"
            })
    void anyOtherTimeIsRejected(String text) {
        assertEquals(Optional.empty(), TimeText.parse(text));
    }

    @Test
    void daysBeginAtMidnightOfTheZoneOfTheFirstTime() {
        TimeText first = TimeText.parse("2025-10-05T14:30+02:00").orElseThrow();
        long nanos = TimeText.parse("2025-10-04T23:30Z").orElseThrow().nanos().orElseThrow();
        assertEquals("2025-10-05T00:00+02:00", first.format(first.start(nanos, TimeUnit.DAYS.toNanos(1))));
    }
}
