package org.kingcobra.demo;

import java.util.List;

/**
 * An attacker's profit with a strategy, and with honest play in the same market.
 *
 * <p>The components are the fields of a strategy in {@code demo --json}.
 *
 * @param gainOverHonest the profit less the honest profit; it is positive if the strategy pays
 * @param gainMax the most that the rules of a trade allow as that gain. The profit is at most the sum of the bounds of
 *     its trades: the margin of a good reply, the price of an undisputed poor one, less the warranty of a disputed one,
 *     and the fees that its arbiters can earn
 * @param wronged how many honest keys the strategy got convicted or named
 */
public record StrategyResult(
        String name, String summary, long profit, long honestProfit, long gainOverHonest, long gainMax, int wronged) {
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
}
