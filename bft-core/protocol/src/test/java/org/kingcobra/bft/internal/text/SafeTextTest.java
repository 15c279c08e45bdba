package org.kingcobra.bft.internal.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class SafeTextTest {
    @Test
    void plainTextIsQuoted() {
        assertEquals("\"1e3 °C\"", SafeText.of("1e3 °C"));
        assertEquals("\"\"", SafeText.of(""));
    }

    @Test
    void aSequenceThatWouldActOnTheTerminalIsSpelledOut() {
        assertEquals("\"\\u{1b}[2J\\u{7}\\u{0}\"", SafeText.of("\u001b[2J\u0007\0"));
        assertEquals("\"\\u{202e}1\\u{2028}\\u{d800}\"", SafeText.of("\u202e1\u2028\ud800"));
    }

    @Test
    void quotesInsideCannotEndTheQuotation() {
        assertEquals("\"a\\\"b\\\\\"", SafeText.of("a\"b\\"));
    }

    @Test
    void longTextIsCutBetweenCharacters() {
        String longest = "\ud83d\udc0d".repeat(SafeText.CHARACTERS_MAX);
        assertEquals('"' + longest + '"', SafeText.of(longest));
        assertEquals('"' + longest + "\"...", SafeText.of(longest + "x"));
    }
}
