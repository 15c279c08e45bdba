package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.file.Path;
import java.util.Optional;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.model.Identity;

/**
 * How one replica of a group on several machines runs. Replicas may differ in all of it. Start from {@link #DEFAULT}.
 *
 * @param data its folder; empty takes {@code replica-N} in the key folder
 * @param identity its voting key; empty reads {@code replica-N.p12} in the key folder
 * @param listen where it binds. Empty takes the port of its address: on loopback for a loopback address, otherwise on
 *     all interfaces
 * @param tls a folder with the PEM files {@code tls.crt} and {@code tls.key}, which are read again when they change.
 *     Empty lets the replica make and renew its TLS key itself
 * @param settings its leader timeout and format version. The sizes of batches and envelopes come from the group's rules
 */
public record ReplicaOptions(
        Optional<Path> data,
        Durability durability,
        Optional<Identity> identity,
        Optional<Address> listen,
        Optional<Path> tls,
        EngineSettings settings,
        ConnectionLimits limits) {
    public static final ReplicaOptions DEFAULT = new ReplicaOptions(
            Optional.empty(),
            Durability.DURABLE,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            EngineSettings.DEFAULT,
            ConnectionLimits.DEFAULT);

    /**
     * What connections may take of a replica. Established links to other replicas count against no quota.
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

    public ReplicaOptions {
        checkArgument(durability != Durability.MEMORY, "expected a mode that writes files, got %s", durability);
    }

    public ReplicaOptions withData(Path newData) {
        return new ReplicaOptions(Optional.of(newData), durability, identity, listen, tls, settings, limits);
    }

    public ReplicaOptions withDurability(Durability newDurability) {
        return new ReplicaOptions(data, newDurability, identity, listen, tls, settings, limits);
    }

    public ReplicaOptions withIdentity(Identity newIdentity) {
        return new ReplicaOptions(data, durability, Optional.of(newIdentity), listen, tls, settings, limits);
    }

    public ReplicaOptions withListen(Address newListen) {
        return new ReplicaOptions(data, durability, identity, Optional.of(newListen), tls, settings, limits);
    }

    public ReplicaOptions withTls(Path newTls) {
        return new ReplicaOptions(data, durability, identity, listen, Optional.of(newTls), settings, limits);
    }

    public ReplicaOptions withSettings(EngineSettings newSettings) {
        return new ReplicaOptions(data, durability, identity, listen, tls, newSettings, limits);
    }

    public ReplicaOptions withLimits(ConnectionLimits newLimits) {
        return new ReplicaOptions(data, durability, identity, listen, tls, settings, newLimits);
    }
}
