package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;

/**
 * One identity's access to a group. Each operation executes exactly once; operations that travel in one envelope execute in the
 * order in which they were submitted. For an order beyond that, wait for the reply. All methods are safe to call
 * from any thread.
 */
public interface Client extends AutoCloseable {
    ClientId id();

    /** The group's id, {@link Genesis#groupId()}. A group in memory has a new one each time it starts. */
    Digest groupId();

    /**
     * Submits an operation. Operations submitted close together travel in one signed envelope. Returns at once, unless unanswered
     * operations of the group's clients fill their share of the heap: then it waits for room, at most as long as for an answer.
     *
     * <p>The future completes on f+1 equal replies, or exceptionally with a {@link ClientException}, which says what may be concluded. It
     * completes on a thread of the group's, on which callbacks may block.
     *
     * @param service the mount tag
     * @throws ClientException if nothing was sent: {@link NotSentException} without room, {@link GroupStoppedException},
     *     {@link GroupClosedException}
     */
    CompletableFuture<Reply> submit(int service, ByteString payload);

    /**
     * As {@link #submit}, and waits for the reply.
     *
     * @throws IndeterminateOutcomeException if there is none in time, or the thread is interrupted: {@link #retry} asks again
     * @throws NotSentException if the thread is interrupted before anything was sent
     */
    Reply execute(int service, ByteString payload);

    /** As {@link #execute(int, ByteString)}, for a {@link StateMachine} that is the group's only service. */
    default Reply execute(String command) {
        return execute(Mount.STATE_MACHINE_TAG, ByteString.copyFromUtf8(command));
    }

    /**
     * Sends a query to {@link Service#read} or {@link StateMachine#read}. The read is linearizable: it reflects every
     * operation that completed before this call. Waiting for room and failures are as in {@link #submit}.
     *
     * <p>It usually takes one round trip, without ordering or signatures. The client orders it if the replicas disagree
     * or stay silent, or the query exceeds 4 KiB. Engine {@code bftsmart} orders every read.
     */
    CompletableFuture<Reply> submitRead(int service, ByteString query);

    /** As {@link #submitRead}, and waits for the reply. A read that fails can simply be repeated. */
    default Reply read(int service, ByteString query) {
        return submitRead(service, query).join();
    }

    /** As {@link #read(int, ByteString)}, for a {@link StateMachine} that is the group's only service. */
    default Reply read(String query) {
        return read(Mount.STATE_MACHINE_TAG, ByteString.copyFromUtf8(query));
    }

    /**
     * Whether f+1 replicas have answered BUSY to an operation that this client still awaits. The client then sends less
     * and resends by itself. A program can check this to shed load before operations time out.
     */
    default boolean isGroupOverloaded() {
        return false;
    }

    /** Asks again for an operation whose outcome was indeterminate, under its own id: it takes effect at most once. */
    CompletableFuture<Reply> retry(OperationId operation);

    /**
     * Subscribes to the events of a topic from now on, in order; each was signed by f+1 replicas. The listener is called by one thread
     * at a time and may block. Events that it has not taken yet have a share of the heap; the rest is dropped, which leaves a gap in
     * their numbers.
     */
    Subscription subscribe(String topic, Consumer<TopicEvent> listener);

    /**
     * Replicas that signed what no correct replica signs: answers that this client has received, and votes that other replicas have
     * reported. Each fault holds what was signed; its kind says how much that proves.
     */
    List<ReplicaFault> faults();

    /** Operations still awaited fail with {@link GroupClosedException}. */
    @Override
    void close();

    /** Stops a listener. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * One event of a topic, as f+1 replicas signed it.
     *
     * @param number counted within the topic, from 1; a topic that was silent while many others were used may go on with a higher number
     * @param sequence the batch in which it happened
     */
    record TopicEvent(String topic, long number, long sequence, ByteString payload) {}
}
