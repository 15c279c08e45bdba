package org.kingcobra.bft.internal.execution.typed;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.execution.typed.ConstraintReader.Rules;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;

/**
 * The constraints of Bean Validation within one command or query (docs/reference/supported-types.md).
 *
 * <p>A check visits each decoded value once, so the limits and the charge of decoding bound it too. It is charged no steps of its
 * own. A new constraint therefore changes nothing for the requests that satisfy it, not even in a replay.
 */
public final class Constraints {
    /** Accepts every value. */
    public static final Constraints NONE = new Constraints(Map.of(), 1);

    /** The path leads from the checked value to the invalid one, as in {@code .lines[2].amount}. */
    private record Violation(String path, String constraint) {
        static final Comparator<Violation> ORDER =
                Comparator.comparing(Violation::path).thenComparing(Violation::constraint);

        Violation within(String step) {
            return new Violation(step + path, constraint);
        }
    }

    /** The constraints on one value, apart from those of the records within it. A generator of test data reads them. */
    public static final class OnValue {
        /** Allows every value. */
        public static final OnValue NONE = new OnValue(Rules.NONE);

        private final Rules rules;

        private OnValue(Rules rules) {
            this.rules = rules;
        }

        /** Whether a value satisfies the newest constraints. */
        public boolean allows(Object value) {
            return Constraints.NONE.inValue(value, rules, RecordCodec.NEWEST) == null;
        }

        /** The bounds of a number, or of the size of a text or a container, in all versions and in ascending order. */
        public List<BigDecimal> limits() {
            return rules.own().stream()
                    .flatMap(constraint -> constraint.limits().stream())
                    .sorted()
                    .toList();
        }

        /** The constraints on a container's content. A map has its keys at position 0, and its values at position 1. */
        public OnValue argument(int position) {
            return new OnValue(rules.argument(position));
        }
    }

    private final Map<Class<?>, Shape.Struct> records;
    private final int newestVersion;

    private Constraints(Map<Class<?>, Shape.Struct> records, int newestVersion) {
        this.records = records;
        this.newestVersion = newestVersion;
    }

    /**
     * Reads the annotations of a request and of all types within it.
     *
     * @throws IllegalArgumentException if replicas cannot enforce one. The message names it, its place and the remedy
     */
    public static Constraints of(RecordCodec<?> request) {
        Map<Class<?>, Shape.Struct> records = new LinkedHashMap<>();
        for (Shape part : request.parts()) {
            if (part instanceof Shape.Struct struct && struct.type().isRecord() && !struct.isBox()) {
                records.put(struct.type(), struct);
            }
        }
        return records.keySet().stream()
                .flatMap(type -> ConstraintReader.of(type).stream())
                .flatMap(Rules::all)
                .map(Constraint::since)
                .max(Comparator.naturalOrder())
                .map(newest -> new Constraints(records, newest))
                .orElse(NONE);
    }

    /** The constraints of one field. */
    public static OnValue of(Shape.Struct record, Shape.Field field) {
        return record.type().isRecord() && !record.isBox() ? new OnValue(rulesOf(record, field)) : OnValue.NONE;
    }

    /** The newest version that a constraint names, or 1. */
    public int newestVersion() {
        return newestVersion;
    }

    /** The rules of each record that has any, by the name of its class. The text changes only if a rule does. */
    public Map<String, String> textByClass() {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Class<?> type : records.keySet()) {
            List<Rules> fields = ConstraintReader.of(type);
            if (fields.stream().flatMap(Rules::all).findAny().isPresent()) {
                texts.put(
                        type.getName(),
                        fields.stream().map(Constraints::textOf).toList().toString());
            }
        }
        return texts;
    }

    private static String textOf(Rules rules) {
        return rules.own().stream()
                        .map(each -> each.text() + " since " + each.since())
                        .toList()
                + Maps.transformValues(rules.arguments(), Constraints::textOf).toString();
    }

    /** Throws a {@link RefusedException} that names the first invalid field and its constraint. */
    public void check(String name, Object request, int version) {
        Violation found = records.isEmpty() ? null : inValue(request, Rules.NONE, version);
        if (found != null) {
            throw new RefusedException(
                    CoreStatus.MALFORMED_COMMAND,
                    CoreReason.CONSTRAINT_VIOLATED.with(name + found.path, found.constraint));
        }
    }

    private static Rules rulesOf(Shape.Struct record, Shape.Field field) {
        return ConstraintReader.of(record.type()).get(field.number() - 1);
    }

    private @Nullable Violation inValue(Object value, Rules rules, int version) {
        Violation own = first(rules, version, constraint -> !constraint.test().test(value));
        if (own != null) {
            return own;
        } else if (value instanceof Optional<?> optional) {
            return optional.isPresent()
                    ? inValue(optional.get(), rules.argument(0), version)
                    : first(rules.argument(0), version, Constraint::requiresValue);
        } else if (value instanceof List<?> list) {
            return inList(list, rules.argument(0), version);
        } else if (value instanceof Collection<?> set) {
            return inAnyOrder(set, "[]", rules.argument(0), version);
        } else if (value instanceof Map<?, ?> map) {
            Violation key = inAnyOrder(map.keySet(), "[key]", rules.argument(0), version);
            return key != null ? key : inAnyOrder(map.values(), "[value]", rules.argument(1), version);
        }
        Shape.Struct record = records.get(value.getClass());
        return record == null ? null : inRecord(value, record, version);
    }

    private @Nullable Violation inRecord(Object value, Shape.Struct record, int version) {
        for (Shape.Field field : record.fields()) {
            Violation found = field.since() > version
                    ? null
                    : inValue(field.accessor().apply(value), rulesOf(record, field), version);
            if (found != null) {
                return found.within("." + field.at(version).name());
            }
        }
        return null;
    }

    private @Nullable Violation inList(List<?> elements, Rules rules, int version) {
        int index = 0;
        for (Object element : elements) {
            Violation found = inValue(element, rules, version);
            if (found != null) {
                return found.within("[" + index + "]");
            }
            index++;
        }
        return null;
    }

    /** A constructor may call {@code Set.copyOf}, whose order differs between JVMs. The least violation is the same in all. */
    private @Nullable Violation inAnyOrder(Collection<?> elements, String step, Rules rules, int version) {
        Violation least = null;
        for (Object element : elements) {
            Violation found = inValue(element, rules, version);
            if (found != null) {
                least = least == null ? found : Comparators.min(least, found, Violation.ORDER);
            }
        }
        return least == null ? null : least.within(step);
    }

    private static @Nullable Violation first(Rules rules, int version, Predicate<Constraint> isViolated) {
        for (Constraint constraint : rules.own()) {
            if (constraint.since() <= version
                    && isViolated.test(constraint)
                    && !isReplaced(constraint, rules, version)) {
                return new Violation("", constraint.text());
            }
        }
        return null;
    }

    /** As with handlers, a later version's constraint takes the place of the earlier ones of its name. */
    private static boolean isReplaced(Constraint constraint, Rules rules, int version) {
        for (Constraint other : rules.own()) {
            if (other.name().equals(constraint.name())
                    && other.since() > constraint.since()
                    && other.since() <= version) {
                return true;
            }
        }
        return false;
    }
}
