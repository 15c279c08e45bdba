package org.kingcobra.cli.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of cells: numbers and times as people and programs write them. */
class CellTextTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "21,5|21.5",
                "1.234,5|1234.5",
                "1,234,567.25|1234567.25",
                "1.234|",
                "1,234|1.234",
                "-12.5|-12.5",
                "1.2.3|",
                "1,2,3|",
                "1.234,567.8|",
                "1,5e-3|0.0015",
                "12,|12"
            })
    void aNumberBesideDecimalCommasIsReadExactlyOrNotAtAll(String text, String number) {
        assertEquals(
                Optional.ofNullable(number),
                new NumberText(',', "", false).parse(text).map(BigDecimal::toPlainString));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "2025-10-05T14:30:00.250Z|2025-10-05T14:30:00.250Z",
                "2025-10-05 14:30:00+02:00|2025-10-05T12:30:00Z",
                "2025-10-05T14:30+0200|2025-10-05T12:30:00Z",
                "2025-10-05 14:30:00 UTC|2025-10-05T14:30:00Z",
                "05.10.2025 14:30|2025-10-05T14:30:00Z",
                "5.10.25, 14:30:07|2025-10-05T14:30:07Z",
                "05/10/2025 14:30|2025-10-05T14:30:00Z",
                "10/5/2025 2:30 PM|2025-10-05T14:30:00Z",
                "10/25/2025 12:30 am|2025-10-25T00:30:00Z",
                "10/25/2025 14:30|2025-10-25T14:30:00Z",
                "2025-10-05|2025-10-05T00:00:00Z",
                "1759674600|2025-10-05T14:30:00Z",
                "1759674600.25|2025-10-05T14:30:00.250Z",
                "1759674600250|2025-10-05T14:30:00.250Z",
                "1759674600250000000|2025-10-05T14:30:00.250Z",
                "2025-02-30|",
                "25:00|",
                "1|",
                "r7|"
            })
    void allFormatsOfOneTimeGiveTheSameMoment(String text, String moment) {
        assertEquals(
                Optional.ofNullable(moment).map(Instant::parse),
                TimeText.of(List.of(text))
                        .map(format ->
                                Instant.ofEpochSecond(0, format.parse(text).orElseThrow())));
    }

    // 5/10 alone may be in May or in October, beside 5/25 it is in May
    @Test
    void oneTimeDeterminesTheFormatOfTheOthers() {
        TimeText format =
                TimeText.of(List.of("5/10/2025 14:30", "5/25/2025 14:30")).orElseThrow();
        assertEquals(
                "2025-05-10T14:30",
                format.format(format.parse("5/10/2025 14:30").orElseThrow()));
    }

    @Test
    void daysBeginAtMidnightOfTheZoneOfTheFirstTime() {
        TimeText format = TimeText.of(List.of("2025-10-05T14:30+02:00")).orElseThrow();
        long day = 86_400_000_000_000L;
        assertEquals(
                "2025-10-05T00:00+02:00",
                format.format(format.start(format.parse("2025-10-04T23:30Z").orElseThrow(), day)));
    }
}
