package org.kingcobra.bft.internal.bftsmart;

import bftsmart.clientsmanagement.ClientsManager;
import bftsmart.clientsmanagement.RequestList;
import bftsmart.communication.ServerCommunicationSystem;
import bftsmart.tom.core.TOMLayer;
import bftsmart.tom.core.messages.TOMMessage;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.EnvelopeId;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.Request;

/**
 * The pending requests of one replica, by {@link EnvelopeId}. It replaces the artifact's table of clients, which counts
 * sequences per client, scans lists and never forgets. The pool is bounded: a request that does not fit is dropped, and
 * its client retries.
 *
 * <p>An id stays known for {@link Limits#duplicateMillis} after its request was ordered, so that copies in flight are
 * dropped. A later retry is ordered again, and the executor answers it from memory.
 */
final class ArtifactPool extends ClientsManager {
    private static final int ORDERED_IDS_MAX = 1 << 14;

    /** The memory of a request beside its envelope. The envelope counts twice: as it is, and in its wire form. */
    private static final int REQUEST_OVERHEAD_BYTES = 512;

    /** A dummy request. The artifact wakes its proposer only when the pool takes a request. */
    private static final TOMMessage WAKE_UP = Request.NO_OP.message();

    /** The limits of one replica's pool, and of one proposal. */
    record Limits(long waitingBytes, int batchEnvelopes, long batchBytes, long duplicateMillis) {}

    /** The pool's access to its replica: the last decided instance, a way to wake the proposer, and a clock. */
    record ReplicaAccess(IntSupplier lastDecided, Runnable wakeProposer, LongSupplier nanoClock) {
        static ReplicaAccess of(TOMLayer layer, LongSupplier nanoClock) {
            return new ReplicaAccess(layer::getLastExec, () -> layer.requestReceived(WAKE_UP), nanoClock);
        }
    }

    private final ReplicaAccess replica;
    private final Limits limits;
    private final Predicate<byte[]> admits;
    private final NeverStuckLock unlockable = new NeverStuckLock();
    private final LinkedHashMap<EnvelopeId, TOMMessage> waiting = new LinkedHashMap<>();
    private final LinkedHashMap<EnvelopeId, Long> orderedAtNanos = new LinkedHashMap<>();
    private long waitingBytes;
    private int proposed;
    private int decisions;

    ArtifactPool(ReplicaAccess replica, Limits limits, Predicate<byte[]> admits) {
        super(null, null, bytes -> true); // All methods that would use these arguments are overridden.
        this.replica = replica;
        this.limits = limits;
        this.admits = admits;
    }

    /**
     * {@code fromClient} is true for a request that was submitted, forwarded or part of a STOP. Otherwise the request
     * is part of a proposal that the guard has accepted.
     */
    @Override
    @SuppressWarnings("ReferenceEquality") // A replica can forward an equal message, but not this instance.
    public boolean requestReceived(TOMMessage request, boolean fromClient, @Nullable ServerCommunicationSystem unused) {
        if (!fromClient || request == WAKE_UP) {
            return true;
        }
        EnvelopeId id = EnvelopeId.of(request);
        byte[] envelope = request.getContent();
        if (envelope == null || envelope.length == 0 || !isNewAndFits(id, envelope.length) || !admits.test(envelope)) {
            return false;
        }
        synchronized (this) {
            if (orderedAtNanos.containsKey(id) || waiting.putIfAbsent(id, request) != null) {
                return false;
            }
            request.receptionTime = replica.nanoClock().getAsLong();
            request.alreadyProposed = false;
            waitingBytes += memoryBytes(envelope.length);
            return true;
        }
    }

    /** Lets an ordered request be submitted again at once. */
    synchronized void forgetOrdered(EnvelopeId id) {
        orderedAtNanos.remove(id);
    }

    /** Whether the request is new and fits. This runs before the costly signature check. */
    private boolean isNewAndFits(EnvelopeId id, int bytes) {
        long now = replica.nanoClock().getAsLong();
        synchronized (this) {
            forgetOrderedLongBefore(now); // Otherwise a retry would wait until other requests are ordered.
            return !waiting.containsKey(id)
                    && !orderedAtNanos.containsKey(id)
                    && (waiting.isEmpty() || waitingBytes + memoryBytes(bytes) <= limits.waitingBytes());
        }
    }

