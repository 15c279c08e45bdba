package org.kingcobra.fusion.service;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.fusion.wire.FusionCommand;

/**
 * Fuses the readings of sensors in rounds, on the group's one order. Every replica sees one reading for each sensor and round, so a sensor
 * that tells different receivers different things gains nothing. Publishes every {@link ClosedRound} on {@link #topic}, with what the owner
 * of the channel should look at. Accuses a sensor ({@link SensorAccused}) of nothing but telling a receiver something else than the order,
 * and of breaking its contract over several rounds.
 *
 * <p>Commands: {@link Channels}, {@link Readings}, {@link Queries}; what is held against sensors: {@link SensorStatistics}.
 */
public final class FusionService implements Service {
    /** The most sensors of one channel. */
    public static final int SENSORS_PER_CHANNEL_MAX = FusionLimits.SENSORS_PER_CHANNEL_MAX;

    public static final int TAG = 3;
    public static final String NAME = "fusion";
    public static final Mount MOUNT = new Mount(TAG, NAME, FusionService::new);

    private final FusionState state;
    private final Channels channels;
    private final Deadlines deadlines;
    private final Readings readings;
    private final Queries queries;

    public FusionService(StateSpace space) {
        state = new FusionState(space);
        channels = new Channels(state);
        deadlines = new Deadlines(state);
        readings = new Readings(state, deadlines);
        queries = new Queries(state);
    }

    /** Where the closed rounds of a channel are published. */
    public static String topic(String channel) {
        return NAME + "/" + channel;
    }

    /** Where the names of an owner's channels are published that were removed without the owner's doing. */
    static String removals(ClientId owner) {
        return NAME + "-removals/" + HexFormat.of().formatHex(owner.key().toByteArray());
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        FusionCommand decoded;
        try {
            decoded = FusionCommand.parseFrom(command.payload());
        } catch (InvalidProtocolBufferException e) {
            return Reply.malformed("expected a FusionCommand");
        }
        return switch (decoded.getCommandCase()) {
            case CREATE_CHANNEL -> channels.create(decoded.getCreateChannel(), command, context);
            case RECONFIGURE -> channels.reconfigure(decoded.getReconfigure(), command);
            case DELETE_CHANNEL -> channels.delete(decoded.getDeleteChannel(), command);
            case SUBMIT_READINGS -> readings.submit(decoded.getSubmitReadings(), command, context);
            case SHOW_READING -> readings.show(decoded.getShowReading(), command, context);
            case CLOSE_ROUNDS -> queries.close(decoded.getCloseRounds(), command, context);
            case GET_CHANNEL -> queries.channel(decoded.getGetChannel());
            case GET_ROUNDS -> queries.rounds(decoded.getGetRounds());
            case GET_EVIDENCE -> queries.evidence(decoded.getGetEvidence());
            case COMMAND_NOT_SET -> Reply.malformed("expected one of the commands of FusionCommand");
        };
    }

    @Override
    public void onTime(Ordered cause, Context context) {
        deadlines.closeDue(cause.agreedTimeMicros(), context);
        channels.removeLapsed(cause.agreedTimeMicros(), context);
    }

    /** The channel as it is now. */
    public Optional<FusionConfig> config(String channel) {
        return state.channels.get(channel).map(Channel::config);
    }

    /** A closed round that is still kept. */
    public Optional<ClosedRound> round(String channel, long round) {
        return state.result(new RoundKey(channel, round)).map(kept -> kept.whole(state.scratch));
    }

    /** What is known about a sensor of a channel; all zero for one that never took part. */
    public SensorRecord record(String channel, ClientId sensor) {
        return state.book.record(new SensorKey(channel, sensor));
    }

    /** The newest evidence of each kind against a sensor, proofs first. */
    public List<SensorEvidence> evidence(String channel, ClientId sensor) {
        return state.book.evidence(new SensorKey(channel, sensor));
    }

    /** How many rounds of a channel with so many sensors can be open together, from the first that is not closed. */
    public static int openRoundsMax(int sensors) {
        return FusionLimits.openRoundsMax(sensors);
    }
}
