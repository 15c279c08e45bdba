package org.kingcobra.court;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.math.Cusum;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.MemberRecord.Score;
import org.kingcobra.market.TypeId;

/**
 * Maintains the scores of the CUSUM test that detects repeated misbehavior.
 *
 * <p>The CUSUM test is sensitive to runs of bad outcomes. A buyer could frame an honest seller by collecting its
 * occasional defects and settling those disputes in a row. Each observation therefore gets its position in the test's
 * input when the trade ends, before its outcome is known. The outcome is filled in when the dispute window or the case
 * ends, and the test processes observations strictly by position.
 */
final class MisbehaviorScores {
    /** One command takes at most this many stored observations. A timer takes the rest. */
    private static final int OBSERVATIONS_PER_STEP = 256;

    private static final int SCORES_READ_PER_KEY = 64;
    private static final int SCORES_SHOWN_PER_KEY = 8;

    /** @param victim present if the test watches one pair */
    record ScoreKey(ClientId key, Offense offense, Optional<TypeId> type, Optional<ClientId> victim) {
        ScoreKey(ClientId key, Offense offense) {
            this(key, offense, Optional.empty(), Optional.empty());
        }

        /** The event whose probability the test's premise bounds. */
        String honestFault() {
            if (type.isEmpty()) {
                return CourtReason.HONEST_KEY_FAILS.with();
            }
            return victim.isPresent() ? CourtReason.HONEST_SELLER_SKIPS.with() : CourtReason.HONEST_SELLER_LOSES.with();
        }
    }

    /** The position of an observation in its test, from 1. */
    record Position(ScoreKey score, long number) {}

    enum Observation {
        GOOD,
        BAD,
        /** The trade says nothing about the seller. */
        NONE,
        PENDING;

        static Observation of(Verdict.Outcome outcome) {
            return switch (outcome) {
                case CONCEDED, UPHELD, AWARDED -> BAD;
                case REJECTED, ABANDONED, DISMISSED -> GOOD;
                case SPLIT, UNJUDGED -> NONE;
            };
        }
    }

    /** The observations since the score last was 0. */
    private record Run(int points, long observations, long bad) {
        static final Run EMPTY = new Run(0, 0, 0);

        Run afterGood(long count, Cusum test) {
            long left = points + Math.min(count, points) * test.down();
            return left <= 0 ? EMPTY : new Run((int) left, observations + count, bad);
        }

        Run afterBad(Cusum test) {
            return new Run(test.next(points, true), observations + 1, bad + 1);
        }
    }

    /**
     * @param taken the last position that the test has taken
     * @param reserved the last position that was given out
     * @param age the score's key in {@link #idle}, or 0 while an observation is pending
     */
    private record ScoreState(Run run, long taken, long reserved, long age) {
        static final ScoreState NEW = new ScoreState(Run.EMPTY, 0, 0, 0);
    }

    private record MoreObservations(ScoreKey score) {}

    /** Is called when a test reaches its threshold. The score then restarts at 0. */
    interface AlarmListener {
        void alarm(ScoreKey score, Verdict.Alarm alarm, Invocation call);
    }

    private final AlarmListener listener;

    /** A score of 0 without pending observations is not stored. */
    private final ServiceMap<ScoreKey, ScoreState> scores;

    /** The observations that the test has not taken yet, except the good ones. Those are the gaps. */
    private final ServiceMap<Position, Observation> queued;

    private final ServiceMap<Long, ScoreKey> idle;

    MisbehaviorScores(Definition service, AlarmListener listener) {
        this.listener = listener;
        scores = service.map("scores", ScoreKey.class, ScoreState.class);
        queued = service.map("observations", Position.class, Observation.class);

        idle = service.map("idle-scores", Long.class, ScoreKey.class);
        service.timer(MoreObservations.class, (more, call) -> advance(more.score, call));
    }

    /** Gives the next position to an observation whose value {@link #settle} brings later. */
    Position reserve(ScoreKey key) {
        ScoreState state = scores.getOrDefault(key, ScoreState.NEW);
        Position position = new Position(key, state.reserved + 1);
        idle.remove(state.age);
        scores.put(key, new ScoreState(state.run, state.taken, position.number, 0));
        queued.put(position, Observation.PENDING);

        return position;
    }

    void settle(Position position, Observation observation, Invocation call) {
        if (observation == Observation.GOOD) {
            queued.remove(position);
        } else {
            queued.put(position, observation);
        }
        advance(position.score, call);
    }

    void observe(ScoreKey key, boolean isBad, Invocation call) {
        if (isBad || scores.contains(key)) {
            settle(reserve(key), isBad ? Observation.BAD : Observation.GOOD, call);
        }
    }

    /** Takes the observations up to the first pending one. */
    private void advance(ScoreKey key, Invocation call) {
        ScoreState state = scores.getOrDefault(key, ScoreState.NEW);
        Cusum test = key.offense.test();
        Run run = state.run;
        long taken = state.taken;
        for (int step = 0; step < OBSERVATIONS_PER_STEP; step++) {
            Optional<Map.Entry<Position, Observation>> next =
                    queued.withPrefix(key).first();
            long lastGood = next.map(entry -> entry.getKey().number - 1).orElse(state.reserved);
            run = run.afterGood(lastGood - taken, test);
            taken = lastGood;
            if (next.isEmpty() || next.get().getValue() == Observation.PENDING) {
                store(key, new ScoreState(run, taken, state.reserved, state.age));
                return;
            }
            queued.remove(next.get().getKey());
            taken++;
            run = next.get().getValue() == Observation.BAD ? run.afterBad(test) : run;
            if (test.isAlarm(run.points)) {
                String observed = CourtReason.BAD_OBSERVATIONS.with(run.bad, run.observations);
                listener.alarm(key, Verdict.Alarm.of(test, observed, key.honestFault()), call);
                run = Run.EMPTY;
            }
        }
        store(key, new ScoreState(run, taken, state.reserved, state.age));
        call.afterRunningTime(Duration.ZERO, new MoreObservations(key));
    }

    private void store(ScoreKey key, ScoreState state) {
        idle.remove(state.age);
        if (state.taken < state.reserved) {
            scores.put(key, state);
        } else if (state.run.points == 0) {
            scores.remove(key);
        } else {
            long age = idle.last().map(Map.Entry::getKey).orElse(0L) + 1;
            idle.put(age, key);
            scores.put(key, new ScoreState(state.run, state.taken, state.reserved, age));
            if (idle.size() > CourtLimits.SCORES) {
                scores.remove(idle.remove(idle.first().orElseThrow().getKey()).orElseThrow());
            }
        }
    }

    /** The highest scores of a key. */
    List<Score> of(ClientId key) {
        return scores.withPrefix(key)
                .entries()
                .limit(SCORES_READ_PER_KEY)
                .filter(entry -> entry.getValue().run.points > 0)
                .map(entry -> new Score(
                        entry.getKey().offense.name(),
                        entry.getKey().type,
                        entry.getKey().victim,
                        entry.getKey().offense.test(),
                        entry.getValue().run.points))
                .sorted(Comparator.comparingInt(Score::points).reversed())
                .limit(SCORES_SHOWN_PER_KEY)
                .toList();
    }
}
