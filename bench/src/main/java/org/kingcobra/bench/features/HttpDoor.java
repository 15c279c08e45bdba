package org.kingcobra.bench.features;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.peer.LoopbackPorts;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.http.HttpGateway;

/** The JDK's HTTP client, in front of a server with the gateway's paths. */
public class HttpDoor extends JsonDoor {
    private static final int OK = 200;
    private static final String RECEIPT = "application/cbor";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port;
    private final String token;

    protected HttpDoor(Site site, int port, String token) {
        super(site);
        this.port = port;
        this.token = token;
        site.own(http::shutdownNow);
    }

    static HttpDoor ofGateway(Site site) throws IOException {
        String token = UUID.randomUUID().toString();
        HttpGateway gateway =
                HttpGateway.builder(LoopbackPorts.HOST, 0).token(token).start(site.caller());
        site.own(gateway);
        return new HttpDoor(site, gateway.port(), token);
    }

    @Override
    protected String send(String service, String name, boolean isCommand, String json) {
        return exchange(post(service, name, isCommand, json), BodyHandlers.ofString())
                .body();
    }

    @Override
    public void receipt(Command<?> command) {
        String name = command.getClass().getSimpleName();
        HttpRequest.Builder request = post(entryOf(command).service(), name, /* isCommand= */ true, json(command));
        HttpResponse<byte[]> response = exchange(request.header("Accept", RECEIPT), BodyHandlers.ofByteArray());
        Site.expect(Optional.of(RECEIPT), response.headers().firstValue("Content-Type"), "the answer's type");
    }

    @Override
    public void follow(EventPosition after, int count) throws InterruptedException {
        try (Stream<String> lines = exchange(to(Chores.NAME + "/events/Tick?after=" + after), BodyHandlers.ofLines())
                .body()) {
            long read = lines.filter(line -> line.startsWith("data: {\"number\""))
                    .limit(count)
                    .count();
            Site.expect((long) count, read, "the number of events");
        }
    }

    private HttpRequest.Builder post(String service, String name, boolean isCommand, String json) {
        HttpRequest.Builder request = to(service + "/" + name)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json));
        return isCommand ? request.header("Idempotency-Key", Site.newRequestId()) : request;
    }

    private HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + LoopbackPorts.HOST + ":" + port + "/" + path))
                .header("Authorization", "Bearer " + token);
    }

    private <T> HttpResponse<T> exchange(HttpRequest.Builder request, BodyHandler<T> body) {
        try {
            HttpResponse<T> response = http.send(request.build(), body);
            if (response.statusCode() != OK) {
                throw new LoadFailedException("expected the status 200, got " + response + " " + response.body());
            }
            return response;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LoadFailedException("interrupted in an HTTP call", e);
        }
    }
}
