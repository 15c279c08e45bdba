package org.kingcobra.bft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.GroupStatus;

/**
 * Static methods that start replicas. Use {@code embedded} to run a whole group inside this JVM, and {@code join} to
 * run one replica of a group that spans several machines. A group of 3f+1 replicas tolerates f faulty ones, so four
 * replicas tolerate one.
 *
 * <pre>{@code
 * try (ReplicaGroup group = Replicas.embedded(4, Services.mount(Tickets::new));
 *         Client client = group.client(Identities.generate())) {
 *     client.call(new Offer("Hamlet", 10));
 * }
 * }</pre>
 *
 * <p>Before starting a replica, these methods check each service for nondeterministic code (see
 * docs/reference/determinism.md). The check creates one additional instance of the service.
 *
 * <p>This class is thread-safe.
 */
@API(status = API.Status.STABLE)
public final class Replicas {
    private Replicas() {}

    /**
     * Starts an in-memory group that replicates one state machine. The group runs in this JVM and uses no ports or
     * files.
     *
     * @param n the number of replicas, from 1 to 100
     * @param machine creates a new state machine in its initial state each time it is called
     * @return the running group, which the caller must close
     * @throws IllegalArgumentException if {@code n} is out of range, or the state machine fails the determinism check
     * @throws GroupStartException if the group does not start
     */
    public static ReplicaGroup embedded(int n, Supplier<? extends StateMachine> machine) {
        return embedded(n, GroupOptions.DEFAULT, Mount.of(machine));
    }

    /**
     * Starts an in-memory group that replicates the given services. The group runs in this JVM and uses no ports or
     * files.
     *
     * @param n the number of replicas, from 1 to 100
     * @param mounts the services to run, which must be the same on all replicas
     * @return the running group, which the caller must close
     * @throws IllegalArgumentException if {@code n} is out of range, no service reads a given setting, or a service
     *     fails the determinism check
     * @throws GroupStartException if the group does not start
     */
    public static ReplicaGroup embedded(int n, Mount... mounts) {
        return embedded(n, GroupOptions.DEFAULT, mounts);
    }

    /**
     * Starts a group in this JVM with the given options. Pass {@link GroupOptions#in} to keep its state on disk.
     *
     * @param n the number of replicas, from 1 to 100
     * @param options the group's storage, clock and other settings
     * @param mounts the services to run, which must be the same on all replicas
     * @return the running group, which the caller must close
     * @throws IllegalArgumentException if {@code n} is out of range, the options conflict, no service reads a given
     *     setting, or a service fails the determinism check
     * @throws GroupStartException if the folder cannot be used, the engine is missing or does not start, or the
     *     replicas do not agree on an initial time
     */
    public static ReplicaGroup embedded(int n, GroupOptions options, Mount... mounts) {
        return launcher().embedded(n, options, mounts);
    }

    /**
     * Starts one replica of a networked group with the default options. See
     * {@link #join(GroupConfig, int, ReplicaOptions, Mount...)} for details.
     *
     * @param config the description of the group
     * @param id the id of this replica in the group
     * @param mounts the services to run, which must be the same on all replicas
     * @return the running replica, which the caller must close
     * @throws IllegalArgumentException if a service fails the determinism check
     * @throws GroupStartException if the replica's key, port or folder cannot be used, or Netty is not on the class
     *     path
     */
    public static ReplicaServer join(GroupConfig config, int id, Mount... mounts) {
        return join(config, id, ReplicaOptions.DEFAULT, mounts);
    }

    /**
     * Starts one replica of a networked group. This method returns as soon as the replica listens on its port; use
     * {@link ReplicaServer#awaitReady} to wait for its peers. It requires {@code io.netty:netty-handler} 4.1 or 4.2.
     * See docs/how-to/deploy.md.
     *
     * @param config the description of the group
     * @param id the id of this replica in the group
     * @param options the replica's folder, key and other local settings
     * @param mounts the services to run, which must be the same on all replicas
     * @return the running replica, which the caller must close
     * @throws IllegalArgumentException if a service fails the determinism check
     * @throws GroupStartException if the replica's key, port or folder cannot be used, or Netty is not on the class
     *     path
     */
    public static ReplicaServer join(GroupConfig config, int id, ReplicaOptions options, Mount... mounts) {
        return network().join(config, id, options, List.of(mounts));
    }

