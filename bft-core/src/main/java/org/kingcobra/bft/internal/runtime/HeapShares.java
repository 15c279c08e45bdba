package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.model.Limits;

/**
 * What an embedded group may take of the heap for things that are not replicated state. One Java machine holds all replicas, and a byte
 * on its way is in memory some thirty times: signed, sent, pooled, proposed and decided at each of them.
 *
 * @param heapBytes the most that the Java machine will use
 */
public record HeapShares(long heapBytes, int replicas) {
    /** What a group takes before its first operation, and some room for the collector. */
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

    /** What an envelope of this size can carry; less where the heap cannot hold all copies of it. */
    PayloadLimit payload(int envelopeBytesMax) {
        int carried = envelopeBytesMax - Limits.ENVELOPE_OVERHEAD_BYTES;
        long affordable = Math.max(PAYLOAD_BYTES_MIN, (heapBytes - BASE_BYTES) / 12 / replicas);
        return carried <= affordable
                ? new PayloadLimit(carried, "an envelope of this group carries no more")
                : new PayloadLimit(
                        (int) affordable,
                        "a Java heap of " + (heapBytes >> 20) + " MB is too small for the copies that " + replicas
                                + " replicas make of more; start Java with a larger -Xmx");
    }

    /** Operations that were submitted and are not answered, of all clients together. */
    public long operations() {
        return heapBytes / 32 / replicas;
    }

    /** Verified envelopes that are not ordered yet, at one replica. */
    public long verified() {
        return heapBytes / 16 / replicas;
    }

    /** Unsent and partly received frames of one replica, or of all remote clients. A few of the largest always fit. */
    public long frames() {
        return Math.max(BASE_BYTES, heapBytes / 8);
    }

    /** Envelopes that were answered or given up, of one client of so many. */
    public long past(int clients) {
        return heapBytes / 32 / Math.max(1, clients);
    }

    /** Events that wait for a listener, and as much for events that wait for further copies, of one subscription of so many. */
    public long events(int subscriptions) {
        return heapBytes / 32 / Math.max(1, subscriptions);
    }

    /**
     * How many bytes the unanswered operations of a group's clients may take together. Where there is no room a caller waits, first come
     * first served. What is larger than the whole goes alone.
     */
    public static final class Room {
        private final long capacity;
        private final ArrayDeque<Object> waiting = new ArrayDeque<>();
        private long taken;

        public Room(long capacity) {
            this.capacity = capacity;
        }

        /** Takes the bytes for an operation that is to be sent, or says why it is not. */
        void takeInTime(long bytes, int timeoutMillis) {
            try {
                if (!take(bytes, TimeUnit.MILLISECONDS.toNanos(timeoutMillis))) {
                    throw new NotSentException(
                            "unanswered operations of this group's clients left no room for " + timeoutMillis + " ms");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new NotSentException(
                        "interrupted while unanswered operations of this group's clients left no room");
            }
        }

        /** Takes the bytes as soon as there is room for them; false if there was none in time. */
        synchronized boolean take(long bytes, long timeoutNanos) throws InterruptedException {
            if (waiting.isEmpty() && fits(bytes)) {
                taken += bytes;
                return true;
            }
            Object ticket = new Object();
            waiting.add(ticket);
            try {
                long deadline = System.nanoTime() + timeoutNanos;
                for (long left = timeoutNanos;
                        waiting.peek() != ticket || !fits(bytes);
                        left = deadline - System.nanoTime()) {
                    if (left <= 0) {
                        return false;
                    }
                    TimeUnit.NANOSECONDS.timedWait(this, left);
                }
                taken += bytes;
                return true;
            } finally {
                waiting.remove(ticket);
                notifyAll(); // the next one may fit as well
            }
        }

        private boolean fits(long bytes) {
            return taken <= 0 || taken + bytes <= capacity;
        }

        /** Takes more for what is there already, whether or not there is room; others wait the longer. */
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
