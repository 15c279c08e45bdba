package org.kingcobra.bench.measure;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * CPU time of a whole process. A negative value was not measured.
 *
 * @param compilerNanos the part that the JIT compiler took, which only Linux reports
 */
public record CpuTime(long nanos, long compilerNanos) {
    public static final CpuTime NONE = new CpuTime(Window.NOT_MEASURED, Window.NOT_MEASURED);

    /** Linux counts the time of ended children in hundredths of a second. */
    private static final long TICK_NANOS = 10_000_000;

    /** Where their user time is in /proc/PID/stat, counted from the field after the name. Their system time follows. */
    private static final int ENDED_CHILDREN_FIELD = 13;

    /** Runs a window, and adds the CPU time of this process unless the window has its own. */
    static Window addedTo(Supplier<Window> run) {
        return addedTo(run, List.of(), () -> 0);
    }

    /**
     * Runs a window, and adds the CPU time of this process and of the programs that it has started. A program that ends
     * within the window counts only on Linux, and its JIT compiler counts as work, because each run needs it again.
     */
    public static Window addedWithChildren(Supplier<Window> run) {
        return addedTo(run, ProcessHandle.current().children().toList(), CpuTime::ofEndedChildren);
    }

    private static Window addedTo(Supplier<Window> run, List<ProcessHandle> children, LongSupplier ended) {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        long compilersBefore = ofCompilers(children); // slow, so outside the measured time
        long othersBefore = ofRunning(children) + ended.getAsLong();
        long before = system.getProcessCpuTime();
        Window window = run.get();
        long used = system.getProcessCpuTime() - before + ofRunning(children) + ended.getAsLong() - othersBefore;
        long compilers = compilersBefore < 0 ? Window.NOT_MEASURED : ofCompilers(children) - compilersBefore;
        return window.cpu().equals(NONE) ? window.withCpu(new CpuTime(used, compilers)) : window;
    }

    private static long ofRunning(List<ProcessHandle> children) {
        return children.stream()
                .mapToLong(child ->
                        child.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }

    private static long ofEndedChildren() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return TICK_NANOS
                    * (Long.parseLong(fields[ENDED_CHILDREN_FIELD]) + Long.parseLong(fields[ENDED_CHILDREN_FIELD + 1]));
        } catch (IOException e) {
            return 0; // not Linux
        }
    }

    private static long ofCompilers(List<ProcessHandle> children) {
        long nanos = ofCompilers(ProcessHandle.current())
                + children.stream().mapToLong(CpuTime::ofCompilers).sum();
        return nanos > 0 ? nanos : Window.NOT_MEASURED;
    }

    private static long ofCompilers(ProcessHandle process) {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            return threads.mapToLong(CpuTime::ofCompiler).sum();
        } catch (IOException e) {
            return 0; // not Linux
        }
    }

    private static long ofCompiler(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).contains(" CompilerThre")
                    ? Long.parseLong(
                            Files.readString(thread.resolve("schedstat")).split(" ", -1)[0])
                    : 0;
        } catch (IOException e) {
            return 0; // the thread has just ended
        }
    }
}
