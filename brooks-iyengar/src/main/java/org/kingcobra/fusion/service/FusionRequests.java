package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.fusion.HalfWidth;

/**
 * The commands, queries and answers of {@link FusionService}. A constructor
 * throws an {@link IllegalArgumentException} for an argument beyond its limit. The requests are thread-safe.
 *
 * <p>A channel belongs to the service that creates it in a nested call, or else to the client. A service names its own
 * channels by the short names that it gave them, and a client's channel as {@code /NAME}. Everybody else names a service's
 * channel by its full name, {@code SERVICE/NAME}. Any other name is refused with {@link FusionStatus#UNKNOWN_CHANNEL}.
 * Only the owner may change a channel, and others get {@link FusionStatus#NOT_THE_OWNER}.
 */
@API(status = API.Status.STABLE)
public final class FusionRequests {
    /** The most readings of one submission, and rounds of one request. */
    public static final int ROUNDS_PER_COMMAND_MAX = FusionLimits.OPEN_ROUNDS_MAX;

    /** The most values of one submission. */
    public static final int VALUES_PER_COMMAND_MAX = 1_024;

    /** The most names in an answer to {@link ListChannels}. */
    public static final int LISTED_CHANNELS = 256;

    private FusionRequests() {}

    /**
     * Creates a channel, which counts against the client's storage quota. It is refused with
     * {@link FusionStatus#CHANNEL_EXISTS} if the name is taken. Nobody else can take a name from a service.
     *
     * @param channel the short name, of 1 to 64 characters from {@code A-Z a-z 0-9 _ . : -}
     * @param rules the channel's settings
     */
    @API(status = API.Status.STABLE)
    public record CreateChannel(String channel, ChannelRules rules) implements Command<FusionConfig> {
        /**
         * Checks the name.
         *
         * @param channel the channel's name
         * @param rules the channel's settings
         */
        public CreateChannel {
            NameValidator.check(channel);
        }
    }

    /**
     * Starts the next epoch of a channel, with the same period. Rounds whose period has ended close under the old rules,
     * and other open rounds lose their readings. All alarms end, and exclusions stay.
     *
     * @param channel the channel's name
     * @param rules the settings that replace all present ones
     */
    @API(status = API.Status.STABLE)
    public record ReconfigureChannel(String channel, ChannelRules rules) implements Command<FusionConfig> {}

    /**
     * Changes the half-width for the values that arrive from now on, and ends all alarms. Open rounds keep their readings. It is
     * refused with {@link FusionStatus#TAKES_NO_VALUES} or {@link FusionStatus#HALF_WIDTH_OUT_OF_RANGE}.
     *
     * @param channel the channel's name
     * @param halfWidth how far a correct value may be from the truth
     */
    @API(status = API.Status.STABLE)
    public record SetHalfWidth(String channel, HalfWidth halfWidth) implements Command<FusionConfig> {}

    /**
     * Fuses a channel without a sensor, beginning with the rounds that are open. The sensor's alarm ends, and its further
     * readings get {@link FusionStatus#SENSOR_EXCLUDED}. A repetition has no effect.
     *
     * <p>The channel then tolerates tau faults among the other sensors, but always fewer than half of them. So two remaining
     * sensors must agree. It is refused with {@link FusionStatus#UNKNOWN_SENSOR} or {@link FusionStatus#NO_SENSOR_LEFT}.
     *
     * @param channel the channel's name
     * @param sensor its name in the channel
     */
    @API(status = API.Status.STABLE)
    public record ExcludeSensor(String channel, String sensor) implements Command<Done> {}

    /**
     * Reverses {@link ExcludeSensor}. It has no effect on a sensor that is not excluded.
     *
     * @param channel the channel's name
     * @param sensor its name in the channel
     */
    @API(status = API.Status.STABLE)
    public record IncludeSensor(String channel, String sensor) implements Command<Done> {}

    /**
     * Deletes a channel with its rounds and records, and frees their storage. Rounds that have ended or are complete still
     * close, and other open rounds get no result. So the owner's listener can hear rounds after the deletion. They come
     * before those of a new channel of this name, and have a lower {@link ClosedRound#epoch}.
     *
     * <p>A service may repeat a deletion: if its namespace has no such channel, the command has no effect.
     *
     * @param channel the channel's name
     */
    @API(status = API.Status.STABLE)
    public record DeleteChannel(String channel) implements Command<Done> {}

