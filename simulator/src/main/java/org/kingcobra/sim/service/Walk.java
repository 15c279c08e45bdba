package org.kingcobra.sim.service;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.math.LongMath;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.util.EpochMicros;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.service.Landmarks.Leg;
import org.kingcobra.sim.service.Landmarks.Trail;
import org.kingcobra.sim.service.SequenceStep.Send;
import org.kingcobra.sim.service.WorkflowGraph.Edge;

/**
 * Follows one workflow within a run. It draws each move by its {@linkplain WalkPosition#worthOf worth}, takes the values of a
 * command from the {@link Focus}, and sends it as one client after another. A refused command changes nothing, so the
 * walk never has to go back. Time and participants are moves too, so they end only a few workflows early.
 */
final class Walk {
    /** How much time passes between the commands of a workflow. Without any, two timers of equal delay are always due together. */
    private enum Pace {
        NONE,
        /** A part of the time until the next deadline. */
        STEADY,
        /** As much as the newest deadline allows. */
        LAST_MINUTE
    }

    private static final List<Pace> PACES =
            List.of(Pace.NONE, Pace.NONE, Pace.STEADY, Pace.STEADY, Pace.STEADY, Pace.LAST_MINUTE);

    /** No command can have these names. */
    static final String WAIT = "(wait)";

    static final String SIGN_UP = "(sign up)";
    private static final String PLAY = "(play) ";
    private static final String IGNORED = "(ignored)";

    /** Another walk may reach all stages, but has to repeat the first steps. */
    private static final double RESTART_DISCOUNT = 0.45;

    private static final int WEIGHT_OF_BEST = 10_000;
    private static final int REDRAWS_MAX = 3;
    private static final int VALUE_TRIES = 3;
    private static final int MOVES_MAX = 100;
    private static final int FUTILE_MOVES_AFTER_RETURN = 2;

    /** The timers that were set last most likely belong to this workflow. */
    private static final int AWAITED_TIMERS_MAX = 3;

    private static final int ONE_IN_OUTAGES = 4;
    private static final List<Integer> TIME_DIVISORS = List.of(2, 4, 100);

    private final TestSpec test;
    private final SequenceRun run;
    private final SequenceGenerator steps;
    private final WorkflowSearch.Scope scope;
    private final WorkflowGraph graph;
    private final WalkPosition position;
    private final Focus focus;
    private final RandomStream random;
    private final Map<String, RecordCodec<?>> commands = new LinkedHashMap<>();
    private final List<RecordCodec<?>> queries;
    private final List<String> moves;
    private final Pace pace;
    private final boolean hasBusyParticipants;

    private double restartWorth;
    private boolean hasCustomGenerator;

    Walk(
            SequenceGenerator steps,
            WorkflowSearch.Scope scope,
            WorkflowSearch.Knowledge knowledge,
            WalkPosition position,
            RandomStream random) {
        this.test = steps.test();
        this.run = steps.run();
        this.steps = steps;
        this.scope = scope;
        this.graph = knowledge.graph();
        this.moves = knowledge.moves();
        this.position = position;
        this.focus = position.focus();
        this.random = random;
        test.text().commandsOf(test.mount()).forEach(type -> commands.put(type.name(), type));
        queries = new ArrayList<>(test.text().requestsOf(test.mount()));
        queries.removeAll(commands.values());
        pace = scope.isOpening() ? Pace.NONE : random.pick(PACES);
        hasBusyParticipants = !test.participants().isEmpty() && oneIn(4);
    }

    /** The names of all moves: each command, a wait, and a play of each kind of participants. An opening has only commands. */
    static List<String> movesOf(TestSpec test, boolean isOpening) {
        List<String> moves = new ArrayList<>();
        test.text().commandsOf(test.mount()).forEach(type -> moves.add(type.name()));
        if (!isOpening) {
            moves.add(WAIT);
            IntStream.range(0, test.participants().size()).forEach(number -> moves.add(PLAY + number));
        }
        return moves;
    }

