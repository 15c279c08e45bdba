package org.kingcobra.sim.service;

import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.service.SequenceStep.Advance;
import org.kingcobra.sim.service.SequenceStep.Send;

/**
 * Shrinks a failing command sequence for as long as it fails in the same way. It deletes steps (ddmin; Zeller and Hildebrandt,
 * "Simplifying and isolating failure-inducing input", TSE 2002), and then simplifies clients, values and times. It repeats this until
 * nothing helps or its budget is spent. {@link GeneratedIds} lets later requests follow when a deletion changes an id.
 */
final class SequenceShrinker {
    /** The budget counts executed steps and not seconds, so that a failure reads the same on every machine. */
    private static final int STEPS_MAX = 120_000;

    /** Starting the executors costs about as much as this many steps. */
    private static final int STEPS_PER_START = 30;

    /** Only a sequence up to this length gets the passes that try each pair of steps, or each value of each step. */
    private static final int SHORT_LENGTH = 24;

    /** The last passes only tidy the report. They have this budget even if the others have used up theirs. */
    private static final int FINAL_STEPS_MAX = 15_000;

    /** Turns with more commands than this get other random choices, because one concession can replace all votes of a panel. */
    private static final int LONG_PLAY = 8;

    private static final int OTHER_SEEDS = 32;

    /** Each request of the set-up costs one more run, so a long set-up is tried only from its end. */
    private static final int SET_UP_TRIES_MAX = 64;

    private static final List<Long> TIME_UNITS_MICROS =
            List.of(ScalarGenerator.DAY_MICROS, 3_600_000_000L, 60_000_000L, 1_000_000L, 1_000L);

    private final IntFunction<SequenceRun> newRun;
    private final ValueSimplifier values;
    private final int clientsMin;
    private final String symptom;
    private final Set<List<?>> tried = new LinkedHashSet<>();
    private SequenceRun smallest;
    private int stepsLeft = STEPS_MAX;
    private boolean hasImproved;

    /** @param newRun creates a run with this many clients, which has not begun */
    SequenceShrinker(SequenceRun failing, IntFunction<SequenceRun> newRun, ValueSimplifier values, int clientsMin) {
        this.clientsMin = clientsMin;
        this.smallest = failing;
        this.newRun = newRun;
        this.values = values;
        symptom = symptomOf(failing.violation().orElseThrow());
    }

    /** The invariant, with the stack of the check or exception. A wrong answer and a wrong state count as one symptom. */
    static String symptomOf(Violation violation) {
        return (violation.invariant() == CORRECT_REPLIES ? AGREEMENT : violation.invariant()).name()
                + violation.details().stream()
                        .takeWhile(line -> line.startsWith("    at "))
                        .toList();
    }

    SequenceRun shrink() {
        accepts(GeneratedIds.link(smallest, /* isShrunk= */ false));
        do {
            hasImproved = false;
            deleteKinds();
            removeOutages();
            simplifyClients();
            if (steps().size() > SHORT_LENGTH) {
                deleteRanges(SHORT_LENGTH / 4);
            }
            if (steps().size() > 2 * SHORT_LENGTH) {
                sends().stream()
                        .map(SequenceShrinker::kindOf)
                        .distinct()
                        .toList()
                        .forEach(this::repeatFirstRequest);
                simplifyValues();
            }
            deleteRanges(1);
            shortenPlays();
            if (steps().size() <= SHORT_LENGTH) {
                deletePairs();
                deleteAndRenumber();
                simplifyValues();
                simplifyTimes();
                replaceReusedValues();
                accepts(GeneratedIds.link(smallest, /* isShrunk= */ true));
            }
        } while (hasImproved && stepsLeft > 0);
        stepsLeft = FINAL_STEPS_MAX;
        accepts(GeneratedIds.linkForReport(smallest));
        deleteIdleParticipants();
        return smallest;
    }

    /**
     * The positions of the set-up requests without which the smallest sequence has the same answers and the same message. It is
     * empty if the set-up itself fails.
     */
    Set<Integer> needlessSetUp() {
        SortedSet<Integer> needless = new TreeSet<>();
        int count = steps().isEmpty() && smallest.finalSteps().isEmpty()
                ? 0
                : smallest.setUp().size();
        for (int position = count - 1; position >= Math.max(0, count - SET_UP_TRIES_MAX); position--) {
            needless.add(position);
            SequenceRun run = newRun.apply(clients()).withoutSetUp(needless).begin();
            steps().forEach(run::apply);
            if (!outcomeOf(run.finish()).equals(outcomeOf(smallest))) {
                needless.remove(position);
            }
        }
        return needless;
    }

