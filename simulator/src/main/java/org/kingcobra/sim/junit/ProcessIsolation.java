package org.kingcobra.sim.junit;

import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.sim.workload.StateMachineWorkload;
import org.kingcobra.sim.workload.Workload;

/**
 * Gives each start of a replica the test's workload as a new process would have it, with its own classes and fresh static
 * fields. Loading the classes for every start takes longer than the schedule itself. So a replica keeps its classes for as
 * long as they hold nothing but constants.
 */
final class ProcessIsolation {
    static final String STATIC_STATE =
            "the service or its test has static fields that can change: a restart resets them";
    static final String PASSES_WHEN_FRESH =
            "It passes in fresh classes, so its replay will pass too. Look for a static field that an earlier run or test has filled.";

    private record Copy(IsolatingClassLoader classes, Workload workload) {}

    private final IsolatingClassLoader first;
    private final TestMethod method;
    private final List<Copy> byReplica = new ArrayList<>();
    private boolean hasReloaded;

    private ProcessIsolation(Sim sim, TestMethod method) throws ReflectiveOperationException {
        this.first = new IsolatingClassLoader(method.testClass(), sim.serviceClasses());
        this.method = method;
        byReplica.add(load());
    }

    /** Empty if the replicas share the test's classes. It warns if that is because the test cannot be called again. */
    @SuppressWarnings("IllegalCatch") // The test's own code runs once more here.
    static Optional<ProcessIsolation> of(Sim sim, TestMethod method) {
        try {
            return sim.separatesClasses() ? Optional.of(new ProcessIsolation(sim, method)) : Optional.empty();
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            Throwable why = e instanceof InvocationTargetException ? e.getCause() : e;
            System.getLogger(Sim.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            method
                                    + ": all replicas share the classes of the test, so a service with a static cache or with the"
                                    + " order of a hash table may pass. For each replica, the method and its @BeforeAll and"
                                    + " @BeforeEach run again on a new instance, and that ended with " + why);
            return Optional.empty();
        }
    }

    private Copy load() throws ReflectiveOperationException {
        IsolatingClassLoader classes = first.again();
        Workload workload = method.callIn(classes).workload();
        if (workload instanceof StateMachineWorkload plain) {
            var _ = plain.tryInstance(); // Classes that do not fit together fail here.
        }
        return new Copy(classes, workload);
    }

    private Copy reload() {
        try {
            return load();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("expected " + method + " to work each time that it is called", e);
        }
    }

    /** The workload in a replica's present classes, with all that their static fields hold. */
    Workload current(int replicaId) {
        while (byReplica.size() <= replicaId) {
            byReplica.add(reload());
        }
        return byReplica.get(replicaId).workload();
    }

    /** The workload for a replica that starts. */
    Workload start(int replicaId) {
        if (replicaId < byReplica.size() && byReplica.get(replicaId).classes().haveStaticState()) {
            hasReloaded = true;
            byReplica.set(replicaId, reload());
        }
        return current(replicaId);
    }

    /** The workload in classes that nothing has used yet. */
    Workload fresh() {
        return reload().workload();
    }

    boolean haveStaticState() {
        return hasReloaded || byReplica.stream().anyMatch(copy -> copy.classes().haveStaticState());
    }
}
