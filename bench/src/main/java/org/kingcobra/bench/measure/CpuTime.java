package org.kingcobra.bench.measure;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * CPU time of a whole process. A negative value was not measured.
 *
 * @param compilerNanos the part that the JIT compiler took, which only Linux reports
 */
public record CpuTime(long nanos, long compilerNanos) {
    public static final CpuTime NONE = new CpuTime(Window.NOT_MEASURED, Window.NOT_MEASURED);

    /** Runs a window, and adds the CPU time of this process unless the window has its own. */
    static Window addedTo(Supplier<Window> run) {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        long compilersBefore = ofCompilers(); // slow, so outside the measured time
        long before = system.getProcessCpuTime();
        Window window = run.get();
        long used = system.getProcessCpuTime() - before;
        long compilers = compilersBefore < 0 ? Window.NOT_MEASURED : ofCompilers() - compilersBefore;
        return window.cpu().equals(NONE) ? window.withCpu(new CpuTime(used, compilers)) : window;
    }

    private static long ofCompilers() {
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            long nanos = threads.mapToLong(CpuTime::ofCompiler).sum();
            return nanos > 0 ? nanos : Window.NOT_MEASURED;
        } catch (IOException e) {
            return Window.NOT_MEASURED;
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
