package org.kingcobra.sim.protocol;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.kingcobra.sim.internal.byzantine.TwinScenario;
import org.kingcobra.sim.internal.byzantine.TwinScenario.Round;

/**
 * Enumerates all scenarios of a small scope. A scenario has the replica whose key is used twice, and for each round a
 * partition and a length: a few messages or a leader change. The twins take each replica id in turn, so they lead each
 * regency.
 */
public final class TwinScenarios {
    private final int replicas;
    private final int rounds;
    private final List<Long> lengthsMicros;
    private final List<List<Integer>> partitions;

    /**
     * @param sidesMax the most sides of a partition
     * @param lengthsMicros the possible lengths of a round
     */
    public TwinScenarios(int replicas, int rounds, int sidesMax, List<Long> lengthsMicros) {
        checkArgument(rounds >= 1 && sidesMax >= 1, "expected rounds and sides, got %s, %s", rounds, sidesMax);
        this.replicas = replicas;
        this.rounds = rounds;
        this.lengthsMicros = List.copyOf(lengthsMicros);
        this.partitions = partitions(replicas + 1, sidesMax);
    }

    public long count() {
        long count = replicas;
        for (int round = 0; round < rounds; round++) {
            count = Math.multiplyExact(count, (long) partitions.size() * lengthsMicros.size());
        }
        return count;
    }

    /** The scenario with this number, from 0. */
    public TwinScenario at(long number) {
        checkArgument(number >= 0 && number < count(), "expected less than %s, got %s", count(), number);
        long left = number / replicas;
        List<Round> chosen = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            List<Integer> sides = partitions.get((int) (left % partitions.size()));
            left /= partitions.size();
            chosen.add(new Round(sides, lengthsMicros.get((int) (left % lengthsMicros.size()))));
            left /= lengthsMicros.size();
        }
        return new TwinScenario(replicas, (int) (number % replicas), chosen);
    }

    /**
     * All partitions of the nodes, ignoring the names of the sides. Each node joins an earlier side or opens the next.
     */
    private static List<List<Integer>> partitions(int nodes, int sidesMax) {
        Map<List<Integer>, Integer> grown = new LinkedHashMap<>();
        grown.put(List.of(), 0);
        for (int node = 0; node < nodes; node++) {
            Map<List<Integer>, Integer> before = grown;
            grown = new LinkedHashMap<>();
            for (Map.Entry<List<Integer>, Integer> shorter : before.entrySet()) {
                int used = shorter.getValue();
                for (int side = 0; side < Math.min(used + 1, sidesMax); side++) {
                    List<Integer> longer = new ArrayList<>(shorter.getKey());
                    longer.add(side);
                    grown.put(List.copyOf(longer), Math.max(used, side + 1));
                }
            }
        }
        return List.copyOf(grown.keySet());
    }
}
