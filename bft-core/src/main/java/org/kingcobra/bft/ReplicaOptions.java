package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableMap;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.internal.util.CopyOnWrite;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Identity;

/**
 * The local options of one replica in a networked group, such as its data folder and listen address. Each replica of a
 * group may use different options.
 *
 * <pre>{@code
 * ReplicaOptions options = ReplicaOptions.DEFAULT
 *         .withData(Path.of("/var/lib/tickets"))
 *         .withListen(Address.parse("0.0.0.0:7000"));
 * ReplicaServer replica = Replicas.join(config, 2, options, Services.mount(Tickets::new));
 * }</pre>
 *
 * <p>Instances are immutable and thread-safe. Start from {@link #DEFAULT}; each {@code with} method returns a modified
 * copy.
 */
@API(status = API.Status.STABLE)
public final class ReplicaOptions {
    /** The default options: a durable replica whose key file and data folder are in {@link GroupConfig#keyFolder}. */
    public static final ReplicaOptions DEFAULT = new ReplicaOptions(new Values());

    /** Never changed after construction, so this final field publishes it safely. */
    private final Values values;

    private ReplicaOptions(Values values) {
        this.values = values;
    }

    /**
     * Returns the replica's data folder.
     *
     * @return the folder, or empty for {@code replica-N} in the key folder
     */
    public Optional<Path> data() {
        return values.data;
    }

    /**
     * Returns whether the replica waits for its write-ahead log to reach the disk.
     *
     * @return the durability mode
     */
    public Durability durability() {
        return values.durability;
    }

    /**
     * Returns the key pair with which the replica signs its votes.
     *
     * @return the identity, or empty if it is read from {@code replica-N.p12} in the key folder
     */
    public Optional<Identity> identity() {
        return values.identity;
    }

    /**
     * Returns the local address that the replica binds.
     *
     * @return the address, or empty for the default of {@link #withListen}
     */
    public Optional<Address> listen() {
        return values.listen;
    }

    /**
     * Returns the folder in which the replica archives all batches.
     *
     * @return the folder, or empty if none was set explicitly
     */
    public Optional<Path> history() {
        return values.history;
    }

    /**
     * Returns whether the history was disabled by {@link #withoutHistory}.
     *
     * @return {@code true} if the replica keeps no history, even in a group of parties
     */
    public boolean isHistoryOff() {
        return values.isHistoryOff && values.history.isEmpty();
    }

    /**
     * Returns the retention period of the history.
     *
     * @return the age at which batches are deleted, or empty for no limit
     */
    public Optional<Duration> historyMaxAge() {
        return values.historyMaxAge;
    }

    /**
     * Returns the size limit of the history.
     *
     * @return the limit in bytes, or empty for no limit
     */
    public OptionalLong historyMaxBytes() {
        return values.historyMaxBytes;
    }

    /**
     * Returns the replica's consensus timeouts.
     *
     * @return the engine settings
     */
    public EngineSettings settings() {
        return values.settings;
    }

    /**
     * Returns the quotas for incoming connections.
     *
     * @return the connection limits
     */
    public ConnectionLimits limits() {
        return values.limits;
    }

    /**
     * Returns the voters that the replica does not wait for at its start.
     *
     * @return the date of each declaration, by replica id
     */
    public Map<Integer, LocalDate> lostVoters() {
        return values.lostVoters;
    }

    /**
     * Sets the folder for the replica's write-ahead log and state. The default is {@code replica-N} in
     * {@link GroupConfig#keyFolder}, where N is the replica id.
     *
     * @param newData the data folder
     * @return a copy with the new value
     */
    public ReplicaOptions withData(Path newData) {
        return changed(draft -> draft.data = Optional.of(newData));
    }

    /**
     * Sets whether the replica waits for its write-ahead log to reach the disk before it votes. With
     * {@link Durability#ASYNC} it does not wait, so a crash makes the replica amnesiac.
     *
     * @param newDurability {@link Durability#DURABLE}, which is the default, or {@link Durability#ASYNC}
     * @return a copy with the new value
     * @throws IllegalArgumentException if the durability is {@link Durability#MEMORY}
     */
    public ReplicaOptions withDurability(Durability newDurability) {
        checkArgument(newDurability != Durability.MEMORY, "expected a mode that writes files, got %s", newDurability);
        return changed(draft -> draft.durability = newDurability);
    }

