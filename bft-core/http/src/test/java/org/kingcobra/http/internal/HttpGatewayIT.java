package org.kingcobra.http.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.http.HttpGateway;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The HTTP gateway on real sockets, before an embedded group. */
@Timeout(300)
class HttpGatewayIT {
    private static final Identity GATEWAY = Identities.wellKnown("gateway");
    private static final String TOKEN = "sixteen-or-more-characters";
    private static final String LOGIN = "Authorization: Bearer " + TOKEN + "\r\n";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
    private final ReplicaGroup group =
            Replicas.embedded(4, Services.mount(Shelf::new), Services.mount(Till::new), IdempotencyService.mount());
    private final Client client = group.client(GATEWAY);
    private final List<HttpListener> listeners = new ArrayList<>();
    private final CompletableFuture<ClientException> ended = new CompletableFuture<>();
    private final List<String> ids = new ArrayList<>();
    private int port;

    /** A service with a command, a query, a refusal and an event. */
    public static final class Shelf {
        public record Add(String sku, int amount, Optional<String> note) implements Command<Count> {}

        public record Echo(String text) implements Command<String> {}

        public record CountOf(String sku) implements Query<Count> {}

        public record Count(long amount) {}

        public record Added(String sku, int amount) {}

        public enum Refusal {
            NOT_POSITIVE
        }

        public Shelf(Definition service) {
            ServiceMap<String, Count> counts = service.map("counts", String.class, Count.class);
            service.event(Added.class);
            service.query(CountOf.class, query -> counts.getOrDefault(query.sku(), new Count(0)));
            service.command(Echo.class, (echo, call) -> echo.text());
            service.command(Add.class, (add, call) -> {
                call.require(add.amount() > 0, Refusal.NOT_POSITIVE);
                call.publish(new Added(add.sku(), add.amount()));
                return counts.update(add.sku(), new Count(0), old -> new Count(old.amount() + add.amount()));
            });
        }
    }

    /** A service that retains four events, two for each command. */
    public static final class Till {
        public record Sell(String sku) implements Command<String> {}

        public record Sold(String sku) {}

        public record Paid(long receipt) {}

        public Till(Definition service) {
            service.retainEvents(4, 1 << 20);
            service.event(Sold.class);
            service.event(Paid.class);
            service.command(Sell.class, (sell, call) -> {
                for (String sku : Splitter.on(',').split(sell.sku())) {
                    call.publish(new Sold(sku));
                    call.publish(new Paid(call.nextId()));
                }
                return "";
            });
        }
    }

    @AfterEach
    void stop() {
        listeners.forEach(HttpListener::close);
        group.close();
    }

    /** The limit counts for calls, and again for streams. */
    private void serve(int limit, Predicate<ApiSchema.Entry> isServed) throws IOException {
        listeners.add(new HttpListener(
                new HttpApi(client, Map.of(), isServed, new AccessToken(TOKEN), ended::complete),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.empty(),
                new HttpListener.Limits(2 * limit + 1, limit, limit, Duration.ofMinutes(2)),
                System.err::println));
        port = listeners.get(listeners.size() - 1).port();
    }

    private void serve() throws IOException {
        serve(16, entry -> true);
    }

    private HttpRequest.Builder anonymous(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private HttpRequest.Builder get(String path) {
        return anonymous(path).header("Authorization", "Bearer " + TOKEN);
    }

    private HttpRequest.Builder post(String path, String json) {
        return withBody(get(path), json)
                .header("Idempotency-Key", UUID.randomUUID().toString());
    }

    private static HttpRequest.Builder withBody(HttpRequest.Builder request, String json) {
        return request.header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
    }

    private HttpRequest.Builder add(int amount) {
        return post("/shelf/Add", "{'sku':'tea','amount':" + amount + "}");
    }

    /** The status, and the answer or the reason of the problem. */
    private String outcome(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() < 400) {
            return response.statusCode() + " " + response.body().replace('"', '\'');
        }
        assertEquals(Optional.of(HttpProblem.MEDIA_TYPE), response.headers().firstValue("Content-Type"));
        return response.statusCode() + " "
                + JSON.readTree(response.body()).get("reason").asString();
    }

