package org.kingcobra.sim.service;

import com.google.common.base.Splitter;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.internal.execution.ServiceEffect;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.sim.service.EntryChanges.Entry;
import org.kingcobra.sim.service.ValuePart.Label;

/**
 * Reduces the state of a workflow to a small set of facts, which are the search's signal of progress. A state is worth
 * exploring if it has a trait that is new in its stage, much as a fuzzer keeps an input that takes a new branch.
 *
 * <p>The traits follow from the declared types alone, so they also see the progress of a service whose steps all share the same
 * code. For each field of the workflow's entries, they say:
 *
 * <ul>
 *   <li>which of finitely many alternatives it has, as {@link #markOf} defines them;
 *   <li>how often it has changed, as a counter does;
 *   <li>for a number, how it compares with zero and with the numbers that have changed;
 *   <li>for an instant, whether it has passed.
 * </ul>
 */
final class Traits {
    /** One fact about a field, a timer, an effect or a condition. Both parts are values that can be compared for equality. */
    record Trait(Object subject, Object fact) {}

    private record Field(String collection, Label label) {}

    /** @param values by field, its marks and plain values. A field of a container has several */
    private record History(ListMultimap<Field, Object> values, Multiset<Field> changes, List<Trait> traits) {}

    /** The fact about a condition of {@link ServiceSim#sometimes} that is true. */
    static final String CONDITION = "a true condition";

    /** Sizes and counts are told apart up to this one, which covers the votes of a small quorum. */
    private static final int COUNT_MAX = 3;

    /** The number of comparisons grows with the square of this. */
    private static final int COMPARED_NUMBERS_MAX = 12;

    private final Map<String, History> byCollection = new LinkedHashMap<>();

    /** The alternative that a value has taken. It is a {@code String} if it has a name, and empty for a plain value or record. */
    static Optional<Object> markOf(ValuePart part) {
        return Optional.ofNullable(
                switch (part.value()) {
                    case Enum<?> constant -> constant.name();
                    case Object value
                    when part.isUnionCase() -> value.getClass().getSimpleName();
                    case Boolean flag -> flag;
                    case Optional<?> optional -> (Object) optional.isPresent();
                    case Collection<?> elements -> (Object) Math.min(COUNT_MAX, elements.size());
                    case Map<?, ?> entries -> (Object) Math.min(COUNT_MAX, entries.size());
                    default -> null;
                });
    }

    static List<Object> outlineOf(List<ValuePart> parts) {
        List<Object> marks = new ArrayList<>();
        parts.forEach(part -> markOf(part).ifPresent(marks::add));
        return marks;
    }

    /** For each type of pending timer, its number of different due times. A second one often belongs to a deadline that has moved. */
    static List<Trait> ofTimers(List<StateEntry> timers) {
        SetMultimap<String, Long> dueTimes = LinkedHashMultimap.create();
        timers.forEach(timer -> dueTimes.put(
                timer.value().getClass().getName(), ServiceOracle.keyOf(timer).dueMicros()));
        return dueTimes.keySet().stream()
                .map(type ->
                        new Trait(type, Math.min(COUNT_MAX, dueTimes.get(type).size())))
                .toList();
    }

    /** The calls, events and timer runs of one service, with their statuses. */
    static List<Trait> ofEffects(List<ServiceEffect> effects, String service) {
        List<Trait> traits = new ArrayList<>();
        for (ServiceEffect effect : effects) {
            if (effect.service().equals(service)) {
                traits.add(traitOf(effect));
            }
            switch (effect) {
                case ServiceEffect.Call call -> traits.addAll(ofEffects(call.effects(), service));
                case ServiceEffect.Run run -> traits.addAll(ofEffects(run.effects(), service));
                case ServiceEffect.Event _ -> {}
            }
        }
        return traits;
    }

    private static Trait traitOf(ServiceEffect effect) {
        return switch (effect) {
            case ServiceEffect.Call call ->
                new Trait(
                        NamedRequest.decode(call.payload()).map(NamedRequest::name),
                        call.reply().status());
            case ServiceEffect.Run run ->
                new Trait(run.work().label(), run.reply().status());
            case ServiceEffect.Event event ->
                new Trait(Splitter.on('/').split(event.topic()).iterator().next(), "published");
        };
    }

    void clear() {
        byCollection.clear();
    }

    void forget(String collection) {
        byCollection.remove(collection);
    }

    /** Takes an entry as the one that the workflow has in its collection. */
    void follow(Entry entry) {
        History old = entry.isNew() ? null : byCollection.get(entry.collection());
        History next = new History(
                MultimapBuilder.linkedHashKeys().arrayListValues().build(),
                old == null ? LinkedHashMultiset.create() : old.changes(),
                new ArrayList<>());
        Map<Field, Number> numbers = new LinkedHashMap<>();
        for (ValuePart part : entry.valueParts()) {
            Field field = new Field(entry.collection(), part.label());
            Optional<Object> mark = markOf(part);
            mark.ifPresent(alternative -> next.traits().add(new Trait(field, alternative)));
            if (mark.isPresent() || !part.hasFields()) {
                next.values().put(field, mark.orElse(part.value()));
            }
            if (part.value() instanceof Number number
                    && !part.label().isId()
                    && numbers.size() < COMPARED_NUMBERS_MAX) {
                numbers.put(field, number);
            }
        }
        for (Field field : next.values().keySet()) {
            if (old != null && !old.values().get(field).equals(next.values().get(field))) {
                next.changes().add(field);
            }
            if (next.changes().contains(field)) {
                next.traits()
                        .add(new Trait(
                                field,
                                List.of("changes", bucketOf(next.changes().count(field)))));
            }
        }
        compare(numbers, next);
        byCollection.put(entry.collection(), next);
    }

    /** Beyond a small count, only each doubling is a further step. */
    private static int bucketOf(int count) {
        return count <= COUNT_MAX ? count : Math.min(Integer.highestOneBit(count), 16);
    }

    private static void compare(Map<Field, Number> numbers, History history) {
        numbers.forEach((field, number) -> {
            history.traits().add(new Trait(field, Math.signum(number.doubleValue())));
            if (history.changes().contains(field)) {
                numbers.forEach((other, value) -> history.traits()
                        .add(new Trait(
                                List.of(field, other), Double.compare(number.doubleValue(), value.doubleValue()))));
            }
        });
    }

    /** The traits of all entries of the workflow. */
    List<Trait> at(Instant now) {
        List<Trait> all = new ArrayList<>();
        for (History history : byCollection.values()) {
            all.addAll(history.traits());
            history.values().forEach((field, value) -> {
                if (value instanceof Instant moment) {
                    all.add(new Trait(field, moment.isAfter(now) ? "future" : "past"));
                }
            });
        }
        return all;
    }
}
