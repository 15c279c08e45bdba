package org.kingcobra.bft.internal.node.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Limits;

/** Operations that wait to be gathered into an envelope. */
final class OperationQueue<C> {
    /**
     * An operation and the caller that waits for its reply.
     *
     * @param deadlineMicros when the caller stops waiting
     * @param wantsReceipt if so, it is sent alone, because a receipt shows the whole envelope
     * @param isAbandoned whether a caller has learned that its outcome is indeterminate. It then keeps its number for a retry
     */
    record Asked<C>(
            RequestedOperation operation, C caller, long deadlineMicros, boolean wantsReceipt, boolean isAbandoned) {
        Asked(RequestedOperation operation, C caller, long deadlineMicros) {
            this(operation, caller, deadlineMicros, false, false);
        }

        boolean isRetried() {
            return isAbandoned && deadlineMicros != ClientCore.NO_DEADLINE;
        }

        Asked<C> leftTo(C successor, long newDeadlineMicros) {
            return new Asked<>(
                    operation, successor, newDeadlineMicros, /* wantsReceipt= */ false, /* isAbandoned= */ true);
        }
    }

    /** How far queued operations go beyond the floor. The rest of the window is for recalls of lost answers. */
    static final int OPERATIONS_AHEAD_MAX = Limits.WINDOW_OPERATIONS - 256;

    private static final int LARGE_OPERATIONS = 128;
    private static final int LARGE_BYTES = 16 << 10;

    private final ClientCore.Settings settings;
    private final ArrayDeque<Asked<C>> waiting = new ArrayDeque<>();
    private long nextNumber;
    private long waitingBytes;

    /** No waiting operation has an earlier deadline. One that leaves does not raise it. */
    private long earliestMicros = Long.MAX_VALUE;

    OperationQueue(ClientCore.Settings settings, long firstNumber) {
        this.settings = settings;
        this.nextNumber = firstNumber;
    }

    void add(Asked<C> operation) {
        earliestMicros = Math.min(nextWakeMicros(), operation.deadlineMicros());
        waiting.add(operation);
        waitingBytes += bytes(operation);
    }

    /** Removes a caller's operation. Returns false if it has been sent already. */
    boolean remove(C caller) {
        Iterator<Asked<C>> operations = waiting.iterator();
        while (operations.hasNext()) {
            Asked<C> operation = operations.next();
            if (operation.caller().equals(caller)) {
                waitingBytes -= bytes(operation);
                operations.remove();
                return true;
            }
        }
        return false;
    }

    long nextWakeMicros() {
        return waiting.isEmpty() ? Long.MAX_VALUE : earliestMicros;
    }

    /** Removes the operations whose deadline has passed, and reports their callers. */
    void expire(long nowMicros, Consumer<C> expired) {
        if (nowMicros < nextWakeMicros()) {
            return;
        }
        earliestMicros = Long.MAX_VALUE;
        for (int left = waiting.size(); left > 0; left--) {
            Asked<C> operation = waiting.remove();
            waitingBytes -= bytes(operation);
            if (nowMicros < operation.deadlineMicros()) {
                add(operation);
            } else {
                expired.accept(operation.caller());
            }
        }
    }

    /** Removes the first operations while their deadline is no later than this time, and reports them. It does not search the queue. */
    void shed(long finishMicros, Consumer<Asked<C>> shed) {
        while (!waiting.isEmpty() && waiting.element().deadlineMicros() <= finishMicros) {
            shed.accept(takeFirst());
        }
    }

    /** Removes the oldest operation without giving it a number. The queue must not be empty. */
    Asked<C> takeFirst() {
        waitingBytes -= bytes(waiting.element());
        return waiting.remove();
    }

    /** The number of the next operation that is sent. */
    long nextNumber() {
        return nextNumber;
    }

    /** Raises the next number to at least the given one, and returns it. */
    long skipTo(long number) {
        nextNumber = Math.max(nextNumber, number);
        return nextNumber;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Whether waiting for more would only delay a full envelope. */
    boolean isFull() {
        return waiting.size() >= settings.envelopeOperations() || waitingBytes >= settings.envelopeBytes();
    }

    /** Whether more operations could join the next envelope, and would lower the cost of each. It must not be empty. */
    boolean isSmall() {
        return !isFull()
                && waiting.size() < LARGE_OPERATIONS
                && waitingBytes < LARGE_BYTES
                && !waiting.element().wantsReceipt();
    }

    /** The next envelope's operations, as many as its limits, the client's window and the room allow; may be none. */
    List<Asked<C>> take(long floor, int room) {
        List<Asked<C>> taken = new ArrayList<>();
        long bytes = 0;
        long most = Math.min(Math.min(room, settings.envelopeOperations()), floor + OPERATIONS_AHEAD_MAX - nextNumber);
        while (!waiting.isEmpty() && taken.size() < most) {
            bytes += bytes(waiting.element());
            if (!taken.isEmpty()
                    && (bytes > settings.envelopeBytes()
                            || waiting.element().wantsReceipt()
                            || taken.getFirst().wantsReceipt())) {
                break;
            }
            taken.add(takeFirst());
        }
        nextNumber += taken.size();
        return taken;
    }

    static int bytes(Asked<?> operation) {
        return operation.operation().payload().size() + Limits.OPERATION_OVERHEAD_BYTES;
    }

    List<C> takeAll() {
        List<C> all = waiting.stream().map(Asked::caller).toList();
        waiting.clear();
        waitingBytes = 0;
        nextNumber += all.size();
        return all;
    }
}
