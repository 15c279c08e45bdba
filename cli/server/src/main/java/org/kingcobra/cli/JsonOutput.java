package org.kingcobra.cli;

import com.google.protobuf.ByteString;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.http.internal.JsonFactories;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.jr.ob.JSON;
import tools.jackson.jr.ob.JacksonJrExtension;
import tools.jackson.jr.ob.api.ExtensionContext;
import tools.jackson.jr.ob.api.ReaderWriterProvider;
import tools.jackson.jr.ob.api.ValueWriter;
import tools.jackson.jr.ob.impl.JSONWriter;

/**
 * Writes records, maps and lists as JSON in ASCII, so that untrusted text cannot act on a terminal.
 *
 * <p>A record's components keep their names and their order. One that is null is left out, and an empty {@link Optional}
 * is written as null. Keys and digests are hexadecimal, and a {@link ByteString} is Base64. The object of a command's
 * {@code --json} begins with {@code schema} and {@code version} (docs/reference/client-commands.md).
 */
public final class JsonOutput {
    /** Text that is JSON already. */
    public record Raw(String json) {}

    private static final List<Form<?>> FORMS = List.of(
            new Form<>(Raw.class, raw -> raw),
            new Form<>(Optional.class, value -> value.isPresent() ? value.get() : null),
            new Form<>(OptionalInt.class, value -> value.isPresent() ? value.getAsInt() : null),
            new Form<>(OptionalDouble.class, value -> value.isPresent() ? value.getAsDouble() : null),
            new Form<>(ClientId.class, ClientId::toHex),
            new Form<>(ClientKey.class, ClientKey::toHex),
            new Form<>(Digest.class, Digest::toString),
            new Form<>(ByteString.class, bytes -> Base64.getEncoder().encodeToString(bytes.toByteArray())),
            new Form<>(Instant.class, Instant::toString),
            new Form<>(Path.class, Path::toString),
            new Form<>(Record.class, JsonOutput::components));

    private static final JSON WRITER = JSON.builder(JsonFactories.builder()
                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .build())
            .register(new JacksonJrExtension() {
                @Override
                protected void register(ExtensionContext context) {
                    context.insertProvider(new Forms());
                }
            })
            .build();

    private JsonOutput() {}

    /** The JSON on one line, without a line feed. */
    public static String of(Object value) {
        return WRITER.asString(value);
    }

    /** One row of a table as an object. */
    public static Map<String, Object> row(List<String> columns, List<?> cells) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < cells.size(); i++) {
            object.put(columns.get(i), cells.get(i));
        }
        return object;
    }

    /** Jackson jr takes a record's accessors for getters, and would write {@code isFinal} as {@code final}. */
    private static Map<String, @Nullable Object> components(Record value) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            Method accessor = component.getAccessor();
            accessor.setAccessible(true);
            try {
                object.put(component.getName(), accessor.invoke(value));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component, e);
            }
        }
        return object;
    }

    private static final class Forms extends ReaderWriterProvider {
        @Override
        public @Nullable ValueWriter findValueWriter(JSONWriter context, Class<?> type) {
            return FORMS.stream()
                    .filter(form -> form.valueType().isAssignableFrom(type))
                    .findFirst()
                    .orElse(null);
        }
    }

    /** Writes a simpler value in the place of each value of one type. */
    private record Form<T>(Class<T> valueType, Function<T, @Nullable Object> simpler) implements ValueWriter {
        @Override
        public void writeValue(JSONWriter context, JsonGenerator json, Object value) {
            Object written = simpler.apply(valueType.cast(value));
            if (written instanceof Raw raw) {
                json.writeRawValue(raw.json());
            } else {
                context.writeValue(written);
            }
        }
    }
}