    /**
     * From a channel's owner: lets all customers read the channel and its events, or ends that. Otherwise a customer reads only the
     * channels that it owns or is a sensor of.
     *
     * @param channel the channel's name
     * @param isPublic whether customers may read it
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record SetPublic(String channel, boolean isPublic) implements Command<Done> {}

    /**
     * Tests whether the owner's listeners have heard all rounds that begin before a time, and no such round can follow. The
     * answer is false during their grace, and while a listener fails. Then ask again in a later timer.
     *
     * <p>For a channel that does not exist, the answer is true once no round of that name waits.
     *
     * @param channel the short name of one of the caller's channels
     * @param before an exclusive bound on {@link ClosedRound#time}
     */
    @API(status = API.Status.STABLE)
    public record HasHeardRounds(String channel, Instant before) implements Command<Boolean> {
        /**
         * Checks the values.
         *
         * @param channel the channel's short name
         * @param before a time from 1970 on
         */
        public HasHeardRounds {
            NameValidator.check(channel);
            checkArgument(!before.isBefore(Instant.EPOCH), "expected a time from 1970 on, got %s", before);
        }
    }

    /**
     * Submits readings of the client as a sensor. The first reading for a round stands. Another one is refused, but is
     * not held against the sensor, so a restarted program may measure a round again. After
     * {@link FusionStatus#SIGNED_UNDER_OTHER_RULES}, ask {@link GetChannel} for the new rules.
     *
     * <p>The answer has one status for each reading, so check them. If no reading has any effect, the command is
     * refused with the gravest status.
     *
     * @param channel its full name, also in a nested call
     * @param rules the {@link FusionConfig#digest()} under which the sensor has measured
     * @param readings the intervals, each with its round
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record SubmitReadings(String channel, Digest rules, List<Reading> readings)
            implements Command<List<FusionStatus>> {
        /**
         * Checks that there are 1 to {@link FusionRequests#ROUNDS_PER_COMMAND_MAX} readings.
         *
         * @param channel the channel's name
         * @param rules the digest of the configuration
         * @param readings one interval for each round
         */
        public SubmitReadings {
            checkCount(readings, "readings");
        }

