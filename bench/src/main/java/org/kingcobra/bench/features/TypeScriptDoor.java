package org.kingcobra.bench.features;

import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.kingcobra.bench.compare.ClassPaths;
import org.kingcobra.bench.peer.LoopbackPorts;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.http.HttpGateway;

/** The TypeScript client in Node.js, with a key of its own, in front of a relay. It verifies each answer's receipt. */
final class TypeScriptDoor extends JsonDoor {
    private final Process node;
    private final ClientId caller;
    private final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();

    TypeScriptDoor(Site site) throws IOException {
        super(site);
        Path client = ClassPaths.checkoutOf(Replicas.class).resolve("bft-core/http/typescript");
        var _ = Programs.run(client, List.of("npm", "ci"));
        var _ = Programs.run(client, List.of("npm", "run", "prepack"));
        HttpGateway relay = relayForOpenGroup().start(site.caller());
        site.own(relay);
        Files.writeString(site.folder().resolve("trust.json"), HttpGateway.trustFile(site.caller()));
        String script =
                Resources.toString(Resources.getResource(TypeScriptDoor.class, "caller.mjs"), StandardCharsets.UTF_8);
        Files.writeString(site.folder().resolve("caller.mjs"), script);
        node = Programs.start(
                site,
                List.of(
                        "node",
                        "caller.mjs",
                        client.resolve("dist/client.js").toUri().toString(),
                        relay.url()));
        caller = new ClientId(ByteString.fromHex(Programs.firstLine(node)));
        site.fund(caller);
        Thread.ofPlatform().daemon().start(() -> node.inputReader().lines().forEach(this::complete));
    }

    private static HttpGateway.Builder relayForOpenGroup() {
        HttpGateway.Builder relay = HttpGateway.builder(LoopbackPorts.HOST, 0).relay(true);
        try {
            return relay.relayOpenGroup(true);
        } catch (NoSuchMethodError _) {
            return relay; // The build of --against lacks the option, and then serves an open group anyway.
        }
    }

    private void complete(String line) {
        String[] words = line.split(" ", 2);
        Objects.requireNonNull(pending.remove(words[0])).complete(words[1]);
    }

    @Override
    public ClientId caller() {
        return caller;
    }

    @Override
    protected String send(String service, String name, boolean isCommand, String json) {
        return ask("call /" + service + "/" + name + " " + json);
    }

    @Override
    public void follow(EventPosition after, int count) {
        Site.expect(String.valueOf(count), ask("follow " + after + " " + count), "the number of events");
    }

    private String ask(String request) {
        String id = Site.newRequestId();
        CompletableFuture<String> answer = new CompletableFuture<>();
        pending.put(id, answer);
        try {
            node.outputWriter().append(id + " " + request + "\n").flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Site.await(answer);
    }
}
