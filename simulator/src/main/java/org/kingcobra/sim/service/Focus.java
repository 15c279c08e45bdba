package org.kingcobra.sim.service;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.math.IntMath;
import com.google.common.math.LongMath;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.service.EntryChanges.Entry;
import org.kingcobra.sim.service.ValuePart.Label;

/**
 * The entries that a workflow is about, from which a {@link Walk} fills the fields of its next request. Answers do not
 * suffice for that, because many commands return nothing, and a service keeps the roles, amounts and deadlines in its state.
 *
 * <p>The workflow owns at most one entry of each map. Other changed entries are only a second choice, so that a command
 * that creates a second order does not draw the search away from the first.
 */
final class Focus {
    /**
     * What a command has done to the workflow.
     *
     * @param outline its changed entries, reduced to their {@linkplain Traits#markOf marks}
     * @param hasAddedClient whether a new entry has a client in its key, as a registration or a ballot has
     */
    record Outcome(List<Object> outline, boolean hasAddedClient) {}

    /** A key or a part of an entry. Its label is that of the field, or the name of the map for a key. */
    private record Source(Label label, Object value, boolean isKey, boolean isNamed) {}

    /** Stands for the source of a field whose sender chooses the key of a new entry. */
    private static final Label UNUSED_KEY = new Label("", "unused key");

    private static final int OTHERS_MAX = 8;
    private static final int ONE_IN_REPEATED_KEYS = 8;

    private static final int FIRST_UNUSED_NUMBER = 101;

    private final RandomStream random;
    private final List<ClientId> clients;
    private final EntryChanges state;
    /** Both lists begin with the entry that has changed last. */
    private final List<Entry> own = new ArrayList<>();

    private final List<Entry> others = new ArrayList<>();
    /** By field, where its value came from when its request last succeeded. */
    private final Map<Label, Label> provenSources;
    /** The fields of the current request, with their sources unless they got a random value. */
    private final Map<Label, Optional<Source>> filled = new LinkedHashMap<>();

    private final Traits traits = new Traits();

    private int unusedKeys;
    private int trueTenths;

    /** @param clients those that may get a role */
    Focus(RandomStream random, List<ClientId> clients, Map<Label, Label> provenSources, EntryChanges state) {
        this.provenSources = provenSources;
        this.state = state;
        this.random = random;
        this.clients = clients;
    }

    /** Begins another workflow, which may still refer to the entries of earlier ones. */
    void restart() {
        var unusedBetweenWalks = followDueWork();
        own.reversed().forEach(this::addOther);
        own.clear();
        traits.clear();
        trueTenths = random.pick(List.of(2, 5, 8, 9));
    }

    /**
     * Follows the request that has just succeeded, and remembers the sources of its values.
     *
     * @param mayMove whether a new entry replaces the one that the workflow has in its map
     * @param hasOtherEffect whether the command has set a timer, published an event or called a service
     * @return empty if the service has ignored the command
     */
    Optional<Outcome> followCommand(boolean mayMove, boolean hasOtherEffect) {
        EntryChanges.Changes changes = state.next();
        if (!changes.mayExist() && !hasOtherEffect) {
            return Optional.empty();
        }
        filled.forEach((field, source) -> {
            provenSources.remove(field);
            source.filter(each ->
                            !each.label().equals(UNUSED_KEY) || newKeys(changes).anyMatch(each.value()::equals))
                    .ifPresent(each -> provenSources.put(field, each.label()));
        });
        return Optional.of(
                new Outcome(follow(changes, mayMove), newKeys(changes).anyMatch(ClientId.class::isInstance)));
    }

    private static Stream<Object> newKeys(EntryChanges.Changes changes) {
        return changes.written().stream()
                .filter(Entry::isNew)
                .flatMap(entry -> entry.keyParts().stream())
                .map(ValuePart::value);
    }

    /** Follows all other changes, such as those of timers, and returns their {@link Outcome#outline}. */
    List<Object> followDueWork() {
        return follow(state.next(), /* mayMove= */ false);
    }

