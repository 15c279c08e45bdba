package org.kingcobra.bft.internal.runtime;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NoQuorumReplyException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.internal.node.client.ClientEffect;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.internal.util.CallFuture;
import org.kingcobra.bft.model.OperationId;

/**
 * Completes the futures of one client's operations in order, on a thread where callbacks may block. If a callback
 * blocks, another thread soon takes over the rest.
 */
final class FutureCompleter {
    /** The time that a callback may block before another thread takes over. */
    private static final long BLOCKED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private final GroupAccess group;
    private final MemoryBudget budget;
    private final ArrayDeque<Outcomes> waiting = new ArrayDeque<>();
    private boolean running;
    private @Nullable AtomicInteger seen;
    private int seenNext;
    private boolean watched;

    /** The number of the thread that may complete futures. A thread that was relieved completes no more. */
    private volatile long turn;

    /**
     * @param budget the memory budget that the operations were charged to
     */
    FutureCompleter(GroupAccess group, MemoryBudget budget) {
        this.group = group;
        this.budget = budget;
    }

    /** The outcomes of one envelope. A thread that relieves another one continues at {@code next}. */
    private record Outcomes(
            List<Awaited> callers, long bytes, ObjIntConsumer<CompletableFuture<Reply>> outcome, AtomicInteger next) {}

    void answer(ClientEffect.Answered<Awaited> answered) {
        long resultBytes = 0;
        for (Reply reply : answered.replies()) {
            resultBytes += reply.result().size();
        }
        complete(
                answered.callers(),
                resultBytes,
                (future, i) -> settle(
                        future,
                        following(answered.first(), i),
                        answered.replies().get(i)));
    }

    void answer(Awaited caller, Reply reply) {
        complete(List.of(caller), reply.result().size(), (future, i) -> future.complete(reply));
    }

    void fail(List<Awaited> callers, ClientException reason) {
        complete(callers, 0, (future, i) -> future.completeExceptionally(reason));
    }

    /** The completing thread creates the exception, so a long queue that expires does not delay the timer. */
    void fail(Awaited caller, Supplier<ClientException> reason) {
        complete(List.of(caller), 0, (future, i) -> future.completeExceptionally(reason.get()));
    }

    void fail(ClientEffect.Undecided<Awaited> undecided) {
        int n = group.genesis().size().n();
        fail(undecided.callers(), new NoQuorumReplyException(undecided.first(), n));
    }

    void fail(ClientEffect.Unsigned<Awaited> unsigned) {
        complete(unsigned.callers(), 0, (future, i) -> {
            ClientException failure = unsigned.wereSent()
                    ? IndeterminateOutcomeException.forgotten(following(unsigned.first(), i))
                    : new NotSentException(
                            "the signer has failed: " + unsigned.cause().getMessage());
            failure.addSuppressed(unsigned.cause());
            future.completeExceptionally(failure);
        });
    }

    static CompletableFuture<Reply> completed(OperationId operation, Reply reply) {
        CompletableFuture<Reply> future = new CompletableFuture<>();
        settle(future, operation, reply);
        return future;
    }

    private static OperationId following(OperationId first, int index) {
        return new OperationId(first.client(), first.instance(), first.number() + index);
    }

    /** Completes the future with the reply, or fails it if the group has forgotten the result. */
    private static void settle(CompletableFuture<Reply> waiting, OperationId operation, Reply reply) {
        if (reply.is(CoreStatus.EXPIRED)) {
            waiting.completeExceptionally(IndeterminateOutcomeException.forgotten(operation));
        } else if (reply.is(CoreStatus.RESULT_FORGOTTEN)) {
            waiting.completeExceptionally(new ResultForgottenException(operation, reply.effective()));
        } else {
            waiting.complete(reply);
        }
    }

