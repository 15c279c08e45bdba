package org.kingcobra.bft;

import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ServiceStatus;

/**
 * A group of replicas that runs inside this JVM, as returned by {@code Replicas.embedded}. Use it to create clients, to
 * monitor the replicas, and to crash and restart them in tests.
 *
 * <pre>{@code
 * try (ReplicaGroup group = Replicas.embedded(4, Services.mount(Tickets::new));
 *         Client client = group.client(Identities.generate())) {
 *     group.crash(3);
 *     client.call(new Offer("Hamlet", 10)); // Three of four replicas are enough.
 *     group.restart(3);
 * }
 * }</pre>
 *
 * <p>Implementations are thread-safe.
 */
@API(status = API.Status.STABLE)
public interface ReplicaGroup extends AutoCloseable {
    /**
     * Returns the group's initial replica keys and nonce, from which the group id is derived.
     *
     * @return the genesis, which never changes
     */
    @API(status = API.Status.EXPERIMENTAL)
    Genesis genesis();

    /**
     * Describes what the consensus engine guarantees, and which crashes the state survives.
     *
     * @return the guarantees of this group
     */
    @API(status = API.Status.EXPERIMENTAL)
    EngineGuarantees guarantees();

    /**
     * Returns the group's past and current configurations, each of which lists its replicas. Only a group
     * {@linkplain GroupOptions#withAuthority with an authority} can have more than one.
     *
     * @return the chain of configurations
     */
    @API(status = API.Status.EXPERIMENTAL)
    ConfigurationChain configurations();

    /**
     * Returns the number of replicas, with the fault bound and quorum size that follow from it.
     *
     * @return the size of the newest configuration
     */
    @API(status = API.Status.EXPERIMENTAL)
    default GroupSize size() {
        return configurations().newest().size();
    }

    /**
     * Creates a client of this group. Several clients may use the same identity concurrently, and then share its
     * quotas.
     *
     * @param identity the key pair with which the client signs
     * @return a new client, which is closed at the latest when the group closes
     * @throws IllegalArgumentException if the identity belongs to a replica, or already has 64 open clients
     */
    Client client(Identity identity);

    /**
     * Returns one replica's progress, captured between two batches of commands.
     *
     * @param replica the replica id, starting at 0
     * @return the status as that replica reports it
     */
    ReplicaStatus status(int replica);

    /**
     * Returns the versions of the services that one replica runs.
     *
     * @param replica the replica id, starting at 0
     * @return one entry per service, in ascending order of tag
     */
    @API(status = API.Status.EXPERIMENTAL)
    List<ServiceStatus> services(int replica);

    /**
     * Returns the health and counters of one replica.
     *
     * @param replica the replica id, starting at 0
     * @return the replica's metrics
     * @throws IllegalStateException if the group uses the {@code bftsmart} engine
     */
    @API(status = API.Status.EXPERIMENTAL)
    ReplicaMetrics metrics(int replica);

    /**
     * Applies a function to one replica's instance of a service, between two batches of commands.
     *
     * @param <S> the type of the service
     * @param <R> the type of the result
     * @param replica the replica id, starting at 0
     * @param type the class of the service
     * @param view reads the service; must not modify it or retain a reference to it
     * @return the function's result
     */
    @API(status = API.Status.EXPERIMENTAL)
    <S, R> R inspect(int replica, Class<S> type, Function<S, R> view);

    /**
     * Registers a listener that is notified whenever a replica stops. The listener is also notified of replicas that
     * stopped before this call.
     *
     * @param listener receives each stop; may block, and may close the group
     */
    void onStop(Consumer<ReplicaStop> listener);

    /**
     * Makes every running replica report its clock, and blocks until the group has agreed on a time. Call this method
     * after you move a {@linkplain GroupOptions#withManualClock manual clock}. A newly started group has already agreed
     * on a time.
     *
     * @throws GroupStoppedException if the group has stopped
     * @throws IllegalStateException if the clock is so far ahead that the jump requires
     *     {@link GroupOptions.EngineSettings#withConfirmedTime}
     * @throws java.util.concurrent.CancellationException if the thread is interrupted
     */
    void syncClocks();

