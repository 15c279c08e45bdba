package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;

/**
 * The interface through which a {@link ReplicaNode} acts on the outside world, for example to send a message. The
 * production runtime and the simulator each implement it. Mere reports go to a {@link ReplicaListener}.
 */
public interface ReplicaIo {
    /** Sends a message to one other replica. It may get lost. */
    void send(int to, Message message);

    /** Sends a message to one other replica. It may get lost. */
    void send(int to, TransferMessage message);

    /**
     * Starts a sync of the log. The shell calls {@link ReplicaNode#synced} once the log is on disk up to the position.
     */
    void sync(long position);

    /** Executes a batch on a stack that is deep enough for its services. */
    default BatchOutcome execute(DecidedBatch batch, Supplier<BatchOutcome> execution) {
        return execution.get();
    }

    /** Executes answered batches once more, on a deep stack. They are neither logged nor counted again. */
    default void repeat(Runnable execution, Collection<DecidedBatch> batches) {
        execution.run();
    }

    /** Whether the last batch took so long that its replay might exceed the limit for a handler. */
    default boolean wasBatchSlow() {
        return false;
    }

    /** The bytes of the last {@link #storeBreakers}; empty if there was none. */
    ByteString readBreakers();

    /** Replaces the replica's {@link BreakerRecord}, and returns when that is on disk. Returns false if the disk is full or fails. */
    boolean storeBreakers(ByteString file);

    /** Whether all replicas share this process, so that none can lie about a circuit breaker. */
    default boolean trustsPeers() {
        return false;
    }

    /** Comes before {@link #executed}, for a shell that keeps the whole history. */
    default void chained(Message.Decided decided, Digest previousHead, BatchOutcome execution) {}

    /** A quorum has signed this replica's own state. Once {@link #writeHistory} succeeds, the log may lose the batches up to it. */
    default void certified(Snapshot snapshot) {}

    /** Writes what {@link #chained} and {@link #certified} have passed. If it returns false, the replica pauses, and retries. */
    default boolean writeHistory() {
        return true;
    }

    /** How long a sync of the history folder takes now; 0 without a history. */
    default long historySyncMicros() {
        return 0;
    }

    /** A batch was executed, so the shell answers its clients. */
    void executed(DecidedBatch batch, BatchOutcome execution);

    /**
     * This is called at the start, and when either argument changes. Links of a key that has left the table must be
     * closed.
     *
     * @param chain the configurations, for clients and other outsiders
     * @param peers the other voters and learners, and a removed replica for as long as it serves
     */
    default void configured(ConfigurationChain chain, SortedMap<Integer, Member> peers) {}

    /** Tests the addresses of peers. It is empty if the replicas share a process, and so have no addresses. */
    default Optional<AddressCheck.Dialer> dialer() {
        return Optional.empty();
    }

    /** This replica was removed or replaced, and the group no longer needs it. */
    default void retired() {}

    /**
     * Submits a core command, such as a REJOIN, under this replica's own key. It goes to all replicas, this one
     * included.
     *
     * @param operation a number that the key has not used
     */
    void rejoin(ByteString command, long operation);
}
