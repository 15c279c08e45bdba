package org.kingcobra.sim.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apiguardian.api.API;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.FaultKind;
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

    /**
     * Something that a test must reach before it may pass.
     *
     * @param name that of a command, a timer or a condition, or the simple name of the class of an event or a request
     */
    public record Goal(Kind kind, String name) {
        /** A handler is reached by having an effect, a postcondition by running, and a condition by being true. */
        public enum Kind {
            COMMAND,
            TIMER,
            LISTENER,
            POSTCONDITION,
            CONDITION
        }

        @Override
        public String toString() {
            return switch (kind) {
                case COMMAND -> "the command " + name;
                case TIMER -> "the timer " + name;
                case LISTENER -> "the listener of " + name;
                case POSTCONDITION -> "the check after(" + name + ".class, ...)";
                case CONDITION -> "sometimes(\"" + name + "\", ...)";
            };
        }
    }

    /** Learns what the runs of a test have reached. */
    @FunctionalInterface
    public interface Listener {
        /** Ignores all runs. */
        Listener NONE = (_, _, _, _) -> {};

        /** Receives each request of a sequence that has passed. The requests of simulated participants count as set-up. */
        void answered(Object request, RequestedOperation operation, Reply reply, boolean isSetUp);

        /** Receives the goals that a sequence, an example or a schedule has not reached. */
        default void ended(Set<Goal> missed) {}
    }

    /**
     * Hand-written or pasted steps.
     *
     * @param followsSetUp whether the simulator sends the test's set-up first. Otherwise the steps must send it
     */
    public record Example(int clients, boolean followsSetUp, Consumer<ServiceHarness> steps) {}

    /** A sequence that violates an invariant. */
    public final class Failure {
        private final SequenceRun run;

        private Failure(SequenceRun run) {
            this.run = run;
        }

        /** Shrinks the sequence, and returns its report. The text begins with "violates". */
        public String shrink() {
            ValueSimplifier values = new SequenceGenerator(test, run, 0).sample();
            SequenceShrinker shrinker = new SequenceShrinker(
                    run,
                    clients -> create(clients, run.hasReplica()),
                    values,
                    fixedSize.map(Size::clients).orElse(1));
            SequenceRun smallest = shrinker.shrink();
            Set<Integer> needlessSetUp = shrinker.needlessSetUp();
            StepNotes notes = StepNotes.record(
                    test, smallest, create(smallest.view().clients().size(), run.hasReplica()));
            return String.join("\n", new SequenceReport(smallest, test, notes, needlessSetUp).lines(run));
        }
    }

    /** Only nondeterminism needs a second executor to show, so the other sequences save its cost. */
    private static final int REPLICA_EVERY = 3;

    /** One sequence in this many is a {@link WorkflowSearch}. They are more frequent while some code is still wanted. */
    private static final int SEARCH_EVERY = 70;

    private static final int WANTED_SEARCH_EVERY = 25;
    private static final int FIRST_SEARCH = 7;
    private static final int SEARCH_REPLICA_EVERY = 5;

    /** A workflow needs a client for each of its roles. */
    private static final List<Integer> WORKFLOW_CLIENTS = List.of(3, 4, 4, 5);

    /** Random requests, duplicates and outages follow the walks of a run, this many for each client. */
    private static final int REQUESTS_AFTER_WALKS = 2;

    private final TestSpec test;
    private final Optional<Size> fixedSize;
    private final Isolation classes;
    private Runnable heartbeat = () -> {};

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

    /** Calls an observer after each step, also during a search or while a failure is shrunk. It cannot influence a run. */
    public Sequences observedBy(Runnable observer) {
        heartbeat = observer;
        return this;
    }

    /** The same workload, which also reports the goals that each schedule has missed if it is from {@link ServiceSim#workload}. */
    public static Workload reporting(Workload workload, Listener listener) {
        return workload instanceof ServiceWorkload typed
                ? new ServiceWorkload(typed.settings(), typed.steps(), listener)
                : workload;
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

    /** The names of the commands, timers and events that a workload from {@link ServiceSim#workload} has declared as untested; none for other workloads. */
    public static Set<String> untested(Workload workload) {
        return workload instanceof ServiceWorkload typed ? typed.test().untestedNames() : Set.of();
    }

    /** Whether the workload is from {@link ServiceSim#workload}, and has simulated participants. */
    public static boolean hasParticipants(Workload workload) {
        return workload instanceof ServiceWorkload typed
                && !typed.test().participants().isEmpty();
    }

    private SequenceRun create(int clients, boolean hasReplica) {
        SequenceRun run = new SequenceRun(test, classes, clients).observedBy(heartbeat);
        return hasReplica || test.isUpgraded() ? run.withReplica() : run;
    }

    private SequenceRun begin(int clients, boolean hasReplica) {
        return create(clients, hasReplica).begin();
    }

    /**
     * Generates and runs one sequence, or one search of several. Equal arguments give equal sequences.
     *
     * @param number the sequence's position among those of the seed, from 1
     * @param wanted the names of the goals that earlier sequences have not reached
     * @param faults {@code RESTART} allows restarts, and {@code CLIENT} allows duplicated commands
     */
    public Optional<Failure> run(long seed, int number, Set<String> wanted, Set<FaultKind> faults, Listener listener) {
        long own = RandomStream.named(seed, "sequence " + number).nextLong();
        if (number % (wanted.isEmpty() ? SEARCH_EVERY : WANTED_SEARCH_EVERY) == FIRST_SEARCH) {
            return search(WorkflowSearch.ofSequence(test, own), wanted, faults, listener);
        }
        Size size = fixedSize.orElseGet(() -> SequenceGenerator.sizeOf(test, own, number));
        SequenceRun run = begin(size.clients(), number % REPLICA_EVERY == 1);
        new SequenceGenerator(test, run, own).begin(faults).generate(size.operations(), fixedSize.isPresent());
        return finish(run, listener);
    }

    private Optional<Failure> search(
            WorkflowSearch search, Set<String> wanted, Set<FaultKind> faults, Listener listener) {
        Optional<Failure> failure = Optional.empty();
        for (int number = 1; failure.isEmpty() && search.goesOn(); number++) {
            long seed = search.nextSeed();
            Optional<Landmarks.Trail> trail = search.nextTrail();
            int clients = trail.map(Landmarks.Trail::clients)
                    .or(() -> fixedSize.map(Size::clients))
                    .orElse(RandomStream.named(seed, "size").pick(WORKFLOW_CLIENTS));
            Optional<Integer> quota = fixedSize.map(Size::operations);
            SequenceRun run = begin(clients, number % SEARCH_REPLICA_EVERY == 0);
            SequenceGenerator steps = new SequenceGenerator(test, run, seed).begin(faults);
            List<Integer> all = IntStream.range(0, clients).boxed().toList();
            boolean hasWalked = search.walk(
                            steps, new WorkflowSearch.Scope(all, quota, wanted, /* isOpening= */ false), trail)
                    .isPresent();
            steps.generate(
                    quota.orElse(hasWalked ? REQUESTS_AFTER_WALKS : Size.DEFAULT.operations()), quota.isPresent());
            failure = finish(run, listener);
        }
        return failure;
    }

    private Optional<Failure> finish(SequenceRun run, Listener listener) {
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
        run.reportOpenGoals(listener);
        return Optional.empty();
    }

    /** Repeats the requests of a failing schedule as a sequence, if need be with restarts. It is empty if the failure needs more. */
    public Optional<Failure> reproduce(Scenario scenario) {
        List<SequenceStep> steps = new ArrayList<>();
        Optional<String> symptom =
                Simulation.run(scenario, new ServiceWorkload(() -> test, steps::add, Listener.NONE))
                        .violations()
                        .stream()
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
    public void runExample(String name, Example example, Listener listener) {
        try {
            create(example.clients(), /* hasReplica= */ true)
                    .runExample(
                            example,
                            listener,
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