    /**
     * An envelope's operations and results stay charged to the budget until its callbacks begin, so slow callbacks slow
     * the program.
     */
    private void complete(List<Awaited> callers, long resultBytes, ObjIntConsumer<CompletableFuture<Reply>> outcome) {
        long bytes = resultBytes;
        boolean hasCallbacks = false;
        for (int i = 0; i < callers.size(); i++) {
            Awaited caller = callers.get(i);
            caller.hasEnded = true;
            if (caller.blocking()) {
                budget.give(caller.bytes());
                outcome.accept(caller.reply(), i);
            } else {
                bytes += caller.bytes();
                hasCallbacks = true;
            }
        }
        if (hasCallbacks) {
            budget.grow(resultBytes);
            add(new Outcomes(callers, bytes, outcome, new AtomicInteger()));
        }
    }

    private void add(Outcomes completion) {
        synchronized (this) {
            waiting.add(completion);
            if (running) {
                return;
            }
            running = true;
        }
        runOnAnotherThread();
    }

    private void runOnAnotherThread() {
        long next;
        synchronized (this) {
            next = ++turn;
            if (!watched) {
                watch();
            }
        }
        group.callbacks().execute(() -> run(next));
    }

    private void watch() {
        watched = true;
        group.later(this::checkProgress, BLOCKED_NANOS_MAX);
    }

    /** Relieves a thread that has made no progress since the last check. */
    @SuppressWarnings("ReferenceEquality") // It asks whether this is the same object.
    private void checkProgress() {
        boolean isStuck;
        synchronized (this) {
            AtomicInteger first = waiting.isEmpty() ? null : waiting.element().next();
            int next = first == null ? 0 : first.get();
            isStuck = first != null && first == seen && next == seenNext;
            seen = first;
            seenNext = next;
            watched = false;
            if (running) {
                watch();
            }
        }
        if (isStuck) {
            runOnAnotherThread();
        }
    }

    private void run(long mine) {
        for (Outcomes envelope = take(mine); envelope != null; envelope = take(mine)) {
            while (mine == turn) {
                int i = envelope.next().getAndIncrement();
                if (i >= envelope.callers().size()) {
                    break;
                }
                if (i == 0) {
                    budget.give(envelope.bytes());
                }
                envelope.outcome().accept(envelope.callers().get(i).reply(), i);
            }
        }
    }

    private synchronized @Nullable Outcomes take(long mine) {
        if (mine != turn) {
            return null;
        }
        Outcomes next = waiting.peek();
        if (next != null && next.next().get() >= next.callers().size()) {
            waiting.remove();
            next = waiting.peek();
        }
        running = next != null;
        return next;
    }

    /** The caller of an operation. */
    static final class Awaited implements CallFuture.Cancellable {
        /** The memory of an operation beside its payload, rounded up. It includes the future and a few callbacks. */
        static final long OVERHEAD_BYTES = 256;

        private final CompletableFuture<Reply> reply = new CallFuture<>(this);
        private final GroupClient client;
        private final long bytes;
        private final boolean blocking;
        private final boolean isQuery;

        /** Whether the client has let go of it. It only saves a search, so another thread may see it late. */
        private boolean hasEnded;

        Awaited(GroupClient client, long bytes, boolean blocking, boolean isQuery) {
            this.client = client;
            this.bytes = bytes;
            this.blocking = blocking;
            this.isQuery = isQuery;
        }

        CompletableFuture<Reply> reply() {
            return reply;
        }

        /** The operation's charge to its group's {@link MemoryBudget}. */
        long bytes() {
            return bytes;
        }

        /** Whether a thread waits. The future then has no callbacks, so any thread may complete it. */
        boolean blocking() {
            return blocking;
        }

        boolean isQuery() {
            return isQuery;
        }

        @Override
        public void cancel(Consumer<Throwable> outcome) {
            if (!hasEnded) {
                client.withdraw(this, "the call was cancelled", IndeterminateOutcomeException::cancelled)
                        .ifPresent(failure -> {
                            outcome.accept(failure);
                            CallFuture.cancelWith(reply, failure);
                        });
            }
        }
    }
}
