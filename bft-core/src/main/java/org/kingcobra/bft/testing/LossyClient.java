package org.kingcobra.bft.testing;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.events.EventFeed;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.internal.runtime.UserClient;
import org.kingcobra.bft.internal.util.CallFuture;
import org.kingcobra.bft.internal.util.VirtualTime;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;

/**
 * One client instance of an {@link UnreliableNetwork}.
 *
 * <p>A real client resends until its timeout, so a caller never notices a single lost message. This class therefore models a call or
 * a retry as one trip. The first trip that arrives executes the operation, and every later one gets the same reply.
 */
final class LossyClient implements UntypedClient, VirtualTime {
    /** It ends an endless loop. It is below {@link Limits#WINDOW_OPERATIONS}, so every operation stays open for a retry. */
    private static final int REQUESTS_MAX = 10_000;

    private static final int PAYLOAD_BYTES_MAX = Limits.ENVELOPE_BYTES_MAX - Limits.ENVELOPE_OVERHEAD_BYTES;
    private static final long RESEND_MICROS = 1_000_000;
    private static final long FEED_PAUSE_MICROS = TimeUnit.MICROSECONDS.convert(EventFeed.PAUSE);

    private enum Mode {
        COMMAND,
        READ,
        RECEIPT,
        READ_RECEIPT
    }

    private final ServiceHarness harness;
    private final HarnessScheduler scheduler;
    private final NetworkFaults faults;
    private final String name;
    private final Client direct;
    private final ClientInstance self;
    private final EnvelopeSigner signer;
    private final UserClient.Portal portal;
    private final long timeoutMicros;

    /** By number: the operations that are in flight, or have timed out. */
    private final TreeMap<Long, Call> calls = new TreeMap<>();

    private final List<EventFeed<?>> feeds = new ArrayList<>();
    private long nextNumber;
    private boolean isConnected;
    private boolean isClosed;

    LossyClient(
            ServiceHarness harness, HarnessScheduler scheduler, NetworkFaults faults, String name, Identity identity) {
        this.harness = harness;
        this.scheduler = scheduler;
        this.faults = faults;
        this.name = name;
        this.direct = harness.client(identity);
        this.self = new ClientInstance(identity.id(), harness.newInstance());
        this.signer = new EnvelopeSigner(direct.groupId(), identity, self.id());
        this.portal = harness.portal(this);
        this.timeoutMicros = faults.settings().timeoutMicros();
        this.nextNumber = Limits.freshOperation(harness.sequence());
    }

    @Override
    public ClientId id() {
        return direct.id();
    }

    @Override
    public ClientId key() {
        return direct.key();
    }

    @Override
    public Client as(Identity user) {
        return new LossyUser(user);
    }

    private final class LossyUser extends UserClient implements VirtualTime {
        LossyUser(Identity user) {
            super(LossyClient.this.portal, user);
        }

        @Override
        public long nanoTime() {
            return LossyClient.this.nanoTime();
        }

        @Override
        public void await(BooleanSupplier condition, long timeoutNanos) {
            LossyClient.this.await(condition, timeoutNanos);
        }
    }

    @Override
    public Digest groupId() {
        return direct.groupId();
    }

    @Override
    public void awaitConnected() {
        synchronized (scheduler) {
            checkOpen();
            if (!connects()) {
                throw notConnected();
            }
        }
    }

    /** Only the first connection can fail. Afterwards a real client reports an outage as timeouts. */
    private boolean connects() {
        if (!isConnected && faults.failsToConnect(name)) {
            scheduler.advance(timeoutMicros);
            return false;
        }
        isConnected = true;
        return true;
    }

    private NotSentException notConnected() {
        return new NotSentException(
                "no quorum answered within " + TimeUnit.MICROSECONDS.toMillis(timeoutMicros) + " ms");
    }

    private void checkOpen() {
        if (isClosed) {
            throw new GroupClosedException();
        }
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        return handOut(start(service, payload, Mode.COMMAND).future);
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return handOut(start(service, query, Mode.READ).future);
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        return requireNonNull(finish(service, payload, Mode.COMMAND).reply);
    }

    @Override
    public Reply read(int service, ByteString query) {
        return requireNonNull(finish(service, query, Mode.READ).reply);
    }

    @Override
    public Receipt<ByteString> receipt(int service, ByteString payload) {
        return requireNonNull(finish(service, payload, Mode.RECEIPT).receipt);
    }

    @Override
    public Receipt<ByteString> readReceipt(int service, ByteString query) {
        RequestedOperation ordered = UserRequest.ordered(service, query);
        return requireNonNull(finish(ordered.service(), ordered.payload(), Mode.READ_RECEIPT).receipt);
    }

