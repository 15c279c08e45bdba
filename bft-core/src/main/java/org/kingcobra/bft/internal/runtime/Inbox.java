package org.kingcobra.bft.internal.runtime;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.kingcobra.bft.internal.node.replica.PendingReads;
import org.kingcobra.bft.internal.util.RoundRobinQueues;
import org.kingcobra.bft.internal.util.wire.LinkRelayOffer;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;

/**
 * The inputs of one replica's thread. Each peer has a queue of its own. So has each party, and all other
 * clients share one. An input is dropped if its queue is full: replicas repeat their messages, and clients get BUSY.
 *
 * <p>Within a queue of clients, the keys are served in turn. If that queue is full, the key with the most bytes loses its
 * newest inputs.
 *
 * <p>A turn takes a bounded share of each queue, so a peer's message overtakes the backlog of every other sender.
 * Within a turn the order of arrival stays. So a proposal by digests still follows the requests that it names.
 */
public final class Inbox {
    /** An input for a replica's thread. */
    public sealed interface Input {
        /** Its queue: a peer's replica id, {@link #CLIENTS}, {@link #OWN}, or a lower number for an account. */
        int from();

        /** Runs after the earlier inputs of its queue and key. It is never dropped. */
        record Task(int from, Runnable action) implements Input {}

        /** The link to another replica has opened. */
        record Link(int from) implements Input {}

        /** The link to another replica has closed. */
        record Unlink(int from) implements Input {}

        /**
         * A message of another replica, encoded.
         *
         * @param key the key that its link has authenticated; empty within one process
         */
        record Frame(int from, Optional<ClientId> key, Links.Topic topic, ByteString bytes) implements Input {
            /**
             * Whether its sender has lost its replica id while the frame waited. It must not count for the successor.
             */
            boolean isStale(Map<Integer, ClientId> peers) {
                return key.isPresent() && !key.get().equals(peers.get(from));
            }
        }

        /** A client's envelope. The bytes are not checked yet. */
        record Request(int from, ByteString bytes, Sender sender) implements Input {
            /** From a client in this process. */
            public Request(ByteString bytes) {
                this(CLIENTS, bytes, Sender.LOCAL);
            }
        }

        /** A client's offer to relay an envelope. */
        record Offer(int from, ClientInstance relay, LinkRelayOffer offer) implements Input {}

        /** An unordered read. It counts as a request of the largest size that a read may have. */
        record Query(int from, PendingReads.ReadRequest request) implements Input {}
    }

    /** The connection on which a request came. The replica's thread calls it. */
    public interface Sender {
        Sender LOCAL = () -> {};

        /** Its request had an invalid signature. */
        void sentForgery();

        /** Its request has added nothing to the pool, so no batch pays for the check. */
        default void sentInVain(int bytes) {}

        /** Whether an unchecked envelope is its own. A relay could name any client, who must then get no BUSY. */
        default boolean owns(ByteString envelope) {
            return true;
        }

        /** Whether its waiting requests are dropped without a check. */
        default boolean isBanned() {
            return false;
        }
    }

    /** The queue of all clients that have no other. */
    public static final int CLIENTS = -1;

    /** The queue of the replica itself, such as for a confirmation of its disk. A turn takes all of it. */
    public static final int OWN = -2;

    /** Stands for the key of an input that no client's connection has brought. */
    public static final ClientId UNNAMED = ClientId.keyless(Digest.ZERO);

    /** The inputs of one peer in a turn. The clients get no more while a peer has a backlog. */
    static final int PEER_SHARE = 64;

    /** The inputs of all clients in a turn. */
    static final int CLIENTS_SHARE = 256;

    private record Arrival(long number, Input input) {}

    /** The memory of an input beside its bytes, rounded up. */
    private static final int OVERHEAD_BYTES = 128;

    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition arrived = lock.newCondition();
    private final TreeMap<Integer, RoundRobinQueues<ClientId, Arrival>> queues = new TreeMap<>();
    private long arrivals;
    private int size;

    /** The queues of clients that are not empty. They share the capacity and each turn equally. */
    private int busyClientQueues;

    private boolean isParked;

