package org.kingcobra.fusion.service;

import java.util.List;
import org.kingcobra.fusion.FusionResult;

/**
 * A round that was closed, and what it gave.
 *
 * @param epoch of the configuration that it was fused under, which also says who the sensors' indexes are
 */
public record ClosedRound(String channel, long round, long epoch, FusionResult result, Watch watch) {
    /**
     * What the owner of the channel should look at. None of it is an accusation.
     *
     * @param drifting sensors that have leaned to one side for a while, by index ({@link org.kingcobra.fusion.DriftCusum})
     * @param breakingContract sensors that the contract test has convicted and not acquitted since, by index
     *     ({@link org.kingcobra.fusion.ContractSprt})
     * @param tauOrWidthIsWrong more than tau sensors are breaking their contract, or those who reported did not agree lately. Then tau is too
     *     small or the intervals are too narrow for these sensors, and nobody is accused
     */
    public record Watch(List<Integer> drifting, List<Integer> breakingContract, boolean tauOrWidthIsWrong) {
        public Watch {
            drifting = List.copyOf(drifting);
            breakingContract = List.copyOf(breakingContract);
        }
    }

    /** For replies on many rounds and for keeping: the regions may be many. */
    ClosedRound withoutRegions() {
        return result instanceof FusionResult.Fused fused
                ? new ClosedRound(
                        channel,
                        round,
                        epoch,
                        new FusionResult.Fused(
                                fused.bounds(),
                                fused.estimate(),
                                List.of(),
                                fused.maxOverlap(),
                                fused.present(),
                                fused.accused(),
                                fused.tau()),
                        watch)
                : this;
    }
}
