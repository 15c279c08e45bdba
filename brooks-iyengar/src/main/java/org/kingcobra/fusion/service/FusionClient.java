package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.fusion.service.FusionRequests.ChannelRemoved;
import org.kingcobra.fusion.service.FusionRequests.ChannelSensors;
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetChannels;
import org.kingcobra.fusion.service.FusionRequests.GetEvidence;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.GetReading;
import org.kingcobra.fusion.service.FusionRequests.GetRound;
import org.kingcobra.fusion.service.FusionRequests.GetRounds;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.FusionRequests.GetSummaries;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.RoundAnswer;
import org.kingcobra.fusion.service.FusionRequests.SensorFile;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;

/**
 * One identity's access to the fusion service. Each method returns at once, and its future completes as that of
 * {@link Client#submit} does. A refusal is an {@link Answer} with a {@link FusionStatus}. Queries are linearizable
 * reads. An argument beyond the limits in {@link FusionRequests} throws an {@link IllegalArgumentException}.
 */
public final class FusionClient {
    private final Client client;

    /** Uses a client, and does not close it. */
    public FusionClient(Client client) {
        this.client = client;
    }

    /** Creates a channel that this identity owns. */
    public CompletableFuture<Answer<FusionConfig>> create(String channel, ChannelRules rules) {
        return client.submit(new CreateChannel(channel, rules));
    }

    /** Starts the next epoch of a channel that this identity owns; open rounds lose their readings. */
    public CompletableFuture<Answer<FusionConfig>> reconfigure(String channel, ChannelRules rules) {
        return client.submit(new ReconfigureChannel(channel, rules));
    }

    /** Deletes a channel that this identity owns, with all its rounds and records. */
    public CompletableFuture<Answer<Done>> delete(String channel) {
        return client.submit(new DeleteChannel(channel));
    }

    /** Reads the current configuration of a channel, which a sensor needs to submit readings. */
    public CompletableFuture<Answer<FusionConfig>> config(String channel) {
        return client.submit(new GetChannel(channel));
    }

    /**
     * Submits readings of the sensor that this identity is, all in one operation. The first reading for a round stands.
     * Another one is refused, and this is not held against the sensor, so a restarted program may measure a round
     * again. If the channel has other rules by now, the answer is {@link FusionStatus#SIGNED_UNDER_OTHER_RULES}: ask
     * for its {@link #config}, and submit a reading under the new rules.
     *
     * <p>The answer has a status for each reading, so check them: one may be {@link FusionStatus#BEYOND_THE_LIMITS} or
     * {@link FusionStatus#ROUND_CLOSED}. If no reading has any effect, the command is refused with the gravest status.
     *
     * @param readings 1 to {@link FusionRequests#ROUNDS_PER_COMMAND_MAX}
     */
    public CompletableFuture<Answer<List<FusionStatus>>> submit(FusionConfig config, List<Reading> readings) {
        return client.submit(new SubmitReadings(config, readings));
    }

    /** Submits one reading. */
    public CompletableFuture<Answer<List<FusionStatus>>> submit(FusionConfig config, Reading reading) {
        return submit(config, List.of(reading));
    }

    /** Submits values to a channel with a period and a half-width. The answer has a status for each, so check them. */
    public CompletableFuture<Answer<List<FusionStatus>>> submit(String channel, List<SensorValue> values) {
        return client.submit(new SubmitValues(channel, values));
    }

    /**
     * Submits a reading, and signs to one receiver the reading of the sensor that counts in the group for that round.
     * This is an earlier one if the sensor has submitted one, also before a restart or from another device. So no
     * receiver ever holds a proof against an honest sensor. The receiver need not wait until the round closes.
     *
     * <p>The answer has no value, and nothing is signed, if no reading of the sensor counts. Its status says why, such
     * as {@link FusionStatus#ROUND_CLOSED}, {@link FusionStatus#SIGNED_UNDER_OTHER_RULES} or
     * {@link FusionStatus#BEYOND_THE_LIMITS}.
     *
     * @param sensor the identity of this client
     * @param group {@link org.kingcobra.bft.model.Genesis#groupId()}
     * @throws IllegalArgumentException if the sensor is not this client's identity
     */
    public CompletableFuture<Answer<SignedReading>> sign(
            Identity sensor, Digest group, ClientId receiver, FusionConfig config, Reading reading) {
        checkArgument(sensor.id().equals(client.id()), "expected the identity of client %s", client.id());
        return submit(config, reading)
                .thenCompose(submitted -> counted(config, reading, submitted))
                .thenApply(answer -> answer.map(counted -> SignedReading.of(sensor, group, receiver, config, counted)));
    }

