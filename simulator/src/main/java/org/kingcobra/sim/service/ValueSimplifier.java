package org.kingcobra.sim.service;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.chrono.ChronoLocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.kingcobra.bft.schema.Shape.Container;
import org.kingcobra.bft.schema.Shape.ListOf;

/**
 * Proposes simpler values for a part of a request. A test may rely on its generator: an invariant over the accounts of Alice and Bob
 * fails for a third name, and shows no bug. So a field gets only values that the generator has produced for it, unless the test leaves
 * all values to the default generator.
 */
final class ValueSimplifier {
    private static final int SAMPLES_TRIED = 6;

    private record Domain(ValuePart.Label field, Class<?> type) {
        Domain(ValuePart part) {
            this(
                    part.label(),
                    part.shape() instanceof ListOf list
                            ? (list.isMap() ? Map.class : list.container() == Container.LIST ? List.class : Set.class)
                            : part.value().getClass());
        }

        Domain(FieldDescriptor field) {
            this(new ValuePart.Label(field.getContainingType().getFullName(), field.getName()), Message.class);
        }
    }

    private final SetMultimap<Domain, Object> samples = LinkedHashMultimap.create();
    private final boolean isDefaultGenerator;
    private final boolean isUnconstrained;
    private final Set<Class<?>> listedTypes;

    ValueSimplifier(List<Object> requests, boolean isDefaultGenerator, Set<Class<?>> listedTypes) {
        this.isDefaultGenerator = isDefaultGenerator;
        this.listedTypes = listedTypes;
        isUnconstrained = isDefaultGenerator && listedTypes.stream().allMatch(String.class::equals);
        for (Object request : requests) {
            ValuePart.ofRequest(request).flatten().forEach(part -> addSample(new Domain(part), part.value()));
        }
    }

    private void addSample(Domain domain, Object value) {
        if (samples.put(domain, value) && value instanceof Message message) {
            for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
                valuesOf(message, field).forEach(each -> addSample(new Domain(field), each));
            }
        }
    }

    private static List<?> valuesOf(Message message, FieldDescriptor field) {
        if (field.isRepeated()) {
            return (List<?>) message.getField(field);
        }
        return field.hasPresence() && !message.hasField(field) ? List.of() : List.of(message.getField(field));
    }

    /** Values that are strictly simpler than the part's, the simplest first. */
    List<Object> simpler(ValuePart part) {
        List<Object> candidates = isFixed(part) ? List.of() : simpler(new Domain(part), part.value());
        if (isDefaultGenerator && part.shape() instanceof ListOf shape && !candidates.isEmpty()) {
            List<?> list = shape.elementsOf(part.value());
            return IntStream.range(0, list.size())
                    .<Object>mapToObj(index -> shape.collect(without(list, index)))
                    .toList();
        }
        return candidates;
    }

    private List<Object> simpler(Domain domain, Object value) {
        if (value instanceof Message message && isDefaultGenerator && !listedTypes.contains(value.getClass())) {
            return withOneFieldSimpler(message);
        }
        List<Object> candidates = new ArrayList<>(samples.get(domain));
        candidates.removeIf(sample -> compare(sample, value) >= 0);
        candidates.sort(ValueSimplifier::compare);
        List<Object> chosen = new ArrayList<>();
        for (int i = 0; i < candidates.size(); i += i < SAMPLES_TRIED ? 1 : Math.max(1, (candidates.size() - i) / 2)) {
            chosen.add(candidates.get(i));
        }
        if (isUnconstrained && isExactNumber(value)) {
            BigDecimal number = decimal(value);
            if (number.compareTo(number.ulp()) > 0) {
                chosen.add(as(value, number.ulp()));
            }
            for (BigInteger less = number.unscaledValue().divide(BigInteger.TWO);
                    less.signum() != 0;
                    less = less.divide(BigInteger.TWO)) {
                chosen.add(as(value, number.subtract(new BigDecimal(less, number.scale()))));
            }
        }
        return chosen;
    }

    /** Copies of a generated message in which one value is left out or simpler. */
    private List<Object> withOneFieldSimpler(Message message) {
        List<Message.Builder> copies = new ArrayList<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            List<?> values = valuesOf(message, field);
            for (int i = 0; i < values.size(); i++) {
                if (field.isRepeated()) {
                    copies.addFirst(message.toBuilder().setField(field, without(values, i)));
                } else if (field.hasPresence() && !field.isRequired()) {
                    copies.addFirst(message.toBuilder().clearField(field));
                }
                for (Object value : simpler(new Domain(field), values.get(i))) {
                    Message.Builder copy = message.toBuilder();
                    copies.add(
                            field.isRepeated() ? copy.setRepeatedField(field, i, value) : copy.setField(field, value));
                }
            }
        }
        return copies.stream().<Object>map(Message.Builder::build).toList();
    }

    /** The sum of two amounts, if the test allows it. One request with that sum can often replace two. */
    Optional<Object> sum(ValuePart part, Object other) {
        return !isFixed(part) && isExactNumber(other) && isExactNumber(part.value())
                ? Optional.of(as(part.value(), decimal(part.value()).add(decimal(other))))
                        .filter(sum -> isUnconstrained || samples.containsEntry(new Domain(part), sum))
                : Optional.empty();
    }

    /** A user's generator may relate the elements of a list, as with postings that must balance. Only the whole list is replaced. */
    private boolean isFixed(ValuePart part) {
        return !isDefaultGenerator && part.path().contains(".get(");
    }

    private static List<?> without(List<?> list, int index) {
        List<?> shorter = new ArrayList<>(list);
        shorter.remove(index);
        return List.copyOf(shorter);
    }

    private static boolean isExactNumber(Object value) {
        return value instanceof Integer || value instanceof Long || value instanceof BigDecimal;
    }

    private static BigDecimal decimal(Object number) {
        return new BigDecimal(number.toString());
    }

    private static Object as(Object model, BigDecimal number) {
        if (model instanceof Integer) {
            return number.intValue();
        }
        return model instanceof Long ? Long.valueOf(number.longValue()) : number;
    }

    /** Orders two values of one type. Records are equally simple, because their parts are simplified one by one. */
    @SuppressWarnings("unchecked") // Both values have the same class.
    private static int compare(Object one, Object other) {
        int bySize = Double.compare(size(one), size(other));
        boolean isOrdered = one instanceof Comparable<?> && !(one instanceof Record || one instanceof Number);
        return bySize != 0 || !isOrdered ? bySize : ((Comparable<Object>) one).compareTo(other);
    }

    /** The simplest amount is 1 and the simplest duration a second, because a zero in a report looks like the cause. */
    private static double size(Object value) {
        return switch (value) {
            case Number number -> {
                double scale = value instanceof BigDecimal decimal ? decimal.scale() : 0;
                yield scale + (number.doubleValue() > 0 ? number.doubleValue() : 1.5 - number.doubleValue());
            }
            case Duration duration -> Math.abs(duration.toSeconds() - 1.0);
            case Instant instant -> Math.abs(instant.getEpochSecond());
            case ChronoLocalDate date -> Math.abs(date.toEpochDay());
            case Optional<?> optional -> optional.isPresent() ? 1 : 0;
            case Map<?, ?> map -> map.size();
            case Message message -> message.getSerializedSize();
            case EnumValueDescriptor constant -> constant.getIndex();
            case Collection<?> all -> all.size();
            case String text -> text.length();
            default -> 0;
        };
    }
}
