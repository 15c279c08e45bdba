package org.kingcobra.sim.junit;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.sim.workload.Workload;

/**
 * Gives each start of a replica the test's workload as a new process would have it, with its own classes and fresh static
 * fields. Loading the classes for every start takes longer than the schedule itself. So a replica keeps its classes for as
 * long as they hold nothing but constants.
 */
final class Processes {
    static final int NO_REPLICA = -1;

    private record Copy(SeparateClasses classes, Workload workload) {}

    private final SeparateClasses first;
    private final Class<?> test;
    private final Method method;
    private final List<Copy> byReplica = new ArrayList<>();
    private boolean hasReloaded;

    /** @throws ReflectiveOperationException if the test cannot be loaded or called again */
    Processes(Class<?> test, Method method, int replicas) throws ReflectiveOperationException {
        this.first = new SeparateClasses(test);
        this.test = test;
        this.method = method;
        while (byReplica.size() < replicas) {
            byReplica.add(load());
        }
    }

    private Copy load() throws ReflectiveOperationException {
        SeparateClasses classes = first.again();
        return new Copy(classes, classes.workload(test, method));
    }

    private Copy reload() {
        try {
            return load();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("expected " + method + " to work each time that it is called", e);
        }
    }

    /** The workload for a replica that starts. With {@link #NO_REPLICA}, it is always {@link #fresh}. */
    Workload start(int replicaId) {
        if (replicaId == NO_REPLICA) {
            return fresh();
        }
        while (byReplica.size() <= replicaId) { // A replay string may name more replicas than its annotation.
            byReplica.add(reload());
        }
        if (byReplica.get(replicaId).classes().haveStaticState()) {
            hasReloaded = true;
            byReplica.set(replicaId, reload());
        }
        return byReplica.get(replicaId).workload();
    }

    /** The workload in classes that nothing has used yet. */
    Workload fresh() {
        return reload().workload();
    }

    boolean haveStaticState() {
        return hasReloaded || byReplica.stream().anyMatch(copy -> copy.classes().haveStaticState());
    }
}
