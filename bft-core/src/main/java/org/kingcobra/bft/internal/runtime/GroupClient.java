package org.kingcobra.bft.internal.runtime;

import com.google.common.collect.ImmutableList;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NoQuorumReplyException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.client.ClientCore;
import org.kingcobra.bft.internal.client.ClientEffect;
import org.kingcobra.bft.internal.execution.Envelope.RequestedOperation;
import org.kingcobra.bft.internal.execution.SignedReplies.Verified;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/**
 * The client of an embedded group: {@link ClientCore} with threads, a clock and futures. The core is guarded by {@code lock}, and its
 * effects are performed outside; replies are processed one at a time on a pool.
 */
final class GroupClient implements Client {
    private final GroupAccess group;
    private final ClientOptions options;
    private final Identity identity;
    private final Room room;
    private final Executor mailbox;
    private final Completions completions;
    private final Object lock = new Object();
    private final ClientCore<Awaited> core;
    private final FaultLog faults;
    private final List<TopicSubscription> subscriptions = new CopyOnWriteArrayList<>();
    private boolean lingering;
    /** Why it sends nothing any more. */
    private @Nullable Supplier<ClientException> end;

    private boolean closed;

    /**
     * @param room for operations that are not answered
     * @param firstNumber higher than any operation number that the identity has used in this group
     */
    GroupClient(GroupAccess group, ClientOptions options, Identity identity, Room room, long firstNumber) {
        this.group = group;
        this.options = options;
        this.identity = identity;
        this.room = room;
        this.mailbox = MoreExecutors.newSequentialExecutor(group.workers());
        this.completions = new Completions(group, room);
        this.faults = new FaultLog(identity.id(), group);
        this.core = new ClientCore<>(new Surroundings(), settings(), identity, firstNumber);
    }

    private ClientCore.Settings settings() {
        return new ClientCore.Settings(
                options.envelopesInFlight(),
                options.envelopeOperations(),
                Math.min(options.envelopeBytes(), group.payloadLimit().bytes()),
                TimeUnit.MILLISECONDS.toMicros(options.retryMillis()),
                TimeUnit.MILLISECONDS.toMicros(options.timeoutMillis()));
    }

    /** What the core asks for. */
    private final class Surroundings implements ClientCore.Surroundings<Awaited> {
        @Override
        public Genesis genesis() {
            return group.genesis();
        }

        @Override
        public long freshOperation() {
            return group.freshOperation();
        }

        @Override
        public Decoded<Verified> verify(SignedReply reply) {
            return faults.verify(reply);
        }

        @Override
        public long pastBytesMax() {
            return group.pastBytesMax();
        }

        @Override
        public Awaited successor(Awaited caller, boolean isOnItsWay) {
            return new Awaited(new CompletableFuture<>(), isOnItsWay ? caller.bytes() : 0, false);
        }
    }

    private static long nowMicros() {
        return TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
    }

    /** Lets the core do something, and does what it wants. */
    private void act(Consumer<ClientCore<Awaited>> step) {
        var unused = actAndGet(unlocked -> {
            step.accept(unlocked);
            return true;
        });
    }

    private <T> T actAndGet(Function<ClientCore<Awaited>, T> step) {
        T result;
        List<ClientEffect<Awaited>> effects;
        synchronized (lock) {
            result = step.apply(core);
            effects = core.takeEffects();
        }
        effects.forEach(
                effect -> Workers.guarded(() -> perform(effect))); // one that fails keeps no caller from its answer
        return result;
    }

    private void perform(ClientEffect<Awaited> effect) {
        if (effect instanceof ClientEffect.Send<Awaited> send) {
            group.submitToAll(send.envelope().bytes());
        } else if (effect instanceof ClientEffect.Answered<Awaited> answered) {
            for (int i = 0; i < answered.callers().size(); i++) {
                completions.answer(
                        answered.callers().get(i),
                        following(answered.first(), i),
                        answered.replies().get(i));
            }
        } else if (effect instanceof ClientEffect.Undecided<Awaited> undecided) {
            int n = group.genesis().size().n();
            completions.fail(undecided.callers(), new NoQuorumReplyException(undecided.first(), n));
        } else if (effect instanceof ClientEffect.Overdue<Awaited> overdue) {
            for (int i = 0; i < overdue.callers().size(); i++) {
                OperationId operation = following(overdue.first(), i);
                completions.fail(
                        overdue.callers().get(i),
                        IndeterminateOutcomeException.unanswered(operation, options.timeoutMillis()));
            }
        } else if (effect instanceof ClientEffect.Blame<Awaited> blame) {
            faults.add(blame.fault());
        } else if (effect instanceof ClientEffect.Unasked<Awaited> unasked) {
            faults.judge(unasked.replica(), unasked.reply());
        }
    }

