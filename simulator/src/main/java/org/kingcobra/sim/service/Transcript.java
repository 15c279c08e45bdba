package org.kingcobra.sim.service;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.typed.Dispatcher;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.ExecutorOutput;

/** The oracle's executed commands, and the lines of a report that show them as records. Texts are made only for a report. */
final class Transcript {
    /** The title of the section that lists the entries of the services. */
    static final String STATE = "state:";

    private static final int STEPS_SHOWN = 10;
    private static final int ENTRIES_SHOWN = 10;
    private static final String INDENT = "    ";

    private record Step(long sequence, Supplier<String> text) {}

    private record Sent(Requester caller, RequestedOperation operation) {}

    private final RecordText text;
    private final String tested;
    private final List<Step> steps = new ArrayList<>();
    private final Map<OperationId, Sent> operations = new TreeMap<>();

    /** @param tested the name of the service under test, whose entries come first because a report shows only a few */
    Transcript(RecordText text, String tested) {
        this.text = text;
        this.tested = tested;
    }

    void add(long sequence, OperationId id, Requester caller, RequestedOperation operation, Reply reply) {
        operations.put(id, new Sent(caller, operation));
        add(
                sequence,
                () -> text.caller(caller) + ": " + text.operation(operation) + " -> " + text.answer(operation, reply));
    }

    void add(long sequence, Supplier<String> step) {
        steps.add(new Step(sequence, step));
    }

    /** The last commands and timers up to a batch. */
    List<String> stepsUpTo(long sequence) {
        List<Step> all =
                steps.stream().filter(step -> step.sequence() <= sequence).toList();
        int from = Math.max(0, all.size() - STEPS_SHOWN);
        List<String> lines = new ArrayList<>();
        if (!all.isEmpty()) {
            lines.add("executed alone and in order"
                    + (from == 0 ? ":" : " (the last " + STEPS_SHOWN + " of " + all.size() + "):"));
        }
        all.subList(from, all.size())
                .forEach(step -> lines.add(INDENT + step.text().get()));
        return lines;
    }

    /** The entries of the user's services. The standard services would fill the screen with their coins and members. */
    List<String> state(GroupState state) {
        Map<String, Service> shown = Maps.filterEntries(
                state.activeServices(), service -> service.getKey().equals(tested) || !isStandard(service.getValue()));
        return section(STATE, entries(shown), ENTRIES_SHOWN);
    }

    static boolean isStandard(@Nullable Service service) {
        return service instanceof Dispatcher typed && typed.isStandard();
    }

    /** The entries that only one of two states has. */
    List<String> difference(GroupState alone, GroupState replica, int replicaId) {
        Set<String> expected = entries(alone.activeServices());
        Set<String> actual = entries(replica.activeServices());
        String name = replicaId == Violation.NOWHERE ? "the replica" : "replica " + replicaId;
        List<String> lines = section("only " + name + " has:", Sets.difference(actual, expected), ENTRIES_SHOWN);
        lines.addAll(section("only the service alone has:", Sets.difference(expected, actual), ENTRIES_SHOWN));
        return lines;
    }

    private Set<String> entries(Map<String, Service> services) {
        Set<String> entries = new LinkedHashSet<>();
        services.entrySet().stream()
                .sorted(Comparator.comparing(service -> !service.getKey().equals(tested)))
                .forEachOrdered(service -> StateEntry.allOf(service.getValue())
                        .forEach(entry -> entries.add(text.entry(service.getKey(), entry))));
        return entries;
    }

    /** A title and the first entries; no line if there is no entry. */
    static List<String> section(String title, Collection<String> entries, int shownMax) {
        List<String> lines = new ArrayList<>();
        if (!entries.isEmpty()) {
            lines.add(title);
        }
        entries.stream().limit(shownMax).forEach(entry -> lines.add(INDENT + entry));
        if (entries.size() > shownMax) {
            lines.add(INDENT + "and " + (entries.size() - shownMax) + " more");
        }
        return lines;
    }

    /** The first answer or event in which a replica's execution of a batch differs from the oracle's. */
    Optional<String> firstDifference(BatchOutcome alone, BatchOutcome replica) {
        if (alone.tree().root().equals(replica.tree().root())) {
            return Optional.empty();
        }
        List<Leaf> expected = Lists.transform(alone.leaves(), ExecutorOutput::leaf);
        List<Leaf> actual = Lists.transform(replica.leaves(), ExecutorOutput::leaf);
        for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
            Leaf right = i < expected.size() ? expected.get(i) : Leaf.getDefaultInstance();
            Leaf given = i < actual.size() ? actual.get(i) : Leaf.getDefaultInstance();
            if (!right.equals(given)) {
                return right.hasReply() || given.hasReply()
                        ? firstDifference(right.getReply(), given.getReply())
                        : Optional.of("it publishes " + event(given) + ", but the service alone " + event(right));
            }
        }
        return Optional.empty();
    }

    private Optional<String> firstDifference(EnvelopeReply expected, EnvelopeReply actual) {
        for (int i = 0; i < Math.min(expected.getResultsCount(), actual.getResultsCount()); i++) {
            OperationId id = new OperationId(
                    new ClientId(expected.getClient()), expected.getInstance(), expected.getFirstOperation() + i);
            Sent sent = operations.get(id);
            if (sent != null && !expected.getResults(i).equals(actual.getResults(i))) {
                RequestedOperation operation = sent.operation();
                return Optional.of(text.operation(operation) + " of " + text.caller(sent.caller())
                        + " is answered with "
                        + text.answer(operation, reply(actual.getResults(i))) + ", but by the service alone with "
                        + text.answer(operation, reply(expected.getResults(i))));
            }
        }
        return Optional.empty();
    }

    private String event(Leaf leaf) {
        String topic = leaf.getEvent().getTopic();
        return leaf.hasEvent()
                ? text.event(topic, leaf.getEvent().getPayload()).orElse("an event " + topic)
                : "nothing";
    }

    private static Reply reply(OperationResult result) {
        return new Reply(result.getEffective(), result.getStatus(), result.getResult());
    }
}
