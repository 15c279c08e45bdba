package org.kingcobra.bft.schema;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.schema.TextType;
import org.kingcobra.bft.schema.ApiSchema.DataType;
import org.kingcobra.bft.schema.ApiSchema.Entry;
import org.kingcobra.bft.schema.ApiSchema.Form;
import org.kingcobra.bft.schema.ApiSchema.Kind;
import org.kingcobra.bft.schema.ApiSchema.Member;

/**
 * Prints an {@link ApiSchema} as a {@code .proto} file, for programs in other languages. {@code market.Offer} becomes
 * {@code MarketOffer}, and a name that is taken gets a number. No name in the file is on the wire.
 */
public final class ProtoFile {
    /** The package of a file for which the user names none. */
    public static final String DEFAULT_PACKAGE = "kingcobra.services";

    private static final String HEADER = """
            // The requests, answers and events of KingCobra services. This file is generated: do not edit it.
            //
            // A request is the payload of an operation with the service tag 2147483647. That payload is a NamedRequest.
            // If the reply's status is 0, its result is the answer that the list below names.
            // Otherwise the request was refused, and the result is text. A service's refusal is "NAME" or "NAME: explanation".
            // An event is published under its name as the topic, or under "name/subject".
            //
            // A replica accepts a request only in this form, which protobuf-java and protobufjs 7 and 8 write:
            // - Fields ascend by number. Each occurs once, or once for each element. None is unknown.
            // - Repeated numbers and enums are packed. Varints are as short as possible.
            // You must see to the rest:
            // - Set every field of a message type that is not optional or repeated, and one field of each oneof.
            // - Give a set no element twice, and a map no key twice. Their order is free.
            // - Write a time with its seconds, without trailing zeros in its fraction, and with Z for the offset 0.
            // - Use only the enum values that are listed, and only the usual quiet NaN.
            // - Give the seconds and the nanos of a Duration the same sign. Nest messages at most 32 deep.
            // A field that is zero or empty may be written or left out. The refusal of a malformed request names the field.
            // A later version may add fields to answers and events, so skip those that you do not know.
            """;

    private static final String NAMED_REQUEST = """

            message NamedRequest {
              string name = 1; // as the list above has it, in quotes
              bytes body = 2; // the encoded request
              reserved 3, 4; // Java clients send hashes of their types. Without them, the group does not compare types.
            }
            """;

    private final ApiSchema schema;
    private final List<String> names = new ArrayList<>();
    /** Enum values share the scope of the messages. */
    private final Set<String> taken = new TreeSet<>(List.of("namedrequest"));

    private final StringBuilder text = new StringBuilder(HEADER);

    private ProtoFile(ApiSchema schema) {
        this.schema = schema;
        for (DataType type : schema.types()) {
            if (!type.form().scalar().isEmpty()) {
                names.add(type.form().scalar());
            } else if (type.file().isEmpty()) {
                String joined = Splitter.on('.')
                        .splitToStream(type.name())
                        .map(ProtoFile::identifier)
                        .map(part -> Ascii.toUpperCase(part.charAt(0)) + part.substring(1))
                        .collect(Collectors.joining());
                names.add(unique(joined, taken));
            } else {
                names.add("." + type.name());
            }
        }
    }

    /**
     * The file in proto3 syntax. It imports the files of generated messages.
     *
     * @param packageName such as {@code shop.v1}; no imported file should use it
     * @throws IllegalArgumentException if that is no package name
     */
    public static String print(ApiSchema schema, String packageName) {
        checkArgument(
                Splitter.on('.').splitToStream(packageName).allMatch(part -> part.matches("[a-z][a-z0-9_]*")),
                "expected a package of lower-case words and dots, got '%s'",
                packageName);
        return new ProtoFile(schema).file(packageName);
    }

    private String file(String packageName) {
        text.append("//\n");
        schema.entries().forEach(this::entry);
        text.append("\nsyntax = \"proto3\";\n\npackage " + packageName + ";\n");
        Stream<Integer> ofEntries = schema.entries().stream()
                .flatMap(entry -> Stream.concat(Stream.of(entry.type()), entry.answer().stream()));
        Stream<Integer> ofMembers = schema.types().stream()
                .filter(type -> type.file().isEmpty())
                .flatMap(type -> type.members().stream())
                .map(Member::type);
        String imports = Stream.concat(ofEntries, ofMembers)
                .map(index -> schema.type(index).file())
                .filter(file -> !file.isEmpty())
                .distinct()
                .sorted()
                .map(file -> "import \"" + file + "\";\n")
                .collect(Collectors.joining());
        text.append(imports.isEmpty() ? "" : "\n" + imports).append(NAMED_REQUEST);
        for (int i = 0; i < names.size(); i++) {
            DataType type = schema.type(i);
            if (type.file().isEmpty() && type.form() == Form.ENUM) {
                enumeration(names.get(i), type);
            } else if (type.file().isEmpty() && type.form().isMessage()) {
                message(names.get(i), type);
            }
        }
        return text.toString();
    }

