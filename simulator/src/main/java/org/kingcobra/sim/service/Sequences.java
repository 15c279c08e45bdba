package org.kingcobra.sim.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.internal.check.OutcomeListener;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.service.SequenceStep.Lifecycle;
import org.kingcobra.sim.workload.Workload;

/**
 * Property-based testing of a typed service with command sequences, for {@code @SimTest} and jqwik.
 *
 * <p>A schedule spends nearly all its time on the ordering protocol, which a service never sees. A <i>sequence</i> gives requests,
 * running time, outages, restarts and the upgrade directly to the shipped executor. It is a plain list of steps, so a failure can be shrunk by
 * deleting steps, and printed as Java.
 */
@API(status = API.Status.INTERNAL)
public final class Sequences {
    /**
     * The classes in which a run executes the service. Each workload comes from {@link ServiceSim#workload}.
     *
     * @param oracle is asked once for each run
     * @param replica is asked at each start of the replica, with the number of that start from 0
     */
    public record Isolation(Supplier<Workload> oracle, IntFunction<Workload> replica) {}

    /** A sequence that violates an invariant. */
    public final class Failure {
        private final SequenceRun run;

        private Failure(SequenceRun run) {
            this.run = run;
        }

        /** Shrinks the sequence, and returns its report. The text begins with "violates". */
        public String shrink() {
            ValueSimplifier values = new SequenceGenerator(test, run, 0).sample();
            SequenceRun smallest = new SequenceShrinker(
                            run,
                            clients -> begin(clients, run.hasReplica()),
                            values,
                            fixedSize.map(Size::clients).orElse(1))
                    .shrink();
            return String.join("\n", new SequenceReport(smallest, test).lines(run));
        }
    }

    /** Only nondeterminism needs a second executor to show, so the other sequences save its cost. */
    private static final int REPLICA_EVERY = 3;

    private final ServiceSim<?> test;
    private final Optional<Size> fixedSize;
    private final Isolation classes;

    /**
     * Creates the sequences of a test.
     *
     * @param workload from {@link ServiceSim#workload}
     * @param fixedSize the clients and their requests; random if empty
     */
    public Sequences(Workload workload, Optional<Size> fixedSize, Isolation classes) {
        this.fixedSize = fixedSize;
        this.test = ServiceWorkload.testOf(workload);
        this.classes = classes;
    }

    /** The classes that implement the services of a workload from {@link ServiceSim#workload}. */
    public static List<Class<?>> serviceClasses(Workload workload) {
        return ServiceWorkload.testOf(workload).mounts().stream()
                .<Class<?>>map(Services::implementationClass)
                .toList();
    }

    /** The name of the service under test; empty unless the workload is from {@link ServiceSim#workload}. */
    public static Optional<String> serviceName(Workload workload) {
        return workload instanceof ServiceWorkload typed
                ? Optional.of(typed.test().mount().name())
                : Optional.empty();
    }

    /** Whether the workload is from {@link ServiceSim#workload}, and has simulated participants. */
    public static boolean hasParticipants(Workload workload) {
        return workload instanceof ServiceWorkload typed
                && !typed.test().participants().isEmpty();
    }

    private SequenceRun begin(int clients, boolean hasReplica) {
        SequenceRun run = new SequenceRun(test, classes, clients);
        return (hasReplica || test.isUpgraded() ? run.withReplica() : run).begin();
    }

    /**
     * Generates and runs one sequence. Equal arguments give equal sequences.
     *
     * @param number the sequence's position among those of the seed, from 1
     * @param faults {@code RESTART} allows restarts, and {@code CLIENT} allows duplicated commands
     */
    public Optional<Failure> run(long seed, int number, Set<FaultKind> faults, OutcomeListener listener) {
        long own = RandomStream.named(seed, "sequence " + number).nextLong();
        Size size = fixedSize.orElseGet(() -> SequenceGenerator.sizeOf(test, own, number));
        SequenceRun run = begin(size.clients(), number % REPLICA_EVERY == 1);
        new SequenceGenerator(test, run, own).generate(size.operations(), fixedSize.isPresent(), faults);
        test.cost().count(run.finish());
        if (run.hasFailed()) {
            return Optional.of(new Failure(run));
        }
        for (SequenceRun.Result result : run.results()) {
            listener.answered(
                    result.step().request(),
                    result.operation(),
                    result.reply(),
                    result.step().isScripted());
        }
        run.actResults()
                .values()
                .forEach(result -> listener.answered(
                        result.step().request(), result.operation(), result.reply(), /* isSetUp= */ true));
        listener.ended(run.services());
        return Optional.empty();
    }

    /** Repeats the requests of a failing schedule as a sequence, if need be with restarts. It is empty if the failure needs more. */
    public Optional<Failure> reproduce(Scenario scenario) {
        List<SequenceStep> steps = new ArrayList<>();
        Optional<String> symptom = Simulation.run(scenario, new ServiceWorkload(test, steps::add)).violations().stream()
                .findFirst()
                .map(SequenceShrinker::symptomOf);
        for (boolean restarts : List.of(false, true)) {
            SequenceRun run = begin(scenario.load().clients(), /* hasReplica= */ true);
            for (SequenceStep step : steps) {
                if (restarts) {
                    run.apply(Lifecycle.RESTART);
                }
                run.apply(step);
            }
            if (run.finish().hasFailed()
                    && run.violation().map(SequenceShrinker::symptomOf).equals(symptom)) {
                return Optional.of(new Failure(run));
            }
        }
        return Optional.empty();
    }

    /**
     * Runs hand-written or pasted steps under the test's checks.
     *
     * @throws AssertionError from the step that violates an invariant
     */
    public void runExample(String name, int clients, Consumer<ServiceHarness> example) {
        try {
            new SequenceRun(test, classes, clients)
                    .withReplica()
                    .runExample(
                            example,
                            found ->
                                    new AssertionError(name + " " + String.join("\n", SequenceReport.describe(found))));
        } catch (RefusedException refused) {
            throw new AssertionError(
                    name + " needs the answer to a request that the service refuses as " + refused.getMessage()
                            + ". If that refusal is your fix, assert it, and delete the steps after it.",
                    refused);
        }
    }
}
