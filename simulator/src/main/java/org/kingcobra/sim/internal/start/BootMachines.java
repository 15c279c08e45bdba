package org.kingcobra.sim.internal.start;

import java.util.Optional;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.node.replica.Startup;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.sim.report.Mark;

/** The machines on which {@link SimBoots} starts replicas: those of a simulated group, or those of a workload. */
public interface BootMachines {
    /** The number of machines, with standbys. */
    int machines();

    Startup.Settings settings(int replicaId);

    Configuration configuration();

    boolean isByzantine(int replicaId);

    /** Whether the faults so far are too few to excuse a second history, or two first incarnations of one replica. */
    boolean isWithinBudget();

    /** The time on one machine's clock. */
    long nowMicros(int replicaId);

    void after(long delayMicros, Runnable action);

    /** Runs a step of a process, as soon as it is not paused. An exception is a bug in the library. */
    void run(int replicaId, Runnable step);

    boolean reaches(int from, int to);

    /** Whether the disk takes the write that is due now. */
    boolean takesWrite(int replicaId);

    /** Whether f+1 of these peers have executed a batch. */
    boolean hasGroupRun(Iterable<Integer> peers);

    void setFirstBoot(int replicaId, boolean isFirst);

    /** Starts the replica from its disk, and returns whether it runs. */
    boolean start(int replicaId);

    void beginOrdering(int replicaId);

    Optional<Certificate> newestSignedBy(int replicaId, int peer);

    boolean hasForgotten(int replicaId, Certificate vote);

    /** Starts the replica again as a new incarnation, and returns whether it runs. */
    boolean quarantineFiles(int replicaId, Certificate vote);

    /** The process has ended by itself, and its replica ends with it. */
    void ended(int replicaId);

    void violate(int replicaId, String what);

    void reach(Mark mark);
}
