package org.kingcobra.bft;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.Split;

/**
 * A handle to one running replica of a networked group, as returned by {@link Replicas#join}. Use it to monitor and
 * stop the replica. To send commands, use a {@link Client}.
 *
 * <p>Implementations are thread-safe.
 */
@API(status = API.Status.STABLE)
public interface ReplicaServer extends AutoCloseable {
    /**
     * Returns the id of this replica within its group.
     *
     * @return the replica id
     */
    int id();

    /**
     * Returns the replica's health and counters.
     *
     * @return the replica's metrics
     */
    @API(status = API.Status.EXPERIMENTAL)
    ReplicaMetrics metrics();

    /**
     * Blocks until the replica is voting, is connected to a quorum, and has caught up. During a rolling restart, wait
     * for this before you stop the next replica. A replica is not ready while it sees a {@link Split} of the group.
     *
     * @param timeout the maximum time to wait
     * @return {@code true} if the replica is ready; {@code false} if the timeout expired or the replica stopped
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    boolean awaitReady(Duration timeout) throws InterruptedException;

    /**
     * Returns the replica's progress, captured between two batches of commands.
     *
     * @return the status, which has no state roots until the replica has loaded a state
     */
    ReplicaGroup.ReplicaStatus status();

    /**
     * Applies a function to this replica's instance of a service, between two batches of commands.
     *
     * @param <S> the type of the service
     * @param <R> the type of the result
     * @param type the class of the service
     * @param view reads the service; must not modify it or retain a reference to it
     * @return the function's result
     * @throws IllegalStateException if the replica started with an empty folder and is still waiting for its peers
     */
    @API(status = API.Status.EXPERIMENTAL)
    <S, R> R inspect(Class<S> type, Function<S, R> view);

    /**
     * Answers a query from this replica's local state, without a quorum or a client key. The query runs between two
     * batches of commands, with the group's authority (its administrator) as its caller.
     *
     * <p>The answer may be stale, and no other replica confirms it. Use this method for monitoring, and use a
     * {@link Client} when correctness matters.
     *
     * @param <R> the type of the result
     * @param query the query to answer
     * @param timeout the maximum time to wait
     * @return the value that the query handler returned
     * @throws RefusedException if the service refuses the query
     * @throws NotSentException if the timeout expires or the thread is interrupted
     */
    <R> R readLocal(Query<R> query, Duration timeout);

    /**
     * Renews the replica's TLS certificate immediately, and replaces its connections without interruption. Calling this
     * method is optional, because the replica also renews its certificate automatically.
     */
    void renewCertificate();

    /**
     * Blocks until the replica has stopped.
     *
     * @return the cause if the replica failed, or empty if it was closed or has left the group
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    Optional<String> awaitStop() throws InterruptedException;

    /** Stops the replica abruptly, as if its process had been killed. Use this method to test crash recovery. */
    void crash();

    /**
     * Shuts the replica down gracefully. If it is the leader, it first hands leadership to another replica. This method
     * returns once the replica has released its threads, port and folder. Calling it again has no effect.
     */
    @Override
    void close();
}
