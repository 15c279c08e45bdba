package org.kingcobra.sim.junit;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.kingcobra.bft.internal.util.TestEffort;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.service.Sequences;
import org.kingcobra.sim.workload.Workload;

/**
 * The first stage of a test: its examples and its command sequences. {@code @SimTest} and jqwik both run them through this class.
 *
 * <p>The oracle uses the test's own classes, so that checks can reach the test's fields. Static fields there keep the contents of
 * earlier sequences, and a failure that needs those would not replay. So if static fields can change, a failure is searched again and
 * shrunk in fresh classes.
 */
@API(status = API.Status.INTERNAL)
public final class SequenceStage {
    static final String REPLAY_PREFIX = "sequence:";

    private static final Pattern REPLAY = Pattern.compile(REPLAY_PREFIX + "(-?\\d{1,19}):(\\d{1,9})(?::(.+))?");
    private static final int PROCESSES = 4;

    /** Loading the classes again costs more than a sequence, so only some sequences reset static fields at each start. */
    private static final int RELOADING_EVERY = 18;

    private static final int FRESH_SEARCHES = 50;

    /** The budget of the search for open goals. It is several times the default effort, whatever the test's own size is. */
    private static final int LONGER_SEQUENCES_MAX = 500;

    private static final int LONGER_REQUESTS_MAX = 80_000;

    /** Code that was hard to reach needs more than one run, so that search stops only after a multiple of this many sequences. */
    private static final int LONGER_ROUND = 50;

    private final Sim sim;
    private final Optional<ProcessIsolation> processes;
    private final CommandTally tally;
    private Progress progress = Progress.silent();
    private boolean isFinished;
    private int lastNumber;
    /** The goal of the longer search; empty before it. It is part of a replay string, because it changes the sequences. */
    private Set<String> wanted = Set.of();

    SequenceStage(Sim sim, Optional<ProcessIsolation> processes, CommandTally tally) {
        this.sim = sim;
        this.processes = processes;
        this.tally = tally;
    }

    /**
     * The stage of a test that JUnit Jupiter does not run. It checks determinism and runs the examples at once.
     *
     * @param method the code of the description, which each replica calls in its own classes
     * @param instance the object of that method; empty if the method is static
     */
    public static SequenceStage of(Consumer<Sim> description, Method method, Optional<Object> instance) {
        Sim sim = new Sim();
        description.accept(sim);
        checkArgument(sim.hasTypedService(), "expected a description that calls sim.service(...)");
        sim.workload().checkServices();
        SequenceStage stage = new SequenceStage(
                sim,
                ProcessIsolation.of(
                        sim,
                        new TestMethod(
                                instance.<Class<?>>map(Object::getClass).orElse(method.getDeclaringClass()),
                                method,
                                instance.stream().toList())),
                new CommandTally(sim.workload()));
        stage.reportTo(Progress.logged(method.getDeclaringClass().getName()));
        stage.runExamples();
        return stage;
    }

    void reportTo(Progress output) {
        progress = output;
    }

    /**
     * Ends a test whose sequences have all passed, and warns of each query that never succeeded. Only the first call counts.
     *
     * @throws AssertionError if a handler never has an effect, a check never runs or a condition is never true, even in a longer search
     */
    public void finish(long seed) {
        if (!isFinished) {
            isFinished = true;
            requireAllGoals(seed)
                    .forEach(line -> System.getLogger(Sim.class.getName()).log(System.Logger.Level.WARNING, line));
        }
    }

    /** Searches longer for the open goals, and returns the remaining warnings. It fails if a goal stays open. */
    List<String> requireAllGoals(long seed) {
        searchLonger(seed);
        return tally.requireAllGoals("The search has used its budget of " + scaled(LONGER_SEQUENCES_MAX)
                + " further sequences or " + scaled(LONGER_REQUESTS_MAX) + " further requests. To multiply it, set -D"
                + TestEffort.EFFORT + ".");
    }

    /** A low effort shortens a test, but must not make it fail. */
    private static int scaled(int budget) {
        return Math.max(budget, TestEffort.of(System.getProperties(), 0).scale(budget));
    }

    /** Runs further sequences while a goal is open. Only the first call counts. */
    void searchLonger(long seed) {
        if (!wanted.isEmpty()) {
            return;
        }
        wanted = tally.wanted();
        long before = tally.requestCount();
        int requestsMax = scaled(LONGER_REQUESTS_MAX);
        for (int count = 0;
                count < scaled(LONGER_SEQUENCES_MAX) && tally.requestCount() - before < requestsMax;
                count++) {
            if (count % LONGER_ROUND == 0 && tally.wanted().isEmpty()) {
                return;
            }
            progress.begin(() -> "searching longer, with " + (tally.requestCount() - before) + " of at most "
                    + requestsMax + " further requests" + tally.stillWanted());
            runOne(seed, lastNumber + 1);
        }
    }

