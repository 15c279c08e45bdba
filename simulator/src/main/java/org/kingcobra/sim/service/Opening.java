package org.kingcobra.sim.service;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.service.SequenceStep.Send;
import org.kingcobra.sim.workload.Workload;

/**
 * The first commands of a schedule, which lead deep into a workflow. A schedule has too few requests to search for them,
 * so a {@link WorkflowSearch} finds them in a sequence. Honest clients send them one at a time while the faults strike.
 */
final class Opening {
    private static final int EFFORT_DIVISOR = 2;

    /** Runs with simulated participants have more services, and cost several times as much. */
    private static final int PARTICIPANTS_EFFORT_DIVISOR = 5;

    private static final int LENGTH_MAX = 24;

    private final ArrayDeque<Send> unanswered;
    private final Map<Integer, ValuePart> answers = new TreeMap<>();
    private boolean isAwaited;

    Opening(List<Send> commands) {
        unanswered = new ArrayDeque<>(commands);
    }

    /** @param quota how many commands each of the honest clients may send */
    static Opening search(TestSpec test, int clients, List<Integer> honest, int quota, long seed) {
        Workload workload = test.workload();
        WorkflowSearch.Scope scope =
                new WorkflowSearch.Scope(honest, Optional.of(quota), Set.of(), /* isOpening= */ true);
        WorkflowSearch search = WorkflowSearch.ofOpening(
                test, seed, test.participants().isEmpty() ? EFFORT_DIVISOR : PARTICIPANTS_EFFORT_DIVISOR);
        List<Send> deepest = List.of();
        int depthMax = 0;
        int enough = test.text().commandsOf(test.mount()).size() - 1; // Most workflows have more than one ending.
        while (search.goesOn() && depthMax < enough) {
            SequenceRun run = new SequenceRun(test, new Sequences.Isolation(() -> workload, _ -> workload), clients);
            SequenceGenerator steps = new SequenceGenerator(test, run.begin(), search.nextSeed()).begin(Set.of());
            int depth = search.walk(steps, scope, Optional.empty()).orElse(0);
            if (depth > depthMax) {
                depthMax = depth;
                deepest = commandsOf(run);
            }
        }
        // The last steps are often left to the clients' own requests, which then race for them.
        int length = deepest.size() - RandomStream.named(seed, "opening length").below(2);
        return new Opening(deepest.subList(0, Math.clamp(length, 0, LENGTH_MAX)));
    }

    /** The commands that have taken effect, with references to the ids that they need. */
    private static List<Send> commandsOf(SequenceRun run) {
        return GeneratedIds.link(run, /* isShrunk= */ false).stream()
                .filter(Send.class::isInstance)
                .map(Send.class::cast)
                .filter(send -> run.resultOf(send).reply().effective())
                .toList();
    }

    boolean isOver() {
        return unanswered.isEmpty();
    }

    /** The next command, with the ids of this schedule; empty unless it is this client's turn. */
    Optional<Object> take(int client) {
        if (isAwaited || unanswered.element().client() != client) {
            return Optional.empty();
        }
        isAwaited = true;
        return Optional.of(unanswered
                .element()
                .resolve(reference -> Optional.ofNullable(answers.get(reference.step()))
                        .flatMap(answer -> answer.find(reference.path())))
                .request());
    }

    /** @param answer empty if the command was refused */
    void answered(Optional<ValuePart> answer) {
        int id = unanswered.remove().id();
        answer.ifPresent(value -> answers.put(id, value));
        isAwaited = false;
    }
}
