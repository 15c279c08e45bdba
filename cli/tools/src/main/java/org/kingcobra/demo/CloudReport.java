package org.kingcobra.demo;

import java.util.List;
import java.util.SortedMap;

/**
 * The result of a run. Equal populations give equal reports.
 *
 * @param engine the engine that ordered it, or {@link Cloud#NO_ENGINE}
 * @param setting the replicas and members, as a sentence
 * @param rivalLosses how much each rival has lost by its disputes
 */
public record CloudReport(
        String engine,
        String setting,
        List<Chapter> story,
        Scorecard score,
        Cases cases,
        SortedMap<String, Long> rivalLosses,
        List<InvariantCheck> invariants) {
    /**
     * The disputes that the court has admitted.
     *
     * @param wrong those that ended against the truth
     * @param corruptVotes the votes of corrupt arbiters, all of them against the truth
     */
    public record Cases(int decided, int appealed, int wrong, int corruptArbiters, int corruptVotes) {}

    public boolean allHold() {
        return invariants.stream().noneMatch(InvariantCheck::isBroken);
    }
}
