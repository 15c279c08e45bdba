package org.kingcobra.cli.history;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Comparator;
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
import org.kingcobra.bft.internal.execution.ServiceEffect;
import org.kingcobra.bft.internal.execution.untyped.DueWork;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Services;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput.Raw;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.group.OrderedRequest;
import org.kingcobra.cli.history.ListedLine.ShownCall;
import org.kingcobra.cli.history.ListedLine.ShownEffect;
import org.kingcobra.cli.history.ListedLine.ShownEvent;
import org.kingcobra.cli.history.ListedLine.ShownRun;
import org.kingcobra.http.internal.JsonDecoder;

/** Turns requests and answers into JSON, by the services' newest schema. Any client may have written the bytes. */
public final class CallDecoder {
    /**
     * A call for people and tables.
     *
     * @param type any text, if the group has refused the request
     * @param entry present if the request and its answer are JSON of the entry's types
     */
    public record Shown(AuditedCall call, String type, String request, String answer, Optional<ApiSchema.Entry> entry)
            implements ListedLine.Cause {
        /** A query may also be sent as a command. */
        public String kind() {
            return isQuery() ? "query" : Ascii.toLowerCase(call.kind().name());
        }

        public boolean isQuery() {
            return entry.filter(known -> known.kind() == ApiSchema.Kind.QUERY).isPresent();
        }

        @Override
        public String text() {
            Requester caller = call.signed().caller();
            return call.batch() + " " + TIME.format(call.time()) + " "
                    + nameOf(caller)
                    + (call.key().equals(caller.client())
                            ? ""
                            : ":" + call.key().abbreviated())
                    + " " + OrderedRequest.word(type) + " " + request + outcome(call.reply(), answer)
                    + call.requestId()
                            .map(id -> (call.isRepeat() ? " (repeats id " : " (id ") + SafeText.json(id) + ")")
                            .orElse("")
                    + (call.proposal() == 0
                            ? ""
                            : (call.isRepeat() ? " (repeats" : " (approves") + " proposal " + call.proposal() + ")");
        }

        @Override
        public JsonObject json() {
            return json(Optional.of(call.signed().caller().client()));
        }

        /** A receipt holds only the key, and not its client. */
        JsonObject json(Optional<ClientId> client) {
            Optional<String> party = call.signed().caller().party();
            return ListedLine.origin(call.batch(), call.time(), client, Optional.of(call.key()), party)
                    .with("kind", kind())
                    .withAll(jsonOf(type, request, call.reply(), answer))
                    .with("requestId", call.requestId())
                    .with("isRepeat", call.isRepeat())
                    .with("proposal", Optional.of(call.proposal()).filter(number -> number != 0));
        }
    }