    /**
     * Returns how many types of commands have succeeded; empty if the test has a generator of its own.
     *
     * @param trail the steps to repeat first
     */
    Optional<Integer> walk(Optional<Trail> trail) {
        restartWorth = RESTART_DISCOUNT * position.begin();
        trail.ifPresent(this::retrace);
        trail.ifPresent(_ -> takeTime());
        // Once a walk has left its landmark behind and finds nothing new, another return is cheaper than going on.
        int futileMax = trail.isPresent() ? moves.size() + FUTILE_MOVES_AFTER_RETURN : MOVES_MAX;
        for (int count = 0; count < MOVES_MAX && position.futile().size() < futileMax && goesOn(); count++) {
            Optional<String> move = nextMove();
            if (move.isEmpty()) {
                break;
            }
            position.futile().add(move.get());
            int successes = position.successCount();
            make(move.get());
            if (position.successCount() > successes) {
                takeTime();
            }
            if (position.futile().isEmpty() && !scope.isOpening() && goesOn()) {
                interject();
            }
        }
        return hasCustomGenerator
                ? Optional.empty()
                : Optional.of(position.done().keySet().size());
    }

    /** Repeats a trail. Half of the time one of its amounts changes, because a bug may need an odd price or a short period. */
    private void retrace(Trail trail) {
        List<Send> variable = trail.legs().stream()
                .filter(leg -> commands.containsKey(leg.move()))
                .map(leg -> (Send) leg.steps().getLast())
                .filter(send -> !amountsOf(send).isEmpty())
                .toList();
        Optional<Send> varied = variable.isEmpty() || oneIn(2) ? Optional.empty() : Optional.of(random.pick(variable));
        for (Leg leg : trail.legs()) {
            focus.beginRequest();
            for (SequenceStep step : leg.steps()) {
                if (run.hasFailed()) {
                    return;
                } else if (!(step instanceof Send send)) {
                    run.apply(step);
                } else if (commands.containsKey(leg.move())
                        && step.equals(leg.steps().getLast())) {
                    repeatCommand(leg.move(), send, varied.equals(Optional.of(send)));
                } else {
                    send(send.client(), send.request());
                }
            }
            if (!commands.containsKey(leg.move())) {
                var _ = position.followDueWork(leg.move());
            }
            steps.restartSometimes();
        }
    }

    private List<ValuePart> amountsOf(Send send) {
        return send.parts().stream()
                .filter(part -> part.value() instanceof Number || part.value() instanceof Duration)
                .filter(part -> !focus.takesKey(part.label())
                        && !part.isWithin(test.listedValues().keySet()))
                .toList();
    }

    private void repeatCommand(String name, Send earlier, boolean varies) {
        List<ValuePart> amounts = varies && earlier.client() >= 0 ? amountsOf(earlier) : List.of();
        Optional<Send> varied = amounts.isEmpty()
                ? Optional.empty()
                : steps.vary(earlier.client(), random.pick(amounts)).map(request -> send(earlier.client(), request));
        Send step = varied.filter(steps::tookEffect).orElseGet(() -> send(earlier.client(), earlier.request()));
        if (steps.tookEffect(step)) {
            var _ = position.followCommand(name, step, List.of());
        }
    }

    private boolean goesOn() {
        return !run.hasFailed() && !hasCustomGenerator && !callers().isEmpty();
    }

    private boolean oneIn(int cases) {
        return random.below(cases) == 0;
    }

    /** Mostly one of the best moves; empty to end the walk. Each futile move makes that more likely, and itself less. */
    private Optional<String> nextMove() {
        double[] worths = moves.stream()
                .mapToDouble(
                        move -> position.worthOf(move) / (1 + position.futile().count(move) / 4.0))
                .toArray();
        double best = Math.max(restartWorth, Arrays.stream(worths).max().orElse(0));
        int[] weights =
                Arrays.stream(worths).mapToInt(worth -> weightOf(worth / best)).toArray();
        int drawn =
                random.below(weightOf(restartWorth / best) * position.futile().size() / 2
                        + Arrays.stream(weights).sum());
        for (int i = 0; i < weights.length; i++) {
            drawn -= weights[i];
            if (drawn < 0) {
                return Optional.of(moves.get(i));
            }
        }
        return Optional.empty();
    }

