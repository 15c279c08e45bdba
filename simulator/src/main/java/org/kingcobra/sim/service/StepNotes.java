package org.kingcobra.sim.service;

import com.google.common.base.Joiner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.schema.Shape;
import org.kingcobra.sim.service.EntryChanges.Entry;

/**
 * Describes what each step of a shrunk sequence has changed in the service under test. Whole entries would hide the one field
 * that matters, so a note names only the fields that have a new value.
 */
final class StepNotes {
    private record Place(String collection, Optional<Object> key) {}

    private final RecordText text;
    private final Map<Place, ValuePart> entries = new LinkedHashMap<>();
    /** For each statement, the changed entries, each with its earlier value. */
    private final List<List<Change>> changes = new ArrayList<>();

    private final Set<String> stateAfterSetUp = new LinkedHashSet<>();

    private record Change(Place place, Optional<ValuePart> before, Optional<ValuePart> after) {}

    private StepNotes(RecordText text) {
        this.text = text;
    }

    /**
     * Repeats a run, and compares the states between its statements.
     *
     * @param again a run of the same size that has not begun
     */
    static StepNotes record(TestSpec test, SequenceRun failed, SequenceRun again) {
        StepNotes notes = new StepNotes(test.text());
        EntryChanges state = new EntryChanges(test, again);
        notes.compare(state.next());
        notes.changes.clear();
        again.observedBy(() -> notes.compare(state.next())).begin();
        test.mounts().forEach(mount -> notes.stateAfterSetUp.addAll(again.describeState(mount.name())));
        failed.steps().forEach(again::apply);
        again.finish();
        return notes;
    }

    private void compare(EntryChanges.Changes found) {
        List<Change> ofStatement = new ArrayList<>();
        for (Entry entry : found.written()) {
            ValuePart value = entry.valueParts().getFirst();
            Place place = placeOf(entry);
            ofStatement.add(new Change(place, Optional.ofNullable(entries.put(place, value)), Optional.of(value)));
        }
        for (Entry entry : found.removed()) {
            Place place = placeOf(entry);
            ofStatement.add(new Change(place, Optional.ofNullable(entries.remove(place)), Optional.empty()));
        }
        changes.add(ofStatement);
    }

    private static Place placeOf(Entry entry) {
        return new Place(
                entry.collection(), entry.keyParts().stream().findFirst().map(ValuePart::value));
    }

    /** Whether a line of {@link SequenceRun#describeState} was already true after the set-up. */
    boolean isFromSetUp(String line) {
        return stateAfterSetUp.contains(line);
    }

    /** Whether a statement has stored this value, so that an answer with it says nothing new. */
    boolean hasStored(int statement, Object value) {
        return changesOf(statement).stream()
                .flatMap(change -> change.after().stream())
                .anyMatch(after -> after.value().equals(value));
    }

    /** A service that is not deterministic may end its repetition early. */
    private List<Change> changesOf(int statement) {
        return statement < changes.size() ? changes.get(statement) : List.of();
    }

    /**
     * One phrase for each entry that a statement has changed.
     *
     * @param statement its position, which counts the set-up
     * @param request the parts of its request. A new entry leaves out the fields that only repeat those
     */
    List<String> phrases(int statement, List<ValuePart> request) {
        return changesOf(statement).stream()
                .map(change -> phraseOf(change, request))
                .toList();
    }

    private String phraseOf(Change change, List<ValuePart> request) {
        String place = change.place().collection()
                + change.place().key().map(key -> "[" + text.show(key) + "]").orElse("");
        if (change.after().isEmpty()) {
            return "removes " + place;
        }
        ValuePart after = change.after().get();
        boolean isNew = change.before().isEmpty();
        if (!after.hasFields() || after.isUnionCase()) {
            return (isNew ? "adds " : "") + place + " = " + describe(after, change.before(), request);
        }
        String fields = String.join(", ", newFields(after, change.before(), request));
        return (isNew ? "adds " : "") + place + (fields.isEmpty() ? "" : ": " + fields);
    }

    private List<String> newFields(ValuePart after, Optional<ValuePart> before, List<ValuePart> request) {
        List<String> fields = new ArrayList<>();
        for (ValuePart field : after.children()) {
            Optional<ValuePart> old = before.stream()
                    .flatMap(record -> record.children().stream())
                    .filter(other -> other.label().name().equals(field.label().name()))
                    .findFirst();
            if (old.isPresent() ? !old.get().value().equals(field.value()) : !isImplied(field, request)) {
                fields.add(field.label().name() + "=" + describe(field, old, request));
            }
        }
        return fields;
    }

    /** Whether a new field is empty, or the request shows its value. */
    private static boolean isImplied(ValuePart field, List<ValuePart> request) {
        boolean isEmpty = field.value() instanceof Number number
                ? number.doubleValue() == 0
                : !(field.hasFields() || field.value() instanceof Enum<?>)
                        && Traits.markOf(field)
                                .filter(List.of(false, 0)::contains)
                                .isPresent();
        return isEmpty
                || request.stream()
                        .anyMatch(asked -> asked.value().equals(field.value())
                                && (asked.hasFields()
                                        || asked.label()
                                                .name()
                                                .equals(field.label().name())));
    }

    private String describe(ValuePart after, Optional<ValuePart> before, List<ValuePart> request) {
        if (after.hasFields() && (before.isPresent() || after.isUnionCase())) {
            Class<?> type = after.value().getClass();
            // Another case of a sealed interface is a new record, even where its fields have the same names.
            return type.getSimpleName() + newFields(after, before.filter(old -> type.isInstance(old.value())), request);
        }
        List<Object> old = before.stream()
                .flatMap(container -> container.children().stream())
                .map(ValuePart::value)
                .toList();
        List<Object> elements = after.children().stream().map(ValuePart::value).toList();
        if (after.shape() instanceof Shape.ListOf
                && !old.isEmpty()
                && elements.size() > old.size()
                && elements.containsAll(old)) {
            List<Object> added = new ArrayList<>(elements);
            old.forEach(added::remove);
            return "[..., " + text.show(Joiner.on(", ").join(added)) + "]";
        }
        return text.show(after.value());
    }
}
