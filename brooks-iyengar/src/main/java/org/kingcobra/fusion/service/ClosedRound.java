package org.kingcobra.fusion.service;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.service.ChannelRules.Unit;

/**
 * The fusion result of a round that no longer accepts readings. It is also an event, whose subject is the channel's full
 * name. A service's listener hears only the rounds of its own channels.
 *
 * @param channel the channel's full name. A service's listener gets the short name, and a query the name that it used
 * @param round the number of periods since 1970, or the owner's number in a channel without a period
 * @param time the start of its period, or the agreed time of its closing in a channel without a period
 * @param epoch the epoch of the configuration under which it was fused, which also maps indexes to sensors
 * @param unit the channel's unit
 * @param result the outcome in whole units. {@link #value()} converts it
 * @param watch the state of the sensors after the round
 */
@API(status = API.Status.STABLE)
public record ClosedRound(
        String channel, long round, Instant time, long epoch, Unit unit, FusionResult result, Watch watch) {
    /**
     * The state of the sensors after a round. Each list has ascending indexes into {@link ChannelRules#sensors()}.
     *
     * @param drifting sensors whose offset has stood out among those of their peers for a while. The test needs seven
     *     readings in a round, so a smaller channel lists none
     * @param alarmed sensors that have repeatedly disagreed with the others. Their readings still count
     * @param silent sensors that had no reading within the limits in this round, although they are not excluded
     * @param excluded sensors that the owner has {@linkplain FusionRequests.ExcludeSensor excluded}
     * @param tauOrWidthIsWrong more than tau sensors are alarmed, or those that reported in this round did not agree. Then tau is too
     *     small, or the intervals are too narrow for these sensors. New rules or a new half-width clear all alarms
     * @param isDetectionOff too few sensors reported to compare them, so a false reading brought no alarm closer
     */
    @API(status = API.Status.STABLE)
    public record Watch(
            List<Integer> drifting,
            List<Integer> alarmed,
            List<Integer> silent,
            List<Integer> excluded,
            boolean tauOrWidthIsWrong,
            boolean isDetectionOff) {
        /**
         * Copies the lists.
         *
         * @param drifting the sensors with a lasting offset
         * @param alarmed the sensors with an active alarm
         * @param silent the sensors without a usable reading
         * @param excluded the sensors that the owner has excluded
         * @param tauOrWidthIsWrong whether more than tau sensors seem faulty
         * @param isDetectionOff whether too few sensors reported to compare them
         */
        public Watch {
            drifting = List.copyOf(drifting);
            alarmed = List.copyOf(alarmed);
            silent = List.copyOf(silent);
            excluded = List.copyOf(excluded);
        }
    }

    /**
     * Returns the estimate and the bounds in the physical unit, or empty if too few sensors reported or agreed.
     *
     * @return the value, if the outcome is {@link FusionResult.Outcome#FUSED}
     */
    public Optional<FusedValue> value() {
        return result instanceof Fused fused
                ? Optional.of(new FusedValue(
                        unit.decimal(fused.estimate().value()),
                        unit.decimal(fused.bounds().lo()),
                        unit.decimal(fused.bounds().hi())))
                : Optional.empty();
    }

    ClosedRound named(String name) {
        return new ClosedRound(name, round, time, epoch, unit, result, watch);
    }

    ClosedRound with(FusionResult other) {
        return new ClosedRound(channel, round, time, epoch, unit, other, watch);
    }

    /** A copy without the regions, which can be numerous. It is used for storage, and for answers with many rounds. */
    ClosedRound withoutRegions() {
        return result instanceof Fused fused
                ? with(new Fused(
                        fused.bounds(),
                        fused.estimate(),
                        List.of(),
                        fused.maxOverlap(),
                        fused.present(),
                        fused.accused(),
                        fused.tau()))
                : this;
    }
}