    private static int weightOf(double shareOfBest) {
        return 1 + (int) (WEIGHT_OF_BEST * shareOfBest * shareOfBest * shareOfBest);
    }

    private void make(String move) {
        Edge edge = position.beginMove(move);
        if (commands.containsKey(move)) {
            command(move, edge);
        } else if (move.equals(WAIT)) {
            await();
        } else {
            new ParticipantPlay(steps, random, () -> position.followDueWork(move))
                    .play(Integer.parseInt(move.substring(PLAY.length())));
        }
    }

    /** Mostly goes from timer to timer until the workflow changes, because a long jump would hide a timer that fires too early. */
    private void await() {
        for (int left = oneIn(3) ? 0 : AWAITED_TIMERS_MAX; left > 0; left--) {
            Optional<Long> next =
                    run.newestTimerMicros().stream().filter(steps::isReachable).min(Long::compare);
            if (next.isEmpty()) {
                break;
            }
            steps.advanceTo(next.get());
            if (position.followDueWork(WAIT) || run.hasFailed()) {
                return;
            }
        }
        long deadline = deadlineMicros();
        if (steps.isReachable(deadline)) {
            run.apply(new SequenceStep.Advance(deadline, /* isOutage= */ oneIn(ONE_IN_OUTAGES)));
        }
        var _ = position.followDueWork(WAIT);
    }

    /** A deadline of the workflow, or the moment after it, or a distant time if it has none. */
    private long deadlineMicros() {
        List<Long> deadlines = new ArrayList<>();
        run.newestTimerMicros().stream().limit(AWAITED_TIMERS_MAX).forEach(deadlines::add);
        focus.mentioned(Instant.class).forEach(moment -> deadlines.add(EpochMicros.of(moment)));
        deadlines.removeIf(micros -> !steps.isReachable(micros));
        return deadlines.isEmpty()
                ? run.view().nowMicros() + random.pick(List.of(1, 31, 366)) * ScalarGenerator.DAY_MICROS
                : LongMath.saturatedAdd(random.pick(deadlines), random.below(2));
    }

    /** Adds the steps that should not change the stage, so that the test's checks see them in every stage. */
    private void interject() {
        steps.disturbReplica();
        if (!queries.isEmpty() && oneIn(2)) {
            draw(random.pick(queries)).ifPresent(query -> send(random.pick(callers()), query));
        }
        if (hasBusyParticipants && !run.hasFailed()) {
            make(PLAY + random.below(test.participants().size()));
        }
    }

    /** Lets time pass, but not up to the deadline of the workflow. */
    private void takeTime() {
        if (pace == Pace.NONE || run.hasFailed()) {
            return;
        }
        long now = run.view().nowMicros();
        List<Long> deadlines = run.newestTimerMicros();
        if (pace == Pace.LAST_MINUTE) {
            deadlines.stream().findFirst().ifPresent(due -> steps.advanceTo(due - 1));
        } else {
            long next = deadlines.stream().min(Long::compare).orElse(now + ScalarGenerator.DAY_MICROS);
            steps.advanceTo(now + (next - now) / random.pick(TIME_DIVISORS));
        }
    }

    private Optional<Object> draw(RecordCodec<?> type) {
        if (!goesOn()) {
            return Optional.empty();
        }
        focus.beginRequest();
        Optional<Object> request = steps.drawForAnyClient(random.pick(callers()), type, focus);
        hasCustomGenerator = request.isEmpty();
        return request;
    }

    /** A command that has succeeded in this stage before is probably refused for its values, so it gets a few more. */
    private void command(String name, Edge edge) {
        int successes = position.successCount();
        for (int left = edge.hasSucceeded() ? VALUE_TRIES : 1;
                left > 0 && position.successCount() == successes;
                left--) {
            tryCommand(name, edge);
        }
    }