    private CompletableFuture<Reply> handOut(CompletableFuture<Reply> future) {
        if (!faults.settings().hasPendingFutures()) {
            scheduler.await(future);
        }
        return future;
    }

    private CompletableFuture<Reply> newFuture(CallFuture.Cancellable call) {
        return faults.settings().hasPendingFutures() ? scheduler.newFuture(call) : new CompletableFuture<>();
    }

    private Call finish(int service, ByteString payload, Mode mode) {
        if (Thread.currentThread().isInterrupted()) {
            throw new NotSentException("the thread was interrupted before the operation was sent");
        }
        Call call = start(service, payload, mode);
        scheduler.await(call.future);
        try {
            call.future.join();
            return call;
        } catch (CompletionException e) {
            Throwables.throwIfUnchecked(requireNonNull(e.getCause()));
            throw e;
        }
    }

    private Call start(int service, ByteString payload, Mode mode) {
        checkArgument(
                payload.size() <= PAYLOAD_BYTES_MAX,
                "expected a payload of at most %s bytes, got %s",
                PAYLOAD_BYTES_MAX,
                payload.size());
        synchronized (scheduler) {
            checkOpen();
            boolean isSent = connects();
            Call call = new Call(new OperationId(self, nextNumber++), new RequestedOperation(service, payload), mode);
            if (isSent) {
                calls.put(call.id.number(), call);
                call.send();
            } else {
                call.future.completeExceptionally(notConnected());
            }
            return call;
        }
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        checkArgument(
                operation.sender().equals(self),
                "expected an operation of %s, got one of %s: only a request id can be retried by another instance",
                self,
                operation.sender());
        synchronized (scheduler) {
            Call call = calls.get(operation.number());
            if (call == null || !call.isAnswered) {
                checkOpen();
            }
            if (call == null) {
                throw new IllegalArgumentException(
                        "expected one of the last operations whose outcome is indeterminate");
            }
            return handOut(call.retry());
        }
    }

