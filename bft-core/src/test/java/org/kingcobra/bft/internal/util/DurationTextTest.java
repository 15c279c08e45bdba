package org.kingcobra.bft.internal.util;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {
    @ParameterizedTest
    @CsvSource({"500ms, PT0.5S", "0.0s, PT0S", "30s, PT30S", "5m, PT5M", "1.5h, PT90M", "999999999d, P999999999D"})
    void eachUnitHasItsStandardMeaning(String text, Duration expected) {
        assertEquals(Optional.of(expected), DurationText.parse(text));
        assertEquals(Optional.of(expected), DurationText.parse(DurationText.of(expected)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "90", "6M", "-1d", "1.5ms", "1000000000d"})
    void nothingIsGuessedOrRounded(String text) {
        assertEquals(Optional.empty(), DurationText.parse(text));
    }
}
