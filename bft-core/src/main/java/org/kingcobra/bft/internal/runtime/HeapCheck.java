package org.kingcobra.bft.internal.runtime;

import java.util.Optional;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;

/**
 * Compares a replica's heap with the one for which the group's rules were made, or its storage limit was raised. With that heap, the rules refuse a command before
 * memory runs out. With less, the replica runs only while the state is small enough, and a flood of requests can exhaust it.
 */
record HeapCheck(HeapShares heap, ExecutionLimits limits) {
    /** With less than this part, the remembered results alone can fill the heap. */
    private static final int LEAST_PART = 8;

    private boolean isShort() {
        return heap.ownBytes() < limits.heapBytes();
    }

    /** Why the replica must not run while its services store this much; empty if it may. */
    Optional<String> refusal(long storedBytes) {
        if (heap.ownBytes() < limits.heapBytes() / LEAST_PART) {
            return Optional.of(advice("is too small for the group's rules"));
        }
        return isShort() && storedBytes > ExecutionLimits.storedBytesFor(heap.ownBytes(), /* isOnDisk= */ true)
                ? Optional.of(advice("is too small for the " + (storedBytes >> 20) + " MiB that the services store"))
                : Optional.empty();
    }

    Optional<String> warning() {
        return isShort()
                ? Optional.of(advice("is less than the group's rules assume, so clients can exhaust it"))
                : Optional.empty();
    }

    /**
     * The heap for the cached blocks of maps. Beside a 64th of the heap, they borrow from the index of the pages: free storage needs
     * no index yet, which would take a 30th of its size.
     */
    long blockCacheBytes(long storedBytes) {
        long bytesMax = Math.min(
                limits.storedBytesMax(),
                ExecutionLimits.storedBytesFor(heap.heapBytes() / heap.replicas(), /* isOnDisk= */ true));
        return heap.heapBytes() / 64 + Math.max(0, bytesMax - storedBytes) / 80;
    }

    private String advice(String problem) {
        return "its Java heap of " + (heap.heapBytes() >> 20) + " MiB " + problem + ": start Java with -Xmx"
                + Math.ceilDiv(limits.heapBytes() * heap.replicas(), 1 << 20) + "m";
    }
}
