package org.kingcobra.bft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.Identity;

/**
 * Starts embedded groups, and replicas of groups on several machines. Each start first runs the determinism check of
 * docs/reference/determinism.md, which makes an additional instance of each service.
 */
@API(status = API.Status.STABLE)
public final class Replicas {
    private Replicas() {}

    /** Starts n replicas of one state machine in this JVM, without ports or files. */
    public static ReplicaGroup embedded(int n, Supplier<? extends StateMachine> machine) {
        return embedded(n, GroupOptions.DEFAULT, Mount.of(machine));
    }

    /** Starts n replicas of the mounted services in this JVM, without ports or files. */
    public static ReplicaGroup embedded(int n, Mount... mounts) {
        return embedded(n, GroupOptions.DEFAULT, mounts);
    }

    /**
     * Starts n replicas of the mounted services in this JVM.
     *
     * @throws IllegalArgumentException if a service fails the determinism check
     * @throws GroupStartException if the engine does not start or is not on the class path, or the group does not agree
     *     on a time
     */
    public static ReplicaGroup embedded(int n, GroupOptions options, Mount... mounts) {
        return launcher().embedded(n, options, mounts);
    }

    /** As {@link #join(GroupConfig, int, ReplicaOptions, Mount...)}, with the default options. */
    public static ReplicaServer join(GroupConfig config, int id, Mount... mounts) {
        return join(config, id, ReplicaOptions.DEFAULT, mounts);
    }

    /**
     * Starts one replica of a group on several machines (docs/how-to/run-a-group.md). Returns when it listens, without
     * waiting for the others. All replicas must mount the same services. It needs {@code io.netty:netty-handler} 4.1 or
     * 4.2.
     *
     * @param id its replica id
     * @throws IllegalArgumentException if a service fails the determinism check
     * @throws GroupStartException if its key, port or folder cannot be used, or Netty is not on the class path
     */
    public static ReplicaServer join(GroupConfig config, int id, ReplicaOptions options, Mount... mounts) {
        return network().join(config, id, options, List.of(mounts));
    }

    /** The names of the engines on the class path. The first one is the default. */
    public static List<String> engines() {
        return launcher().engines();
    }

    private static Launcher launcher() {
        return load(Launcher.class);
    }

    static Networking network() {
        return load(Networking.class);
    }

    static <T> T load(Class<T> service) {
        return ServiceLoader.load(service, Replicas.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new GroupStartException(
                        "the META-INF/services files of bft-core are missing from the class path:"
                                + " keep these files when you repackage the jar"));
    }

    /** The library's implementation of this class. It is looked up as a service, so the API imports no internals. */
    @API(status = API.Status.INTERNAL)
    public interface Launcher {
        /** Implements {@link Replicas#embedded(int, GroupOptions, Mount...)}. */
        ReplicaGroup embedded(int n, GroupOptions options, Mount... mounts);

        /** Implements {@link Replicas#engines}. */
        List<String> engines();
    }

    /** As {@link Launcher}, for groups on several machines. */
    @API(status = API.Status.INTERNAL)
    public interface Networking {
        /** Implements {@link GroupConfig.Rules#forHeap}. */
        GroupConfig.Rules rules(long heapBytes);

        /** Implements {@link GroupConfig#create(Path, List, List, GroupConfig.Rules)}. */
        GroupConfig create(Path folder, List<Address> replicas, List<Address> standbys, GroupConfig.Rules rules);

        /** Implements {@link GroupConfig#load}. */
        GroupConfig load(Path file);

        /** Implements {@link GroupConfig#save}. */
        void save(GroupConfig config, Path file);

        /** Implements {@link Replicas#join(GroupConfig, int, ReplicaOptions, Mount...)}. */
        ReplicaServer join(GroupConfig config, int id, ReplicaOptions options, List<Mount> mounts);

        /** Implements {@link Clients#connect(GroupConfig, Identity, ClientOptions)}. */
        Client connect(GroupConfig config, Identity identity, ClientOptions options);

        /** Implements {@link Clients#status}. */
        GroupStatus status(GroupConfig config, Duration timeout);
    }
}