    private Socket send(String text) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(120_000);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private String talk(String text) throws IOException {
        try (Socket socket = send(text)) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void commandsAndQueriesAreAnsweredAndFailuresAreProblems() throws Exception {
        serve();
        assertEquals("200 {'amount':'3'}", outcome(add(3)));
        assertEquals("200 {'amount':'3'}", outcome(get("/shelf/CountOf?sku=tea")));
        assertEquals("200 {'amount':'3'}", outcome(post("/shelf/CountOf", "{'sku':'tea'}")));
        assertEquals("200 {'amount':'0'}", outcome(get("/shelf/CountOf?sku=tea;x")));
        assertEquals("400 INVALID_REQUEST", outcome(get("/shelf/events/Added?sku=tea")));
        assertEquals("409 NOT_POSITIVE", outcome(add(0)));
        assertEquals("400 INVALID_REQUEST", outcome(post("/shelf/Add", "{'sku':'tea'}")));
        assertEquals("400 INVALID_REQUEST", outcome(get("/shelf/CountOf?sku=a&sku=b")));
        assertEquals("404 UNKNOWN_PATH", outcome(post("/shelf/Take", "{}")));
        assertEquals("405 WRONG_METHOD", outcome(get("/shelf/Add?sku=tea&amount=1")));
        assertEquals("413 BODY_TOO_LARGE", outcome(post("/shelf/Echo", " ".repeat(HttpListener.BODY_BYTES_MAX + 1))));
        assertEquals("200 {'amount':'3'}", outcome(get("/shelf/CountOf?sku=tea")));
    }

    @Test
    void aRepeatedPostTakesEffectOnceAlsoThroughAnotherGateway() throws Exception {
        serve();
        assertEquals("200 {'amount':'3'}", outcome(add(3).setHeader("Idempotency-Key", "order-1")));
        serve();
        assertEquals("200 {'amount':'3'}", outcome(add(3).setHeader("Idempotency-Key", "\"order-1\"")));
        assertEquals(new Shelf.Count(3), RequestIds.call(client, "order-1", new Shelf.Add("tea", 3, Optional.empty())));
        assertEquals("422 ID_USED_FOR_ANOTHER_REQUEST", outcome(add(4).setHeader("Idempotency-Key", "order-1")));
        assertEquals("400 INVALID_REQUEST", outcome(add(4).setHeader("Idempotency-Key", "two words")));
        assertEquals("200 {'amount':'3'}", outcome(get("/shelf/CountOf?sku=tea")));

        String longText = "x".repeat(100_000);
        HttpRequest.Builder echo =
                post("/shelf/Echo", "{'text':'" + longText + "'}").setHeader("Idempotency-Key", "echo");
        assertEquals("200 '" + longText + "'", outcome(echo));
        assertEquals("200 '" + longText + "'", outcome(echo));
    }

    @Test
    void aRefusalUnderAKeySaysWhetherItIsRecorded() throws Exception {
        serve();
        for (int amount :
                List.of(0, -1)) { // The second request reuses the key, and the group records no refusal of it.
            String problem = http.send(
                            add(amount).setHeader("Idempotency-Key", "a").build(), HttpResponse.BodyHandlers.ofString())
                    .body();
            assertTrue(problem.contains("\"isFinal\":" + (amount == 0)), problem);
        }
    }

    @Test
    void aReceiptIsTheBodyOnRequestAlsoForARefusal() throws Exception {
        serve();
        for (int amount : List.of(3, 0)) {
            HttpResponse<byte[]> response = http.send(
                    add(amount).header("Accept", HttpApi.RECEIPT).build(), HttpResponse.BodyHandlers.ofByteArray());
            assertEquals(amount > 0 ? 200 : 409, response.statusCode());
            assertTrue(ProofFile.decode(ByteString.copyFrom(response.body()))
                    .toOptional()
                    .isPresent());
        }
    }

    @Test
    void aServiceThatDeclaresNoRetentionIsStreamedFromTheDefaultOne() throws Exception {
        serve();
        assertEquals("200 {'amount':'1'}", outcome(add(1)));
        Iterator<String> lines = open(get("/shelf/events/Added?after=oldest"));
        assertEquals("200 {'amount':'3'}", outcome(add(2)));
        assertEquals("id: 1 | data: {'sku':'tea','amount':1} | id: 2 | data: {'sku':'tea','amount':2}", read(lines, 4));
    }

    private Iterator<String> open(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = http.send(request.build(), HttpResponse.BodyHandlers.ofLines());
        assertEquals(200, response.statusCode());
        assertEquals(Optional.of("no"), response.headers().firstValue("X-Accel-Buffering"));
        return response.body().filter(line -> line.length() > 1).iterator();
    }

    /** The next lines of a stream, without the hashes of their ids. It notes each whole id. */
    private String read(Iterator<String> stream, int count) {
        List<String> lines = ImmutableList.copyOf(Iterators.limit(stream, count));
        lines.stream().filter(line -> line.startsWith("id: ")).forEach(line -> ids.add(line.substring(4)));
        return String.join(" | ", lines).replace('"', '\'').replaceAll("-[0-9a-f]{16}", "");
    }

    private void sell(String skus) {
        client.call(new Till.Sell(skus));
    }

    @Test
    void retainedEventsResumeAfterTheLastEventIdAlsoThroughAnotherGateway() throws Exception {
        serve();
        sell("tea");
        Iterator<String> sold = open(get("/till/events/Sold"));
        assertEquals("event: position | id: 2 | data: {}", read(sold, 3));
        sell("milk");
        assertEquals("id: 3 | data: {'sku':'milk'} | event: position | id: 4 | data: {}", read(sold, 5));
        listeners.remove(0).close();
        assertFalse(sold.hasNext());

        sell("rice");
        serve();
        assertEquals(
                "event: Paid | id: 4 | data: {'receipt':'2'} | event: Sold | id: 5 | data: {'sku':'rice'}",
                read(open(get("/till/events?types=Sold,Paid&after=oldest").header("Last-Event-ID", ids.get(1))), 6));
        assertEquals("id: 3 | data: {'sku':'milk'}", read(open(get("/till/events/Sold?after=oldest")), 2));
        assertEquals(
                "subject:  | id: 3 | data: {'sku':'milk'}",
                read(open(get("/till/events/Sold?after=oldest&subjects=all")), 3));
    }

    @Test
    void aLostPositionIsAProblemBeforeTheStreamAndWithinIt() throws Exception {
        serve();
        Iterator<String> sold = open(get("/till/events/Sold"));
        assertEquals("event: position | id: 0 | data: {}", read(sold, 3));
        sell("a,b,c");
        assertEquals("event: problem", sold.next());
        JsonNode problem = JSON.readTree(sold.next().substring("data: ".length()));
        assertEquals("BEYOND_RETENTION", problem.get("reason").asString());
        assertFalse(sold.hasNext());

        assertEquals("410 BEYOND_RETENTION", outcome(get("/till/events/Sold").header("Last-Event-ID", ids.get(0))));
        assertEquals(
                "id: 3 | data: {'sku':'b'}",
                read(open(get("/till/events/Sold?after=" + problem.get("oldest").asString())), 2));
        assertEquals("410 OTHER_HISTORY", outcome(get("/till/events/Sold?after=4-0000000000000000")));
        assertEquals("400 INVALID_REQUEST", outcome(get("/till/events/Sold").header("Last-Event-ID", "4")));
        assertEquals("400 INVALID_REQUEST", outcome(get("/till/events")));
        assertEquals("400 INVALID_REQUEST", outcome(get("/till/events?types=Sold,Added")));
    }

    @Test
    void aGroupThatIsGoneIsAProblemWithoutEffectAndEndsTheGateway() throws Exception {
        serve();
        group.close();
        assertEquals("503 NOT_SENT", outcome(add(3)));
        assertTrue(ended.isDone());
    }

    /** The body of a stream that ends at once, with only the reason of its problem. */
    private String endedStream(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode());
        assertEquals(Optional.of(HttpApi.EVENT_STREAM), response.headers().firstValue("Content-Type"));
        return response.body().replaceFirst("\\{.*\"reason\":\"(\\w+)\"}", "$1");
    }

