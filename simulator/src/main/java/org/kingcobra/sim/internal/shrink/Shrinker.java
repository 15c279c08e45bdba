package org.kingcobra.sim.internal.shrink;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.internal.plan.FaultSimplifier;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Scenario;

/**
 * Shrinks a failing scenario for as long as it still fails. It removes faults first (ddmin; Zeller and Hildebrandt,
 * "Simplifying and isolating failure-inducing input", TSE 2002). Then it removes replicas, clients and operations, and
 * makes the faults milder and shorter. It repeats this until nothing helps or its runs are used up.
 */
public final class Shrinker {
    private final Predicate<Scenario> stillFails;
    private final TreeMap<String, Boolean> tried = new TreeMap<>();
    private Scenario smallest;
    private int runsLeft;

    private Shrinker(Scenario failing, Predicate<Scenario> stillFails, int runs) {
        this.smallest = failing;
        this.stillFails = stillFails;
        this.runsLeft = runs;
    }

    /**
     * The smallest failing scenario that was found, which may be the given one.
     *
     * @param stillFails a pure test of whether a scenario fails in the same way
     * @param runs the most calls of that test
     */
    public static Scenario shrink(Scenario failing, Predicate<Scenario> stillFails, int runs) {
        Shrinker shrinker = new Shrinker(failing, stillFails, runs);
        boolean better = true;
        while (better && shrinker.runsLeft > 0) {
            Scenario before = shrinker.smallest;
            shrinker.dropFaults();
            shrinker.shrinkReplicas();
            shrinker.shrinkLoad();
            shrinker.soften();
            better = !before.equals(shrinker.smallest);
        }
        return shrinker.smallest;
    }

    /** Adopts the candidate if it still fails. */
    private boolean accepts(Scenario candidate) {
        if (candidate.equals(smallest)) {
            return false;
        }
        Boolean known = tried.get(candidate.toString());
        if (known == null) {
            if (runsLeft == 0) {
                return false;
            }
            runsLeft--;
            known = stillFails.test(candidate);
            tried.put(candidate.toString(), known);
        }
        if (known) {
            smallest = candidate;
        }
        return known;
    }

    private List<Fault> faults() {
        return smallest.plan().faults();
    }

    private boolean acceptsFaults(List<Fault> faults) {
        return accepts(smallest.with(new FaultPlan(faults)));
    }

    /** Leaves out ever smaller pieces, as long as one can be left out. */
    private void dropFaults() {
        if (acceptsFaults(List.of())) {
            return;
        }
        for (int pieces = 2; pieces <= 2 * faults().size(); pieces *= 2) {
            int length = Math.max(1, faults().size() / pieces);
            boolean dropped = true;
            while (dropped) {
                dropped = dropPieces(length);
            }
        }
    }

    private boolean dropPieces(int length) {
        boolean dropped = false;
        int at = faults().size() - length;
        while (at >= 0) {
            List<Fault> fewer = new ArrayList<>(faults());
            fewer.subList(at, at + length).clear();
            dropped |= acceptsFaults(fewer);
            at = Math.min(at - length, faults().size() - length);
        }
        return dropped;
    }

    private void shrinkReplicas() {
        for (int f = 1; f < smallest.firstSize().f(); f++) {
            if (accepts(smallest.withReplicas(GroupSize.tolerating(f).n()
                    + smallest.replicas()
                    - smallest.firstSize().n()))) {
                return;
            }
        }
    }

    private void shrinkLoad() {
        ClientLoad load = smallest.load();
        List<ClientLoad> smaller = new ArrayList<>();
        smaller.add(load.withInstances(1));
        for (int clients = 1; clients < load.clients(); clients++) {
            smaller.add(load.withClients(clients));
        }
        for (int operations = 1; operations < load.operationsPerClient(); operations *= 2) {
            smaller.add(load.withOperations(operations));
        }
        for (ClientLoad candidate : smaller) {
            if (accepts(smallest.with(candidate))) {
                shrinkLoad();
                return;
            }
        }
    }

    private void soften() {
        for (int i = 0; i < faults().size(); i++) {
            boolean softer = true;
            while (softer) {
                softer = soften(i);
            }
        }
    }

    private boolean soften(int index) {
        for (Fault milder : FaultSimplifier.simpler(faults().get(index))) {
            List<Fault> faults = new ArrayList<>(faults());
            faults.set(index, milder);
            if (acceptsFaults(faults)) {
                return true;
            }
        }
        return false;
    }
}
