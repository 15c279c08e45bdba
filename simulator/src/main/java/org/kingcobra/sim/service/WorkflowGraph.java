package org.kingcobra.sim.service;

import com.google.common.collect.Multiset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.kingcobra.sim.service.ValuePart.Label;

/**
 * What the runs of one {@link WorkflowSearch} have learned about a service: its stages, and which move leads from one to
 * another. A move is a command, a jump of time, or a turn of simulated participants.
 *
 * <p>A move is worth the more, the less it has been tried, or the less the stages behind it have been explored. So walks
 * pass quickly through the first stages, and spend as many requests on the last stage as on any other.
 */
final class WorkflowGraph {
    static final class Stage {
        private final Map<String, Edge> edges = new LinkedHashMap<>();
        private double value;

        Edge edge(String move) {
            return edges.computeIfAbsent(move, _ -> new Edge());
        }

        double value() {
            return value;
        }
    }

    /** One move from one stage. */
    static final class Edge {
        /** @param choices the enums, sealed cases and booleans of the command, such as whether it approves or rejects */
        private record Result(List<Object> choices, Stage stage) {}

        /** How often each has occurred. */
        private final Map<Result, Integer> results = new LinkedHashMap<>();

        private int tries;
        private int successes;

        void count() {
            tries++;
        }

        void ledTo(Stage stage, List<Object> choices) {
            successes++;
            results.merge(new Result(choices, stage), 1, Integer::sum);
        }

        boolean hasSucceeded() {
            return successes > 0;
        }

        /** How likely the move changes the workflow. It is 1 before the first try. */
        double chance() {
            return Math.min(1, (1.0 + successes) / (1 + tries));
        }

        /** How many different results the move has had, but at least 1 and at most a few. */
        int outcomeCount() {
            return Math.clamp(results.size(), 1, OUTCOMES_MAX);
        }

        double worth() {
            return Math.max(curiosity(), prospect());
        }

        private double curiosity() {
            return 1.0 / (1 + tries);
        }

        private double prospect() {
            double best = 0;
            for (Map.Entry<Result, Integer> result : results.entrySet()) {
                best = Math.max(best, prospectOf(result));
            }
            return best;
        }

        /** A result that most tries have missed may need a state that the stage does not show. */
        private double prospectOf(Map.Entry<Result, Integer> result) {
            double chance = Math.min(1, TRIES_PER_RESULT * result.getValue() / Math.max(1, tries));
            return DISCOUNT * chance * result.getKey().stage().value;
        }

        /** Whether these choices are known to lead to less than others. */
        boolean hasBetterThan(List<Object> choices) {
            return results.entrySet().stream()
                            .filter(result -> result.getKey().choices().equals(choices))
                            .mapToDouble(this::prospectOf)
                            .max()
                            .orElse(1)
                    < prospect();
        }
    }

    private static final double DISCOUNT = 0.97;
    private static final double TRIES_PER_RESULT = 5;
    private static final int OUTCOMES_MAX = 4;

    /** Stages mostly follow in the order of their discovery, so a few passes from the last to the first suffice. */
    private static final int PASSES = 3;

    /** By field, where its value came from when its request last succeeded. */
    final Map<Label, Label> provenSources = new LinkedHashMap<>();

    private final Map<Object, Stage> stagesByKey = new LinkedHashMap<>();
    private final List<Stage> stages = new ArrayList<>();
    private final Set<String> knownStatuses = new LinkedHashSet<>();
    /** The statuses that some clients have got for a request with which another client came further. */
    private final Set<String> personalStatuses = new LinkedHashSet<>();

    Stage stage(Object key) {
        return stagesByKey.computeIfAbsent(key, _ -> {
            stages.add(new Stage());
            return stages.getLast();
        });
    }

    int stageCount() {
        return stages.size();
    }

    /** Gives each stage the value of the least explored one that it leads to, without passing those that a walk has had. */
    void evaluate(int moveCount, Set<Stage> visited) {
        stages.forEach(stage -> stage.value = 0);
        for (int pass = 0; pass < PASSES; pass++) {
            for (Stage stage : stages.reversed()) {
                double curiosity = moveCount - stage.edges.size();
                double prospect = 0;
                for (Edge edge : stage.edges.values()) {
                    curiosity += edge.curiosity();
                    prospect = Math.max(prospect, edge.prospect());
                }
                stage.value = visited.contains(stage) ? 0 : Math.max(curiosity / moveCount, prospect);
            }
        }
    }

    /** Notes the refusals that different clients have got for one request. */
    void noteStatuses(Multiset<String> statuses, boolean hasSucceeded) {
        knownStatuses.addAll(statuses);
        for (String status : statuses.elementSet()) {
            int count = statuses.count(status);
            if (hasSucceeded || (2 * count > statuses.size() && count < statuses.size())) {
                personalStatuses.add(status);
            }
        }
    }

    /** Whether no client has ever done better than one that got this refusal. */
    boolean isFinal(String status) {
        return knownStatuses.contains(status) && !personalStatuses.contains(status);
    }
}