    private CompletableFuture<Answer<Reading>> counted(
            FusionConfig config, Reading reading, Answer<List<FusionStatus>> submitted) {
        if (submitted.isDone()) {
            FusionStatus status = submitted.orThrow().get(0);
            return CompletableFuture.completedFuture(
                    status == FusionStatus.ACCEPTED ? Answer.done(reading) : Answer.refused(Statuses.of(status), ""));
        }
        return client.submit(new GetReading(config.channel(), config.digest(), client.id(), reading.round()))
                .thenApply(earlier -> earlier.isDone() ? earlier : submitted.with(reading));
    }

    /**
     * Shows the group a reading that a sensor signed to this identity. If another reading counts in the group, the
     * sensor is accused with proof, and the answer is done. For an honest sensor, the answer is
     * {@link FusionStatus#READINGS_AGREE}.
     */
    public CompletableFuture<Answer<Done>> show(SignedReading reading) {
        return client.submit(new ShowReading(reading));
    }

    /**
     * Closes rounds of a channel without a period that this identity owns; the results come without their regions. If no round is open,
     * the command is refused with the gravest status.
     *
     * @param rounds 1 to {@link FusionRequests#ROUNDS_PER_COMMAND_MAX}
     */
    public CompletableFuture<Answer<List<RoundAnswer>>> close(String channel, List<Long> rounds) {
        return client.submit(new CloseRounds(channel, rounds));
    }

    /** The newest results, newest first, without their regions. */
    public CompletableFuture<Answer<List<ClosedRound>>> latest(String channel, int count) {
        return client.submit(new GetLatest(channel, count, Optional.empty()));
    }

    /** The health of all channels, in the order of their names. */
    public CompletableFuture<Answer<List<ChannelSummary>>> summaries() {
        return client.submit(new GetSummaries());
    }

    /** The results of distinct rounds, without their regions. */
    public CompletableFuture<Answer<List<RoundAnswer>>> rounds(String channel, List<Long> rounds) {
        return client.submit(new GetRounds(channel, rounds));
    }

    /** The result of one round, with its regions. Without one, the answer says whether the round is open or forgotten. */
    public CompletableFuture<Answer<ClosedRound>> round(String channel, long round) {
        return client.submit(new GetRound(channel, round));
    }

    /** The record of a sensor, and the newest evidence against it. */
    public CompletableFuture<Answer<SensorFile>> evidence(String channel, ClientId sensor) {
        return client.submit(new GetEvidence(channel, sensor));
    }

    /** The names of all channels, in ascending order. */
    public CompletableFuture<Answer<List<String>>> channels() {
        return client.submit(new GetChannels());
    }

    /** The score and state of each sensor of a channel, with the channel's owner and rules. */
    public CompletableFuture<Answer<ChannelSensors>> sensors(String channel) {
        return client.submit(new GetSensors(channel));
    }

    /** Subscribes to every round of a channel that closes from now on. */
    public Client.Subscription listen(String channel, Consumer<ClosedRound> listener) {
        return client.on(ClosedRound.class, channel, listener);
    }

    /**
     * Subscribes to the removal of this identity's channels, by name. The service removes a channel that was idle for
     * too long, or that a client with more at stake has displaced.
     */
    public Client.Subscription onRemovals(Consumer<String> listener) {
        return client.on(
                ChannelRemoved.class,
                ChannelRemoved.subject(client.id()),
                removed -> listener.accept(removed.channel()));
    }
}
