package org.kingcobra.codec;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Draws the source of a family of types, with awkward and repeated names. Its record {@code Root<N>} refers to the others.
 * Text between {@code <<} and {@code >>!} is new in the second release. {@code [old|new]} differs between them.
 */
final class TypeDrawer {
    private static final int TYPES = 6;
    private static final String SINCE = "@Since(2) ";
    private static final ImmutableList<String> TYPE_NAMES = words(
            "Item Item Kind NamedRequest message string google A$b A_b Ab AItem ITEM_A StringValue ListOfItem _1");
    private static final ImmutableList<String> CASE_NAMES = words("Left Right Le_ft kind Value optional C$1 Drawn");
    private static final ImmutableList<String> FIELD_NAMES =
            words("value kind aB a_b ab aB2 message optional repeated option reserved größe $ _1 drawn google Item");
    private static final ImmutableList<String> CONSTANTS = words("A a A_B AB aB A2 UNKNOWN KIND_A ITEM _1 Ä option");
    private static final ImmutableList<String> PRIMITIVES = words("boolean byte short char int long float double");
    private static final ImmutableList<String> WITH_ZERO =
            words("Boolean Byte Short Character Integer Long Float Double String ByteString");
    private static final ImmutableList<String> WITHOUT_ZERO = words(
            "Duration Instant LocalDate UUID BigDecimal BigInteger ClientId ClientKey Digest "
                    + "LocalTime LocalDateTime OffsetTime OffsetDateTime Year YearMonth MonthDay ZoneOffset Period Currency "
                    + "com.google.protobuf.Type com.google.protobuf.DoubleValue com.google.protobuf.Duration com.google.protobuf.UInt32Value "
                    + "com.google.protobuf.DescriptorProtos.UninterpretedOption com.google.protobuf.DescriptorProtos.SourceCodeInfo");

    @SuppressWarnings("InlineFormatString") // It is too long for that.
    private static final String HEAD = """
            package drawn.release%s;
            import com.google.protobuf.ByteString;
            import java.math.*;
            import java.time.*;
            import java.util.*;
            import org.kingcobra.bft.model.ClientId;
            import org.kingcobra.bft.model.ClientKey;
            import org.kingcobra.bft.model.Digest;
            import org.kingcobra.bft.schema.Namespace;
            import org.kingcobra.bft.schema.Renamed;
            import org.kingcobra.bft.schema.Since;
            import org.kingcobra.bft.schema.Widened;
            public class Family%s {
            record Pair<A, B>(A first, List<B> second) {}
            record Tree<T>(T label, List<Tree<T>> children) {}
            """;

    private final Random random;
    private final int number;
    private final List<String> names = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();

    TypeDrawer(Random random, int number) {
        this.random = random;
        this.number = number;
        IntStream.range(0, TYPES).forEach(i -> names.add("H" + i + "." + pick(TYPE_NAMES)));
        for (int i = 0; i < TYPES; i++) {
            String name = names.get(i).substring(names.get(i).indexOf('.') + 1);
            text.append(
                    pick(List.of("", "", "@Namespace(\"a\") ", "@Namespace(\"google\") ")) + "interface H" + i + " { ");
            text.append(
                    switch (random.nextInt(4)) {
                        case 0 -> "enum " + name + constants();
                        case 1 -> union(name, i);
                        default -> "record " + name + fields(i, random.nextInt(4)) + " {}";
                    });
            text.append(" }\n");
        }
        text.append("public record Root" + number + fields(TYPES, 1 + random.nextInt(5)) + " {}\n}\n");
    }

    /** The source of release 1 or 2. */
    String source(int release) {
        return HEAD.formatted(release, number)
                + text.toString()
                        .replaceAll("<<(.*?)>>!", release == 1 ? "" : "$1")
                        .replaceAll("\\[(.*?)[|](.*?)]", "$" + release);
    }

