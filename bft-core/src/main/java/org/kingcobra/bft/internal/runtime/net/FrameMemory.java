package org.kingcobra.bft.internal.runtime.net;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.util.RoundRobinQueues;

/** Bounds the memory for the unsent and partly received frames of all connections of one event loop. */
final class FrameMemory {
    /** The open ones. For the event loop only. */
    final Set<Connection> connections = new LinkedHashSet<>();

    private final long bytesMax;
    private final Executor loop;
    private final AtomicLong heldBytes = new AtomicLong();
    private final AtomicBoolean isShedding = new AtomicBoolean();

    FrameMemory(long bytesMax, Executor loop) {
        this.bytesMax = bytesMax;
        this.loop = loop;
    }

    /** Whether connections are about to be closed. For any thread. */
    boolean isFull() {
        return heldBytes.get() > bytesMax;
    }

    /** Counts memory that a connection takes or frees. For any thread. */
    void hold(long bytes) {
        if (heldBytes.addAndGet(bytes) > bytesMax && bytes > 0 && !isShedding.getAndSet(true)) {
            loop.execute(this::shed);
        }
    }

    /**
     * Closes connections of the peer that holds the most memory. A replica's connections count together, since many
     * clients may share this memory. Clients go first if they hold half, so they cannot displace a replica.
     */
    private void shed() {
        isShedding.set(false);
        while (held(connections) > bytesMax) {
            List<Connection> clients = connections.stream()
                    .filter(connection -> connection.link == null)
                    .toList();
            Map<Object, List<Connection>> byPeer = (held(clients) > bytesMax / 2 ? clients : connections)
                    .stream().collect(Collectors.groupingBy(FrameMemory::holderOf));
            List<Connection> largest = Collections.max(byPeer.values(), Comparator.comparingLong(FrameMemory::held));
            var byKey = RoundRobinQueues.of(largest, FrameMemory::keyOf, Connection::heldBytes);
            Collections.max(byKey.itemsOf(byKey.longest()), Comparator.comparingLong(Connection::heldBytes))
                    .close("it is too slow: its frames hold the most memory");
        }
    }

    /** The clients of one party count together too. */
    private static Object holderOf(Connection connection) {
        return connection.link == null
                ? connection.party().<Object>map(party -> party).orElse(connection)
                : connection.link.key;
    }

    /** Within a party, the key that holds the most loses a connection. */
    private static Object keyOf(Connection connection) {
        return connection.party().isPresent() ? connection.key() : connection;
    }

    private static long held(Collection<Connection> some) {
        return some.stream().mapToLong(Connection::heldBytes).sum();
    }
}
