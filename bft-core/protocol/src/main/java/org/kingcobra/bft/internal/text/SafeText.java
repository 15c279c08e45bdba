package org.kingcobra.bft.internal.text;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.Optional;

/** Makes untrusted text safe for a terminal: it shortens the text and escapes control characters. */
public final class SafeText {
    /** The number of characters shown. Longer text ends in three dots. */
    public static final int CHARACTERS_MAX = 60;

    /** The limit for a whole error message. */
    static final int LINE_CHARACTERS_MAX = 600;

    private static final char LAST_ASCII = 0x7f;

    private SafeText() {}

    /** The text in quotes; characters that do not print are written as numbers. */
    public static String of(String text) {
        StringBuilder shown = new StringBuilder("\"");
        int[] characters = text.codePoints().limit(CHARACTERS_MAX + 1L).toArray();
        for (int i = 0; i < Math.min(characters.length, CHARACTERS_MAX); i++) {
            appendQuoted(shown, characters[i]);
        }
        return shown.append(characters.length > CHARACTERS_MAX ? "\"..." : "\"").toString();
    }

    /** A message that quotes such text; characters that do not print are written as numbers. */
    public static String line(String text) {
        return line(text, LINE_CHARACTERS_MAX);
    }

    /** The same with another limit. */
    public static String line(String text, int charactersMax) {
        StringBuilder shown = new StringBuilder();
        text.codePoints().limit(charactersMax).forEach(character -> append(shown, character));
        return shown.append(text.length() > charactersMax ? "..." : "").toString();
    }

    /** A JSON string in ASCII, so that untrusted text can neither end a line nor act on a terminal. */
    public static String json(String text) {
        return json(ByteString.copyFromUtf8(text));
    }

    /** The same for text in UTF-8. */
    public static String json(ByteString text) {
        StringBuilder quoted = new StringBuilder("\"");
        text.toStringUtf8().chars().forEach(character -> {
            if (character < ' ' || character > '~') {
                quoted.append("\\u").append(HexFormat.of().toHexDigits((char) character));
            } else {
                quoted.append(character == '"' || character == '\\' ? "\\" : "").append((char) character);
            }
        });
        return quoted.append('"').toString();
    }

    /**
     * The bytes as text, if they are UTF-8 without control characters other than tabs and line breaks. This is a guess, so it may
     * only choose how to display bytes that have no type. The text still needs escaping.
     */
    public static Optional<String> forDisplay(ByteString bytes) {
        return Optional.of(bytes)
                .filter(ByteString::isValidUtf8)
                .map(ByteString::toStringUtf8)
                .filter(text ->
                        text.chars().noneMatch(each -> Character.isISOControl(each) && "\t\n\r".indexOf(each) < 0));
    }

    /** Whether the text can be printed unchanged: it has no control character, line break or bidirectional mark. */
    public static boolean isHarmless(String text) {
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (character < ' ' || (character >= LAST_ASCII && acts(character))) {
                return false;
            }
        }
        return true;
    }

    private static boolean acts(char character) {
        return switch (Character.getDirectionality(character)) {
            case Character.DIRECTIONALITY_LEFT_TO_RIGHT_EMBEDDING,
                    Character.DIRECTIONALITY_LEFT_TO_RIGHT_OVERRIDE,
                    Character.DIRECTIONALITY_LEFT_TO_RIGHT_ISOLATE,
                    Character.DIRECTIONALITY_RIGHT_TO_LEFT_EMBEDDING,
                    Character.DIRECTIONALITY_RIGHT_TO_LEFT_OVERRIDE,
                    Character.DIRECTIONALITY_RIGHT_TO_LEFT_ISOLATE,
                    Character.DIRECTIONALITY_FIRST_STRONG_ISOLATE,
                    Character.DIRECTIONALITY_POP_DIRECTIONAL_FORMAT,
                    Character.DIRECTIONALITY_POP_DIRECTIONAL_ISOLATE,
                    Character.DIRECTIONALITY_PARAGRAPH_SEPARATOR -> true;
            default -> Character.isISOControl(character) || character == '\u2028';
        };
    }

    private static void appendQuoted(StringBuilder shown, int character) {
        if (character == '"' || character == '\\') {
            shown.append('\\').append((char) character);
        } else {
            append(shown, character);
        }
    }

    private static void append(StringBuilder shown, int character) {
        if (prints(character)) {
            shown.appendCodePoint(character);
        } else {
            shown.append("\\u{").append(Integer.toHexString(character)).append('}');
        }
    }

    /** Control characters, line separators and bidirectional marks are not printable. */
    private static boolean prints(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }
}
