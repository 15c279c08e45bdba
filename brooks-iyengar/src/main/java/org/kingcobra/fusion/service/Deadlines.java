package org.kingcobra.fusion.service;

import static org.kingcobra.bft.model.Invariants.check;
import static org.kingcobra.fusion.service.FusionLimits.READINGS_CLOSED_PER_ADVANCE_MAX;

import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.fusion.wire.state.DeadlineKeyState;
import org.kingcobra.fusion.wire.state.OpenRoundState;

/** Counts the sensors that have reported in open rounds, and closes rounds that fall due. */
final class Deadlines {
    /** What a round costs beside its readings, in readings. */
    private static final int ROUND_WORTH = 8;

    private final FusionState state;

    Deadlines(FusionState state) {
        this.state = state;
    }

    /** Counts one more sensor that reported; more than tau of them start the deadline. */
    void reported(Channel channel, RoundKey key, long agreedTimeMicros) {
        RoundDeadline round = state.rounds.getOrDefault(key, RoundDeadline.NEW).oneMore();
        check(round.reported() <= channel.sensorCount(), "%s sensors of %s", round.reported(), channel.sensorCount());
        boolean starts = channel.rules().closeRule().hasDeadline()
                && round.reported() == channel.rules().tau() + 1;
        state.rounds.put(key, starts ? start(channel, key, round, agreedTimeMicros) : round);
    }

    /** Closes what is due; what exceeds the limit waits for the next advance. */
    void closeDue(long nowMicros, Context context) {
        long budget = READINGS_CLOSED_PER_ADVANCE_MAX;
        while (budget > 0) {
            Map.Entry<DeadlineKey, Long> first = state.deadlines.view().firstEntry();
            if (first == null || first.getKey().dueMicros() > nowMicros) {
                return;
            }
            RoundKey key = first.getKey().round();
            Optional<Channel> channel = state.channels.get(key.channel());
            check(channel.isPresent(), "%s has a deadline but no channel", key);
            if (first.getValue() == 0) {
                restart(channel.get(), key, nowMicros);
                budget--;
            } else {
                budget -= closeThrough(channel.get(), key.round(), budget, context);
            }
        }
    }

    /** Closes what is open up to a round, lowest first; time has passed earlier rounds by. Returns the readings' worth. */
    private long closeThrough(Channel channel, long last, long budget, Context context) {
        Rounds closing = new Rounds(state, channel, context);
        long spent = 0;
        while (spent < budget && state.nextRound(channel) <= last) {
            closing.close(state.nextRound(channel));
            spent += ROUND_WORTH + channel.sensorCount();
        }
        closing.end();
        check(spent > 0, "round %s fell due after it was closed, the next is %s", last, state.nextRound(channel));
        return spent;
    }

    /** A deadline that began before the group knew the time begins when it does. */
    private void restart(Channel channel, RoundKey key, long nowMicros) {
        Optional<RoundDeadline> open = state.rounds.get(key);
        check(open.isPresent(), "%s has a deadline but is not open", key);
        state.deadlines.remove(new DeadlineKey(open.get().dueMicros(), key));
        state.rounds.put(key, start(channel, key, open.get(), nowMicros));
    }

    private RoundDeadline start(Channel channel, RoundKey key, RoundDeadline round, long agreedTimeMicros) {
        long due = Math.addExact(agreedTimeMicros, channel.rules().closeRule().deadlineMicros());
        state.deadlines.put(new DeadlineKey(due, key), agreedTimeMicros);
        return round.due(due);
    }

    /** When a round falls due, in agreed time; sorted so that the earliest comes first. */
    record DeadlineKey(long dueMicros, RoundKey round) implements Comparable<DeadlineKey> {
        static final Codec<DeadlineKey> CODEC = Codec.message(
                DeadlineKeyState.parser(),
                key -> DeadlineKeyState.newBuilder()
                        .setDueMicros(key.dueMicros)
                        .setChannel(key.round.channel())
                        .setRound(key.round.round())
                        .build(),
                message -> new DeadlineKey(
                        message.getDueMicros(), new RoundKey(message.getChannel(), message.getRound())));

        @Override
        public int compareTo(DeadlineKey other) {
            int byTime = Long.compare(dueMicros, other.dueMicros);
            return byTime != 0 ? byTime : round.compareTo(other.round);
        }
    }

    /**
     * A round that has taken readings and is not closed.
     *
     * @param reported how many sensors have reported, faulty ones included
     * @param dueMicros when it closes by deadline; 0 as long as no deadline runs
     */
    record RoundDeadline(int reported, long dueMicros) {
        static final RoundDeadline NEW = new RoundDeadline(0, 0);

        static final Codec<RoundDeadline> CODEC = Codec.message(
                OpenRoundState.parser(),
                round -> OpenRoundState.newBuilder()
                        .setReported(round.reported)
                        .setDueMicros(round.dueMicros)
                        .build(),
                message -> new RoundDeadline(message.getReported(), message.getDueMicros()));

        RoundDeadline oneMore() {
            return new RoundDeadline(Math.addExact(reported, 1), dueMicros);
        }

        RoundDeadline due(long micros) {
            return new RoundDeadline(reported, micros);
        }
    }
}
