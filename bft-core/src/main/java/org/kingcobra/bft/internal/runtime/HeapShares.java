package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.model.Limits;

/**
 * The shares of the heap that an embedded group may use for data other than replicated state. One JVM holds all
 * replicas, so a byte in flight has about thirty copies: each replica receives, pools, proposes and decides it.
 *
 * @param heapBytes the JVM's maximum heap
 */
public record HeapShares(long heapBytes, int replicas) {
    /** The memory of a group before its first operation, with headroom for the garbage collector. */
    private static final long BASE_BYTES = 48L << 20;

    private static final long PAYLOAD_BYTES_MIN = 64L << 10;

    /** The largest payload of one operation, and why no larger one is possible. */
    public record PayloadLimit(int bytes, String reason) {
        void check(ByteString payload) {
            checkArgument(
                    payload.size() <= bytes,
                    "expected a payload of at most %s bytes, got %s: %s",
                    bytes,
                    payload.size(),
                    reason);
        }
    }

    public static HeapShares ofThisMachine(int replicas) {
        return new HeapShares(Runtime.getRuntime().maxMemory(), replicas);
    }

    /** The largest payload of an envelope of this size. It is smaller if the heap cannot hold all copies. */
    PayloadLimit payload(int envelopeBytesMax) {
        int carried = envelopeBytesMax - Limits.ENVELOPE_OVERHEAD_BYTES;
        long affordable = Math.max(PAYLOAD_BYTES_MIN, (heapBytes - BASE_BYTES) / 12 / replicas);
        return carried <= affordable
                ? new PayloadLimit(carried, "that is this group's limit for an envelope, so send less in one request")
                : new PayloadLimit(
                        (int) affordable,
                        "a Java heap of " + (heapBytes >> 20) + " MB is too small for the copies that " + replicas
                                + " replicas make of a larger one; start Java with a larger -Xmx");
    }

    /** The most that {@code -Xmx} can have given one replica. Some collectors report up to a ninth less than that option. */
    long ownBytes() {
        return heapBytes / replicas / 7 * 8;
    }

    /** The highest storage limit for which the heap of one replica suffices. */
    public int storableMebibytes(boolean isOnDisk) {
        return Ints.saturatedCast(Math.max(1, ExecutionLimits.storedBytesFor(ownBytes(), isOnDisk) >> 20));
    }

    /** The bytes for the unanswered operations of all clients together. */
    public long operations() {
        return heapBytes / 32 / replicas;
    }

    /** The bytes for one replica's verified envelopes that are not ordered yet. */
    public long verified() {
        return heapBytes / 16 / replicas;
    }

    /** Unsent and partly received frames of one replica, or of all remote clients. A few of the largest always fit. */
    public long frames() {
        return Math.max(BASE_BYTES, heapBytes / 8);
    }

    /** The bytes for one client's answered and timed-out envelopes, given the number of clients. */
    public long past(int clients) {
        return heapBytes / 32 / Math.max(1, clients);
    }

    /**
     * A memory budget for the unanswered operations of a group's clients. While it is exhausted, callers wait in order
     * of arrival. An operation that exceeds the whole budget is admitted alone.
     */
    public static final class MemoryBudget {
        private final long capacity;
        private final ArrayDeque<Object> waiting = new ArrayDeque<>();
        private long taken;

        public MemoryBudget(long capacity) {
            this.capacity = capacity;
        }

        /** Takes the bytes for a new operation, or throws a {@link NotSentException}. A client that ends calls {@link #give}. */
        void takeInTime(long bytes, long timeoutNanos, BooleanSupplier hasEnded) {
            try {
                if (!take(bytes, timeoutNanos, hasEnded)) {
                    throw new NotSentException(
                            hasEnded.getAsBoolean()
                                    ? "the client has ended while the call waited for memory"
                                    : "unanswered operations have filled the clients' memory budget until"
                                            + " the timeout: reduce the load, or retry later");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new NotSentException("interrupted while waiting for the clients' memory budget");
            }
        }

        /** Takes the bytes as soon as they are free. Returns false on a timeout, or if the client has ended. */
        @SuppressWarnings("ReferenceEquality") // It asks whether this is the same object.
        synchronized boolean take(long bytes, long timeoutNanos, BooleanSupplier hasEnded) throws InterruptedException {
            if (tryTake(bytes)) {
                return true;
            }
            Object ticket = new Object();
            waiting.add(ticket);
            try {
                long deadline = System.nanoTime() + timeoutNanos;
                for (long left = timeoutNanos;
                        waiting.peek() != ticket || !fits(bytes);
                        left = deadline - System.nanoTime()) {
                    if (left <= 0 || hasEnded.getAsBoolean()) {
                        return false;
                    }
                    TimeUnit.NANOSECONDS.timedWait(this, left);
                }
                taken += bytes;
                return true;
            } finally {
                waiting.remove(ticket);
                notifyAll(); // The next caller may fit as well.
            }
        }

        /** Takes the bytes if that needs no wait. */
        synchronized boolean tryTake(long bytes) {
            boolean isFree = waiting.isEmpty() && fits(bytes);
            taken += isFree ? bytes : 0;
            return isFree;
        }

        private boolean fits(long bytes) {
            return taken <= 0 || taken + bytes <= capacity;
        }

        /** Charges bytes that are in memory already, even beyond the capacity. Other callers then wait longer. */
        synchronized void grow(long bytes) {
            taken += bytes;
        }

        synchronized void give(long bytes) {
            taken -= bytes;
            if (!waiting.isEmpty()) {
                notifyAll();
            }
        }
    }
}
