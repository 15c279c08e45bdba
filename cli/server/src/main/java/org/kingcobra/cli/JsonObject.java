package org.kingcobra.cli;

import com.google.common.collect.ForwardingMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The members of an object for {@link JsonOutput}, in the order in which they are added. */
public final class JsonObject extends ForwardingMap<String, Object> {
    private final Map<String, Object> members = new LinkedHashMap<>();

    /** Begins the output of a command's {@code --json}. */
    public static JsonObject document(String schema, int version) {
        return new JsonObject().with("schema", schema).with("version", version);
    }

    /** An empty {@link Optional} is written as null. */
    public JsonObject with(String name, Object value) {
        members.put(name, value);
        return this;
    }

    /** An empty {@link Optional} adds no member. */
    public JsonObject withPresent(String name, Optional<?> value) {
        return value.isPresent() ? with(name, value.get()) : this;
    }

    public <T> JsonObject withEach(String name, List<T> items, Function<T, ?> form) {
        return with(name, items.stream().map(form).toList());
    }

    public JsonObject withAll(Map<String, ?> further) {
        members.putAll(further);
        return this;
    }

    @Override
    protected Map<String, Object> delegate() {
        return members;
    }
}