    /**
     * Changes a group setting, as {@code kingcobra govern set} does for a group on a network, and blocks until the change
     * has taken effect. The group needs no authority for this, because this JVM holds the keys of its replicas. The new
     * value is replicated state, so a persistent group keeps it.
     *
     * <pre>{@code
     * group.changeSetting("storedMebibytesMax", "40960");
     * }</pre>
     *
     * @param name {@code storedMebibytesMax} for the storage limit of all services, in MiB, or the name of a
     *     {@link org.kingcobra.bft.service.GroupSetting}. It changes in every service that has it
     * @param value the text of the new value
     * @throws RefusedException if no service has the setting, or the value is invalid. The storage limit cannot shrink,
     *     and cannot exceed what this JVM's heap holds for all replicas. An authority that needs several approvals must
     *     propose the change instead
     * @throws GroupStoppedException if the group has stopped
     * @throws java.util.concurrent.CancellationException if the thread is interrupted; the change may still take effect
     */
    @API(status = API.Status.EXPERIMENTAL)
    void changeSetting(String name, String value);

    /**
     * Stops one replica abruptly, even in the middle of a batch, as if its machine had failed.
     *
     * @param replica the replica id, starting at 0
     */
    void crash(int replica);

    /**
     * Restarts a stopped replica. The replica loads its files or fetches the state from its peers, while the group
     * keeps serving. Until it has caught up, it counts as one of the faulty replicas that the group tolerates.
     *
     * @param replica the replica id, starting at 0
     * @throws IllegalStateException if the replica is running, or the engine cannot restart replicas (see
     *     {@link #guarantees})
     * @throws GroupStoppedException if the whole group has stopped; close the group, and start it again from its folder
     */
    void restart(int replica);

    /**
     * Restarts a stopped replica with a different release of its services, as one step of a rolling upgrade. Later
     * restarts keep using that release. In all other respects, this method behaves like {@link #restart(int)}.
     *
     * @param replica the replica id, starting at 0
     * @param mounts the services of the new release
     * @throws IllegalArgumentException if a service fails the determinism check
     * @throws GroupStartException if the release does not support an active service version, produces different
     *     answers when it replays the replica's log, or has changed code without a new version or
     *     {@link Mount#withIdenticalBehavior}
     */
    void restart(int replica, Mount... mounts);

    /**
     * Starts a replica that the group's authority has added. The new replica catches up automatically.
     *
     * @param replicaId the id that the authority has assigned to the replica's key
     * @param identity the new replica's key pair
     * @throws IllegalArgumentException if the id is not assigned to this key, a replica with this key was started
     *     before, or a lower id was never started
     */
    void start(int replicaId, Identity identity);

    /**
     * Stops all clients and replicas, and returns once their threads, ports and timers are released. Calling it again
     * has no effect.
     *
     * <p>A persistent group first takes a checkpoint, which requires ordering up to 256 small batches. The next start
     * then replays no commands, so you can deploy changed handlers (see docs/how-to/release-a-change.md). If a replica is
     * down, the group logs a warning and stops without the checkpoint.
     */
    @Override
    void close();

    /**
     * The progress of one replica at a point in time. Two correct replicas at the same sequence number have the same
     * chain head (the hash over all executed batches) and state root hashes. Instances returned by the library can be
     * shared between threads.
     *
     * @param replica the replica id, starting at 0
     * @param sequence the sequence number of the last executed batch, or 0 before the first
     * @param chainHead the head of a hash chain over all executed batches and their replies
     * @param stateRoots the hash of each service's state, by service name
     * @param running {@code false} if the replica has crashed or halted
     * @param ready whether the replica is running and its votes count; {@code false} while it catches up after a
     *     restart
     */
    record ReplicaStatus(
            int replica,
            long sequence,
            Digest chainHead,
            SortedMap<String, Digest> stateRoots,
            boolean running,
            boolean ready) {}

    /**
     * A notice that a replica has stopped. The replica stays down until it is
     * {@linkplain ReplicaGroup#restart(int) restarted}. Instances are immutable and thread-safe.
     *
     * @param replica the replica id, starting at 0
     * @param reason a human-readable description of the cause
     * @param groupStopped whether too few replicas remain for the group to execute commands
     */
    record ReplicaStop(int replica, String reason, boolean groupStopped) {}
}
