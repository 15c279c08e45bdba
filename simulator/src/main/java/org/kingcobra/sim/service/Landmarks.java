package org.kingcobra.sim.service;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.service.Traits.Trait;
import org.kingcobra.sim.service.WorkflowGraph.Stage;

/**
 * The states that one {@link WorkflowSearch} can return to. A <i>landmark</i> is a {@link Trait} within a stage, such as "a
 * shipment is delivered, and its count of warm rounds has changed three times". Each keeps a short trail of steps that leads to
 * it. So the search needs luck for a rare step only once, and then explores from there (Ecoffet et al., "First return, then
 * explore", Nature 2021).
 */
final class Landmarks {
    /** The steps after which a walk has looked at the state. The last step of a command's leg is that command. */
    record Leg(String move, List<SequenceStep> steps) {}

    /** @param cost the number of requests and jumps of time */
    record Trail(int clients, List<Leg> legs, int cost) {}

    static final class Landmark {
        private final Stage stage;
        private final int priority;
        private final Multiset<String> tries = LinkedHashMultiset.create();
        private @Nullable Trail trail;
        private int costMin = Integer.MAX_VALUE;
        private int returns;

        private Landmark(Stage stage, Trait trait) {
            this.stage = stage;
            priority = trait.fact().equals(Traits.CONDITION) ? CONDITION_PRIORITY : 1;
        }

        boolean isConditionWithoutTry(String move) {
            return priority == CONDITION_PRIORITY && !tries.contains(move);
        }

        void count(String move) {
            tries.add(move);
        }

        /** It falls from 1 with each try. A move that has several outcomes needs more tries. */
        double novelty(String move) {
            double outcomes = stage.edge(move).outcomeCount();
            return outcomes / (outcomes + tries.count(move));
        }

        private double weight(List<String> moves) {
            double promise = 0;
            for (String move : moves) {
                promise += stage.edge(move).chance() * novelty(move);
            }
            return priority * promise * promise / (1 + returns);
        }
    }

    private record Place(Stage stage, Trait trait) {}

    /** A state has dozens of traits, but the test has chosen its few conditions as important. */
    private static final int CONDITION_PRIORITY = 50;

    private static final int RESOLUTION = 1 << 30;

    private final Map<Place, Landmark> all = new LinkedHashMap<>();
    private final RandomStream random;

    Landmarks(RandomStream random) {
        this.random = random;
    }

    int size() {
        return all.size();
    }

    /** The landmarks of a state. */
    List<Landmark> of(Stage stage, Set<Trait> traits) {
        return traits.stream()
                .map(trait -> all.computeIfAbsent(new Place(stage, trait), _ -> new Landmark(stage, trait)))
                .toList();
    }

    /**
     * Offers a trail to the landmarks at its end. They prefer short trails. But they also exchange a trail for one that is
     * almost as short, or all later runs would have the amounts and roles of the first.
     *
     * @param isRetraced whether it is only the beginning of a stored trail
     */
    void offer(List<Landmark> reached, Trail trail, boolean isRetraced) {
        boolean mayReplace = !isRetraced && random.below(2) == 0;
        for (Landmark landmark : reached) {
            if (trail.cost() < landmark.costMin || (mayReplace && 2 * trail.cost() <= 3 * landmark.costMin + 2)) {
                landmark.trail = trail;
                landmark.costMin = Math.min(landmark.costMin, trail.cost());
            }
        }
    }

    /** Two times in three, the trail to the newest landmark of a condition at which some move is still untried. */
    Optional<Trail> chooseCondition(List<String> moves) {
        Optional<Landmark> newest = all.values().stream()
                .filter(landmark -> landmark.trail != null && landmark.returns < 2 * moves.size())
                .filter(landmark -> moves.stream().anyMatch(landmark::isConditionWithoutTry))
                .reduce((_, later) -> later)
                .filter(_ -> random.below(3) > 0);
        newest.ifPresent(landmark -> landmark.returns++);
        return newest.map(landmark -> landmark.trail);
    }

    /** The trail to a landmark. Most likely, moves that may succeed there have seldom been tried there. */
    Optional<Trail> choose(List<String> moves) {
        List<Landmark> reachable =
                all.values().stream().filter(landmark -> landmark.trail != null).toList();
        double[] weights = reachable.stream()
                .mapToDouble(landmark -> landmark.weight(moves))
                .toArray();
        double drawn = Arrays.stream(weights).sum() * random.below(RESOLUTION) / RESOLUTION;
        for (int i = 0; i < weights.length; i++) {
            drawn -= weights[i];
            if (drawn < 0) {
                reachable.get(i).returns++;
                return Optional.ofNullable(reachable.get(i).trail);
            }
        }
        return Optional.empty();
    }
}
