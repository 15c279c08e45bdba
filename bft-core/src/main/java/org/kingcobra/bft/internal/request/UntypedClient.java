package org.kingcobra.bft.internal.request;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.ReportedReplica;

/**
 * A client that sends serialized requests to any service by its tag. Every client of the library implements this interface,
 * which builds the typed calls of {@link Client} on the serialized ones.
 */
public interface UntypedClient extends Client {
    /**
     * Returns the same client, with its serialized calls.
     *
     * @throws IllegalArgumentException if the library did not create the client
     */
    static UntypedClient untyped(Client client) {
        checkArgument(
                client instanceof UntypedClient,
                "expected a client that the library created, got %s: pass the client that it wraps",
                client.getClass().getName());
        return (UntypedClient) client;
    }

    /**
     * Sends a serialized command asynchronously, with the backpressure and callback threads of {@link #submit(Request)}.
     *
     * @param service the {@linkplain Mount#tag tag} of the target service
     * @param payload the serialized command
     * @return a future that completes when f+1 replicas have sent the same reply, or exceptionally with a
     *     {@link ClientException}
     * @throws NotSentException if no memory became free within the timeout
     * @throws GroupStoppedException if the group has stopped; nothing was sent
     * @throws GroupClosedException if the client or its group is closed; nothing was sent
     */
    CompletableFuture<Reply> submit(int service, ByteString payload);

    /**
     * Sends a serialized command, and blocks until the group replies.
     *
     * @param service the {@linkplain Mount#tag tag} of the target service
     * @param payload the serialized command
     * @return the reply, which may be a refusal
     * @throws IndeterminateOutcomeException if a timeout, an interrupt or {@link #close} ends the call after the
     *     command was sent; see {@link #retry(OperationId)}
     * @throws NotSentException if the call ends before the command was sent
     * @throws ClientException if no reply was obtained for another reason
     */
    Reply execute(int service, ByteString payload);

    /**
     * Sends a serialized query asynchronously to {@link StateMachine#read}, or to a service by its tag. The read is
     * linearizable, as {@link #read(ByteString)} describes, and is subject to the same backpressure as a command.
     *
     * @param service the {@linkplain Mount#tag tag} of the target service
     * @param query the serialized query
     * @return a future that completes with the reply, or exceptionally with a {@link ClientException}
     * @throws ClientException if the client cannot accept the query
     */
    CompletableFuture<Reply> submitRead(int service, ByteString query);

    /**
     * Performs a linearizable read like {@link #submitRead}, and blocks until the group replies.
     *
     * @param service the {@linkplain Mount#tag tag} of the target service
     * @param query the serialized query
     * @return the reply, which may be a refusal
     * @throws ClientException if no reply was obtained; a failed read is always safe to repeat
     */
    default Reply read(int service, ByteString query) {
        return submitRead(service, query).join();
    }

    /**
     * Executes a serialized command and obtains a receipt. This is the untyped form of {@link #receipt(Request)}.
     *
     * @param service the {@linkplain Mount#tag tag} of the target service
     * @param payload the serialized command
     * @return the result bytes and their proof
     * @throws ClientException if no answer or too few signatures were obtained
     * @throws UnsupportedOperationException if this implementation does not support receipts; the library's clients do
     */
    default Receipt<ByteString> receipt(int service, ByteString payload) {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not collect receipts");
    }

    /**
     * Runs a serialized query and obtains a receipt. This is the untyped form of {@link #receipt(Request)}.
     *
     * @param service the {@linkplain Mount#tag tag} of the target service
     * @param query the serialized query
     * @return the result bytes and their proof
     * @throws ClientException if no answer or too few signatures were obtained
     * @throws UnsupportedOperationException if this implementation does not support receipts; the library's clients do
     */
    default Receipt<ByteString> readReceipt(int service, ByteString query) {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not collect receipts");
    }

    @Override
    default <R> R call(Request<R> request) {
        ByteString payload = NamedRequest.payloadOf(request);
        Reply reply =
                request instanceof Query<R> ? read(NamedRequest.TAG, payload) : execute(NamedRequest.TAG, payload);
        return NamedRequest.answer(request, reply).orThrow();
    }

    @Override
    default <R> R call(Message command, Class<R> answer) {
        RecordCodec<R> answers = RecordCodec.of(answer);
        Reply reply = execute(NamedRequest.TAG, NamedRequest.payloadOf(command, answers.hashes()));
        return NamedRequest.answer(command, answers, reply).orThrow();
    }

    @Override
    default <R> CompletableFuture<Answer<R>> submit(Request<R> request) {
        ByteString payload = NamedRequest.payloadOf(request);
        return (request instanceof Query<R> ? submitRead(NamedRequest.TAG, payload) : submit(NamedRequest.TAG, payload))
                .thenApply(reply -> NamedRequest.answer(request, reply));
    }

    @Override
    default <R> Receipt<R> receipt(Request<R> request) {
        ByteString payload = NamedRequest.payloadOf(request);
        Receipt<ByteString> raw = request instanceof Query<R>
                ? readReceipt(NamedRequest.TAG, payload)
                : receipt(NamedRequest.TAG, payload);
        return new Receipt<>(NamedRequest.answer(request, raw.reply()), raw.reply(), raw.sequence(), raw.file());
    }

    @Override
    default <R> CompletableFuture<Answer<R>> retry(OperationId operation, Command<R> command) {
        return retry(operation).thenApply(reply -> NamedRequest.answer(command, reply));
    }

    @Override
    default Reply execute(ByteString command) {
        return execute(Mount.STATE_MACHINE_TAG, command);
    }

    @Override
    default CompletableFuture<Reply> submit(ByteString command) {
        return submit(Mount.STATE_MACHINE_TAG, command);
    }

    @Override
    default Reply read(ByteString query) {
        return read(Mount.STATE_MACHINE_TAG, query);
    }

    @Override
    default Receipt<ByteString> receipt(ByteString command) {
        return receipt(Mount.STATE_MACHINE_TAG, command);
    }

    @Override
    default Receipt<ByteString> readReceipt(ByteString query) {
        return readReceipt(Mount.STATE_MACHINE_TAG, query);
    }

    @Override
    default FaultRecord faultRecord() {
        return Answer.of(
                        read(AuthorityCommands.TAG, AuthorityCommands.faultRecord()), RecordCodec.of(FaultRecord.class))
                .orThrow();
    }

    /** A group that still awaits its switch from release 1 keeps no reports. */
    @Override
    default List<ReportedReplica> reportedReplicas() {
        Reply reply = read(AuthorityCommands.TAG, AuthorityCommands.reportedReplicas());
        return reply.is(CoreStatus.UNKNOWN_SERVICE)
                ? List.of()
                : Answer.of(reply, RecordCodec.of(ReportedReplica.Listing.class))
                        .orThrow()
                        .replicas();
    }

    @Override
    default ByteString evidenceOf(Conviction conviction) {
        return read(AuthorityCommands.TAG, AuthorityCommands.evidenceOf(conviction.number()))
                .orThrow()
                .result();
    }
}