    private List<Object> follow(EntryChanges.Changes changes, boolean mayMove) {
        List<Object> outcome = new ArrayList<>();
        for (Entry removed : changes.removed()) {
            others.removeIf(removed::isSameAs);
            if (own.removeIf(removed::isSameAs)) {
                outcome.add(List.of(removed.collection(), "removed"));
                traits.forget(removed.collection());
            }
        }
        for (Entry entry : changes.written()) {
            Optional<Entry> rival = own.stream()
                    .filter(each -> each.collection().equals(entry.collection()))
                    .findFirst();
            others.removeIf(entry::isSameAs);
            if (rival.isEmpty() || rival.get().isSameAs(entry) || (mayMove && entry.isNew())) {
                rival.ifPresent(own::remove);
                rival.filter(old -> !old.isSameAs(entry)).ifPresent(this::addOther);
                own.addFirst(entry);
                traits.follow(entry);
                outcome.add(List.of(entry.collection()));
                outcome.addAll(Traits.outlineOf(entry.valueParts()));
            } else {
                addOther(entry);
            }
        }
        return outcome;
    }

    private void addOther(Entry entry) {
        others.addFirst(entry);
        if (others.size() > OTHERS_MAX) {
            others.removeLast();
        }
    }

    Traits traits() {
        return traits;
    }

    /** Whether this field of a request has last succeeded with the key of an entry. */
    boolean takesKey(Label field) {
        Label source = provenSources.get(field);
        return field.isId() || (source != null && (source.name().isEmpty() || source.equals(UNUSED_KEY)));
    }

    /** All values of a type in the workflow's entries, such as the clients that have a role in it. */
    <T> List<T> mentioned(Class<T> type) {
        return own.stream()
                .flatMap(entry -> entry.parts().stream())
                .map(ValuePart::value)
                .filter(type::isInstance)
                .map(type::cast)
                .distinct()
                .toList();
    }

    void beginRequest() {
        filled.clear();
    }

    /**
     * A value for a field of the current request; empty if the field should get a random one.
     *
     * @param isListed whether the test lists the values of this type, so that only existing keys may be added
     */
    Optional<Object> suggest(Label field, Class<?> type, boolean isListed) {
        if (type == Boolean.class) {
            return isListed ? Optional.empty() : Optional.of(random.below(10) < trueTenths);
        }
        boolean mayBeKey = filled.isEmpty() || field.isId();
        Optional<Source> source = choose(field, type, mayBeKey).filter(each -> !isListed || each.isKey());
        filled.put(field, source);
        return source.map(each -> valueOf(each, field))
                .or(() -> type == ClientId.class && !isListed ? role() : Optional.empty());
    }

    /** A stored amount is a limit for the next one, as for a lower offer or a partial refund. So some values lie beside it. */
    private Object valueOf(Source source, Label field) {
        if (source.isKey() || field.isId() || source.label().isId() || random.below(3) > 0) {
            return source.value();
        }
        int offset = random.pick(List.of(-1, -1, 1));
        return switch (source.value()) {
            case Long amount -> LongMath.saturatedAdd(amount, offset);
            case Integer amount -> IntMath.saturatedAdd(amount, offset);
            case BigDecimal amount -> amount.add(amount.ulp().multiply(BigDecimal.valueOf(offset)));
            default -> source.value();
        };
    }

    private Optional<Source> choose(Label field, Class<?> type, boolean mayBeKey) {
        List<Source> all = sources(field, type);
        if (Number.class.isAssignableFrom(type) && random.below(ONE_IN_REPEATED_KEYS) > 0) {
            // An amount that takes the request's own id succeeds by accident, and would then always be 1.
            all.removeIf(each -> each.isKey() && isFilledWith(each));
        }
        Label proven = provenSources.get(field);
        boolean hasKeys = all.stream().anyMatch(Source::isKey);
        int unusedTenths = UNUSED_KEY.equals(proven) ? 9 : !mayBeKey || proven != null ? 0 : hasKeys ? 1 : 5;
        return unusedKey(field, type)
                .filter(_ -> random.below(10) < unusedTenths)
                .or(() -> among(all, 9, each -> each.label().equals(proven) && each.isKey()))
                .or(() -> among(all, 5, each -> each.label().equals(proven)))
                .or(() -> among(all, 9, each -> each.isNamed() && each.isKey()))
                .or(() -> among(all, mayBeKey ? 8 : 0, Source::isKey))
                .or(() -> among(all, 5, Source::isNamed))
                .or(() -> type == ClientId.class || all.isEmpty() || random.below(10) >= 4
                        ? Optional.empty()
                        : Optional.of(all.get(random.below(1 + random.below(all.size())))));
    }

