package org.kingcobra.http.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class OpenApiNamesTest {
    record Shipped(Shipped.Status status, Problem problem) {
        record Status(String place) {}

        record Problem(String damage) {}
    }

    record Billed(List<Billed.Status> statuses) {
        enum Status {
            OPEN
        }
    }

    @Test
    void aNewServiceDoesNotTakeTheNameOfAnotherServicesType() throws IOException {
        ApiSchema.Builder api = new ApiSchema.Builder();
        api.add("shipping", ApiSchema.Kind.EVENT, 1, RecordCodec.of(Shipped.class), Optional.empty());
        assertTrue(components(api).at("/Status/properties").has("place"));

        api.add("billing", ApiSchema.Kind.EVENT, 1, RecordCodec.of(Billed.class), Optional.empty());
        JsonNode both = components(api);
        assertFalse(both.has("Status"));
        assertTrue(both.at("/shipping.Status/properties").has("place"));
        assertTrue(both.at("/billing.Status").has("enum"));
        assertTrue(both.at("/shipping.Problem/properties").has("damage"));
    }

    private static JsonNode components(ApiSchema.Builder api) throws IOException {
        return new ObjectMapper().readTree(OpenApi.of(api.build())).at("/components/schemas");
    }
}
