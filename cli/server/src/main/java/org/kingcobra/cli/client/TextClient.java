package org.kingcobra.cli.client;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.idempotency.IdempotencyService.Withdraw;
import org.kingcobra.bft.idempotency.IdempotencyStatus;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.idempotency.RequestIds.Attempted;
import org.kingcobra.bft.internal.request.Explain;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.cli.client.TextReply.Kind;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.http.internal.HttpApi;
import org.kingcobra.http.internal.ReceiptRecorder;

/** Executes lines of text under one key. Every method blocks, and is safe to call from any thread. */
final class TextClient {
    static final int LINE_BYTES_MAX = 8_192;
    static final String REQUEST = "REQUEST:";

    /** Begins the answer to a line that has no id. */
    static final String NO_ID = "ERROR ";

    private final Client client;
    private final Identity identity;
    private final AddressBook names;

    private final Set<Verb> allowed;
    private final Interpreter interpreter;

    private final CompletableFuture<ClientException> ended = new CompletableFuture<>();

    TextClient(Client client, Identity identity, AddressBook names, Set<Verb> allowed) {
        this.client = client;
        this.identity = identity;
        this.names = names;

        this.allowed = allowed;
        interpreter = new Interpreter(client, identity, names);
    }

    /** Completes when a command finds that the client has ended permanently. */
    CompletableFuture<ClientException> ended() {
        return ended;
    }

    Client client() {
        return client;
    }

    Interpreter interpreter() {
        return interpreter;
    }

    /** A command's answer, and the receipts that were gathered for it. */
    record Recorded(TextReply reply, ReceiptRecorder receipts) {}

    /** As {@link #execute}, and gathers the receipt of the call that decides the answer. */
    Recorded executeWithReceipt(TextCommand command, Optional<String> id) {
        Verb verb = command.verb();
        ReceiptRecorder recorder = new ReceiptRecorder(client, verb.isQuery() || verb == Verb.CALL);
        return new Recorded(new TextClient(recorder, identity, names, allowed).execute(command, id), recorder);
    }

    /** A line of the protocol that answers another one. */
    record ReplyLine(String text, Kind kind) {
        static ReplyLine error(String expected) {
            return new ReplyLine(NO_ID + "expected " + expected, Kind.INVALID);
        }
    }

    /** Answers {@code REQUEST:<id> COMMAND}. The time is that of {@link ExecuteOnce}. */
    ReplyLine answer(ByteString line, long firstSentMicros) {
        if (line.size() > LINE_BYTES_MAX || !line.isValidUtf8()) {
            return ReplyLine.error("at most " + LINE_BYTES_MAX + " bytes of UTF-8");
        }
        List<String> parts = TextCommand.WORDS.limit(2).splitToList(line.toStringUtf8());
        String id = !parts.isEmpty() && parts.get(0).startsWith(REQUEST)
                ? parts.get(0).substring(REQUEST.length())
                : "";
        if (!ExecuteOnce.isId(id)) {
            return ReplyLine.error("REQUEST:<id> COMMAND, with an id of 1 to 128 printable ASCII characters");
        }
        String command = parts.size() == 2 ? parts.get(1) : "";
        TextReply reply =
                execute(() -> TextCommand.ofLine(command), Optional.of(id), firstSentMicros, /* isForOthers= */ true);
        return new ReplyLine("REPLY:" + id + " " + reply, reply.kind());
    }

    /** Executes a command, at most once if it has an id. A query ignores its id. */
    TextReply execute(TextCommand command, Optional<String> id) {
        return execute(() -> command, id, 0, /* isForOthers= */ false);
    }

    /** The same for a line. */
    TextReply execute(String line, Optional<String> id) {
        return execute(() -> TextCommand.ofLine(line), id, 0, /* isForOthers= */ false);
    }

