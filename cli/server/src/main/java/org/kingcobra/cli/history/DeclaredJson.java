package org.kingcobra.cli.history;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.http.internal.JsonDecoder;

/** Turns the values of one map, cell or timer into JSON. The schema that clients get lacks these types. */
public final class DeclaredJson {
    private final Declaration declaration;
    private final ApiSchema schema;

    public DeclaredJson(String service, Declaration declaration) {
        this.declaration = declaration;
        ApiSchema.Builder builder = new ApiSchema.Builder();
        builder.add(service, ApiSchema.Kind.QUERY, RecordCodec.NEWEST, declaration.type(), declaration.result());
        schema = builder.build();
    }

    /** Its only entry has the declaration's type, and a map's values as the answer. */
    public ApiSchema schema() {
        return schema;
    }

    /** The key and the value of a map's entry, or the value of a cell. */
    public List<String> of(StateEntry entry) {
        String first = ofValue(entry.key().orElse(entry.value()));
        Optional<Integer> values = schema.entries().getFirst().answer();
        return values.isEmpty()
                ? List.of(first)
                : List.of(first, json(values.get(), encoded(declaration.result().orElseThrow(), entry.value())));
    }

    /** A map's key, or a cell's value. */
    String ofValue(Object value) {
        return ofBytes(encoded(declaration.type(), value));
    }

    /** A timer's record. */
    String ofBytes(ByteString bytes) {
        return json(schema.entries().getFirst().type(), bytes);
    }

    private String json(int type, ByteString bytes) {
        return JsonDecoder.decoded(schema, bytes, _ -> type).orElseGet(() -> JsonDecoder.undecoded(bytes));
    }

    @SuppressWarnings("unchecked") // The value is from the collection that declares this codec.
    private static ByteString encoded(RecordCodec<?> codec, Object value) {
        return ((RecordCodec<Object>) codec).encode(value);
    }
}