    void runExamples() {
        int number = 0;
        for (Sequences.Example example : sim.examples()) {
            String name = "example " + ++number;
            progress.begin(() -> "in " + name + " of " + sim.examples().size());
            fresh().runExample(name, example, tally);
        }
    }

    /** Runs the sequences of a seed from the first on. */
    void runAll(long seed, int count) {
        for (int number = 1; number <= count; number++) {
            describe("sequence " + number + " of " + count);
            runOne(seed, number);
        }
    }

    private void describe(String sequence) {
        progress.begin(
                () -> "in " + sequence + ", with " + tally.requestCount() + " requests so far" + tally.stillWanted());
    }

    void replay(String replay) {
        Matcher parts = REPLAY.matcher(replay);
        checkArgument(parts.matches(), "expected a replay string such as sequence:1:7, got %s", replay);
        long seed = Long.parseLong(parts.group(1));
        int number = Integer.parseInt(parts.group(2));
        wanted = parts.group(3) == null ? Set.of() : Set.copyOf(Splitter.on(',').splitToList(parts.group(3)));
        describe("the replayed sequence");
        check(fresh(), seed, number, "");
        run(seed, number);
    }

    /**
     * Runs one sequence.
     *
     * @param number from 1
     * @throws AssertionError with the shrunk case, if the sequence violates an invariant
     */
    public void run(long seed, int number) {
        describe("sequence " + number);
        runOne(seed, number);
    }

    private void runOne(long seed, int number) {
        lastNumber = Math.max(lastNumber, number);
        Optional<Sequences.Failure> failure = find(reusing(number % RELOADING_EVERY == 1), seed, number);
        if (failure.isEmpty()) {
            return;
        }
        isFinished = true; // The tally of a test that ends early says nothing.
        if (!hasStaticState()) {
            throw error(failure.get(), seed, number, "");
        }
        for (int next = number; next < number + FRESH_SEARCHES; next++) {
            check(fresh(), seed, next, "\n" + ProcessIsolation.STATIC_STATE);
        }
        throw error(failure.get(), seed, number, "\n" + ProcessIsolation.PASSES_WHEN_FRESH);
    }

    /** The report of a failing schedule as a shrunk sequence; empty if the failure needs the ordering protocol. */
    Optional<String> explain(Scenario failing) {
        return (hasStaticState() ? fresh() : reusing(false)).reproduce(failing).map(Sequences.Failure::shrink);
    }

    private void check(Sequences sequences, long seed, int number, String note) {
        find(sequences, seed, number).ifPresent(failure -> {
            throw error(failure, seed, number, note);
        });
    }

    @SuppressWarnings("IllegalCatch") // The test's own code runs in there.
    private Optional<Sequences.Failure> find(Sequences sequences, long seed, int number) {
        try {
            return sequences.run(seed, number, wanted, sim.faultKinds(), tally);
        } catch (RuntimeException | Error e) {
            throw new AssertionError("sequence " + number + " was stopped by " + e + replayLine(seed, number), e);
        }
    }

    private AssertionError error(Sequences.Failure failure, long seed, int number, String note) {
        progress.begin(() -> "shrinking a failure of sequence " + number);
        return new AssertionError("sequence " + number + " " + failure.shrink() + note + replayLine(seed, number));
    }

    private String replayLine(long seed, int number) {
        String aim = wanted.isEmpty() ? "" : ":" + String.join(",", new TreeSet<>(wanted));
        return "\nreplay: @SimTest(replay = \"" + REPLAY_PREFIX + seed + ":" + number + aim + "\")";
    }

    private boolean hasStaticState() {
        return processes.filter(ProcessIsolation::haveStaticState).isPresent();
    }

    private Sequences reusing(boolean reloads) {
        return new Sequences(
                        sim.workload(),
                        sim.size(),
                        new Sequences.Isolation(sim::workload, start -> process(start % PROCESSES, reloads)))
                .observedBy(progress::tick);
    }

    /** The oracle gets a process of its own, and no start sees what an earlier one has left in static fields. */
    private Sequences fresh() {
        return new Sequences(
                        sim.workload(),
                        sim.size(),
                        new Sequences.Isolation(
                                () -> process(PROCESSES, true), start -> process(start % PROCESSES, true)))
                .observedBy(progress::tick);
    }

    private Workload process(int id, boolean reloads) {
        return processes.map(all -> reloads ? all.start(id) : all.current(id)).orElse(sim.workload());
    }
}