    /**
     * @param bytesMax the capacity of each peer's queue, which one input may exceed. While k queues of clients are busy, each takes inputs up to 1/k of it
     */
    Inbox(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the inputs that were dropped because the queue is full: this one, or some of a key with more bytes. */
    List<Input> put(Input input, ClientId key) {
        lock.lock();
        try {
            RoundRobinQueues<ClientId, Arrival> queue = queues.computeIfAbsent(
                    input.from(), _ -> new RoundRobinQueues<>(arrival -> memoryBytes(arrival.input())));
            long bytes = memoryBytes(input);
            boolean isOfClients = isOfClients(input.from());
            List<Input> dropped = List.of();
            if (queue.isEmpty()) {
                busyClientQueues += isOfClients ? 1 : 0;
            } else if (bytes > 0 && queue.length() >= bytesMax / (isOfClients ? busyClientQueues : 1)) {
                ClientId longest = queue.longest();
                if (queue.length(longest) <= queue.length(key) + bytes) {
                    return List.of(input);
                }
                dropped = displace(queue, longest, bytes);
            }
            queue.add(key, new Arrival(arrivals++, input));
            size++;
            if (isParked) {
                isParked = false;
                arrived.signal();
            }
            return dropped;
        } finally {
            lock.unlock();
        }
    }

    /** Frees at least this many bytes of a key that has more. Its tasks stay. */
    private List<Input> displace(RoundRobinQueues<ClientId, Arrival> queue, ClientId key, long bytes) {
        List<Input> dropped = new ArrayList<>();
        long length = queue.length() - bytes;
        while (queue.length() > length) {
            dropped.add(queue.removeNewest(key, arrival -> memoryBytes(arrival.input()) > 0)
                    .orElseThrow()
                    .input());
        }
        size -= dropped.size();
        return dropped;
    }

    static boolean isOfClients(int queue) {
        return queue < 0 && queue != OWN;
    }

    boolean isEmpty() {
        lock.lock();
        try {
            return size == 0;
        } finally {
            lock.unlock();
        }
    }

    private static long memoryBytes(Input input) {
        return switch (input) {
            case Input.Frame frame -> OVERHEAD_BYTES + (long) frame.bytes().size();
            case Input.Request request ->
                OVERHEAD_BYTES + (long) request.bytes().size();
            case Input.Offer _ -> 3L * OVERHEAD_BYTES;
            case Input.Query _ -> OVERHEAD_BYTES + Limits.UNORDERED_QUERY_BYTES_MAX;
            case Input.Task _, Input.Link _, Input.Unlink _ -> 0;
        };
    }

    /** The next turn. Waits up to {@code nanos} while the inbox is empty. Called by the replica's thread alone. */
    List<Input> take(long nanos) throws InterruptedException {
        List<Arrival> turn = new ArrayList<>();
        lock.lockInterruptibly();
        try {
            long left = nanos;
            while (size == 0 && left > 0) {
                isParked = true;
                left = arrived.awaitNanos(left);
            }
            isParked = false;
            if (size > 0) {
                fill(turn);
            }
        } finally {
            lock.unlock();
        }
        turn.sort(Comparator.comparingLong(Arrival::number));
        return Lists.transform(turn, Arrival::input);
    }

    /** The peers come first, because they decide the clients' share. */
    private void fill(List<Arrival> turn) {
        int clientsShare = CLIENTS_SHARE;
        int sharers = Math.max(1, busyClientQueues);
        busyClientQueues = 0;
        for (var entry : queues.descendingMap().entrySet()) {
            RoundRobinQueues<ClientId, Arrival> queue = entry.getValue();
            boolean isOfClients = isOfClients(entry.getKey());
            int share = isOfClients
                    ? Math.max(1, clientsShare / sharers)
                    : entry.getKey() == OWN ? Integer.MAX_VALUE : PEER_SHARE;
            for (int taken = 0; taken < share && !queue.isEmpty(); taken++) {
                turn.add(queue.removeOldest(queue.takeTurn()));
            }
            if (!queue.isEmpty()) {
                busyClientQueues += isOfClients ? 1 : 0;
                clientsShare = isOfClients ? clientsShare : PEER_SHARE;
            }
        }
        size -= turn.size();
    }
}
