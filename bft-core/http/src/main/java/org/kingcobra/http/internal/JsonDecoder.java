package org.kingcobra.http.internal;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.ApiSchema.DataType;
import org.kingcobra.bft.schema.ApiSchema.Form;
import org.kingcobra.bft.schema.ApiSchema.Label;
import org.kingcobra.bft.schema.ApiSchema.Member;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * Prints an encoded value of a type of an {@link ApiSchema} as one line of JSON, in ASCII. {@link JsonEncoder} reads it.
 * Exact and 64-bit numbers are strings, as in the JSON of Protocol Buffers, because JavaScript would round them.
 */
public final class JsonDecoder {
    /** A type may contain itself, and the bytes of a receipt may be anybody's. */
    private static final int DEPTH_MAX = 128;

    private final ApiSchema schema;
    private final BiConsumer<DataType, ByteString> onMessage;
    private BiFunction<DataType, String, Map<String, String>> further = (type, json) -> Map.of();
    private int depth;

    public JsonDecoder(ApiSchema schema) {
        this(schema, (type, bytes) -> {});
    }

    /** A decoder that also reports each message that it meets, at any depth. */
    public JsonDecoder(ApiSchema schema, BiConsumer<DataType, ByteString> onMessage) {
        this.schema = schema;
        this.onMessage = onMessage;
    }

    /** Ends each object with further fields of text, which follow from its type and its JSON. */
    JsonDecoder adding(BiFunction<DataType, String, Map<String, String>> fields) {
        further = fields;
        return this;
    }

    /** Throws {@link IllegalArgumentException} if the bytes do not fit, as when they have a field of a later version. */
    public String decode(int type, ByteString bytes) {
        try {
            return message(schema.type(type), bytes);
        } catch (IOException | MalformedStateException e) {
            throw new IllegalArgumentException(
                    "expected a " + schema.type(type).name() + " from the group: " + e.getMessage(), e);
        }
    }

    /** The JSON of bytes that fit no known type. */
    public static String undecoded(ByteString bytes) {
        return "{\"undecoded\":\"" + HexFormat.of().formatHex(bytes.toByteArray()) + "\"}";
    }

