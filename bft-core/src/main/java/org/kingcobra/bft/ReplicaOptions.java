package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.model.Identity;

/**
 * The immutable options of one replica of a group on several machines. Replicas may differ in all of them. Start from
 * {@link #DEFAULT}, and change them with the {@code with} methods. Each returns a copy.
 */
@API(status = API.Status.STABLE)
public final class ReplicaOptions {
    /** A durable replica whose key and folder lie in the key folder of its {@link GroupConfig}. */
    public static final ReplicaOptions DEFAULT = new ReplicaOptions(new Draft());

    private final Optional<Path> data;
    private final Durability durability;
    private final Optional<Identity> identity;
    private final Optional<Address> listen;
    private final Optional<Path> history;
    private final boolean isHistoryOff;
    private final EngineSettings settings;
    private final Optional<Duration> historyMaxAge;
    private final OptionalLong historyMaxBytes;
    private final ConnectionLimits limits;

    private ReplicaOptions(Draft draft) {
        data = draft.data;
        durability = draft.durability;
        identity = draft.identity;
        listen = draft.listen;
        history = draft.history;
        isHistoryOff = draft.isHistoryOff;
        settings = draft.settings;
        historyMaxAge = draft.historyMaxAge;
        historyMaxBytes = draft.historyMaxBytes;
        limits = draft.limits;
    }

    /** The replica's folder; empty for {@code replica-N} in the key folder. */
    public Optional<Path> data() {
        return data;
    }

    /** The crashes that the replica's votes survive. */
    public Durability durability() {
        return durability;
    }

    /** The replica's voting key; empty for {@code replica-N.p12} in the key folder. */
    public Optional<Identity> identity() {
        return identity;
    }

    /** The address that the replica binds; empty for the port of its own address. */
    public Optional<Address> listen() {
        return listen;
    }

    /** The folder in which the replica keeps all batches; empty if none was named. */
    public Optional<Path> history() {
        return history;
    }

    /** Whether the replica keeps no history even in a group of parties. */
    public boolean isHistoryOff() {
        return isHistoryOff && history.isEmpty();
    }

    /** The age at which batches leave the history; empty for no limit. */
    public Optional<Duration> historyMaxAge() {
        return historyMaxAge;
    }

    /** The size in bytes beyond which the oldest batches leave the history; empty for no limit. */
    public OptionalLong historyMaxBytes() {
        return historyMaxBytes;
    }

    /** The replica's timeouts and format version. */
    public EngineSettings settings() {
        return settings;
    }

    /** The quotas for incoming connections. */
    public ConnectionLimits limits() {
        return limits;
    }

    /** Sets the replica's folder. The default is {@code replica-N} in the key folder. */
    public ReplicaOptions withData(Path newData) {
        return changed(draft -> draft.data = Optional.of(newData));
    }

    /**
     * Sets when the log reaches the disk. The default is {@link Durability#DURABLE}.
     *
     * @throws IllegalArgumentException for {@link Durability#MEMORY}
     */
    public ReplicaOptions withDurability(Durability newDurability) {
        checkArgument(newDurability != Durability.MEMORY, "expected a mode that writes files, got %s", newDurability);
        return changed(draft -> draft.durability = newDurability);
    }

    /** Sets the replica's voting key. By default it is read from {@code replica-N.p12} in the key folder. */
    public ReplicaOptions withIdentity(Identity newIdentity) {
        return changed(draft -> draft.identity = Optional.of(newIdentity));
    }

    /**
     * Sets the address to bind. By default the replica binds the port of its own address: on loopback for a loopback
     * address, and otherwise on all interfaces.
     */
    public ReplicaOptions withListen(Address newListen) {
        return changed(draft -> draft.listen = Optional.of(newListen));
    }

    /**
     * Keeps every batch in this folder, and fetches missing ones from peers that do the same. In a group of parties the
     * default is {@code history} within the replica's folder. Other groups keep none. See docs/how-to/audit-the-history.md.
     */
    public ReplicaOptions withHistory(Path newHistory) {
        return changed(draft -> draft.history = Optional.of(newHistory));
    }

    /** Keeps no history, even in a group of parties. Only a quorum of replicas with a history can renew a receipt. */
    public ReplicaOptions withoutHistory() {
        return changed(draft -> {
            draft.history = Optional.empty();
            draft.isHistoryOff = true;
        });
    }

