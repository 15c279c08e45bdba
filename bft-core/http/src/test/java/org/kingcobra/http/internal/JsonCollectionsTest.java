package org.kingcobra.http.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import tools.jackson.databind.ObjectMapper;

class JsonCollectionsTest {
    record Rooms(SortedSet<Integer> free, SortedMap<Integer, Boolean> floors) {}

    record Announce(Rooms rooms) implements Command<Rooms> {}

    private final Client client = ServiceHarness.with(Services.mount("hotel", service -> {
                service.event(Rooms.class);
                service.retainEvents(1, 1 << 20);
                service.command(Announce.class, (announce, call) -> {
                    call.publish(announce.rooms());
                    return announce.rooms();
                });
                return service;
            }))
            .client("ann");
    private final ApiSchema schema = Describe.ask(client);

    @Test
    void answersAndEventsKeepTheirOrderWhileRequestsStayCanonical() throws InterruptedException {
        Rooms rooms = new Rooms(new TreeSet<>(List.of(100, 200, 300)), new TreeMap<>(Map.of(-1, true, 1, false)));
        String json = "{\"free\":[100,200,300],\"floors\":{\"-1\":true,\"1\":false}}";
        int type = typeOf(schema, "Rooms");

        ByteString answer = untyped(client)
                .submit(NamedRequest.TAG, NamedRequest.payloadOf(new Announce(rooms)))
                .join()
                .result();
        assertEquals(json, new JsonDecoder(schema).decode(type, answer));
        assertEquals(
                answer,
                EventFollower.ofBytes(client, "hotel", "", List.of("Rooms"))
                        .next()
                        .events()
                        .get(0)
                        .value());
        assertEquals(
                RecordCodec.of(Rooms.class).encode(rooms), new JsonEncoder(schema, Map.of()).encode(type, "", json));
    }

    record Tally(Map<Character, String> byLetter) implements Command<Rooms> {}

    @Test
    void aMapKeyMayBeHalfOfASurrogatePair() {
        ApiSchema letters = Describe.ask(ServiceHarness.with(Services.mount("letters", service -> {
                    service.command(Tally.class, (tally, call) -> new Rooms(new TreeSet<>(), new TreeMap<>()));
                    return service;
                }))
                .client("ann"));
        int type = typeOf(letters, "Tally");
        ByteString bytes = RecordCodec.of(Tally.class)
                .encode(new Tally(
                        Map.of(Character.MIN_HIGH_SURROGATE, "\\" + "ud800", Character.MAX_LOW_SURROGATE, "$1😀")));

        String json = new JsonDecoder(letters).decode(type, bytes);

        assertEquals(bytes, new JsonEncoder(letters, Map.of()).encode(type, "", json));
    }

    record Weigh(List<Double> grams, Optional<UUID> scale) implements Command<Boolean> {}

    @Test
    void aValueThatJavaWouldReadLooselyAndAListBeyondTheLimitAreRefused() {
        ApiSchema scales = Describe.ask(ServiceHarness.with(Services.mount("scales", service -> {
                    service.command(Weigh.class, (weigh, call) -> true);
                    return service;
                }))
                .client("ann"));
        JsonEncoder encoder = new JsonEncoder(scales, Map.of());
        Map.of(
                        "{\"grams\":[\"5d\"]}",
                        "expected a number",
                        "{\"scale\":\"1-1-1-1-1\"}",
                        "expected a UUID",
                        "{\"grams\":[" + "1,".repeat(RecordCodec.REQUEST_VALUES_MAX) + "1]}",
                        "at most 131072 values")
                .forEach((json, reason) -> {
                    String refusal = assertThrows(
                                    IllegalArgumentException.class,
                                    () -> encoder.encode(typeOf(scales, "Weigh"), "Weigh", json))
                            .toString();
                    assertTrue(refusal.contains(reason), refusal);
                });
    }

    private static int typeOf(ApiSchema schema, String name) {
        return schema.entries().stream()
                .filter(entry -> entry.name().equals(name))
                .findFirst()
                .orElseThrow()
                .type();
    }

    @Test
    void aSetIsDescribedAsAPlainArray() throws IOException {
        var description = new ObjectMapper().readTree(OpenApi.of(schema));
        assertEquals(
                "array",
                description.at("/components/schemas/Rooms/properties/free/type").asString());
        assertEquals(List.of(), description.findValues("uniqueItems"));
    }
}
