package org.kingcobra.bft.internal.runtime.observe;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.runtime.ForwardingClient;
import org.kingcobra.bft.internal.runtime.Relay;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaMetrics.RequestKind;

/** Forwards everything to another client, and reports the start and the end of each call to its subclass. It is thread-safe. */
public abstract class InterceptingClient extends ForwardingClient implements Relay.Source {
    /** Is called once, before the caller gets the outcome. */
    @FunctionalInterface
    protected interface CallEnd {
        /** Exactly one of the arguments is null. */
        void ended(@Nullable Reply reply, @Nullable Throwable failure);
    }

    protected InterceptingClient(Client delegate) {
        super(delegate);
    }

    /** A call begins, on the caller's thread. Returns null to ignore it. */
    protected abstract @Nullable CallEnd begin(RequestKind kind, int service, ByteString payload);

    /** As {@link #begin}, for a {@link #retry}. */
    protected abstract @Nullable CallEnd beginRetry();

    @SuppressWarnings("IllegalCatch") // The exception is thrown again.
    private static <T> T start(CallEnd end, Supplier<T> call) {
        try {
            return call.get();
        } catch (RuntimeException | Error e) {
            end.ended(null, e);
            throw e;
        }
    }

    private static <T> T blocking(@Nullable CallEnd end, Supplier<T> call, Function<T, Reply> replyOf) {
        if (end == null) {
            return call.get();
        }
        T result = start(end, call);
        end.ended(replyOf.apply(result), null);
        return result;
    }

    /** The caller gets a derived future, so its callbacks run after the end. Cancelling that future still withdraws the call. */
    private static CompletableFuture<Reply> async(@Nullable CallEnd end, Supplier<CompletableFuture<Reply>> call) {
        if (end == null) {
            return call.get();
        }
        CompletableFuture<Reply> source = start(end, call);
        CompletableFuture<Reply> derived = source.newIncompleteFuture();
        var _ = source.whenComplete((reply, failure) -> {
            try {
                end.ended(reply, failure);
            } finally {
                if (failure == null) {
                    derived.complete(reply);
                } else {
                    derived.completeExceptionally(failure);
                }
            }
        });
        return derived;
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        return blocking(
                begin(RequestKind.COMMAND, service, payload), () -> delegate.execute(service, payload), reply -> reply);
    }

    @Override
    public Reply read(int service, ByteString query) {
        return blocking(begin(RequestKind.QUERY, service, query), () -> delegate.read(service, query), reply -> reply);
    }

    @Override
    public Receipt<ByteString> receipt(int service, ByteString payload) {
        return blocking(
                begin(RequestKind.COMMAND, service, payload), () -> delegate.receipt(service, payload), Receipt::reply);
    }

    @Override
    public Receipt<ByteString> readReceipt(int service, ByteString query) {
        return blocking(
                begin(RequestKind.QUERY, service, query), () -> delegate.readReceipt(service, query), Receipt::reply);
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        return async(begin(RequestKind.COMMAND, service, payload), () -> delegate.submit(service, payload));
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return async(begin(RequestKind.QUERY, service, query), () -> delegate.submitRead(service, query));
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        return async(beginRetry(), () -> delegate.retry(operation));
    }

    @Override
    public Optional<ByteString> renewReceipt(ByteString file) throws InterruptedException {
        return delegate.renewReceipt(file);
    }

    @Override
    public Client as(Identity user) {
        InterceptingClient portal = this;
        return new InterceptingClient(delegate.as(user)) {
            @Override
            protected @Nullable CallEnd begin(RequestKind kind, int service, ByteString payload) {
                return portal.begin(kind, service, payload);
            }

            @Override
            protected @Nullable CallEnd beginRetry() {
                return portal.beginRetry();
            }
        };
    }

    @Override
    public Relay relay() {
        return Relay.of(delegate);
    }
}
