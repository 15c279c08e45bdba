package org.kingcobra.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;

/** A client without a group. A function of the service's tag and the payload answers its commands and queries. */
public record StubClient(ClientId id, Digest groupId, BiFunction<Integer, ByteString, CompletableFuture<Reply>> answers)
        implements UntypedClient {
    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        return answers.apply(service, payload);
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        CompletableFuture<Reply> answer = submit(service, payload);
        assertTrue(answer.isDone(), "the call would block forever");
        return answer.join();
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return submit(service, query);
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        throw new UnsupportedOperationException("a stub remembers no operation");
    }

    @Override
    public <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener) {
        throw new UnsupportedOperationException("a stub publishes nothing");
    }

    @Override
    public List<ReplicaFault> faults() {
        return List.of();
    }

    @Override
    public void close() {}
}
