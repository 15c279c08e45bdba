package org.kingcobra.bft;

import java.util.ArrayList;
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
        AGREEMENT_UNDER_BYZANTINE_REPLICAS(
                "no two correct replicas execute different batches although f replicas are Byzantine"),
        /** A command that its client did not sign is executed nowhere. */
        FORGED_COMMANDS_NEVER_EXECUTE("a command that its client did not sign is executed nowhere"),
        /** The group keeps ordering although f replicas are Byzantine. */
        LIVENESS_UNDER_BYZANTINE_REPLICAS("the group continues although f replicas are Byzantine"),
        /** n-f replicas can start and order before the others have started. */
        STARTS_WITH_A_QUORUM("n-f replicas can start alone"),
        /** A replica that crashed can come back and catch up. */
        CRASHED_REPLICA_REJOINS("a replica that crashed can come back"),
        /** A group in a folder can stop as a whole and resume from its disks. */
        RESTARTS_FROM_DISK("a group in a folder can resume from its disks");

        private final String sentence;

        Promise(String sentence) {
            this.sentence = sentence;
        }

        /** The promise in words, for people. */
        public String sentence() {
            return sentence;
        }
    }

    public EngineGuarantees {
        promises = List.copyOf(promises);
    }

    /** Whether the engine makes this promise. */
    public boolean promises(Promise promise) {
        return promises.contains(promise);
    }

    /** One line for each promise, kept or declined, and one that says where the state lives. */
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        lines.add("tolerates " + crashes + " crashed");
        for (Promise promise : Promise.values()) {
            lines.add((promises(promise) ? "promised: " : "not promised: ") + promise.sentence());
        }
        lines.add(
                switch (durability) {
                    case MEMORY -> "state: in memory; it ends when the group ends";
                    case ASYNC ->
                        "state: in a folder; it survives closing the group, but not a crash of more than f replicas";
                    case DURABLE -> "state: in a folder; acknowledged commands survive a crash of all replicas";
                });
        return lines;
    }
}