    @Test
    void aReaderThatResumesWithoutAGroupIsToldInAStreamAndKeepsItsId() throws Exception {
        serve();
        assertEquals("event: position | id: 0 | data: {}", read(open(get("/shelf/events/Added")), 3));
        group.close();
        serve();
        assertEquals(
                "id: 0-0000000000000000\nevent: problem\ndata: NOT_SENT\n\n",
                endedStream(get("/shelf/events/Added").header("Last-Event-ID", "0-0000000000000000")));
        assertEquals(
                "id: oldest\nevent: problem\ndata: NOT_SENT\n\n", endedStream(get("/till/events/Sold?after=oldest")));
        assertEquals("503 NOT_SENT", outcome(get("/till/events/Sold")));
        assertEquals("503 NOT_SENT", outcome(get("/till/events/Sold?after=1%0Adata:%20forged")));
    }

    @Test
    void streamsHaveALimitOfTheirOwn() throws Exception {
        serve(2, entry -> true);
        read(open(get("/till/events/Sold")), 3);
        try (Socket live = send("GET /shelf/%65vents/Added HTTP/1.1\r\n" + LOGIN + "\r\n")) {
            assertEquals("HTTP/1.1 200", new String(live.getInputStream().readNBytes(12), StandardCharsets.UTF_8));

            assertEquals("503 NOT_SENT", outcome(get("/till/events/Sold")));
            assertEquals(
                    "id: " + ids.get(0) + "\nevent: problem\ndata: NOT_SENT\n\n",
                    endedStream(get("/till/events/Sold").header("Last-Event-ID", ids.get(0))));
            assertEquals("200 {'amount':'3'}", outcome(add(3)));
        }
        Awaitility.await()
                .until(() -> talk("GET /till/events/Sold?after=x HTTP/1.0\r\n" + LOGIN + "\r\n")
                        .startsWith("HTTP/1.1 400"));
    }

