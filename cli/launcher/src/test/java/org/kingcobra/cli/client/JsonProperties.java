package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.codec.GeneratedType;
import org.kingcobra.http.internal.JsonDecoder;
import org.kingcobra.http.internal.JsonEncoder;

/** The command line's JSON, for generated types and generated values. */
class JsonProperties {
    @Provide
    Arbitrary<GeneratedType> types() {
        return Arbitraries.of(GeneratedType.all());
    }

    @Property(shrinking = ShrinkingMode.OFF)
    @Tag("heavy")
    void printedJsonIsReadBackAsTheCanonicalBytes(@ForAll("types") GeneratedType type, @ForAll Random random)
            throws MalformedStateException {
        ApiSchema schema = GeneratedType.schemaOf(List.of(type.newer()), 2);
        int root = schema.entries().get(0).type();
        Object value = type.value(random);
        String json = new JsonDecoder(schema).decode(root, type.codec().encode(value));

        ByteString bytes = new JsonEncoder(schema, Map.of()).encode(root, "Root", json);

        // JSON has one null, so an empty optional within an optional comes back as an empty one.
        Object read = type.codec().decodeCanonical(bytes, 2);
        assertTrue(value.equals(read) || value.toString().contains("Optional[Optional.empty]"), json);
        assertEquals(json, new JsonDecoder(schema).decode(root, bytes));
        assertTrue(json.chars().allMatch(character -> character >= ' ' && character <= '~'), json);
    }

    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    void theJsonOfTheOldVersionMeansTheSameInTheNewOne(@ForAll("types") GeneratedType type, @ForAll Random random) {
        ApiSchema older = GeneratedType.schemaOf(List.of(type.older()), 1);
        ApiSchema newer = GeneratedType.schemaOf(List.of(type.newer()), 2);
        String json = new JsonDecoder(older).decode(0, type.olderBytes(random));

        assertEquals(
                new JsonEncoder(older, Map.of()).encode(0, "Root", json),
                new JsonEncoder(newer, Map.of()).encode(0, "Root", json));
    }
}
