package org.kingcobra.cli.client;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyKey;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.idempotency.IdempotencyService.RecordRefusal;
import org.kingcobra.bft.idempotency.IdempotencyStatus;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.typed.Explain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.client.TextReply.Kind;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.http.internal.ReceiptRecorder;
import org.kingcobra.mac.LedgerStatus;

/** Executes lines of text under one key. Every method blocks, and is safe to call from any thread. */
final class TextClient {
    static final int LINE_BYTES_MAX = 8_192;
    static final String REQUEST = "REQUEST:";

    /** Begins the answer to a line that has no id. */
    static final String NO_ID = "ERROR ";

    /** How often a payment chooses its coins, if other instances of the key spend them first. */
    private static final int PAYMENT_TRIES = 8;

    private final Client client;
    private final Identity identity;
    private final AddressBook names;
    private final LongSupplier clockMillis;
    private final Set<Verb> allowed;
    private final Interpreter interpreter;

    /** Held from the choice of coins until they have moved. */
    private final Object coins = new Object();

    private final CompletableFuture<ClientException> ended = new CompletableFuture<>();

    TextClient(Client client, Identity identity, AddressBook names, Set<Verb> allowed, LongSupplier clockMillis) {
        this.client = client;
        this.identity = identity;
        this.names = names;
        this.clockMillis = clockMillis;
        this.allowed = allowed;
        interpreter = new Interpreter(client, identity, names, clockMillis);
    }

    /** Completes when a command finds that the client has ended permanently. */
    CompletableFuture<ClientException> ended() {
        return ended;
    }

    Client client() {
        return client;
    }

    AddressBook names() {
        return names;
    }

    CourtVerbs court() {
        return interpreter.court();
    }

    /** A command's answer, and the receipts that were gathered for it. */
    record Recorded(TextReply reply, ReceiptRecorder receipts) {}

    /** As {@link #execute}, and gathers the receipt of the call that decides the answer. */
    Recorded executeWithReceipt(String command, Optional<String> id) {
        Verb verb = Verb.of(command);
        ReceiptRecorder recorder = new ReceiptRecorder(client, verb.isQuery() || verb == Verb.CALL);
        return new Recorded(
                new TextClient(recorder, identity, names, allowed, clockMillis).execute(command, id, 0), recorder);
    }

    TypedVerbs typed() {
        return interpreter.typed();
    }

    /** A line of the protocol that answers another one. */
    record ReplyLine(String text, Kind kind) {
        static ReplyLine error(String expected) {
            return new ReplyLine(NO_ID + "expected " + expected, Kind.INVALID);
        }
    }

    /** Answers {@code REQUEST:<id> COMMAND}. The time is that of {@link IdempotencyKey}. */
    ReplyLine answer(ByteString line, long firstSentMicros) {
        if (line.size() > LINE_BYTES_MAX || !line.isValidUtf8()) {
            return ReplyLine.error("at most " + LINE_BYTES_MAX + " bytes of UTF-8");
        }
        String[] parts = line.toStringUtf8().strip().split("[ \t]", 2);
        String id = parts[0].startsWith(REQUEST) ? parts[0].substring(REQUEST.length()) : "";
        if (!IdempotencyKey.isId(id)) {
            return ReplyLine.error("REQUEST:<id> COMMAND, with an id of 1 to 128 printable ASCII characters");
        }
        TextReply reply = execute(parts.length == 2 ? parts[1] : "", Optional.of(id), firstSentMicros);
        return new ReplyLine("REPLY:" + id + " " + reply, reply.kind());
    }

    /** Executes a command, at most once if it has an id. A query ignores its id. */
    TextReply execute(String command, Optional<String> id, long firstSentMicros) {
        try {
            Verb verb = Verb.of(command);
            if (!allowed.contains(verb)) {
                return new TextReply(Kind.INVALID, "this gateway allows only " + Verb.words(allowed));
            }
            List<String> arguments = verb.arguments(command);
            Digest fingerprint = Digest.of(ByteString.copyFromUtf8(verb.word() + " " + String.join(" ", arguments)));
            Optional<IdempotencyKey> key = id.filter(given -> !verb.isQuery())
                    .map(given -> new IdempotencyKey(given, fingerprint, firstSentMicros));
            if (verb != Verb.SEND && verb != Verb.REQUEST) {
                return run(verb, arguments, key, 1);
            }
            synchronized (coins) {
                return run(verb, arguments, key, PAYMENT_TRIES);
            }
        } catch (IllegalArgumentException e) {
            return new TextReply(Kind.INVALID, SafeText.line(String.valueOf(e.getMessage())));
        } catch (ClientException | CompletionException e) {
            Throwable cause = causeOf(e);
            return new TextReply(
                    Kind.UNKNOWN,
                    cause instanceof IndeterminateOutcomeException
                            ? "the group did not answer in time"
                            : SafeText.line(String.valueOf(cause.getMessage())));
        }
    }

