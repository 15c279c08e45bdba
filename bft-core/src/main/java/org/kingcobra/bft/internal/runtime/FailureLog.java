package org.kingcobra.bft.internal.runtime;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.internal.execution.RefusedWork;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.model.Digest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the exceptions of one replica's services with their stack traces, at a limited rate. If several replicas of a
 * process meet the same failure, only the first one logs it.
 */
public final class FailureLog {
    public static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);

    private record FailureKey(Digest group, String service, String during, Class<?> thrown) {}

    /** The first replica of this process that met each of the latest failures. */
    private static final Cache<FailureKey, Integer> FIRST =
            CacheBuilder.newBuilder().maximumSize(1_000).build();

    /** The number of lines that may be written at once. Further lines are rate-limited. */
    private static final int BURST = 10;

    private static final long NANOS_PER_LINE = TimeUnit.SECONDS.toNanos(10);

    private final Digest group;
    private final int replica;
    private final Logger log;
    private final LineRate errors = new LineRate();

    /** Any client can cause refusals, so they must not use up the lines for bugs. */
    private final LineRate warnings = new LineRate();

    private long leftOut;
    private long refusalsLeftOut;

    public FailureLog(Digest group, int replica, Logger log) {
        this.group = group;
        this.replica = replica;
        this.log = log;
    }

    /**
     * Logs as many failures as the rate limit allows, and returns their number.
     *
     * @param nowNanos the time on a monotonic clock
     */
    public synchronized int write(List<ServiceFailure> failures, long nowNanos) {
        int written = 0;
        for (ServiceFailure failure : failures) {
            if (!isFirst(failure.service(), failure.during(), failure.thrown().getClass())) {
                continue;
            }
            if (errors.mayWrite(nowNanos)) {
                String others = leftOut == 0 ? "" : " (" + leftOut + " failures before it are not logged)";
                log.error(
                        "replica {}: service {} failed at {}: fix this bug in the service{}",
                        replica,
                        failure.service(),
                        failure.during(),
                        others,
                        failure.thrown());
                leftOut = 0;
                written++;
            } else {
                leftOut++;
            }
        }
        return written;
    }

    /** Logs as many refusals as their own rate limit allows. A later call logs the number of the others. */
    public synchronized void warn(List<RefusedWork> refusals, long nowNanos) {
        if (refusalsLeftOut > 0 && warnings.mayWrite(nowNanos)) {
            log.warn(
                    "replica {}: at least {} more timers or expiries were refused, and are not logged",
                    replica,
                    refusalsLeftOut);
            refusalsLeftOut = 0;
        }
        for (RefusedWork refused : refusals) {
            if (!isFirst(refused.service(), refused.during(), RefusedWork.class)) {
                continue;
            }
            if (warnings.mayWrite(nowNanos)) {
                log.warn("replica {}: {}", replica, refused.message());
            } else {
                refusalsLeftOut++;
            }
        }
    }

    private boolean isFirst(String service, String during, Class<?> kind) {
        FailureKey key = new FailureKey(group, service, during, kind);
        Integer first = FIRST.asMap().putIfAbsent(key, replica);
        return first == null || first == replica;
    }

    private static final class LineRate {
        private long linesLeft = BURST;
        private long countedNanos;

        boolean mayWrite(long nowNanos) {
            long earned = (nowNanos - countedNanos) / NANOS_PER_LINE;
            linesLeft = Math.min(BURST, linesLeft + earned);
            countedNanos = linesLeft == BURST ? nowNanos : countedNanos + earned * NANOS_PER_LINE;
            if (linesLeft == 0) {
                return false;
            }
            linesLeft--;
            return true;
        }
    }
}
