package org.kingcobra.bench.measure;

/** Warms up each system for as long as it needs. One fixed time would measure the compiler in the system with most code. */
public final class WarmUp {
    static final int WINDOWS_MAX = 20;

    private static final double COMPILER_SHARE_MAX = 0.1;

    private WarmUp() {}

    /** Runs windows until the JIT compiler takes less than a tenth of the CPU time or of one core, and 20 at most. */
    public static void run(InterleavedRuns.MeasuredSystem system, long windowNanos) {
        run(system, windowNanos, WINDOWS_MAX);
    }

    /** The same with another limit. */
    public static void run(InterleavedRuns.MeasuredSystem system, long windowNanos, int windowsMax) {
        for (int i = 0; i < windowsMax; i++) {
            CpuTime cpu = system.measure(windowNanos).cpu();
            if (cpu.compilerNanos() >= 0
                    && cpu.compilerNanos() < COMPILER_SHARE_MAX * Math.max(cpu.nanos(), windowNanos)) {
                return;
            }
        }
    }
}
