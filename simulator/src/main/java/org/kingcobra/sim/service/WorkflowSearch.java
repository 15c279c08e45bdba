package org.kingcobra.sim.service;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.service.Landmarks.Trail;

/**
 * Drives a service through its workflows. Independent random requests rarely finish one, because each step needs the right
 * command, entry, caller and values before a deadline.
 *
 * <p>The search is a series of short runs, each with a few {@link Walk}s. They share a {@link WorkflowGraph}, which leads a
 * walk with new values through the known stages. They also share the {@link Landmarks}, to which a run can return step by step.
 * Nothing else outlives a run, so the seed of a search suffices to repeat it, and a failure is a plain sequence of one run.
 */
final class WorkflowSearch {
    /**
     * What a run may do.
     *
     * @param clients the numbers of the clients that send requests
     * @param quota how many requests of each client the service may accept; empty if the test has not fixed that
     * @param wanted the commands that no sequence has completed. The operator tries them too
     * @param isOpening whether a schedule will repeat the commands, which rules out all other steps
     */
    record Scope(List<Integer> clients, Optional<Integer> quota, Set<String> wanted, boolean isOpening) {}

    /** The knowledge that the walks of a search share. */
    record Knowledge(List<String> moves, WorkflowGraph graph, Landmarks landmarks) {}

    /** Each command may add a stage, and is tried in each. So the first budget grows with the square of their number. */
    private static final int REQUESTS_PER_PAIR = 80;

    /** Readings and votes cost several times as much as other requests. */
    private static final int REQUESTS_PER_PAIR_WITH_PARTICIPANTS = 50;

    private static final int FIRST_BUDGET_MAX = 5_000;

    /** The budget grows with the stages that the search finds: it allows this many requests for each move from each stage. */
    private static final int REQUESTS_PER_EDGE = 45;

    private static final int REQUESTS_MAX = 10_000;
    private static final int REQUESTS_MAX_WITH_PARTICIPANTS = 6_000;

    /** Starting a run costs about as much as this many requests. */
    private static final int REQUESTS_PER_START = 15;

    /** A further walk finds the entries of the earlier ones. */
    private static final List<Integer> WALKS = List.of(1, 2, 3);

    private static final List<Integer> WALKS_AFTER_RETURN = List.of(1, 1, 1, 2);

    /** One run in this many begins with the set-up alone, and the others return to a landmark. */
    private static final int ONE_IN_FRESH_RUNS = 3;

    private final TestSpec test;
    private final Knowledge knowledge;
    private final RandomStream random;
    private final boolean isOpening;
    private final int firstBudget;
    private int requests;
    private boolean hasCustomGenerator;

    private WorkflowSearch(TestSpec test, long seed, boolean isOpening, int effortDivisor) {
        this.test = test;
        this.isOpening = isOpening;
        random = RandomStream.named(seed, "workflows");
        knowledge = new Knowledge(Walk.movesOf(test, isOpening), new WorkflowGraph(), new Landmarks(random));
        int commands = test.text().commandsOf(test.mount()).size();
        int perPair = test.participants().isEmpty() ? REQUESTS_PER_PAIR : REQUESTS_PER_PAIR_WITH_PARTICIPANTS;
        firstBudget = Math.min(FIRST_BUDGET_MAX, perPair * commands * commands) / effortDivisor;
    }

    static WorkflowSearch ofSequence(TestSpec test, long seed) {
        return new WorkflowSearch(test, seed, /* isOpening= */ false, 1);
    }

    /** A search for the {@link Opening} of a schedule. Its budget is a fixed part of the first budget. */
    static WorkflowSearch ofOpening(TestSpec test, long seed, int effortDivisor) {
        return new WorkflowSearch(test, seed, /* isOpening= */ true, effortDivisor);
    }

    boolean goesOn() {
        long edges = isOpening
                ? 0
                : (long) knowledge.graph().stageCount() * knowledge.moves().size();
        int max = test.participants().isEmpty() ? REQUESTS_MAX : REQUESTS_MAX_WITH_PARTICIPANTS;
        return !hasCustomGenerator && requests < Math.clamp(REQUESTS_PER_EDGE * edges, firstBudget, max);
    }

    long nextSeed() {
        return random.nextLong();
    }

    /** The steps with which the next run should begin; empty if it should begin with the set-up alone. */
    Optional<Trail> nextTrail() {
        Landmarks landmarks = knowledge.landmarks();
        return landmarks
                .chooseCondition(knowledge.moves())
                .or(() ->
                        random.below(ONE_IN_FRESH_RUNS) == 0 ? Optional.empty() : landmarks.choose(knowledge.moves()));
    }

    /**
     * Adds walks to a run.
     *
     * @param trail the steps with which the first walk begins. The run must have its number of clients
     * @return how many types of commands have succeeded in the last walk; empty if the test has a generator of its own,
     *     which ends the search
     */
    Optional<Integer> walk(SequenceGenerator steps, Scope scope, Optional<Trail> trail) {
        SequenceRun run = steps.run();
        List<ClientId> clients =
                scope.clients().stream().map(run.view().clients()::get).toList();
        Focus focus = new Focus(random, clients, knowledge.graph().provenSources, new EntryChanges(test, run));
        int walks = isOpening ? 1 : random.pick(trail.isPresent() ? WALKS_AFTER_RETURN : WALKS);
        Optional<Integer> depth = Optional.of(0);
        for (int number = 0; number < walks && depth.isPresent() && !run.hasFailed(); number++) {
            WalkPosition position =
                    new WalkPosition(steps, knowledge, focus, /* leavesTrails= */ number == 0 && !isOpening);
            depth = new Walk(steps, scope, knowledge, position, random).walk(number == 0 ? trail : Optional.empty());
        }
        hasCustomGenerator = depth.isEmpty();
        requests += REQUESTS_PER_START + run.requestCount();
        return depth;
    }
}