    static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);
    public static final String NULL = "null";

    /** The group may have refused a request unread. A larger one stays bytes, because a long number takes quadratic time. */
    private static final int REFUSED_BYTES_MAX = 64 << 10;

    private record Declared(String service, Declaration.Kind kind, String name) {}

    private final ApiSchema schema;

    /** It also has the requests that only services may send, which clients do not see. */
    private final ApiSchema nestedSchema;

    private final Map<String, ApiSchema.Entry> nestedRequests = new HashMap<>();
    private final Map<String, ApiSchema.Entry> requests = new HashMap<>();
    private final Map<String, ApiSchema.Entry> events = new HashMap<>();
    private final Map<Declared, DeclaredJson> declared = new HashMap<>();
    private final Map<Integer, String> services = new HashMap<>();

    CallDecoder(List<Mount> mounts) {
        List<Mount> all = StandardServices.withClientRequests(mounts);
        schema = Services.schema(all, RecordCodec.NEWEST);
        schema.entries()
                .forEach(entry -> (entry.kind() == ApiSchema.Kind.EVENT ? events : requests).put(entry.name(), entry));
        mounts.forEach(mount -> services.put(mount.tag(), mount.name()));
        ApiSchema.Builder nested = new ApiSchema.Builder();
        for (Mount mount : all) {
            Services.declarations(mount).stream()
                    .sorted(Comparator.comparingInt(Declaration::since)) // A later handler's types count.
                    .forEach(each -> declare(mount.name(), each, nested));
        }
        nestedSchema = nested.build();
        nestedSchema.entries().forEach(entry -> nestedRequests.put(entry.name(), entry));
    }

    private void declare(String service, Declaration each, ApiSchema.Builder nested) {
        switch (each.kind()) {
            case TIMER, MAP ->
                declared.put(new Declared(service, each.kind(), each.name()), new DeclaredJson(service, each));
            case COMMAND, QUERY ->
                nested.add(
                        each.name(),
                        new ApiSchema.Builder.Added(
                                service,
                                ApiSchema.Kind.valueOf(each.kind().name()),
                                RecordCodec.NEWEST,
                                each.type(),
                                each.result()));
            default -> {}
        }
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
        } else if (request.service() == CoreRequests.TAG) {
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
        Typed typed = typed(schema, requests, named.get(), reply);
        return new Shown(call, named.get().name(), typed.request, typed.answer, typed.entry);
    }

    /** @param entry present if the request and its answer are JSON of the entry's types */
    private record Typed(String request, String answer, Optional<ApiSchema.Entry> entry) {}

    private static Typed typed(
            ApiSchema schema, Map<String, ApiSchema.Entry> requests, NamedRequest named, Reply reply) {
        Optional<ApiSchema.Entry> entry = Optional.ofNullable(requests.get(named.name()))
                .filter(_ -> reply.effective() || named.body().size() <= REFUSED_BYTES_MAX)
                .filter(_ -> !reply.is(CoreStatus.MALFORMED_COMMAND) && !reply.is(CoreStatus.TYPES_DIFFER));
        Optional<String> body = entry.flatMap(known -> JsonDecoder.decoded(schema, named.body(), _ -> known.type()));
        Optional<String> answer = entry.filter(_ -> reply.isDone())
                .flatMap(known -> JsonDecoder.decoded(
                        schema, reply.result(), _ -> known.answer().orElseThrow()));
        return new Typed(
                body.orElseGet(() -> bytes(named.body())),
                answer.orElseGet(() -> explanation(reply)),
                entry.filter(_ -> body.isPresent() && answer.isPresent()));
    }

    ShownRun show(long batch, ServiceEffect.Run run, Requester owner) {
        return switch (run.work()) {
            case DueWork.Timer(String name, ByteString body) -> {
                String record = find(run.service(), Declaration.Kind.TIMER, name)
                        .map(json -> json.ofBytes(body))
                        .orElseGet(() -> bytes(body));
                yield new ShownRun(batch, run, owner, "timer", name, record);
            }
            case DueWork.Expiry(String map, Object key) -> {
                String shownKey = find(run.service(), Declaration.Kind.MAP, map)
                        .map(json -> json.ofValue(key))
                        .orElse(NULL);
                yield new ShownRun(batch, run, owner, "expiry", map, shownKey);
            }
            case DueWork.Migration(String map) -> new ShownRun(batch, run, owner, "migration", map, NULL);
            case DueWork.Clock _ -> new ShownRun(batch, run, owner, "clock", "onTime", NULL);
        };
    }

    private Optional<DeclaredJson> find(String service, Declaration.Kind kind, String name) {
        return Optional.ofNullable(declared.get(new Declared(service, kind, name)));
    }

    /** It omits the queries that were answered, because they have no effect. */
    List<ShownEffect> show(List<ServiceEffect> effects) {
        List<ShownEffect> shown = new ArrayList<>();
        for (ServiceEffect effect : effects) {
            switch (effect) {
                case ServiceEffect.Event event -> shown.add(show(event));
                case ServiceEffect.Call call -> {
                    NamedRequest named =
                            NamedRequest.decode(call.payload()).orElseGet(() -> new NamedRequest("", call.payload()));
                    Typed typed = typed(nestedSchema, nestedRequests, named, call.reply());
                    if (typed.entry
                            .filter(known -> known.kind() == ApiSchema.Kind.QUERY)
                            .isEmpty()) {
                        shown.add(new ShownCall(call, named.name(), typed.request, typed.answer, show(call.effects())));
                    }
                }
                case ServiceEffect.Run _ -> {} // A run gets an entry of its own.
            }
        }
        return shown;
    }

    private ShownEvent show(ServiceEffect.Event event) {
        String type = ReadEvents.nameOf(event.topic());
        String json = Optional.ofNullable(events.get(type))
                .flatMap(known -> JsonDecoder.decoded(schema, event.payload(), _ -> known.type()))
                .orElseGet(() -> bytes(event.payload()));
        return new ShownEvent(event.service(), type, subjectOf(event), json);
    }

    static String subjectOf(ServiceEffect.Event event) {
        int slash = event.topic().indexOf('/');
        return slash < 0 ? "" : event.topic().substring(slash + 1);
    }

    static String nameOf(Requester client) {
        return client.party().map(party -> party + "/").orElse("")
                + client.client().abbreviated();
    }

    static String outcome(Reply reply, String answer) {
        return " -> " + OrderedRequest.word(reply.statusName()) + (answer.equals(NULL) ? "" : " " + answer);
    }

    /** The members of a JSON object that commands, runs and nested calls have in common. */
    static JsonObject jsonOf(String type, String request, Reply reply, String answer) {
        return new JsonObject()
                .with("type", type)
                .with("request", new Raw(request))
                .with("status", reply.statusName())
                .with("answer", new Raw(answer));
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
    static String explanation(Reply reply) {
        if (reply.isDone()
                || reply.result().isEmpty()
                || SafeText.forDisplay(reply.result()).isEmpty()) {
            return bytes(reply.result());
        }
        return reply.text().equals(reply.statusName()) ? NULL : SafeText.json(Statuses.render(reply.text()));
    }

    /** Bytes without a type, as JSON. */
    public static String bytes(ByteString bytes) {
        return bytes.isEmpty()
                ? NULL
                : SafeText.forDisplay(bytes).map(SafeText::json).orElseGet(() -> JsonDecoder.undecoded(bytes));
    }
}
