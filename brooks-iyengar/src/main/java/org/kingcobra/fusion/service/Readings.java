package org.kingcobra.fusion.service;

import static org.kingcobra.fusion.service.FusionLimits.ROUNDS_PER_COMMAND_MAX;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.verify.OfflineVerifier;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.FusionState.ReadingKey;
import org.kingcobra.fusion.service.SensorRecord.Counts;
import org.kingcobra.fusion.wire.CountedReading;
import org.kingcobra.fusion.wire.ShowReading;
import org.kingcobra.fusion.wire.SubmitReadings;
import org.kingcobra.fusion.wire.SubmitReply;

/**
 * Takes readings in. The first reading of a sensor for a round stands; another one is refused, and it is not held against the
 * sensor: a program that starts anew may measure again, and nobody was deceived. A receiver who was told something else than the order
 * was deceived, and {@link #show} is for that receiver.
 */
final class Readings {
    static final String EXPECTED = "1 to " + ROUNDS_PER_COMMAND_MAX
            + " readings in columns of equal length, and the digest of the rules in " + Digest.BYTES + " bytes";
    static final String READING_EXPECTED = "a reading that a sensor signed to a receiver";

    /** Envelopes are read again at this many bytes a step. */
    private static final int BYTES_PER_STEP = 16;

    private final FusionState state;
    private final Deadlines deadlines;

    Readings(FusionState state, Deadlines deadlines) {
        this.state = state;
        this.deadlines = deadlines;
    }

    /**
     * For the submission as a whole are tested, in this order: UNKNOWN_CHANNEL, UNKNOWN_SENSOR, SIGNED_UNDER_OTHER_RULES; for each reading
     * ROUND_CLOSED, ROUND_TOO_FAR_AHEAD, DUPLICATE, FIRST_READING_STANDS, BEYOND_THE_LIMITS.
     *
     * <p>Who submits one reading is told which one counts: the same that {@link #show} compares with.
     */
    Reply submit(SubmitReadings submission, Ordered command, Context context) {
        if (!isWellFormed(submission)) {
            return Reply.malformed(EXPECTED);
        }
        Optional<Channel> found = state.channels.get(submission.getChannel());
        if (found.isEmpty()) {
            return Reply.refused(FusionStatus.UNKNOWN_CHANNEL);
        }
        Channel channel = found.get();
        OptionalInt sensor = channel.indexOf(command.client());
        if (sensor.isEmpty()) {
            return Reply.refused(FusionStatus.UNKNOWN_SENSOR);
        }
        if (!submission.getRules().equals(channel.digest().bytes())) {
            return Reply.refused(FusionStatus.SIGNED_UNDER_OTHER_RULES);
        }
        state.work.spend((long) submission.getRoundCount() * FusionLimits.LOOK_UP_STEPS);
        state.places.use(channel.name(), command.agreedTimeMicros());
        SubmitReply.Builder statuses = SubmitReply.newBuilder();
        TreeSet<Long> rounds = new TreeSet<>();
        FusionStatus gravest = FusionStatus.ACCEPTED;
        boolean effective = false;
        for (int i = 0; i < submission.getRoundCount(); i++) {
            Reading reading = new Reading(submission.getRound(i), submission.getLo(i), submission.getHi(i));
            FusionStatus status = receive(channel, sensor.getAsInt(), reading, command.agreedTimeMicros());
            statuses.addStatus(status.code());
            gravest = status.compareTo(gravest) > 0 ? status : gravest;
            effective |= !status.isRejection();
            rounds.add(reading.round());
        }
        if (submission.getRoundCount() == 1) {
            state.counted(channel, submission.getRound(0), sensor.getAsInt())
                    .ifPresent(counted -> statuses.setCounted(
                            CountedReading.newBuilder().setLo(counted.lo()).setHi(counted.hi())));
        }
        Rounds closing = new Rounds(state, channel, context);
        rounds.forEach(closing::closeIfComplete);
        closing.end();
        return new Reply(effective, gravest.code(), statuses.build().toByteString());
    }

