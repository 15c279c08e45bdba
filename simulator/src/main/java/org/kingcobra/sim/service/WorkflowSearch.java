package org.kingcobra.sim.service;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.random.RandomStream;

/**
 * Drives a service through its workflows. Independent random requests rarely finish one, because each step needs the right
 * command, entry, caller and values before a deadline.
 *
 * <p>The search is a series of short runs, each with a few {@link Walk}s. They share a {@link WorkflowGraph}, so a walk
 * repeats the moves that have led to a new stage, and goes on from there. Nothing else outlives a run, so the seed of a search
 * suffices to repeat it, and a failure is a plain sequence of one run.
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

    /** Each command may add a stage, and is tried in each. So the budget grows with the square of their number. */
    private static final int REQUESTS_PER_PAIR = 80;

    /** Readings and votes cost several times as much as other requests. */
    private static final int REQUESTS_PER_PAIR_WITH_PARTICIPANTS = 50;

    private static final int REQUESTS_MAX = 5_000;

    /** Starting a run costs about as much as this many requests. */
    private static final int REQUESTS_PER_START = 15;

    /** A further walk finds the entries of the earlier ones. */
    private static final List<Integer> WALKS = List.of(1, 2, 3);

    private final TestSpec test;
    private final WorkflowGraph graph = new WorkflowGraph();
    private final RandomStream random;
    private int requestsLeft;

    /** @param effortDivisor 1 for the whole budget */
    WorkflowSearch(TestSpec test, long seed, int effortDivisor) {
        this.test = test;
        random = RandomStream.named(seed, "workflows");
        int commands = test.text().commandsOf(test.mount()).size();
        int perPair = test.participants().isEmpty() ? REQUESTS_PER_PAIR : REQUESTS_PER_PAIR_WITH_PARTICIPANTS;
        requestsLeft = Math.min(REQUESTS_MAX, perPair * commands * commands) / effortDivisor;
    }

    boolean goesOn() {
        return requestsLeft > 0;
    }

    long nextSeed() {
        return random.nextLong();
    }

    /**
     * Adds walks to a run.
     *
     * @return how many types of commands have succeeded in the last walk; empty if the test has a generator of its own,
     *     which ends the search
     */
    Optional<Integer> walk(SequenceRun run, SequenceGenerator steps, Scope scope) {
        List<ClientId> clients =
                scope.clients().stream().map(run.view().clients()::get).toList();
        Focus focus = new Focus(random, clients, graph.provenSources, new EntryChanges(test, run));
        Optional<Integer> depth = Optional.of(0);
        for (int left = scope.isOpening() ? 1 : random.pick(WALKS);
                left > 0 && depth.isPresent() && !run.hasFailed();
                left--) {
            depth = new Walk(steps, scope, graph, focus, random).walk();
        }
        requestsLeft = depth.isEmpty() ? 0 : requestsLeft - REQUESTS_PER_START - run.requestCount();
        return depth;
    }
}
