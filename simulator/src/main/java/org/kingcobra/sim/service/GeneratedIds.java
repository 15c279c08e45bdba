package org.kingcobra.sim.service;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.service.SequenceRun.Result;
import org.kingcobra.sim.service.SequenceStep.Reference;
import org.kingcobra.sim.service.SequenceStep.Send;
import org.kingcobra.sim.service.ValuePart.Relation;

/**
 * Finds the values in requests that the service has generated in earlier answers. Deleting one command changes the ids of all later
 * ones, so a request must refer to "the id from that step" and not to a number.
 *
 * <p>It infers this from a finished run, so it works with any generator. A field of an answer holds ids if its values all differ, and
 * are not just copied from the request. A text is no id if a client has known it before. A wrong guess only makes a report longer, because the shrinker executes every candidate.
 */
final class GeneratedIds {
    private record Source(int position, Send step, ValuePart part) {
        Reference reference() {
            return new Reference(step.id(), part.path());
        }
    }

    private final List<Result> results;
    private final ListMultimap<Object, Source> sourcesByValue = LinkedListMultimap.create();
    /** The fields that have succeeded with a value that no answer gave. They hold amounts, which equal an id only by accident. */
    private final Set<ValuePart.Label> plainFields = new LinkedHashSet<>();

    /** By the subject of a field and its value, the first reference. A later answer with the same number is another id. */
    private final Map<List<Object>, Reference> firstReferences = new LinkedHashMap<>();

    private GeneratedIds(List<Result> results, boolean isShrunk) {
        this.results = results;
        findSources();
        for (int position = 0; position < results.size(); position++) {
            for (ValuePart part : results.get(position).step().parts()) {
                boolean isCommand = !(results.get(position).step().request() instanceof Query<?>);
                if (isShrunk
                        || (isCommand
                                && results.get(position).reply().isDone()
                                && sourceOf(position, part).isEmpty())) {
                    plainFields.add(part.label());
                }
            }
        }
    }

    /**
     * The steps of a run, with a reference for each generated id in their requests.
     *
     * @param isShrunk whether most numbers have become 1, so that only a matching name indicates an id
     */
    static List<SequenceStep> link(SequenceRun run, boolean isShrunk) {
        GeneratedIds ids = new GeneratedIds(List.copyOf(run.results()), isShrunk);
        List<SequenceStep> linked = new ArrayList<>();
        int position = run.setUp().size();
        for (SequenceStep step : run.steps()) {
            linked.add(step instanceof Send send ? ids.link(position++, send) : step);
        }
        return linked;
    }

    /**
     * The steps of a shrunk run, with only those references that a reader would expect. Nearly all its numbers are 1, so a number
     * without a matching name counts as an id only in the first field of a request, and only if a client has received it.
     */
    static List<SequenceStep> linkForReport(SequenceRun run) {
        GeneratedIds ids = new GeneratedIds(List.copyOf(run.results()), /* isShrunk= */ true);
        List<SequenceStep> linked = new ArrayList<>();
        int position = run.setUp().size();
        for (SequenceStep step : run.steps()) {
            linked.add(step instanceof Send send ? ids.relink(position++, send) : step);
        }
        return linked;
    }

    private Send relink(int position, Send send) {
        Send named = link(position, new Send(send.id(), send.client(), send.request(), Map.of()));
        Map<String, Reference> references = new TreeMap<>(named.references());
        for (ValuePart first :
                Iterables.limit(ValuePart.ofRequest(send.request()).children(), 1)) {
            if (first.value() instanceof Number && send.references().containsKey(first.path())) {
                sourceOf(position, first, Relation.POSSIBLE_ID)
                        .filter(source -> !source.step().isScripted())
                        .ifPresent(source -> references.putIfAbsent(first.path(), source.reference()));
            }
        }
        for (ValuePart part : send.parts()) {
            references.computeIfPresent(
                    part.path(),
                    (_, own) ->
                            firstReferences.computeIfAbsent(List.of(part.label().subject(), part.value()), _ -> own));
        }
        return new Send(send.id(), send.client(), send.request(), references);
    }

    private Send link(int position, Send send) {
        Map<String, Reference> references = new TreeMap<>(send.references());
        for (ValuePart part : Iterables.skip(send.parts(), 1)) {
            if (references.keySet().stream().noneMatch(part.path()::startsWith)) {
                sourceOf(position, part).ifPresent(source -> references.put(part.path(), source.reference()));
            }
        }
        return new Send(send.id(), send.client(), send.request(), references);
    }

    private void findSources() {
        ListMultimap<String, Source> byField = LinkedListMultimap.create();
        Set<Object> sentTexts = new LinkedHashSet<>();
        for (int position = 0; position < results.size(); position++) {
            Send step = results.get(position).step();
            step.parts().stream()
                    .map(ValuePart::value)
                    .filter(String.class::isInstance)
                    .forEach(sentTexts::add);
            for (ValuePart part :
                    results.get(position).answer().map(ValuePart::flatten).orElse(List.of())) {
                boolean isKnownText = part.value() instanceof String text
                        && (sentTexts.contains(text) || GeneratorContext.isOwnText(text));
                if (canBeId(part.value()) && !isKnownText && !(step.request() instanceof Query<?>)) {
                    byField.put(step.request().getClass().getName() + part.path(), new Source(position, step, part));
                }
            }
        }
        for (Collection<Source> field : byField.asMap().values()) {
            boolean areDistinct = field.stream()
                            .map(source -> source.part().value())
                            .distinct()
                            .count()
                    == field.size();
            if ((areDistinct || field.iterator().next().part().label().isId())
                    && !field.stream().allMatch(GeneratedIds::isCopied)) {
                field.forEach(source -> sourcesByValue.put(source.part().value(), source));
            }
        }
    }

    private static boolean canBeId(Object value) {
        return !(value instanceof ClientId || value instanceof ClientKey)
                && Stream.of(
                                Long.class,
                                Integer.class,
                                String.class,
                                ByteString.class,
                                UUID.class,
                                Digest.class,
                                Record.class)
                        .anyMatch(type -> type.isInstance(value));
    }

    private static boolean isCopied(Source source) {
        return source.step().parts().stream()
                .anyMatch(asked -> asked.value().equals(source.part().value())
                        && relation(source, asked) == Relation.SAME_SUBJECT);
    }

    /** Only numbers are equal by accident, so other values need no matching name. */
    private static Relation relation(Source source, ValuePart asked) {
        return asked.value() instanceof Number
                ? source.part().relationTo(asked.label().subject())
                : Relation.SAME_SUBJECT;
    }

    /** The earliest answer among those with the best matching name. The set-up comes last, because its ids never change. */
    private Optional<Source> sourceOf(int position, ValuePart asked) {
        Relation least = plainFields.contains(asked.label()) && !asked.label().isId()
                ? Relation.SAME_SUBJECT
                : Relation.POSSIBLE_ID;
        return sourceOf(position, asked, least);
    }

    private Optional<Source> sourceOf(int position, ValuePart asked, Relation least) {
        return sourcesByValue.get(asked.value()).stream()
                .filter(source ->
                        source.position() < position && relation(source, asked).compareTo(least) >= 0)
                .max(Comparator.comparing((Source source) -> relation(source, asked))
                        .thenComparing(source -> !source.step().isScripted())
                        .thenComparing(source -> source.part().label().isId())
                        .thenComparingInt(source -> -source.position()));
    }
}
