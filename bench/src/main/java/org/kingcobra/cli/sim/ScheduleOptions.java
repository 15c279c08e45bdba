package org.kingcobra.cli.sim;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.cli.UsageException;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.workload.Workloads;
import picocli.CommandLine.Option;

/** Which schedules are drawn, and how many threads run them. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
final class ScheduleOptions {
    /** The smallest group in which one replica may be faulty. */
    private static final int REPLICAS_MIN = 4;

    static final int SPARE_REPLICAS = 4;
    private static final int STANDBYS_MAX = 33;

    /** More than any machine has cores; each takes memory. */
    private static final int THREADS_MAX = 256;

    @Option(names = "--replicas", paramLabel = "N", defaultValue = "4", description = "of the group; default 4")
    private int replicas;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "what schedules are drawn from; default 1")
    private long seed;

    @Option(
            names = "--faults",
            paramLabel = "KIND",
            split = ",",
            description = "only faults of these kinds: ${COMPLETION-CANDIDATES}")
    private List<FaultKind> faults = List.of();

    @Option(names = "--workload", paramLabel = "NAME", description = "what clients ask for; default is drawn each time")
    private @Nullable String workload;

    @Option(names = "--reconfigure", description = "add four replicas and remove four, and move and replace some")
    private boolean reconfigures;

    @Option(
            names = "--standbys",
            paramLabel = "N",
            description = "further replicas, which replace convicted ones; default 0")
    private int standbys;

    @Option(names = "--threads", paramLabel = "T", description = "runs at a time; default one for each processor")
    private int threads = Runtime.getRuntime().availableProcessors();

    Schedules schedules() throws UsageException {
        int spareReplicas = reconfigures ? SPARE_REPLICAS : 0;
        if (standbys < 0 || standbys > STANDBYS_MAX || (standbys > 0 && reconfigures)) {
            throw new UsageException("expected --standbys from 0 to " + STANDBYS_MAX + ", and none with --reconfigure");
        }
        int most = GroupSize.MAX_REPLICAS - spareReplicas - standbys;
        if (replicas < REPLICAS_MIN || replicas > most) {
            throw new UsageException("expected --replicas from " + REPLICAS_MIN + " to " + most + ", got " + replicas);
        }
        Set<FaultKind> kinds = faults.isEmpty() ? EnumSet.allOf(FaultKind.class) : EnumSet.copyOf(faults);
        return new Schedules(seed, replicas, kinds, workload(workload), spareReplicas, standbys);
    }

    static Optional<String> workload(@Nullable String name) throws UsageException {
        if (name != null && !Workloads.isKnown(name)) {
            throw new UsageException("expected --workload from " + Workloads.names() + ", got '" + name + "'");
        }
        return Optional.ofNullable(name);
    }

    int threads() throws UsageException {
        return threads(threads);
    }

    static int threads(int value) throws UsageException {
        if (value < 1 || value > THREADS_MAX) {
            throw new UsageException("expected --threads from 1 to " + THREADS_MAX + ", got " + value);
        }
        return value;
    }

    static int positive(String option, int value) throws UsageException {
        if (value < 1) {
            throw new UsageException("expected " + option + " of at least 1, got " + value);
        }
        return value;
    }
}
