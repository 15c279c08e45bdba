package org.kingcobra.bft;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.kingcobra.bft.state.StateImage;

/** One running replica of a group on several machines. All methods are safe to call from any thread. */
@API(status = API.Status.STABLE)
public interface ReplicaServer extends AutoCloseable {
    /** The replica's id. */
    int id();

    /** The replica's health and counters. */
    @API(status = API.Status.EXPERIMENTAL)
    ReplicaMetrics metrics();

    /**
     * Waits until the replica votes, has links to a quorum, and has caught up. Only then may the next replica be
     * stopped.
     *
     * @return false if the timeout has passed or the replica has stopped
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    boolean awaitReady(Duration timeout) throws InterruptedException;

    /**
     * The replica's own view of itself, between two batches. It has no state roots until the replica has loaded a
     * state.
     */
    ReplicaGroup.ReplicaStatus status();

    /**
     * Applies a function to a service between two batches. The function must neither change nor keep the service.
     *
     * @throws IllegalStateException if the replica has an empty folder and still waits for its peers
     */
    @API(status = API.Status.EXPERIMENTAL)
    <S extends Service, R> R inspect(Class<S> type, Function<S, R> view);

    /**
     * Answers a query from this replica's own state, as the authority, between two batches. It needs no quorum and no client key.
     * The answer may be out of date, and no other replica confirms it. Use it for monitoring, and a {@link Client} for decisions.
     *
     * @throws RefusedException if the service refuses the query
     * @throws NotSentException if the replica does not answer within the timeout, or the thread is interrupted
     */
    <R> R readLocal(Query<R> query, Duration timeout);

    /** The replica's state between two batches, as {@link ReplicaGroup#snapshot} gives it. */
    @API(status = API.Status.EXPERIMENTAL)
    StateImage snapshot();

    /** Renews the replica's TLS certificate now, and replaces its links without a gap. It also does so by itself. */
    void renewCertificate();

    /**
     * Waits until the replica has stopped. Returns the reason if it failed, and nothing if it was closed or has left
     * the group.
     *
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    Optional<String> awaitStop() throws InterruptedException;

    /** Stops the replica abruptly, as if its process were killed. */
    void crash();

    /**
     * Stops the replica cleanly; a leader hands over first. Returns when its threads, port and folder are free.
     * Idempotent.
     */
    @Override
    void close();
}
