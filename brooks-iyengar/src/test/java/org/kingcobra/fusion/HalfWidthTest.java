package org.kingcobra.fusion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigDecimal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HalfWidthTest {
    @ParameterizedTest
    @CsvSource({
        "0.50, 0.5, 100, 0.5",
        "2%, 2%, -50, 1",
        "0.5+2%, 0.5+2%, 100, 2.5",
        ".5 + 2.0 %, 0.5+2%, 0, 0.5",
        "1e+3+0%, 1000, 7, 1000"
    })
    void aHalfWidthAddsItsPercentageOfTheReadingsMagnitude(
            String text, String printed, BigDecimal reading, BigDecimal expected) {
        HalfWidth half = HalfWidth.parse(text);
        assertEquals(0, expected.compareTo(half.at(reading)));
        assertEquals(printed, half.toString());
        assertEquals(half, HalfWidth.parse(printed));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "%", "-1", "1+", "1+2", "1-2%", "2%+1", "100%", "1e999", "NaN"})
    void textThatIsNoHalfWidthIsRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> HalfWidth.parse(text));
    }

    @Test
    void aNegativeOrHugePartIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> HalfWidth.of(new BigDecimal("-0.1")));
        assertThrows(IllegalArgumentException.class, () -> HalfWidth.of(new BigDecimal("1e999999999")));
    }
}
