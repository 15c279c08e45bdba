package org.kingcobra.workload.consortium;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.sim.check.InvariantId.TRUE_RECORDS;

import com.google.common.collect.FluentIterable;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.internal.script.FaultEpisodes;
import org.kingcobra.sim.internal.standalone.ScenarioOption;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/**
 * Runs a {@link ConsortiumRun}. Its group has real signatures, and seven parties if the scenario has at least seven
 * replicas. Otherwise it has four, or seven in one run of six. Histories and backups are real files in a
 * temporary folder, because the shipped readers take paths.
 */
public final class ConsortiumWorkload extends StandaloneWorkload {
    public static final String NAME = "consortium";

    public ConsortiumWorkload() {
        super(NAME, 6, "answers", ScenarioOption.REPLICAS, ScenarioOption.FAULTS);
    }

    private static int parties(Scenario scenario) {
        return scenario.replicas() > 4
                        || !fitsPlan(scenario, 4)
                        || RandomStream.named(scenario.seed(), "parties").below(6) == 0
                ? 7
                : 4;
    }

    /** Other faults than Byzantine ones may also name the first standby or successor, whose id follows the founders. */
    private static boolean fitsPlan(Scenario scenario, int parties) {
        Set<Integer> ids = FluentIterable.from(scenario.plan().faults())
                .filter(Fault.Byzantine.class)
                .transform(Fault.Byzantine::replicaId)
                .toSet();
        return 3 * ids.size() < parties
                && ids.stream().allMatch(id -> id < parties)
                && scenario.plan().faults().stream()
                        .flatMap(fault -> fault.nodes().stream())
                        .allMatch(id -> id <= parties);
    }

    @Override
    public Scenario withFaults(Scenario scenario) {
        return Adversary.withFaults(scenario, parties(scenario));
    }

    @Override
    public void checkPlan(Scenario scenario) {
        checkArgument(
                !scenario.beyondBudget(),
                "the workload consortium cannot have more than f faulty replicas: write 'within'");
        checkArgument(
                fitsPlan(scenario, 7),
                "the workload consortium has at most seven parties: make at most two of the replicas 0 to 6 Byzantine,"
                        + " and name no replica above 7");
        for (Fault fault : scenario.plan().faults()) {
            checkArgument(
                    FaultEpisodes.supports(fault),
                    "the workload consortium cannot inject %s: remove that fault, or choose another workload",
                    fault);
        }
    }

    @Override
    public SimReport run(Scenario scenario) {
        checkPlan(scenario);
        try {
            Path folder = newFolder();
            try {
                return runIn(folder, scenario);
            } finally {
                MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use a temporary folder: name one with space in java.io.tmpdir", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while simulating", e);
        }
    }

    /**
     * The shipped writers sync often, so a run is faster on a file system in memory. It takes a few megabytes there.
     */
    private static Path newFolder() throws IOException {
        Path memory = Path.of("/dev/shm");
        boolean fits = Files.isWritable(memory) && Files.getFileStore(memory).getUsableSpace() > 1 << 30;
        return fits ? Files.createTempDirectory(memory, "kingcobra-sim-") : Files.createTempDirectory("kingcobra-sim-");
    }

    private static SimReport runIn(Path folder, Scenario scenario) throws InterruptedException {
        SimReport.Marks marks = new SimReport.Marks();
        try (ConsortiumRun consortium = new ConsortiumRun(scenario, parties(scenario), folder, marks)) {
            List<Violation> violations = failureOf(consortium).stream()
                    .map(thrown -> InvariantViolationException.violationOf(
                            thrown,
                            consortium.nowMicros(),
                            consortium.oracle.reference().state().sequence(),
                            consortium.story))
                    .toList();
            return new SimReport(
                    scenario,
                    violations,
                    consortium.oracle.reference().state().chainHead(),
                    marks,
                    consortium.adversary.faults.counts(),
                    consortium.adversary.faults.behaviors(),
                    consortium.nowMicros(),
                    consortium.oracle.answers());
        }
    }

    @SuppressWarnings("IllegalCatch") // A bug in the library may throw anything.
    private static Optional<Throwable> failureOf(ConsortiumRun consortium) throws InterruptedException {
        try {
            consortium.live();
            return Optional.empty();
        } catch (IOException | MalformedStateException e) {
            return Optional.of(new InvariantViolationException(
                    TRUE_RECORDS, "a true history or backup cannot be written or read: " + e));
        } catch (RuntimeException | Invariants.BrokenInvariantError e) {
            return Optional.of(e);
        }
    }
}
