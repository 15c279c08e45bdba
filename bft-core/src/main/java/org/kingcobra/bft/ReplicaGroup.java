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
import org.kingcobra.bft.state.StateImage;

/** A running group of replicas. All methods are safe to call from any thread. */
@API(status = API.Status.STABLE)
public interface ReplicaGroup extends AutoCloseable {
    /** The group's first replicas and its nonce, from which its id follows. */
    @API(status = API.Status.EXPERIMENTAL)
    Genesis genesis();

    /** The promises of the group's ordering engine, and the crashes that its state survives. */
    @API(status = API.Status.EXPERIMENTAL)
    EngineGuarantees guarantees();

    /** The configurations so far. Only a group {@link GroupOptions#withAuthority with an authority} has more than one. */
    @API(status = API.Status.EXPERIMENTAL)
    ConfigurationChain configurations();

    /** The size of the newest configuration. */
    @API(status = API.Status.EXPERIMENTAL)
    default GroupSize size() {
        return configurations().newest().size();
    }

    /**
     * A new client for an identity. Several clients of one identity can work at the same time, and share its quotas.
     *
     * @throws IllegalArgumentException if the identity is a replica's, or has 64 open clients
     */
    Client client(Identity identity);

    /** The replica's own view of itself, between two batches. */
    ReplicaStatus status(int replica);

    /** The versions of the replica's services, by ascending tag. */
    @API(status = API.Status.EXPERIMENTAL)
    List<ServiceStatus> services(int replica);

    /**
     * The health and the counters of one replica.
     *
     * @throws IllegalStateException on the engine {@code bftsmart}
     */
    @API(status = API.Status.EXPERIMENTAL)
    ReplicaMetrics metrics(int replica);

    /**
     * Applies a function to a service of one replica between two batches. The function must neither change nor keep the
     * service.
     */
    @API(status = API.Status.EXPERIMENTAL)
    <S extends Service, R> R inspect(int replica, Class<S> type, Function<S, R> view);

    /** The state of one replica, page by page. Of its tile files it holds only the roots. */
    @API(status = API.Status.EXPERIMENTAL)
    StateImage snapshot(int replica);

    /**
     * Reports every replica that stops, including those that stopped earlier. The listener may block, and may
     * close the group.
     */
    void onStop(Consumer<ReplicaStop> listener);

    /**
     * Lets every running replica report its clock now and waits until the group has agreed on a time. It has agreed on one when it starts.
     *
     * @throws GroupStoppedException if it has stopped
     * @throws IllegalStateException if the clock is so far ahead that the jump needs {@linkplain
     *     GroupOptions.EngineSettings#withConfirmedTime consent}
     * @throws java.util.concurrent.CancellationException if the thread is interrupted
     */
    void syncClocks();

    /** Stops one replica abruptly, in mid-batch: as if its machine had failed. */
    void crash(int replica);

    /**
     * Restarts a stopped replica. It loads its files or fetches the state, and catches up while the group continues.
     * Until then it counts as faulty.
     *
     * @throws IllegalStateException if it is running, or the engine cannot restart replicas ({@link EngineGuarantees})
     * @throws GroupStoppedException if the whole group has stopped: close it, and start it again from its folder
     */
    void restart(int replica);

    /**
     * As {@link #restart(int)}, with another release of the services: one step of a rolling upgrade. Later restarts keep these mounts.
     *
     * @throws IllegalArgumentException if a service fails the determinism check
     * @throws GroupStartException if they lack a version in force, or answer the replica's log differently
     */
    void restart(int replica, Mount... mounts);

    /**
     * Starts a replica under the id that the authority has given to its key. The replica catches up by itself.
     *
     * @throws IllegalArgumentException if the key does not hold the id, the key was started before, or a lower id was
     *     never started
     */
    void start(int replicaId, Identity identity);

    /**
     * Stops clients, replicas and the engine, and returns when no thread, port or timer is left. It is idempotent.
     *
     * <p>A group in a folder first takes a checkpoint, which costs up to 256 small batches. The next start then replays no command, so
     * its handlers may have changed (docs/how-to/ship-a-change.md). If a replica is down, the group logs a warning and stops without it.
     */
    @Override
    void close();

    /**
     * A replica's progress. Two correct replicas with equal sequences have equal chain heads and state roots.
     *
     * @param sequence the last executed batch, 0 before the first
     * @param chainHead digest over every executed batch and its replies
     * @param stateRoots by service name
     * @param running false after a crash or a halt
     * @param ready whether it runs and its votes count: not yet while a restarted replica catches up
     */
    record ReplicaStatus(
            int replica,
            long sequence,
            Digest chainHead,
            SortedMap<String, Digest> stateRoots,
            boolean running,
            boolean ready) {}

    /**
     * A replica of a group has stopped, and will not run again unless it is {@link ReplicaGroup#restart restarted}.
     *
     * @param reason the cause, for people
     * @param groupStopped whether too few replicas are left for the group to execute anything
     */
    record ReplicaStop(int replica, String reason, boolean groupStopped) {}
}
