package org.kingcobra.cli.history;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.bft.internal.execution.untyped.RequestedOperation;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Services;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.group.OrderedRequest;
import org.kingcobra.http.internal.JsonDecoder;

/** Turns requests and answers into JSON, by the services' newest schema. Any client may have written the bytes. */
public final class CallDecoder {
    /**
     * A call for people and tables.
     *
     * @param type any text, if the group has refused the request
     * @param entry present if the request and its answer are JSON of the entry's types
     */
    public record Shown(AuditedCall call, String type, String request, String answer, Optional<ApiSchema.Entry> entry) {
        /** A query may also be sent as a command. */
        public String kind() {
            return isQuery() ? "query" : Ascii.toLowerCase(call.kind().name());
        }

        public boolean isQuery() {
            return entry.filter(known -> known.kind() == ApiSchema.Kind.QUERY).isPresent();
        }

        String text() {
            Requester caller = call.signed().caller();
            return call.batch() + " " + TIME.format(call.time()) + " "
                    + caller.party().map(party -> party + "/").orElse("")
                    + caller.client().abbreviated()
                    + (call.key().equals(caller.client())
                            ? ""
                            : ":" + call.key().abbreviated())
                    + " " + OrderedRequest.word(type) + " " + request + " -> "
                    + OrderedRequest.word(call.reply().statusName())
                    + (answer.equals(NULL) ? "" : " " + answer)
                    + call.requestId()
                            .map(id -> (call.isRepeat() ? " (repeats id " : " (id ") + SafeText.json(id) + ")")
                            .orElse("")
                    + (call.proposal() == 0
                            ? ""
                            : (call.isRepeat() ? " (repeats" : " (approves") + " proposal " + call.proposal() + ")");
        }

        /** A receipt holds only the key, and not its client. */
        String json(boolean knowsClient) {
            return "{\"batch\":" + call.batch() + ",\"time\":\"" + call.time() + "\",\"caller\":"
                    + (knowsClient ? SafeText.json(call.caller()) : NULL) + ",\"key\":\""
                    + call.key().toHex() + "\",\"party\":"
                    + call.signed().caller().party().map(SafeText::json).orElse(NULL)
                    + ",\"kind\":\"" + kind() + "\",\"type\":" + SafeText.json(type) + ",\"request\":" + request
                    + ",\"status\":" + SafeText.json(call.reply().statusName()) + ",\"answer\":" + answer
                    + ",\"requestId\":"
                    + call.requestId().map(SafeText::json).orElse(NULL)
                    + ",\"isRepeat\":" + call.isRepeat() + ",\"proposal\":"
                    + (call.proposal() == 0 ? NULL : Long.toString(call.proposal())) + "}";
        }
    }

    static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);
    public static final String NULL = "null";

    /** The group may have refused a request unread. A larger one stays bytes, because a long number takes quadratic time. */
    private static final int REFUSED_BYTES_MAX = 64 << 10;

    private final ApiSchema schema;
    private final Map<String, ApiSchema.Entry> requests = new HashMap<>();
    private final Map<Integer, String> services = new HashMap<>();

    CallDecoder(List<Mount> mounts) {
        schema = Services.schema(StandardServices.withClientRequests(mounts), RecordCodec.NEWEST);
        schema.entries().stream()
                .filter(entry -> entry.kind() != ApiSchema.Kind.EVENT)
                .forEach(entry -> requests.put(entry.name(), entry));
        mounts.forEach(mount -> services.put(mount.tag(), mount.name()));
    }

    Shown show(AuditedCall call) {
        RequestedOperation request = call.request();
        Reply reply = call.reply();
        CoreCommandProto core = call.core();
        if (core.hasAuthority()) {
            return untyped(
                    call,
                    Ascii.toLowerCase(core.getAuthority().getCommandCase().name()),
                    inWords(core.getAuthority().toByteString()));
        } else if (request.service() == CoreCommands.TAG) {
            return untyped(call, Ascii.toLowerCase(core.getCommandCase().name()), bytes(request.payload()));
        }
        Optional<NamedRequest> named =
                request.service() == NamedRequest.TAG ? NamedRequest.decode(request.payload()) : Optional.empty();
        if (named.isEmpty()) {
            return untyped(
                    call,
                    services.getOrDefault(request.service(), "tag-" + request.service()),
                    bytes(request.payload()));
        }
        Optional<ApiSchema.Entry> entry = Optional.ofNullable(
                        requests.get(named.get().name()))
                .filter(unused -> !reply.is(CoreStatus.MALFORMED_COMMAND) && !reply.is(CoreStatus.TYPES_DIFFER))
                .filter(unused -> reply.effective() || request.payload().size() <= REFUSED_BYTES_MAX);
        Optional<String> body =
                entry.flatMap(known -> JsonDecoder.decoded(schema, named.get().body(), unused -> known.type()));
        Optional<String> answer = entry.filter(unused -> reply.isDone())
                .flatMap(known -> JsonDecoder.decoded(
                        schema, reply.result(), unused -> known.answer().orElseThrow()));
        return new Shown(
                call,
                named.get().name(),
                body.orElseGet(() -> bytes(named.get().body())),
                answer.orElseGet(() -> explanation(reply)),
                entry.filter(unused -> body.isPresent() && answer.isPresent()));
    }

    private static String inWords(ByteString change) {
        try {
            return SafeText.json(AuthorityCommands.Command.decode(change).toString());
        } catch (IllegalArgumentException e) {
            return JsonDecoder.undecoded(change);
        }
    }

    private static Shown untyped(AuditedCall call, String type, String request) {
        return new Shown(call, type, request, explanation(call.reply()), Optional.empty());
    }

    /** A service's refusal carries its own name, which the status shows already. */
    private static String explanation(Reply reply) {
        if (reply.isDone() || !reply.result().isValidUtf8()) {
            return bytes(reply.result());
        }
        return reply.text().equals(reply.statusName())
                ? NULL
                : bytes(ByteString.copyFromUtf8(Statuses.render(reply.text())));
    }

    /** Bytes without a type, as JSON. */
    public static String bytes(ByteString bytes) {
        if (bytes.isEmpty()) {
            return NULL;
        }
        return bytes.isValidUtf8() && SafeText.isHarmless(bytes.toStringUtf8())
                ? SafeText.json(bytes)
                : JsonDecoder.undecoded(bytes);
    }
}