    private static List<?> outcomeOf(SequenceRun run) {
        return List.of(
                run.violation().map(found -> symptomOf(found) + found.what()),
                run.results().stream()
                        .skip(run.setUp().size())
                        .map(result -> result.reply().status())
                        .toList());
    }

    private void shortenPlays() {
        for (SequenceStep play : steps().stream()
                .filter(SequenceStep.Act.class::isInstance)
                .distinct()
                .toList()) {
            for (int seed = 0; seed < OTHER_SEEDS && commandCountOf(play) > LONG_PLAY; seed++) {
                SequenceStep other = new SequenceStep.Act(((SequenceStep.Act) play).participants(), seed);
                int before = smallest.requestCount();
                accepts(
                        clients(),
                        steps().stream()
                                .map(step -> step.equals(play) ? other : step)
                                .toList(),
                        run -> run.requestCount() < before - LONG_PLAY / 2);
            }
        }
    }

    private int commandCountOf(SequenceStep play) {
        return IntStream.range(0, steps().size())
                .filter(at -> steps().get(at).equals(play))
                .map(at -> smallest.actResults().get(at).size())
                .sum();
    }

    /** A turn has the commands of all sensors or arbiters. This makes each command a step, and deletes those that do not matter. */
    private void deleteIdleParticipants() {
        List<SequenceStep> single = new ArrayList<>();
        int id = sends().stream().mapToInt(Send::id).max().orElse(0);
        for (int at = 0; at < steps().size(); at++) {
            if (!(steps().get(at) instanceof SequenceStep.Act)) {
                single.add(steps().get(at));
            }
            for (SequenceRun.Result result : smallest.actResults().get(at)) {
                single.add(new Send(++id, result.step().client(), result.step().request(), Map.of()));
            }
        }
        if (accepts(single)) {
            deleteKinds();
            for (int sender :
                    sends().stream().map(Send::client).distinct().toList().reversed()) {
                deleteAll(step -> step instanceof Send send && send.client() == sender);
            }
            deleteRanges(1);
        }
    }

    /** The generator reuses parts of answers for any field. If the simplest value fails too, the request does not depend on that answer. */
    private void replaceReusedValues() {
        for (Send step : sends()) {
            for (ValuePart part : step.parts()) {
                if ((part.value() instanceof String || part.value() instanceof Number)
                        && step.references().containsKey(part.path())) {
                    for (Object value : Iterables.limit(values.simpler(part), 1)) {
                        accepts(changed(
                                steps(), send -> send.id() == step.id() ? send.replacing(part.path(), value) : send));
                    }
                }
            }
        }
    }

    private List<SequenceStep> steps() {
        return smallest.steps();
    }

    private List<Send> sends() {
        return ImmutableList.copyOf(Iterables.filter(steps(), Send.class));
    }

    private int clients() {
        return smallest.view().clients().size();
    }

    private boolean accepts(List<SequenceStep> candidate) {
        return !candidate.equals(steps()) && accepts(clients(), candidate);
    }

    private boolean accepts(int clients, List<SequenceStep> candidate) {
        return accepts(clients, candidate, _ -> true);
    }

    /** Adopts the candidate if it still fails, and its run is an improvement. */
    private boolean accepts(int clients, List<SequenceStep> candidate, Predicate<SequenceRun> isBetter) {
        if (stepsLeft <= 0 || !tried.add(List.of(clients, candidate))) {
            return false;
        }
        SequenceRun run = newRun.apply(clients).begin();
        candidate.forEach(run::apply);
        boolean fails =
                run.finish().violation().map(SequenceShrinker::symptomOf).equals(Optional.of(symptom))
                        && isBetter.test(run);
        stepsLeft -= STEPS_PER_START
                + run.setUp().size()
                + run.steps().size()
                + run.actResults().size()
                + run.finalSteps().size();
        if (fails) {
            smallest = run;
            hasImproved = true;
        }
        return fails;
    }

    private static List<SequenceStep> changed(List<SequenceStep> steps, UnaryOperator<Send> change) {
        return steps.stream()
                .map(step -> step instanceof Send send ? change.apply(send) : step)
                .toList();
    }

    private static List<SequenceStep> without(List<SequenceStep> steps, int from, int to) {
        List<SequenceStep> fewer = new ArrayList<>(steps);
        fewer.subList(from, to).clear();
        return fewer;
    }

    /** Deletes all refused requests at once, and then all steps of each type. The last step stays, because it most often fails. */
    private void deleteKinds() {
        deleteAll(step ->
                step instanceof Send send && !smallest.resultOf(send).reply().effective());
        for (Object kind :
                steps().stream().map(SequenceShrinker::kindOf).distinct().toList()) {
            deleteAll(step -> kindOf(step).equals(kind));
        }
    }

