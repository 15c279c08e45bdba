package org.kingcobra.bft;

import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Supplier;

/** Starts groups. */
public final class Replicas {
    private Replicas() {}

    /** So many replicas of one state machine in this JVM, without ports or files. */
    public static ReplicaGroup embedded(int n, Supplier<? extends StateMachine> machine) {
        return embedded(n, GroupOptions.DEFAULT, Mount.of(machine));
    }

    /** So many replicas of the mounted services in this JVM, without ports or files. */
    public static ReplicaGroup embedded(int n, Mount... mounts) {
        return embedded(n, GroupOptions.DEFAULT, mounts);
    }

    /**
     * So many replicas of the mounted services in this JVM.
     *
     * @throws GroupStartException if the engine does not start or is not on the class path, or the group does not agree on a time
     */
    public static ReplicaGroup embedded(int n, GroupOptions options, Mount... mounts) {
        return launcher().embedded(n, options, mounts);
    }

    /** The names of the engines on the class path. The first one is the default. */
    public static List<String> engines() {
        return launcher().engines();
    }

    private static Launcher launcher() {
        return ServiceLoader.load(Launcher.class, Replicas.class.getClassLoader())
                .findFirst()
                .orElseThrow(
                        () -> new GroupStartException(
                                "expected META-INF/services of bft-core on the class path: keep these files when you repackage the jar"));
    }

    /** The library's implementation of this class. It is looked up as a service, so the API imports no internals. */
    public interface Launcher {
        ReplicaGroup embedded(int n, GroupOptions options, Mount... mounts);

        List<String> engines();
    }
}