    /** The cause of a failed call. If the client has ended permanently, this completes {@link #ended}. */
    Throwable causeOf(RuntimeException failure) {
        Throwable cause = failure instanceof CompletionException ? requireNonNull(failure.getCause()) : failure;
        if (cause instanceof GroupStoppedException || cause instanceof GroupClosedException) {
            ended.complete((ClientException) cause);
        }
        return cause;
    }

    private TextReply run(Verb verb, List<String> arguments, Optional<IdempotencyKey> key, int tries) {
        Interpreter.Plan plan;
        try {
            plan = interpreter.plan(verb, arguments);
        } catch (Interpreter.RefusedException e) {
            return makeFinal(verb, key, new TextReply(Kind.REFUSED, String.valueOf(e.getMessage())));
        }
        if (plan.payload().isEmpty()) {
            return new TextReply(Kind.OK, plan.text());
        }
        Reply reply;
        if (key.isEmpty()) {
            reply = client.execute(plan.service(), plan.payload());
        } else {
            ExecuteOnce attempt = new ExecuteOnce(key.get(), plan.text(), plan.service(), plan.payload());
            Reply answer = client.execute(NamedRequest.TAG, NamedRequest.payloadOf(attempt));
            Optional<Outcome> outcome = NamedRequest.answer(attempt, answer).value();
            Optional<TextReply> settled = outcome.filter(Outcome::isRecorded)
                    .map(recorded -> describe(verb, recorded))
                    .or(() -> aboutTheId(answer));
            if (settled.isPresent()) {
                return settled.get();
            }
            reply = outcome.map(Outcome::reply).orElse(answer);
        }
        if (tries > 1 && hasLostItsCoins(reply)) {
            return run(verb, arguments, key, tries - 1);
        }
        return makeFinal(
                verb,
                key,
                describe(verb, plan.text(), Explain.withReason(client, plan.service(), plan.payload(), reply)));
    }

    private static boolean hasLostItsCoins(Reply reply) {
        return !reply.effective()
                && (reply.is(LedgerStatus.HOP_GONE_BY)
                        || reply.is(LedgerStatus.ALREADY_TRANSFERRED)
                        || reply.is(LedgerStatus.COIN_IN_ESCROW));
    }

    /** Records a refusal before anybody sees it. An earlier outcome wins: a repeated payment finds its coins gone. */
    private TextReply makeFinal(Verb verb, Optional<IdempotencyKey> key, TextReply refusal) {
        if (key.isEmpty()) {
            return refusal;
        }
        String ascii = CharMatcher.ascii().negate().replaceFrom(refusal.toString(), '?');
        String note = Ascii.truncate(ascii, IdempotencyService.OUTCOME_BYTES_MAX, "...");
        RecordRefusal command = new RecordRefusal(key.get(), note, Reply.refused(CoreStatus.REFUSED));
        Reply reply = client.execute(NamedRequest.TAG, NamedRequest.payloadOf(command));
        return NamedRequest.answer(command, reply)
                .value()
                .map(outcome -> describe(verb, outcome))
                .or(() -> aboutTheId(reply))
                .orElse(
                        reply.is(CoreStatus.UNKNOWN_REQUEST)
                                ? new TextReply(Kind.INVALID, "request ids need a group that mounts IdempotencyService")
                                : new TextReply(
                                        Kind.UNKNOWN, "the outcome could not be recorded: " + reply.statusName()));
    }

    private static Optional<TextReply> aboutTheId(Reply reply) {
        if (reply.is(IdempotencyStatus.ID_TOO_OLD)) {
            return Optional.of(
                    new TextReply(Kind.FORGOTTEN, "this id has expired: check whether the command took effect"));
        }
        if (reply.is(IdempotencyStatus.ID_USED_FOR_ANOTHER_REQUEST)) {
            return Optional.of(new TextReply(Kind.INVALID, "this id belongs to another command: use a new id"));
        }
        if (reply.is(IdempotencyStatus.IDS_NOT_PERMITTED)) {
            return Optional.of(
                    new TextReply(Kind.INVALID, "this key may not use request ids: ask the authority for permit-ids"));
        }
        return Optional.empty();
    }

    /** The note of a refusal is its whole line. The note of an executed command is the text of its plan. */
    private TextReply describe(Verb verb, Outcome outcome) {
        if (!outcome.reply().effective()) {
            return TextReply.parse(outcome.note());
        }
        boolean lacksResult =
                (verb == Verb.CALL || verb == Verb.EXECUTE) && outcome.reply().isDone() && outcome.isResultDropped();
        return lacksResult
                ? new TextReply(Kind.OK, "result-not-kept")
                : describe(verb, outcome.note(), outcome.reply());
    }

    private TextReply describe(Verb verb, String planned, Reply reply) {
        Optional<FusionStatus> notCounted = verb == Verb.READING ? FusionVerbs.notCounted(reply) : Optional.empty();
        if (notCounted.isPresent()) {
            return new TextReply(Kind.FAILED, notCounted.get().name());
        }
        return reply.isDone()
                ? new TextReply(Kind.OK, interpreter.answer(verb, planned, reply))
                : new TextReply(reply.effective() ? Kind.FAILED : Kind.REFUSED, Interpreter.reason(reply));
    }
}
