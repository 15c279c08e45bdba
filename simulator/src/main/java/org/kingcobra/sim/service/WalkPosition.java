package org.kingcobra.sim.service;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.sim.service.Landmarks.Landmark;
import org.kingcobra.sim.service.Landmarks.Leg;
import org.kingcobra.sim.service.Landmarks.Trail;
import org.kingcobra.sim.service.SequenceStep.Send;
import org.kingcobra.sim.service.Traits.Trait;
import org.kingcobra.sim.service.WorkflowGraph.Edge;
import org.kingcobra.sim.service.WorkflowGraph.Stage;

/**
 * Tracks where a {@link Walk} is: its stage in the {@link WorkflowGraph}, its {@link Landmarks}, and the trail that has led there.
 *
 * <p>A <i>stage</i> is the {@linkplain Focus.Outcome#outline outline} of the entries that the last move has changed. If
 * those have neither an enum nor a sealed interface, it includes that move. If they have a date, it includes whether the walk has
 * waited since.
 */
final class WalkPosition {
    /** Where a condition of the test is true, each move gets one try before all others, whose worth is at most 1. */
    private static final double WORTH_AT_CONDITION = 4;

    private final SequenceRun run;
    private final String service;
    private final WorkflowSearch.Knowledge knowledge;
    private final Focus focus;
    private final boolean leavesTrails;

    /** By command, the clients for which it has succeeded. */
    private final SetMultimap<String, Integer> done = LinkedHashMultimap.create();

    private final Set<Stage> visited = new LinkedHashSet<>();
    /** The moves since the walk has last reached a stage that it has not had, or a landmark that no walk has had. */
    private final Multiset<String> futile = LinkedHashMultiset.create();

    private final List<Leg> legs = new ArrayList<>();

    private Stage stage;
    private List<Landmark> landmarks = List.of();
    private List<StateEntry> timers;
    /** The graph learns the results of the current move here. It is null while the walk retraces a trail. */
    private @Nullable Edge edge;

    private int successCount;
    private int stepsInLegs;
    private int trailCost;
    private boolean hasWaited;

    /** @param leavesTrails whether a run can return to the states of this walk by its steps alone */
    WalkPosition(SequenceGenerator steps, WorkflowSearch.Knowledge knowledge, Focus focus, boolean leavesTrails) {
        this.run = steps.run();
        this.service = steps.test().mount().name();
        this.knowledge = knowledge;
        this.focus = focus;
        this.leavesTrails = leavesTrails;
        stage = knowledge.graph().stage(List.of());
        stepsInLegs = run.steps().size();
        timers = run.timers();
    }

    /** Begins a workflow, and returns the value of its first stage. */
    double begin() {
        focus.restart();
        var unusedAsOfEarlierSteps = run.takeEffects();
        knowledge.graph().evaluate(knowledge.moves().size(), visited);
        double value = stage.value();
        visit();
        return value;
    }

    Focus focus() {
        return focus;
    }

    SetMultimap<String, Integer> done() {
        return done;
    }

    /** How many commands have had an effect. */
    int successCount() {
        return successCount;
    }

    Multiset<String> futile() {
        return futile;
    }

    /** A move is worth much if it leads to little-explored stages, or has seldom been tried at one of the present landmarks. */
    double worthOf(String move) {
        if (landmarks.stream().anyMatch(landmark -> landmark.isConditionWithoutTry(move))) {
            return WORTH_AT_CONDITION;
        }
        double novelty = 0;
        for (Landmark landmark : landmarks) {
            novelty = Math.max(novelty, landmark.novelty(move));
        }
        Edge next = stage.edge(move);
        // A move that this stage mostly refuses may need just the trait that is new.
        return Math.max(next.worth(), novelty * (1 + next.chance()) / 2);
    }

    /** Counts a try of a move, and returns its edge. */
    Edge beginMove(String move) {
        landmarks.forEach(landmark -> landmark.count(move));
        edge = stage.edge(move);
        edge.count();
        return edge;
    }

