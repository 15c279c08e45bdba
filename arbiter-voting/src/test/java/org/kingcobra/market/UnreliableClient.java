package org.kingcobra.market;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

/** A client of the harness that fails to send, loses an answer, or loses all events. */
final class UnreliableClient implements Client {
    private final ServiceHarness harness;
    private final Identity identity;

    /** The exception that the next operation throws before it is sent. */
    Optional<RuntimeException> refusal = Optional.empty();
    /** Whether the next answer is lost. */
    boolean losesAnswer;

    UnreliableClient(ServiceHarness harness, Identity identity) {
        this.harness = harness;
        this.identity = identity;
    }

    @Override
    public ClientId id() {
        return identity.id();
    }

    @Override
    public Digest groupId() {
        return ServiceHarness.groupId();
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        RuntimeException refused = refusal.orElse(null);
        refusal = Optional.empty();
        if (refused != null) {
            throw refused;
        }
        Reply reply = execute(service, payload);
        boolean isLost = losesAnswer;
        losesAnswer = false;
        return isLost
                ? CompletableFuture.failedFuture(new GroupClosedException())
                : CompletableFuture.completedFuture(reply);
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        return harness.execute(identity, service, payload);
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return CompletableFuture.completedFuture(harness.read(service, query));
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        throw new UnsupportedOperationException("every outcome is known here");
    }

    @Override
    public Subscription subscribe(String topic, Consumer<TopicEvent> listener) {
        return () -> {};
    }

    @Override
    public List<ReplicaFault> faults() {
        return List.of();
    }

    @Override
    public void close() {
        // There is nothing to close.
    }
}