    private static ImmutableList<String> words(String text) {
        return ImmutableList.copyOf(Splitter.on(' ').split(text));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private List<String> shuffled(List<String> choices) {
        List<String> all = new ArrayList<>(choices);
        Collections.shuffle(all, random);
        return all;
    }

    private String perhapsNew(Supplier<String> part) {
        return random.nextBoolean() ? "<<" + part.get().replace("<<", "").replace(">>!", "") + ">>!" : "";
    }

    private String constants() {
        List<String> all = shuffled(CONSTANTS);
        return " { " + String.join(", ", all.subList(1, 2 + random.nextInt(5))) + (random.nextBoolean() ? " {}" : "")
                + perhapsNew(() -> ", " + SINCE + all.get(0)) + " }";
    }

    private String union(String name, int index) {
        List<String> cases = shuffled(CASE_NAMES).subList(0, 3 + random.nextInt(3));
        StringBuilder union = new StringBuilder("sealed interface " + name + " { ");
        cases.stream().skip(2).forEach(each -> union.append(unionCase(each, name, index)));
        union.append(perhapsNew(() -> SINCE + unionCase(cases.get(0), name, index)));
        union.append(perhapsNew(
                () -> SINCE + "sealed interface Sub extends " + name + " {} " + unionCase(cases.get(1), "Sub", index)));
        return union + "}";
    }

    private String unionCase(String name, String parent, int index) {
        return random.nextInt(4) == 0
                ? "enum " + name + " implements " + parent + constants() + " "
                : "record " + name + fields(index, random.nextInt(3)) + " implements " + parent + " {} ";
    }

    /** A field may hold a type before the given index directly. Lists and optionals may hold any, so types recur. */
    private String fields(int index, int count) {
        List<String> all = shuffled(FIELD_NAMES);
        String old = all.subList(1, 1 + count).stream()
                .map(name -> field(index, name))
                .collect(Collectors.joining(", "));
        String added = random.nextBoolean() ? container(0) : pick(random.nextBoolean() ? PRIMITIVES : WITH_ZERO);
        return "(" + old + perhapsNew(() -> (count == 0 ? "" : ", ") + SINCE + added + " " + all.get(0)) + ")";
    }

    private String field(int index, String name) {
        String type = random.nextInt(4) == 0 ? pick(PRIMITIVES) : type(index, 0);
        if (random.nextInt(6) == 0) {
            String former = pick(List.of("Byte", "Short", "Integer", "Integer"));
            String wider = former.equals("Integer") ? "Long" : pick(List.of("Integer", "Long"));
            List<String> holders = List.of("#", "#", "Optional<#>", "List<List<#>>", "Set<#>", "Map<Long, #>");
            type = "[|@Widened(from = " + former + ".class, since = 2) ]"
                    + pick(holders.subList(0, number % 2 == 1 ? 6 : 4)).replace("#", "[" + former + "|" + wider + "]");
        }
        return random.nextInt(6) == 0
                ? "[|@Renamed(from = \"" + name + "\", since = 2) ]" + type + " " + name + "[|Now]"
                : type + " " + name;
    }

    private String type(int index, int depth) {
        int choice = random.nextInt(depth < 2 ? 10 : 6);
        if (choice >= 3 && choice < 6 && index > 0) {
            return names.get(random.nextInt(index));
        } else if (choice < 6) {
            return pick(choice % 3 == 0 ? WITHOUT_ZERO : WITH_ZERO);
        } else if (choice < 9) {
            return container(depth);
        }
        return random.nextBoolean()
                ? "Tree<" + type(index, depth + 1) + ">"
                : "Pair<" + type(index, depth + 1) + ", " + type(TYPES, depth + 1) + ">";
    }

    private String container(int depth) {
        if (number % 2 == 1 && random.nextBoolean()) {
            return (random.nextBoolean() ? "Set<" : "Map<" + type(TYPES, depth + 1) + ", ") + type(TYPES, depth + 1)
                    + ">";
        }
        return (random.nextBoolean() ? "List<" : "Optional<") + type(TYPES, depth + 1) + ">";
    }
}