    /** Follows a command that has succeeded. It returns empty if the service has ignored the command. */
    Optional<Focus.Outcome> followCommand(String name, Send step, List<Object> choices) {
        boolean isNew = !done.containsKey(name);
        List<Trait> effects = Traits.ofEffects(run.takeEffects(), service);
        List<StateEntry> timersBefore = timers;
        timers = run.timers();
        Optional<Focus.Outcome> outcome =
                focus.followCommand(/* mayMove= */ isNew, !effects.isEmpty() || !timers.equals(timersBefore));
        if (outcome.isPresent()) {
            successCount++;
            done.put(name, step.client());
            if (isNew || !outcome.get().outline().isEmpty()) {
                enter(keyOf(name, outcome.get().outline()), choices);
            }
            noteLandmarks(name, effects);
        }
        return outcome;
    }

    /** Follows all changes since the last look, such as those of timers, and returns whether the workflow has changed. */
    boolean followDueWork(String move) {
        if (run.hasFailed()) {
            return false;
        }
        List<Object> outline = focus.followDueWork();
        timers = run.timers();
        if (!outline.isEmpty() && !move.equals(Walk.SIGN_UP)) {
            enter(keyOf(move, outline), List.of());
        } else if (move.equals(Walk.WAIT)
                && !hasWaited
                && !focus.mentioned(Instant.class).isEmpty()) {
            enter(stage, List.of()); // A deadline may have passed without a timer.
            hasWaited = true;
        }
        noteLandmarks(move, Traits.ofEffects(run.takeEffects(), service));
        return !outline.isEmpty();
    }

    private static Object keyOf(String move, List<Object> outline) {
        return outline.stream().anyMatch(String.class::isInstance) ? outline : List.of(move, outline);
    }

    private void enter(Object key, List<Object> choices) {
        stage = knowledge.graph().stage(key);
        hasWaited = false;
        if (edge != null) {
            edge.ledTo(stage, choices);
        }
        visit();
    }

    private void visit() {
        if (visited.add(stage)) {
            futile.clear();
            knowledge.graph().evaluate(knowledge.moves().size(), visited);
        }
    }

    private void noteLandmarks(String move, List<Trait> effects) {
        if (!knowledge.moves().contains(Walk.WAIT)) {
            return; // An opening needs only one path through the stages.
        }
        Set<Trait> traits = new LinkedHashSet<>(focus.traits().at(run.view().now()));
        traits.add(new Trait(move, "last move"));
        traits.addAll(effects);
        traits.addAll(Traits.ofTimers(timers));
        run.trueConditions().forEach(name -> traits.add(new Trait(name, Traits.CONDITION)));
        int known = knowledge.landmarks().size();
        landmarks = knowledge.landmarks().of(stage, traits);
        if (knowledge.landmarks().size() > known) {
            futile.clear();
        }
        if (leavesTrails) {
            addLeg(move);
            Trail trail = new Trail(
                    run.view().clients().size(),
                    List.copyOf(legs),
                    trailCost + run.actResults().size());
            knowledge.landmarks().offer(landmarks, trail, /* isRetraced= */ edge == null);
        }
    }

    private void addLeg(String move) {
        List<SequenceStep> steps = run.steps().subList(stepsInLegs, run.steps().size()).stream()
                .filter(this::mayChangeState)
                .toList();
        stepsInLegs = run.steps().size();
        trailCost += steps.size();
        if (!steps.isEmpty()) {
            legs.add(new Leg(move, steps));
        }
    }

    private boolean mayChangeState(SequenceStep step) {
        return switch (step) {
            case Send send ->
                !(send.request() instanceof Query<?>)
                        && run.resultOf(send).reply().effective();
            case SequenceStep.Advance _, SequenceStep.Act _ -> true;
            case SequenceStep.Lifecycle event -> event == SequenceStep.Lifecycle.UPGRADE;
        };
    }
}
