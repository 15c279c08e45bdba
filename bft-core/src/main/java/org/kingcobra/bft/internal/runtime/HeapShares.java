package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.Limits;

/**
 * What an embedded group may take of the heap for things that are not replicated state. One Java machine holds all replicas, and a byte
 * on its way is in memory some thirty times: signed, sent, pooled, proposed and decided at each of them.
 *
 * @param heapBytes the most that the Java machine will use
 */
record HeapShares(long heapBytes, int replicas) {
    /** What a group takes before its first operation, and some room for the collector. */
    private static final long BASE_BYTES = 48L << 20;

    private static final long PAYLOAD_BYTES_MIN = 64L << 10;

    /** The largest payload of one operation, and why no larger one is possible. */
    record PayloadLimit(int bytes, String reason) {
        void check(ByteString payload) {
            checkArgument(
                    payload.size() <= bytes,
                    "expected a payload of at most %s bytes, got %s: %s",
                    bytes,
                    payload.size(),
                    reason);
        }
    }

    static HeapShares ofThisMachine(int replicas) {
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
    long operations() {
        return heapBytes / 32 / replicas;
    }

    /** Verified envelopes that are not ordered yet, at one replica. */
    long verified() {
        return heapBytes / 16 / replicas;
    }

    /** Envelopes that were answered or given up, of one client of so many. */
    long past(int clients) {
        return heapBytes / 32 / Math.max(1, clients);
    }

    /** Events that wait for a listener, and as much for events that wait for further copies, of one subscription of so many. */
    long events(int subscriptions) {
        return heapBytes / 32 / Math.max(1, subscriptions);
    }
}
