package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * One identity's access to a group. Each operation executes exactly once; operations that travel in one envelope execute in the
 * order in which they were submitted. For an order beyond that, wait for the reply. All methods are safe to call
 * from any thread.
 *
 * <p><b>Deadlines.</b> Each call ends within its {@linkplain ClientOptions#withTimeout timeout}, which counts from the call. A timeout,
 * an interrupt or {@link #close} withdraws a command that has not been sent. It fails with {@link NotSentException}, and never runs.
 * A command that has been sent fails with {@link IndeterminateOutcomeException}, and may still run. A query has no effect, so its
 * timeout is always a {@code NotSentException}.
 *
 * <p><b>Cancellation.</b> {@code cancel}, {@code orTimeout} and {@code completeOnTimeout} withdraw a call in the same way. That also
 * holds for a derived future, such as that of {@code thenApply}, but not for a {@code copy()}. After {@code cancel}, the root cause of
 * the {@code CancellationException} is a {@code NotSentException} only if the command never runs.
 */
@API(status = API.Status.STABLE)
public interface Client extends AutoCloseable {
    /** The public key of this client's identity. */
    ClientId id();

    /**
     * Waits until a quorum of replicas has answered for the first time. No other method needs this call, because
     * operations wait for the connection. It lets a program fail early. The client keeps trying after a failure.
     *
     * @throws NotSentException if no quorum answers within the timeout. The message gives each replica's reason
     * @throws ClientNotPermittedException if the group's client policy does not serve the identity
     */
    default void awaitConnected() {}

    /** The group's id, {@link Genesis#groupId()}. A group in memory has a new one each time it starts. */
    Digest groupId();

    /**
     * Sends a command or query to the typed service that handles it, and waits for the answer.
     *
     * @throws RefusedException if it was refused; {@link RefusedException#is} compares the reason. The reason is
     *     {@link CoreStatus#TYPES_DIFFER} if this program's records do not fit the group's
     * @throws Governance.MoreApprovalsNeededException if the command is governed, and runs only once other keys approve it
     * @throws ClientException as {@link #execute(int, ByteString)} does
     * @throws IllegalArgumentException if the request cannot be encoded
     */
    default <R> R call(Request<R> request) {
        ByteString payload = NamedRequest.payloadOf(request);
        Reply reply =
                request instanceof Query<R> ? read(NamedRequest.TAG, payload) : execute(NamedRequest.TAG, payload);
        return NamedRequest.answer(request, reply).orThrow();
    }

    /** As {@link #call(Request)}, for a command that is a generated protobuf message. */
    default <R> R call(Message command, Class<R> answer) {
        RecordCodec<R> answers = RecordCodec.of(answer);
        Reply reply = execute(NamedRequest.TAG, NamedRequest.payloadOf(command, answers.hashes()));
        return NamedRequest.answer(command, answers, reply).orThrow();
    }

    /**
     * As {@link #call(Request)}, without waiting. A refusal is an {@link Answer} too. The future completes as that of
     * {@link #submit(int, ByteString)} does.
     */
    default <R> CompletableFuture<Answer<R>> submit(Request<R> request) {
        ByteString payload = NamedRequest.payloadOf(request);
        return (request instanceof Query<R> ? submitRead(NamedRequest.TAG, payload) : submit(NamedRequest.TAG, payload))
                .thenApply(reply -> NamedRequest.answer(request, reply));
    }

    /**
     * As {@link #call(Request)}, and also waits until a quorum of replicas has signed the answer. A query is ordered for
     * this. A refusal is returned with its receipt, not thrown. The request travels alone, so the file shows no other.
     *
     * @throws NoReceiptException if the request was answered, but too few replicas signed within the timeout
     * @throws ClientException as {@link #execute(int, ByteString)} does
     */
    default <R> Receipt<R> receipt(Request<R> request) {
        ByteString payload = NamedRequest.payloadOf(request);
        Receipt<ByteString> raw = request instanceof Query<R>
                ? readReceipt(NamedRequest.TAG, payload)
                : receipt(NamedRequest.TAG, payload);
        return new Receipt<>(NamedRequest.answer(request, raw.reply()), raw.reply(), raw.sequence(), raw.file());
    }

    /**
     * As {@link #receipt(Request)}, for a command as {@link #execute(int, ByteString)} takes it.
     *
     * @throws UnsupportedOperationException if this implementation gathers no receipts. The library's own clients do
     */
    default Receipt<ByteString> receipt(int service, ByteString payload) {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not collect receipts");
    }

    /**
     * As {@link #receipt(Request)}, for a query as {@link #read(int, ByteString)} takes it.
     *
     * @throws UnsupportedOperationException if this implementation gathers no receipts. The library's own clients do
     */
    default Receipt<ByteString> readReceipt(int service, ByteString query) {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not collect receipts");
    }

    /**
     * Has the file of any caller's receipt signed again under today's keys, after its signers have been replaced. A replica signs only
     * what its own history proves, so a quorum must keep that batch. The group executes nothing.
     *
     * @return the new file; empty if too few replicas have signed, as for a receipt that retired keys have forged
     * @throws IllegalArgumentException if the file is no receipt of this group
     * @throws ClientException if the client cannot connect
     * @throws UnsupportedOperationException unless the client is connected to real replicas
     */
    default Optional<ByteString> renewReceipt(ByteString file) throws InterruptedException {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not renew receipts");
    }

    /**
     * Subscribes to the events of a type that typed services publish without a subject, as {@link #subscribe} does. A program
     * that must get every event uses an {@code EventFollower} instead.
     */
    default <E> Subscription on(Class<E> type, Consumer<? super E> listener) {
        return on(type, "", listener);
    }

    /**
     * As {@link #on(Class, Consumer)}, for the events that are published about one subject.
     *
     * @throws IllegalArgumentException if the type is an interface, or cannot be encoded
     * @throws RefusedException with {@link CoreStatus#TYPES_DIFFER} if a service declares the event with other records. If
     *     the group does not answer within two seconds, the check comes before the first event, and its failure is logged
     */
    default <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener) {
        return on(type, subject, listener, GapListener::warn);
    }

    /** As {@link #on(Class, Consumer)}, with a callback for gaps: see {@link #subscribe(String, Consumer, Consumer)}. */
    default <E> Subscription on(Class<E> type, Consumer<? super E> listener, Consumer<EventGap> onGap) {
        return on(type, "", listener, onGap);
    }

    /** As {@link #on(Class, String, Consumer)}, with a callback for gaps: see {@link #subscribe(String, Consumer, Consumer)}. */
    default <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener, Consumer<EventGap> onGap) {
        checkArgument(!type.isInterface(), "expected the class of an event, got the interface %s", type.getName());
        return subscribe(
                NamedRequest.topic(type, subject), CheckedListener.of(this, RecordCodec.of(type), listener), onGap);
    }

    /**
     * Submits an operation. Operations submitted close together travel in one signed envelope. Returns at once, unless
     * unanswered operations of the group's clients fill their share of the heap: then it waits for memory, which counts
     * towards the timeout.
     *
     * <p>The future completes on f+1 equal replies, or exceptionally with a {@link ClientException}, whose class says
     * whether the operation may have taken effect. It completes on one of the group's threads, on which callbacks may
     * block.
     *
     * @param service the mount tag
     * @throws ClientException if nothing was sent: {@link NotSentException} if no memory became free,
     *     {@link GroupStoppedException}, {@link GroupClosedException}
     */
    CompletableFuture<Reply> submit(int service, ByteString payload);

    /**
     * As {@link #submit}, and waits for the reply.
     *
     * @throws IndeterminateOutcomeException if there is none in time, or the thread is interrupted: {@link #retry} asks again
     * @throws NotSentException if the timeout, an interrupt or {@link #close} comes before anything was sent
     */
    Reply execute(int service, ByteString payload);

    /** As {@link #execute(int, ByteString)}, for a {@link StateMachine} that is the group's only service. */
    default Reply execute(String command) {
        return execute(Mount.STATE_MACHINE_TAG, ByteString.copyFromUtf8(command));
    }

    /**
     * Sends a query to {@link Service#read} or {@link StateMachine#read}. The read is linearizable: it reflects every
     * operation that completed before this call. It waits for memory and fails as {@link #submit} does.
     *
     * <p>It usually takes one round trip, without ordering or signatures. The client orders it if the replicas disagree
     * or too few answer, or the query exceeds 4 KiB. A large or slow answer is no reason.
     * Engine {@code bftsmart} orders every read.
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

    /**
     * Asks again for an operation whose outcome was indeterminate, under its own id: it takes effect at most once.
     * The timeout counts from this call.
     *
     * @throws IllegalArgumentException if another client sent it, even one of the same identity
     */
    CompletableFuture<Reply> retry(OperationId operation);

    /** Retries a typed command. */
    default <R> CompletableFuture<Answer<R>> retry(OperationId operation, Command<R> command) {
        return retry(operation).thenApply(reply -> NamedRequest.answer(command, reply));
    }

    /**
     * Subscribes to the events of a topic from now on, in order; each was signed by f+1 replicas. The listener is called by one thread
     * at a time and may block. The events that wait for listeners share a 32nd of the heap; beyond that, the oldest is dropped.
     * The client logs a warning for each {@link EventGap}.
     */
    Subscription subscribe(String topic, Consumer<TopicEvent> listener);

    /**
     * As {@link #subscribe(String, Consumer)}, with a callback in place of the warning.
     *
     * @param onGap is called in the place of the missed events, and never at the same time as the listener. It may block, for example to
     *     reload a cache
     */
    default Subscription subscribe(String topic, Consumer<TopicEvent> listener, Consumer<EventGap> onGap) {
        return subscribe(topic, new GapListener(listener, onGap));
    }

    /**
     * The faults of replicas that this client knows of: false answers that it has received, and faulty votes that
     * replicas have reported. Each is {@linkplain ReplicaFault#isProof() proved}, or only a suspicion. The client keeps
     * the first 100 of each kind and replica. The group's own verdicts are in its {@link FaultRecord}.
     */
    @API(status = API.Status.EXPERIMENTAL)
    List<ReplicaFault> faults();

    /**
     * Closes the client. Pending commands fail with {@link NotSentException}, or with {@link IndeterminateOutcomeException} if they have
     * been sent. Pending queries and later calls fail with {@link GroupClosedException}.
     */
    @Override
    void close();

    /** A registered listener. Closing the subscription stops the listener. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * One event of a topic, as f+1 replicas signed it.
     *
     * @param number counted within the topic, from 1; a topic that was idle while many others were used may continue
     *     with a higher number
     * @param sequence the batch that published the event
     */
    record TopicEvent(String topic, long number, long sequence, ByteString payload) {}

    /**
     * A listener has missed events: it was too slow, its client was disconnected, or the replicas did not send them.
     *
     * @param missed the number of events. It is empty if that is unknown, as after a reconnection, and may then be 0
     */
    record EventGap(String topic, OptionalLong missed) {}
}