    private static long memoryBytes(int envelopeBytes) {
        return REQUEST_OVERHEAD_BYTES + 2L * envelopeBytes;
    }

    /** Whether exactly these bytes were admitted on arrival. */
    synchronized boolean knows(ArtifactBatch.Slice slice) {
        TOMMessage request = waiting.get(slice.id());
        return request != null && slice.holds(request.getContent());
    }

    /** The next batch, oldest first; never empty, since the artifact can decide no empty batch. */
    @Override
    public RequestList getPendingRequests() {
        RequestList batch = new RequestList();
        synchronized (this) {
            long bytes = 0;
            for (TOMMessage request : waiting.values()) {
                if (request.alreadyProposed) {
                    continue;
                }
                bytes += request.getContent().length;
                if (batch.size() == limits.batchEnvelopes() || (bytes > limits.batchBytes() && !batch.isEmpty())) {
                    break;
                }
                request.alreadyProposed = true;
                proposed++;
                batch.addLast(request);
            }
        }
        if (batch.isEmpty()) {
            batch.addLast(Request.NO_OP.message());
        }
        return batch;
    }

    /**
     * Whether the leader may propose. The artifact asks just before it reports a decision, and would then propose the
     * decided requests again. So the answer is no until {@link #requestsOrdered} wakes the proposer.
     */
    @Override
    public synchronized boolean havePendingRequests() {
        return decisions > replica.lastDecided().getAsInt() && waiting.size() > proposed;
    }

    /**
     * The artifact calls this once for each decision. Undecided proposals may then be proposed again, because one
     * instance runs at a time.
     */
    @Override
    public void requestsOrdered(TOMMessage[] requests) {
        long now = replica.nanoClock().getAsLong();
        boolean more;
        synchronized (this) {
            for (TOMMessage request : requests) {
                EnvelopeId id = EnvelopeId.of(request);
                TOMMessage held = waiting.remove(id);
                if (held != null) {
                    waitingBytes -= memoryBytes(held.getContent().length);
                }
                orderedAtNanos.remove(id);
                orderedAtNanos.put(id, now);
            }
            forgetOrderedLongBefore(now);
            clearProposed();
            decisions++;
            more = !waiting.isEmpty();
        }
        if (more) {
            replica.wakeProposer().run(); // This takes the lock under which havePendingRequests is called.
        }
    }

    /** Forgets the expired ids. It visits only those and one more. */
    private void forgetOrderedLongBefore(long now) {
        long nanos = now - TimeUnit.MILLISECONDS.toNanos(limits.duplicateMillis());
        Iterator<Map.Entry<EnvelopeId, Long>> oldest = orderedAtNanos.entrySet().iterator();
        while (oldest.hasNext()) {
            long at = oldest.next().getValue();
            if (at - nanos >= 0 && orderedAtNanos.size() <= ORDERED_IDS_MAX) {
                return;
            }
            oldest.remove();
        }
    }

    private void clearProposed() {
        Iterator<TOMMessage> requests = waiting.values().iterator();
        while (proposed > 0 && requests.hasNext()) {
            TOMMessage request = requests.next();
            if (!request.alreadyProposed) {
                break; // Proposals are taken from the front.
            }
            request.alreadyProposed = false;
        }
        proposed = 0;
    }

    /** The number of decisions that the artifact has reported. */
    synchronized int decisions() {
        return decisions;
    }

    /** The requests that wait longest, at most {@code count} of them. */
    synchronized List<TOMMessage> oldest(int count) {
        return waiting.values().stream().limit(count).toList();
    }

    @Override
    public ReentrantLock getClientsLock() {
        return unlockable;
    }

    @Override
    public synchronized void clear() {
        waiting.clear();
        orderedAtNanos.clear();
        waitingBytes = 0;
        proposed = 0;
    }

    /** A lock that any thread may unlock without failing. The pool has its own lock, so this one guards nothing. */
    private static final class NeverStuckLock extends ReentrantLock {
        @Override
        public void unlock() {
            if (isHeldByCurrentThread()) {
                super.unlock();
            }
        }
    }
}
