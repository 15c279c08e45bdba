package org.kingcobra.cli.warehouse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;

class RecordColumnsTest {
    record Hold(Duration term) {}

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
