package org.kingcobra.cli.warehouse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.Year;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.http.internal.JsonDecoder;

class RecordColumnsTest {
    record Hold(Duration term) {}

    record Booked(OffsetDateTime at, Map<String, Integer> seats, Year season) {}

    @Test
    void anOffsetHasItsOwnColumnAndAMapStaysJson() {
        ApiSchema.Builder builder = new ApiSchema.Builder();
        builder.add("hall", ApiSchema.Kind.EVENT, 1, RecordCodec.of(Booked.class), Optional.empty());
        RecordColumns columns = new RecordColumns(builder.build(), 0, "event");
        List<@Nullable Object> row = new ArrayList<>();
        columns.append("{\"at\":\"1970-01-01T01:00:01+01:00\",\"seats\":{\"a\":2},\"season\":\"2030\"}", row);
        assertEquals(List.of(1_000_000L, 3_600L, "{\"a\":2}", 2030L), row);
    }

    record Tally(Map<Character, Integer> byLetter) {}

    @Test
    void aMapKeyThatIsHalfOfASurrogatePairStopsNoExport() {
        ApiSchema.Builder builder = new ApiSchema.Builder();
        RecordCodec<Tally> codec = RecordCodec.of(Tally.class);
        builder.add("letters", ApiSchema.Kind.EVENT, 1, codec, Optional.empty());
        ApiSchema schema = builder.build();
        String json = new JsonDecoder(schema).decode(0, codec.encode(new Tally(Map.of(Character.MIN_SURROGATE, 1))));
        List<@Nullable Object> row = new ArrayList<>();
        new RecordColumns(schema, 0, "event").append(json, row);
        assertEquals(List.of("{\"U+D800\":1}"), row);
    }

    @Test
    void aDurationIsANumberOfMicroseconds() {
        ApiSchema.Builder builder = new ApiSchema.Builder();
        builder.add("holds", ApiSchema.Kind.EVENT, 1, RecordCodec.of(Hold.class), Optional.empty());
        ApiSchema schema = builder.build();
        RecordColumns columns =
                new RecordColumns(schema, schema.entries().get(0).type(), "event");
        List<@Nullable Object> row = new ArrayList<>();
        for (Duration term : List.of(Duration.ofMillis(-500), Duration.ofSeconds(Long.MAX_VALUE))) {
            columns.append("{\"term\":\"" + term + "\"}", row);
        }
        assertEquals("optional int64 event_term;", columns.columns());
        assertEquals(List.of(-500_000L, Long.MAX_VALUE), row);
    }
}
