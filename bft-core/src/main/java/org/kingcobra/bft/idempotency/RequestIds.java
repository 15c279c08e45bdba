package org.kingcobra.bft.idempotency;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.idempotency.IdempotencyService.RecordRefusal;
import org.kingcobra.bft.model.Digest;

/**
 * Calls a typed command under an id of the caller's choice. Any instance of the key may repeat the call, also after a
 * crash. The command takes effect at most once, and every repeat gets the first answer or refusal.
 *
 * <pre>{@code
 * Hold hold = RequestIds.call(client, "order-17", new Reserve("tea", 3, ofMinutes(1)));
 * }</pre>
 *
 * <p>The group must mount {@link IdempotencyService}. It remembers a key's newest {@value IdempotencyService#IDS_PER_KEY}
 * ids, and an older id counts as new.
 */
public final class RequestIds {
    private RequestIds() {}

    /**
     * As {@link Client#call}. After an {@link org.kingcobra.bft.IndeterminateOutcomeException}, call it again with the same id.
     *
     * @param id 1 to 128 printable ASCII characters without spaces
     * @throws org.kingcobra.bft.RefusedException with the service's reason, or with an {@link IdempotencyStatus}
     * @throws ResultForgottenException for a repeat whose first answer had more than {@value IdempotencyService#OUTCOME_BYTES_MAX} bytes
     */
    public static <R> R call(Client client, String id, Command<R> command) {
        return NamedRequest.answer(command, execute(client, id, NamedRequest.TAG, NamedRequest.payloadOf(command)))
                .orThrow();
    }

    /**
     * As {@link #call}, for a command as {@link Client#execute(int, ByteString)} takes it. A refusal is returned, not thrown.
     *
     * @throws ResultForgottenException as {@link #call} does
     */
    public static Reply execute(Client client, String id, int service, ByteString payload) {
        ExecuteOnce attempt = attempt(id, service, payload);
        Reply first = executeUntilKnown(client, NamedRequest.payloadOf(attempt));
        Reply last = refusalToRecord(attempt, first)
                .map(record -> executeUntilKnown(client, record))
                .orElse(first);
        return outcome(attempt, last);
    }

    /** As {@link #call}, without waiting. A refusal is an {@link Answer} too. */
    public static <R> CompletableFuture<Answer<R>> submit(Client client, String id, Command<R> command) {
        ExecuteOnce attempt = attempt(id, NamedRequest.TAG, NamedRequest.payloadOf(command));
        return submitUntilKnown(client, NamedRequest.payloadOf(attempt))
                .thenCompose(first -> refusalToRecord(attempt, first)
                        .map(record -> submitUntilKnown(client, record))
                        .orElse(CompletableFuture.completedFuture(first)))
                .thenApply(last -> NamedRequest.answer(command, outcome(attempt, last)));
    }

    /** If the reply to an attempt is forgotten, its effect says nothing about the command within it. A repeat gets the outcome. */
    private static Reply executeUntilKnown(Client client, ByteString payload) {
        try {
            return client.execute(NamedRequest.TAG, payload);
        } catch (ResultForgottenException e) {
            return executeUntilKnown(client, payload);
        }
    }

    private static CompletableFuture<Reply> submitUntilKnown(Client client, ByteString payload) {
        return client.submit(NamedRequest.TAG, payload)
                .exceptionallyCompose(failure ->
                        Throwables.getCausalChain(failure).stream().anyMatch(ResultForgottenException.class::isInstance)
                                ? submitUntilKnown(client, payload)
                                : CompletableFuture.failedFuture(failure));
    }

    private static ExecuteOnce attempt(String id, int service, ByteString payload) {
        return new ExecuteOnce(new IdempotencyKey(id, Digest.of(payload), 0), "", service, payload);
    }

    /**
     * A refusal is recorded before the caller sees it. Otherwise a delayed attempt of another instance could still take
     * effect. A listener's refusal or an exception undoes the whole command, so the record needs a command of its own.
     */
    private static Optional<ByteString> refusalToRecord(ExecuteOnce attempt, Reply reply) {
        Optional<Outcome> outcome = NamedRequest.answer(attempt, reply).value();
        boolean isFinal = outcome.map(Outcome::isRecorded)
                .orElseGet(() -> Arrays.stream(IdempotencyStatus.values()).anyMatch(reply::is));
        return isFinal
                ? Optional.empty()
                : Optional.of(NamedRequest.payloadOf(new RecordRefusal(
                        attempt.key(), "", cut(outcome.map(Outcome::reply).orElse(reply)))));
    }

    /** The name of a refusal comes first in its text, so only the end of a long explanation is lost. */
    private static Reply cut(Reply refusal) {
        int bytes = Math.min(refusal.result().size(), IdempotencyService.OUTCOME_BYTES_MAX);
        return new Reply(refusal.effective(), refusal.status(), refusal.result().substring(0, bytes));
    }

    /** Both commands of the service answer with an outcome. */
    private static Reply outcome(ExecuteOnce attempt, Reply reply) {
        Optional<Outcome> outcome = NamedRequest.answer(attempt, reply).value();
        if (outcome.isPresent() && outcome.get().isResultDropped()) {
            throw new ResultForgottenException(
                    outcome.get().operation(), outcome.get().reply().effective());
        }
        return outcome.map(Outcome::reply).orElse(reply);
    }
}
