package org.kingcobra.fusion.service;

import static org.kingcobra.bft.model.Invariants.check;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.FusionRequests.RoundAnswer;
import org.kingcobra.fusion.service.FusionState.KeptReading;
import org.kingcobra.fusion.service.FusionState.OpenRound;
import org.kingcobra.fusion.service.FusionState.RoundKey;
import org.kingcobra.fusion.service.KeptRound.Counted;

/**
 * The rounds of one channel within one command or timer. They close on the owner's command, when complete, or when due.
 */
final class Rounds {
    /**
     * The timer of a round.
     *
     * @param beganMicros agreed time; 0 if the group did not know the time yet
     */
    record Deadline(RoundKey round, long beganMicros) {}

    /** The cost of a round beside its readings, in readings. */
    private static final int ROUND_WORTH = 8;

    private final FusionState state;
    private final Channel channel;
    private final Invocation call;
    private final Set<Long> complete = new TreeSet<>();
    private Optional<SensorStatistics> statistics = Optional.empty();

    Rounds(FusionState state, Channel channel, Invocation call) {
        this.state = state;
        this.channel = channel;
        this.call = call;
    }

    /** Counts one more sensor that has reported. More than tau of them start the deadline. */
    void reported(RoundKey key) {
        OpenRound old = state.rounds.getOrDefault(key, OpenRound.NEW);
        int reported = old.reported() + 1;
        check(reported <= channel.sensorCount(), "%s sensors of %s", reported, channel.sensorCount());
        CloseRule rule = channel.rules().closeRule();
        if (rule.hasDeadline() && reported == channel.rules().tau() + 1) {
            startDeadline(key, reported, rule.deadlineMicros());
        } else {
            state.rounds.put(key, new OpenRound(reported, old.deadline()));
        }
        if (rule.whenComplete() && reported == channel.sensorCount()) {
            complete.add(key.round());
        }
    }

    private void startDeadline(RoundKey key, int reported, long delayMicros) {
        TimerId timer = call.after(Duration.of(delayMicros, ChronoUnit.MICROS), new Deadline(key, call.nowMicros()));
        state.rounds.put(key, new OpenRound(reported, Optional.of(timer)));
    }

    /** Closes the rounds that {@link #reported} has completed, lowest first. */
    void closeComplete() {
        complete.forEach(this::close);
        end();
    }

    /** Closes those of the rounds that are open, in the order given. */
    List<RoundAnswer> closeByOwner(List<Long> rounds) {
        state.service.spend((long) rounds.size() * FusionLimits.LOOK_UP_STEPS);
        List<RoundAnswer> answers = new ArrayList<>();
        for (long round : rounds) {
            FusionStatus status = state.statusOf(channel, round);
            answers.add(new RoundAnswer(
                    status, status == FusionStatus.ACCEPTED ? Optional.of(close(round)) : Optional.empty()));
        }
        FusionStatus.requireEffect(answers.stream().map(RoundAnswer::status).toList());
        state.channels.use(channel.name(), call);
        end();
        return answers;
    }

    /**
     * Closes the open rounds up to the one that is due, lowest first. Rounds beyond the limit wait for the next clock reading.
     * A deadline that began before the group knew the time begins now.
     */
    void closeDue(Deadline due) {
        RoundKey key = due.round();
        if (due.beganMicros() > 0) {
            for (int spent = 0;
                    spent < FusionLimits.READINGS_CLOSED_PER_TIMER && state.nextRound(channel) <= key.round();
                    spent += ROUND_WORTH + channel.sensorCount()) {
                close(state.nextRound(channel));
            }
            end();
        }
        long delayMicros =
                due.beganMicros() > 0 ? 0 : channel.rules().closeRule().deadlineMicros();
        state.rounds.get(key).ifPresent(open -> startDeadline(key, open.reported(), delayMicros));
    }

    /** Fuses an open round, even one without readings. Returns its result without regions. */
    private ClosedRound close(long round) {
        check(state.statusOf(channel, round) == FusionStatus.ACCEPTED, "%s is not open", channel.round(round));
        state.service.spend(FusionLimits.roundSteps(channel.sensorCount()));
        if (statistics.isEmpty()) {
            statistics = Optional.of(new SensorStatistics(state, channel));
        }
        NavigableMap<Integer, KeptReading> readings = state.takeReadings(channel.round(round), call);
        List<Counted> counted = readings.entrySet().stream()
                .filter(entry -> entry.getValue().counts())
                .map(entry -> new Counted(
                        entry.getKey(), entry.getValue().lo(), entry.getValue().hi()))
                .toList();
        ClosedRound.Watch watch = statistics.get().observe(round, readings);
        FusionResult result = KeptRound.fuse(
                channel.rules().parameters(), counted, watch, channel.rules().estimator(), state.scratch);
        ClosedRound closed =
                new ClosedRound(channel.name(), round, channel.config().epoch(), result, watch);
        KeptRound kept = new KeptRound(closed.withoutRegions(), channel.sensorCount(), counted);
        state.keepResult(channel, kept);
        call.publish(channel.name(), closed);
        return kept.round();
    }

    private void end() {
        statistics.ifPresent(observed -> observed.end(call));
    }
}
