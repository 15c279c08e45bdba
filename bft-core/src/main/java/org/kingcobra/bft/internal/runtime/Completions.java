package org.kingcobra.bft.internal.runtime;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.ResultForgottenException;

/**
 * Tells the callers of one client what became of their operations: in order, on a thread on which callbacks may block. Where one does,
 * another thread goes on with the rest after a moment.
 */
final class Completions {
    /** How long a callback may block before another thread goes on. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final GroupAccess group;
    private final Room room;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private boolean running;
    private boolean moved;
    private boolean watched;

    /** Whose turn it is: a thread that was relieved takes no further one. */
    private long turn;

    /** @param room that operations have taken */
    Completions(GroupAccess group, Room room) {
        this.group = group;
        this.room = room;
    }

    void answer(Awaited caller, OperationId operation, Reply reply) {
        complete(caller, reply.result().size(), future -> tell(future, operation, reply));
    }

    void fail(List<Awaited> callers, ClientException reason) {
        callers.forEach(caller -> fail(caller, reason));
    }

    void fail(Awaited caller, ClientException reason) {
        complete(caller, 0, future -> future.completeExceptionally(reason));
    }

    /** What an operation came to, or that nobody knows any more. */
    static void tell(CompletableFuture<Reply> waiting, OperationId operation, Reply reply) {
        if (reply.is(HostStatus.EXPIRED)) {
            waiting.completeExceptionally(IndeterminateOutcomeException.forgotten(operation));
        } else if (reply.is(HostStatus.RESULT_FORGOTTEN)) {
            waiting.completeExceptionally(new ResultForgottenException(operation, reply.effective()));
        } else {
            waiting.complete(reply);
        }
    }

    /** Operation and result take room until its callbacks begin to run: a program with slow callbacks has to wait. */
    private void complete(Awaited caller, long resultBytes, Consumer<CompletableFuture<Reply>> outcome) {
        if (caller.blocking()) {
            room.give(caller.bytes());
            outcome.accept(caller.reply());
            return;
        }
        room.grow(resultBytes);
        add(() -> {
            room.give(caller.bytes() + resultBytes);
            outcome.accept(caller.reply());
        });
    }

    private void add(Runnable completion) {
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
        group.later(this::look, LOOK_NANOS);
    }

    /** Relieves a thread that has not moved since the last look. */
    private void look() {
        boolean isStuck;
        synchronized (this) {
            isStuck = running && !moved && !waiting.isEmpty();
            moved = false;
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
        for (Runnable next = take(mine); next != null; next = take(mine)) {
            next.run();
        }
    }

    private synchronized @Nullable Runnable take(long mine) {
        if (mine != turn) {
            return null;
        }
        moved = true;
        Runnable next = waiting.poll();
        running = next != null;
        return next;
    }
}
