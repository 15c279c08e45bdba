package org.kingcobra.demo;

import java.util.List;

/**
 * An attacker's profit with a strategy, and with honest play in the same market.
 *
 * @param wronged how many honest keys the strategy got convicted or named
 * @param profitMax the sum of the bounds of its trades: the margin of a good reply, the price of an undisputed poor one,
 *     less the warranty of a disputed one, and the fees that its arbiters can earn
 */
public record StrategyResult(String name, String summary, long profit, long honestProfit, long profitMax, int wronged) {
    /**
     * Plays each strategy against a ledger, a market and a court of its own, in the calling thread.
     *
     * @param disputedPermille the share of the poor goods that honest buyers dispute
     */
    public static List<StrategyResult> ofAll(long seed, int disputedPermille) {
        return AttackStrategy.ALL.stream()
                .map(strategy -> strategy.play(seed, disputedPermille))
                .toList();
    }

    /** It is positive if the strategy pays. */
    public long gainOverHonest() {
        return profit - honestProfit;
    }

    /** The most that the rules of a trade allow as {@link #gainOverHonest}. */
    public long gainMax() {
        return profitMax - honestProfit;
    }
}
