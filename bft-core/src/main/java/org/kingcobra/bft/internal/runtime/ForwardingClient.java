package org.kingcobra.bft.internal.runtime;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;

/** The base of a client that decorates another. It forwards all but commands and queries, which its subclass sends. */
public abstract class ForwardingClient implements UntypedClient {
    protected final UntypedClient delegate;

    protected ForwardingClient(Client delegate) {
        this.delegate = UntypedClient.untyped(delegate);
    }

    @Override
    public <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener) {
        return delegate.on(type, subject, listener);
    }

    @Override
    public Subscription onHint(String topic, Runnable task) {
        return delegate.onHint(topic, task);
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        return delegate.retry(operation);
    }

    @Override
    public ClientId id() {
        return delegate.id();
    }

    @Override
    public ClientId key() {
        return delegate.key();
    }

    @Override
    public Digest groupId() {
        return delegate.groupId();
    }

    @Override
    public void awaitConnected() {
        delegate.awaitConnected();
    }

    @Override
    public boolean isGroupOverloaded() {
        return delegate.isGroupOverloaded();
    }

    @Override
    public List<ReplicaFault> faults() {
        return delegate.faults();
    }

    @Override
    public long wrongAnswers() {
        return delegate.wrongAnswers();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