    private boolean isFilledWith(Source source) {
        return filled.values().stream()
                .flatMap(Optional::stream)
                .anyMatch(used ->
                        used.label().equals(source.label()) && used.value().equals(source.value()));
    }

    /** With a chance of so many tenths, a source that matches. Most often it is the first. */
    private Optional<Source> among(List<Source> all, int tenths, Predicate<Source> matches) {
        List<Source> matching = all.stream().filter(matches).toList();
        if (matching.isEmpty() || random.below(10) >= tenths) {
            return Optional.empty();
        }
        boolean varies = random.below(matching.getFirst().value() instanceof ClientId ? 2 : 8) == 0;
        return Optional.of(varies ? random.pick(matching) : matching.getFirst());
    }

    private List<Source> sources(Label field, Class<?> type) {
        String subject = field.subject();
        List<Source> sources = new ArrayList<>();
        for (Entry entry : Iterables.concat(own, others)) {
            for (ValuePart part : entry.keyParts()) {
                if (type.isInstance(part.value())) {
                    Label label = new Label(entry.collection(), part.label().name());
                    sources.add(new Source(label, part.value(), true, isAbout(subject, entry) || isNamed(field, part)));
                }
            }
            for (ValuePart part : entry.valueParts()) {
                if (type.isInstance(part.value())) {
                    sources.add(new Source(part.label(), part.value(), false, isNamed(field, part)));
                }
            }
        }
        return sources;
    }

    private static boolean isNamed(Label field, ValuePart part) {
        return !part.label().name().isEmpty() && part.label().subject().equals(field.subject());
    }

    /** The subjects {@code job} and {@code canceljob} are about the map {@code jobs}, and about any map of {@code Job}s. */
    private static boolean isAbout(String subject, Entry entry) {
        String type = entry.valueParts().getFirst().value().getClass().getSimpleName();
        return !subject.isEmpty()
                && (Ascii.toLowerCase(entry.collection()).startsWith(subject)
                        || subject.endsWith(Ascii.toLowerCase(type)));
    }

    private Optional<Source> unusedKey(Label field, Class<?> type) {
        int number = FIRST_UNUSED_NUMBER + unusedKeys++;
        Optional<Object> key = Optional.ofNullable(
                switch (type.getSimpleName()) {
                    case "String" -> "k" + number;
                    case "UUID" -> new UUID(0, number);
                    case "Long" -> field.isId() ? (Object) (long) number : null;
                    case "Integer" -> field.isId() ? (Object) number : null;
                    default -> null;
                });
        return key.map(value -> new Source(UNUSED_KEY, value, false, false));
    }

    /** Roles must often be distinct, so it prefers a client that has none yet. */
    private Optional<Object> role() {
        List<ClientId> free = new ArrayList<>(clients);
        free.removeAll(mentioned(ClientId.class));
        return Optional.of(random.pick(free.isEmpty() || random.below(3) == 0 ? clients : free));
    }

    <T> List<T> shuffled(List<T> all) {
        List<T> copy = new ArrayList<>(all);
        for (int left = copy.size(); left > 1; left--) {
            Collections.swap(copy, left - 1, random.below(left));
        }
        return copy;
    }

    /** Distinct clients for a field such as the members of a team. */
    List<ClientId> team() {
        List<ClientId> team = shuffled(clients);
        return team.subList(0, Math.max(1, team.size() - random.below(3)));
    }
}
