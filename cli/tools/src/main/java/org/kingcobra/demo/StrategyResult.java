package org.kingcobra.demo;

import java.util.List;

/**
 * An attacker's profit with a strategy, and with honest play in the same market.
 *
 * @param wronged how many honest keys the strategy got convicted or named
 */
public record StrategyResult(String name, String summary, long profit, long honestProfit, int wronged) {
    /**
     * Plays each strategy against a ledger, a market and a court of its own, in the calling thread.
     *
     * @param disputedPermille the share of the poor goods that honest buyers dispute
     */
    public static List<StrategyResult> ofAll(long seed, int disputedPermille) {
        return Strategy.ALL.stream()
                .map(strategy -> strategy.play(seed, disputedPermille))
                .toList();
    }

    /** It is positive if the strategy pays. */
    public long gainOverHonest() {
        return profit - honestProfit;
    }
}