    private static Object kindOf(SequenceStep step) {
        return switch (step) {
            case SequenceStep.Act act -> act.participants();
            case Send send -> send.request().getClass();
            case Advance _ -> Advance.class;
            case SequenceStep.Lifecycle event -> event;
        };
    }

    private void deleteAll(Predicate<SequenceStep> isNeedless) {
        List<SequenceStep> fewer = new ArrayList<>(steps());
        fewer.subList(0, Math.max(0, fewer.size() - 1)).removeIf(isNeedless);
        accepts(fewer);
    }

    private void deleteRanges(int lengthMin) {
        for (int length = Integer.highestOneBit(steps().size()); length >= lengthMin; length /= 2) {
            for (int to = steps().size(); to > 0; to = Math.min(to - length, steps().size())) {
                accepts(without(steps(), Math.max(0, to - length), to));
            }
        }
    }

    /** A sequence that stays long often only fills a table or raises an id. Equal requests do that too, and print as a loop. */
    private void repeatFirstRequest(Object kind) {
        List<Send> all = sends();
        Optional<Object> first = all.stream()
                .filter(send -> kindOf(send).equals(kind) && send.references().isEmpty())
                .findFirst()
                .map(Send::request);
        List<Integer> sources = all.stream()
                .flatMap(send -> send.references().values().stream())
                .map(SequenceStep.Reference::step)
                .toList();
        accepts(changed(
                steps(),
                send -> send.references().isEmpty() && !sources.contains(send.id()) && !send.equals(all.getLast())
                        ? new Send(send.id(), send.client(), first.orElse(send.request()), Map.of())
                        : send));
    }

    /** Two steps may cancel each other out, or do what one does with the sum of their amounts. */
    private void deletePairs() {
        for (int first = 0; first < steps().size(); first++) {
            for (int second = first + 1; second < steps().size(); second++) {
                if (!accepts(without(without(steps(), second, second + 1), first, first + 1))
                        && steps().get(first) instanceof Send one
                        && steps().get(second) instanceof Send other
                        && kindOf(one).equals(kindOf(other))
                        && !merges(one, other)) {
                    merges(other, one);
                }
            }
        }
    }

    private boolean merges(Send deleted, Send kept) {
        List<SequenceStep> fewer =
                steps().stream().filter(step -> !step.equals(deleted)).toList();
        for (ValuePart part : literalsOf(kept)) {
            Optional<Send> merged = ValuePart.ofRequest(deleted.request())
                    .find(part.path())
                    .flatMap(other -> values.sum(part, other.value()))
                    .map(sum -> kept.replacing(part.path(), sum));
            if (merged.isPresent() && accepts(changed(fewer, send -> send.equals(kept) ? merged.get() : send))) {
                return true;
            }
        }
        return false;
    }

    /** A client may use an id that no answer has shown. If a deleted command has taken an earlier id, it becomes one less. */
    private void deleteAndRenumber() {
        for (int at = steps().size() - 2; at >= 0; at = Math.min(at - 1, steps().size() - 2)) {
            List<SequenceStep> fewer = without(steps(), at, at + 1);
            for (ValuePart part :
                    sends().stream().flatMap(send -> literalsOf(send).stream()).toList()) {
                if (part.value() instanceof Long id
                        && values.simpler(part).contains(id - 1)
                        && accepts(changed(
                                fewer,
                                send -> replacing(send, other -> other.value().equals(id), id - 1)))) {
                    break;
                }
            }
        }
    }

    private void simplifyClients() {
        accepts(changed(steps(), send -> send.from(0)));
        for (int client : sends().stream().map(Send::client).distinct().toList()) {
            for (int lower = 0; lower < (client < 0 ? clients() : client); lower++) {
                int other = lower;
                accepts(changed(steps(), send -> send.client() == client ? send.from(other) : send));
            }
        }
        for (Send one : steps().size() <= SHORT_LENGTH ? sends() : List.<Send>of()) {
            accepts(changed(steps(), send -> send.id() == one.id() ? send.from(0) : send));
        }
        closeGapsBetweenClients();
        int needed = clients();
        while (needed > clientsMin && !isMentioned(needed - 1)) {
            needed--;
        }
        if (needed < clients()) {
            accepts(needed, steps());
        }
    }

    /** Gives the roles of the last clients to those that have none, so that the run can do without the last ones. */
    private void closeGapsBetweenClients() {
        for (int last = clients() - 1; last >= clientsMin; last--) {
            for (int idle = 0; idle < last && isMentioned(last); idle++) {
                if (!isMentioned(idle)) {
                    accepts(withClientReplaced(last, idle));
                }
            }
        }
    }

