package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.status.ReportedReplica;

/**
 * A connection through which an application sends commands and queries to a group of replicas. Obtain one from
 * {@link Clients#connect} or {@link ReplicaGroup#client}, share it between threads, and close it when you are done.
 *
 * <p>The client signs commands with its identity's private key. It accepts an answer only when at least f+1 replicas
 * agree on it, where f is the number of faulty replicas that the group tolerates.
 *
 * <pre>{@code
 * try (Client client = Clients.connect(config, identity)) {
 *     client.call(new Buy("Hamlet", 2));
 *     Left left = client.call(new LeftFor("Hamlet"));
 * } catch (RefusedException e) {
 *     System.out.println(e.is(Refusal.SOLD_OUT) ? "Sold out" : e.getMessage());
 * }
 * }</pre>
 *
 * <p><b>Ordering.</b> An answered command has executed exactly once, even if the client has to resend it. Commands
 * submitted close together may share an <i>envelope</i> (one signed message), and then execute in submission order. No
 * other order is guaranteed. If one command depends on another, wait for the first answer before you send the second.
 *
 * <p><b>Timeouts.</b> Every call completes within the client's {@linkplain ClientOptions#withTimeout timeout}. After a
 * timeout, an interrupt or {@link #close}, the type of the exception tells you whether a command can still execute.
 * {@link NotSentException} means that the command was never sent and will never execute.
 * {@link IndeterminateOutcomeException} means that it was sent and may execute. A query has no effect, so a query that
 * times out always fails with {@code NotSentException}.
 *
 * <p><b>Cancellation.</b> Calling {@code cancel}, {@code orTimeout} or {@code completeOnTimeout} on a returned future
 * ends the call as a timeout does: an unsent command is discarded. This also works on dependent futures, such as the
 * result of {@code thenApply}, but not on a {@code copy()}. After {@code cancel}, inspect the root cause of the
 * {@code CancellationException}. If it is a {@code NotSentException}, the command will never execute.
 *
 * <p><b>Thread safety.</b> Clients of embedded and networked groups are thread-safe.
 *
 * <p>Only the library implements this interface. In a test, obtain a client from {@code ServiceHarness}.
 */
@API(status = API.Status.STABLE)
public interface Client extends AutoCloseable {
    /**
     * Returns the id by which services know this client. It stays the same when the client's key is replaced.
     *
     * <p>The client learns its id from the group, so this method may wait as {@link #awaitConnected} does. Once a client
     * has connected, it knows its id during an outage and after {@link #close}.
     *
     * @return the client's first public key
     * @throws ClientException if the client has never connected, and cannot connect now
     */
    ClientId id();

    /**
     * Returns the public key with which this client signs. It never blocks.
     *
     * @return the public key of the client's identity, which equals {@link #id} unless it has replaced another key
     */
    default ClientId key() {
        return id();
    }