    /**
     * Deletes batches from the history once they are this old, by agreed time. By default they stay for ever. The batches since the
     * newest checkpoint always stay. A deleted batch cannot be audited, and its receipts cannot be renewed.
     *
     * @throws IllegalArgumentException if the age is below one second
     */
    public ReplicaOptions withHistoryMaxAge(Duration age) {
        checkArgument(age.toSeconds() >= 1, "expected a history age of at least 1 s, got %s", age);
        return changed(draft -> draft.historyMaxAge = Optional.of(age));
    }

    /**
     * Deletes the oldest batches while the history has more than this many bytes, as {@link #withHistoryMaxAge} does. If both
     * limits are set, each applies.
     *
     * @throws IllegalArgumentException if the size is below 16 KiB
     */
    public ReplicaOptions withHistoryMaxBytes(long bytes) {
        checkArgument(bytes >= 16 << 10, "expected a history size of at least 16 KiB, got %s bytes", bytes);
        return changed(draft -> draft.historyMaxBytes = OptionalLong.of(bytes));
    }

    /** Sets the timeouts and the format version. The sizes of batches and envelopes come from the group's rules instead. */
    public ReplicaOptions withSettings(EngineSettings newSettings) {
        return changed(draft -> draft.settings = newSettings);
    }

    /** Sets the quotas for incoming connections. */
    public ReplicaOptions withLimits(ConnectionLimits newLimits) {
        return changed(draft -> draft.limits = newLimits);
    }

    private ReplicaOptions changed(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return new ReplicaOptions(draft);
    }

    /** The values of the next copy. They begin as the defaults. */
    private static final class Draft {
        private Optional<Path> data = Optional.empty();
        private Durability durability = Durability.DURABLE;
        private Optional<Identity> identity = Optional.empty();
        private Optional<Address> listen = Optional.empty();
        private Optional<Path> history = Optional.empty();
        private boolean isHistoryOff;
        private EngineSettings settings = EngineSettings.DEFAULT;
        private Optional<Duration> historyMaxAge = Optional.empty();
        private OptionalLong historyMaxBytes = OptionalLong.empty();
        private ConnectionLimits limits = ConnectionLimits.DEFAULT;

        private Draft() {}

        private Draft(ReplicaOptions options) {
            data = options.data;
            durability = options.durability;
            identity = options.identity;
            listen = options.listen;
            history = options.history;
            isHistoryOff = options.isHistoryOff;
            settings = options.settings;
            historyMaxAge = options.historyMaxAge;
            historyMaxBytes = options.historyMaxBytes;
            limits = options.limits;
        }
    }

    /**
     * The quotas for incoming connections, which protect a replica against denial of service. Established connections
     * to other replicas do not count against any quota. A replica lowers the quotas if they would use more than half of
     * its free file descriptors.
     *
     * <pre>{@code
     * var limits = ReplicaOptions.ConnectionLimits.DEFAULT.withClientsPerAddress(100);
     * ReplicaOptions options = ReplicaOptions.DEFAULT.withLimits(limits);
     * }</pre>
     *
     * <p>Instances are immutable and thread-safe. Start from {@link #DEFAULT}; each {@code with} method returns a
     * modified copy.
     */
    public static final class ConnectionLimits {
        /** The default limits. Each {@code with} method documents its default value. */
        public static final ConnectionLimits DEFAULT = new ConnectionLimits(new Draft());

        /** Eight addresses with unfinished handshakes, and the status connections. */
        private static final int HANDSHAKE_QUOTAS = 9;

        private final Duration deadline;
        private final int handshakesPerAddress;
        private final int clientsPerAddress;
        private final int clients;

        private ConnectionLimits(Draft draft) {
            deadline = draft.deadline;
            handshakesPerAddress = draft.handshakesPerAddress;
            clientsPerAddress = draft.clientsPerAddress;
            clients = draft.clients;
        }

        /**
         * Returns how long a handshake may take, and how long a connection may go without a complete frame.
         *
         * @return the value set by {@link #withDeadline}, or its default
         */
        public Duration deadline() {
            return deadline;
        }

        /**
         * Returns the maximum number of unfinished handshakes from one IP address.
         *
         * @return the value set by {@link #withHandshakesPerAddress}, or its default
         */
        public int handshakesPerAddress() {
            return handshakesPerAddress;
        }

