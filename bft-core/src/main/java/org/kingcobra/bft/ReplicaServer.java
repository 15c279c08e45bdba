package org.kingcobra.bft;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bft.state.StateImage;

/** One running replica of a group on several machines. All methods are safe to call from any thread. */
public interface ReplicaServer extends AutoCloseable {
    /** Its seat in the group. */
    int id();

    /** Its health and its counters. */
    ReplicaMetrics metrics();

    /**
     * Waits until its votes count, it has links to a quorum, and it has caught up. Only then may the next replica be
     * stopped. Returns false if the time is over or it has stopped.
     */
    boolean awaitReady(Duration timeout) throws InterruptedException;

    /** Its own view of itself, between two batches. Before it has loaded a state, it reports no state roots. */
    ReplicaGroup.ReplicaStatus status();

    /**
     * Looks at a service between two batches. The view must neither change nor keep it.
     *
     * @throws IllegalStateException if the replica has an empty folder and still waits for its peers
     */
    <S extends Service, R> R inspect(Class<S> type, Function<S, R> view);

    /** Its state between two batches, as {@link ReplicaGroup#snapshot} gives it. */
    StateImage snapshot();

    /** Renews its TLS certificate now, and replaces its links without a gap. It also does so by itself. */
    void renewCertificate();

    /** Waits until it has stopped. Returns the reason if it failed, and nothing if it was closed or has left the group. */
    Optional<String> awaitStop() throws InterruptedException;

    /** Stops it abruptly, as if its process were killed. */
    void crash();

    /** Stops it in good order; a leader hands over first. Returns when its threads, port and folder are free. Idempotent. */
    @Override
    void close();
}
