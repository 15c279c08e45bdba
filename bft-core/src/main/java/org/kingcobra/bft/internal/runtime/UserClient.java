package org.kingcobra.bft.internal.runtime;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.internal.node.client.ClientCore;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.internal.util.CallScope;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Identity;

/**
 * The result of {@link Client#as}: it wraps each call in a {@link UserRequest}, and hands that to the portal's client.
 *
 * <p>The user signs on the caller's thread and under no lock, so a slow signer delays no other user. If the group finds a request
 * expired, that request has not run, and the user signs it again.
 */
public class UserClient extends ForwardingClient implements Relay.Source {
    private static final int SIGNATURES_PER_CALL_MAX = 4;

    /**
     * The part that all users of one client share.
     *
     * @param commandIds gives positive, ascending ids that no other portal of a user gives. It is thread-safe
     */
    public record Portal(Client client, LongSupplier commandIds, LongSupplier agreedMicros) {}

    private final Portal portal;
    private final Identity user;

    public UserClient(Portal portal, Identity user) {
        super(portal.client());
        this.portal = portal;
        this.user = requireNonNull(user);
    }

    /** It asks each time, because an unused key can still become the key of another client. */
    @Override
    public ClientId id() {
        return delegate.call(new ClientRequests.ClientOf(ClientKey.of(key())));
    }

    @Override
    public ClientId key() {
        return user.id();
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        return new Call(service, payload, /* isQuery= */ false).await(delegate::execute, reply -> reply);
    }

    @Override
    public Reply read(int service, ByteString query) {
        return new Call(service, query, /* isQuery= */ true).await(delegate::read, reply -> reply);
    }

    @Override
    public Receipt<ByteString> receipt(int service, ByteString payload) {
        return new Call(service, payload, /* isQuery= */ false).await(delegate::receipt, Receipt::reply);
    }

    @Override
    public Receipt<ByteString> readReceipt(int service, ByteString query) {
        return new Call(service, query, /* isQuery= */ true).await(delegate::readReceipt, Receipt::reply);
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        return new Call(service, payload, /* isQuery= */ false).submit(delegate::submit);
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return new Call(service, query, /* isQuery= */ true).submit(delegate::submitRead);
    }

    @Override
    public Optional<ByteString> renewReceipt(ByteString file) throws InterruptedException {
        return delegate.renewReceipt(file);
    }

    @Override
    public <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener) {
        throw new UnsupportedOperationException(
                "replicas send hints only to the key of a connection: read this user's events with an EventFollower");
    }

    /** Replicas send hints only to the key of a connection. */
    @Override
    public Subscription onHint(String topic, Runnable task) {
        return () -> {};
    }

    @Override
    public Client as(Identity other) {
        return delegate.as(other);
    }

    @Override
    public Relay relay() {
        return Relay.of(delegate);
    }

    /** The connections belong to the portal. */
    @Override
    public void close() {}

    /** One call, with its attempts one after another. */
    private final class Call {
        private final CallScope scope = CallScope.current();
        private final RequestedOperation request;
        private final boolean isQuery;
        private long refusedAtMicros;
        private int signatures;

        Call(int service, ByteString payload, boolean isQuery) {
            if (service == CoreRequests.TAG) {
                throw new UnsupportedOperationException(
                        "a portal carries only requests to services: connect with this key to administer the group");
            }
            this.request = new RequestedOperation(service, payload);
            this.isQuery = isQuery;
            delegate.awaitConnected(); // A signature needs the agreed time.
        }

        <T> T await(BiFunction<Integer, ByteString, T> method, Function<T, Reply> replyOf) {
            T result = scope.run(() -> method.apply(UserRequest.TAG, sign()));
            return hasExpired(replyOf.apply(result)) ? await(method, replyOf) : result;
        }

        CompletableFuture<Reply> submit(BiFunction<Integer, ByteString, CompletableFuture<Reply>> method) {
            return scope.run(() -> method.apply(UserRequest.TAG, sign()))
                    .thenCompose(reply -> hasExpired(reply) ? submit(method) : completedFuture(reply));
        }

        @SuppressWarnings("IllegalCatch") // An outside signer may throw anything.
        private ByteString sign() {
            if (++signatures > SIGNATURES_PER_CALL_MAX) {
                throw new NotSentException("the user's signature has expired " + SIGNATURES_PER_CALL_MAX
                        + " times, because the signer or the group is too slow");
            }
            long nowMicros = Math.max(refusedAtMicros, portal.agreedMicros().getAsLong());
            UserRequest.Signer signer = new UserRequest.Signer(groupId(), delegate.key(), user, nowMicros);
            try {
                return isQuery
                        ? signer.query(request)
                        : signer.command(portal.commandIds().getAsLong(), request);
            } catch (Throwable e) {
                NotSentException failure = new NotSentException("the signer has failed: " + e.getMessage());
                failure.addSuppressed(e);
                throw failure;
            }
        }

        private boolean hasExpired(Reply reply) {
            refusedAtMicros = ClientCore.refusalTimeMicros(reply);
            return refusedAtMicros >= 0;
        }
    }
}