    @Override
    public <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener) {
        synchronized (scheduler) {
            EventFeed.Io io = new EventFeed.Io(this::readEvents, task -> scheduler.schedule(0, () -> hear(task)));
            EventFeed<E> feed = new EventFeed<>(this, type, subject, listener, io);
            feeds.add(feed.start(scheduler::await));
            return feed;
        }
    }

    /** A real client wakes its feeds after each pause. Here only a loss starts a pause, so that the network can settle. */
    private CompletableFuture<Reply> readEvents(ByteString query) {
        return start(NamedRequest.TAG, query, Mode.READ).future.whenComplete((reply, failure) -> {
            if (failure != null) {
                scheduler.schedule(FEED_PAUSE_MICROS, () -> feeds.forEach(EventFeed::wake));
            }
        });
    }

    private void hear(Runnable feed) {
        try {
            feed.run();
        } catch (ClientException | CompletionException e) {
            if (!(Throwables.getRootCause(e) instanceof ClientException)) {
                throw e;
            }
            // A real client only logs this. The feed has ended, or told its callback.
            faults.record(name + ": a call of a listener failed, event", NetworkFaults.NEVER);
        }
    }

    @Override
    public Subscription onHint(String topic, Runnable task) {
        synchronized (scheduler) {
            checkOpen();
            Subscription source = direct.onHint(
                    topic, () -> travel(Math.min(faults.nextHintMicros(name + " " + topic), FEED_PAUSE_MICROS), task));
            return () -> {
                synchronized (scheduler) {
                    source.close();
                }
            };
        }
    }

    @Override
    public List<ReplicaFault> faults() {
        return List.of();
    }

    /** The requests that are under way still execute. */
    @Override
    public void close() {
        synchronized (scheduler) {
            isClosed = true;
            direct.close();
            List.copyOf(feeds).forEach(feed -> feed.fail(new GroupClosedException()));
            for (Call call : new ArrayList<>(calls.values())) {
                call.endWait()
                        .completeExceptionally(
                                call.isQuery()
                                        ? new GroupClosedException()
                                        : IndeterminateOutcomeException.closed(call.id));
            }
        }
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MICROSECONDS.toNanos(scheduler.elapsedMicros());
    }

    @Override
    public void await(BooleanSupplier condition, long timeoutNanos) {
        scheduler.runUntil(condition, TimeUnit.NANOSECONDS.toMicros(timeoutNanos));
    }

    private void travel(long micros, Runnable arrival) {
        if (micros != NetworkFaults.NEVER) {
            scheduler.schedule(micros, arrival);
        }
    }

    private static String describe(int service, ByteString payload) {
        Optional<NamedRequest> named = service == NamedRequest.TAG ? NamedRequest.decode(payload) : Optional.empty();
        return named.flatMap(_ -> NamedRequest.decode(payload, ExecuteOnce.class))
                .map(once -> describe(once.service(), once.payload()) + " (id " + once.id() + ")")
                .or(() -> named.map(NamedRequest::name))
                .orElse("call of service " + service);
    }

    /** One operation, with all its retries. */
    private final class Call {
        private final OperationId id;
        private final RequestedOperation operation;
        private final Mode mode;
        private final long sentAtMicros = harness.agreedTimeMicros();
        private CompletableFuture<Reply> future = newFuture(outcome -> cancel(0, outcome));
        private int retries;

        /** Null unless a caller waits. */
        private HarnessScheduler.@Nullable Task timeout;

        /** Null until the group has executed the operation. */
        private @Nullable Reply reply;

        private @Nullable Receipt<ByteString> receipt;
        private boolean hasTimedOut;
        private boolean isAnswered;

        Call(OperationId id, RequestedOperation operation, Mode mode) {
            this.id = id;
            this.operation = operation;
            this.mode = mode;
        }

        void send() {
            if (faults.requests() >= REQUESTS_MAX) {
                throw scheduler.fail(new AssertionError("the clients have sent " + REQUESTS_MAX
                        + " requests: look for an endless loop, or split the test"));
            }
            RequestedOperation request = UserRequest.unwrap(operation);
            NetworkFaults.Trip trip = faults.nextTrip(
                    () -> name + (hasTimedOut ? " retry of " : " ") + describe(request.service(), request.payload()));
            timeout = scheduler.schedule(timeoutMicros, this::timeOut);
            travel(trip.requestMicros(), () -> arrive(trip));
        }

        CompletableFuture<Reply> retry() {
            if (timeout == null) {
                int wait = ++retries;
                future = newFuture(outcome -> cancel(wait, outcome));
                if (isAnswered) {
                    complete();
                } else {
                    send();
                }
            }
            return future;
        }

        boolean isQuery() {
            return mode == Mode.READ || mode == Mode.READ_RECEIPT;
        }

        private void timeOut() {
            long millis = TimeUnit.MICROSECONDS.toMillis(timeoutMicros);
            hasTimedOut = true;
            endWait()
                    .completeExceptionally(
                            isQuery()
                                    ? NotSentException.ofQuery(
                                            "too few replicas have answered within " + millis + " ms")
                                    : IndeterminateOutcomeException.unanswered(id, millis));
        }

        /** This client has no queue, so a pending command has been sent. */
        private void cancel(int wait, Consumer<Throwable> outcome) {
            synchronized (scheduler) {
                if (timeout != null && wait == retries) {
                    hasTimedOut = true;
                    ClientException failure = isQuery()
                            ? NotSentException.ofQuery("the call was cancelled")
                            : IndeterminateOutcomeException.cancelled(id);
                    CompletableFuture<Reply> waiting = endWait();
                    outcome.accept(failure);
                    CallFuture.cancelWith(waiting, failure);
                }
            }
        }

        CompletableFuture<Reply> endWait() {
            if (timeout != null) {
                scheduler.cancel(timeout);
                timeout = null;
            }
            return future;
        }

        private void arrive(NetworkFaults.Trip trip) {
            Reply result = reply == null ? run() : reply;
            if (!result.is(CoreStatus.AHEAD)) {
                reply = result;
                travel(trip.answerMicros(), this::receive);
            } else if (timeout != null) { // The executor has deferred it to a later batch.
                travel(RESEND_MICROS, () -> arrive(trip));
            }
        }

        private Reply run() {
            if (mode == Mode.READ) {
                return untyped(direct).read(operation.service(), operation.payload());
            }
            // While the first caller waits, a real client signs again if its envelope has missed the deadline.
            ByteString envelope = signer.at(hasTimedOut || isClosed ? sentAtMicros : harness.agreedTimeMicros())
                    .sign(id.number(), calls.firstKey(), List.of(operation));
            if (mode != Mode.COMMAND) {
                receipt = harness.receipt(envelope);
                return receipt.reply();
            }
            Reply result = harness.order(envelope).getFirst();
            harness.endorse();
            return result;
        }

        private void receive() {
            if (!isClosed) {
                isAnswered = true;
                if (!hasTimedOut && !requireNonNull(reply).is(CoreStatus.EXPIRED)) {
                    calls.remove(id.number());
                }
                complete();
            }
        }

        private void complete() {
            Reply result = requireNonNull(reply);
            if (result.is(CoreStatus.EXPIRED)) {
                endWait().completeExceptionally(IndeterminateOutcomeException.forgotten(id));
            } else {
                endWait().complete(result);
            }
        }
    }
}
