package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.fusion.service.FusionAnswer.RoundAnswer;
import org.kingcobra.fusion.service.FusionAnswer.SensorFile;

/**
 * The fusion service as one identity of a group sees it. Returns at once; futures complete as those of {@link Client#submit}
 * do, a refusal being an answer and no exception. Questions are ordered too: their answers stand at a place in the order.
 */
public final class FusionClient {
    private final Client client;

    public FusionClient(Client client) {
        this.client = client;
    }

    /** Creates a channel that this identity owns. */
    public CompletableFuture<FusionAnswer<FusionConfig>> create(String channel, ChannelRules rules) {
        return ask(FusionCommands.create(channel, rules)).thenApply(FusionAnswer::config);
    }

    /** Starts the next epoch of a channel that this identity owns; open rounds lose their readings. */
    public CompletableFuture<FusionAnswer<FusionConfig>> reconfigure(String channel, ChannelRules rules) {
        return ask(FusionCommands.reconfigure(channel, rules)).thenApply(FusionAnswer::config);
    }

    /** Deletes a channel that this identity owns, with all its rounds and records. */
    public CompletableFuture<Reply> delete(String channel) {
        return ask(FusionCommands.delete(channel));
    }

    public CompletableFuture<FusionAnswer<FusionConfig>> config(String channel) {
        return ask(FusionCommands.getChannel(channel)).thenApply(FusionAnswer::config);
    }

    /**
     * Submits readings of the sensor that this identity is, all in one operation. The first reading for a round stands. Another one is
     * refused, and this is not held against the sensor, so a program that starts anew may measure a round again. If the channel has other
     * rules by now, the answer is {@link FusionStatus#SIGNED_UNDER_OTHER_RULES}: ask for its {@link #config}, and submit what the sensor
     * reads under that.
     *
     * @param readings 1 to {@link FusionCommands#ROUNDS_PER_COMMAND_MAX}
     */
    public CompletableFuture<FusionAnswer<List<FusionStatus>>> submit(FusionConfig config, List<Reading> readings) {
        return ask(FusionCommands.submit(config, readings)).thenApply(FusionAnswer::statuses);
    }

    /** Submits one reading. */
    public CompletableFuture<FusionAnswer<List<FusionStatus>>> submit(FusionConfig config, Reading reading) {
        return submit(config, List.of(reading));
    }

    /**
     * Submits a reading, and signs to one receiver the reading of the sensor that counts in the order for that round. This is an earlier one
     * if the sensor has submitted one, also before a restart or from another device. So no receiver ever holds a proof against an honest
     * sensor. The receiver need not wait until the round closes.
     *
     * <p>The answer has no value, and nothing is signed, if no reading of the sensor counts. Its status says why, such as
     * {@link FusionStatus#ROUND_CLOSED}, {@link FusionStatus#SIGNED_UNDER_OTHER_RULES} or {@link FusionStatus#BEYOND_THE_LIMITS}.
     *
     * @param sensor the identity of this client
     * @param group {@link org.kingcobra.bft.model.Genesis#groupId()}
     */
    public CompletableFuture<FusionAnswer<SignedReading>> sign(
            Identity sensor, Digest group, ClientId receiver, FusionConfig config, Reading reading) {
        checkArgument(sensor.id().equals(client.id()), "expected the identity of client %s", client.id());
        return ask(FusionCommands.submit(config, List.of(reading)))
                .thenApply(reply -> new FusionAnswer<>(
                        reply,
                        FusionAnswer.counted(reply, reading.round())
                                .map(counted -> SignedReading.of(sensor, group, receiver, config, counted))));
    }

    /**
     * Asks whether a sensor sent the order what it signed to this identity; if not, the sensor is accused with proof. {@link Reply#isDone()}
     * says so; {@link FusionStatus#READINGS_AGREE} is the answer about an honest sensor.
     */
    public CompletableFuture<Reply> show(SignedReading reading) {
        return ask(FusionCommands.show(reading));
    }

    /**
     * Closes rounds of a channel that this identity owns; the results come without their regions.
     *
     * @param rounds 1 to {@link FusionCommands#ROUNDS_PER_COMMAND_MAX}
     */
    public CompletableFuture<FusionAnswer<List<RoundAnswer>>> close(String channel, List<Long> rounds) {
        return ask(FusionCommands.close(channel, rounds)).thenApply(FusionAnswer::rounds);
    }

    /** The results of rounds, without their regions. */
    public CompletableFuture<FusionAnswer<List<RoundAnswer>>> rounds(String channel, List<Long> rounds) {
        return ask(FusionCommands.getRounds(channel, rounds, false)).thenApply(FusionAnswer::rounds);
    }

    /** The result of one round, with its regions. */
    public CompletableFuture<FusionAnswer<List<RoundAnswer>>> round(String channel, long round) {
        return ask(FusionCommands.getRounds(channel, List.of(round), true)).thenApply(FusionAnswer::rounds);
    }

    /** What is known about a sensor, and the newest evidence against it. */
    public CompletableFuture<FusionAnswer<SensorFile>> evidence(String channel, ClientId sensor) {
        return ask(FusionCommands.getEvidence(channel, sensor)).thenApply(FusionAnswer::sensorFile);
    }

    /** Subscribes to every round of a channel that closes from now on. */
    public Client.Subscription listen(String channel, Consumer<ClosedRound> listener) {
        return client.subscribe(
                FusionService.topic(channel),
                event -> ClosedRound.decode(event.payload()).ifPresent(listener));
    }

    /**
     * Reports the name of each channel of this identity that the service removes, since it was not used for long or made room for somebody with
     * more at stake.
     */
    public Client.Subscription onRemovals(Consumer<String> listener) {
        return client.subscribe(
                FusionService.removals(client.id()),
                event -> listener.accept(event.payload().toStringUtf8()));
    }

    private CompletableFuture<Reply> ask(ByteString payload) {
        return client.submit(FusionService.TAG, payload);
    }
}