        /**
         * Returns the maximum number of client connections from one IP address.
         *
         * @return the value set by {@link #withClientsPerAddress}, or its default
         */
        public int clientsPerAddress() {
            return clientsPerAddress;
        }

        /**
         * Returns the maximum number of client connections from all addresses together.
         *
         * @return the value set by {@link #withClients}, or its default
         */
        public int clients() {
            return clients;
        }

        /**
         * Sets how long a handshake may take, and how long a connection may go without a complete frame. The replica
         * closes a connection that exceeds this time. The default is 10 seconds.
         *
         * @param duration the time limit, from 2 seconds to 24 days; rounded down to milliseconds
         * @return a copy with the new value
         * @throws IllegalArgumentException if the value is out of range
         */
        public ConnectionLimits withDeadline(Duration duration) {
            return changed(draft -> draft.deadline = OptionTimes.wholeMillis(duration, 2_000, "a deadline"));
        }

        /**
         * Sets the maximum number of unfinished handshakes from one IP address. The default is 32.
         *
         * <p>Three other limits derive from this value. One address may start {@code 4 * count} handshakes per second.
         * All addresses together may have {@code 8 * count} unfinished handshakes. The replica keeps up to
         * {@code count} connections for status requests.
         *
         * @param count the number of handshakes, at least 1
         * @return a copy with the new value
         * @throws IllegalArgumentException if the value is out of range
         */
        public ConnectionLimits withHandshakesPerAddress(int count) {
            checkArgument(count >= 1, "expected a quota of at least 1, got %s", count);
            return changed(draft -> draft.handshakesPerAddress = count);
        }

        /**
         * Sets the maximum number of client connections from one IP address. The default is 1,024.
         *
         * @param count the number of connections, at least 1
         * @return a copy with the new value
         * @throws IllegalArgumentException if the value is out of range
         */
        public ConnectionLimits withClientsPerAddress(int count) {
            checkArgument(count >= 1, "expected a quota of at least 1, got %s", count);
            return changed(draft -> draft.clientsPerAddress = count);
        }

        /**
         * Sets the maximum number of client connections from all addresses together. The default is 4,096.
         *
         * @param count the number of connections, at least 1
         * @return a copy with the new value
         * @throws IllegalArgumentException if the value is out of range
         */
        public ConnectionLimits withClients(int count) {
            checkArgument(count >= 1, "expected a quota of at least 1, got %s", count);
            return changed(draft -> draft.clients = count);
        }

        /**
         * Lowers these limits so that incoming connections use at most half of the free file descriptors. The other
         * half remains for the log, the connections to other replicas and the application.
         *
         * @param freeDescriptors the number of file descriptors that the process can still open
         * @return the lowered limits
         */
        @API(status = API.Status.INTERNAL)
        public ConnectionLimits within(long freeDescriptors) {
            long incoming = freeDescriptors / 2;
            int handshakes = (int) Math.max(4, Math.min(handshakesPerAddress, incoming / (3 * HANDSHAKE_QUOTAS)));
            int all = (int) Math.max(1, Math.min(clients, incoming - (long) HANDSHAKE_QUOTAS * handshakes));
            return withHandshakesPerAddress(Math.min(handshakesPerAddress, handshakes))
                    .withClientsPerAddress(Math.min(clientsPerAddress, all))
                    .withClients(all);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof ConnectionLimits that && values().equals(that.values());
        }

        @Override
        public int hashCode() {
            return values().hashCode();
        }

        @Override
        public String toString() {
            return "ConnectionLimits" + values();
        }

        private ImmutableMap<String, Object> values() {
            return ImmutableMap.of(
                    "deadline", deadline,
                    "handshakesPerAddress", handshakesPerAddress,
                    "clientsPerAddress", clientsPerAddress,
                    "clients", clients);
        }

        private ConnectionLimits changed(Consumer<Draft> change) {
            Draft draft = new Draft(this);
            change.accept(draft);
            return new ConnectionLimits(draft);
        }

        /** The mutable values of the next copy, initialized to the defaults. */
        private static final class Draft {
            private Duration deadline = Duration.ofSeconds(10);
            private int handshakesPerAddress = 32;
            private int clientsPerAddress = 1_024;
            private int clients = 4_096;

            private Draft() {}

            private Draft(ConnectionLimits original) {
                deadline = original.deadline;
                handshakesPerAddress = original.handshakesPerAddress;
                clientsPerAddress = original.clientsPerAddress;
                clients = original.clients;
            }
        }
    }
}
