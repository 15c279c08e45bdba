package org.kingcobra.sim.service;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.kingcobra.bft.internal.util.EpochMicros;
import org.kingcobra.sim.random.RandomStream;

/**
 * Lets one kind of simulated participants play until the service under test has heard of it. A verdict takes several turns
 * that change only the court, and a rule about sensors often needs several whole rounds in a row. Single turns between other
 * moves would seldom add up to either.
 */
final class ParticipantPlay {
    /** How many of its turns should change the service. The turns share their random choices, as the rounds of a heat wave do. */
    private static final List<Integer> CHANGES = List.of(1, 1, 2, 3, 4, 6, 10);

    /** The play ends after this many turns in a row of which the service has not heard. */
    private static final List<Integer> UNHEARD_TURNS = List.of(1, 3, 8, 8);

    /** The time for a clock reading that delivers a closed round or a verdict. */
    private static final long DELIVERY_MICROS = 1_000;

    private final SequenceGenerator steps;
    private final SequenceRun run;
    private final RandomStream random;
    private final BooleanSupplier observer;

    /** @param observer looks at the service, and returns whether it has changed */
    ParticipantPlay(SequenceGenerator steps, RandomStream random, BooleanSupplier observer) {
        this.steps = steps;
        this.run = steps.run();
        this.random = random;
        this.observer = observer;
    }

    /** @param participants their position in the test */
    void play(int participants) {
        int changesLeft = random.pick(CHANGES);
        int unheardMax = random.pick(UNHEARD_TURNS);
        int unheard = 0;
        long seed = random.nextLong();
        while (changesLeft > 0 && unheard < unheardMax && !run.hasFailed()) {
            run.apply(new SequenceStep.Act(participants, seed));
            boolean hasSent = run.actResults().get(run.steps().size() - 1).stream()
                    .anyMatch(result -> result.reply().effective());
            Optional<Instant> nextTurn = run.nextTurn();
            if (!hasSent && nextTurn.isEmpty()) {
                break;
            }
            boolean isHeard = deliver();
            if (nextTurn.isPresent() && (!isHeard || changesLeft > 1)) {
                steps.advanceTo(EpochMicros.of(nextTurn.get()));
                isHeard |= deliver();
            }
            changesLeft -= isHeard ? 1 : 0;
            unheard = isHeard ? 0 : unheard + 1;
            seed = hasSent ? seed : random.nextLong(); // Absent arbiters would stay absent.
        }
        if (random.below(4) > 0) { // Otherwise the next command overtakes the open rounds.
            awaitOpenRounds(unheard);
        }
    }

    private boolean deliver() {
        if (!run.hasFailed() && run.nextDueMicros() <= run.view().nowMicros()) {
            steps.advanceTo(run.view().nowMicros() + DELIVERY_MICROS);
        }
        return observer.getAsBoolean();
    }

    /** A round with a silent sensor ends only with its grace period. No timer of the service under test fires meanwhile. */
    private void awaitOpenRounds(int count) {
        for (int left = count; left > 0 && !run.hasFailed(); left--) {
            long due = run.nextDueMicros();
            if (due - run.view().nowMicros() > ScalarGenerator.DAY_MICROS
                    || run.newestTimerMicros().stream().anyMatch(own -> own <= due)) {
                return;
            }
            steps.advanceTo(due);
            var _ = deliver();
        }
    }
}