    /**
     * Lists the consensus engines on the class path.
     *
     * @return the names that {@link GroupOptions#withEngine} accepts, with the default first
     */
    public static List<String> engines() {
        return launcher().engines();
    }

    private static Launcher launcher() {
        return load(Launcher.class);
    }

    static Networking network() {
        return load(Networking.class);
    }

    /**
     * Finds the library's implementation of one of its internal provider interfaces.
     *
     * @param <T> the type of the provider
     * @param service the provider's interface
     * @return a new instance of the implementation
     */
    @API(status = API.Status.INTERNAL)
    public static <T> T load(Class<T> service) {
        return ServiceLoader.load(service, Replicas.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new GroupStartException(
                        "the META-INF/services files of bft-core are missing from the class path:"
                                + " keep these files when you repackage the jar"));
    }

    /**
     * The internal provider of embedded groups, which applications must not use. It is found with
     * {@link ServiceLoader}, so that the API does not depend on internal packages. Implementations are thread-safe.
     */
    @API(status = API.Status.INTERNAL)
    public interface Launcher {
        /**
         * Implements {@link Replicas#embedded(int, GroupOptions, Mount...)}.
         *
         * @param n the number of replicas, from 1 to 100
         * @param options the options to apply
         * @param mounts the services to run, which must be the same on all replicas
         * @return the running group
         */
        ReplicaGroup embedded(int n, GroupOptions options, Mount... mounts);

        /**
         * Implements {@link Replicas#engines}.
         *
         * @return the engine names
         */
        List<String> engines();
    }

    /** The internal provider of networked groups, which applications must not use. Implementations are thread-safe. */
    @API(status = API.Status.INTERNAL)
    public interface Networking {
        /**
         * Implements {@link GroupConfig.Rules#forHeap}.
         *
         * @param heapBytes the heap size of a replica, in bytes
         * @return the rules
         */
        GroupConfig.Rules rules(long heapBytes);

        /**
         * Implements {@link GroupConfig#create(Path, List, List, GroupConfig.Rules, ClientPolicy)}.
         *
         * @param folder the folder to write to
         * @param replicas the addresses of the voting replicas
         * @param standbys the addresses of the standby replicas
         * @param rules the limits of the group
         * @param clients the clients that the group serves at first
         * @return the new configuration
         */
        GroupConfig create(
                Path folder,
                List<Address> replicas,
                List<Address> standbys,
                GroupConfig.Rules rules,
                ClientPolicy clients);

        /**
         * Implements {@link GroupConfig#load}.
         *
         * @param file the path of {@code group.yaml}
         * @return the parsed configuration
         */
        GroupConfig load(Path file);

        /**
         * Implements {@link GroupConfig#save}.
         *
         * @param config the description of the group
         * @param file the path of {@code group.yaml}
         */
        void save(GroupConfig config, Path file);

        /**
         * Implements {@link Replicas#join(GroupConfig, int, ReplicaOptions, Mount...)}.
         *
         * @param config the description of the group
         * @param id the id of this replica in the group
         * @param options the options to apply
         * @param mounts the services to run, which must be the same on all replicas
         * @return the running replica
         */
        ReplicaServer join(GroupConfig config, int id, ReplicaOptions options, List<Mount> mounts);

        /**
         * Implements {@link Clients#connect(GroupConfig, Identity, ClientOptions)}.
         *
         * @param config the description of the group
         * @param identity the client's key pair
         * @param options the options to apply
         * @return the new client
         */
        Client connect(GroupConfig config, Identity identity, ClientOptions options);

        /**
         * Implements {@link Clients#status(GroupConfig, Identity, Duration)}.
         *
         * @param config the description of the group
         * @param identity the key that asks
         * @param timeout how long to wait for each replica
         * @return the status of each replica
         */
        GroupStatus status(GroupConfig config, Identity identity, Duration timeout);
    }
}
