package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.fusion.service.FusionRequests.GetReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;

/**
 * Client-side helpers for the fusion service. They sign a sensor's readings for direct delivery to a receiver. For all other operations, send the {@link FusionRequests} with
 * {@link Client#call}.
 */
public final class FusionClient {
    private final Client client;

    /** Uses a client, and does not close it. */
    public FusionClient(Client client) {
        this.client = client;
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
        checkArgument(sensor.id().equals(client.key()), "expected the identity of client %s", client.id());
        return client.submit(new SubmitReadings(config, List.of(reading)))
                .thenCompose(submitted -> counted(config, reading, submitted))
                .thenApply(answer -> answer.map(counted -> SignedReading.of(sensor, group, receiver, config, counted)));
    }

    private CompletableFuture<Answer<Reading>> counted(
            FusionConfig config, Reading reading, Answer<List<FusionStatus>> submitted) {
        if (submitted.isDone()) {
            FusionStatus status = submitted.orThrow().getFirst();
            return CompletableFuture.completedFuture(
                    status == FusionStatus.ACCEPTED ? Answer.done(reading) : Answer.refused(Statuses.of(status), ""));
        }
        return client.submit(new GetReading(config.channel(), config.digest(), client.id(), reading.round()))
                .thenApply(earlier -> earlier.isDone() ? earlier : submitted.with(reading));
    }
}
