package org.kingcobra.bench.measure;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * CPU time of a whole process. A negative value was not measured.
 *
 * @param compilerNanos the part that the JIT compiler took, which only Linux reports
 */
public record CpuTime(long nanos, long compilerNanos) {
    public static final CpuTime NONE = new CpuTime(Window.NOT_MEASURED, Window.NOT_MEASURED);

    /** Of this process since its start. */
    static CpuTime now() {
        return new CpuTime(
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime(), ofCompilers());
    }

    CpuTime since(CpuTime before) {
        return new CpuTime(
                nanos - before.nanos,
                before.compilerNanos < 0 ? Window.NOT_MEASURED : compilerNanos - before.compilerNanos);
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
