package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * The commands, queries and answers of {@link FusionService}. A constructor
 * throws an {@link IllegalArgumentException} for an argument beyond its limit.
 */
public final class FusionRequests {
    /** The most readings of one submission, and rounds of one request. */
    public static final int ROUNDS_PER_COMMAND_MAX = FusionLimits.OPEN_ROUNDS_MAX;

    /** The most values of one submission. */
    public static final int VALUES_PER_COMMAND_MAX = 1_024;

    private FusionRequests() {}

    /** Creates a channel that the client owns. */
    public record CreateChannel(String channel, ChannelRules rules) implements Command<FusionConfig> {
        public CreateChannel {
            LegalNames.check(channel);
        }
    }

    /** Starts the next epoch of a channel of the client. Open rounds lose their readings. */
    public record ReconfigureChannel(String channel, ChannelRules rules) implements Command<FusionConfig> {}

    /** Deletes a channel of the client, with its rounds and records. */
    public record DeleteChannel(String channel) implements Command<Done> {}

    /**
     * Submits readings of the client as a sensor. The first reading for a round stands. Another one is refused, but is
     * not held against the sensor, so a restarted program may measure a round again. After
     * {@link FusionStatus#SIGNED_UNDER_OTHER_RULES}, ask {@link GetChannel} for the new rules.
     *
     * <p>The answer has one status for each reading, so check them. If no reading has any effect, the command is
     * refused with the gravest status.
     *
     * @param rules the {@link FusionConfig#digest()} under which the sensor has measured
     */
    public record SubmitReadings(String channel, Digest rules, List<Reading> readings)
            implements Command<List<FusionStatus>> {
        public SubmitReadings {
            checkCount(readings, "readings");
        }

        /** Submits readings under this configuration. */
        public SubmitReadings(FusionConfig config, List<Reading> readings) {
            this(config.channel(), config.digest(), readings);
        }
    }

    /**
     * Submits values that the client signs for, or that their sensors have signed. The answer has one status for each value,
     * even if none counts. A repetition has no effect if the values have times.
     */
    public record SubmitValues(String channel, List<SensorValue> values) implements Command<List<FusionStatus>> {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException unless they are 1 to {@link #VALUES_PER_COMMAND_MAX}
         */
        public SubmitValues {
            checkArgument(
                    !values.isEmpty() && values.size() <= VALUES_PER_COMMAND_MAX,
                    "expected 1 to %s values, got %s",
                    VALUES_PER_COMMAND_MAX,
                    values.size());
        }
    }

    /** Accuses a sensor if it signed this reading to the client, while another one counts in the group. */
    public record ShowReading(SignedReading told) implements Command<Done> {}

    /** Closes rounds of a channel of the client that has no period, and answers with their results without regions. */
    public record CloseRounds(String channel, List<Long> rounds) implements Command<List<RoundAnswer>> {
        public CloseRounds {
            checkCount(rounds, "rounds");
        }
    }

    /** Reads the current configuration of a channel. */
    public record GetChannel(String channel) implements Query<FusionConfig> {}

    /** Reads one result with its regions. A refusal says whether the round is open or forgotten. */
    public record GetRound(String channel, long round) implements Query<ClosedRound> {}

    /** Reads results without their regions. Each round is named once, so the kept results bound the answer. */
    public record GetRounds(String channel, List<Long> rounds) implements Query<List<RoundAnswer>> {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException unless there are 1 to {@link #ROUNDS_PER_COMMAND_MAX} distinct rounds
         */
        public GetRounds {
            checkCount(rounds, "rounds");
            checkArgument(rounds.stream().distinct().count() == rounds.size(), "expected each round once");
        }
    }

    /** Reads the newest kept results, or those before a round. They come newest first, and without their regions. */
    public record GetLatest(String channel, int count, Optional<Long> before) implements Query<List<ClosedRound>> {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException unless the count is from 1 to {@link #ROUNDS_PER_COMMAND_MAX}
         */
        public GetLatest {
            checkArgument(
                    count >= 1 && count <= ROUNDS_PER_COMMAND_MAX,
                    "expected a count from 1 to %s, got %s",
                    ROUNDS_PER_COMMAND_MAX,
                    count);
        }
    }

    /** Reads the health of all channels, in the order of their names. */
    public record GetSummaries() implements Query<List<ChannelSummary>> {}

    /**
     * Reads the reading of a sensor that counts in a round, under the rules with this digest. That answer never changes. While
     * the round is open, only the sensor itself gets it.
     */
    public record GetReading(String channel, Digest rules, ClientId sensor, long round) implements Query<Reading> {}

    /** Reads the record of a sensor, and the newest evidence against it. */
    public record GetEvidence(String channel, ClientId sensor) implements Query<SensorFile> {}

    /** Reads the names of all channels, in ascending order. */
    public record GetChannels() implements Query<List<String>> {}

    /** Reads the score and state of each sensor of a channel. */
    public record GetSensors(String channel) implements Query<ChannelSensors> {}

    /**
     * The sensors of a channel.
     *
     * @param nextRound the lowest round that is neither closed nor skipped
     * @param records one for each sensor of the configuration, in the same order
     */
    public record ChannelSensors(FusionConfig config, long nextRound, List<SensorRecord> records) {
        /** Whether more than tau sensors are alarmed. Then tau is too small, or the intervals are too narrow. */
        public boolean isTauExceeded() {
            return records.stream()
                            .filter(record -> record.contract().isAlarmed())
                            .count()
                    > config.rules().tau();
        }
    }

    /** One round of a request. The result is present if the status is {@link FusionStatus#ACCEPTED}. */
    public record RoundAnswer(FusionStatus status, Optional<ClosedRound> round) {}

    /** The record of a sensor, and the newest evidence against it, proofs first. */
    public record SensorFile(SensorRecord record, List<SensorEvidence> evidence) {}

    /** A channel was displaced from the full table. The event's subject is the owner's key in hexadecimal. */
    public record ChannelRemoved(String channel) {
        static String subject(ClientId owner) {
            return owner.toHex();
        }
    }

    private static void checkCount(List<?> list, String elements) {
        checkArgument(
                !list.isEmpty() && list.size() <= ROUNDS_PER_COMMAND_MAX,
                "expected 1 to %s %s, got %s",
                ROUNDS_PER_COMMAND_MAX,
                elements,
                list.size());
    }
}
