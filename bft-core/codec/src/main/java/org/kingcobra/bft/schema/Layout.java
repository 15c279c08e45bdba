package org.kingcobra.bft.schema;

import com.google.common.base.Splitter;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.kingcobra.bft.schema.Shape.Converted;
import org.kingcobra.bft.schema.Shape.Enumeration;
import org.kingcobra.bft.schema.Shape.Generated;
import org.kingcobra.bft.schema.Shape.ListOf;
import org.kingcobra.bft.schema.Shape.OptionalOf;
import org.kingcobra.bft.schema.Shape.Scalar;
import org.kingcobra.bft.schema.Shape.Struct;
import org.kingcobra.bft.schema.Shape.Union;

/**
 * A type as one version has it, in text: a line for the type and for each type within it. Names count, because only they
 * show that two fields of one type were swapped.
 *
 * <pre>
 * Pay: int64 amount, Currency currency
 * Currency: EUR, JPY, USD
 * </pre>
 */
final class Layout {
    private static final String UNION = "oneof ";
    private static final int NAMED_MAX = 3;

    private final int version;
    private final boolean hasMarks;
    private final Map<Object, String> names = new LinkedHashMap<>();
    private final Map<String, List<String>> members = new LinkedHashMap<>();

    private Layout(int version, boolean hasMarks) {
        this.version = version;
        this.hasMarks = hasMarks;
    }

    /** @param hasMarks whether each member is followed by its first version */
    static String of(Shape shape, int version, boolean hasMarks) {
        Layout layout = new Layout(version, hasMarks);
        layout.nameOf(shape);
        return layout.members.entrySet().stream()
                .map(type -> type.getKey() + ": " + String.join(", ", type.getValue()))
                .collect(Collectors.joining("\n"));
    }

    private String nameOf(Shape shape) {
        return switch (FieldChanges.described(shape)) {
            case Scalar scalar -> scalar.name().toLowerCase(Locale.ROOT);
            case Converted converted -> converted.type().getSimpleName();
            case ListOf list -> Shapes.interfaceOf(list) + "<" + nameOf(list.element()) + ">";
            case OptionalOf(var element) -> "Optional<" + nameOf(element) + ">";
            case Generated(var prototype) -> nameOf(prototype.getDescriptorForType());
            case Enumeration(var name, var type, var constants, var since) ->
                line(type, name, line -> {
                    for (int i = 0; i < constants.size() && since.get(i) <= version; i++) {
                        line.add(marked(constants.get(i).name(), since.get(i)));
                    }
                });
            case Union union ->
                line(
                        union,
                        UNION + union.name(),
                        line -> union.cases().stream()
                                .filter(each -> each.since() <= version)
                                .forEach(each -> line.add(marked(nameOf(each.shape()), each.since()))));
            case Struct struct ->
                line(
                        struct,
                        struct.name(),
                        line -> struct.fields().stream()
                                .filter(field -> field.since() <= version)
                                .forEach(field -> line.add(member(field))));
        };
    }

    /** The marks include former forms, because they decide the bytes of keys, and which older clients fit. */
    private String member(Shape.Field declared) {
        Shape.Field field = declared.at(version);
        StringBuilder text = new StringBuilder(marked(nameOf(field.shape()) + " " + field.name(), field.since()));
        if (hasMarks) {
            declared.before()
                    .headMap(version, true)
                    .forEach((change, former) -> text.append(" before @" + change + " " + member(former)));
        }
        return text.toString();
    }

    private String nameOf(Descriptor message) {
        return line(
                message,
                message.getFullName(),
                line -> message.getFields()
                        .forEach(field ->
                                line.add((field.isRepeated() ? "repeated " : field.hasPresence() ? "optional " : "")
                                        + typeOf(field) + " " + field.getName() + " = " + field.getNumber())));
    }

    private String typeOf(FieldDescriptor field) {
        if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
            EnumDescriptor type = field.getEnumType();
            return line(
                    type,
                    type.getFullName(),
                    line -> type.getValues().forEach(value -> line.add(value.getName() + " = " + value.getNumber())));
        }
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? nameOf(field.getMessageType())
                : field.getType().name().toLowerCase(Locale.ROOT);
    }

    private String marked(String member, int since) {
        return hasMarks && since > 1 ? member + " @" + since : member;
    }

    /** A type takes its name before its members do, so it may contain itself. A name that is taken gets a number. */
    private String line(Object type, String wanted, Consumer<List<String>> addMembers) {
        String known = names.get(type);
        if (known != null) {
            return known;
        }
        String name = members.containsKey(wanted) ? wanted + "#" + members.size() : wanted;
        List<String> line = new ArrayList<>();
        names.put(type, name);
        members.put(name, line);
        addMembers.accept(line);
        return name;
    }

    /**
     * Names the first differences between two layouts. Members that only one side has may belong to a later version, so
     * they are named only if nothing else differs.
     */
    static String difference(String own, String groups) {
        Map<String, List<String>> here = parse(own);
        Map<String, List<String>> there = parse(groups);
        String root = here.keySet().iterator().next();
        String groupsRoot = there.keySet().iterator().next();
        if (!root.equals(groupsRoot)) {
            return "this program has " + root + " where the group has " + groupsRoot;
        }
        List<String> conflicts = new ArrayList<>();
        List<String> extras = new ArrayList<>();
        here.forEach((type, mine) -> {
            List<String> theirs = there.getOrDefault(type, mine);
            for (int i = 0; i < Math.min(mine.size(), theirs.size()) && !type.startsWith(UNION); i++) {
                if (!mine.get(i).equals(theirs.get(i))) {
                    conflicts.add(type + " has '" + mine.get(i) + "' at position " + (i + 1) + ", where the group has '"
                            + theirs.get(i) + "'");
                    break;
                }
            }
            mine.stream()
                    .filter(member -> !theirs.contains(member))
                    .forEach(member -> extras.add(type + " has '" + member + "', which the group lacks"));
            theirs.stream()
                    .filter(member -> !mine.contains(member))
                    .forEach(member -> extras.add(type + " lacks the group's '" + member + "'"));
        });
        return conflicts.isEmpty() && extras.isEmpty()
                ? "a type within " + root + " differs"
                : (conflicts.isEmpty() ? extras : conflicts)
                        .stream().limit(NAMED_MAX).collect(Collectors.joining("; "));
    }

    private static Map<String, List<String>> parse(String layout) {
        Map<String, List<String>> types = new LinkedHashMap<>();
        for (String line : Splitter.on('\n').split(layout)) {
            List<String> parts = Splitter.on(": ").limit(2).splitToList(line);
            types.put(
                    parts.get(0),
                    Splitter.on(", ").omitEmptyStrings().splitToList(parts.size() > 1 ? parts.get(1) : ""));
        }
        return types;
    }
}
