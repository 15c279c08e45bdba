package org.kingcobra.bft.internal.runtime.remote;

import com.google.common.base.Stopwatch;
import com.google.common.base.Ticker;
import java.time.Duration;

/**
 * The timeout of a status poll, which leaves out the delays of the polling process.
 *
 * <p>With little CPU, a new JVM needs many seconds for its first TLS handshakes. A timeout on the wall clock would blame the replicas
 * for that. So the poll sleeps in short steps, and waits for its own network threads after each. Only the requested sleep counts.
 */
final class PollTimer {
    /** The shortest deadline of a connection. A replica may drop a handshake that stalls for this long. */
    private static final Duration HARMLESS_DELAY = Duration.ofSeconds(2);

    private final Stopwatch elapsed;
    private Duration waited = Duration.ZERO;

    PollTimer(Ticker clock) {
        elapsed = Stopwatch.createStarted(clock);
    }

    /** Counts one requested sleep, however long it has really taken. */
    void slept(Duration step) {
        waited = waited.plus(step);
    }

    boolean hasWaited(Duration timeout) {
        return waited.compareTo(timeout) >= 0;
    }

    /** Whether this process may have caused a failed connection. The links then get as much time to dial again as it has lost. */
    boolean mayHaveCausedFailures() {
        Duration lost = elapsed.elapsed().minus(waited);
        return lost.compareTo(HARMLESS_DELAY) > 0 && !hasWaited(lost);
    }
}
