package org.kingcobra.bft.internal.runtime;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.List;
import java.util.concurrent.TimeUnit;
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
    private long linesLeft = BURST;
    private long countedNanos;
    private long leftOut;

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
            if (!isFirst(failure)) {
                continue;
            }
            if (mayWrite(nowNanos)) {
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

    private boolean isFirst(ServiceFailure failure) {
        FailureKey key = new FailureKey(
                group, failure.service(), failure.during(), failure.thrown().getClass());
        Integer first = FIRST.asMap().putIfAbsent(key, replica);
        return first == null || first == replica;
    }

    private boolean mayWrite(long nowNanos) {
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
