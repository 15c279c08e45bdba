package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

/** A client of the harness whose next command can be made to fail. */
final class FailingClient implements Client {
    private final Client client;

    /** A test sets another id to simulate another group. */
    Digest groupId = ServiceHarness.groupId();
    /** The exception that the next command throws before it is sent. */
    Optional<RuntimeException> refusal = Optional.empty();
    /** The exception with which the next command's future fails. The command is lost. */
    Optional<RuntimeException> loss = Optional.empty();

    FailingClient(ServiceHarness harness, Identity identity) {
        client = harness.client(identity);
    }

    @Override
    public ClientId id() {
        return client.id();
    }

    @Override
    public Digest groupId() {
        return groupId;
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        RuntimeException refused = refusal.orElse(null);
        RuntimeException lost = loss.orElse(null);
        refusal = Optional.empty();
        if (refused != null) {
            throw refused;
        }
        loss = Optional.empty();
        return lost != null ? CompletableFuture.failedFuture(lost) : client.submit(service, payload);
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        return client.execute(service, payload);
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return client.submitRead(service, query);
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        return client.retry(operation);
    }

    @Override
    public Subscription subscribe(String topic, Consumer<TopicEvent> listener) {
        return client.subscribe(topic, listener);
    }

    @Override
    public List<ReplicaFault> faults() {
        return List.of();
    }

    @Override
    public void close() {
        client.close();
    }
}
