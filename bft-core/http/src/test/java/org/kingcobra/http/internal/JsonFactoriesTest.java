package org.kingcobra.http.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.StreamConstraintsException;

class JsonFactoriesTest {
    @Test
    void eachLimitAdmitsItsSizeAndRefusesOneMore() {
        assertLimit(1_000, levels -> "[".repeat(levels) + "]".repeat(levels));
        assertLimit(1_000, "7"::repeat);
        assertLimit(50_000, length -> "{\"" + "n".repeat(length) + "\":0}");
        assertLimit(20_000_000, length -> "\"" + "s".repeat(length) + "\"");
    }

    private static void assertLimit(int limit, IntFunction<String> json) {
        read(json.apply(limit));
        assertThrows(StreamConstraintsException.class, () -> read(json.apply(limit + 1)));
    }

    private static void read(String json) {
        try (JsonParser parser = JsonFactories.builder().build().createParser(ObjectReadContext.empty(), json)) {
            while (parser.nextToken() != null) {
                var _ = parser.getString();
            }
        }
    }

    @Test
    void surrogatesAreEscapedAndSlashesAreNot() {
        String text = "a/b " + Character.toString(0x1F40D) + " " + (char) 0xD83D + " ";

        assertEquals("\"a/b \\uD83D\\uDC0D \\uD83D \"", JsonText.of(text).toStringUtf8());
    }
}
