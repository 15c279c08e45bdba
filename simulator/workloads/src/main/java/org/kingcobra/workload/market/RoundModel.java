package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.FusionResult.NoQuorum;
import org.kingcobra.fusion.FusionResult.TooFewReadings;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.FusionStatus;

/** How many readings count in each round, by the rules under which they were signed. */
final class RoundModel {
    private record RoundKey(long epoch, long round) {}

    private final Map<Digest, Long> epochs = new HashMap<>(); // never iterated
    private final Map<Long, Integer> sensorCounts = new HashMap<>(); // never iterated
    private final Map<RoundKey, Integer> readings = new HashMap<>(); // never iterated

    void answered(ByteString payload, Reply reply) {
        NamedRequest.decode(payload, CreateChannel.class)
                .flatMap(create -> NamedRequest.answer(create, reply).value())
                .ifPresent(this::begin);
        NamedRequest.decode(payload, ReconfigureChannel.class)
                .flatMap(change -> NamedRequest.answer(change, reply).value())
                .ifPresent(this::begin);
        NamedRequest.decode(payload, SubmitReadings.class)
                .ifPresent(submission -> NamedRequest.answer(submission, reply)
                        .value()
                        .ifPresent(statuses -> submitted(submission, statuses)));
    }

    private void begin(FusionConfig config) {
        epochs.put(config.digest(), config.epoch());
        sensorCounts.put(config.epoch(), config.rules().sensors().size());
    }

    private void submitted(SubmitReadings submission, List<FusionStatus> statuses) {
        for (int i = 0; i < statuses.size(); i++) {
            if (statuses.get(i) == FusionStatus.ACCEPTED) {
                long epoch = epochs.getOrDefault(submission.rules(), 0L);
                readings.merge(new RoundKey(epoch, submission.readings().get(i).round()), 1, Integer::sum);
            }
        }
    }

    /** The error in a closed round, if any. All sensors are honest. */
    Optional<String> wrong(ClosedRound closed) {
        int signed = readings.getOrDefault(new RoundKey(closed.epoch(), closed.round()), 0);
        OptionalInt present = present(closed.result());
        if (present.isPresent() && present.getAsInt() != signed) {
            return Optional.of(closed + " is made of " + present.getAsInt() + " readings, and " + signed
                    + " were signed under its rules");
        }
        int silent = sensorCounts.getOrDefault(closed.epoch(), 0) - signed;
        if (closed.watch().silent().size() != silent) {
            return Optional.of(closed + " should name " + silent + " silent sensors");
        }
        boolean isTrue = !(closed.result() instanceof Fused fused)
                || fused.bounds().contains(SensorActivity.truth(closed.round()));
        return isTrue ? Optional.empty() : Optional.of(closed + " leaves out the truth");
    }

    private static OptionalInt present(FusionResult result) {
        if (result instanceof Fused fused) {
            return OptionalInt.of(fused.present());
        }
        if (result instanceof TooFewReadings few) {
            return OptionalInt.of(few.present());
        }
        return result instanceof NoQuorum none ? OptionalInt.of(none.present()) : OptionalInt.empty();
    }
}
