package org.kingcobra.sim.internal.group;

import java.util.ArrayDeque;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.random.RandomStream;

/**
 * A replica's thread in virtual time. It handles one input at a time, and the next one when the cost of the last has passed.
 * A turn is that of production: the inputs that wait, those that have arrived meanwhile, the timers, and then a settle.
 */
final class SimLoop {
    private static final int NANOS_PER_MICRO = 1_000;

    /** After this many inputs a leader proposes, whether or not more wait. */
    private static final int INPUTS_TOGETHER = 256;

    /** In one turn of this many the thread loses its processor, for up to a millisecond. */
    private static final int ONE_IN_PREEMPTED = 8;

    private static final int PREEMPTED_MICROS_MAX = 1_000;

    private enum Phase {
        IDLE,
        WAITING_INPUTS,
        LATER_INPUTS,
        TIMERS_DONE
    }

    /** The replica's part in a turn. */
    interface Turn {
        /** Runs the timers, if they are due. */
        void tick();

        /** No more input is taken for now. */
        void settle();

        /** Runs a step, and stops the replica if that throws. */
        void guard(Runnable step);
    }

    private final SimClock clock;
    private final RandomStream random;
    private final Turn turn;
    private final ArrayDeque<Runnable> inbox = new ArrayDeque<>();
    private Phase phase = Phase.IDLE;
    private int inputsLeft;
    private int inputsTogether;
    private boolean wantsTurn;
    private boolean isInStep;
    private long spentNanos;
    private long busyUntilMicros;
    private long run;

    SimLoop(SimClock clock, RandomStream random, Turn turn) {
        this.clock = clock;
        this.random = random;
        this.turn = turn;
    }

    /** The input is handled at once, unless the thread is busy or paused. */
    void offer(Runnable input) {
        inbox.add(input);
        wake();
    }

    /** Asks for a turn, also without an input. */
    void wake() {
        if (phase == Phase.IDLE) {
            beginTurn();
            advance();
        } else {
            wantsTurn = true;
        }
    }

    /** Adds to the cost of the running step. Outside a step only an observer asks, and that is free. */
    void charge(long nanos) {
        spentNanos += isInStep ? nanos : 0;
    }

    /** The cost of the running step so far. A message that it sends now leaves this much later. */
    long spentMicros() {
        return isInStep ? spentNanos / NANOS_PER_MICRO : 0;
    }

    /** The process has ended, and its inputs are lost. */
    void reset() {
        run++;
        inbox.clear();
        phase = Phase.IDLE;
        busyUntilMicros = 0;
    }

    private void beginTurn() {
        phase = Phase.WAITING_INPUTS;
        inputsLeft = inbox.size();
        inputsTogether = 0;
        wantsTurn = false;
    }

    private void advance() {
        long current = run;
        long busyMicros = busyUntilMicros - clock.nowMicros();
        if (busyMicros > 0) {
            clock.after(busyMicros, () -> work(current));
        } else {
            clock.run(() -> work(current));
        }
    }

    /** Takes steps until one has cost time, or the replica is idle. */
    private void work(long current) {
        long costMicros = 0;
        while (current == run && phase != Phase.IDLE && costMicros == 0) {
            isInStep = true;
            turn.guard(this::step);
            isInStep = false;
            costMicros = spentNanos / NANOS_PER_MICRO;
            spentNanos %= NANOS_PER_MICRO;
        }
        if (current == run) {
            busyUntilMicros = clock.nowMicros() + costMicros;
            if (phase != Phase.IDLE) {
                advance();
            }
        }
    }

    private void step() {
        if (inputsTogether == INPUTS_TOGETHER) {
            inputsTogether = 0;
            turn.settle();
        } else if (inputsLeft > 0) {
            inputsLeft--;
            inputsTogether++;
            inbox.remove().run();
        } else if (phase == Phase.WAITING_INPUTS) {
            takeLaterInputs();
        } else if (phase == Phase.LATER_INPUTS) {
            phase = Phase.TIMERS_DONE;
            wantsTurn = false;
            turn.tick();
        } else {
            endTurn();
        }
    }

    private void takeLaterInputs() {
        if (random.below(ONE_IN_PREEMPTED) == 0) {
            charge((1L + random.below(PREEMPTED_MICROS_MAX)) * NANOS_PER_MICRO);
        } else {
            phase = Phase.LATER_INPUTS;
            inputsLeft = inbox.size();
        }
    }

    private void endTurn() {
        long current = run;
        turn.settle();
        if (current == run && (wantsTurn || !inbox.isEmpty())) {
            beginTurn();
        } else {
            phase = Phase.IDLE;
        }
    }
}
