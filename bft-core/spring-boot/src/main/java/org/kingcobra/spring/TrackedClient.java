package org.kingcobra.spring;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.NoReceiptException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.runtime.Relay;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The application's client. It reports each call for the meters, and lets the pending commands end before it closes. */
final class TrackedClient implements Client, Relay.Source {
    private static final Logger LOG = LoggerFactory.getLogger(TrackedClient.class);

    enum CallKind {
        COMMAND,
        QUERY
    }

    enum CallOutcome {
        DONE,
        /** The group answered, and the call had no effect. */
        REFUSED,
        /** The group has recorded an approval, and waits for more. */
        PENDING,
        /** The call ended with an error, and its changes stand. */
        FAILED,
        NOT_SENT,
        /** The call has no answer, and a command may have taken effect. */
        UNKNOWN
    }

    interface CallListener {
        void ended(CallKind kind, CallOutcome outcome, long nanos);
    }

    private final Client client;
    private final Duration timeout;
    private final List<CallListener> listeners = new CopyOnWriteArrayList<>();
    private final Set<PendingCall> pending = ConcurrentHashMap.newKeySet();

    TrackedClient(Client client, ClientOptions options) {
        this.client = client;
        this.timeout = Duration.ofMillis(options.timeoutMillis());
    }

    /** The same client, for calls that neither count nor delay the stop. */
    Client untracked() {
        return client;
    }

    @Override
    public Optional<ByteString> renewReceipt(ByteString file) throws InterruptedException {
        return client.renewReceipt(file);
    }

    @Override
    public Relay relay() {
        return Relay.of(client);
    }

    void listen(CallListener listener) {
        listeners.add(listener);
    }

    int pendingCalls() {
        return pending.size();
    }

    private final class PendingCall {
        private final CallKind kind;
        private final long startNanos = System.nanoTime();
        private final CountDownLatch ended = new CountDownLatch(1);

        PendingCall(CallKind kind) {
            this.kind = kind;
        }

        void end(CallOutcome outcome) {
            pending.remove(this);
            ended.countDown();
            long nanos = System.nanoTime() - startNanos;
            listeners.forEach(listener -> listener.ended(kind, outcome, nanos));
        }
    }

    private PendingCall begin(CallKind kind) {
        PendingCall call = new PendingCall(kind);
        pending.add(call);
        return call;
    }

    private static CallOutcome outcomeOf(Reply reply) {
        if (reply.isDone()) {
            return CallOutcome.DONE;
        } else if (reply.proposal().isPresent()) {
            return CallOutcome.PENDING;
        }
        return reply.effective() ? CallOutcome.FAILED : CallOutcome.REFUSED;
    }

    private static CallOutcome outcomeOf(Throwable failure) {
        if (failure instanceof NoReceiptException answered) {
            return outcomeOf(answered.reply());
        }
        return failure instanceof NotSentException
                        || (failure instanceof CancellationException && failure.getCause() instanceof NotSentException)
                        || failure instanceof ClientNotPermittedException
                        || failure instanceof IllegalArgumentException
                ? CallOutcome.NOT_SENT
                : CallOutcome.UNKNOWN;
    }

    @SuppressWarnings("IllegalCatch") // The exception is thrown again.
    private <T> T track(CallKind kind, Supplier<T> step, Function<T, Reply> reply) {
        PendingCall call = begin(kind);
        CallOutcome outcome = CallOutcome.UNKNOWN;
        try {
            T result = step.get();
            outcome = outcomeOf(reply.apply(result));
            return result;
        } catch (RuntimeException e) {
            outcome = outcomeOf(e);
            throw e;
        } finally {
            call.end(outcome);
        }
    }

    @SuppressWarnings("IllegalCatch") // The exception is thrown again.
    private CompletableFuture<Reply> trackFuture(CallKind kind, Supplier<CompletableFuture<Reply>> step) {
        PendingCall call = begin(kind);
        try {
            CompletableFuture<Reply> future = step.get();
            var unused = future.whenComplete(
                    (reply, failure) -> call.end(failure == null ? outcomeOf(reply) : outcomeOf(failure)));
            return future;
        } catch (RuntimeException e) {
            call.end(outcomeOf(e));
            throw e;
        }
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        return track(CallKind.COMMAND, () -> client.execute(service, payload), reply -> reply);
    }

    @Override
    public Reply read(int service, ByteString query) {
        return track(CallKind.QUERY, () -> client.read(service, query), reply -> reply);
    }

    @Override
    public Receipt<ByteString> receipt(int service, ByteString payload) {
        return track(CallKind.COMMAND, () -> client.receipt(service, payload), Receipt::reply);
    }

    @Override
    public Receipt<ByteString> readReceipt(int service, ByteString query) {
        return track(CallKind.QUERY, () -> client.readReceipt(service, query), Receipt::reply);
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        return trackFuture(CallKind.COMMAND, () -> client.submit(service, payload));
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return trackFuture(CallKind.QUERY, () -> client.submitRead(service, query));
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        return trackFuture(CallKind.COMMAND, () -> client.retry(operation));
    }

    @Override
    public ClientId id() {
        return client.id();
    }

    @Override
    public Digest groupId() {
        return client.groupId();
    }

    @Override
    public void awaitConnected() {
        client.awaitConnected();
    }

    @Override
    public boolean isGroupOverloaded() {
        return client.isGroupOverloaded();
    }

    @Override
    public Subscription subscribe(String topic, Consumer<TopicEvent> listener) {
        return client.subscribe(topic, listener);
    }

    @Override
    public List<ReplicaFault> faults() {
        return client.faults();
    }

    /** Waits for the commands that are pending now, at most for the client's timeout. */
    @Override
    public void close() {
        long deadline = System.nanoTime() + timeout.toNanos();
        int unanswered = 0;
        for (PendingCall call : List.copyOf(pending)) {
            if (call.kind == CallKind.COMMAND
                    && !Uninterruptibles.awaitUninterruptibly(
                            call.ended, Duration.ofNanos(deadline - System.nanoTime()))) {
                unanswered++;
            }
        }
        if (unanswered > 0) {
            LOG.warn(
                    "The client closes with {} unanswered commands. They may still take effect, so check them",
                    unanswered);
        }
        client.close();
    }
}
