package org.kingcobra.bench.measure;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.load.internal.OpenLoop;
import org.kingcobra.bench.load.internal.Pacer;
import org.kingcobra.bench.load.internal.Tally.Ending;

/** The background load of a fault injection: a {@link Pacer} that runs until it is closed, and in which no request may fail. */
public final class PacedLoad implements AutoCloseable {
    /** After a stall, the load catches up on the requests of at most this period. */
    private static final Duration BACKLOG_MAX = Duration.ofMillis(250);

    private static final long DRAIN_SECONDS_MAX = 60;

    private final Pacer pacer;
    private volatile String failure = "";

    /** Starts to send at this rate, in operations a second of all clients together. */
    public PacedLoad(Pipeline.Shape shape, Pipeline.Target target, double perSecond) {
        OpenLoop.Plan plan = new OpenLoop.Plan(
                perSecond, Duration.ofNanos(Long.MAX_VALUE), shape.clients() * shape.outstanding(), BACKLOG_MAX);
        this.pacer = Pacer.start(plan, Runnable::run, (number, onEnd) -> {
            var _ = target.send((int) (number % shape.clients())).whenComplete((answer, thrown) -> {
                if (thrown != null) {
                    failure = Pipeline.reasonOf(thrown);
                }
                onEnd.accept(thrown == null ? Ending.OK : Ending.ERROR);
            });
        });
    }

    /**
     * Ends a lap, and returns its longest time in which requests were unanswered and no answer came.
     *
     * @throws LoadFailedException if a request has failed
     */
    public double lapPauseMillis() {
        if (!failure.isEmpty()) {
            throw new LoadFailedException(failure);
        }
        return pacer.lap().pauseNanos() / 1e6;
    }

    /** Returns when every request is answered. */
    @Override
    public void close() {
        pacer.stopArrivals();
        boolean isDrained = pacer.awaitDrained(pacer.elapsedNanos() + TimeUnit.SECONDS.toNanos(DRAIN_SECONDS_MAX));
        var _ = lapPauseMillis();
        if (!isDrained) {
            throw new LoadFailedException("no answer for " + DRAIN_SECONDS_MAX + " s");
        }
    }
}
