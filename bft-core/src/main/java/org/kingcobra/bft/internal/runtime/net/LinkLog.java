package org.kingcobra.bft.internal.runtime.net;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what happens to connections. Each replica has a quota of lines, and all other peers share one. */
final class LinkLog {
    private static final Logger LOG = LoggerFactory.getLogger(Transport.class);
    private static final int OUTSIDERS = -1;
    private static final int LINES_PER_MINUTE = 12;

    private final String name;
    private final Map<Integer, Integer> lines = new TreeMap<>();
    private final Set<Integer> linked = new TreeSet<>();
    private long minuteStartNanos = System.nanoTime();

    LinkLog(String name) {
        this.name = name;
    }

    void linked(PeerLink link, Connection connection) {
        if (linked.add(link.replicaId) && link.lane == Lane.ORDER_LANE && mayWrite(link.replicaId)) {
            LOG.info("{} has a link to replica {}", name, link.replicaId);
        }
    }

    void unlinked(PeerLink link, String reason) {
        linked.remove(link.replicaId);
        if (link.lane != Lane.MONITOR_LANE && !link.isEnded() && mayWrite(link.replicaId)) {
            LOG.warn("{} has no link to replica {}: {}", name, link.replicaId, reason);
        }
    }

    void warn(PeerLink link, String problem) {
        if (link.lane == Lane.ORDER_LANE && mayWrite(link.replicaId)) {
            LOG.warn("{} reports a problem with replica {}: {}", name, link.replicaId, problem);
        }
    }

    /** An incoming connection that served no link has ended. A client that leaves is not logged. */
    void dropped(Connection connection, String reason) {
        if (!reason.equals(Connection.CLOSED_BY_PEER) && mayWrite(OUTSIDERS)) {
            LOG.warn(
                    "{} closed a connection from {}: {}",
                    name,
                    connection.address().getHostAddress(),
                    reason);
        }
    }

    private boolean mayWrite(int source) {
        if (System.nanoTime() - minuteStartNanos > TimeUnit.MINUTES.toNanos(1)) {
            minuteStartNanos = System.nanoTime();
            lines.clear();
        }
        int count = lines.merge(source, 1, Integer::sum);
        if (count == LINES_PER_MINUTE + 1) {
            LOG.warn(
                    "{} suppresses further log lines about {} for up to a minute",
                    name,
                    source == OUTSIDERS ? "incoming connections" : "replica " + source);
        }
        return count <= LINES_PER_MINUTE;
    }
}
