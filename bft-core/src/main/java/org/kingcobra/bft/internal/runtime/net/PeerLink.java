package org.kingcobra.bft.internal.runtime.net;

import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;

/**
 * One lane to one replica. It dials until it has a connection, and also takes one that the replica has dialed. Frames
 * leave on the newest connection. Only the event loop changes it.
 */
final class PeerLink {
    private static final int BACKOFF_MILLIS_MIN = 20;
    private static final int BACKOFF_MILLIS_MAX = 1_000;

    /** A replaced connection stays open this long, since the other side may still send on it. */
    private static final int RETIRE_MILLIS = 2_000;

    /** One for each direction, and one that each of those has replaced. */
    private static final int CONNECTIONS_MAX = 4;

    /** The last frames of a process that has ended arrive within this many ticks. */
    private static final int STRAGGLER_TICKS = 3 * Transport.TICKS_PER_SECOND;

    private static final int REMINDER_TICKS = 60 * Transport.TICKS_PER_SECOND;

    final int replicaId;
    final Lane lane;
    final ClientId key;
    private final Transport transport;
    private final ArrayDeque<Connection> connections = new ArrayDeque<>();
    private volatile Optional<Connection> current = Optional.empty();
    private volatile String problem = "";
    private volatile long failedNanos = System.nanoTime();
    /** Why each address has failed since the last connection. */
    private final Map<Address, String> failures = new LinkedHashMap<>();

    /** Any address that leads to the key will do, so a failed attempt passes the turn to the next one. */
    private List<Address> addresses;

    private int turn;
    private Optional<InetAddress> resolved = Optional.empty();
    private int backoffMillis;
    private int attempts;
    private boolean isDialing;
    private boolean isStale;
    private boolean isEnded;

    PeerLink(Transport transport, int replicaId, Lane lane, Transport.Route route) {
        this.transport = transport;
        this.replicaId = replicaId;
        this.lane = lane;
        this.key = route.key();
        this.addresses = route.addresses();
    }

    Optional<Connection> current() {
        return current;
    }

    /**
     * The reason why it has no connection, or a warning that two processes answer. Empty if all is well, and during the
     * first attempt.
     */
    String problem() {
        return problem;
    }

    /** When a connection or an attempt last failed, by {@link System#nanoTime}. */
    long failedNanos() {
        return failedNanos;
    }

    boolean isEnded() {
        return isEnded;
    }

    boolean isAt(InetAddress other) {
        return resolved.filter(other::equals).isPresent();
    }

    void resolvedTo(InetAddress found) {
        resolved = Optional.of(found);
    }

    void moveTo(List<Address> newAddresses) {
        if (!addresses.equals(newAddresses)) {
            addresses = newAddresses;
            turn = 0;
            failures.clear();
        }
        dialIfNeeded();
    }

    /** Replaces the connection by one with the newest certificates. */
    void refresh() {
        isStale = true;
        dialIfNeeded();
    }

    void tick(Instant now) {
        current.ifPresent(connection -> {
            if (!isStale && connection.ageTicks() > Transport.TICKS_PER_SECOND) {
                backoffMillis = 0;
            }
            if (connection.needsRefresh(now)) {
                refresh();
            }
            watchForTwin(connection);
        });
    }

    /** Each process generates a session number. Two that both keep sending hold copies of one key. */
    private void watchForTwin(Connection newest) {
        String found = connections.stream()
                .filter(other -> other.hello().getSession() != newest.hello().getSession())
                .filter(other ->
                        other.hasOutlasted(newest, STRAGGLER_TICKS) && newest.hasOutlasted(newest, STRAGGLER_TICKS))
                .map(other ->
                        "two processes hold its key, at " + other.address().getHostAddress() + " and at "
                                + newest.address().getHostAddress() + ": stop one, or replace the key if it was stolen")
                .findFirst()
                .orElse("");
        if (!found.isEmpty() && (!found.equals(problem) || newest.ageTicks() % REMINDER_TICKS == 0)) {
            transport.log.warn(this, found);
        }
        problem = found;
    }

    private boolean needsConnection() {
        return !isEnded && (current.isEmpty() || isStale);
    }

    /** The delay doubles with each attempt, and has random jitter so that many clients do not return at once. */
    private void dialIfNeeded() {
        if (needsConnection() && !isDialing) {
            isDialing = true;
            transport.later(this::dial, ThreadLocalRandom.current().nextInt(backoffMillis / 2, backoffMillis + 1));
            backoffMillis = Math.clamp(2L * backoffMillis, BACKOFF_MILLIS_MIN, BACKOFF_MILLIS_MAX);
        }
    }

    private void dial() {
        isDialing = needsConnection();
        if (isDialing) {
            transport.dial(addresses.get(turn), attempts++ / addresses.size(), Optional.of(this));
        }
    }

    void dialFailed(String reason) {
        Address address = addresses.get(turn);
        turn = (turn + 1) % addresses.size();
        isDialing = false;
        if (current.isEmpty() && !isEnded) {
            boolean isNew = !reason.equals(failures.put(address, reason));
            problem = failures.getOrDefault(addresses.getFirst(), reason);
            failedNanos = System.nanoTime();
            if (isNew) {
                transport.unreachable(this, address, reason);
            }
        }
        dialIfNeeded();
    }

    void add(Connection connection) {
        if (connection.isDialed()) {
            isDialing = false;
            connections.stream()
                    .filter(Connection::isDialed)
                    .forEach(old -> transport.later(() -> old.close("a newer connection replaces it"), RETIRE_MILLIS));
        }
        isStale = false;
        problem = "";
        failures.clear();
        connections.add(connection);
        current = Optional.of(connection);
        if (connections.size() > CONNECTIONS_MAX) {
            connections.getFirst().close("newer connections replace it");
        }
        transport.linked(this, connection);
    }

    void remove(Connection connection, String reason) {
        boolean wasCurrent = connection == connections.peekLast();
        connections.remove(connection);
        if (wasCurrent) {
            current = Optional.ofNullable(connections.peekLast());
            isStale = current.isPresent(); // An older connection may lead to a process that is gone.
            problem = current.isEmpty() ? reason : "";
            failedNanos = System.nanoTime();
            current.ifPresentOrElse(older -> transport.linked(this, older), () -> transport.unlinked(this, reason));
            dialIfNeeded();
        }
    }

    void end(String reason) {
        isEnded = true;
        List.copyOf(connections).forEach(connection -> connection.close(reason));
    }
}
