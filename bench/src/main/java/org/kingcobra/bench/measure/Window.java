package org.kingcobra.bench.measure;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Joiner;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.AbstractHistogram;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/**
 * The measurements of one interval.
 *
 * @param nanos from the first request to the last answer
 * @param latencyNanos the latencies of the requests, if any; do not modify it
 * @param allocatedBytes by the measuring thread; negative if not measured
 */
public record Window(long operations, long nanos, AbstractHistogram latencyNanos, long allocatedBytes, CpuTime cpu) {
    /** Stands for bytes or CPU time that were not measured. */
    public static final long NOT_MEASURED = -1;

    /** The number of significant digits of a latency. */
    public static final int LATENCY_DIGITS = 3;

    public Window {
        checkArgument(operations >= 0, "expected at least 0 operations, got %s", operations);
        checkArgument(nanos > 0, "expected a window of at least 1 ns, got %s", nanos);
    }

    public Window(long operations, long nanos, AbstractHistogram latencyNanos, long allocatedBytes) {
        this(operations, nanos, latencyNanos, allocatedBytes, CpuTime.NONE);
    }

    /**
     * A histogram in which many threads may record. Its range is fixed, and holds every latency. A histogram that resizes
     * itself updates its range without a lock, so it can end with a range below its largest value, and then does not decode.
     */
    static AtomicHistogram sharedLatencies() {
        return new AtomicHistogram(Long.MAX_VALUE, LATENCY_DIGITS);
    }

    /** One line of text, for another process. */
    public String encode() {
        ByteBuffer bytes = ByteBuffer.allocate(latencyNanos.getNeededByteBufferCapacity());
        int length = latencyNanos.encodeIntoByteBuffer(bytes);
        String latencies = Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length));
        return Joiner.on(' ').join(operations, nanos, latencies, allocatedBytes, cpu.nanos(), cpu.compilerNanos());
    }

    /** Reads the result of {@link #encode}. */
    public static Window decode(String line) {
        String[] fields = line.split(" ", -1);
        return new Window(
                Long.parseLong(fields[0]),
                Long.parseLong(fields[1]),
                Histogram.decodeFromByteBuffer(
                        ByteBuffer.wrap(Base64.getDecoder().decode(fields[2])), 0),
                Long.parseLong(fields[3]),
                new CpuTime(Long.parseLong(fields[4]), Long.parseLong(fields[5])));
    }

    public Window withCpu(CpuTime newCpu) {
        return new Window(operations, nanos, latencyNanos, allocatedBytes, newCpu);
    }

    public double perSecond() {
        return operations * (double) TimeUnit.SECONDS.toNanos(1) / nanos;
    }
}
