package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;

/**
 * A replicated service that does its own serialization: commands, replies and snapshots are plain bytes. Every replica
 * has its own instance, and applies the same commands in the same order. For automatic serialization, rollback and
 * calls between services, write a typed service with {@code Definition} instead.
 *
 * <pre>{@code
 * public final class Counter implements StateMachine {
 *     private long count;
 *
 *     public Reply apply(Ordered command) {
 *         return Reply.done(Long.toString(++count));
 *     }
 *
 *     public ByteString snapshot() {
 *         return ByteString.copyFromUtf8(Long.toString(count));
 *     }
 *
 *     public void restore(ByteString snapshot) {
 *         count = Long.parseLong(snapshot.toStringUtf8());
 *     }
 * }
 * }</pre>
 *
 * <p>Start it with {@code Replicas.embedded(4, Counter::new)}, and call it with {@link Client#execute(String)}.
 *
 * <p><b>Determinism.</b> The same state and command must always produce the same new state and reply. Do not use the
 * system clock, randomness, threads, files or the iteration order of a {@code HashMap}. Read the time from
 * {@link Ordered#agreedTime()}.
 *
 * <p><b>Failures.</b> The library does not roll back a state machine, so validate a command before you change the
 * state. If {@link #apply} throws, every replica logs the exception, keeps the changes made so far, and continues. The
 * client receives {@link CoreStatus#SERVICE_FAILED} with the exception's class name, or {@code java.lang.Error} for any
 * error.
 *
 * <p><b>Recursion.</b> The stack has room for one simple call per byte of the command. Deeper recursion may overflow on
 * some replicas but not on others, because compiled code uses less stack than interpreted code.
 *
 * <p><b>Life cycle.</b> The library closes an instance that implements {@link AutoCloseable}, before the same replica gets
 * another. For a state in a database, or one that exceeds the heap, implement {@link DatabaseStateMachine} instead.
 *
 * <p><b>Thread safety.</b> Implementations need not be thread-safe. A replica calls its instance from one thread at a
 * time.
 */
@API(status = API.Status.STABLE)
public interface StateMachine {
    /**
     * Executes one command. Clients can send arbitrary bytes, so return {@link Reply#malformed} for invalid input
     * instead of throwing. A refusal must leave the state unchanged.
     *
     * @param command the payload, with its authenticated sender and the agreed time
     * @return the reply for the client, with a result of at most 1 MiB
     */
    Reply apply(Ordered command);

    /**
     * Answers a query from {@link Client#read(String)} or its variants. This method must not change the state, or the
     * replicas diverge. The default implementation refuses with {@link CoreStatus#NOT_READABLE}.
     *
     * @param query the serialized query
     * @return the reply for the client
     */
    default Reply read(ByteString query) {
        return Reply.refused(CoreStatus.NOT_READABLE);
    }

    /**
     * Serializes the entire state. A replica takes a snapshot at each checkpoint, when its log has grown by 16 MiB or
     * by half the size of the last snapshot. While this method throws, replicas cannot compact their logs.
     *
     * <p>Equal states must produce identical bytes, even across releases of the service. A replica refuses to start if
     * restoring a snapshot and serializing it again yields different bytes.
     *
     * @return the serialized state
     */
    ByteString snapshot();

    /**
     * Replaces the entire state with a snapshot. A replica calls this method when it restarts or fetches the state from
     * its peers.
     *
     * @param snapshot bytes that {@link #snapshot()} returned, possibly on another replica
     */
    void restore(ByteString snapshot);

    /**
     * Tells the state machine which version of its behavior is active during a rolling upgrade. A replica calls this
     * method before it calls any other method under that version. Store the value in a field and change nothing else,
     * because replicas make this call at different moments. If it throws, the replica stops. The default
     * implementation does nothing.
     *
     * @param version the active version, within the range declared by {@link Mount#withVersions}
     */
    default void setVersion(int version) {}
}
