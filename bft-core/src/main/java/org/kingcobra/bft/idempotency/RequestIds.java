package org.kingcobra.bft.idempotency;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.idempotency.IdempotencyService.Recall;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.util.CallScope;

/**
 * Sends commands with an idempotency key, called a <em>request id</em>, so that they are safe to retry. A command takes
 * effect at most once per id, and every retry receives the first answer or refusal. Any client with the same signing
 * key may retry, even in a new process after a crash.
 *
 * <pre>{@code
 * Tickets.Buy buy = new Tickets.Buy("Hamlet", 2);
 * Tickets.Left left;
 * try {
 *     left = RequestIds.call(client, "order-17", buy);
 * } catch (IndeterminateOutcomeException timeout) {
 *     left = RequestIds.call(client, "order-17", buy); // does not buy twice
 * }
 * }</pre>
 *
 * <p>A refusal that the service declares with {@code Definition.temporaryRefusals} is not remembered, so a retry is
 * evaluated again. The same applies to the library's own refusals, such as {@code STORAGE_QUOTA_EXHAUSTED}, but not to
 * {@code SERVICE_FAILED}.
 *
 * <p>The group must mount {@link IdempotencyService}, which stores each answer for at least 24 hours by default. After
 * that period, a retry is refused as {@link IdempotencyStatus#ID_TOO_OLD} while the group
 * {@linkplain IdempotencyService#REMEMBERED remembers} the id.
 *
 * <p>This class is stateless, and is thread-safe if the client is.
 */
@API(status = API.Status.STABLE)
public final class RequestIds {
    private RequestIds() {}

    /**
     * Executes a command at most once for a request id, and waits for the answer.
     *
     * @param <R> the type of the answer
     * @param client signs and sends the command; each signing key has its own ids
     * @param id the request id, such as an order number: 1 to 128 printable ASCII characters without spaces
     * @param command the command, which must be equal in every retry
     * @return the answer of the command's first execution
     * @throws org.kingcobra.bft.RefusedException if the service refuses the command, or the id is refused with an
     *     {@link IdempotencyStatus}
     * @throws org.kingcobra.bft.Governance.MoreApprovalsNeededException if the command requires further approvals. The
     *     other approvers send it with the same id, which identifies the proposal. Once the command has run, a retry
     *     returns its answer
     * @throws IndeterminateOutcomeException if the outcome is unknown, for example after a timeout; retry with the same
     *     id
     * @throws ClientException if the client fails for another reason
     * @throws IllegalArgumentException if the id is malformed
     */
    public static <R> R call(Client client, String id, Command<R> command) {
        return NamedRequest.answer(command, execute(client, id, NamedRequest.TAG, NamedRequest.payloadOf(command)))
                .orThrow();
    }

    /**
     * Executes a serialized command at most once for a request id, and waits for the reply. This is the idempotent form
     * of {@link Client#execute(ByteString)}.
     *
     * @param client signs and sends the command; each signing key has its own ids
     * @param id the request id, such as an order number: 1 to 128 printable ASCII characters without spaces
     * @param service the numeric id (tag) of the target service
     * @param payload the serialized command, which must be equal in every retry
     * @return the reply of the first execution; a refusal is returned instead of thrown
     * @throws IndeterminateOutcomeException if the outcome is unknown, for example after a timeout; retry with the same
     *     id
     * @throws ClientException if the client fails for another reason
     * @throws IllegalArgumentException if the id is malformed
     */
    public static Reply execute(Client client, String id, int service, ByteString payload) {
        return execute(client, new ExecuteOnce(id, service, payload)).reply();
    }

    /**
     * Executes a serialized command at most once, and also reports whether the reply is final for its request id. The
     * group may refuse the attempt itself, for example because the id belongs to a different command. That outcome is
     * not final, and has no batch number or time.
     *
     * @param client signs and sends the command; each signing key has its own ids
     * @param attempt the request id and the serialized command
     * @return the reply, whether it is final, and when the command was executed
     * @throws IndeterminateOutcomeException if the outcome is unknown, for example after a timeout; retry with the same
     *     id
     * @throws ClientException if the client fails for another reason
     */
    @API(status = API.Status.INTERNAL)
    public static Outcome execute(Client client, ExecuteOnce attempt) {
        return outcome(attempt, executeUntilKnown(client, NamedRequest.payloadOf(attempt)));
    }

