package org.kingcobra.fusion.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.verify.OfflineVerifier;
import org.kingcobra.fusion.service.FusionRequests.GetReading;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.FusionState.KeptReading;
import org.kingcobra.fusion.service.FusionState.ReadingKey;
import org.kingcobra.fusion.service.FusionState.RoundKey;
import org.kingcobra.fusion.service.FusionState.SensorKey;
import org.kingcobra.fusion.service.SensorEvidence.AccusationKind;
import org.kingcobra.fusion.service.SensorRecord.Counts;

/**
 * Accepts readings. A sensor's first reading for a round stands. A second one is refused without an accusation, because
 * a restarted program may measure again, and nobody was deceived. A receiver that got another reading than the group
 * was deceived, and can prove it through {@link #show}.
 */
final class Readings {
    /** Envelopes are read again at this many bytes a step. */
    private static final int BYTES_PER_STEP = 16;

    private final FusionState state;

    Readings(FusionState state) {
        this.state = state;
    }

    /**
     * Tests UNKNOWN_CHANNEL, UNKNOWN_SENSOR and SIGNED_UNDER_OTHER_RULES, in this order. Then it tests each reading for
     * ROUND_CLOSED, ROUND_TOO_FAR_AHEAD, DUPLICATE, FIRST_READING_STANDS and BEYOND_THE_LIMITS.
     */
    List<FusionStatus> submit(SubmitReadings submission, Invocation call) {
        Channel channel = state.channel(submission.channel());
        int sensor = channel.requireSensor(call.client());
        call.require(submission.rules().equals(channel.digest()), FusionStatus.SIGNED_UNDER_OTHER_RULES);
        state.service.spend((long) submission.readings().size() * FusionLimits.LOOK_UP_STEPS);
        Rounds rounds = new Rounds(state, channel, call);
        List<FusionStatus> statuses = new ArrayList<>();
        for (Reading reading : submission.readings()) {
            statuses.add(receive(channel, sensor, reading, rounds));
        }
        FusionStatus.requireEffect(statuses);
        state.channels.use(channel.name(), call);
        rounds.closeComplete();
        return statuses;
    }

    private FusionStatus receive(Channel channel, int sensor, Reading reading, Rounds rounds) {
        FusionStatus open = state.statusOf(channel, reading.round());
        if (open != FusionStatus.ACCEPTED) {
            return open;
        }
        ReadingKey key = new ReadingKey(channel.round(reading.round()), sensor);
        boolean counts =
                channel.rules().limits().violation(reading.lo(), reading.hi()).isEmpty();
        KeptReading kept = new KeptReading(reading.lo(), reading.hi(), counts);
        Optional<KeptReading> earlier = state.readings.get(key);
        if (earlier.isPresent()) {
            return earlier.get().equals(kept) ? FusionStatus.DUPLICATE : FusionStatus.FIRST_READING_STANDS;
        }
        state.readings.put(key, kept);
        rounds.reported(key.round());
        return counts ? FusionStatus.ACCEPTED : FusionStatus.BEYOND_THE_LIMITS;
    }

    /**
     * The reading that counts or counted, as long as its round or the result is kept. Tests UNKNOWN_CHANNEL, UNKNOWN_SENSOR,
     * SIGNED_UNDER_OTHER_RULES and NOTHING_TO_COMPARE.
     */
    Reading counted(GetReading query) {
        state.service.spend(FusionLimits.LOOK_UP_STEPS);
        Channel channel = state.channel(query.channel());
        int sensor = channel.requireSensor(query.sensor());
        RefusedException.unless(query.rules().equals(channel.digest()), FusionStatus.SIGNED_UNDER_OTHER_RULES);
        RoundKey key = channel.round(query.round());
        return state.results
                .get(key)
                .filter(kept -> kept.round().epoch() == channel.config().epoch())
                .flatMap(kept -> kept.reading(sensor))
                .or(() -> state.readings
                        .get(new ReadingKey(key, sensor))
                        .filter(KeptReading::counts)
                        .map(reading -> new Reading(key.round(), reading.lo(), reading.hi())))
                .orElseThrow(() -> new RefusedException(FusionStatus.NOTHING_TO_COMPARE));
    }

    /** Accuses a sensor if it signed another reading to the client than the one that counts in the group. */
    void show(ShowReading show, Invocation call) {
        SignedReading shown = show.told();
        long round = shown.reading().round();
        call.require(shown.receiver().equals(call.client()), FusionStatus.SIGNED_TO_SOMEBODY_ELSE);
        Reading ordered = counted(new GetReading(shown.channel(), shown.rules(), shown.sensor(), round));
        call.require(!ordered.equals(shown.reading()), FusionStatus.READINGS_AGREE);
        state.service.spend(FusionLimits.SIGNATURE_STEPS
                + call.ordered().origin().envelope().size() / BYTES_PER_STEP);
        // The envelope only names the group, so that of another service's command or of a clock reading serves too.
        call.require(
                shown.isSigned(OfflineVerifier.groupOf(call.ordered()), Ed25519.fastest()),
                FusionStatus.SIGNATURE_DOES_NOT_VERIFY);
        SensorKey key = new SensorKey(shown.channel(), shown.sensor());
        state.book.setRecord(key, state.book.record(key).plus(Counts.EQUIVOCATED));
        EquivocationProof proof = new EquivocationProof(shown, ordered.lo(), ordered.hi());
        state.book.accuse(
                state.channel(shown.channel()),
                key,
                new SensorEvidence(AccusationKind.EQUIVOCATION, round, proof.encode()),
                call);
    }
}
