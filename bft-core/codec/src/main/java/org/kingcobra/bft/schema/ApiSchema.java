package org.kingcobra.bft.schema;

import com.google.common.base.Ascii;
import com.google.common.base.CaseFormat;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.kingcobra.bft.schema.Shape.Converted;
import org.kingcobra.bft.schema.Shape.Enumeration;
import org.kingcobra.bft.schema.Shape.Generated;
import org.kingcobra.bft.schema.Shape.ListOf;
import org.kingcobra.bft.schema.Shape.OptionalOf;
import org.kingcobra.bft.schema.Shape.Scalar;
import org.kingcobra.bft.schema.Shape.Struct;
import org.kingcobra.bft.schema.Shape.Union;

/**
 * The commands, queries and events of typed services at one version each, as plain data. A tool can encode requests and
 * decode answers with it, without the services' classes. {@link ProtoFile} prints it.
 *
 * @param entries by name, then by kind
 * @param types all that the entries refer to, by index
 */
public record ApiSchema(List<Entry> entries, List<DataType> types) {
    /** The use of an {@link Entry}. */
    public enum Kind {
        COMMAND,
        QUERY,
        EVENT
    }

    /**
     * A request or an event.
     *
     * @param name under which it travels
     * @param type the index of its type
     * @param answer the index of its answer's type; empty for an event
     * @param typeHashes the {@link RecordCodec#hashes} of its type. A request carries them, so that its receipt names its types
     * @param answerHashes likewise for its answer's type; empty for an event
     */
    public record Entry(
            String service,
            Kind kind,
            String name,
            int type,
            Optional<Integer> answer,
            ByteString typeHashes,
            ByteString answerHashes) {}

    /** The kinds of types. A constant from {@code BOOL} on is a scalar, and names its type in Protocol Buffers. */
    public enum Form {
        RECORD(""),
        /** A message around one value that is no message itself. */
        BOX(""),
        /** A message with exactly one of its members. */
        UNION(""),
        /** A message that {@code protoc} has generated. */
        GENERATED(""),
        DURATION(""),
        INSTANT(""),
        ENUM(""),
        BOOL("bool"),
        INT32("int32"),
        INT64("int64"),
        UINT32("uint32"),
        UINT64("uint64"),
        SINT32("sint32"),
        SINT64("sint64"),
        FIXED32("fixed32"),
        FIXED64("fixed64"),
        SFIXED32("sfixed32"),
        SFIXED64("sfixed64"),
        FLOAT("float"),
        DOUBLE("double"),
        STRING("string"),
        BYTES("bytes"),
        BYTE("int32"),
        SHORT("int32"),
        CHARACTER("int32"),
        CLIENT_ID("bytes"),
        DIGEST("bytes"),
        UUID("string"),
        LOCAL_DATE("string"),
        BIG_DECIMAL("string"),
        BIG_INTEGER("string"),
        LOCAL_TIME("string"),
        LOCAL_DATE_TIME("string"),
        OFFSET_TIME("string"),
        OFFSET_DATE_TIME("string"),
        YEAR("string"),
        YEAR_MONTH("string"),
        MONTH_DAY("string"),
        ZONE_OFFSET("string"),
        PERIOD("string"),
        CURRENCY("string"),
        CLIENT_KEY("bytes");

        private final String scalar;

        Form(String scalar) {
            this.scalar = scalar;
        }

        /** The name of the scalar type, such as {@code int32}; empty for a message or an enum. */
        public String scalar() {
            return scalar;
        }

        /** Whether the form is a message, and neither a scalar nor an enum. */
        public boolean isMessage() {
            return scalar.isEmpty() && this != ENUM;
        }
    }

    /**
     * A type. Names need not be unique.
     *
     * @param name as in {@link Struct#name()}; for a scalar, the name of its form in lower case
     * @param file the {@code .proto} file that defines it, if there is one
     * @param members its fields or constants by number, or its cases by name
     */
    public record DataType(Form form, String name, String file, List<Member> members) {}

    /** How often a member occurs. */
    public enum Label {
        /** Once. A scalar or constant is left out if it is zero. */
        ONE,
        OPTIONAL,
        /** Numbers and constants are packed. */
        LIST,
        UNPACKED_LIST,
        /** As a list without duplicates. */
        SET,
        /** As a list of records with a {@code key} and a {@code value}. The keys are distinct. JSON has an object for it. */
        MAP,
        /** As {@link #MAP}, for keys that have no text, such as records. JSON has an array of the entries. */
        PAIRS
    }