    private TextReply execute(
            Supplier<TextCommand> parser, Optional<String> id, long firstSentMicros, boolean isForOthers) {
        try {
            TextCommand command = parser.get();
            Verb verb = command.verb();
            if (!allowed.contains(verb)) {
                return new TextReply(Kind.INVALID, "this gateway allows only " + Verb.words(allowed));
            } else if (isForOthers
                    && (verb == Verb.CALL || verb == Verb.QUERY)
                    && mayManageKeys(command.arguments().getFirst())) {
                return new TextReply(Kind.INVALID, "a gateway does not sign this request: send it with your own key");
            } else if (isForOthers && (verb == Verb.CALL || verb.isQuery()) && HttpApi.signsAsAuthority(client)) {
                return new TextReply(
                        Kind.INVALID, "a key of the authority reads private data: use a gateway with another key");
            }
            Optional<RequestId> key =
                    id.filter(given -> !verb.isQuery()).map(given -> new RequestId(given, firstSentMicros));
            return run(command, key);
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

    /** A caller could replace the gateway's key with its own, also within the bytes of an {@link ExecuteOnce}. */
    private static boolean mayManageKeys(String request) {
        return request.startsWith(ClientRequests.NAME + ".")
                || request.equals(RecordCodec.of(ExecuteOnce.class).name());
    }

    /** The cause of a failed call. If the client has ended permanently, this completes {@link #ended}. */
    Throwable causeOf(RuntimeException failure) {
        Throwable cause = failure instanceof CompletionException ? requireNonNull(failure.getCause()) : failure;
        if (cause instanceof GroupStoppedException || cause instanceof GroupClosedException) {
            ended.complete((ClientException) cause);
        }
        return cause;
    }

    private record RequestId(String text, long firstSentMicros) {
        ExecuteOnce attempt(Interpreter.Plan plan, String note) {
            return new ExecuteOnce(text, plan.service(), plan.payload(), note, firstSentMicros);
        }
    }

    private TextReply run(TextCommand command, Optional<RequestId> id) {
        Verb verb = command.verb();
        Interpreter.Plan plan;
        try {
            plan = interpreter.plan(command);
        } catch (Interpreter.RefusedException e) {
            String reason = String.valueOf(e.getMessage());
            if (id.isEmpty() || e.isOfTheLibrary()) {
                return new TextReply(id.isEmpty() ? Kind.REFUSED : Kind.NOT_YET, reason);
            }
            // The refusal must be final before anybody sees it.
            plan = new Interpreter.Plan(new Withdraw(), reason);
        }
        if (plan.payload().isEmpty()) {
            return new TextReply(Kind.OK, plan.text());
        }
        if (id.isEmpty()) {
            Reply reply = untyped(client).execute(plan.service(), plan.payload());
            return describe(verb, plan, Explain.withReason(client, plan.service(), plan.payload(), reply));
        } else if (verb == Verb.SEND || verb == Verb.REQUEST || verb == Verb.REQUEST_FROM || verb == Verb.DISPUTE) {
            // Without a note this is the command that Java and HTTP send, so any of them can repeat it.
            ExecuteOnce attempt = id.get().attempt(plan, "");
            return describe(verb, plan, new Attempted(attempt, RequestIds.execute(client, attempt)));
        } else {
            String intent = intentOf(command);
            Attempted ran = RequestIds.executeOrRepeat(client, id.get().attempt(plan, intent + plan.text()), intent);

            String text = ran.command().note().substring(intent.length());
            return describe(verb, new Interpreter.Plan(plan.service(), plan.payload(), text, plan.ending()), ran);
        }
    }

    /** Tells the lines of one key apart. The note of a command is this, and then the text of its plan. */
    private static String intentOf(TextCommand command) {
        Digest line = Digest.of(ByteString.copyFromUtf8(
                command.asset().map(name -> "in " + name + " ").orElse("")
                        + command.verb().word() + " " + String.join(" ", command.arguments())));
        return line.toString().substring(0, 16) + " ";
    }

    private TextReply describe(Verb verb, Interpreter.Plan planned, Attempted ran) {
        Outcome outcome = ran.outcome();
        Reply reply = outcome.reply();
        if (outcome.isFinal() || reply.proposal().isPresent()) {
            return reply.is(IdempotencyStatus.ID_WITHDRAWN)
                    ? new TextReply(Kind.REFUSED, planned.text())
                    : describe(verb, planned, reply);
        } else if (reply.is(IdempotencyStatus.ID_TOO_OLD)) {
            return new TextReply(Kind.FORGOTTEN, "this id has expired: check whether the command took effect");
        } else if (reply.is(IdempotencyStatus.ID_USED_FOR_ANOTHER_REQUEST)) {
            return new TextReply(Kind.INVALID, "this id belongs to another command: use a new id");
        } else if (reply.is(CoreStatus.UNKNOWN_REQUEST) && outcome.sequence() == 0) {
            return new TextReply(Kind.INVALID, "request ids need a group that mounts IdempotencyService");
        }
        Reply explained = Explain.withReason(
                client, ran.command().service(), ran.command().payload(), reply);
        return new TextReply(
                reply.is(CoreStatus.MALFORMED_COMMAND) ? Kind.INVALID : Kind.NOT_YET, Interpreter.reason(explained));
    }

    private TextReply describe(Verb verb, Interpreter.Plan planned, Reply reply) {
        Optional<FusionStatus> notCounted = verb == Verb.READING ? FusionVerbs.notCounted(reply) : Optional.empty();
        if (notCounted.isPresent()) {
            return new TextReply(Kind.FAILED, notCounted.get().name());
        } else if (reply.proposal().isPresent()) {
            return new TextReply(Kind.PENDING, SafeText.line(reply.explanation()));
        }
        return reply.isDone()
                ? interpreter.answer(verb, planned, reply)
                : new TextReply(reply.effective() ? Kind.FAILED : Kind.REFUSED, Interpreter.reason(reply));
    }
}
