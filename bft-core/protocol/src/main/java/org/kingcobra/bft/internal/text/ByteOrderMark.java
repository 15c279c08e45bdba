package org.kingcobra.bft.internal.text;

/** The invisible first character with which some editors save a file in UTF-8. Java's decoders keep it. */
public final class ByteOrderMark {
    private ByteOrderMark() {}

    /** The text of a file as its editor shows it. */
    public static String strip(String text) {
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