    @Test
    void aCallBeyondItsLimitGetsAStatusAndLeavesStreamsAndProbesAlone() throws Exception {
        serve(1, entry -> true);
        try (Socket slow =
                send("POST /shelf/Add HTTP/1.1\r\n" + LOGIN + "Content-Length: 9\r\nExpect: 100-continue\r\n\r\n")) {
            assertEquals("HTTP/1.1 100", new String(slow.getInputStream().readNBytes(12), StandardCharsets.UTF_8));

            assertEquals("503 NOT_SENT", outcome(add(3)));
            assertEquals("event: position", open(get("/till/events/Sold")).next());
            assertEquals("200 live\n", outcome(anonymous("/livez")));
        }
    }

    private void awaitReadiness(String expected) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> talk("GET /readyz HTTP/1.0\r\n\r\n").matches("(?s)HTTP/1.1 " + expected + "\n"));
    }

    @Test
    void theProbesNeedNoTokenAndReadinessFollowsTheQuorum() throws Exception {
        serve(16, entry -> true);
        awaitReadiness("200.*ready");
        group.crash(2);
        group.crash(3);
        awaitReadiness("503.*no_answer");
        assertEquals("200 live\n", outcome(anonymous("/livez")));
        assertEquals("401 WRONG_TOKEN", outcome(withBody(anonymous("/readyz"), "{}")));
        assertTrue(talk("GET /livez HTTP/1.1\r\nContent-Length: 1\r\n\r\nx").startsWith("HTTP/1.1 413"));
    }

    @Test
    void aGatewayOnLoopbackDoesNotStartWithoutAToken() {
        IllegalArgumentException refusal = assertThrows(
                IllegalArgumentException.class,
                () -> HttpGateway.builder("127.0.0.1", 0).start(client));
        assertTrue(String.valueOf(refusal.getMessage()).contains("add token(secret)"), refusal::getMessage);
    }

    @Test
    void aCallerWithoutTheTokenReadsNothing() throws Exception {
        serve();
        for (String path : List.of("/shelf/CountOf?sku=tea", "/shelf/events/Added", "/openapi.json", "/unknown")) {
            assertEquals("401 WRONG_TOKEN", outcome(anonymous(path)), path);
        }
        assertEquals("415 NOT_JSON", outcome(add(3).setHeader("Content-Type", "text/plain")));
    }

    @Test
    void aCommandWithoutAnIdempotencyKeyHasNoEffect() throws Exception {
        serve();
        HttpRequest.Builder add = withBody(get("/shelf/Add"), "{'sku':'tea','amount':3}");
        assertEquals("400 NO_IDEMPOTENCY_KEY", outcome(add));
        assertEquals("400 NO_IDEMPOTENCY_KEY", outcome(add.header("Accept", HttpApi.RECEIPT)));
        for (String empty : List.of("", "\"\"")) {
            assertEquals("400 INVALID_REQUEST", outcome(add(3).setHeader("Idempotency-Key", empty)));
        }
        assertEquals("200 {'amount':'0'}", outcome(withBody(get("/shelf/CountOf"), "{'sku':'tea'}")));
    }

    @Test
    void aGroupWithoutRequestIdsTakesNoCommandAndTheProblemSaysWhatToMount() throws Exception {
        try (ReplicaGroup bare = Replicas.embedded(1, Services.mount(Shelf::new));
                HttpGateway gateway =
                        HttpGateway.builder("127.0.0.1", 0).token(TOKEN).start(bare.client(GATEWAY))) {
            port = gateway.port();
            HttpResponse<String> response = http.send(add(3).build(), HttpResponse.BodyHandlers.ofString());

            assertEquals(501, response.statusCode());
            assertTrue(response.body().contains("IdempotencyService.mount()"), response::body);
            assertEquals("200 {'amount':'0'}", outcome(get("/shelf/CountOf?sku=tea")));
        }
    }

    @Test
    void aCommandNeedsTheTokenAndIdleUntrustedClientsGiveWay() throws Exception {
        serve(1, entry -> true);
        assertEquals("401 WRONG_TOKEN", outcome(withBody(anonymous("/shelf/Add"), "{'sku':'tea','amount':3}")));
        assertEquals("401 WRONG_TOKEN", outcome(add(3).setHeader("Authorization", "Bearer " + TOKEN + "x")));
        try (Socket first = send("");
                Socket second = send("");
                Socket third = send("")) {
            assertEquals("200 {'amount':'3'}", outcome(add(3)));
            assertEquals(-1, first.getInputStream().read());
            assertTrue(second.isConnected() && third.isConnected());
        }
    }

    @Test
    void noPartOfARequestIsDroppedOrReadAsOtherText() throws Exception {
        serve();
        assertEquals("400 INVALID_REQUEST", outcome(post("/shelf/Add?note=x", "{'sku':'tea','amount':1}")));
        assertEquals("400 INVALID_REQUEST", outcome(add(1).header("Idempotency-Key", "second")));
        assertEquals(
                "400 INVALID_REQUEST",
                outcome(get("/shelf/CountOf?sku=tea").method("GET", HttpRequest.BodyPublishers.ofString("{}"))));
        assertEquals("400 INVALID_REQUEST", outcome(get("/shelf/CountOf?sku=m%FCsli")));
        assertEquals("200 {'amount':'0'}", outcome(get("/shelf/CountOf?sku=tea")));
        assertEquals("200 {'amount':'2'}", outcome(post("/shelf/Add", "{'sku':'m\u00fcsli','amount':2}")));
        String end = " HTTP/1.1\r\n" + LOGIN + "Connection: close\r\n\r\n";
        assertTrue(talk("GET /shelf/CountOf?sku=m\u00fcsli" + end).endsWith("{\"amount\":\"2\"}"));
        assertTrue(talk("GET /shelf/CountOf?sku=tea#2" + end).startsWith("HTTP/1.1 400"));
    }

    @Test
    void limitsHeadAndAcceptFollowTheStandard() throws Exception {
        serve();
        assertEquals("414 URL_TOO_LONG", outcome(get("/shelf/CountOf?sku=" + "x".repeat(5_000))));
        assertEquals("431 HEADERS_TOO_LARGE", outcome(add(1).header("Cookie", "x".repeat(9_000))));
        assertEquals("200 ", outcome(get("/shelf/CountOf?sku=tea").HEAD()));
        Map<String, String> types = Map.of(
                "application/cbor, */*", HttpApi.RECEIPT,
                "application/json;q=0.5, Application/CBOR", HttpApi.RECEIPT,
                "application/cbor;q=0.1, */*", HttpApi.JSON,
                "application/cbor; q=0", HttpApi.JSON,
                "*/*", HttpApi.JSON);
        for (Map.Entry<String, String> each : types.entrySet()) {
            HttpRequest request = get("/shelf/CountOf?sku=tea")
                    .header("Accept", each.getKey())
                    .build();
            assertEquals(
                    Optional.of(each.getValue()),
                    http.send(request, HttpResponse.BodyHandlers.discarding())
                            .headers()
                            .firstValue("Content-Type"),
                    each.getKey());
        }
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws Exception {
        serve();
        String body = "{\"sku\":\"tea\",\"amount\":5}";
        String answers = talk("POST /shelf/Add HTTP/1.1\r\n" + LOGIN
                + "Idempotency-Key: a\r\nContent-Type: application/json\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body
                + "GET /shelf/CountOf?sku=tea HTTP/1.1\r\n" + LOGIN + "Connection: close\r\n\r\n");
        assertTrue(answers.matches("(?s)(HTTP/1.1 200.*\\{\"amount\":\"5\"}){2}"), answers);
    }

    @Test
    void theDescriptionListsOnlyTheServedPathsAndNeverTheIdempotencyService() throws Exception {
        serve(16, entry -> !entry.name().equals("Echo") && !entry.service().equals("till"));
        JsonNode api = JSON.readTree(http.send(get("/openapi.json").build(), HttpResponse.BodyHandlers.ofString())
                .body());
        assertEquals(
                List.of("/shelf/Add", "/shelf/CountOf", "/shelf/events", "/shelf/events/Added"),
                ImmutableList.copyOf(api.get("paths").propertyNames()));
        api.findValuesAsString("$ref")
                .forEach(reference -> assertTrue(api.at(reference.substring(1)).isObject(), reference));
        assertEquals(
                "[\"sku\",\"amount\"]",
                api.at("/components/schemas/Add/required").toString());
        assertEquals("404 UNKNOWN_PATH", outcome(post("/shelf/Echo", "{'text':''}")));
        assertEquals("404 UNKNOWN_PATH", outcome(post("/idempotency/ExecuteOnce", "{}")));
        assertEquals("404 UNKNOWN_PATH", outcome(get("/till/events?types=Sold")));
    }
}