    /**
     * Executes a command at most once, even if the caller cannot rebuild the same payload for a retry. For example, a
     * payment lists the coins that the payer currently owns, which change once the first attempt succeeds.
     *
     * <p>The caller describes its purpose at the start of the attempt's note, a text that the group stores with the
     * command. If the request id belongs to an earlier command with the same purpose, this method retries that earlier
     * command instead.
     *
     * @param client signs and sends the command; each signing key has its own ids
     * @param attempt the request id, the serialized command and its note
     * @param intent the prefix of the note that describes the purpose, and is equal in all attempts
     * @return the outcome, with either {@code attempt} or the earlier command that produced it
     * @throws IndeterminateOutcomeException if the outcome is unknown, for example after a timeout; retry with the same
     *     id
     * @throws ClientException if the client fails for another reason
     * @throws IllegalArgumentException if the intent is empty, or the note does not start with it
     */
    @API(status = API.Status.INTERNAL)
    public static Attempted executeOrRepeat(Client client, ExecuteOnce attempt, String intent) {
        checkArgument(
                !intent.isEmpty() && attempt.note().startsWith(intent), "expected a note that begins with the intent");
        return CallScope.current().run(() -> executeOrRecall(client, attempt, intent));
    }

    private static Attempted executeOrRecall(Client client, ExecuteOnce attempt, String intent) {
        Outcome outcome = execute(client, attempt);
        if (!outcome.reply().is(IdempotencyStatus.ID_USED_FOR_ANOTHER_REQUEST)) {
            return new Attempted(attempt, outcome);
        }
        Recall recall = new Recall(attempt.id());
        return NamedRequest.answer(recall, executeUntilKnown(client, NamedRequest.payloadOf(recall)))
                .value()
                .orElse(Optional.empty())
                .filter(first -> first.note().startsWith(intent))
                // With the earliest time, the repeat is refused if the id expires just now.
                .map(first -> new ExecuteOnce(first.id(), first.service(), first.payload(), first.note(), 1))
                .map(first -> new Attempted(first, execute(client, first)))
                .orElse(new Attempted(attempt, outcome));
    }

    /**
     * The result of {@link RequestIds#executeOrRepeat}.
     *
     * @param command the caller's attempt, or the earlier command that was retried in its place
     * @param outcome the outcome of that command
     */
    @API(status = API.Status.INTERNAL)
    public record Attempted(ExecuteOnce command, Outcome outcome) {}

    /**
     * Executes a command at most once for a request id, without waiting for the answer. This is the asynchronous form
     * of {@link #call}.
     *
     * @param <R> the type of the answer
     * @param client signs and sends the command; each signing key has its own ids
     * @param id the request id, such as an order number: 1 to 128 printable ASCII characters without spaces
     * @param command the command, which must be equal in every retry
     * @return a future that completes with the answer or refusal, or exceptionally with a {@link ClientException}
     * @throws IllegalArgumentException if the id is malformed
     */
    public static <R> CompletableFuture<Answer<R>> submit(Client client, String id, Command<R> command) {
        ExecuteOnce attempt = new ExecuteOnce(id, NamedRequest.TAG, NamedRequest.payloadOf(command));
        return submitUntilKnown(client, NamedRequest.payloadOf(attempt))
                .thenApply(reply ->
                        NamedRequest.answer(command, outcome(attempt, reply).reply()));
    }

    /**
     * If the group no longer stores an attempt's reply, the outcome of the wrapped command is unknown. Another attempt
     * returns that outcome.
     */
    private static Reply executeUntilKnown(Client client, ByteString payload) {
        CallScope scope = CallScope.current();
        try {
            return untyped(client).execute(NamedRequest.TAG, payload);
        } catch (ResultForgottenException forgotten) {
            try {
                return scope.run(() -> executeUntilKnown(client, payload));
            } catch (ClientException e) {
                throw failedRepeat(forgotten, e);
            }
        }
    }

    private static CompletableFuture<Reply> submitUntilKnown(Client client, ByteString payload) {
        CallScope scope = CallScope.current();
        return untyped(client).submit(NamedRequest.TAG, payload).exceptionallyCompose(failure -> {
            if (!(Throwables.getRootCause(failure) instanceof ResultForgottenException forgotten)) {
                return CompletableFuture.failedFuture(failure);
            }
            try {
                return scope.run(() -> submitUntilKnown(client, payload)).exceptionally(again -> {
                    throw failedRepeat(forgotten, again);
                });
            } catch (ClientException e) {
                throw failedRepeat(forgotten, e);
            }
        });
    }

    /** The first attempt has run, so the call must not end as not sent. */
    private static IndeterminateOutcomeException failedRepeat(ResultForgottenException first, Throwable failure) {
        if (Throwables.getRootCause(failure) instanceof IndeterminateOutcomeException open) {
            return open;
        }
        IndeterminateOutcomeException unknown = IndeterminateOutcomeException.forgotten(first.operation());
        unknown.addSuppressed(failure);
        return unknown;
    }

    private static Outcome outcome(ExecuteOnce attempt, Reply reply) {
        return NamedRequest.answer(attempt, reply).value().orElse(new Outcome(reply, false, 0, 0));
    }
}
