package org.kingcobra.sim.workload;

import java.util.List;
import org.kingcobra.bft.Mount;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.Model;
import org.kingcobra.sim.check.Model.Order;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.random.RandomStream;

/** A workload in one run. */
public interface Session {
    /** The services; every incarnation of every replica makes its own from these. */
    List<Mount> mounts();

    /** The release before {@link #mounts}, for a workload that {@link Workload#isUpgraded is upgraded}. */
    default List<Mount> earlierMounts() {
        return mounts();
    }

    /**
     * Who asks, honestly.
     *
     * @param random the client's own
     */
    Actor actor(int client, RandomStream random);

    /** What a clock of this run shows, given the virtual time that has passed. */
    default long epochMicros(long passedMicros) {
        return passedMicros;
    }

    /** A new model, in the state in which the services begin. */
    Model model();

    /** What must hold beyond what holds of every service; violations go to the findings; the order is that of the run. */
    default List<Check> invariants(Violations findings, Order order) {
        return List.of();
    }
}
