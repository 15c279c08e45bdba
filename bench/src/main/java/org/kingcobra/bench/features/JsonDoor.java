package org.kingcobra.bench.features;

import com.google.common.reflect.TypeToken;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.http.internal.JsonDecoder;
import org.kingcobra.http.internal.JsonEncoder;

/** A door that speaks the gateway's JSON. Writing and reading that is the caller's work, and counts in the row. */
public abstract class JsonDoor implements Door {
    /** A request type, with the codec of its answer. */
    private record Route(ApiSchema.Entry entry, RecordCodec<?> answer) {}

    private final ClientId caller;
    private final ApiSchema schema;
    private final JsonDecoder toJson;
    private final JsonEncoder fromJson;
    private final Map<Class<?>, Route> routes = new ConcurrentHashMap<>();

    protected JsonDoor(Site site) {
        caller = site.caller().id();
        schema = Describe.ask(site.caller());
        toJson = new JsonDecoder(schema);
        fromJson = new JsonEncoder(schema, Map.of());
    }

    /** Returns the answer's JSON. A command gets a new request id. */
    protected abstract String send(String service, String name, boolean isCommand, String json);

    @Override
    public ClientId caller() {
        return caller;
    }

    @Override
    @SuppressWarnings("unchecked") // The codec is that of R.
    public final <R> R call(Request<R> request) {
        Route route = routeOf(request);
        String name = request.getClass().getSimpleName();
        String answer = send(route.entry.service(), name, request instanceof Command, json(request));
        try {
            return (R) route.answer.decodeAnswer(
                    fromJson.encode(route.entry.answer().orElseThrow(), "answer", answer));
        } catch (MalformedStateException e) {
            throw new LoadFailedException("expected the answer to " + name + ", got " + answer, e);
        }
    }

    final ApiSchema.Entry entryOf(Request<?> request) {
        return routeOf(request).entry;
    }

    final String json(Request<?> request) {
        return toJson.decode(
                entryOf(request).type(), RecordCodec.<Object>ofValue(request).encode(request));
    }

    private Route routeOf(Request<?> request) {
        return routes.computeIfAbsent(
                request.getClass(),
                type -> new Route(
                        schema.entries().stream()
                                .filter(entry ->
                                        entry.name().equals(RecordCodec.of(type).name()))
                                .findFirst()
                                .orElseThrow(),
                        RecordCodec.ofType(TypeToken.of(type)
                                .resolveType(Request.class.getTypeParameters()[0])
                                .getType())));
    }
}
