package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.file.Path;
import java.util.Optional;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.model.Identity;

/**
 * The immutable options of one replica of a group on several machines. Replicas may differ in all of them. Start from
 * {@link #DEFAULT}, and change them with the {@code with} methods or a {@link Builder}.
 */
public final class ReplicaOptions {
    /** A durable replica whose key and folder lie in the key folder of its {@link GroupConfig}. */
    public static final ReplicaOptions DEFAULT = builder().build();

    private final Optional<Path> data;
    private final Durability durability;
    private final Optional<Identity> identity;
    private final Optional<Address> listen;
    private final Optional<Path> tls;
    private final Optional<Path> history;
    private final EngineSettings settings;
    private final ConnectionLimits limits;

    private ReplicaOptions(Builder builder) {
        data = builder.data;
        durability = builder.durability;
        identity = builder.identity;
        listen = builder.listen;
        tls = builder.tls;
        history = builder.history;
        settings = builder.settings;
        limits = builder.limits;
    }

    /** A builder that holds the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder that holds these options. */
    public Builder toBuilder() {
        return new Builder(this);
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

    /** The folder with the TLS key and certificate; empty if the replica makes its own. */
    public Optional<Path> tls() {
        return tls;
    }

    /** The folder in which the replica keeps all batches; empty if it keeps none. */
    public Optional<Path> history() {
        return history;
    }

    /** The replica's timeouts and format version. */
    public EngineSettings settings() {
        return settings;
    }

    /** The quotas for incoming connections. */
    public ConnectionLimits limits() {
        return limits;
    }

    /** A copy with {@link Builder#data}. */
    public ReplicaOptions withData(Path newData) {
        return toBuilder().data(newData).build();
    }

    /** A copy with {@link Builder#durability}. */
    public ReplicaOptions withDurability(Durability newDurability) {
        return toBuilder().durability(newDurability).build();
    }

    /** A copy with {@link Builder#identity}. */
    public ReplicaOptions withIdentity(Identity newIdentity) {
        return toBuilder().identity(newIdentity).build();
    }

    /** A copy with {@link Builder#listen}. */
    public ReplicaOptions withListen(Address newListen) {
        return toBuilder().listen(newListen).build();
    }

    /** A copy with {@link Builder#tls}. */
    public ReplicaOptions withTls(Path newTls) {
        return toBuilder().tls(newTls).build();
    }

    /** A copy with {@link Builder#history}. */
    public ReplicaOptions withHistory(Path newHistory) {
        return toBuilder().history(newHistory).build();
    }

    /** A copy with {@link Builder#settings}. */
    public ReplicaOptions withSettings(EngineSettings newSettings) {
        return toBuilder().settings(newSettings).build();
    }

    /** A copy with {@link Builder#limits}. */
    public ReplicaOptions withLimits(ConnectionLimits newLimits) {
        return toBuilder().limits(newLimits).build();
    }

    /** Collects the options of a replica. It is not thread-safe. */
    public static final class Builder {
        private Optional<Path> data = Optional.empty();
        private Durability durability = Durability.DURABLE;
        private Optional<Identity> identity = Optional.empty();
        private Optional<Address> listen = Optional.empty();
        private Optional<Path> tls = Optional.empty();
        private Optional<Path> history = Optional.empty();
        private EngineSettings settings = EngineSettings.DEFAULT;
        private ConnectionLimits limits = ConnectionLimits.DEFAULT;

        private Builder() {}

        private Builder(ReplicaOptions options) {
            data = options.data;
            durability = options.durability;
            identity = options.identity;
            listen = options.listen;
            tls = options.tls;
            history = options.history;
            settings = options.settings;
            limits = options.limits;
        }

        /** Sets the replica's folder. The default is {@code replica-N} in the key folder. */
        public Builder data(Path newData) {
            data = Optional.of(newData);
            return this;
        }

        /**
         * Sets when the log reaches the disk. The default is {@link Durability#DURABLE}.
         *
         * @throws IllegalArgumentException for {@link Durability#MEMORY}
         */
        public Builder durability(Durability newDurability) {
            checkArgument(
                    newDurability != Durability.MEMORY, "expected a mode that writes files, got %s", newDurability);
            durability = newDurability;
            return this;
        }

        /** Sets the replica's voting key. By default it is read from {@code replica-N.p12} in the key folder. */
        public Builder identity(Identity newIdentity) {
            identity = Optional.of(newIdentity);
            return this;
        }

        /**
         * Sets the address to bind. By default the replica binds the port of its own address: on loopback for a loopback
         * address, and otherwise on all interfaces.
         */
        public Builder listen(Address newListen) {
            listen = Optional.of(newListen);
            return this;
        }

        /**
         * Names a folder with the PEM files {@code tls.crt} and {@code tls.key}, which are read again when they change.
         * By default the replica makes and renews its TLS key itself.
         */
        public Builder tls(Path newTls) {
            tls = Optional.of(newTls);
            return this;
        }

        /**
         * Keeps every batch for ever in this folder, and fetches missing ones from peers that do the same. By default a replica
         * forgets a batch after some checkpoints. See docs/how-to/audit-the-history.md.
         */
        public Builder history(Path newHistory) {
            history = Optional.of(newHistory);
            return this;
        }

        /** Sets the timeouts and the format version. The sizes of batches and envelopes come from the group's rules instead. */
        public Builder settings(EngineSettings newSettings) {
            settings = newSettings;
            return this;
        }

        /** Sets the quotas for incoming connections. */
        public Builder limits(ConnectionLimits newLimits) {
            limits = newLimits;
            return this;
        }

        public ReplicaOptions build() {
            return new ReplicaOptions(this);
        }
    }

    /**
     * The quotas of a replica for incoming connections. Established links to other replicas count against no quota.
     * A replica lowers the quotas to what its process may open: see {@link #within}.
     *
     * @param deadlineMillis how long a handshake may take, and how long a connection may go without a complete frame
     * @param handshakesPerAddress unfinished handshakes from one IP address. It may begin four times as many each second.
     *     All addresses together may have eight times as many. As many status connections are kept
     * @param clientsPerAddress client connections from one IP address
     * @param clients client connections in all
     */
    public record ConnectionLimits(int deadlineMillis, int handshakesPerAddress, int clientsPerAddress, int clients) {
        public static final ConnectionLimits DEFAULT = new ConnectionLimits(10_000, 32, 1_024, 4_096);

        /** Eight addresses with unfinished handshakes, and the status connections. */
        private static final int HANDSHAKE_QUOTAS = 9;

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the deadline is below 2,000 ms, or a quota is below 1
         */
        public ConnectionLimits {
            checkArgument(deadlineMillis >= 2_000, "expected a deadline of at least 2000 ms, got %s", deadlineMillis);
            checkArgument(
                    handshakesPerAddress >= 1 && clientsPerAddress >= 1 && clients >= 1,
                    "expected quotas of at least 1, got %s, %s and %s",
                    handshakesPerAddress,
                    clientsPerAddress,
                    clients);
        }

        /**
         * These limits, lowered so that incoming connections take at most half of the free file descriptors. The other half
         * stays for the log, the links to other replicas and the program.
         */
        public ConnectionLimits within(long freeDescriptors) {
            long incoming = freeDescriptors / 2;
            int handshakes = (int) Math.max(4, Math.min(handshakesPerAddress, incoming / (3 * HANDSHAKE_QUOTAS)));
            int all = (int) Math.max(1, Math.min(clients, incoming - (long) HANDSHAKE_QUOTAS * handshakes));
            return new ConnectionLimits(
                    deadlineMillis, Math.min(handshakesPerAddress, handshakes), Math.min(clientsPerAddress, all), all);
        }
    }
}
