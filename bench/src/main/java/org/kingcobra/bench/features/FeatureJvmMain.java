package org.kingcobra.bench.features;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.compare.BenchJvmMain;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.CpuTime;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.measure.Window;

/**
 * The program in the JVM that runs the jobs. {@code DOOR JOB SIZE NANOS} repeats a job for one window, and {@code plain
 * NANOS} sends plain payments. A request to stop closes the site and its door.
 */
public final class FeatureJvmMain {
    /** The request for plain payments. */
    public static final String PLAIN = "plain";

    private final Map<String, Load> loads = new HashMap<>();
    private final Map<DoorKind, Door> doors = new EnumMap<>(DoorKind.class);
    private @Nullable Site site;

    private FeatureJvmMain() {}

    public static void main(String[] arguments) throws IOException {
        BenchJvmMain.serve(new FeatureJvmMain()::answer);
    }

    /** The request for a job, without the window's length. */
    public static String request(FeatureRow row, int size) {
        return row.door().name() + " " + row.job().name() + " " + size;
    }

    private String answer(String request) throws IOException {
        if (request.equals(BenchJvmMain.STOP)) {
            Optional.ofNullable(site).ifPresent(Site::close);
            site = null;
            doors.clear();
            loads.clear();
            return "";
        }
        int end = request.lastIndexOf(' ');
        Load load = loads.computeIfAbsent(request.substring(0, end), this::prepare);
        return CpuTime.addedWithChildren(() -> load.run(Long.parseLong(request.substring(end + 1))))
                .encode();
    }

    private Load prepare(String request) {
        return unchecked(() -> {
            if (site == null) {
                site = new Site(Files.createTempDirectory("site"));
            }
            Site current = site;
            if (request.equals(PLAIN)) {
                return LedgerJobs.plain(current);
            }
            String[] words = request.split(" ", -1);
            Door door = doors.computeIfAbsent(DoorKind.valueOf(words[0]), kind -> unchecked(() -> kind.open(current)));
            int size = Integer.parseInt(words[2]);
            Job.Run job = Job.valueOf(words[1]).prepare(current, door, size);
            return nanos -> unchecked(() -> repeat(job, size, nanos));
        });
    }

    /** A window holds whole jobs, and at least one. */
    private static Window repeat(Job.Run job, int size, long nanos) throws IOException, InterruptedException {
        long start = System.nanoTime();
        long units = 0;
        do {
            job.run();
            units += size;
        } while (System.nanoTime() - start < nanos);
        return new Window(units, System.nanoTime() - start, new Histogram(Window.LATENCY_DIGITS), Window.NOT_MEASURED);
    }

    @SuppressWarnings("IllegalCatch") // Callable declares it
    private static <T> T unchecked(Callable<T> work) {
        try {
            return work.call();
        } catch (LoadFailedException e) {
            throw e;
        } catch (Exception e) {
            throw new LoadFailedException("the job failed: " + Throwables.getRootCause(e), e);
        }
    }
}
