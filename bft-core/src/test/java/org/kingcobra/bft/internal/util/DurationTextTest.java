package org.kingcobra.bft.internal.util;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Lists;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {
    /** The grammar and the arithmetic, as a regular expression and exact decimals state them. */
    @Test
    void everyShortTextIsReadAsTheGrammarSays() {
        Pattern grammar = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s|m|h|d)");
        Map<String, Long> millis = Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
        List<String> pieces =
                List.of("", "0", "5", "001", "999999999", "000003125", ".", "-", "\u0665", "m", "s", "d", "h");
        for (List<String> parts : Lists.cartesianProduct(Collections.nCopies(4, pieces))) {
            String text = String.join("", parts);
            Optional<Duration> expected = Optional.of(grammar.matcher(text))
                    .filter(Matcher::matches)
                    .map(found -> new BigDecimal(found.group(1))
                            .multiply(BigDecimal.valueOf(millis.getOrDefault(found.group(2), 0L))))
                    .filter(exact -> exact.stripTrailingZeros().scale() <= 0)
                    .map(exact -> Duration.ofMillis(exact.longValueExact()));
            assertEquals(expected, DurationText.parse(text), text);
        }
    }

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
