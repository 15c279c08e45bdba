package org.kingcobra.sim.service;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.RefusedWork;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Declaration.Kind;
import org.kingcobra.bft.service.Services;
import org.kingcobra.sim.internal.session.OperationText;
import org.kingcobra.sim.internal.session.Size;

/** Decodes the requests, answers and events of some mounts, and shows them as records. */
final class RecordText implements OperationText {
    private static final int CHARACTERS_MAX = 300;
    private static final int REFUSALS_SHOWN = 3;
    private static final int MICROS_DIGITS = 6;
    private static final Pattern CLIENT = Pattern.compile("client [0-9a-f]{8}");
    /** The text of a ByteString has its identity hash, which differs in every run. */
    private static final Pattern IDENTITY_HASH = Pattern.compile("(?<=<ByteString)@[0-9a-f]+");

    private final Map<Integer, String> serviceNames = new TreeMap<>();
    private final Map<Integer, List<RecordCodec<?>>> requestsByTag = new TreeMap<>();
    private final Map<Integer, Map<String, Declaration>> collectionsByTag = new TreeMap<>();
    private final Map<String, Declaration> requests = new TreeMap<>();
    /** An event need not be declared, but it often has the type of a timer, an answer or a value. */
    private final Map<String, RecordCodec<?>> types = new TreeMap<>();

    private final SetMultimap<String, String> eventLayouts = TreeMultimap.create();
    private final Map<String, String> clientNames = new TreeMap<>();

    RecordText(List<Mount> mounts, Map<String, Identity> participants) {
        participants.forEach((name, key) -> clientNames.put(key.id().toString(), name));
        for (Mount mount : mounts) {
            Map<String, RecordCodec<?>> own = new TreeMap<>();
            for (Declaration declaration : Services.declarations(mount)) {
                types.put(declaration.type().name(), declaration.type());
                declaration.result().ifPresent(result -> types.putIfAbsent(result.name(), result));
                switch (declaration.kind()) {
                    case EVENT -> addEvents(declaration.type());
                    case COMMAND, QUERY -> {
                        requests.put(declaration.name(), declaration);
                        own.put(declaration.name(), declaration.type());
                    }
                    case MAP, CELL ->
                        collectionsByTag
                                .computeIfAbsent(mount.tag(), _ -> new TreeMap<>())
                                .put(declaration.name(), declaration);
                    default -> {}
                }
            }
            serviceNames.put(mount.tag(), mount.name());
            requestsByTag.put(mount.tag(), List.copyOf(own.values()));
        }
    }

    private void addEvents(RecordCodec<?> event) {
        if (event.shape() instanceof Shape.Union union) {
            union.cases().forEach(each -> addEvents(RecordCodec.of(each.type())));
        } else {
            eventLayouts.put(event.name(), event.layout(event.newestVersion()));
        }
    }

    /** The layouts of the declared events, by the name under which they are published. */
    SetMultimap<String, String> eventLayouts() {
        return eventLayouts;
    }

    List<RecordCodec<?>> requestsOf(Mount mount) {
        return requestsByTag.getOrDefault(mount.tag(), List.of());
    }

    List<RecordCodec<?>> commandsOf(Mount mount) {
        return requestsOf(mount).stream()
                .filter(type -> requireNonNull(requests.get(type.name())).kind() == Kind.COMMAND)
                .toList();
    }

    /** The classes of the commands and queries of all mounts. */
    List<Class<?>> requestClasses() {
        return requests.values().stream()
                .<Class<?>>map(request -> ValueGenerator.classOf(request.type().shape()))
                .toList();
    }

    /** The maps and cells of a mount, by their names. */
    Map<String, Declaration> collectionsOf(Mount mount) {
        return collectionsByTag.getOrDefault(mount.tag(), Map.of());
    }

    private static Optional<NamedRequest> named(RequestedOperation operation) {
        return operation.service() == NamedRequest.TAG ? NamedRequest.decode(operation.payload()) : Optional.empty();
    }

    private static Optional<Object> decode(RecordCodec<?> codec, ByteString bytes) {
        try {
            return Optional.of(codec.decodeAnswer(bytes));
        } catch (MalformedStateException e) {
            return Optional.empty();
        }
    }

    /** The typed request that an operation holds. */
    Optional<Object> request(RequestedOperation operation) {
        return named(operation)
                .flatMap(request -> Optional.ofNullable(requests.get(request.name()))
                        .flatMap(declaration -> decode(declaration.type(), request.body())));
    }

    /** The answer to a typed request. It is empty if the request was done, and its value cannot be read. */
    Optional<Answer<Object>> typedAnswer(RequestedOperation operation, Reply reply) {
        return reply.isDone()
                ? value(operation, reply).map(Answer::done)
                : Optional.of(
                        Answer.of(reply, RecordCodec.of(Answer.Done.class)).map(done -> done));
    }

