package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.StateTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets every running replica submit readings of its clock, as its own client (docs/explanation/protocol.md, rule 12). Agreed time never goes
 * back, so a reading that is far ahead of it is withheld until the operator confirms the date.
 */
public final class ReplicaClocks {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaClocks.class);

    /** An idle group reads its clocks this many periods apart. */
    static final int IDLE_PERIODS = 10;

    private static final long TIMER_MILLIS_MIN = 50;

    private static final long JUMP_MICROS_MAX = TimeUnit.DAYS.toMicros(EngineSettings.CLOCK_JUMP_DAYS_MAX);

    /** A clock that is further behind agreed time causes a warning. */
    private static final long BEHIND_MICROS_MAX = TimeUnit.MINUTES.toMicros(5);

    private enum Standing {
        PLAUSIBLE,
        WITHHELD,
        BEHIND
    }

    private final List<? extends ReplicaHandle> replicas;
    private final LongSupplier clock;
    private final long periodNanos;
    private final long confirmedMicros;
    private final boolean isInFolder;
    private Standing standing = Standing.PLAUSIBLE;
    private String problem = "";
    private volatile boolean isReplaying;
    private List<CompletableFuture<Reply>> lastReport = List.of();
    private long lastReportNanos = System.nanoTime();

    public ReplicaClocks(List<? extends ReplicaHandle> replicas, GroupOptions options) {
        this.replicas = replicas;
        this.clock = options.clock();
        this.confirmedMicros = options.settings().confirmedEpochMicros();
        this.isInFolder = options.folder().isPresent();
        this.periodNanos = TimeUnit.MILLISECONDS.toNanos(options.clockPeriodMillis());
    }

    /**
     * Reports the clocks once a period under load, and every {@link #IDLE_PERIODS} periods otherwise. It reports
     * nothing while earlier readings are in flight, or if the group is closing.
     */
    public void onTimer(long nowNanos) {
        boolean isUnderWay = !lastReport.stream().allMatch(CompletableFuture::isDone);
        if (periodNanos == 0 || nowNanos - lastReportNanos < periodNanos) {
            return;
        }
        if (isUnderWay) {
            var unused = readClock(); // The metric shows how agreed time falls behind.
            return;
        }
        boolean worked = false;
        for (ReplicaHandle replica : replicas) {
            worked |= replica.pollClientActivity();
        }
        if (worked || isReplaying || nowNanos - lastReportNanos >= periodNanos * IDLE_PERIODS) {
            lastReportNanos = nowNanos;
            reportNowUnlessClosed();
        }
    }

    /** Starts the timer, unless the clock is manual. It may block, because it reads the program's clock. */
    public void runOn(Workers workers) {
        if (periodNanos > 0) {
            workers.every(
                    () -> onTimer(System.nanoTime()),
                    Math.max(TIMER_MILLIS_MIN, TimeUnit.NANOSECONDS.toMillis(periodNanos)));
        }
    }

    public void reportNowUnlessClosed() {
        try {
            lastReport = reportNow();
        } catch (GroupClosedException | GroupStoppedException e) {
            LOG.debug("the group ended before its replicas could report their clocks");
        }
    }

    public List<CompletableFuture<Reply>> reportNow() {
        ByteString reading = CoreCommands.clockReading(readClock());
        return replicas.stream()
                .filter(ReplicaHandle::isRunning)
                .map(replica -> replica.submitAsReplica(reading))
                .toList();
    }

    /** Whether the last reading could not be judged yet, so that it must be repeated. */
    public boolean isReplaying() {
        return isReplaying;
    }

    /** Throws an {@link IllegalStateException} that says what to do, if the last reading was withheld. */
    public synchronized void checkNotWithheld() {
        checkState(standing != Standing.WITHHELD, problem);
    }

    /** The reading to report. In place of a withheld one it is a known time, which also replaces an earlier wrong report. */
    private long readClock() {
        long loggedSequence =
                replicas.stream().mapToLong(ReplicaHandle::executed).max().orElse(0);
        StateTime newest = replicas.stream()
                .map(ReplicaHandle::stateTime)
                .max(Comparator.comparingLong(StateTime::sequence))
                .orElseThrow();
        long agreedMicros = newest.agreedMicros();
        long readingMicros = clock.getAsLong();
        long knownMicros = agreedMicros > 0 ? agreedMicros : firstKnownMicros(readingMicros);
        boolean isWithheld =
                LongMath.saturatedSubtract(readingMicros, Math.max(knownMicros, confirmedMicros)) > JUMP_MICROS_MAX;
        isReplaying = (isWithheld || agreedMicros == 0) && newest.sequence() + 1 < loggedSequence;
        if (isReplaying) { // The rest of the log may hold a later time. The harmless report also completes open
            // sequences.
            return agreedMicros;
        }
        boolean isBehind = agreedMicros > 0 && readingMicros < agreedMicros - BEHIND_MICROS_MAX;
        replicas.forEach(replica -> replica.clockRead(readingMicros, isWithheld));
        logChange(
                isWithheld ? Standing.WITHHELD : isBehind ? Standing.BEHIND : Standing.PLAUSIBLE,
                readingMicros,
                knownMicros);
        return isWithheld ? knownMicros : readingMicros;
    }

    /** A new group has no time to compare with. If it lasts beyond this process, the machine's clock checks the program's. */
    private long firstKnownMicros(long readingMicros) {
        return isInFolder ? GroupOptions.DEFAULT.clock().getAsLong() : readingMicros;
    }

    private synchronized void logChange(Standing now, long readingMicros, long knownMicros) {
        if (now == Standing.PLAUSIBLE) {
            if (standing != now) {
                LOG.info("the clock fits agreed time again");
            }
        } else {
            problem = "the clock shows " + instant(readingMicros) + ", and the group's time is " + instant(knownMicros)
                    + ". "
                    + (now == Standing.BEHIND
                            ? "Correct the clock if it is wrong. Otherwise agreed time stands still until the clocks reach it"
                            : "A jump of more than " + EngineSettings.CLOCK_JUMP_DAYS_MAX
                                    + " days cannot be undone, so the reading is withheld."
                                    + " Correct the clock, or confirm today's date with 'kingcobra replica --confirm-date' or"
                                    + " EngineSettings.withConfirmedEpochMicros");
            if (standing != now) {
                LOG.warn("{}", problem);
            }
        }
        standing = now;
    }

    private static Instant instant(long epochMicros) {
        return Instant.ofEpochSecond(TimeUnit.MICROSECONDS.toSeconds(epochMicros));
    }
}
