package org.kingcobra.fusion.service;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;

/**
 * The health of a channel, without its list of sensors.
 *
 * @param channel its full name
 * @param configured when it got its present rules
 * @param lastFused the {@linkplain ClosedRound#time time} of the last round that gave a value, or that has one and
 *     waits for the grace of empty rounds
 * @param isDetectionOff whether too few sensors are included to compare them, or too few reported in each of the last
 *     {@value SensorRecord#SILENT_ROUNDS} rounds
 */
@API(status = API.Status.INTERNAL)
public record ChannelSummary(
        String channel,
        ClientId owner,
        CloseRule closeRule,
        int sensors,
        int tau,
        Instant configured,
        Optional<Instant> lastFused,
        Faults faults,
        boolean isDetectionOff) {
    /** A channel is stale if so many rounds in a row were due, and none has a value. */
    public static final int MISSED_ROUNDS = 3;

    /** How many sensors have each kind of fault. */
    public record Faults(int equivocating, int alarmed, int silent, int drifting) {
        static Faults of(List<SensorRecord> records) {
            return new Faults(
                    count(records, record -> record.counts().equivocations() > 0),
                    count(records, record -> record.contract().isAlarmed()),
                    count(records, SensorRecord::isSilent),
                    count(records, record -> record.drift().isDrifting()));
        }

        private static int count(List<SensorRecord> records, Predicate<SensorRecord> fault) {
            return (int) records.stream().filter(fault).count();
        }
    }

    /** The gravest finding about a channel's sensors, in descending gravity. */
    public enum Condition {
        ACCUSED,
        /** A sensor is silent, or detection is off. */
        DEGRADED,
        DRIFTING,
        HEALTHY
    }

    public Condition condition() {
        if (faults.equivocating + faults.alarmed > 0) {
            return Condition.ACCUSED;
        } else if (faults.silent > 0 || isDetectionOff) {
            return Condition.DEGRADED;
        }
        return faults.drifting > 0 ? Condition.DRIFTING : Condition.HEALTHY;
    }

    /** When the channel becomes stale, unless a round gives a value. A channel without a period never does. */
    public Optional<Instant> staleAt() {
        Instant last = lastFused.filter(configured::isBefore).orElse(configured);
        return closeRule.hasPeriod()
                ? Optional.of(closeRule.dueAt(closeRule.roundAt(last) + MISSED_ROUNDS))
                : Optional.empty();
    }

    /** The service that owns the channel, or empty if a client does. */
    public Optional<String> service() {
        return ChannelNames.serviceOf(channel);
    }
}