    private Optional<Object> value(RequestedOperation operation, Reply reply) {
        return answerPart(operation, reply).map(ValuePart::value);
    }

    /** The value of the answer to a typed request that was done. */
    Optional<ValuePart> answerPart(RequestedOperation operation, Reply reply) {
        Optional<Declaration> declared =
                named(operation).filter(request -> reply.isDone()).map(request -> requests.get(request.name()));
        return declared.flatMap(Declaration::result)
                .flatMap(codec -> decode(codec, reply.result())
                        .map(value -> ValuePart.ofAnswer(declared.orElseThrow().name(), codec.shape(), value)));
    }

    /** Passes on a typed request that was done, with its answer. */
    void ifDone(RequestedOperation operation, Reply reply, BiConsumer<Object, ValuePart> action) {
        answerPart(operation, reply)
                .ifPresent(answer -> action.accept(request(operation).orElse(operation), answer));
    }

    @Override
    public String operation(RequestedOperation operation) {
        Optional<NamedRequest> request = named(operation);
        if (request.isEmpty()) {
            String service = serviceNames.getOrDefault(operation.service(), "no service");
            return line("bytes for " + service + " '" + TextFormat.escapeBytes(operation.payload()) + "'");
        }
        return request(operation)
                .map(this::show)
                .orElseGet(() -> line(request.get().name() + " '"
                        + TextFormat.escapeBytes(request.get().body()) + "'"));
    }

    @Override
    public String answer(RequestedOperation operation, Reply reply) {
        if (reply.isDone()) {
            return value(operation, reply).map(this::show).orElseGet(() -> show(reply));
        }
        Answer<?> refusal = Answer.of(reply, RecordCodec.of(Answer.Done.class));
        return reply.effective()
                ? show(reply)
                : line("refused as " + refusal.status().name()
                        + (refusal.explanation().isEmpty() ? "" : " (" + refusal.explanation() + ")"));
    }

    @Override
    public Optional<String> event(String topic, ByteString payload) {
        return Optional.ofNullable(
                        types.get(Splitter.on('/').split(topic).iterator().next()))
                .flatMap(codec -> decode(codec, payload))
                .map(this::show);
    }

    String entry(String service, StateEntry entry) {
        if (entry.key().orElse(entry) instanceof StateEntry.Timer timer
                && List.of(StateEntry.TIMERS, StateEntry.RECURRING_TIMERS).contains(entry.collection())) {
            return service + " timer at " + seconds(timer.dueMicros()) + ": " + show(entry.value());
        }
        return service + " " + entry.collection()
                + entry.key().map(key -> "[" + show(key) + "]").orElse("") + " = " + show(entry.value());
    }

    /** One phrase for all fired timers, and one for each timer or expiry that its handler has refused. */
    List<String> dueWork(List<StateEntry> fired, List<RefusedWork> refused) {
        List<String> phrases = new ArrayList<>();
        if (!fired.isEmpty()) {
            phrases.add("fires " + show(String.join(", ", Lists.transform(fired, timer -> show(timer.value())))));
        }
        refused.stream().limit(REFUSALS_SHOWN).forEach(work -> phrases.add(refusal(work)));
        return phrases;
    }

    String refusal(RefusedWork work) {
        return line(work.message());
    }

    /** The operator's party is left out, because it is always the first. */
    String caller(Requester caller) {
        return client(caller.client())
                + caller.party()
                        .filter(any -> !caller.client().equals(ServiceWorkload.OPERATOR.id()))
                        .map(party -> " (party " + party + ")")
                        .orElse("");
    }

    private String client(ClientId client) {
        return client.equals(ClientId.AUTHORITY) ? "the authority" : withClientNames(client.toString());
    }

    static String seconds(long micros) {
        return BigDecimal.valueOf(micros, MICROS_DIGITS).toPlainString() + " s";
    }

    String show(Object value) {
        return line(
                value instanceof Message message
                        ? message.getDescriptorForType().getName() + "["
                                + TextFormat.printer().printToString(message).strip() + "]"
                        : value.toString());
    }

    private String line(String text) {
        String plain = IDENTITY_HASH.matcher(withClientNames(text)).replaceAll("");
        return Ascii.truncate(plain.replaceAll("\\s*\\R\\s*", " "), CHARACTERS_MAX, "...");
    }

    /** Calls each client as the report and the page do. */
    String withClientNames(String text) {
        Matcher found = CLIENT.matcher(text);
        return found.replaceAll(match -> clientNames.computeIfAbsent(match.group(), RecordText::nameOf));
    }

    private static String nameOf(String shown) {
        if (shown.equals(ServiceWorkload.OPERATOR.id().toString())) {
            return "the operator";
        }
        for (int number = 0; number < Size.CLIENTS_MAX; number++) {
            if (shown.equals(ServiceWorkload.client(number).id().toString())) {
                return "client " + number;
            }
        }
        return shown;
    }
}
