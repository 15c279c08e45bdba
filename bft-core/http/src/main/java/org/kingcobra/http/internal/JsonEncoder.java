package org.kingcobra.http.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.base.Utf8;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.schema.ElementKeys;
import org.kingcobra.bft.internal.schema.TextType;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.ApiSchema.DataType;
import org.kingcobra.bft.schema.ApiSchema.Form;
import org.kingcobra.bft.schema.ApiSchema.Label;
import org.kingcobra.bft.schema.ApiSchema.Member;
import org.kingcobra.bft.schema.RecordCodec;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Turns JSON into the canonical encoding of a type of an {@link ApiSchema}. docs/reference/client-commands.md describes the JSON. */
public final class JsonEncoder {
    private static final JsonFactory JSON = JsonFactories.builder().build();
    private static final Pattern SHORT_DURATION = Pattern.compile("(-?\\d{1,19}(?:\\.\\d{1,9})?)(ms|s|m|h|d)");
    private static final Pattern WEEKS = Pattern.compile("(-?)P(\\d{1,18})W");
    private static final Duration WEEK = Duration.ofDays(7);
    private static final ImmutableMap<String, Long> UNIT_MILLIS =
            ImmutableMap.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
    private static final int NANO_DIGITS = 9;

    /** A JSON value. Only an object has fields, and only an array has elements. */
    private record Node(JsonToken token, String text, Map<String, Node> fields, List<Node> elements) {
        @Override
        public String toString() {
            return token == JsonToken.START_OBJECT
                    ? "an object"
                    : token == JsonToken.START_ARRAY
                            ? "an array"
                            : token == JsonToken.VALUE_STRING ? SafeText.of(text) : text;
        }
    }

    private interface Writing {
        void to(CodedOutputStream output) throws IOException;
    }

    private final ApiSchema schema;
    private final Map<String, ClientId> names;

    private @Nullable Member oldestOmitted;

    /** An encoder for JSON that may have these names in place of keys. */
    public JsonEncoder(ApiSchema schema, Map<String, ClientId> names) {
        this.schema = schema;
        this.names = names;
    }

    /** Reads one of the names, or 64 hexadecimal digits. Other text is an {@link IllegalArgumentException}. */
    public static ClientId key(Map<String, ClientId> names, String text) {
        ClientId known = names.get(text);
        if (known != null) {
            return known;
        }
        checkArgument(
                text.length() == 2 * ClientId.BYTES && text.chars().allMatch(HexFormat::isHexDigit),
                "expected a key of 64 hexadecimal digits or one of %s, got %s",
                Iterables.limit(names.keySet(), 16),
                SafeText.of(text));
        return new ClientId(ByteString.fromHex(text));
    }

    /**
     * Encodes a request as the payload of a {@link NamedRequest}, and throws as {@link #encode} does. JSON that omits
     * a {@linkplain #oldestOmitted new field} travels as an older program's request, so the group refuses it as a command.
     */
    public ByteString payload(ApiSchema.Entry entry, String json) {
        ByteString body = encode(entry.type(), entry.name(), json);
        return oldestOmitted == null
                ? NamedRequest.payloadFor(entry, body)
                : new NamedRequest(
                                entry.name(),
                                body,
                                OlderHashes.before(oldestOmitted.since(), schema, entry),
                                entry.answerHashes())
                        .encode();
    }

    /** Of the fields of later versions that the last JSON has omitted although they are not omittable, the one that came first. */
    public Optional<Member> oldestOmitted() {
        return Optional.ofNullable(oldestOmitted);
    }

