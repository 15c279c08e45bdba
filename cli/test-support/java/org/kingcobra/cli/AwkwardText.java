package org.kingcobra.cli;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Seeded texts, made of pieces that mean something to a shell's parser, a protocol, a terminal or a spreadsheet. */
public final class AwkwardText {
    private static final List<String> PIECES = List.of(
            "tea", "7", " ", "  ", "\t", "\n", "\r", "\0", "\u001b[2J", "\u202e", "\u00a0", "\u3000", "\u2028", "\u00fc", "u\u0308", "\ud83d\udc0d", "\ufffd",
            "@", "@pom.xml", "-", "--", "-h", "-hotel", "--help", "--id=1", "--input=pom.xml", "${user.home}", "=", "+", "'", "\"", "\\", "\\u003b", ";", "; line=9", ",", "%", "%41", "#", "&", "?", "{}");

    private AwkwardText() {}

    /** Each piece alone, and then this many texts of two to four pieces. */
    public static List<String> texts(long seed, int count) {
        Random random = new Random(seed);
        Stream<String> mixed = Stream.generate(() -> random.ints(2L + random.nextInt(3), 0, PIECES.size())
                .mapToObj(PIECES::get)
                .collect(Collectors.joining()));
        return Stream.concat(PIECES.stream(), mixed.limit(count)).toList();
    }
}