    /**
     * Sets the key pair with which the replica signs its votes. By default, the replica reads {@code replica-N.p12}
     * from {@link GroupConfig#keyFolder}.
     *
     * @param newIdentity the replica's key pair
     * @return a copy with the new value
     */
    public ReplicaOptions withIdentity(Identity newIdentity) {
        return changed(draft -> draft.identity = Optional.of(newIdentity));
    }

    /**
     * Sets the local address that the replica binds. By default, the replica uses the port of its address in the
     * {@link GroupConfig}. It listens on all interfaces, unless that address is a loopback address.
     *
     * @param newListen the local address and port
     * @return a copy with the new value
     */
    public ReplicaOptions withListen(Address newListen) {
        return changed(draft -> draft.listen = Optional.of(newListen));
    }

    /**
     * Makes the replica keep a <i>history</i>, which is an archive of every batch of commands for later audits. The
     * replica fetches missing batches from peers that also keep one.
     *
     * <p>In a group run by several organizations (parties), the default location of the batch archive is the subfolder
     * {@code history} of the data folder. Other groups keep no archive by default. See
     * docs/how-to/prove-and-audit.md.
     *
     * @param newHistory the history folder
     * @return a copy with the new value
     */
    public ReplicaOptions withHistory(Path newHistory) {
        return changed(draft -> draft.history = Optional.of(newHistory));
    }

    /**
     * Disables the history, the replica's archive of executed batches. This applies even in a group that several
     * organizations run, where it is enabled by default. {@link Client#renewReceipt} works only while a quorum of
     * replicas keeps a history.
     *
     * @return a copy with the history disabled
     */
    public ReplicaOptions withoutHistory() {
        return changed(draft -> {
            draft.history = Optional.empty();
            draft.isHistoryOff = true;
        });
    }

    /**
     * Limits how long the history, the replica's audit archive, retains a batch of commands. By default, batches are
     * kept forever. Batches after the latest checkpoint are never deleted. A deleted batch cannot be audited, and the
     * replica can no longer re-sign receipts (proofs of answers) for it after a key rotation.
     *
     * @param age the retention period, measured in the group's agreed time; at least one day
     * @return a copy with the new value
     * @throws IllegalArgumentException if the age is less than one day
     */
    public ReplicaOptions withHistoryMaxAge(Duration age) {
        checkArgument(
                age.toDays() >= 1,
                "expected a history age of at least a day, got %s, after which batches would be deleted for good: check its unit, where m means minutes",
                age);
        return withTestHistoryMaxAge(age);
    }

    /**
     * Limits the age of the history like {@link #withHistoryMaxAge}, for a test that cannot wait for a day.
     *
     * @param age the retention period; at least one second
     * @return a copy with the new value
     * @throws IllegalArgumentException if the age is less than one second
     */
    @API(status = API.Status.EXPERIMENTAL)
    public ReplicaOptions withTestHistoryMaxAge(Duration age) {
        checkArgument(age.toSeconds() >= 1, "expected a history age of at least 1 s, got %s", age);
        return changed(draft -> draft.historyMaxAge = Optional.of(age));
    }

    /**
     * Limits the size of the history, the replica's archive of executed batches. It is unlimited by default. Above the
     * limit, the replica deletes the oldest batches, with the consequences described at {@link #withHistoryMaxAge}. If
     * both limits are set, both apply.
     *
     * @param bytes the maximum size in bytes; at least 1 GB, which is 10^9 bytes
     * @return a copy with the new value
     * @throws IllegalArgumentException if the size is less than 1 GB
     */
    public ReplicaOptions withHistoryMaxBytes(long bytes) {
        checkArgument(
                bytes >= 1_000_000_000,
                "expected a history size of at least 1 GB, got %s bytes, beyond which batches would be deleted for good: check its unit",
                bytes);
        return withTestHistoryMaxBytes(bytes);
    }

    /**
     * Limits the size of the history like {@link #withHistoryMaxBytes}, for a test that cannot write a gigabyte.
     *
     * @param bytes the maximum size in bytes; at least 16 KiB
     * @return a copy with the new value
     * @throws IllegalArgumentException if the size is less than 16 KiB
     */
    @API(status = API.Status.EXPERIMENTAL)
    public ReplicaOptions withTestHistoryMaxBytes(long bytes) {
        checkArgument(bytes >= 16 << 10, "expected a history size of at least 16 KiB, got %s bytes", bytes);
        return changed(draft -> draft.historyMaxBytes = OptionalLong.of(bytes));
    }