    /**
     * A field, a case or a constant.
     *
     * @param type the index of its type; a constant has that of its enum
     * @param since the first version that has it
     * @param formerNames of a {@link Renamed} field. A request in JSON may still use them
     * @param isOmittable whether the field is {@link Omittable}
     */
    public record Member(
            String name, int number, Label label, int type, int since, List<String> formerNames, boolean isOmittable) {
        Member(String name, int number, Label label, int type, int since) {
            this(name, number, label, type, since, List.of(), /* isOmittable= */ false);
        }
    }

    public ApiSchema {
        entries = List.copyOf(entries);
        types = List.copyOf(types);
    }

    /** The type with an index. */
    public DataType type(int index) {
        return types.get(index);
    }

    /** Collects entries. The result does not depend on their order, or on anything that only later versions have. */
    public static final class Builder {
        /** A request or an event, as a version of its service has it. */
        public record Added(
                String service, Kind kind, int version, RecordCodec<?> type, Optional<RecordCodec<?>> answer) {}

        private final Map<String, Map.Entry<String, Added>> added = new TreeMap<>();
        private final Map<String, Integer> indexes = new TreeMap<>();
        private final List<DataType> types = new ArrayList<>();

        /** Adds an entry as a version has it. It replaces an earlier one of its name and kind. */
        public void add(String service, Kind kind, int version, RecordCodec<?> type, Optional<RecordCodec<?>> answer) {
            add(type.name(), new Added(service, kind, version, type, answer));
        }

        /** Adds a request that may travel under another name than that of its type. */
        public void add(String name, Added entry) {
            added.put(name + " " + entry.kind, Map.entry(name, entry));
        }

        /** The schema of all entries so far. */
        public ApiSchema build() {
            indexes.clear();
            types.clear();
            List<Entry> entries = new ArrayList<>();
            for (Map.Entry<String, Added> named : added.values()) {
                Added each = named.getValue();
                entries.add(new Entry(
                        each.service,
                        each.kind,
                        named.getKey(),
                        index(each.type.shape(), each.version),
                        each.answer.map(answer -> index(answer.shape(), each.version)),
                        each.type.hashes(each.version),
                        each.answer.map(answer -> answer.hashes(each.version)).orElse(ByteString.EMPTY)));
            }
            return new ApiSchema(entries, types);
        }

        /** A type takes its index before its members do, so it may contain itself. */
        private int index(String key, Form form, String name, String file, Supplier<List<Member>> members) {
            Integer known = indexes.putIfAbsent(key, types.size());
            if (known != null) {
                return known;
            }
            int index = types.size();
            types.add(new DataType(form, name, file, List.of()));
            types.set(index, new DataType(form, name, file, members.get()));
            return index;
        }

        private int scalar(Form form) {
            return index(form.name(), form, Ascii.toLowerCase(form.name()), "", List::of);
        }

        private int index(Shape shape, int version) {
            return switch (FieldChanges.described(shape)) {
                case Scalar scalar -> scalar(Form.valueOf(scalar.name()));
                case Converted converted -> scalar(formOf(converted));
                case Generated(var prototype) -> index(prototype.getDescriptorForType());
                case Enumeration enumeration -> enumeration(key(enumeration, version), enumeration, version);
                case Union union -> union(key(union, version), union, version);
                case Struct struct -> struct(key(struct, version), struct, version);
                case ListOf _, OptionalOf _ -> throw new IllegalArgumentException("expected an element, got " + shape);
            };
        }

        private static Form formOf(Converted converted) {
            String name = converted.type().getSimpleName();
            return name.equals("UUID")
                    ? Form.UUID
                    : Form.valueOf(CaseFormat.UPPER_CAMEL.to(CaseFormat.UPPER_UNDERSCORE, name));
        }

        private String key(Shape shape, int version) {
            return identity(shape, new ArrayList<>()) + " " + lastChange(shape, version);
        }

        private int enumeration(String key, Enumeration enumeration, int version) {
            return index(
                    key,
                    Form.ENUM,
                    enumeration.name(),
                    "",
                    () -> IntStream.range(0, enumeration.constants().size())
                            .mapToObj(i -> new Member(
                                    enumeration.constants().get(i).name(),
                                    i,
                                    Label.ONE,
                                    types.size() - 1,
                                    enumeration.since().get(i)))
                            .filter(constant -> constant.since() <= version)
                            .toList());
        }

        private int union(String key, Union union, int version) {
            return index(
                    key,
                    Form.UNION,
                    union.name(),
                    "",
                    () -> union.cases().stream()
                            .filter(each -> each.since() <= version)
                            .map(each -> new Member(
                                    each.name(),
                                    each.number(),
                                    Label.OPTIONAL,
                                    index(each.shape(), version),
                                    each.since()))
                            .toList());
        }

