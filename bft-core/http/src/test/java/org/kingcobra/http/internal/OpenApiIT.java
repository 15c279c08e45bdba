package org.kingcobra.http.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UInt64Value;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.http.HttpGateway;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Real requests and answers of a gateway, judged by its {@code /openapi.json} with another party's validator. */
@Timeout(300)
class OpenApiIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String BODY = "/content/application~1json/schema";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
    private static final SchemaRegistry VALIDATORS = SchemaRegistry.withDefaultDialect(
            SpecificationVersion.DRAFT_2020_12,
            builder -> builder.schemaRegistryConfig(
                    SchemaRegistryConfig.builder().formatAssertionsEnabled(true).build()));

    private static ReplicaGroup group;
    private static HttpGateway gateway;
    private static JsonNode api;

    sealed interface Payment {}

    record Cash(long cents) implements Payment {}

    record Free() implements Payment {}

    record Id(long id) implements Command<Id> {}

    record Next(long id) implements Command<Long> {}

    record Price(BigDecimal price) implements Command<Price> {}

    record Wei(BigInteger wei) implements Command<Wei> {}

    record Unsigned(UInt64Value count) implements Command<Unsigned> {}

    record Ratio(double ratio) implements Command<Ratio> {}

    record Wait(Duration time) implements Command<Wait> {}

    record Pay(List<Payment> parts) implements Command<List<Payment>> {}

    record Mixed(Optional<Long> count, Instant at, LocalDate day, UUID id, ByteString blob, char letter, int small)
            implements Command<Mixed> {}

    record Prices(Map<Currency, BigDecimal> prices, Set<YearMonth> months, Map<Cash, OffsetDateTime> paid)
            implements Command<Prices> {}

    record Register(String email) implements Command<String> {
        Register {
            checkArgument(email.contains("@"), "an address needs an @");
            email = email.toLowerCase(Locale.ROOT);
        }
    }

    record Ring() implements Command<Rung> {}

    record Rung(List<Long> tones) {}

    private static Object shop(Definition service) {
        service.event(Rung.class);
        service.command(Ring.class, (ring, call) -> {
            Rung rung = new Rung(List.of());
            call.publish(rung);
            return rung;
        });
        service.command(Id.class, (same, call) -> same);
        service.command(Next.class, (next, call) -> next.id() + 1);
        service.command(Price.class, (same, call) -> same);
        service.command(Wei.class, (same, call) -> same);
        service.command(Unsigned.class, (same, call) -> same);
        service.command(Ratio.class, (same, call) -> same);
        service.command(Wait.class, (same, call) -> same);
        service.command(Pay.class, (pay, call) -> pay.parts());
        service.command(Prices.class, (same, call) -> same);
        service.command(Mixed.class, (same, call) -> same);
        service.command(Register.class, (register, call) -> register.email());
        return service;
    }

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        group = Replicas.embedded(4, Services.mount("shop", OpenApiIT::shop), IdempotencyService.mount());
        gateway = HttpGateway.builder("127.0.0.1", 0)
                .token(FourParties.TOKEN)
                .start(group.client(Identities.wellKnown("gateway")));
        api = JSON.readTree(send(to("/openapi.json")));
    }

    @AfterAll
    static void stop() {
        gateway.close();
        group.close();
    }

    private static HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create(gateway.url() + path))
                .header("Authorization", "Bearer " + FourParties.TOKEN);
    }

    private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    private static String post(String name, String json) throws IOException, InterruptedException {
        return send(to("/shop/" + name)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    @Test
    void mapsSetsAndTimesFitTheirSchema() throws IOException, InterruptedException {
        String json = "{\"prices\":{\"CHF\":\"1.50\"},\"months\":[\"2030-12\"],"
                + "\"paid\":[{\"key\":{\"cents\":\"5\"},\"value\":\"2030-12-31T12:30:00+01:00\"}]}";

        assertEquals(JSON.readTree(json), JSON.readTree(post("Prices", json)));
        assertEquals(List.of(), violations("Prices", "/requestBody" + BODY, json));
        assertNotEquals(List.of(), violations("Prices", "/requestBody" + BODY, "{\"prices\":{\"CHF\":true}}"));
    }

    @Test
    void aGeneratedClientMustSendTheTokenAndAnIdempotencyKey() {
        JsonNode header = api.at("/paths/~1shop~1Pay/post/parameters/0");

        assertEquals("Idempotency-Key", header.path("name").asString());
        assertTrue(header.path("required").asBoolean());
        assertEquals("[{\"token\":[]}]", api.path("security").toString());
    }

    /** The violations of the schema at this place within a command's description. */
    private static List<?> violations(String name, String pointer, String json) throws IOException {
        return violations("/paths/~1shop~1" + name + "/post" + pointer, json);
    }

    private static List<?> violations(String pointer, String json) throws IOException {
        ObjectNode schema = (ObjectNode) api.at(pointer).deepCopy();
        schema.set("components", api.get("components"));
        return VALIDATORS.getSchema(schema.toString()).validate(json, InputFormat.JSON);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Id       | {"id":9007199254740993}             | {"id":"9007199254740993"}
            Id       | {"id":"-9223372036854775808"}       | {"id":"-9223372036854775808"}
            Next     | {"id":1}                            | "2"
            Price    | {"price":19.90}                     | {"price":"19.90"}
            Price    | {"price":"1.000000000000000001"}    | {"price":"1.000000000000000001"}
            Price    | {"price":1e-9}                      | {"price":"1E-9"}
            Wei      | {"wei":1000000000000000000000}      | {"wei":"1000000000000000000000"}
            Unsigned | {"count":{"value":"18446744073709551615"}} | {"count":{"value":"18446744073709551615"}}
            Ratio    | {"ratio":1e-9}                      | {"ratio":1.0E-9}
            Ratio    | {"ratio":"-Infinity"}               | {"ratio":"-Infinity"}
            Wait     | {"time":"60s"}                      | {"time":"PT1M"}
            Wait     | {"time":"-0.5s"}                    | {"time":"PT-0.5S"}
            Wait     | {"time":"-PT90S"}                   | {"time":"PT-1M-30S"}
            Wait     | {"time":"P1W"}                      | {"time":"PT168H"}
            Pay      | {"parts":[{"Cash":{"cents":5}},{"Free":{}}]} | [{"Cash":{"cents":"5"}},{"Free":{}}]
            Register | {"email":"Ann@example.org"}         | "ann@example.org"
            Mixed    | {"at":"2030-01-01T01:00:00+01:00","day":"2030-01-01","id":"00000000-0000-4000-8000-00000000000A",\
            "blob":"00FF","letter":"x","small":7} | {"count":null,"at":"2030-01-01T00:00:00Z","day":"2030-01-01",\
            "id":"00000000-0000-4000-8000-00000000000a","blob":"00ff","letter":"x","small":7}
            """)
    void aRequestAndItsAnswerFitTheDescription(String name, String request, String expected) throws Exception {
        String answer = post(name, request);

        assertEquals(expected, answer);
        assertEquals(List.of(), violations(name, "/requestBody" + BODY, request));
        assertEquals(List.of(), violations(name, "/responses/200" + BODY, answer));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Id    | {"id":"1.5"}
            Price | {"price":"much"}
            Wait  | {"time":"P1M"}
            Pay   | {"parts":[{}]}
            Pay   | {"parts":[{"Cash":{"cents":5},"Free":{}}]}
            Pay   | {"parts":[{"Gold":{}}]}
            """)
    void theDescriptionForbidsARequestThatTheGatewayRefuses(String name, String request) throws Exception {
        assertEquals(400, JSON.readTree(post(name, request)).path("status").asInt());
        assertNotEquals(List.of(), violations(name, "/requestBody" + BODY, request));
    }

    @Test
    void theProblemOfAConstructorHasItsReason() throws Exception {
        String problem = post("Register", "{\"email\":\"ann\"}");

        assertTrue(problem.contains("the constructor of Register rejects its fields: an address needs an @"), problem);
        assertEquals(
                List.of(),
                violations("Register", "/responses/default/content/application~1problem+json/schema", problem));
    }

    @Test
    void generatorsFindNoOneOfAndOneFormForANumberThatIsOnlyAnswered() throws Exception {
        assertFalse(api.toString().contains("oneOf"));
        assertNotEquals(List.of(), violations("Next", "/responses/200" + BODY, "2"));
    }

    @Test
    void eachEventOfAStreamFitsTheDescription() throws Exception {
        List<String> data = new ArrayList<>();
        try (Stream<String> lines = HTTP.send(to("/shop/events/Rung").build(), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            post("Ring", "{}");
            lines.filter(line -> line.startsWith("data: ")).limit(2).forEach(line -> data.add(line.substring(6)));
        }
        assertTrue(data.get(1).contains("tones"), data.toString());
        data.add(post("Register", "{}"));
        data.add(JsonDecoder.undecoded(ByteString.EMPTY));

        for (String path : List.of("events", "events~1Rung")) {
            String schema = "/paths/~1shop~1" + path + "/get/responses/200/content/text~1event-stream/schema";
            for (String each : data) {
                assertEquals(List.of(), violations(schema, each), each);
            }
            assertNotEquals(List.of(), violations(schema, "{\"tunes\":[]}"));
        }
    }
}
