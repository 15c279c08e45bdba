package org.kingcobra.sim.service;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.common.math.LongMath;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.util.EpochMicros;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.service.SequenceStep.Send;
import org.kingcobra.sim.service.WorkflowGraph.Edge;
import org.kingcobra.sim.service.WorkflowGraph.Stage;

/**
 * Follows one workflow within a run. It draws each move by its worth in the {@link WorkflowGraph}, takes the values of a
 * command from the {@link Focus}, and sends it as one client after another. A refused command changes nothing, so the
 * walk never has to go back. Time and participants are moves too, so they end only a few workflows early.
 *
 * <p>A <i>stage</i> is the {@linkplain Focus.Outcome#outline outline} of the entries that the last move has changed. If
 * those have no enum, it includes that move. If they have a date, it includes whether the walk has waited since.
 */
final class Walk {
    /** No command can have these names. */
    private static final String WAIT = "(wait)";

    private static final String ACT = "(act)";

    /** Another walk may reach all stages, but has to repeat the first steps. */
    private static final double RESTART_DISCOUNT = 0.45;

    private static final int WEIGHT_OF_BEST = 10_000;
    private static final int REDRAWS_MAX = 3;
    private static final int MOVES_MAX = 100;

    private final TestSpec test;
    private final SequenceRun run;
    private final SequenceGenerator steps;
    private final WorkflowSearch.Scope scope;
    private final WorkflowGraph graph;
    private final Focus focus;
    private final RandomStream random;
    private final Map<String, RecordCodec<?>> commands = new LinkedHashMap<>();
    private final List<RecordCodec<?>> queries;
    private final List<String> moves;
    /** Such a workflow takes as long as its deadlines allow. */
    private final boolean isLastMinute;

    private final boolean hasBusyParticipants;

    /** By command, the clients for which it has succeeded. */
    private final SetMultimap<String, Integer> done = LinkedHashMultimap.create();

    private final Set<Stage> visited = new LinkedHashSet<>();
    /** The moves since the walk has last reached a new stage. */
    private final Multiset<String> futile = LinkedHashMultiset.create();

    private Stage stage;
    private double restartWorth;
    private boolean hasWaited;
    private boolean hasCustomGenerator;

    Walk(SequenceGenerator steps, WorkflowSearch.Scope scope, WorkflowGraph graph, Focus focus, RandomStream random) {
        this.test = steps.test();
        this.run = steps.run();
        this.steps = steps;
        this.scope = scope;
        this.graph = graph;
        this.focus = focus;
        this.random = random;
        test.text().commandsOf(test.mount()).forEach(type -> commands.put(type.name(), type));
        queries = new ArrayList<>(test.text().requestsOf(test.mount()));
        queries.removeAll(commands.values());
        moves = new ArrayList<>(commands.keySet());
        if (!scope.isOpening()) {
            moves.addAll(test.participants().isEmpty() ? List.of(WAIT) : List.of(WAIT, ACT));
        }
        stage = graph.stage(List.of());
        isLastMinute = oneIn(6);
        hasBusyParticipants = !test.participants().isEmpty() && oneIn(3);
    }

