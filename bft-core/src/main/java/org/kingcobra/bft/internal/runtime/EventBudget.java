package org.kingcobra.bft.internal.runtime;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client.EventGap;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.GapListener;
import org.kingcobra.bft.model.Digest;

/**
 * The memory that subscriptions share, so that a quiet one takes none. This class is thread-safe.
 *
 * <ul>
 *   <li>Events that wait for their listeners share one limit. Beyond it, the event that has waited longest is dropped. So the slowest
 *       listener gets the gap.
 *   <li>Signed copies that wait for those of other replicas lie in one pool for each replica. So a Byzantine replica fills only its
 *       own. A subscription can always use an equal part of a pool, even if others have filled it. A pool therefore holds at most twice
 *       its limit, and one more copy for each subscription.
 * </ul>
 */
public final class EventBudget {
    /** The memory of an event beside its payload, rounded up. */
    private static final long EVENT_OVERHEAD_BYTES = 256;

    private record Pool(Digest group, int replica) {}

    /** An event or a gap that waits for a listener. */
    private record Waiting(long ticket, Account account, long bytes, OptionalLong missedIfDropped, Runnable delivery) {}

    private final LongSupplier bytesMax;
    private final Map<Long, Waiting> oldestFirst = new LinkedHashMap<>();
    private final Map<Pool, Long> pooledBytes = new LinkedHashMap<>();
    private long waitingBytes;
    private long tickets;
    private int accounts;

    /** @param bytesMax the limit for the waiting events. Each pool of a group of n replicas has an n-th of it */
    public EventBudget(LongSupplier bytesMax) {
        this.bytesMax = bytesMax;
    }

    synchronized Account open(Digest group, String topic, GapListener listener, Executor executor) {
        accounts++;
        return new Account(group, topic, listener, executor);
    }

    /** The events of one subscription. It calls the listener, on one thread at a time. */
    final class Account {
        private final Digest group;
        private final String topic;
        private final GapListener listener;
        private final Executor executor;
        private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
        private final Map<Integer, Long> bytesByPool = new TreeMap<>();

        /** Stands for all that was dropped from the head of the queue. */
        private @Nullable EventGap dropped;

        private boolean isDelivering;
        private boolean isClosed;

        private Account(Digest group, String topic, GapListener listener, Executor executor) {
            this.group = group;
            this.topic = topic;
            this.listener = listener;
            this.executor = executor;
        }

        /** Sets the bytes that this subscription holds in a pool. */
        void hold(int pool, long bytes) {
            synchronized (EventBudget.this) {
                long change = bytes - bytesByPool.getOrDefault(pool, 0L);
                if (!isClosed && change != 0) {
                    bytesByPool.put(pool, bytes);
                    Pool key = new Pool(group, pool);
                    pooledBytes.merge(key, change, Long::sum);
                    pooledBytes.remove(key, 0L);
                }
            }
        }

        boolean holdsTooMuch(int pool, int replicas) {
            synchronized (EventBudget.this) {
                long limit = bytesMax.getAsLong() / replicas;
                return pooledBytes.getOrDefault(new Pool(group, pool), 0L) > limit
                        && bytesByPool.getOrDefault(pool, 0L) > limit / Math.max(1, accounts);
            }
        }

        void deliver(TopicEvent event) {
            enqueue(event.payload().size(), OptionalLong.of(1), () -> listener.accept(event));
        }

        void deliverGap(OptionalLong missed) {
            enqueue(0, missed, () -> listener.onGap().accept(new EventGap(topic, missed)));
        }

        private void enqueue(int payloadBytes, OptionalLong missedIfDropped, Runnable delivery) {
            synchronized (EventBudget.this) {
                if (isClosed) {
                    return;
                }
                Waiting added =
                        new Waiting(++tickets, this, EVENT_OVERHEAD_BYTES + payloadBytes, missedIfDropped, delivery);
                queue.add(added);
                oldestFirst.put(added.ticket, added);
                waitingBytes += added.bytes;
                while (waitingBytes > bytesMax.getAsLong() && oldestFirst.size() > 1) {
                    oldestFirst.values().iterator().next().account.dropFirst();
                }
                if (isDelivering) {
                    return;
                }
                isDelivering = true;
            }
            executor.execute(this::drain);
        }

        private void dropFirst() {
            OptionalLong before = dropped == null ? OptionalLong.of(0) : dropped.missed();
            OptionalLong more = removeFirst().missedIfDropped;
            dropped = new EventGap(
                    topic,
                    before.isPresent() && more.isPresent()
                            ? OptionalLong.of(before.getAsLong() + more.getAsLong())
                            : OptionalLong.empty());
        }

        private Waiting removeFirst() {
            Waiting first = queue.remove();
            oldestFirst.remove(first.ticket);
            waitingBytes -= first.bytes;
            return first;
        }

        private void drain() {
            for (Runnable delivery = next(); delivery != null; delivery = next()) {
                ClientWorkers.guarded(delivery);
                var unused = Thread.interrupted(); // An interrupt concerns one call of the listener.
            }
        }

        private @Nullable Runnable next() {
            synchronized (EventBudget.this) {
                EventGap gap = dropped;
                if (gap != null) {
                    dropped = null;
                    return () -> listener.onGap().accept(gap);
                }
                isDelivering = !queue.isEmpty();
                return isDelivering ? removeFirst().delivery : null;
            }
        }

        void close() {
            synchronized (EventBudget.this) {
                List.copyOf(bytesByPool.keySet()).forEach(pool -> hold(pool, 0));
                while (!queue.isEmpty()) {
                    var unused = removeFirst();
                }
                dropped = null;
                accounts -= isClosed ? 0 : 1;
                isClosed = true;
            }
        }
    }
}
