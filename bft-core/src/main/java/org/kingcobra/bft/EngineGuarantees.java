package org.kingcobra.bft;

import java.util.List;

/**
 * The guarantees of an ordering engine. A contract test demonstrates each promise that an engine does not make.
 *
 * @param engine the engine's name, such as {@code smart}
 * @param crashes how many replicas may stop permanently after all have connected once
 * @param promises the guarantees beyond a correct order among correct replicas
 * @param durability the crashes that this group's state survives
 */
public record EngineGuarantees(String engine, int crashes, List<Promise> promises, Durability durability) {
    /** One thing an engine may promise. */
    public enum Promise {
        /** No two correct replicas execute different batches at one sequence, although f replicas are Byzantine. */
        AGREEMENT_UNDER_BYZANTINE_REPLICAS,
        /** A command that its client did not sign is executed nowhere. */
        FORGED_COMMANDS_NEVER_EXECUTE,
        /** The group keeps ordering although f replicas are Byzantine. */
        LIVENESS_UNDER_BYZANTINE_REPLICAS,
        /** n-f replicas can start and order before the others have started. */
        STARTS_WITH_A_QUORUM,
        /** A replica that crashed can come back and catch up. */
        CRASHED_REPLICA_REJOINS,
        /** A group in a folder can stop as a whole and resume from its disks. */
        RESTARTS_FROM_DISK
    }

    public EngineGuarantees {
        promises = List.copyOf(promises);
    }

    /** Whether the engine makes this promise. */
    public boolean promises(Promise promise) {
        return promises.contains(promise);
    }
}