    private void tryCommand(String name, Edge edge) {
        RecordCodec<?> type = requireNonNull(commands.get(name));
        Optional<Object> request = draw(type);
        for (int left = oneIn(6) ? 0 : REDRAWS_MAX; left > 0; left--) {
            request = request.map(Walk::choicesOf).filter(edge::hasBetterThan).isPresent() ? draw(type) : request;
        }
        request.ifPresent(drawn -> tryAsEachClient(name, drawn));
    }

    private static List<Object> choicesOf(Object request) {
        return Traits.outlineOf(ValuePart.ofRequest(request).children().stream()
                .filter(part ->
                        part.value() instanceof Boolean || part.value() instanceof Enum<?> || part.isUnionCase())
                .toList());
    }

    private List<Integer> callers() {
        return scope.quota()
                .map(quota -> scope.clients().stream()
                        .filter(client -> steps.requestsOf(client) < quota)
                        .toList())
                .orElse(scope.clients());
    }

    /** Half of the time, those with a role in the workflow come first. Otherwise a missing access check would stay hidden. */
    private List<Integer> callersInOrder(String command) {
        List<ClientId> roles = focus.mentioned(ClientId.class);
        List<Integer> callers = focus.shuffled(callers());
        if (oneIn(2)) {
            callers.sort(Comparator.comparing(
                    client -> !roles.contains(run.view().clients().get(client))));
        }
        if (!oneIn(4)) { // A second vote counts only if it is from another client.
            callers.sort(Comparator.comparing(client -> position.done().containsEntry(command, client)));
        }
        roles.stream()
                .filter(key -> !scope.isOpening() && test.participantIds().contains(key))
                .forEach(key -> callers.add(Send.numberOf(key, List.of(), test.participantIds())));
        return callers;
    }

    /** Sends a request as one client after another, until it takes effect or its refusal seems not to depend on them. */
    private void tryAsEachClient(String name, Object request) {
        boolean triesAll = oneIn(5); // A status may have seemed final only by accident.
        Multiset<String> statuses = LinkedHashMultiset.create();
        List<Integer> callers = callersInOrder(name);
        for (int i = 0; i < callers.size(); i++) {
            Send step = send(callers.get(i), request);
            if (run.hasFailed() || request instanceof Query<?>) {
                return;
            } else if (steps.tookEffect(step) && follow(name, step, callers.subList(i + 1, callers.size()))) {
                graph.noteStatuses(statuses, /* hasSucceeded= */ true);
                return;
            }
            String status = steps.tookEffect(step)
                    ? IGNORED
                    : run.resultOf(step).reply().statusName();
            statuses.add(status);
            if (!triesAll && graph.isFinal(status)) {
                break;
            }
        }
        graph.noteStatuses(statuses, /* hasSucceeded= */ false);
        if (scope.wanted().contains(name)) {
            Send step = send(Send.OPERATOR, request);
            if (steps.tookEffect(step)) {
                var _ = follow(name, step, List.of());
            }
        }
    }

    private Send send(int client, Object request) {
        Send step = steps.send(client, request);
        if (scope.quota().isPresent() && client >= 0 && (request instanceof Query<?> || steps.tookEffect(step))) {
            steps.countRequestOf(client);
        }
        return step;
    }

    /**
     * Follows a command that has succeeded. If it has added an entry for its caller, the others often sign up too.
     *
     * @return false if the service has ignored the command
     */
    private boolean follow(String name, Send step, List<Integer> others) {
        Optional<Focus.Outcome> outcome = position.followCommand(name, step, choicesOf(step.request()));
        if (outcome.filter(Focus.Outcome::hasAddedClient).isPresent() && !oneIn(3)) {
            others.forEach(client -> send(client, step.request()));
            var _ = position.followDueWork(SIGN_UP);
        }
        return outcome.isPresent();
    }
}