    private void entry(Entry entry) {
        text.append("// " + entry.service() + ": "
                        + Ascii.toLowerCase(entry.kind().name()) + " \"" + entry.name() + "\"")
                .append((entry.kind() == Kind.EVENT ? " is " : " takes ") + names.get(entry.type()))
                .append(entry.answer()
                        .map(answer -> " and returns " + names.get(answer))
                        .orElse(""))
                .append('\n');
    }

    private void enumeration(String name, DataType type) {
        text.append("\nenum " + name + " {\n");
        for (Member constant : type.members()) {
            String prefixed = Ascii.toUpperCase(snakeCase(name) + "_" + snakeCase(identifier(constant.name())));
            text.append(
                    "  " + unique(prefixed, taken) + " = " + constant.number() + ";" + comment(constant, "") + "\n");
        }
        text.append("}\n");
    }

    private void message(String name, DataType type) {
        boolean isOneof = type.form() == Form.UNION && !type.members().isEmpty();
        Set<String> fields = new TreeSet<>(isOneof ? List.of("kind") : List.of());
        text.append("\nmessage " + name + " {\n" + (isOneof ? "  oneof kind {\n" : ""));
        for (Member field : type.members()) {
            String label = switch (field.label()) {
                case ONE -> "";
                case OPTIONAL -> isOneof ? "  " : "optional ";
                case LIST, UNPACKED_LIST, SET, MAP, PAIRS -> "repeated ";
            };
            String fieldName = unique(snakeCase(identifier(field.name())), fields);
            text.append("  " + mapType(field, fieldName).orElse(label + names.get(field.type())) + " " + fieldName)
                    .append(" = " + field.number() + ";" + comment(field, range(field)) + "\n");
        }
        text.append(isOneof ? "  }\n}\n" : "}\n");
    }

    /**
     * Protocol Buffers allows only some keys in a {@code map}. It also makes a nested message for the entries, which must hide no
     * other type. Otherwise the map is a repeated field, which has the same bytes.
     */
    private Optional<String> mapType(Member field, String name) {
        if (field.label() != ApiSchema.Label.MAP || taken.contains(name.replace("_", "") + "entry")) {
            return Optional.empty();
        }
        List<Member> entry = schema.type(field.type()).members();
        return Optional.of(names.get(entry.get(0).type()))
                .filter(key -> key.matches("string|bool|int32|int64"))
                .map(key -> "map<" + key + ", " + names.get(entry.get(1).type()) + ">");
    }

    private static String comment(Member member, String range) {
        String since = member.since() > 1 ? "since version " + member.since() : "";
        String both = range + (range.isEmpty() || since.isEmpty() ? "" : "; ") + since;
        return both.isEmpty() ? "" : " // " + both;
    }

    private String range(Member field) {
        String element = range(schema.type(field.type()).form());
        return switch (field.label()) {
            case SET -> element.isEmpty() ? "a set" : "a set; " + element;
            case MAP, PAIRS -> "a map with entries as in " + names.get(field.type());
            default -> element;
        };
    }

    private static String range(Form form) {
        return switch (form) {
            case BYTE -> "-128 to 127";
            case SHORT -> "-32768 to 32767";
            case CHARACTER -> "a UTF-16 code unit";
            case CLIENT_ID -> "a public key of 32 bytes";
            case CLIENT_KEY -> "one particular public key of 32 bytes, which never stands for its client";
            case DIGEST -> "a SHA-256 digest of 32 bytes";
            case UUID -> "a UUID in lower case, with hyphens";
            case LOCAL_DATE -> "a date as in ISO 8601, such as 2030-12-31";
            case BIG_DECIMAL -> "a decimal as Java's BigDecimal.toString writes it, such as 1.50 or 1E+3";
            case BIG_INTEGER -> "decimal digits without leading zeros, perhaps after a minus";
            default -> TextType.named(form.name()).map(TextType::description).orElse("");
        };
    }

    /** Java allows more characters in a name than Protocol Buffers does. */
    private static String identifier(String name) {
        String plain = name.replaceAll("[^A-Za-z0-9_]", "_");
        return plain.matches("[A-Za-z].*") ? plain : "x" + plain;
    }

    private static String snakeCase(String name) {
        return Ascii.toLowerCase(name.replaceAll("(?<=[a-z0-9])(?=[A-Z])", "_"));
    }

    /** {@code protoc} and its generators compare some names without their case and their underscores. */
    private static String unique(String name, Set<String> used) {
        String chosen = name;
        for (int number = 2; !used.add(Ascii.toLowerCase(chosen).replace("_", "")); number++) {
            chosen = name + number;
        }
        return chosen;
    }
}