    /**
     * Sets the consensus timeouts. The replica ignores the batch and client message (envelope) sizes in these settings,
     * and uses those of {@link GroupConfig#rules}, which all replicas share.
     *
     * @param newSettings the settings; the default is {@link EngineSettings#DEFAULT}
     * @return a copy with the new value
     */
    public ReplicaOptions withSettings(EngineSettings newSettings) {
        return changed(draft -> draft.settings = newSettings);
    }

    /**
     * Sets the quotas for incoming connections.
     *
     * @param newLimits the quotas; the default is {@link ConnectionLimits#DEFAULT}
     * @return a copy with the new value
     */
    public ReplicaOptions withLimits(ConnectionLimits newLimits) {
        return changed(draft -> draft.limits = newLimits);
    }

    /**
     * Lets the replica start without absent voters. A replica whose folder is empty or more than 15 minutes old otherwise
     * waits for all voters, unless the group already runs. Any commands that only an absent voter holds are lost, so make
     * sure that the other folders are neither copies nor the wrong volumes. See docs/how-to/recover.md.
     *
     * @param declarations today's date, by the id of each absent voter. A declaration counts only within a day of its
     *     date, so a forgotten one does not cover a later accident. {@code kingcobra lost-voter} needs no restart
     * @return a copy with the new value
     */
    public ReplicaOptions withLostVoters(Map<Integer, LocalDate> declarations) {
        return changed(draft -> draft.lostVoters = ImmutableMap.copyOf(declarations));
    }

    private ReplicaOptions changed(Consumer<Values> change) {
        return new ReplicaOptions(values.copyWith(change));
    }

    /** Initialized to the defaults. Only {@code changed} modifies them, in a copy that nobody else has seen. */
    private static final class Values extends CopyOnWrite<Values> {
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
        private ImmutableMap<Integer, LocalDate> lostVoters = ImmutableMap.of();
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
        public static final ConnectionLimits DEFAULT = new ConnectionLimits(new LimitsValues());

        /** Eight addresses with unfinished handshakes, and the status connections. */
        private static final int HANDSHAKE_QUOTAS = 9;

        /** Never changed after construction, so this final field publishes it safely. */
        private final LimitsValues values;

        private ConnectionLimits(LimitsValues values) {
            this.values = values;
        }

        /**
         * Returns how long a handshake may take, and how long a connection may go without a complete frame.
         *
         * @return the value set by {@link #withDeadline}, or its default
         */
        public Duration deadline() {
            return values.deadline;
        }

        /**
         * Returns the maximum number of unfinished handshakes from one IP address.
         *
         * @return the value set by {@link #withHandshakesPerAddress}, or its default
         */
        public int handshakesPerAddress() {
            return values.handshakesPerAddress;
        }

        /**
         * Returns the maximum number of client connections from one IP address.
         *
         * @return the value set by {@link #withClientsPerAddress}, or its default
         */
        public int clientsPerAddress() {
            return values.clientsPerAddress;
        }

        /**
         * Returns the maximum number of client connections from all addresses together.
         *
         * @return the value set by {@link #withClients}, or its default
         */
        public int clients() {
            return values.clients;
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
            int handshakes = (int) Math.max(4, Math.min(handshakesPerAddress(), incoming / (3 * HANDSHAKE_QUOTAS)));
            int all = (int) Math.max(1, Math.min(clients(), incoming - (long) HANDSHAKE_QUOTAS * handshakes));
            return withHandshakesPerAddress(Math.min(handshakesPerAddress(), handshakes))
                    .withClientsPerAddress(Math.min(clientsPerAddress(), all))
                    .withClients(all);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof ConnectionLimits that && byName().equals(that.byName());
        }

        @Override
        public int hashCode() {
            return byName().hashCode();
        }

        @Override
        public String toString() {
            return "ConnectionLimits" + byName();
        }

        private ImmutableMap<String, Object> byName() {
            return ImmutableMap.of(
                    "deadline", values.deadline,
                    "handshakesPerAddress", values.handshakesPerAddress,
                    "clientsPerAddress", values.clientsPerAddress,
                    "clients", values.clients);
        }

        private ConnectionLimits changed(Consumer<LimitsValues> change) {
            return new ConnectionLimits(values.copyWith(change));
        }

        /** Initialized to the defaults. Only {@code changed} modifies them, in a copy that nobody else has seen. */
        private static final class LimitsValues extends CopyOnWrite<LimitsValues> {
            private Duration deadline = Duration.ofSeconds(10);
            private int handshakesPerAddress = 32;
            private int clientsPerAddress = 1_024;
            private int clients = 4_096;
        }
    }
}