    private static boolean isWellFormed(SubmitReadings submission) {
        int count = submission.getRoundCount();
        return count >= 1
                && count <= ROUNDS_PER_COMMAND_MAX
                && submission.getLoCount() == count
                && submission.getHiCount() == count
                && submission.getRules().size() == Digest.BYTES;
    }

    private FusionStatus receive(Channel channel, int sensor, Reading reading, long nowMicros) {
        FusionStatus open = state.statusOf(channel, reading.round());
        if (open != FusionStatus.ACCEPTED) {
            return open;
        }
        RoundKey round = new RoundKey(channel.name(), reading.round());
        ReadingKey key = new ReadingKey(round, sensor);
        Optional<KeptReading> earlier = state.readings.get(key);
        if (earlier.isPresent()) {
            return earlier.get().isInterval(reading.lo(), reading.hi())
                    ? FusionStatus.DUPLICATE
                    : FusionStatus.FIRST_READING_STANDS;
        }
        boolean counts =
                channel.rules().limits().violation(reading.lo(), reading.hi()).isEmpty();
        state.readings.put(key, new KeptReading(reading.lo(), reading.hi(), counts));
        deadlines.reported(channel, round, nowMicros);
        return counts ? FusionStatus.ACCEPTED : FusionStatus.BEYOND_THE_LIMITS;
    }

    /**
     * Compares what a sensor signed to the client with what counts in the order. Tests SIGNED_TO_SOMEBODY_ELSE, UNKNOWN_CHANNEL,
     * UNKNOWN_SENSOR, SIGNED_UNDER_OTHER_RULES, NOTHING_TO_COMPARE, READINGS_AGREE, SIGNATURE_DOES_NOT_VERIFY; accuses the sensor if all is
     * well.
     */
    Reply show(ShowReading command, Ordered cause, Context context) {
        SignedReading told;
        try {
            told = SignedReading.fromMessage(command.getReading());
        } catch (IllegalArgumentException e) {
            return Reply.malformed(READING_EXPECTED);
        }
        if (!told.receiver().equals(cause.client())) {
            return Reply.refused(FusionStatus.SIGNED_TO_SOMEBODY_ELSE);
        }
        Optional<Channel> channel = state.channels.get(told.channel());
        if (channel.isEmpty()) {
            return Reply.refused(FusionStatus.UNKNOWN_CHANNEL);
        }
        OptionalInt sensor = channel.get().indexOf(told.sensor());
        if (sensor.isEmpty()) {
            return Reply.refused(FusionStatus.UNKNOWN_SENSOR);
        }
        if (!told.rules().equals(channel.get().digest())) {
            return Reply.refused(FusionStatus.SIGNED_UNDER_OTHER_RULES);
        }
        Optional<Interval> ordered = state.counted(channel.get(), told.reading().round(), sensor.getAsInt());
        if (ordered.isEmpty()) {
            return Reply.refused(FusionStatus.NOTHING_TO_COMPARE);
        }
        EquivocationProof proof =
                new EquivocationProof(told, ordered.get().lo(), ordered.get().hi());
        if (!proof.differs()) {
            return Reply.refused(FusionStatus.READINGS_AGREE);
        }
        state.work.spend(
                FusionLimits.SIGNATURE_STEPS + cause.origin().envelope().size() / BYTES_PER_STEP);
        if (!proof.isAgainst(told.sensor(), OfflineVerifier.groupOf(cause), Ed25519.fastest())) {
            return Reply.refused(FusionStatus.SIGNATURE_DOES_NOT_VERIFY);
        }
        SensorKey key = channel.get().key(sensor.getAsInt());
        state.book.setRecord(key, state.book.record(key).plus(Counts.EQUIVOCATED));
        state.book.accuse(key, AccusationKind.EQUIVOCATION, told.reading().round(), proof.encode(), context);
        return Reply.DONE;
    }
}