        private int struct(String key, Struct struct, int version) {
            if (struct.type() == Duration.class) {
                return index(key, Form.DURATION, struct.name(), "google/protobuf/duration.proto", List::of);
            } else if (struct.type() == Instant.class) {
                return index(key, Form.INSTANT, struct.name(), "google/protobuf/timestamp.proto", List::of);
            }
            return index(
                    key,
                    struct.isBox() ? Form.BOX : Form.RECORD,
                    struct.name(),
                    "",
                    () -> struct.fields().stream()
                            .filter(field -> field.since() <= version)
                            .map(field -> member(field, version))
                            .toList());
        }

        private static Label label(Shape shape) {
            return switch (shape) {
                case OptionalOf _ -> Label.OPTIONAL;
                case ListOf map
                when map.isMap() -> {
                    Shape key = ((Struct) map.element()).fields().getFirst().shape();
                    boolean isTime = key instanceof Struct time
                            && (time.type() == Instant.class || time.type() == Duration.class);
                    yield isTime || !Shapes.isMessage(key) ? Label.MAP : Label.PAIRS;
                }
                case ListOf list -> list.container() == Shape.Container.LIST ? Label.LIST : Label.SET;
                default -> Label.ONE;
            };
        }

        private static Shape element(Shape shape) {
            return switch (shape) {
                case ListOf list -> list.element();
                case OptionalOf optional -> optional.element();
                default -> shape;
            };
        }

        /** Each codec has shapes of its own. This text is equal for the shapes of one Java type. */
        private static String identity(Shape shape, List<Shape> enclosing) {
            return switch (FieldChanges.described(shape)) {
                case Struct struct -> {
                    StringBuilder text = new StringBuilder(struct.type().getName() + " " + struct.name());
                    if ((struct.isBox() || struct.type().getTypeParameters().length > 0)
                            && !enclosing.contains(struct)) {
                        enclosing.add(struct);
                        struct.fields()
                                .forEach(field -> text.append("(" + identity(element(field.shape()), enclosing) + ")"));
                    }
                    yield text.toString();
                }
                case Union union -> union.type().getName();
                case Enumeration enumeration -> enumeration.type().getName();
                case Generated(var prototype) -> prototype.getClass().getName();
                case Scalar scalar -> scalar.name();
                case Converted converted -> converted.type().getName();
                case ListOf _, OptionalOf _ -> throw new IllegalArgumentException("expected an element, got " + shape);
            };
        }

        /** Two services may use one type at different versions. It is listed twice only if they see it differently. */
        private static int lastChange(Shape shape, int version) {
            return RecordCodec.parts(shape, version).stream()
                    .flatMap(Fingerprints::versionsOf)
                    .filter(since -> since <= version)
                    .reduce(1, Math::max);
        }

        private int index(GenericDescriptor type) {
            String name = type.getFullName();
            String file = type.getFile().getName();
            if (type instanceof EnumDescriptor enumeration) {
                return index(
                        "." + name,
                        Form.ENUM,
                        name,
                        file,
                        () -> enumeration.getValues().stream()
                                .map(value ->
                                        new Member(value.getName(), value.getNumber(), Label.ONE, types.size() - 1, 1))
                                .toList());
            }
            return index(
                    "." + name,
                    Form.GENERATED,
                    name,
                    file,
                    () -> ((Descriptor) type)
                            .getFields().stream()
                                    .filter(field ->
                                            field.getType() != FieldDescriptor.Type.GROUP) // No request may hold one.
                                    .sorted(Comparator.comparingInt(FieldDescriptor::getNumber))
                                    .map(this::member)
                                    .toList());
        }

        private Member member(Shape.Field declared, int version) {
            Shape.Field field = declared.at(version);
            return new Member(
                    field.name(),
                    field.number(),
                    label(field.shape()),
                    index(element(field.shape()), version),
                    field.since(),
                    declared.before().headMap(version, true).values().stream()
                            .map(Shape.Field::name)
                            .filter(name -> !name.equals(field.name()))
                            .toList(),
                    declared.isOmittable(version));
        }

        private Member member(FieldDescriptor field) {
            int type = switch (field.getType()) {
                case MESSAGE -> index(field.getMessageType());
                case ENUM -> index(field.getEnumType());
                default -> scalar(Form.valueOf(field.getType().name()));
            };
            Label label = field.isRepeated()
                    ? (field.isPackable() && !field.isPacked() ? Label.UNPACKED_LIST : Label.LIST)
                    : (field.hasPresence() ? Label.OPTIONAL : Label.ONE);
            return new Member(field.getName(), field.getNumber(), label, type, 1);
        }
    }
}