    /**
     * Encodes a message.
     *
     * @param path names the value in errors
     * @throws IllegalArgumentException if the JSON does not fit; the message names the field and the expected form
     */
    public ByteString encode(int type, String path, String json) {
        oldestOmitted = null;
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
            checkArgument(parser.nextToken() != null, "expected JSON after %s", path);
            Node node = parse(parser);
            checkArgument(parser.nextToken() == null, "expected one JSON value after %s", path);
            return message(schema.type(type), path, node);
        } catch (JacksonException e) {
            String advice = json.contains("\"")
                    ? ""
                    : ", with names in double quotes (a shell keeps them within single quotes)";
            throw new IllegalArgumentException(
                    "expected JSON after " + path + advice + ": " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Node parse(JsonParser parser) {
        JsonToken token = parser.currentToken();
        Node node = new Node(
                token,
                parser.getString(),
                token == JsonToken.START_OBJECT ? new LinkedHashMap<>() : Map.of(),
                token == JsonToken.START_ARRAY ? new ArrayList<>() : List.of());
        while (node.token.isStructStart() && !parser.nextToken().isStructEnd()) {
            if (node.token == JsonToken.START_ARRAY) {
                node.elements.add(parse(parser));
            } else {
                String name = parser.currentName();
                parser.nextToken();
                checkArgument(
                        node.fields.put(name, parse(parser)) == null,
                        "expected the field %s once in an object",
                        SafeText.of(name));
            }
        }
        return node;
    }

    private ByteString message(DataType type, String path, Node node) throws IOException {
        if (type.form() == Form.BOX) {
            return field(type.members().getFirst(), path, node);
        } else if (type.form() == Form.DURATION || type.form() == Form.INSTANT) {
            return scalar(type, path, node);
        }
        List<String> known = Lists.transform(type.members(), Member::name);
        if (type.form() == Form.UNION) {
            checkArgument(
                    node.fields.size() == 1,
                    "expected {\"CASE\": ...} as %s, with one of the cases %s, got %s",
                    path,
                    known,
                    node);
        }
        checkArgument(
                node.token == JsonToken.START_OBJECT,
                "expected an object with the fields %s as %s, got %s",
                known,
                path,
                node);
        acceptFormerNames(type, path, node);
        // A caller may pass on a value as an answer had it.
        node.fields
                .keySet()
                .removeIf(name -> !known.contains(name) && MoneyFields.of(type).contains(name));
        for (String name : node.fields.keySet()) {
            checkArgument(
                    known.contains(name),
                    "%s has no %s %s: expected %s",
                    path,
                    type.form() == Form.UNION ? "case" : "field",
                    SafeText.of(name),
                    known);
        }
        ByteString bytes = ByteString.EMPTY;
        for (Member member : type.members()) {
            Node value = node.fields.get(member.name());
            if (value != null) {
                checkArgument(
                        type.form() != Form.UNION || value.token != JsonToken.VALUE_NULL,
                        "expected a value as %s.%s, got null",
                        path,
                        member.name());
                bytes = bytes.concat(field(member, path + "." + member.name(), value));
            } else if (member.since() > 1 && type.form() == Form.RECORD) {
                if (!member.isOmittable() && (oldestOmitted == null || member.since() < oldestOmitted.since())) {
                    oldestOmitted = member;
                }
            } else {
                checkArgument(
                        member.label() != Label.ONE || type.form() == Form.GENERATED,
                        "%s lacks the field %s: expected %s",
                        path,
                        member.name(),
                        known);
            }
        }
        return bytes;
    }

    /** Moves each value under a former name to the present one, unless another field has taken that name. */
    private static void acceptFormerNames(DataType type, String path, Node node) {
        for (Member member : type.members()) {
            for (String former : member.formerNames()) {
                if (node.fields.containsKey(former)
                        && !Lists.transform(type.members(), Member::name).contains(former)) {
                    checkArgument(
                            !node.fields.containsKey(member.name()),
                            "%s has both %s and its former name %s: send only one",
                            path,
                            member.name(),
                            former);
                    node.fields.put(member.name(), node.fields.remove(former));
                }
            }
        }
    }

    private ByteString field(Member member, String path, Node node) throws IOException {
        DataType type = schema.type(member.type());
        int wireType = JsonDecoder.wireType(type.form());
        ByteString tag = written(out -> out.writeTag(member.number(), wireType));
        if (member.label() == Label.OPTIONAL) {
            return node.token == JsonToken.VALUE_NULL ? ByteString.EMPTY : tag.concat(value(type, path, node));
        } else if (member.label() == Label.ONE) {
            ByteString value = value(type, path, node);
            boolean isZero = !type.form().isMessage() && value.equals(ByteString.copyFrom(new byte[value.size()]));
            return isZero ? ByteString.EMPTY : tag.concat(value);
        }
        boolean isPacked = member.label() != Label.UNPACKED_LIST && wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED;
        List<ByteString> parts = member.label() == Label.MAP ? entries(type, path, node) : elements(type, path, node);
        if (member.label() != Label.LIST && member.label() != Label.UNPACKED_LIST) {
            Map<ByteString, ByteString> sorted = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
            boolean isMap = member.label() != Label.SET;
            parts.forEach(part -> sorted.put(ElementKeys.of(part, isMap, isPacked), part));
            checkArgument(
                    sorted.size() == parts.size(), "expected each %s once in %s", isMap ? "key" : "element", path);
            parts = List.copyOf(sorted.values());
        }
        ByteString all = ByteString.copyFrom(isPacked ? parts : Lists.transform(parts, tag::concat));
        return isPacked && !all.isEmpty() ? written(out -> out.writeBytes(member.number(), all)) : all;
    }

    private List<ByteString> elements(DataType type, String path, Node node) throws IOException {
        checkArgument(node.token == JsonToken.START_ARRAY, "expected an array as %s, got %s", path, node);
        checkArgument(
                node.elements.size() < RecordCodec.REQUEST_VALUES_MAX,
                "%s is too long: expected at most %s values in a request",
                path,
                RecordCodec.REQUEST_VALUES_MAX);
        List<ByteString> elements = new ArrayList<>();
        for (Node element : node.elements) {
            elements.add(value(type, path + "[" + elements.size() + "]", element));
        }
        return elements;
    }

    private List<ByteString> entries(DataType entry, String path, Node node) throws IOException {
        checkArgument(node.token == JsonToken.START_OBJECT, "expected an object as %s, got %s", path, node);
        List<ByteString> entries = new ArrayList<>();
        for (Map.Entry<String, Node> each : node.fields.entrySet()) {
            Node key = new Node(JsonToken.VALUE_STRING, each.getKey(), Map.of(), List.of());
            ByteString body = field(entry.members().get(0), "a key of " + path, key)
                    .concat(field(entry.members().get(1), path + "[" + key + "]", each.getValue()));
            entries.add(written(out -> out.writeBytesNoTag(body)));
        }
        return entries;
    }

    /** A value as it follows its tag. */
    private ByteString value(DataType type, String path, Node node) throws IOException {
        if (!type.form().isMessage()) {
            return scalar(type, path, node);
        }
        ByteString body = message(type, path, node);
        return written(out -> out.writeBytesNoTag(body));
    }

    private ByteString scalar(DataType type, String path, Node node) throws IOException {
        try {
            boolean isText = type.form() == Form.STRING || type.form() == Form.CHARACTER;
            checkArgument(
                    isText
                            ? node.token == JsonToken.VALUE_STRING
                            : node.token.isScalarValue() && node.token != JsonToken.VALUE_NULL);
            return written(out -> write(type, node.text, out));
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw new IllegalArgumentException("expected " + expectation(type) + " as " + path + ", got " + node, e);
        }
    }

    private void write(DataType type, String text, CodedOutputStream out) throws IOException {
        switch (type.form()) {
            case BOOL -> {
                checkArgument(text.equals("true") || text.equals("false"));
                out.writeBoolNoTag(text.equals("true"));
            }
            case BYTE -> out.writeInt32NoTag(Byte.parseByte(text));
            case SHORT -> out.writeInt32NoTag(Short.parseShort(text));
            case CHARACTER -> {
                checkArgument(text.length() == 1 || text.matches("U\\+D[89A-F][0-9A-F]{2}"));
                out.writeInt32NoTag(text.length() == 1 ? text.charAt(0) : HexFormat.fromHexDigits(text.substring(2)));
            }
            case INT32 -> out.writeInt32NoTag(Integer.parseInt(text));
            case INT64 -> out.writeInt64NoTag(Long.parseLong(text));
            case UINT32 -> out.writeUInt32NoTag(Integer.parseUnsignedInt(text));
            case UINT64 -> out.writeUInt64NoTag(Long.parseUnsignedLong(text));
            case SINT32 -> out.writeSInt32NoTag(Integer.parseInt(text));
            case SINT64 -> out.writeSInt64NoTag(Long.parseLong(text));
            case FIXED32 -> out.writeFixed32NoTag(Integer.parseUnsignedInt(text));
            case FIXED64 -> out.writeFixed64NoTag(Long.parseUnsignedLong(text));
            case SFIXED32 -> out.writeSFixed32NoTag(Integer.parseInt(text));
            case SFIXED64 -> out.writeSFixed64NoTag(Long.parseLong(text));
            case FLOAT -> out.writeFloatNoTag((float) inRange(Float.parseFloat(text), text));
            case DOUBLE -> out.writeDoubleNoTag(inRange(Double.parseDouble(text), text));
            case STRING -> {
                var _ = Utf8.encodedLength(text); // It throws for half of a surrogate pair.
                out.writeStringNoTag(text);
            }
            case BYTES -> out.writeByteArrayNoTag(HexFormat.of().parseHex(text));
            case CLIENT_ID, CLIENT_KEY -> out.writeBytesNoTag(key(names, text).key());
            case DIGEST -> out.writeBytesNoTag(new Digest(ByteString.fromHex(text)).bytes());
            case UUID -> out.writeStringNoTag(uuid(text));
            case LOCAL_DATE -> out.writeStringNoTag(LocalDate.parse(text).toString());
            case LOCAL_TIME,
                    LOCAL_DATE_TIME,
                    OFFSET_TIME,
                    OFFSET_DATE_TIME,
                    YEAR,
                    YEAR_MONTH,
                    MONTH_DAY,
                    ZONE_OFFSET,
                    PERIOD,
                    CURRENCY -> out.writeStringNoTag(canonical(type.form(), text));
            case BIG_DECIMAL -> out.writeStringNoTag(new BigDecimal(digits(text)).toString());
            case BIG_INTEGER -> out.writeStringNoTag(new BigInteger(digits(text)).toString());
            case DURATION -> out.writeRawBytes(RecordCodec.of(Duration.class).encode(duration(text)));
            case INSTANT -> out.writeRawBytes(RecordCodec.of(Instant.class).encode(Instant.parse(text)));
            case ENUM ->
                out.writeEnumNoTag(type.members().stream()
                        .filter(constant -> constant.name().equals(text))
                        .findFirst()
                        .orElseThrow(IllegalArgumentException::new)
                        .number());
            case RECORD, BOX, UNION, GENERATED ->
                throw new IllegalStateException("expected no message, got " + type.name());
        }
    }

    private static String uuid(String text) {
        String canonical = UUID.fromString(text).toString(); // The parser pads groups that lack digits.
        checkArgument(Ascii.equalsIgnoreCase(canonical, text));
        return canonical;
    }

    private static String canonical(Form form, String text) {
        TextType type = TextType.valueOf(form.name());
        return type.format(type.parse(text));
    }

    /** Parsing takes quadratic time, so a number in quotes has the limit of one without. */
    private static String digits(String text) {
        checkArgument(text.length() <= JSON.streamReadConstraints().getMaxNumberLength());
        return text;
    }

    private static double inRange(double value, String text) {
        checkArgument(!Double.isInfinite(value) || text.endsWith("Infinity"));
        checkArgument(!text.matches("(?is).*[df]\\s*")); // Java would read 5d as 5.
        return value;
    }

    private static Duration duration(String text) {
        Matcher parts = SHORT_DURATION.matcher(text);
        if (!parts.matches()) {
            Matcher weeks = WEEKS.matcher(text);
            return weeks.matches()
                    ? WEEK.multipliedBy(Long.parseLong(weeks.group(1) + weeks.group(2)))
                    : Duration.parse(text);
        }
        BigDecimal[] seconds = new BigDecimal(parts.group(1))
                .multiply(BigDecimal.valueOf(requireNonNull(UNIT_MILLIS.get(parts.group(2))), 3))
                .divideAndRemainder(BigDecimal.ONE);
        return Duration.ofSeconds(
                seconds[0].longValueExact(),
                seconds[1].movePointRight(NANO_DIGITS).longValueExact());
    }

    private String expectation(DataType type) {
        return switch (type.form()) {
            case BOOL -> "true or false";
            case STRING -> "a text in quotes";
            case CHARACTER -> "one character in quotes";
            case FLOAT, DOUBLE, BIG_DECIMAL -> "a number (" + type.name() + ")";
            case BYTES -> "pairs of hexadecimal digits";
            case CLIENT_ID, CLIENT_KEY ->
                "a key of 64 hexadecimal digits or one of " + Iterables.limit(names.keySet(), 16);
            case DIGEST -> "64 hexadecimal digits";
            case UUID -> "a UUID";
            case LOCAL_DATE -> "a date such as \"2030-12-31\"";
            case DURATION -> "a duration such as \"90s\", \"500ms\" or \"PT1M30S\"";
            case INSTANT -> "a time such as \"2030-12-31T12:00:00Z\"";
            case ENUM -> "one of " + Lists.transform(type.members(), Member::name);
            default ->
                TextType.named(type.form().name())
                        .map(TextType::description)
                        .orElse("a whole number (" + type.name() + ")");
        };
    }

    private static ByteString written(Writing writing) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream output = CodedOutputStream.newInstance(bytes, Long.SIZE);
        writing.to(output);
        output.flush();
        return bytes.toByteString();
    }
}
