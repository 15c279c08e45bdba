package org.kingcobra.bench.jmh;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bench.ledger.UnreplicatedLedger;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Random transfers in the bare ledger; neither ordered nor signed. */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@OperationsPerInvocation(UnreplicatedLedger.BATCH_TRANSFERS)
@SuppressWarnings({"NullAway.Init", "VisibilityModifier"}) // JMH sets and reads the fields
public class TransferBenchmark {
    /** The shipped ledger. */
    @State(Scope.Thread)
    public static class Ours {
        @Param("10000000")
        public int coins;

        private UnreplicatedLedger ledger;

        @Setup(Level.Trial)
        public void mint() {
            ledger = new UnreplicatedLedger(coins);
        }

        @Setup(Level.Invocation)
        public void prepare() {
            ledger.prepare();
        }
    }

    /** The cost of the measured calls. JMH's profilers would count the load generator too. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Cost {
        private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

        public long operations;
        public long cpuNanos;
        public long allocatedBytes;

        @Setup(Level.Iteration)
        public void reset() {
            operations = 0;
            cpuNanos = 0;
            allocatedBytes = 0;
        }

        void add(Runnable batch) {
            allocatedBytes -= THREADS.getCurrentThreadAllocatedBytes();
            cpuNanos -= THREADS.getCurrentThreadCpuTime();
            batch.run();
            cpuNanos += THREADS.getCurrentThreadCpuTime();
            allocatedBytes += THREADS.getCurrentThreadAllocatedBytes();
            operations += UnreplicatedLedger.BATCH_TRANSFERS;
        }
    }

    @Benchmark
    public void transfer(Ours ours, Cost cost) {
        cost.add(ours.ledger::execute);
    }
}
