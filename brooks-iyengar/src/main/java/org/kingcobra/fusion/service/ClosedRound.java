package org.kingcobra.fusion.service;

import java.time.Instant;
import java.util.List;
import org.kingcobra.fusion.FusionResult;

/**
 * The fusion result of a round that no longer accepts readings.
 *
 * @param time the start of its period, or the agreed time of its closing in a channel without a period
 * @param epoch the epoch of the configuration under which it was fused, which also maps indexes to sensors
 */
public record ClosedRound(String channel, long round, Instant time, long epoch, FusionResult result, Watch watch) {
    /**
     * The state of the sensors after the round, for the owner of the channel.
     *
     * @param drifting sensors that have leaned to one side for a while, by index ({@link org.kingcobra.fusion.DriftCusum})
     * @param alarmed sensors that have repeatedly disagreed with the others, by ascending index. Their readings still count
     * @param silent sensors that had no reading within the limits in this round, by ascending index
     * @param tauOrWidthIsWrong more than tau sensors are alarmed, or those that reported in this round did not agree. Then tau is too
     *     small, or the intervals are too narrow for these sensors. New rules clear all alarms
     */
    public record Watch(
            List<Integer> drifting, List<Integer> alarmed, List<Integer> silent, boolean tauOrWidthIsWrong) {
        public Watch {
            drifting = List.copyOf(drifting);
            alarmed = List.copyOf(alarmed);
            silent = List.copyOf(silent);
        }
    }

    /** A copy without the regions, which can be numerous. It is used for storage, and for answers with many rounds. */
    ClosedRound withoutRegions() {
        return result instanceof FusionResult.Fused fused
                ? new ClosedRound(
                        channel,
                        round,
                        time,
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
