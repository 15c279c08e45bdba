package org.kingcobra.sim.internal.byzantine;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.sim.random.RandomStream;

/**
 * A few rounds of partitions for two replicas with one key (Twins, OPODIS 2021). Correct code then produces
 * equivocation, double votes and amnesia.
 *
 * @param replicaId the replica whose key is used twice
 * @param rounds the partitions in order; after the last one all nodes reach each other
 */
public record TwinScenario(int replicas, int replicaId, List<Round> rounds) {
    /**
     * One partition and its duration.
     *
     * @param sides the side of each node: the replicas by id, then the second twin
     */
    public record Round(List<Integer> sides, long micros) {
        public Round {
            sides = ImmutableList.copyOf(sides);
        }

        public boolean areTogether(int node, int other) {
            return sides.get(node).equals(sides.get(other));
        }
    }

    public TwinScenario {
        rounds = ImmutableList.copyOf(rounds);
    }

    /** A few rounds, chosen at random. */
    public static TwinScenario random(int replicas, int replicaId, long roundMicros, RandomStream random) {
        List<Round> rounds = new ArrayList<>();
        int count = 2 + random.below(6);
        for (int round = 0; round < count; round++) {
            List<Integer> sides = new ArrayList<>();
            for (int node = 0; node <= replicas; node++) {
                sides.add(random.below(2));
            }
            rounds.add(new Round(sides, 1 + random.exponential(roundMicros)));
        }
        return new TwinScenario(replicas, replicaId, rounds);
    }

    /** The node of the second twin. */
    public int twin() {
        return replicas;
    }
}
