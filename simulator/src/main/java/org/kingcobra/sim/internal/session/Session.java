package org.kingcobra.sim.internal.session;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.Mount;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.Model.Order;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.random.RandomStream;

/** A workload in one run. */
public interface Session {
    /** The services. Every incarnation of every replica creates its own instances from these. */
    List<Mount> mounts();

    /** The release before {@link #mounts}, for a workload that is upgraded during the run. */
    default List<Mount> earlierMounts() {
        return mounts();
    }

    /** The standard services of one release of KingCobra, for a workload that switches releases. */
    default List<Mount> mountsIn(int release) {
        return mounts();
    }

    /**
     * Creates the program of an honest client.
     *
     * @param client its number, from 0
     * @param random the client's own stream
     */
    Actor actor(int client, RandomStream random);

    /** The time on a replica's clock after this much virtual time. */
    default long epochMicros(long passedMicros) {
        return passedMicros;
    }

    /**
     * The period that the replicas state in their clock readings, on the scale of {@link #epochMicros}. With 0 their clocks
     * are manual: every delay is exact, and no step is an outage.
     */
    default long clockPeriodMicros() {
        return 0;
    }

    /** The model of this run, in the state in which the services begin. */
    Model model();

    /** Whether a service may have deleted the contents of an event that it retains by reference. A listener then skips that event. */
    default boolean mayBeDeleted(String topic, ByteString event) {
        return false;
    }

    /** Releases what the session holds, at the end of its run. */
    default void close() {}

    /**
     * The workload's own invariants, beside those of every run.
     *
     * @param findings collects their violations
     * @param order the order in which the run executes operations
     */
    default List<Check> invariants(Violations findings, Order order) {
        return List.of();
    }
}
