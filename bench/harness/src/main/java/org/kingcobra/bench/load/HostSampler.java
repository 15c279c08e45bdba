package org.kingcobra.bench.load;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.DoubleSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bench.load.internal.HostLoad;

/** Measures the use of this host's cores from its creation on. In a container with a CPU limit, that limit is the host. */
final class HostSampler {
    /** The system counts CPU time in ticks of up to 10 ms. */
    private static final long SAMPLE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final DoubleSummaryStatistics shares = new DoubleSummaryStatistics();
    private final long startNanos = System.nanoTime();
    private final long cpuNanosBefore = system.getProcessCpuTime();
    private long sampledNanos = startNanos;

    HostSampler() {
        var _ = system.getCpuLoad(); // Each call reports the time since the last call by anybody in this JVM.
    }

    void sample() {
        if (System.nanoTime() - sampledNanos >= SAMPLE_NANOS_MIN) {
            sampledNanos = System.nanoTime();
            double share = system.getCpuLoad();
            if (share >= 0) {
                shares.accept(share);
            }
        }
    }

    /** Empty if too little time has passed. */
    Optional<HostLoad> end() {
        sample();
        if (sampledNanos == startNanos) {
            return Optional.empty();
        }
        int cores = Runtime.getRuntime().availableProcessors();
        double own = (double) (system.getProcessCpuTime() - cpuNanosBefore) / (System.nanoTime() - startNanos) / cores;
        return Optional.of(HostLoad.of(cores, shares.getCount() == 0 ? Double.NaN : shares.getAverage(), own));
    }
}