    /**
     * Returns a client that calls as another user, over the connections of this client. It has no sockets or threads of
     * its own, so a web application (a <i>portal</i>) can create one for each HTTP request.
     *
     * <pre>{@code
     * client.as(identity).call(new Buy("Hamlet", 2));
     * }</pre>
     *
     * <p>The user signs each request, and services see only the user. This client's party pays for the work. The group
     * must permit both keys, and refuses other users with {@link CoreStatus#CLIENT_NOT_PERMITTED}.
     *
     * <p>The signature of a command is valid for ten minutes, regardless of other users. If the signer throws, the call
     * throws a {@link NotSentException}.
     *
     * <p>Even an asynchronous call waits for the first connection and for the signature. {@link #id} costs a query.
     * Subscriptions and the commands of {@code AuthorityCommands} throw {@link UnsupportedOperationException}. Read a
     * user's events with an {@code EventFollower}.
     *
     * @param user the identity that signs each request
     * @return a client that works until this one closes; closing it has no effect
     * @throws UnsupportedOperationException if this implementation serves one key only
     */
    default Client as(Identity user) {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " cannot call as another user");
    }

    /**
     * Blocks until a quorum of replicas has responded for the first time. Use this method to fail fast at startup. It
     * is optional, because every operation waits for the connection. After a failure, the client keeps trying to
     * connect.
     *
     * @throws NotSentException if no quorum responds within the timeout; the message lists the cause for each replica
     * @throws ClientNotPermittedException if the group's access control rejects this identity
     */
    default void awaitConnected() {}

    /**
     * Returns the id of the group that this client calls. An in-memory group gets a new id each time it starts.
     *
     * @return the group id, as defined by {@link Genesis#groupId()}
     */
    Digest groupId();

    /**
     * Sends a command or query, and blocks until the group answers. The group routes the request to the service that
     * handles its type. A query is a linearizable read, as {@link #read(ByteString)} describes.
     *
     * @param <R> the type of the answer
     * @param request the command or query
     * @return the value that the service's handler returned
     * @throws RefusedException if the request was refused and had no effect. The reason is
     *     {@link CoreStatus#TYPES_DIFFER} if this program's record classes are incompatible with the group's
     * @throws Governance.MoreApprovalsNeededException if the command is governed, and still requires approval by other
     *     keys
     * @throws ClientException if no answer was obtained; the subclass tells whether the request may have taken effect
     * @throws IllegalArgumentException if the request cannot be serialized
     */
    <R> R call(Request<R> request);

    /**
     * Sends a generated Protocol Buffers message as a command, and blocks until the group answers. The service
     * registers its handler with {@code Definition.command(messageClass, answerClass, handler)}.
     *
     * @param <R> the type of the answer
     * @param command the message to send
     * @param answer the answer class that the service has declared for this command
     * @return the value that the service's handler returned
     * @throws RefusedException if the command was refused and had no effect
     * @throws Governance.MoreApprovalsNeededException if the command still requires approval by other keys
     * @throws ClientException if no answer was obtained
     * @throws IllegalArgumentException if the command or the answer class cannot be serialized
     */
    <R> R call(Message command, Class<R> answer);

    /**
     * Sends a command or query asynchronously. Unlike {@link #call(Request)}, this method reports a refusal in the
     * {@link Answer} instead of throwing it.
     *
     * <p>This method normally returns immediately. It applies backpressure when the unanswered operations of this
     * process's clients of the group fill their share of the heap: it then blocks until memory is free. That wait
     * counts toward the timeout.
     *
     * <p>The future completes on one of the library's threads. Callbacks may block that thread.
     *
     * @param <R> the type of the answer
     * @param request the command or query
     * @return a future that completes with the answer, or exceptionally with a {@link ClientException}
     * @throws ClientException if the client cannot accept the request, in which case nothing was sent
     * @throws IllegalArgumentException if the request cannot be serialized
     */
    <R> CompletableFuture<Answer<R>> submit(Request<R> request);

    /**
     * Sends a command or query, and blocks until a quorum of replicas has signed the answer. Anyone can verify the
     * resulting receipt offline.
     *
     * <p>A query goes through consensus to obtain a receipt. The request is sent in its own signed message (envelope),
     * so the receipt reveals no other request.
     *
     * @param <R> the type of the answer
     * @param request the command or query
     * @return the answer and its proof; a refusal is returned with its receipt instead of being thrown
     * @throws NoReceiptException if the request was answered, but too few replicas signed within the timeout
     * @throws ClientException if no answer was obtained
     * @throws IllegalArgumentException if the request cannot be serialized
     */
    <R> Receipt<R> receipt(Request<R> request);

    /**
     * Sends a command like {@link #execute(ByteString)}, and obtains a receipt like {@link #receipt(Request)}.
     *
     * @param command the payload for {@link StateMachine#apply}
     * @return the result bytes and their proof; a refusal is returned with its receipt instead of being thrown
     * @throws NoReceiptException if the command was answered, but too few replicas signed within the timeout
     * @throws ClientException if no answer was obtained
     */
    default Receipt<ByteString> receipt(ByteString command) {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not collect receipts");
    }

    /**
     * Sends a query like {@link #read(ByteString)}, but through consensus, and obtains a receipt like
     * {@link #receipt(Request)}.
     *
     * @param query the payload for {@link StateMachine#read}
     * @return the result bytes and their proof; a refusal is returned with its receipt instead of being thrown
     * @throws NoReceiptException if the query was answered, but too few replicas signed within the timeout
     * @throws ClientException if no answer was obtained
     */
    default Receipt<ByteString> readReceipt(ByteString query) {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not collect receipts");
    }

    /**
     * Asks the current replicas to sign an old receipt, the signed proof of an answer, again. Use this method after key
     * rotation or membership changes have retired the original signers.
     *
     * <p>The request is not executed again. Each replica checks the receipt against its own archive of executed batches
     * (its history), so a quorum must still retain the batch in question.
     *
     * @param file the content of a receipt file, which any client may have obtained
     * @return the renewed receipt file, or empty if too few replicas signed, for example because the receipt was forged
     *     with retired keys
     * @throws IllegalArgumentException if the file is not a receipt of this group
     * @throws ClientException if the client cannot connect
     * @throws UnsupportedOperationException if the client is not connected to real replicas
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    default Optional<ByteString> renewReceipt(ByteString file) throws InterruptedException {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not renew receipts");
    }

    /**
     * Subscribes to future events of one type that a service publishes without a subject (a routing key, such as an
     * account id). It otherwise behaves like {@link #on(Class, String, Consumer)}.
     *
     * @param <E> the type of the events
     * @param type the class of the events
     * @param listener receives each event once and in order, on one thread at a time; may block
     * @return a handle that ends the subscription when closed
     * @throws IllegalArgumentException if the type is an interface or cannot be serialized
     * @throws RefusedException unless exactly one service publishes the type, with a compatible definition
     * @throws ClientException if the group does not answer
     */
    default <E> Subscription on(Class<E> type, Consumer<? super E> listener) {
        return on(type, "", listener);
    }

    /**
     * Subscribes to future events of one type about one subject, such as one account. This is the short form of an
     * {@code EventFollower} that starts at the newest event, and it blocks until the group has reported that position.
     *
     * <p>The client reads the events from the service's retained stream, and f+1 replicas agree on each. A slow or
     * disconnected listener therefore catches up. If it falls behind by more than the service retains, the subscription
     * ends and logs an error. If it has a callback of {@link Subscription#onFailure}, it calls that instead, and
     * continues with the oldest retained event. While the service denies this client the event or the subject, the client
     * logs a warning and keeps trying.
     *
     * @param <E> the type of the events
     * @param type the class of the events
     * @param subject the subject under which the service publishes the events, or the empty string for events without
     *     one
     * @param listener receives each event once and in order, on one thread at a time; may block
     * @return a handle that ends the subscription when closed
     * @throws IllegalArgumentException if the type is an interface or cannot be serialized
     * @throws RefusedException unless exactly one service publishes the type, or with {@link CoreStatus#TYPES_DIFFER} if
     *     that service defines it differently, or with {@link CoreStatus#MALFORMED_COMMAND} if the subject names a client by a later key
     * @throws ClientException if the group does not answer
     */
    <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener);

    /**
     * Sends a command to a group whose only service is a {@link StateMachine}, and blocks until the group replies.
     *
     * @param command the payload for {@link StateMachine#apply}
     * @return the reply, which may be a refusal
     * @throws IndeterminateOutcomeException if a timeout, an interrupt or {@link #close} ends the call after the
     *     command was sent; see {@link #retry(OperationId)}
     * @throws NotSentException if the call ends before the command was sent
     * @throws ClientException if no reply was obtained for another reason
     */
    Reply execute(ByteString command);

    /**
     * Sends a command like {@link #execute(ByteString)}, but asynchronously. See {@link #submit(Request)} for
     * backpressure and callback threads.
     *
     * @param command the payload for {@link StateMachine#apply}
     * @return a future that completes with the reply, or exceptionally with a {@link ClientException}
     * @throws ClientException if the client cannot accept the command, in which case nothing was sent
     */
    CompletableFuture<Reply> submit(ByteString command);

    /**
     * Sends a text command like {@link #execute(ByteString)}.
     *
     * @param command the command, which is sent as UTF-8
     * @return the reply, which may be a refusal
     * @throws ClientException if no reply was obtained
     */
    default Reply execute(String command) {
        return execute(ByteString.copyFromUtf8(command));
    }

    /**
     * Sends a query to a group whose only service is a {@link StateMachine}, and blocks until the group replies. The
     * read is linearizable: it reflects every command that completed before this call.
     *
     * <p>A read normally takes one round trip, without consensus or signatures. The client falls back to consensus if
     * the replicas disagree, too few respond, or the query exceeds 4 KiB. A large or slow answer does not trigger that
     * fallback. The {@code bftsmart} engine uses consensus for every read.
     *
     * @param query the payload for {@link StateMachine#read}
     * @return the reply, which may be a refusal
     * @throws ClientException if no reply was obtained; a failed read is always safe to repeat
     */
    Reply read(ByteString query);

    /**
     * Sends a text query like {@link #read(ByteString)}.
     *
     * @param query the query, which is sent as UTF-8
     * @return the reply, which may be a refusal
     * @throws ClientException if no reply was obtained; a failed read is always safe to repeat
     */
    default Reply read(String query) {
        return read(ByteString.copyFromUtf8(query));
    }

    /**
     * Returns whether the group is signaling overload to this client. The client then slows down and resends
     * automatically. It fails the calls that cannot finish in time with a {@link NotSentException}. An application can
     * use this signal to reject requests even earlier.
     *
     * @return {@code true} if f+1 replicas have answered BUSY to an operation that is still pending, or if the
     *     client has shed a call within its last retry interval
     */
    default boolean isGroupOverloaded() {
        return false;
    }

    /**
     * Resends a command whose outcome is unknown, and returns its untyped reply. The command keeps its original id, so
     * it takes effect at most once. The timeout starts again with this call.
     *
     * <p>The reply is {@link CoreStatus#DEADLINE_EXCEEDED} if the command has expired, or the client has withdrawn it
     * from an overloaded group. It has then not run and never will, so you may submit it anew.
     *
     * @param operation the id from {@link IndeterminateOutcomeException#operation}
     * @return a future that completes with the reply, or exceptionally with a {@link ClientException}
     * @throws IllegalArgumentException if the id is not that of a recent operation of this client object whose outcome
     *     is unknown. Another client cannot retry it, even with the same identity
     * @throws ClientException if the client is closed or the group has stopped
     */
    CompletableFuture<Reply> retry(OperationId operation);

    /**
     * Resends a typed command whose outcome is unknown, and returns its answer. The command keeps its original id, so
     * it takes effect at most once. The timeout starts again with this call, and a retry that times out can be retried
     * too.
     *
     * <pre>{@code
     * Buy buy = new Buy("Hamlet", 2);
     * Left left;
     * try {
     *     left = client.call(buy);
     * } catch (IndeterminateOutcomeException e) {
     *     left = client.retry(e.operation(), buy).join().orThrow();
     * }
     * }</pre>
     *
     * <p>Do not use this method for a command sent through {@code RequestIds}. Repeat that call with the same request
     * id instead, which also works after your process has restarted.
     *
     * @param <R> the type of the answer
     * @param operation the id from {@link IndeterminateOutcomeException#operation}
     * @param command the command of the failed call; it is used only to decode the answer, and is not checked. A
     *     different command can yield a wrong value, or fail the future with an {@link IllegalStateException}
     * @return a future that completes with the answer, or exceptionally with a {@link ClientException}
     * @throws IllegalArgumentException if the id is not that of a recent indeterminate operation of this client object
     * @throws ClientException if the client is closed or the group has stopped
     */
    <R> CompletableFuture<Answer<R>> retry(OperationId operation, Command<R> command);

    /**
     * Asks the replicas for a hint whenever a topic has new events. A hint may be lost, so it only tells a follower to
     * read early. This method is internal.
     *
     * @param topic the name of the event's type, followed by a slash and the subject if it has one
     * @param task runs at each hint, and must not block
     * @return a handle that ends the hints when closed
     */
    @API(status = API.Status.INTERNAL)
    default Subscription onHint(String topic, Runnable task) {
        return () -> {};
    }

    /**
     * Returns the replica misbehavior that this client knows of: false answers that it received, and faulty votes that
     * replicas reported. {@link ReplicaFault#isProof()} distinguishes proof from suspicion. For the convictions (proven
     * faults) that the group itself has recorded, see {@link #faultRecord}.
     *
     * @return the known faults, limited to the first 100 of each kind for each replica
     */
    @API(status = API.Status.EXPERIMENTAL)
    List<ReplicaFault> faults();

    /** {@return the number of wrong answers that this client has seen without proof} It also counts those that {@link #faults} omits. */
    @API(status = API.Status.EXPERIMENTAL)
    default long wrongAnswers() {
        return 0;
    }

    /**
     * Reads the convictions that the group has recorded. The read is linearizable.
     *
     * @return the record, on which at least f+1 replicas agree
     * @throws RefusedException if the group does not serve this client
     * @throws ClientException if no answer was obtained
     */
    FaultRecord faultRecord();

    /**
     * Reads which replicas clients have reported for false reads within the last day. Reports are testimony, not proof.
     *
     * @return the reported replicas, by ascending id
     * @throws RefusedException if the group does not serve this client
     * @throws ClientException if no answer was obtained
     */
    @API(status = API.Status.EXPERIMENTAL)
    default List<ReportedReplica> reportedReplicas() {
        return List.of();
    }

    /**
     * Reads the evidence of a conviction. A long reply within it has lost its result, and keeps the signed root.
     *
     * @param conviction one of the {@link #faultRecord}
     * @return the evidence, as {@link ReplicaFault#evidence()} holds it; empty if the group has dropped the conviction
     * @throws ClientException if no answer was obtained
     */
    ByteString evidenceOf(Conviction conviction);

    /**
     * Closes this client and ends its pending calls. Unsent commands fail with {@link NotSentException}, and sent
     * commands fail with {@link IndeterminateOutcomeException}. Pending queries and all later calls fail with
     * {@link GroupClosedException}.
     */
    @Override
    void close();

    /** A handle to a registered event listener. It is thread-safe if its client is. */
    interface Subscription extends AutoCloseable {
        /**
         * Sets a callback for the cases in which a listener of {@link Client#on} does not get every event. Without a callback, a listener
         * that has missed an event or thrown an exception ends, and logs an error. Set it right after {@code on}
         * has returned.
         *
         * @param callback receives a {@code PositionLostException} if the listener has fallen behind by more than the
         *     service retains, an {@code UnreadableEventException}, or an {@code IllegalStateException} whose
         *     cause the listener has thrown, and the subscription then continues. It receives a
         *     {@link ClientException} if the subscription has ended, because the client was closed or the group has stopped
         */
        default void onFailure(Consumer<RuntimeException> callback) {}

        /** Stops the delivery of events to the listener. */
        @Override
        void close();
    }
}
