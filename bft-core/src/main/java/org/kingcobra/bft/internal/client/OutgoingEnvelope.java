package org.kingcobra.bft.internal.client;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.internal.client.OperationQueue.Asked;

/** Operations on their way in one signed envelope, who waits for them, and what was answered so far. */
final class OutgoingEnvelope<C> {
    /** What an operation takes in memory beside its payload, rounded up. */
    private static final long OPERATION_OVERHEAD_BYTES = 256;

    private final ByteString bytes;
    private final long firstOperation;
    private final ReplyCollector collector;
    private final List<Asked<C>> operations;
    private long sentMicros;
    private long nextRetryMicros;
    private long retryMicros;
    private boolean overdue;
    private boolean abandoned;

    OutgoingEnvelope(ByteString bytes, long firstOperation, List<Asked<C>> operations, ReplyCollector collector) {
        this.bytes = bytes;
        this.firstOperation = firstOperation;
        this.operations = new ArrayList<>(operations);
        this.collector = collector;
    }

    ByteString bytes() {
        return bytes;
    }

    long firstOperation() {
        return firstOperation;
    }

    ReplyCollector collector() {
        return collector;
    }

    /** Starts to wait for its answer, for the first time or again. */
    void sendingAt(long nowMicros, long firstRetryMicros) {
        sentMicros = nowMicros;
        retryMicros = firstRetryMicros;
        nextRetryMicros = nowMicros + firstRetryMicros;
        overdue = false;
    }

    long sentMicros() {
        return sentMicros;
    }

    long nextRetryMicros() {
        return nextRetryMicros;
    }

    /** Whether its outcome was given up as open. */
    boolean isOverdue() {
        return overdue;
    }

    /** Whether somebody was told that an outcome is open, and may ask again. */
    boolean isAbandoned() {
        return abandoned;
    }

    /** What it takes in memory: the operations, and once more as they are signed. */
    long memoryBytes() {
        return 2L * bytes.size() + OPERATION_OVERHEAD_BYTES * operations.size();
    }

    /** Gives it up if it has waited so long. */
    boolean takeTimeout(long nowMicros, long timeoutMicros) {
        overdue |= nowMicros - sentMicros >= timeoutMicros;
        return overdue;
    }

    /** Whether it is to be sent again now; each time, the next one is twice as far away, up to a limit. */
    boolean takeRetry(long nowMicros, long retryMaxMicros) {
        if (nowMicros < nextRetryMicros) {
            return false;
        }
        retryMicros = Math.min(2 * retryMicros, retryMaxMicros);
        nextRetryMicros = nowMicros + retryMicros;
        return true;
    }

    List<Asked<C>> operations() {
        return Collections.unmodifiableList(operations);
    }

    /** Whether the answer speaks of as many operations. */
    boolean isAnsweredBy(EnvelopeAnswer answer) {
        return answer.told() == operations.size();
    }

    boolean contains(long operation) {
        return operation >= firstOperation() && operation < firstOperation + operations.size();
    }

    /** Who has waited so far; who asks again from now on waits for something new. */
    List<C> giveUp(UnaryOperator<C> successor) {
        List<C> waited = operations.stream().map(Asked::caller).toList();
        abandoned = true;
        operations.replaceAll(asked -> new Asked<>(asked.operation(), successor.apply(asked.caller())));
        return waited;
    }

    /** A caller waits no longer; the number of its operation, if that is here. */
    OptionalLong abandon(C caller, UnaryOperator<C> successor) {
        for (int i = 0; i < operations.size(); i++) {
            if (operations.get(i).caller().equals(caller)) {
                abandoned = true;
                operations.set(i, new Asked<>(operations.get(i).operation(), successor.apply(caller)));
                return OptionalLong.of(firstOperation() + i);
            }
        }
        return OptionalLong.empty();
    }

    /** Who waits for the operation. */
    C caller(long operation) {
        return operations.get((int) (operation - firstOperation())).caller();
    }
}
