package org.kingcobra.bft.internal.runtime.net;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.kingcobra.bft.ReplicaOptions.ConnectionLimits;
import org.kingcobra.bft.internal.util.RoundRobinQueues;
import org.kingcobra.bft.model.ClientId;

/**
 * Decides which incoming connections a replica keeps. When a quota is full, the party or address with the most connections loses
 * one. Among its connections, the key with the most loses its oldest.
 */
final class ConnectionQuotas {
    /** This many addresses can use their whole quota of handshakes at one time. */
    private static final int ADDRESSES_AT_FULL_QUOTA = 8;

    private static final int BAN_TICKS = 60 * Transport.TICKS_PER_SECOND;

    /** Beyond this many banned keys, the oldest ban ends early. */
    private static final int BANS_MAX = 1 << 14;

    private final ConnectionLimits limits;
    private final SetMultimap<InetAddress, Connection> handshakes = LinkedHashMultimap.create();
    private final SetMultimap<Object, Connection> clients = LinkedHashMultimap.create();
    private final SetMultimap<InetAddress, Connection> monitors = LinkedHashMultimap.create();
    private final Multiset<InetAddress> begunThisTick = HashMultiset.create();

    /** The tick at which each ban ends, soonest first. */
    private final SequencedMap<ClientId, Long> bans = new LinkedHashMap<>();

    private long ticks;

    ConnectionQuotas(ConnectionLimits limits) {
        this.limits = limits;
    }

    /** A handshake that was refused, or has stalled for two seconds, gives way. A replica's address is bound by its own quota alone. */
    boolean admitHandshake(Connection connection, boolean isOfAReplica) {
        InetAddress from = connection.address();
        int quota = limits.handshakesPerAddress();
        long total = isOfAReplica ? Long.MAX_VALUE : (long) ADDRESSES_AT_FULL_QUOTA * quota;
        boolean isAdmitted = begunThisTick.count(from) < quota
                && begunThisTick.size() < total
                && (handshakes.get(from).size() < quota || closeStalled(handshakes.get(from)))
                && (handshakes.size() < total
                        || closeStalled(handshakes.values())
                        || takeFromLargest(handshakes, from));
        if (isAdmitted) {
            begunThisTick.add(from);
            handshakes.put(from, connection);
        }
        return isAdmitted;
    }

    /** Returns the reason for a refusal. Anybody can be a monitor, so monitors have a quota of their own and displace no client. */
    Optional<String> admitClient(Connection connection) {
        InetAddress from = connection.address();
        if (connection.isMonitor()) {
            if (monitors.size() >= limits.handshakesPerAddress()) {
                largest(monitors).iterator().next().close("newer monitors replace it");
            }
            monitors.put(from, connection);
            return Optional.empty();
        }
        Object holder = holderOf(connection);
        boolean isAdmitted =
                (connection.party().isPresent() || clients.get(holder).size() < limits.clientsPerAddress())
                        && (clients.size() < limits.clients() || makeRoomFor(connection))
                        && clients.put(holder, connection);
        return isAdmitted
                ? Optional.empty()
                : Optional.of("too many client connections: the limit is " + limits.clients() + " in total, and "
                        + limits.clientsPerAddress() + " from one address");
    }

    /** A client takes a place of a larger holder. Failing that, it takes one of a key of its own holder that has more. */
    private boolean makeRoomFor(Connection taker) {
        Collection<Connection> own = clients.get(holderOf(taker));
        Collection<Connection> largest = largest(clients);
        boolean takesFromOther = largest.size() > own.size() + 1;
        RoundRobinQueues<ClientId, Connection> byKey =
                RoundRobinQueues.of(takesFromOther ? largest : own, Connection::key, each -> 1);
        boolean isFair =
                takesFromOther || (!byKey.isEmpty() && byKey.length(byKey.longest()) > byKey.length(taker.key()) + 1);
        if (isFair) {
            byKey.removeOldest(byKey.longest()).close("its key has the most connections of its party or address");
        }
        return isFair;
    }

    private static Object holderOf(Connection client) {
        return client.party().<Object>map(party -> party).orElse(client.address());
    }

    /** Returns the key's connections as a client or a monitor. */
    List<Connection> ban(ClientId key) {
        bans.putIfAbsent(key, ticks + BAN_TICKS);
        if (bans.size() > BANS_MAX) {
            bans.pollFirstEntry();
        }
        return Stream.concat(clients.values().stream(), monitors.values().stream())
                .filter(connection -> connection.key().equals(key))
                .toList();
    }

    boolean isBanned(ClientId key) {
        return bans.containsKey(key);
    }

    private static boolean closeStalled(Collection<Connection> oldestFirst) {
        Optional<Connection> stalled = oldestFirst.stream()
                .filter(each -> each.isRefused() || each.ageTicks() > 2 * Transport.TICKS_PER_SECOND)
                .findFirst();
        stalled.ifPresent(oldest -> oldest.close("its handshake has stalled, and others wait"));
        return stalled.isPresent();
    }

    private static boolean takeFromLargest(SetMultimap<InetAddress, Connection> all, InetAddress taker) {
        Collection<Connection> largest = largest(all);
        boolean isFair = largest.size() > all.get(taker).size() + 1;
        if (isFair) {
            largest.iterator().next().close("its address has more connections than any other");
        }
        return isFair;
    }

    private static Collection<Connection> largest(SetMultimap<?, Connection> all) {
        return Collections.max(all.asMap().values(), Comparator.comparingInt(Collection::size));
    }

    void established(Connection connection) {
        handshakes.remove(connection.address(), connection);
    }

    void closed(Connection connection) {
        established(connection);
        clients.remove(holderOf(connection), connection);
        monitors.remove(connection.address(), connection);
    }

    void tick() {
        begunThisTick.clear();
        ticks++;
        Iterator<Long> ends = bans.values().iterator();
        while (ends.hasNext() && ends.next() <= ticks) {
            ends.remove();
        }
    }
}
