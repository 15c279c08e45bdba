package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.base.Ascii;
import com.google.common.base.Ticker;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.internal.request.Explain;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.ApiSchema.DataType;
import org.kingcobra.bft.schema.ApiSchema.Entry;
import org.kingcobra.bft.schema.ApiSchema.Kind;
import org.kingcobra.bft.schema.ApiSchema.Label;
import org.kingcobra.bft.schema.ApiSchema.Member;
import org.kingcobra.bft.schema.ProtoFile;
import org.kingcobra.http.internal.HttpApi;
import org.kingcobra.http.internal.JsonDecoder;
import org.kingcobra.http.internal.JsonEncoder;
import org.kingcobra.http.internal.MoneyFields;

/** The verbs that reach typed services. They need no class of a service, because the group describes itself. */
final class TypedVerbs {
    private final Client client;
    private final AddressBook names;
    private final MoneyFields money;
    private volatile @Nullable ApiSchema known;

    /** It has one key. Reading the schema costs several times as much as a call, so a gateway's calls share it. */
    private final LoadingCache<Boolean, ApiSchema> recent;

    TypedVerbs(Client client, AddressBook names) {
        this(client, names, Ticker.systemTicker());
    }

    TypedVerbs(Client client, AddressBook names, Ticker clock) {
        this.client = client;
        this.names = names;
        this.money = new MoneyFields(client);
        this.recent = CacheBuilder.newBuilder()
                .ticker(clock)
                .expireAfterWrite(HttpApi.SCHEMA_LIFETIME)
                .build(CacheLoader.from(this::read));
    }

    /** Answers a query. The plan of a command has the command's name as its text. */
    Interpreter.Plan call(List<String> words, boolean allowsCommands) {
        ApiSchema earlier = recent.getIfPresent(true);
        if (earlier == null) {
            return call(recent(), words, allowsCommands);
        }
        try {
            return call(earlier, words, allowsCommands);
        } catch (IllegalArgumentException e) {
            return call(ask(), words, allowsCommands); // The group may have switched to a later version.
        }
    }

    private Interpreter.Plan call(ApiSchema schema, List<String> words, boolean allowsCommands) {
        String name = words.getFirst();
        Entry entry = find(schema, name, /* isEvent= */ false);
        checkArgument(
                allowsCommands || entry.kind() == Kind.QUERY,
                "%s is a command: expected call, and a key that signs it (--as NAME)",
                name);
        ByteString payload =
                new JsonEncoder(schema, names.keys()).payload(entry, words.size() > 1 ? words.get(1) : "{}");
        if (entry.kind() != Kind.QUERY) {
            return new Interpreter.Plan(NamedRequest.TAG, payload, name);
        }
        Reply reply = Explain.withReason(
                client, NamedRequest.TAG, payload, untyped(client).read(NamedRequest.TAG, payload));
        return Interpreter.Plan.answered(answer(payload, Interpreter.done(reply).result()));
    }

    /** The answer to a request as JSON. The request has taken effect, so this prints bytes rather than fail. */
    String answer(ByteString payload, ByteString result) {
        return json(result, schema -> money.answer(schema, payload, result));
    }

    /** A follower of the events of a name, about a subject or, if that is empty, about none. */
    EventFollower<ByteString> follower(String name, String subject) {
        return EventFollower.ofBytes(
                client, find(ask(), name, /* isEvent= */ true).service(), subject, List.of(name));
    }

    /** An event as JSON. */
    String event(String name, ByteString payload) {
        return json(
                payload,
                schema -> JsonDecoder.decoded(
                        schema,
                        payload,
                        _ -> find(schema, name, /* isEvent= */ true).type()));
    }

    private String json(ByteString bytes, Function<ApiSchema, Optional<String>> decoder) {
        ApiSchema last = known;
        return decoder.apply(last == null ? ask() : last)
                .or(() -> decoder.apply(ask())) // The group may have switched to a later version.
                .orElseGet(() -> JsonDecoder.undecoded(bytes));
    }

