package org.kingcobra.sim.service;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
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
    }

    private final SetMultimap<Domain, Object> samples = LinkedHashMultimap.create();
    private final boolean isDefaultGenerator;
    private final boolean isUnconstrained;

    ValueSimplifier(List<Object> requests, boolean isDefaultGenerator, Set<Class<?>> listedTypes) {
        this.isDefaultGenerator = isDefaultGenerator;
        isUnconstrained = isDefaultGenerator && listedTypes.stream().allMatch(String.class::equals);
        for (Object request : requests) {
            ValuePart.ofRequest(request).flatten().forEach(part -> samples.put(new Domain(part), part.value()));
        }
    }

    /** Values that are strictly simpler than the part's, the simplest first. */
    List<Object> simpler(ValuePart part) {
        Object value = part.value();
        List<Object> candidates = new ArrayList<>(samples.get(new Domain(part)));
        candidates.removeIf(sample -> isFixed(part) || compare(sample, value) >= 0);
        candidates.sort(ValueSimplifier::compare);
        if (isDefaultGenerator && part.shape() instanceof ListOf shape && !candidates.isEmpty()) {
            List<?> list = shape.elementsOf(value);
            return IntStream.range(0, list.size())
                    .<Object>mapToObj(index -> shape.collect(without(list, index)))
                    .toList();
        }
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
        if (value instanceof Number number) {
            double scale = value instanceof BigDecimal decimal ? decimal.scale() : 0;
            return scale + (number.doubleValue() > 0 ? number.doubleValue() : 1.5 - number.doubleValue());
        } else if (value instanceof Duration duration) {
            return Math.abs(duration.toSeconds() - 1.0);
        } else if (value instanceof Instant instant) {
            return Math.abs(instant.getEpochSecond());
        } else if (value instanceof ChronoLocalDate date) {
            return Math.abs(date.toEpochDay());
        } else if (value instanceof Optional<?> optional) {
            return optional.isPresent() ? 1 : 0;
        } else if (value instanceof Map<?, ?> map) {
            return map.size();
        }
        return value instanceof Collection<?> all ? all.size() : value instanceof String text ? text.length() : 0;
    }
}
