package org.kingcobra.bft.idempotency;

import static com.google.common.base.Preconditions.checkArgument;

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
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.idempotency.IdempotencyService.Recall;
import org.kingcobra.bft.internal.util.CallScope;

/**
 * Calls a typed command under an id of the caller's choice. Any instance of the key may repeat the call, also after a
 * crash. The command takes effect at most once, and every repeat gets the first answer or refusal. Only a refusal that
 * means "not yet" leaves the id open, so that a repeat is judged anew.
 *
 * <pre>{@code
 * Hold hold = RequestIds.call(client, "order-17", new Reserve("tea", 3, ofMinutes(1)));
 * }</pre>
 *
 * <p>The group must mount {@link IdempotencyService}. An id holds for that mount's retention, by default 24 hours. After
 * that it may count as new.
 */
@API(status = API.Status.STABLE)
public final class RequestIds {
    private RequestIds() {}

    /**
     * As {@link Client#call}. After an {@link IndeterminateOutcomeException}, call it again with the same id.
     *
     * @param id 1 to 128 printable ASCII characters without spaces
     * @throws org.kingcobra.bft.RefusedException with the service's reason, or with an {@link IdempotencyStatus}
     * @throws org.kingcobra.bft.Governance.MoreApprovalsNeededException if a governed command waits for other keys. They send it
     *     under the same id, which names the proposal. A repeat gets the answer once the command has run
     */
    public static <R> R call(Client client, String id, Command<R> command) {
        return NamedRequest.answer(command, execute(client, id, NamedRequest.TAG, NamedRequest.payloadOf(command)))
                .orThrow();
    }

    /** As {@link #call}, for a command as {@link Client#execute(int, ByteString)} takes it. A refusal is returned, not thrown. */
    public static Reply execute(Client client, String id, int service, ByteString payload) {
        return execute(client, new ExecuteOnce(id, service, payload)).reply();
    }

    /**
     * As {@link #execute(Client, String, int, ByteString)}, and also says whether the reply is final. If the group refuses
     * the attempt itself, such as for an id of another command, the outcome is not final and names neither batch nor time.
     */
    @API(status = API.Status.INTERNAL)
    public static Outcome execute(Client client, ExecuteOnce attempt) {
        return outcome(attempt, executeUntilKnown(client, NamedRequest.payloadOf(attempt)));
    }

    /**
     * As {@link #execute(Client, ExecuteOnce)}, for a sender whose payload depends on the state, such as on the coins that
     * it still has. If the id belongs to an earlier command whose note begins alike, this repeats that command.
     *
     * @param intent the beginning of the note, which is equal in all attempts of one request
     * @throws IllegalArgumentException unless the note begins with an intent that is not empty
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

    /** An outcome, and the command to which it belongs. */
    @API(status = API.Status.INTERNAL)
    public record Attempted(ExecuteOnce command, Outcome outcome) {}

    /** As {@link #call}, without waiting. A refusal is an {@link Answer} too. */
    public static <R> CompletableFuture<Answer<R>> submit(Client client, String id, Command<R> command) {
        ExecuteOnce attempt = new ExecuteOnce(id, NamedRequest.TAG, NamedRequest.payloadOf(command));
        return submitUntilKnown(client, NamedRequest.payloadOf(attempt))
                .thenApply(reply ->
                        NamedRequest.answer(command, outcome(attempt, reply).reply()));
    }

    /** If the reply to an attempt is forgotten, its effect says nothing about the command within it. A repeat gets the outcome. */
    private static Reply executeUntilKnown(Client client, ByteString payload) {
        CallScope scope = CallScope.current();
        try {
            return client.execute(NamedRequest.TAG, payload);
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
        return client.submit(NamedRequest.TAG, payload).exceptionallyCompose(failure -> {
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
