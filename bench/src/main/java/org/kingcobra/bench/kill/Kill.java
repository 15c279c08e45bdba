package org.kingcobra.bench.kill;

/**
 * One crash and what came of it.
 *
 * @param number from 1
 * @param leader whether the replica that was killed led: of a fresh group the first one does
 * @param afterMillis how long the load had been running
 * @param gapMillis the longest time in which no operation was completed
 * @param wentOn whether operations that were asked for after the crash were completed
 * @param survivorsAgree whether the survivors ended with equal chains and state roots
 */
public record Kill(
        int number,
        int replica,
        boolean leader,
        long afterMillis,
        long gapMillis,
        boolean wentOn,
        boolean survivorsAgree,
        Findings findings) {
    public boolean isClean() {
        return wentOn && survivorsAgree && findings.areClean();
    }

    /**
     * What became of the tasks of one run.
     *
     * @param acknowledged tasks that the group said it has done
     * @param executed executions that a survivor remembers; more than acknowledged where the answer did not arrive in time
     * @param lost tasks acknowledged and not executed
     * @param duplicated tasks executed more than once
     */
    public record Findings(long acknowledged, long executed, long lost, long duplicated) {
        boolean areClean() {
            return lost == 0 && duplicated == 0;
        }

        /** The worse of two replicas' accounts. */
        Findings orWorse(Findings other) {
            return new Findings(
                    Math.max(acknowledged, other.acknowledged),
                    Math.max(executed, other.executed),
                    Math.max(lost, other.lost),
                    Math.max(duplicated, other.duplicated));
        }
    }
}