    private static OperationId following(OperationId first, int index) {
        return new OperationId(first.client(), first.number() + index);
    }

    @Override
    public ClientId id() {
        return identity.id();
    }

    @Override
    public Digest groupId() {
        return group.genesis().groupId();
    }

    /** Higher than any operation number that was used. */
    long nextNumber() {
        synchronized (lock) {
            return core.nextNumber();
        }
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        return submit(service, payload, false).reply();
    }

    private Awaited submit(int service, ByteString payload, boolean blocking) {
        group.payloadLimit().check(payload);
        RequestedOperation operation = new RequestedOperation(service, payload);
        Awaited caller = Awaited.of(operation, blocking);
        room.takeInTime(caller.bytes(), options.timeoutMillis());
        act(open -> {
            if (end != null) {
                room.give(caller.bytes());
                throw end.get();
            }
            open.add(operation, caller);
            if (options.lingerMicros() > 0 && !open.isFull()) {
                linger();
            } else {
                open.flush(nowMicros());
            }
        });
        return caller;
    }

    private void checkOpen() {
        if (end != null) {
            throw end.get();
        }
    }

    private void linger() {
        if (!lingering) {
            lingering = true;
            group.later(this::endLinger, TimeUnit.MICROSECONDS.toNanos(options.lingerMicros()));
        }
    }

    private void endLinger() {
        act(open -> {
            lingering = false;
            open.flush(nowMicros());
        });
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        if (Thread.currentThread().isInterrupted()) {
            throw new NotSentException("the thread was interrupted before");
        }
        Awaited operation = submit(service, payload, true);
        try {
            return Awaited.await(operation.reply());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return abandon(operation);
        }
    }

    /** Nobody waits for the operation any more: says what may be concluded, unless it was answered at this moment. */
    private Reply abandon(Awaited caller) {
        Optional<OperationId> operation;
        synchronized (lock) {
            if (core.withdraw(caller)) {
                room.give(caller.bytes());
                throw new NotSentException("interrupted while earlier operations were awaited");
            }
            operation = core.abandon(caller);
        }
        if (operation.isPresent()) {
            throw IndeterminateOutcomeException.interrupted(operation.get());
        }
        return caller.reply().join(); // it is being completed
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        return actAndGet(open -> {
            Optional<Reply> late = open.lateReply(operation);
            if (late.isPresent()) {
                CompletableFuture<Reply> reply = new CompletableFuture<>();
                Completions.tell(reply, operation, late.get());
                return reply;
            }
            checkOpen();
            return open.retry(operation, nowMicros()).reply();
        });
    }

    /** Called on a replica's thread. */
    void receive(int replica, SignedReply reply) {
        mailbox.execute(() -> act(open -> open.receive(replica, reply, nowMicros())));
    }

    /** Sends again what is unanswered, and gives up on what waited too long. Called by the group's timer. */
    void onTimer(long nowNanos) {
        act(open -> open.tick(TimeUnit.NANOSECONDS.toMicros(nowNanos)));
    }

    @Override
    public Subscription subscribe(String topic, Consumer<TopicEvent> listener) {
        synchronized (lock) {
            checkOpen();
            TopicSubscription subscription = new TopicSubscription(topic, listener, group, faults);
            subscriptions.add(subscription);
            return () -> {
                subscription.close();
                subscriptions.remove(subscription);
            };
        }
    }

    @Override
    public List<ReplicaFault> faults() {
        return ImmutableList.<ReplicaFault>builder()
                .addAll(faults.list())
                .addAll(group.reported())
                .build();
    }

    @Override
    public void close() {
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
        }
        end(GroupClosedException::new);
        subscriptions.forEach(TopicSubscription::close);
        group.detach(this);
        faults.close();
    }

    /** As {@link #end}, after what replicas have said so far: some of it may be the last answers. */
    void endSoon(Supplier<ClientException> reason) {
        mailbox.execute(() -> end(reason));
    }

    /** Sends nothing any more, and tells everybody who waits why. */
    private void end(Supplier<ClientException> reason) {
        List<Awaited> unanswered;
        synchronized (lock) {
            end = reason;
            unanswered = core.takeCallers();
        }
        completions.fail(unanswered, reason.get());
    }
}