    /** Returns how many types of commands have succeeded; empty if the test has a generator of its own. */
    Optional<Integer> walk() {
        focus.restart();
        graph.evaluate(moves.size(), visited);
        restartWorth = RESTART_DISCOUNT * stage.value();
        visit();
        for (int count = 0; count < MOVES_MAX && goesOn(); count++) {
            Optional<String> move = nextMove();
            if (move.isEmpty()) {
                break;
            }
            futile.add(move.get());
            make(move.get());
            if (futile.isEmpty() && !scope.isOpening() && goesOn()) {
                interject();
            }
        }
        return hasCustomGenerator ? Optional.empty() : Optional.of(done.keySet().size());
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
                .mapToDouble(move -> stage.edge(move).worth() / (1 + futile.count(move) / 4.0))
                .toArray();
        double best = Math.max(restartWorth, Arrays.stream(worths).max().orElse(0));
        int[] weights =
                Arrays.stream(worths).mapToInt(worth -> weightOf(worth / best)).toArray();
        int drawn = random.below(weightOf(restartWorth / best) * futile.size() / 2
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
        Edge edge = stage.edge(move);
        edge.count();
        if (commands.containsKey(move)) {
            command(move, edge);
            return;
        } else if (move.equals(WAIT)) {
            steps.advanceTo(deadlineMicros());
        } else {
            steps.letParticipantsAct();
        }
        List<Object> outline = run.hasFailed() ? List.of() : focus.followDueWork();
        if (!outline.isEmpty()) {
            enter(keyOf(move, outline), edge, List.of());
        } else if (move.equals(WAIT)
                && !hasWaited
                && !focus.mentioned(Instant.class).isEmpty()) {
            enter(stage, edge, List.of()); // A deadline may have passed without a timer.
            hasWaited = true;
        }
    }

    private Object keyOf(String move, List<Object> outline) {
        return outline.stream().anyMatch(String.class::isInstance) ? outline : List.of(move, outline);
    }

    private void enter(Object key, Edge edge, List<Object> choices) {
        stage = graph.stage(key);
        hasWaited = false;
        edge.ledTo(stage, choices);
        visit();
    }

    private void visit() {
        if (visited.add(stage)) {
            futile.clear();
            graph.evaluate(moves.size(), visited);
        }
    }

    /** A deadline of the workflow, or the moment after it, or a distant time if it has none. */
    private long deadlineMicros() {
        List<Long> deadlines = new ArrayList<>(List.of(run.newestTimerMicros()));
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
            make(ACT);
        }
        if (isLastMinute && !run.hasFailed()) {
            steps.advanceTo(run.newestTimerMicros() - 1);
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

    private void command(String name, Edge edge) {
        RecordCodec<?> type = requireNonNull(commands.get(name));
        Optional<Object> request = draw(type);
        for (int left = oneIn(6) ? 0 : REDRAWS_MAX; left > 0; left--) {
            request = request.map(Walk::choicesOf).filter(edge::hasBetterThan).isPresent() ? draw(type) : request;
        }
        request.ifPresent(drawn -> tryAsEachClient(name, drawn, edge));
    }

    private static List<Object> choicesOf(Object request) {
        return Focus.outlineOf(ValuePart.ofRequest(request).children().stream()
                .filter(part -> part.value() instanceof Boolean || part.value() instanceof Enum<?>)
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
            callers.sort(Comparator.comparing(client -> done.containsEntry(command, client)));
        }
        roles.stream()
                .filter(key -> !scope.isOpening() && test.participantIds().contains(key))
                .forEach(key -> callers.add(Send.numberOf(key, List.of(), test.participantIds())));
        return callers;
    }

    /** Sends a request as one client after another, until it takes effect or its refusal seems not to depend on them. */
    private void tryAsEachClient(String name, Object request, Edge edge) {
        boolean triesAll = oneIn(5); // A status may have seemed final only by accident.
        Multiset<String> statuses = LinkedHashMultiset.create();
        List<Integer> callers = callersInOrder(name);
        for (int i = 0; i < callers.size(); i++) {
            Send step = send(callers.get(i), request);
            if (run.hasFailed() || request instanceof Query<?>) {
                return;
            } else if (steps.tookEffect(step)) {
                graph.noteStatuses(statuses, /* hasSucceeded= */ true);
                observe(name, step, edge, callers.subList(i + 1, callers.size()));
                return;
            }
            String status = run.resultOf(step).reply().statusName();
            statuses.add(status);
            if (!triesAll && graph.isFinal(status)) {
                break;
            }
        }
        graph.noteStatuses(statuses, /* hasSucceeded= */ false);
        if (scope.wanted().contains(name)) {
            Send step = send(Send.OPERATOR, request);
            if (steps.tookEffect(step)) {
                observe(name, step, edge, List.of());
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

    /** Follows a command that has succeeded. If it has added an entry for its caller, the others often sign up too. */
    private void observe(String name, Send step, Edge edge, List<Integer> others) {
        boolean isNew = !done.containsKey(name);
        done.put(name, step.client());
        Focus.Outcome outcome = focus.followCommand(/* mayMove= */ isNew);
        if (isNew || !outcome.outline().isEmpty()) {
            enter(keyOf(name, outcome.outline()), edge, choicesOf(step.request()));
        }
        if (outcome.hasAddedClient() && !oneIn(3)) {
            others.forEach(client -> send(client, step.request()));
            var unusedAsTheStageStays = run.hasFailed() ? List.of() : focus.followDueWork();
        }
    }
}
