package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.fusion.service.FusionLimits.ROUND_MAX;
import static org.kingcobra.fusion.service.FusionLimits.SCALE_MAX;
import static org.kingcobra.fusion.service.FusionLimits.SENSORS_PER_CHANNEL_MAX;
import static org.kingcobra.fusion.service.FusionLimits.UNIT_LENGTH_MAX;

import com.google.common.base.CharMatcher;
import java.util.List;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;

/**
 * The owner's decisions about a channel. Each constructor throws an {@link IllegalArgumentException} that names the first
 * illegal value.
 *
 * @param sensors in the order in which results name them by index
 * @param tau how many of them may be faulty; has nothing to do with the number of faulty replicas
 * @param firstRound rounds below take no readings; a reconfiguration can skip rounds with it
 */
public record ChannelRules(
        Unit unit,
        List<Sensor> sensors,
        int tau,
        ReadingLimits limits,
        Estimator estimator,
        CloseRule closeRule,
        long firstRound) {
    /** One unit of a reading is 10^-scale of the named physical unit. */
    public record Unit(String name, int scale) {
        public Unit {
            checkArgument(
                    name.length() <= UNIT_LENGTH_MAX
                            && CharMatcher.javaIsoControl().matchesNoneOf(name),
                    "expected a unit of at most %s characters, without control characters",
                    UNIT_LENGTH_MAX);
            checkArgument(scale >= 0 && scale <= SCALE_MAX, "expected a scale from 0 to %s, got %s", SCALE_MAX, scale);
        }
    }

    public ChannelRules {
        sensors = List.copyOf(sensors);
        int count = sensors.size();
        checkArgument(
                count >= 1 && count <= SENSORS_PER_CHANNEL_MAX,
                "expected 1 to %s sensors, got %s",
                SENSORS_PER_CHANNEL_MAX,
                count);
        checkArgument(
                sensors.stream().map(Sensor::id).distinct().count() == count
                        && sensors.stream().map(Sensor::name).distinct().count() == count,
                "expected each sensor's key and name once");
        // With 2 * tau >= N the fused bounds would promise nothing (FUSION 4).
        checkArgument(
                FusionParameters.check(count, tau) == FusionParameters.Status.LEGAL,
                "expected a tau from 0 and below half of the %s sensors, got %s",
                count,
                tau);
        checkArgument(
                firstRound >= 0 && firstRound <= ROUND_MAX,
                "expected a first round from 0 to 2^62, got %s",
                firstRound);
    }

    public ChannelRules with(CloseRule rule) {
        return new ChannelRules(unit, sensors, tau, limits, estimator, rule, firstRound);
    }

    public ChannelRules with(Estimator other) {
        return new ChannelRules(unit, sensors, tau, limits, other, closeRule, firstRound);
    }

    public ChannelRules with(ReadingLimits other) {
        return new ChannelRules(unit, sensors, tau, other, estimator, closeRule, firstRound);
    }

    public ChannelRules from(long round) {
        return new ChannelRules(unit, sensors, tau, limits, estimator, closeRule, round);
    }

    /** How many rounds take readings at a time, counted from the lowest that is neither closed nor skipped. */
    public int openRoundsMax() {
        return FusionLimits.openRoundsMax(sensors.size());
    }

    public FusionParameters parameters() {
        return new FusionParameters(sensors.size(), tau);
    }
}
