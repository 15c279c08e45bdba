package org.kingcobra.cli.sim;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.cli.UsageException;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.scenario.Geography;
import picocli.CommandLine.Option;

/** The options that choose the schedules and the number of threads. */
final class ScheduleOptions {
    /** The smallest group in which one replica may be faulty. */
    private static final int REPLICAS_MIN = 4;

    static final int SPARE_REPLICAS = 4;
    private static final int STANDBYS_MAX = 33;

    /** This is more than any machine has cores. Each thread needs memory. */
    private static final int THREADS_MAX = 256;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            defaultValue = "4",
            description = "the number of replicas (default: 4)")
    private int replicas;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "the random seed of the schedules (default: 1)")
    private long seed;

    @Option(
            names = "--faults",
            paramLabel = "KIND",
            split = ",",
            description = "inject only faults of these kinds: ${COMPLETION-CANDIDATES}")
    private List<FaultKind> faults = List.of();

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            description = "the clients' workload (default: varies from schedule to schedule)")
    private @Nullable String workload;

    @Option(
            names = "--reconfigure",
            description = "also test membership changes: add four replicas, remove four, and move and replace some")
    private boolean reconfigures;

    @Option(
            names = "--standbys",
            paramLabel = "N",
            description = "the number of standbys, which replace convicted replicas (default: 0)")
    private int standbys;

    @Option(
            names = "--geography",
            paramLabel = "TEXT",
            description = "the simulated network's latency and bandwidth: continent, world, thin, far-replica, rules"
                    + " such as rtt=80,mbit=20, or random for a new choice in each schedule (default: none)")
    private String geography = "";

    @Option(
            names = "--threads",
            paramLabel = "T",
            description = "the number of parallel runs (default: one for each processor)")
    private int threads = Runtime.getRuntime().availableProcessors();

    Schedules schedules() {
        int spareReplicas = reconfigures ? SPARE_REPLICAS : 0;
        if (standbys < 0 || standbys > STANDBYS_MAX || (standbys > 0 && reconfigures)) {
            throw new UsageException(
                    "invalid --standbys: expected 0 to " + STANDBYS_MAX + ", and none with --reconfigure");
        }
        int most = GroupSize.MAX_REPLICAS - spareReplicas - standbys;
        UsageException.checkRange("--replicas", replicas, REPLICAS_MIN, most, "");
        Set<FaultKind> kinds = faults.isEmpty() ? EnumSet.allOf(FaultKind.class) : EnumSet.copyOf(faults);
        Schedules schedules =
                new Schedules(seed, replicas, kinds, workload(workload), spareReplicas, standbys, geography);
        var _ = UsageException.checked("invalid --geography: ", () -> Geography.of(geography, seed, replicas));
        return UsageException.checked("invalid options: ", () -> {
            schedules.workload().ifPresent(name -> StandaloneWorkload.checkSupports(name, schedules.options()));
            return schedules;
        });
    }

    static Optional<String> workload(@Nullable String name) {
        if (name != null && !Schedules.WORKLOADS.contains(name)) {
            throw new UsageException(
                    "unknown --workload: expected one of " + Schedules.WORKLOADS + ", got '" + name + "'");
        }
        return Optional.ofNullable(name);
    }

    int threads() {
        return threads(threads);
    }

    static int threads(int value) {
        UsageException.checkRange("--threads", value, 1, THREADS_MAX, "");
        return value;
    }
}
