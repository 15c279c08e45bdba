package org.kingcobra.bft.internal.runtime;

import com.google.common.base.Ascii;
import java.util.function.Supplier;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.status.Split;
import org.slf4j.Logger;

/** Writes one line for each change of a replica's health. It is thread-safe. */
final class HealthLog {
    private final int replicaId;
    private final Logger log;
    private Health logged = Health.STARTING;
    private boolean wasReady;

    HealthLog(int replicaId, Logger log) {
        this.replicaId = replicaId;
        this.log = log;
    }

    synchronized void starting() {
        wasReady = false;
        if (logged != Health.STARTING) {
            log.info("{}", changeTo(Health.STARTING, ""));
        }
    }

    /** Reads the health under the lock, so that two threads cannot log changes out of order. A stop is logged with its reason instead. */
    synchronized void update(Supplier<Health> health, long sequence) {
        Health now = health.get();
        if (now == logged || now == Health.STOPPED || logged == Health.STOPPED) {
            return;
        }
        wasReady |= now == Health.READY;
        String line = changeTo(now, " after batch " + sequence + adviceFor(now));
        boolean isJoining = !wasReady && (now == Health.NO_QUORUM || now == Health.LAGGING || now == Health.NOT_VOTING);
        if (now == Health.READY || isJoining) {
            log.info("{}", line);
        } else if (needsOperator(now)) {
            log.error("{}", line);
        } else {
            log.warn("{}", line);
        }
    }

    synchronized void stopped(String reason) {
        if (logged != Health.STOPPED) {
            log.info("{}", changeTo(Health.STOPPED, ": " + reason));
        }
    }

    /** A failure is logged even if the replica has stopped before. */
    synchronized void failed(String reason) {
        log.error(
                "{}",
                logged == Health.STOPPED
                        ? "replica " + replicaId + " has failed: " + reason
                        : changeTo(Health.STOPPED, ": " + reason));
    }

    private String changeTo(Health now, String details) {
        String change = Ascii.toLowerCase("from " + logged + " to " + now);
        logged = now;
        return "replica " + replicaId + " changes its health " + change + details;
    }

    private static boolean needsOperator(Health health) {
        return switch (health) {
            case STUCK, DISK_FULL, OTHER_HISTORY, DIVERGED, SPLIT -> true;
            default -> false;
        };
    }

    private static String adviceFor(Health health) {
        return switch (health) {
            case STOPPED, STARTING, READY -> "";
            case STUCK -> ": its thread has made no progress for a minute or more. Take a thread dump, and restart it";
            case BUSY -> ": its thread has been blocked for five seconds. Look for a slow handler or a full heap";
            case SLOW_DISK ->
                ": a disk is slow or hangs. Check the disks of its data and its history, and that it gets CPU time";
            case DISK_FULL ->
                ": it does not vote. Free space on the disk of its data or its history, and it continues by itself";
            case OTHER_HISTORY -> ": too many voters are in another history. Run 'kingcobra status'";
            case DIVERGED -> ": a service is not deterministic, so it fetches its peers' state. See " + Split.PAGE;
            case SPLIT ->
                ": its results or its state differ from those of too many peers. A service is not deterministic,"
                        + " or its code differs. Leave it running, and follow " + Split.PAGE;
            case AWAITING_BREAKER ->
                ": it needs the votes of all voters. If this persists, run 'kingcobra govern breaker'";
            case NO_QUORUM -> ": too few voters are reachable. If this persists, run 'kingcobra status'";
            case LAGGING -> ": it is catching up with its peers. If this persists, check its CPU, disk and links";
            case NOT_VOTING ->
                ": the group has not admitted it as a voter yet. If this persists, run 'kingcobra status'";
            case CLOCK_AHEAD -> ": it withholds its clock reading. Correct the clock, or confirm today's date";
        };
    }
}