        /**
         * Submits readings under this configuration.
         *
         * @param config the channel's configuration
         * @param readings one interval for each round
         */
        public SubmitReadings(FusionConfig config, List<Reading> readings) {
            this(config.channel(), config.digest(), readings);
        }
    }

    /**
     * Submits values that the client signs for, or that their sensors have signed. A repetition has no effect if the values
     * have times.
     *
     * <p>If all values are dropped for one reason, the command is refused with that status. Otherwise the answer has one
     * status for each value, so check them. A value that is {@link FusionStatus#BEYOND_THE_LIMITS} is not dropped: it is
     * recorded against its sensor, which the round lists as silent.
     *
     * @param channel the channel's name
     * @param values the measurements, each with the name of its sensor
     */
    @API(status = API.Status.STABLE)
    public record SubmitValues(String channel, List<SensorValue> values) implements Command<List<FusionStatus>> {
        /**
         * Checks the values.
         *
         * @param channel the channel's name
         * @param values the values, of any sensors and rounds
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

    /**
     * Accuses a sensor if it signed this reading to the client, while another one counts in the group.
     *
     * @param told the reading that the client has received from the sensor
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ShowReading(SignedReading told) implements Command<Done> {}

    /**
     * Closes rounds of a channel that has no period, and answers with their results without regions.
     *
     * @param channel the channel's name
     * @param rounds the numbers of the rounds
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record CloseRounds(String channel, List<Long> rounds) implements Command<List<RoundAnswer>> {
        /**
         * Checks that there are 1 to {@link FusionRequests#ROUNDS_PER_COMMAND_MAX} rounds.
         *
         * @param channel the channel's name
         * @param rounds the numbers of the rounds
         */
        public CloseRounds {
            checkCount(rounds, "rounds");
        }
    }

    /**
     * Reads the current configuration of a channel.
     *
     * @param channel the channel's name
     */
    @API(status = API.Status.STABLE)
    public record GetChannel(String channel) implements Query<FusionConfig> {}

    /**
     * Reads one result with its regions. A refusal says whether the round is open or forgotten.
     *
     * @param channel the channel's name
     * @param round the number of the round
     */
    @API(status = API.Status.STABLE)
    public record GetRound(String channel, long round) implements Query<ClosedRound> {}

    /**
     * Reads results without their regions. Each round is named once, so the kept results bound the answer.
     *
     * @param channel the channel's name
     * @param rounds the numbers of the rounds
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record GetRounds(String channel, List<Long> rounds) implements Query<List<RoundAnswer>> {
        /**
         * Checks the values.
         *
         * @param channel the channel's name
         * @param rounds the numbers of the rounds
         * @throws IllegalArgumentException unless there are 1 to {@link #ROUNDS_PER_COMMAND_MAX} distinct rounds
         */
        public GetRounds {
            checkCount(rounds, "rounds");
            checkArgument(rounds.stream().distinct().count() == rounds.size(), "expected each round once");
        }
    }

    /**
     * Reads the newest kept results, or those before a round. They come newest first, and without their regions.
     *
     * @param channel the channel's name
     * @param count the most results to return, at least 1
     * @param before an exclusive bound on the rounds' numbers; empty for the newest results
     */
    @API(status = API.Status.STABLE)
    public record GetLatest(String channel, int count, Optional<Long> before) implements Query<List<ClosedRound>> {
        /**
         * Checks the values.
         *
         * @param channel the channel's name
         * @param count the most results to read
         * @param before the round before which to read, or empty for the newest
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

    /**
     * Reads the health of the channels that most need attention. For each {@link ChannelSummary.Condition}, these are the
     * stalest channels overall, of services, and of trusted owners. So other clients cannot hide those of trusted owners, even
     * by using a service.
     *
     * @param trustedOwners the keys whose channels the reader cares about
     */
    @API(status = API.Status.INTERNAL)
    public record GetSummaries(List<ClientId> trustedOwners) implements Query<ChannelOverview> {
        /** The most owners in one query. */
        public static final int OWNERS_MAX = 256;

        /**
         * Checks the number of owners.
         *
         * @param trustedOwners the keys whose channels have their own places in the answer
         */
        public GetSummaries {
            checkArgument(
                    trustedOwners.size() <= OWNERS_MAX,
                    "expected at most %s owners, got %s",
                    OWNERS_MAX,
                    trustedOwners.size());
        }
    }

    /**
     * The answer to {@link GetSummaries}.
     *
     * @param total how many channels the group has
     * @param listed in the order of their names
     */
    @API(status = API.Status.INTERNAL)
    public record ChannelOverview(int total, List<ChannelSummary> listed) {
        /** The most channels that are listed for each condition. Services and trusted owners each have as many places again. */
        public static final int LISTED_PER_CONDITION = 100;
    }

    /**
     * Reads the reading of a sensor that counts in a round, under the rules with this digest. That answer never changes. While
     * the round is open, only the sensor itself gets it.
     *
     * @param channel its full name, also in a nested call
     * @param rules a {@link FusionConfig#digest()}
     * @param sensor the sensor's key
     * @param round the number of the round
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record GetReading(String channel, Digest rules, ClientId sensor, long round) implements Query<Reading> {}

    /**
     * Reads the record of a sensor, and the newest evidence against it.
     *
     * @param channel the channel's name
     * @param sensor the sensor's key
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record GetEvidence(String channel, ClientId sensor) implements Query<SensorFile> {}

    /**
     * Reads the full names of up to {@link #LISTED_CHANNELS} channels, in ascending order. A shorter answer is the last page.
     *
     * @param after the last name of the previous page, or empty for the first page
     */
    @API(status = API.Status.STABLE)
    public record ListChannels(Optional<String> after) implements Query<List<String>> {}

    /**
     * Reads the score and state of each sensor of a channel.
     *
     * @param channel the channel's name
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record GetSensors(String channel) implements Query<ChannelSensors> {}

    /**
     * The sensors of a channel.
     *
     * @param config the current configuration
     * @param nextRound the lowest round that is neither closed nor skipped
     * @param records one for each sensor of the configuration, in the same order
     * @param excluded the ascending indexes of the sensors that the owner has excluded
     * @param summary the health of the channel
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ChannelSensors(
            FusionConfig config,
            long nextRound,
            List<SensorRecord> records,
            List<Integer> excluded,
            ChannelSummary summary) {
        /**
         * Whether more than tau sensors are alarmed. Then tau is too small, or the intervals are too narrow.
         *
         * @return true if the alarms contradict their premise
         */
        public boolean isTauExceeded() {
            return summary.faults().alarmed() > summary.tau();
        }
    }

    /**
     * One round of a request. The result is present if the status is {@link FusionStatus#ACCEPTED}.
     *
     * @param status {@link FusionStatus#ACCEPTED}, or why there is no result
     * @param round the result, without its regions
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record RoundAnswer(FusionStatus status, Optional<ClosedRound> round) {}

    /**
     * The record of a sensor, and the newest evidence against it, proofs first.
     *
     * @param record the sensor's counts and scores
     * @param evidence the kept evidence
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record SensorFile(SensorRecord record, List<SensorEvidence> evidence) {}

    private static void checkCount(List<?> list, String elements) {
        checkArgument(
                !list.isEmpty() && list.size() <= ROUNDS_PER_COMMAND_MAX,
                "expected 1 to %s %s, got %s",
                ROUNDS_PER_COMMAND_MAX,
                elements,
                list.size());
    }
}