    /** As {@link #decode}, but empty if the bytes do not fit. */
    public static Optional<String> decoded(ApiSchema schema, ByteString bytes, Function<ApiSchema, Integer> type) {
        try {
            return Optional.of(new JsonDecoder(schema).decode(type.apply(schema), bytes));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static int wireType(Form form) {
        return switch (form.scalar()) {
            case "float", "fixed32", "sfixed32" -> WireFormat.WIRETYPE_FIXED32;
            case "double", "fixed64", "sfixed64" -> WireFormat.WIRETYPE_FIXED64;
            case "string", "bytes" -> WireFormat.WIRETYPE_LENGTH_DELIMITED;
            default -> form.isMessage() ? WireFormat.WIRETYPE_LENGTH_DELIMITED : WireFormat.WIRETYPE_VARINT;
        };
    }

    private String nested(DataType type, ByteString bytes) throws IOException, MalformedStateException {
        if (depth == DEPTH_MAX) {
            throw new IOException("it is nested more than " + DEPTH_MAX + " deep");
        }
        depth++;
        try {
            return message(type, bytes);
        } finally {
            depth--;
        }
    }

    private String message(DataType type, ByteString bytes) throws IOException, MalformedStateException {
        onMessage.accept(type, bytes);
        if (type.form() == Form.DURATION) {
            return SafeText.json(RecordCodec.of(Duration.class).decode(bytes).toString());
        } else if (type.form() == Form.INSTANT) {
            return SafeText.json(RecordCodec.of(Instant.class).decode(bytes).toString());
        }
        ListMultimap<Integer, String> values = fields(type, bytes.newCodedInput());
        StringJoiner object = new StringJoiner(",", "{", "}");
        for (Member member : type.members()) {
            List<String> found = values.get(member.number());
            String value = switch (member.label()) {
                case MAP -> "{" + String.join(",", found) + "}";
                case LIST, UNPACKED_LIST, SET, PAIRS -> "[" + String.join(",", found) + "]";
                case OPTIONAL -> found.isEmpty() ? "null" : found.getLast();
                case ONE -> single(member, values);
            };
            if (type.form() == Form.BOX) {
                return value;
            } else if (type.form() == Form.RECORD || member.label() != Label.OPTIONAL || !found.isEmpty()) {
                object.add(SafeText.json(member.name()) + ":" + value);
            }
        }
        String members = object.toString();
        Map<String, String> added = further.apply(type, members);
        added.forEach((name, text) -> object.add(SafeText.json(name) + ":" + SafeText.json(text)));
        return added.isEmpty() ? members : object.toString();
    }

    private String single(Member member, ListMultimap<Integer, String> values)
            throws IOException, MalformedStateException {
        List<String> found = values.get(member.number());
        return found.isEmpty()
                ? value(schema.type(member.type()), CodedInputStream.newInstance(new byte[Long.BYTES]))
                : found.getLast();
    }

    /** An entry of a map, as the member of an object. */
    private String property(DataType entry, ByteString bytes) throws IOException, MalformedStateException {
        ListMultimap<Integer, String> values = fields(entry, bytes.newCodedInput());
        String key = single(entry.members().get(0), values);
        return (key.startsWith("\"") ? key : SafeText.json(key)) + ":"
                + single(entry.members().get(1), values);
    }

    private ListMultimap<Integer, String> fields(DataType type, CodedInputStream input)
            throws IOException, MalformedStateException {
        ListMultimap<Integer, String> values = ArrayListMultimap.create();
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            Member member = member(type, WireFormat.getTagFieldNumber(tag));
            DataType inner = schema.type(member.type());
            if (member.label() == Label.MAP) {
                values.put(member.number(), property(inner, input.readBytes()));
            } else if (WireFormat.getTagWireType(tag) == wireType(inner.form())) {
                values.put(member.number(), value(inner, input));
            } else {
                CodedInputStream packed = input.readBytes().newCodedInput();
                while (!packed.isAtEnd()) {
                    values.put(member.number(), value(inner, packed));
                }
            }
        }
        return values;
    }

    private static Member member(DataType type, int number) throws IOException {
        return type.members().stream()
                .filter(member -> member.number() == number)
                .findFirst()
                .orElseThrow(() -> new IOException(type.name() + " has no member with the number " + number));
    }

    private String value(DataType type, CodedInputStream input) throws IOException, MalformedStateException {
        return switch (type.form()) {
            case RECORD, BOX, UNION, GENERATED, DURATION, INSTANT -> nested(type, input.readBytes());
            case ENUM -> SafeText.json(member(type, input.readEnum()).name());
            case BOOL -> Boolean.toString(input.readBool());
            case BYTE, SHORT, INT32 -> Long.toString(input.readInt64());
            case INT64 -> SafeText.json(Long.toString(input.readInt64()));
            case UINT32 -> Long.toUnsignedString(input.readUInt64());
            case UINT64 -> SafeText.json(Long.toUnsignedString(input.readUInt64()));
            case SINT32 -> Long.toString(input.readSInt64());
            case SINT64 -> SafeText.json(Long.toString(input.readSInt64()));
            case FIXED32 -> Integer.toUnsignedString(input.readFixed32());
            case FIXED64 -> SafeText.json(Long.toUnsignedString(input.readFixed64()));
            case SFIXED32 -> Integer.toString(input.readSFixed32());
            case SFIXED64 -> SafeText.json(Long.toString(input.readSFixed64()));
            case FLOAT -> real(Float.toString(input.readFloat()));
            case DOUBLE -> real(Double.toString(input.readDouble()));
            case CHARACTER -> "\"" + escaped((char) input.readInt32()) + "\"";
            case STRING,
                    UUID,
                    LOCAL_DATE,
                    LOCAL_TIME,
                    LOCAL_DATE_TIME,
                    OFFSET_TIME,
                    OFFSET_DATE_TIME,
                    YEAR,
                    YEAR_MONTH,
                    MONTH_DAY,
                    ZONE_OFFSET,
                    PERIOD,
                    CURRENCY -> SafeText.json(input.readBytes());
            case BIG_DECIMAL, BIG_INTEGER -> SafeText.json(new BigDecimal(input.readString()).toString());
            case BYTES, CLIENT_ID, CLIENT_KEY, DIGEST ->
                SafeText.json(HexFormat.of().formatHex(input.readByteArray()));
        };
    }

    /** Half of a surrogate pair is spelled out, as in {@code U+D800}, because JSON parsers may refuse its escape. */
    private static String escaped(char character) {
        if (Character.isSurrogate(character)) {
            return "U+" + HexFormat.of().withUpperCase().toHexDigits(character);
        }
        return character >= ' ' && character <= '~' && character != '"' && character != '\\'
                ? String.valueOf(character)
                : "\\u" + HexFormat.of().toHexDigits(character);
    }

    /** JSON has no numbers for NaN and the infinities. */
    private static String real(String text) {
        return text.endsWith("NaN") || text.endsWith("Infinity") ? SafeText.json(text) : text;
    }
}
