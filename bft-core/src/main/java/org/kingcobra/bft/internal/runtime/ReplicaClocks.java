package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkState;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.InstantSource;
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
import org.kingcobra.bft.internal.execution.AgreedTime;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.node.replica.ClockSchedule;
import org.kingcobra.bft.internal.node.replica.ClockSchedule.StateTime;
import org.kingcobra.bft.internal.node.replica.ClockVerdict;
import org.kingcobra.bft.internal.node.replica.ClockVerdict.Standing;
import org.kingcobra.bft.internal.order.TimeFreshness;
import org.kingcobra.bft.internal.util.EpochMicros;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets every running replica submit readings of its clock, as its own client (docs/internals/protocol.md, rule 12).
 * The {@link ClockSchedule} says when, and the {@link ClockVerdict} says what to report.
 */
public final class ReplicaClocks {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaClocks.class);

    private static final long TIMER_MILLIS_MIN = 50;

    private final List<? extends ReplicaHandle> replicas;
    private final LongSupplier clock;
    private final long periodNanos;
    private final long confirmedMicros;
    private final boolean isInFolder;
    private final ClockSchedule schedule;

    /** The rule for an engine that cannot apply it to its votes. It is its own lock. */
    private final TimeFreshness freshness;

    private Standing standing = Standing.PLAUSIBLE;
    private String problem = "";
    private volatile boolean isReplaying;
    private volatile boolean isStopped;
    private List<CompletableFuture<Reply>> lastReport = List.of();
    private long lastReportNanos = System.nanoTime();

    public ReplicaClocks(List<? extends ReplicaHandle> replicas, GroupOptions options) {
        this.replicas = replicas;
        InstantSource source = options.clock();
        this.clock = () -> EpochMicros.of(source.instant());
        this.confirmedMicros = EpochMicros.of(options.settings().confirmedTime());
        this.isInFolder = options.folder().isPresent();
        this.periodNanos = options.clockPeriod().toNanos();
        this.schedule = new ClockSchedule(periodMicros(), micros(lastReportNanos));
        long leaderTimeoutMicros =
                TimeUnit.MICROSECONDS.convert(options.settings().leaderTimeout());
        this.freshness = new TimeFreshness(() -> leaderTimeoutMicros);
    }

    /** The period in which the timer really runs; 0 for a manual clock. */
    private long periodMicros() {
        return periodNanos == 0 ? 0 : Math.max(micros(periodNanos), TimeUnit.MILLISECONDS.toMicros(TIMER_MILLIS_MIN));
    }

    private static long micros(long nanos) {
        return TimeUnit.NANOSECONDS.toMicros(nanos);
    }

    /**
     * Reads the clock once a period, and reports it when the {@link ClockSchedule} says so. It reports nothing while
     * earlier readings are in flight, or if the group is closing.
     */
    public void onTimer(long nowNanos) {
        if (isStopped || periodNanos == 0 || nowNanos - lastReportNanos < periodNanos) {
            return;
        }
        ClockVerdict verdict = readClock();
        long readingMicros = verdict.reportedMicros();
        if (!lastReport.stream().allMatch(CompletableFuture::isDone)) {
            return;
        }
        boolean worked = false;
        for (ReplicaHandle replica : replicas) {
            worked |= replica.pollClientActivity();
        }
        if (isReplaying || schedule.isDue(micros(nowNanos), readingMicros, newestState(), worked)) {
            lastReportNanos = nowNanos;
            schedule.reported(micros(nowNanos), readingMicros);
            reportUnlessClosed(verdict);
        }
    }

    /** Gives the replicas a first look at the clock before they start, so that none votes without one. */
    public void beforeStart() {
        sample(clock.getAsLong());
    }

    private void sample(long epochMicros) {
        TimeFreshness.Sample sample = new TimeFreshness.Sample(epochMicros, RunningReplica.nowMicros(), periodMicros());
        replicas.forEach(replica -> replica.clockSampled(sample));
        synchronized (freshness) {
            freshness.onSample(sample);
        }
    }

    /** Whether a correct leader would propose a client's command now. */
    public boolean isTimeFresh() {
        long agreedMicros = newestState().agreedMicros();
        synchronized (freshness) {
            freshness.at(RunningReplica.nowMicros());
            freshness.onState(agreedMicros, AgreedTime.NONE);
            return freshness.mayPropose();
        }
    }

    private StateTime newestState() {
        return replicas.stream()
                .map(ReplicaHandle::stateTime)
                .max(Comparator.comparingLong(StateTime::sequence))
                .orElseThrow();
    }

    /** Starts the timer, unless the clock is manual. It may block, because it reads the program's clock. */
    public void runOn(ClientWorkers workers) {
        if (periodNanos > 0) {
            workers.every(
                    () -> onTimer(System.nanoTime()),
                    Math.max(TIMER_MILLIS_MIN, TimeUnit.NANOSECONDS.toMillis(periodNanos)));
        }
    }

    /** Ends the periodic readings, so that no further timer of a service fires. */
    public void stop() {
        isStopped = true;
    }

    public void reportNowUnlessClosed() {
        reportUnlessClosed(readClock());
    }

    private void reportUnlessClosed(ClockVerdict verdict) {
        try {
            lastReport = report(verdict);
        } catch (GroupClosedException | GroupStoppedException e) {
            LOG.debug("the group ended before its replicas could report their clocks");
        }
    }

    public List<CompletableFuture<Reply>> reportNow() {
        return report(readClock());
    }

    private List<CompletableFuture<Reply>> report(ClockVerdict verdict) {
        ByteString reading = verdict.command(periodMicros());
        return replicas.stream()
                .filter(ReplicaHandle::isRunning)
                // A program with a manual clock expects each of its readings to do as much as it can.
                .map(replica -> replica.submitAsReplica(
                        periodNanos == 0 ? reading : CoreCommands.paced(reading, replica.dueRunsMax())))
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

    /** Reads the state before the clock, so that a pause in between cannot make agreed time look fresh. */
    private ClockVerdict readClock() {
        long loggedSequence =
                replicas.stream().mapToLong(ReplicaHandle::executed).max().orElse(0);
        StateTime newest = newestState();
        long readingMicros = clock.getAsLong();
        ClockVerdict verdict = ClockVerdict.of(
                readingMicros, newest, loggedSequence, firstKnownMicros(readingMicros), confirmedMicros);
        isReplaying = verdict.standing() == Standing.REPLAYING;
        if (verdict.standing() != Standing.REPLAYING) {
            boolean isWithheld = verdict.standing() == Standing.WITHHELD;
            replicas.forEach(replica -> replica.clockRead(readingMicros, isWithheld));
            logChange(verdict.standing(), readingMicros, isWithheld ? verdict.reportedMicros() : newest.agreedMicros());
            sample(verdict.reportedMicros());
        }
        return verdict;
    }

    /** A new group has no time to compare with. If it lasts beyond this process, the machine's clock checks the program's. */
    private long firstKnownMicros(long readingMicros) {
        return isInFolder ? EpochMicros.of(GroupOptions.DEFAULT.clock().instant()) : readingMicros;
    }

    private synchronized void logChange(Standing now, long readingMicros, long knownMicros) {
        if (now == Standing.PLAUSIBLE) {
            if (standing != now) {
                LOG.info("the clock matches agreed time again");
            }
        } else {
            problem = "the clock shows " + instant(readingMicros) + ", and the group's time is " + instant(knownMicros)
                    + ". "
                    + (now == Standing.BEHIND
                            ? "Correct the clock if it is wrong. Otherwise agreed time stands still until the clocks reach it"
                            : "A jump of more than " + EngineSettings.CLOCK_JUMP_DAYS_MAX
                                    + " days cannot be undone, so the reading is withheld."
                                    + " Correct the clock, or confirm today's date with 'kingcobra replica --confirm-date YYYY-MM-DD' or"
                                    + " EngineSettings.withConfirmedTime");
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
