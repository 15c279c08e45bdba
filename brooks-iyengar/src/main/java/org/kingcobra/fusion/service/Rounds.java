package org.kingcobra.fusion.service;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.fusion.BrooksIyengar;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.SensorReport;

/** The rounds of one channel that one command closes, by order of the owner, because they are complete, or because they are due. */
final class Rounds {
    private final FusionState state;
    private final Channel channel;
    private final Context context;
    private Optional<SensorStatistics> observing = Optional.empty();

    Rounds(FusionState state, Channel channel, Context context) {
        this.state = state;
        this.channel = channel;
        this.context = context;
    }

    void closeIfComplete(long round) {
        if (channel.rules().closeRule().whenComplete()
                && state.rounds
                        .get(new RoundKey(channel.name(), round))
                        .filter(open -> open.reported() == channel.sensorCount())
                        .isPresent()) {
            close(round);
        }
    }

    /** Fuses a round that is open, readings or not. */
    ClosedRound close(long round) {
        RoundKey key = new RoundKey(channel.name(), round);
        check(state.statusOf(channel, round) == FusionStatus.ACCEPTED, "%s is not open", key);
        state.work.spend(FusionLimits.roundSteps(channel.sensorCount()));
        if (observing.isEmpty()) {
            observing = Optional.of(new SensorStatistics(state, channel));
        }
        NavigableMap<Integer, KeptReading> readings = state.takeReadings(channel, key);
        List<SensorReport> reports =
                new ArrayList<>(Collections.nCopies(channel.sensorCount(), SensorReport.missing()));
        readings.forEach((sensor, reading) -> reports.set(sensor, reading.report()));
        FusionResult result = BrooksIyengar.fuse(
                channel.parameters(), reports, channel.rules().estimator(), state.scratch);
        ClosedRound closed = new ClosedRound(
                channel.name(),
                round,
                channel.config().epoch(),
                result,
                observing.get().observe(round, readings));
        state.keepResult(channel, KeptRound.of(closed, channel.sensorCount(), readings));
        context.publish(FusionService.topic(channel.name()), ClosedRound.CODEC.encode(closed));
        return closed;
    }

    /** To be called when nothing more is closed by the command. */
    void end() {
        observing.ifPresent(observed -> observed.end(context));
    }
}
