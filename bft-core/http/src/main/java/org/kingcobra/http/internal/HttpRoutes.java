package org.kingcobra.http.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.google.common.collect.Multimaps;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.ApiSchema.DataType;
import org.kingcobra.bft.schema.ApiSchema.Entry;
import org.kingcobra.bft.schema.ApiSchema.Form;
import org.kingcobra.bft.schema.ApiSchema.Kind;
import org.kingcobra.bft.schema.ApiSchema.Label;
import org.kingcobra.bft.schema.ApiSchema.Member;

/** The paths under which the gateway serves the entries of a schema. */
final class HttpRoutes {
    private final ApiSchema schema;
    private final SortedMap<String, Entry> byPath = new TreeMap<>();
    private final SortedMap<String, SortedMap<String, String>> streams = new TreeMap<>();

    /** A path ends with the last word of a name, or with the whole name if the service has that word twice. */
    HttpRoutes(ApiSchema schema, Predicate<Entry> isServed) {
        this.schema = schema;
        Multimaps.index(schema.entries(), entry -> path(entry, lastWord(entry.name())))
                .asMap()
                .forEach((path, entries) -> entries.stream()
                        .filter(isServed)
                        .forEach(entry -> byPath.put(entries.size() == 1 ? path : path(entry, entry.name()), entry)));
        byPath.forEach((path, entry) -> {
            String stream = "/" + entry.service() + "/events";
            if (entry.kind() == Kind.EVENT && !byPath.containsKey(stream)) {
                streams.computeIfAbsent(stream, _ -> new TreeMap<>()).put(path.substring(stream.length() + 1), path);
            }
        });
    }

    private static String path(Entry entry, String name) {
        return "/" + entry.service() + (entry.kind() == Kind.EVENT ? "/events/" : "/") + name;
    }

    private static String lastWord(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    ApiSchema schema() {
        return schema;
    }

    SortedMap<String, Entry> byPath() {
        return Collections.unmodifiableSortedMap(byPath);
    }

    /** The paths that stream several types of events in one order. Each has the paths of its types, by their last part. */
    SortedMap<String, SortedMap<String, String>> streams() {
        return Collections.unmodifiableSortedMap(streams);
    }

    /**
     * The paths of the types in a list such as {@code Reserved,Expired}. The caller names each type, so a stream never skips
     * one that it has promised, whatever a later version adds.
     */
    List<String> pathsOfTypes(String stream, String types) {
        SortedMap<String, String> paths = requireNonNull(streams.get(stream), stream);
        List<String> named = Splitter.on(',').splitToStream(types).distinct().toList();
        checkArgument(
                paths.keySet().containsAll(named),
                "expected the parameter types, with some of %s",
                String.join(",", paths.keySet()));
        return named.stream().map(type -> requireNonNull(paths.get(type))).toList();
    }

    /** The entry of a path that is served. */
    Entry at(String path) {
        return requireNonNull(byPath.get(path), path);
    }

    /** The event of a path as JSON. It is empty if the bytes do not fit this version. */
    Optional<String> decode(String path, ByteString bytes) {
        return Optional.ofNullable(byPath.get(path))
                .flatMap(entry -> JsonDecoder.decoded(schema, bytes, _ -> entry.type()));
    }

    /** Whether the entry can be asked for with GET: an event, or a query whose fields fit into a URL's parameters. */
    boolean takesGet(Entry entry) {
        DataType type = schema.type(entry.type());
        return entry.kind() == Kind.EVENT
                || (entry.kind() == Kind.QUERY
                        && (type.form() == Form.RECORD || type.form() == Form.GENERATED)
                        && type.members().stream().allMatch(this::isParameter));
    }

    private boolean isParameter(Member field) {
        Form form = schema.type(field.type()).form();
        return (field.label() == Label.ONE || field.label() == Label.OPTIONAL)
                && (!form.isMessage() || form == Form.DURATION || form == Form.INSTANT);
    }
}
