package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.fusion.service.FusionLimits.ROUND_MAX;
import static org.kingcobra.fusion.service.FusionLimits.SCALE_MAX;
import static org.kingcobra.fusion.service.FusionLimits.SENSORS_PER_CHANNEL_MAX;
import static org.kingcobra.fusion.service.FusionLimits.UNIT_LENGTH_MAX;

import com.google.common.base.CharMatcher;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.Interval;

/**
 * The owner's decisions about a channel. Each constructor throws an {@link IllegalArgumentException} that names the
 * first illegal value.
 *
 * @param sensors results refer to a sensor by its index in this list
 * @param tau how many sensors may be faulty, which is unrelated to the number of faulty replicas
 * @param firstRound earlier rounds take no readings, so a reconfiguration can skip rounds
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
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the name is too long or has control characters, or the scale is not from
         *     0 to 18
         */
        public Unit {
            checkArgument(
                    name.length() <= UNIT_LENGTH_MAX
                            && CharMatcher.javaIsoControl().matchesNoneOf(name),
                    "expected a unit of at most %s characters, without control characters",
                    UNIT_LENGTH_MAX);
            checkArgument(scale >= 0 && scale <= SCALE_MAX, "expected a scale from 0 to %s, got %s", SCALE_MAX, scale);
        }
    }

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if there are no sensors or too many, a key or name is repeated, tau is not below
     *     half of the sensors, or the first round is out of range
     */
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
        // With 2 * tau >= N the fused bounds would promise nothing (docs/explanation/fusion.md, section 4).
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

    /** The same rules with another rule for closing rounds. */
    public ChannelRules with(CloseRule rule) {
        return new ChannelRules(unit, sensors, tau, limits, estimator, rule, firstRound);
    }

    /** The same rules with another estimator. */
    public ChannelRules with(Estimator other) {
        return new ChannelRules(unit, sensors, tau, limits, other, closeRule, firstRound);
    }

    /** The same rules with other limits on readings. */
    public ChannelRules with(ReadingLimits other) {
        return new ChannelRules(unit, sensors, tau, other, estimator, closeRule, firstRound);
    }

    /** The same rules with another first round. */
    public ChannelRules from(long round) {
        return new ChannelRules(unit, sensors, tau, limits, estimator, closeRule, round);
    }

    /** How many rounds take readings at a time, counted from the lowest that is neither closed nor skipped. */
    public int openRoundsMax() {
        return FusionLimits.openRoundsMax(sensors.size());
    }

    /** The number of sensors and tau, for {@link org.kingcobra.fusion.BrooksIyengar}. */
    public FusionParameters parameters() {
        return new FusionParameters(sensors.size(), tau);
    }

    /**
     * The conditions that close a round automatically. The channel's owner can always close it.
     *
     * @param whenComplete whether it closes as soon as every sensor has reported
     * @param deadlineMicros agreed time after the report of the (tau + 1)-th sensor, so faulty sensors alone cannot
     *     start it; at most 7 days, or 0 for no deadline. Earlier open rounds close with it
     */
    public record CloseRule(boolean whenComplete, long deadlineMicros) {
        /** Only the owner closes rounds. */
        public static final CloseRule BY_OWNER = new CloseRule(false, 0);

        /** A round closes when every sensor has reported, without a deadline. */
        public static final CloseRule WHEN_COMPLETE = new CloseRule(true, 0);

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException unless the deadline is from 0 to 7 days
         */
        public CloseRule {
            checkArgument(
                    deadlineMicros >= 0 && deadlineMicros <= FusionLimits.DEADLINE_MICROS_MAX,
                    "expected a deadline from 0 to 7 days, got %s us",
                    deadlineMicros);
        }

        /** A round closes when every sensor has reported, or at the deadline. */
        public static CloseRule completeOrAfter(long deadlineMicros) {
            return new CloseRule(true, deadlineMicros);
        }

        boolean hasDeadline() {
            return deadlineMicros > 0;
        }
    }

    /**
     * The limits on a sensor's intervals, in whole units of the channel. The maximum width excludes free riders, whose
     * intervals are too wide ever to be wrong (docs/explanation/fusion.md, section 11.2).
     */
    public record ReadingLimits(long validMin, long validMax, long minWidth, long maxWidth) {
        /** How a reading breaks the limits, in the order in which it is tested. */
        public enum Violation {
            LOWER_END_ABOVE_UPPER_END,
            OUT_OF_RANGE,
            TOO_WIDE,
            TOO_NARROW
        }

        /** Accepts every legal {@link Interval}. */
        public static final ReadingLimits ANY =
                new ReadingLimits(-Interval.LIMIT, Interval.LIMIT, 0, 2 * Interval.LIMIT);

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the limits exceed {@link Interval#LIMIT}, or no reading can keep them
         */
        public ReadingLimits {
            checkArgument(
                    validMin >= -Interval.LIMIT
                            && validMax <= Interval.LIMIT
                            && validMin <= validMax
                            && minWidth >= 0
                            && minWidth <= maxWidth
                            && minWidth <= validMax - validMin,
                    "expected limits that some reading can keep, got values from %s to %s and widths from %s to %s",
                    validMin,
                    validMax,
                    minWidth,
                    maxWidth);
        }

        /** The first limit that a reading breaks, or empty if it keeps all. */
        public Optional<Violation> violation(long lo, long hi) {
            if (lo > hi) {
                return Optional.of(Violation.LOWER_END_ABOVE_UPPER_END);
            }
            if (lo < validMin || hi > validMax) {
                return Optional.of(Violation.OUT_OF_RANGE);
            }
            long width = hi - lo;
            if (width > maxWidth) {
                return Optional.of(Violation.TOO_WIDE);
            }
            return width < minWidth ? Optional.of(Violation.TOO_NARROW) : Optional.empty();
        }
    }

    /**
     * A sensor of a channel.
     *
     * @param id the key that signs its readings
     * @param name a label for people, of 1 to 64 characters from {@code A-Z a-z 0-9 _. : -}
     */
    public record Sensor(ClientId id, String name) {
        public Sensor {
            LegalNames.check(name);
        }
    }
}