    private List<SequenceStep> withClientReplaced(int old, int next) {
        ClientId id = ServiceWorkload.client(old).id();
        return changed(
                steps(),
                send -> replacing(
                        send.client() == old ? send.from(next) : send,
                        part -> part.value().equals(id),
                        ServiceWorkload.client(next).id()));
    }

    private boolean isMentioned(int client) {
        ClientId id = ServiceWorkload.client(client).id();
        return sends().stream()
                .anyMatch(send -> send.client() == client
                        || send.parts().stream().anyMatch(part -> part.value().equals(id)));
    }

    private void simplifyValues() {
        Set<ValuePart.Label> fields = new LinkedHashSet<>();
        for (int at = 0; at < steps().size() && stepsLeft > 0; at++) {
            int index = 0;
            while (at < steps().size()
                    && steps().get(at) instanceof Send send
                    && index < literalsOf(send).size()) {
                ValuePart part = literalsOf(send).get(index);
                List<Object> simpler = values.simpler(part);
                if (simpler.isEmpty()
                        || !((fields.add(part.label()) && simplifiesField(part, simpler.getFirst()))
                                || simplifies(send, part, simpler))) {
                    index++;
                }
            }
        }
    }

    /** Gives a field one value in all requests. */
    private boolean simplifiesField(ValuePart part, Object simplest) {
        Predicate<ValuePart> isField =
                other -> other.label().equals(part.label()) && other.value().getClass() == simplest.getClass();
        return !(simplest instanceof List<?>) && accepts(changed(steps(), send -> replacing(send, isField, simplest)));
    }

    /** A name must often change in all requests that use it, and an amount only in one. */
    private boolean simplifies(Send step, ValuePart part, List<Object> simpler) {
        for (Object value : steps().size() <= SHORT_LENGTH ? simpler : List.of()) {
            Predicate<ValuePart> isEqual = other ->
                    other.value().equals(part.value()) && values.simpler(other).contains(value);
            if (accepts(changed(steps(), send -> replacing(send, isEqual, value)))
                    || accepts(
                            changed(steps(), send -> send.equals(step) ? send.replacing(part.path(), value) : send))) {
                return true;
            }
        }
        return false;
    }

    /** The parts of a request that no answer supplies. */
    private static List<ValuePart> literalsOf(Send send) {
        return send.parts().stream()
                .skip(1)
                .filter(part -> send.references().keySet().stream().noneMatch(part.path()::startsWith))
                .toList();
    }

    private static Send replacing(Send send, Predicate<ValuePart> isReplaced, Object value) {
        Send changed = send;
        for (ValuePart part : literalsOf(send)) {
            changed = isReplaced.test(part) ? changed.replacing(part.path(), value) : changed;
        }
        return changed;
    }

    /** Turns outages into running time, so that a report names an outage only if the failure needs it. */
    private void removeOutages() {
        accepts(running(advance -> true));
        for (SequenceStep step : steps().size() <= SHORT_LENGTH ? steps() : List.<SequenceStep>of()) {
            accepts(running(step::equals));
        }
    }

    private List<SequenceStep> running(Predicate<Advance> isChanged) {
        return steps().stream()
                .map(step ->
                        step instanceof Advance jump && isChanged.test(jump) ? new Advance(jump.epochMicros()) : step)
                .toList();
    }

    /** Shortens each jump to one unit of time, or halves it, or rounds it down. */
    private void simplifyTimes() {
        long previous = 0;
        for (int at = 0; at < steps().size(); at++) {
            if (steps().get(at) instanceof Advance advance) {
                previous = simplifyTime(at, previous, advance);
            }
        }
    }

    private long simplifyTime(int at, long previous, Advance advance) {
        long micros = advance.epochMicros();
        long jump = micros - previous;
        long unit = TIME_UNITS_MICROS.stream()
                .filter(each -> each <= jump)
                .findFirst()
                .orElse(1L);
        SortedSet<Long> shorter = new TreeSet<>(TIME_UNITS_MICROS);
        shorter.addAll(List.of(jump / 2 / unit * unit, jump / unit * unit));
        for (long candidate : shorter.subSet(Math.min(ScalarGenerator.SECOND_MICROS, jump), jump)) {
            List<SequenceStep> earlier = new ArrayList<>(steps());
            earlier.set(at, new Advance(previous + candidate, advance.isOutage()));
            if (accepts(earlier)) {
                return previous + candidate;
            }
        }
        return micros;
    }
}