    /** A line for each entry. With a name, the lines of that entry and of the types within it. */
    String describe(List<String> words) {
        ApiSchema schema = ask();
        List<Entry> entries = schema.entries().stream()
                .filter(entry -> words.isEmpty() || entry.name().equals(words.getFirst()))
                .sorted(Comparator.comparing(Entry::service).thenComparing(Entry::kind))
                .toList();
        if (!words.isEmpty() && entries.isEmpty()) {
            throw unknown("request or event", words.getFirst(), schema.entries());
        }
        Set<String> lines = new LinkedHashSet<>();
        List<Integer> types = new ArrayList<>();
        for (Entry entry : entries) {
            lines.add(entry.service() + ": " + Ascii.toLowerCase(entry.kind().name()) + " " + entry.name() + " "
                    + layout(schema, entry.type())
                    + entry.answer()
                            .map(answer -> " -> " + nameOf(schema, answer))
                            .orElse(""));
            schema.type(entry.type()).members().forEach(member -> types.add(member.type()));
            entry.answer().ifPresent(types::add);
        }
        Set<Integer> shown = new TreeSet<>();
        for (int i = 0; i < types.size() && !words.isEmpty(); i++) {
            int type = types.get(i);
            if (shown.add(type)) {
                schema.type(type).members().forEach(member -> types.add(member.type()));
                if (!layout(schema, type).equals(nameOf(schema, type))) {
                    lines.add("  " + nameOf(schema, type) + " = " + layout(schema, type));
                }
            }
        }
        return String.join("\n", lines);
    }

    private static String layout(ApiSchema schema, int index) {
        DataType type = schema.type(index);
        Stream<Member> members = type.members().stream();
        return switch (type.form()) {
            case ENUM -> members.map(constant -> SafeText.json(constant.name())).collect(Collectors.joining(" | "));
            case UNION ->
                members.map(each -> "{" + SafeText.json(each.name()) + ": " + nameOf(schema, each.type()) + "}")
                        .collect(Collectors.joining(" | "));
            case RECORD, GENERATED ->
                members.map(field -> SafeText.json(field.name()) + ": " + nameOf(schema, field))
                        .collect(Collectors.joining(", ", "{", "}"));
            case BOX ->
                type.members().getFirst().label() == Label.ONE
                        ? layout(schema, type.members().getFirst().type())
                        : nameOf(schema, index);
            default -> nameOf(schema, index);
        };
    }

    private static String nameOf(ApiSchema schema, Member field) {
        if (field.label() == Label.MAP) {
            return schema.type(field.type()).members().stream()
                    .map(part -> nameOf(schema, part))
                    .collect(Collectors.joining(": ", "{", ", ...}"));
        }
        String name = nameOf(schema, field.type());
        return field.label() == Label.ONE ? name : field.label() == Label.OPTIONAL ? name + "?" : "[" + name + "]";
    }

    private static String nameOf(ApiSchema schema, int index) {
        DataType type = schema.type(index);
        return switch (type.form()) {
            case BOX -> nameOf(schema, type.members().getFirst());
            case DURATION, INSTANT -> Ascii.toLowerCase(type.form().name());
            default -> type.name();
        };
    }

    /** The {@code .proto} file of the active versions. */
    String protoFile() {
        return ProtoFile.print(ask(), ProtoFile.DEFAULT_PACKAGE);
    }

    private ApiSchema recent() {
        try {
            return recent.getUnchecked(true);
        } catch (UncheckedExecutionException e) {
            throw (RuntimeException) requireNonNull(e.getCause());
        }
    }

    private ApiSchema ask() {
        ApiSchema schema = read();
        recent.put(true, schema);
        return schema;
    }

    private ApiSchema read() {
        try {
            ApiSchema schema = Describe.ask(client);
            known = schema;
            return schema;
        } catch (org.kingcobra.bft.RefusedException e) {
            throw new Interpreter.RefusedException(String.valueOf(e.getMessage()));
        }
    }

    private static Entry find(ApiSchema schema, String name, boolean isEvent) {
        List<Entry> entries = schema.entries().stream()
                .filter(entry -> (entry.kind() == Kind.EVENT) == isEvent)
                .toList();
        return entries.stream()
                .filter(entry -> entry.name().equals(name))
                .findFirst()
                .orElseThrow(() -> unknown(isEvent ? "declared event" : "command or query", name, entries));
    }

    /** Lists the names in the same namespace, those with the same last word, and the other namespaces. */
    private static IllegalArgumentException unknown(String what, String name, List<Entry> entries) {
        String namespace = namespace(name);
        String last = name.substring(namespace.length());
        List<String> near = new ArrayList<>();
        Set<String> far = new TreeSet<>();
        for (Entry entry : entries) {
            String other = namespace(entry.name());
            if (Ascii.equalsIgnoreCase(entry.name().substring(other.length()), last)) {
                near.add(0, entry.name());
            } else if (other.equals(namespace) || other.isEmpty()) {
                near.add(entry.name());
            } else {
                far.add(other + "*");
            }
        }
        near.addAll(far);
        return new IllegalArgumentException("the group has no " + what + " " + SafeText.of(name)
                + (near.isEmpty()
                        ? ", nor any other"
                        : "; 'describe' explains those that it has: " + String.join(", ", near)));
    }

    private static String namespace(String name) {
        return name.substring(0, name.lastIndexOf('.') + 1);
    }
}
