package org.kingcobra.sim.service;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Declaration;

/** Finds the entries that a step has changed in the maps and cells of the service under test, by comparing two of its states. */
final class EntryChanges {
    /**
     * An entry of a map, or a cell, in the classes of the test's requests.
     *
     * @param keyParts empty for a cell
     * @param valueParts the whole value comes first
     */
    record Entry(String collection, List<ValuePart> keyParts, List<ValuePart> valueParts, boolean isNew) {
        boolean isSameAs(Entry other) {
            return collection.equals(other.collection)
                    && (keyParts.isEmpty()
                            || keyParts.getFirst()
                                    .value()
                                    .equals(other.keyParts.getFirst().value()));
        }

        List<ValuePart> parts() {
            List<ValuePart> parts = new ArrayList<>(keyParts);
            parts.addAll(valueParts);
            return parts;
        }
    }

    /** @param isComplete whether all entries of the service were compared */
    record Changes(List<Entry> written, List<Entry> removed, boolean isComplete) {
        boolean mayExist() {
            return !written.isEmpty() || !removed.isEmpty() || !isComplete;
        }
    }

    private record Place(String collection, Optional<Object> key) {}

    /** Each step decodes the state again. Requests about further entries get their ids from answers alone. */
    private static final int ENTRIES_MAX = 400;

    private final SequenceRun run;
    private final Map<String, Declaration> collections;
    private final Map<String, Declaration> oracleCollections;
    private Map<Place, Object> known = Map.of();

    EntryChanges(TestSpec test, SequenceRun run) {
        this.run = run;
        collections = test.text().collectionsOf(test.mount());
        oracleCollections = run.oracleTest().text().collectionsOf(test.mount());
    }

    /** The changes since the last call. At the first call, all entries are new. */
    Changes next() {
        Map<Place, Object> before = known;
        known = new LinkedHashMap<>();
        run.storedEntries()
                .limit(ENTRIES_MAX)
                .filter(entry -> collections.containsKey(entry.collection()))
                .forEach(entry -> known.put(new Place(entry.collection(), entry.key()), entry.value()));
        Changes changes = new Changes(new ArrayList<>(), new ArrayList<>(), known.size() < ENTRIES_MAX);
        known.forEach((place, value) -> {
            if (!value.equals(before.get(place))) {
                changes.written().add(entry(place, value, !before.containsKey(place)));
            }
        });
        before.forEach((place, value) -> {
            if (!known.containsKey(place)) {
                changes.removed().add(entry(place, value, false));
            }
        });
        return changes;
    }

    private Entry entry(Place place, Object value, boolean isNew) {
        Declaration own = requireNonNull(collections.get(place.collection()));
        Declaration oracles = requireNonNull(oracleCollections.get(place.collection()));
        return new Entry(
                place.collection(),
                place.key()
                        .map(key -> partsOf(place, key, oracles.type(), own.type()))
                        .orElse(List.of()),
                partsOf(
                        place,
                        value,
                        oracles.result().orElse(oracles.type()),
                        own.result().orElse(own.type())),
                isNew);
    }

    /** The oracle may have classes of its own. A sequence must be the same then, so this copies the value into the test's. */
    @SuppressWarnings("unchecked") // The value is from the collection that has this codec.
    private static List<ValuePart> partsOf(Place place, Object value, RecordCodec<?> from, RecordCodec<?> to) {
        try {
            Object copy = from.equals(to)
                    ? value
                    : to.decodeAnswer(((RecordCodec<Object>) from).encodeAnswer(value, RecordCodec.NEWEST));
            return ValuePart.ofAnswer(place.collection(), to.shape(), copy).flatten();
        } catch (MalformedStateException e) {
            throw new IllegalStateException("cannot read an entry of " + place.collection(), e);
        }
    }
}
