package org.kingcobra.sim.internal.kernel;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayDeque;

/**
 * The time of one process: a monotonic clock that may jump and drift. The process may be paused, so all its actions run
 * through this class.
 */
public final class SimClock {
    private static final long MILLION = 1_000_000;

    private final EventQueue queue;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private long trueSinceMicros;
    private long shownSinceMicros;
    private long ratePpm;
    private long dateErrorMicros;
    private boolean paused;

    public SimClock(EventQueue queue) {
        this.queue = queue;
    }

    /** The time on this clock. */
    public long nowMicros() {
        long passed = queue.nowMicros() - trueSinceMicros;
        return shownSinceMicros + (ratePpm == 0 ? passed : Math.multiplyExact(passed, MILLION + ratePpm) / MILLION);
    }

    /** Runs an action after a delay by this clock. A later skew does not move the action. */
    public void after(long delayMicros, Runnable action) {
        queue.after(trueDelay(delayMicros), () -> run(action));
    }

    private long trueDelay(long delayMicros) {
        return ratePpm == 0
                ? delayMicros
                : -Math.floorDiv(-Math.multiplyExact(delayMicros, MILLION), MILLION + ratePpm);
    }

    public boolean isPaused() {
        return paused;
    }

    /** Runs an action of the process, as soon as the process is not paused. */
    public void run(Runnable action) {
        if (paused) {
            waiting.add(action);
        } else {
            action.run();
        }
    }

    /**
     * Sets the clock forward and gives it a drift.
     *
     * @param newRatePpm the drift in parts per million, above minus one million
     */
    public void skew(long newRatePpm, long jumpMicros) {
        checkArgument(newRatePpm > -MILLION, "expected a clock that advances, got %s ppm", newRatePpm);
        checkArgument(jumpMicros >= 0, "expected a jump forward, got %s us", jumpMicros);
        shownSinceMicros = nowMicros() + jumpMicros;
        trueSinceMicros = queue.nowMicros();
        ratePpm = newRatePpm;
    }

    /** How far the wall clock is ahead of the date that follows from {@link #nowMicros}. */
    public long dateErrorMicros() {
        return dateErrorMicros;
    }

    public void setDateErrorMicros(long micros) {
        dateErrorMicros = micros;
    }

    /** Ends the drift, and corrects the date. */
    public void repair() {
        skew(0, 0);
        dateErrorMicros = 0;
    }

    /** Pauses the process. Its clock keeps running. */
    public void pause() {
        paused = true;
    }

    /** Resumes the process, and runs the actions that have waited. */
    public void resume() {
        paused = false;
        while (!paused && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    /** Drops the waiting actions, because the process has ended. */
    public void forget() {
        paused = false;
        waiting.clear();
    }
}
