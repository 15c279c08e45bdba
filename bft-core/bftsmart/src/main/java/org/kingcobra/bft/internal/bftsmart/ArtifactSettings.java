package org.kingcobra.bft.internal.bftsmart;

import bftsmart.reconfiguration.ServerViewController;
import bftsmart.reconfiguration.util.Configuration;
import bftsmart.reconfiguration.util.HostsConfig;
import bftsmart.reconfiguration.util.RsaKeyLoader;
import bftsmart.reconfiguration.util.TOMConfiguration;
import bftsmart.reconfiguration.views.MemoryBasedViewStorage;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.ServerSocket;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.bytes.JdkProvider;
import org.kingcobra.bft.model.GroupSize;

/** The artifact's configuration, in memory. */
public final class ArtifactSettings {
    /** A mark that is never reached. The guard decides how far a replica may lag, and state is never transferred. */
    private static final String NEVER = Integer.toString(1 << 30);

    /** Messages queued for one peer or from all peers. */
    private static final String QUEUE_MESSAGES_MAX = "20000";

    private ArtifactSettings() {}

    static TOMConfiguration of(int replica, GroupSize size, Addresses addresses, FreshKeys keys) {
        TOMConfiguration configuration = new TOMConfiguration(replica, properties(size), addresses);
        configuration.setRsaLoader(keys);
        refuseClients(configuration);
        return configuration;
    }

    private static Properties properties(GroupSize size) {
        Properties properties = new Properties(); // The artifact removes the properties that it reads.
        properties.putAll(Map.of(
                "system.servers.num",
                Integer.toString(size.n()),
                "system.servers.f",
                Integer.toString(size.f()),
                "system.bft",
                "true",
                "system.communication.useSenderThread",
                "true",
                "system.communication.useMACs",
                "1",
                "system.communication.useSignatures",
                "0",
                "system.communication.inQueueSize",
                QUEUE_MESSAGES_MAX,
                "system.communication.outQueueSize",
                QUEUE_MESSAGES_MAX,
                "system.ttp.id",
                Integer.toString(Integer.MAX_VALUE)));
        properties.putAll(Map.of(
                "system.totalordermulticast.timeout",
                "0", // LeaderWatch replaces this timer.
                "system.totalordermulticast.state_transfer",
                "false",
                "system.totalordermulticast.highMark",
                NEVER,
                "system.totalordermulticast.revival_highMark",
                NEVER,
                "system.totalordermulticast.timeout_highMark",
                NEVER,
                "system.shutdownhook",
                "false"));
        return properties;
    }

    /** Keeps the unused client port closed. The artifact opens it only if the MAC algorithm for clients exists. */
    private static void refuseClients(TOMConfiguration configuration) {
        set(Configuration.class, "hmacAlgorithm", configuration, "no port for clients");
    }

    /**
     * Sets a field that no setting reaches. It works on the module path too, because a jar without a descriptor opens
     * all its packages.
     */
    static void set(Class<?> owner, String name, Object target, Object value) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            field.set(target, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "expected bft-smart 0.0.8.RELEASE, which has the field " + owner.getSimpleName() + "." + name, e);
        }
    }

    /**
     * The addresses of a group's replicas while they connect. Afterwards no address resolves, so a broken link stays
     * broken. A crashed replica never returns, and another process may have taken its port.
     */
    static final class Addresses extends HostsConfig {
        private static final String LOOPBACK = "127.0.0.1";

        /** Nothing listens on port 0: dialing it is refused. */
        private static final int NOWHERE = 0;

        private volatile boolean isConnected;

        /** Takes one free port for each replica. Another process may take one before the replica does; then the start is repeated. */
        static Addresses free(int replicas) throws IOException {
            Addresses addresses = new Addresses();
            List<ServerSocket> held = new ArrayList<>();
            try {
                for (int replica = 0; replica < replicas; replica++) {
                    ServerSocket socket = new ServerSocket(0);
                    held.add(socket);
                    // The artifact listens for replicas on the port after the configured client port.
                    addresses.add(replica, LOOPBACK, socket.getLocalPort() - 1);
                }
            } finally {
                for (ServerSocket socket : held) {
                    socket.close();
                }
            }
            return addresses;
        }

        void markConnected() {
            isConnected = true;
        }

        /** The real port, for waking a listener or checking that it is closed. */
        int listeningPort(int replica) {
            return super.getServerToServerPort(replica);
        }

        @Override
        public int getServerToServerPort(int replica) {
            return isConnected ? NOWHERE : super.getServerToServerPort(replica);
        }
    }

    /**
     * The group as one replica's artifact sees it. When the artifact opens or closes its port, it also connects to or
     * disconnects from all listed replicas. So during the start this view lists only the replicas that it should act
     * on.
     */
    static final class ArtifactView extends ServerViewController {
        private static final int[] NOBODY = new int[0];

        private final int replica;
        private volatile int[] listed = NOBODY;

        ArtifactView(int replica, TOMConfiguration configuration) {
            super(configuration, new MemoryBasedViewStorage());
            this.replica = replica;
        }

        /** Lets the artifact open or close its port without touching any link. */
        void listNobody() {
            listed = NOBODY;
        }

        /**
         * Lists the replicas that it must dial. The others dial it, and the artifact keeps no half-open link for them.
         */
        void listLower() {
            listed = IntStream.range(0, replica).toArray();
        }

        void listAll() {
            listed = getCurrentViewProcesses();
        }

        @Override
        public int[] getCurrentViewAcceptors() {
            int[] now = listed;
            return now == null ? NOBODY : now; // The artifact's constructor calls this before the field is set.
        }
    }

    /** The keys of the links between one group's replicas. They are generated for the group and never stored. */
    public static final class FreshKeys implements RsaKeyLoader {
        private static final int RSA_BITS = 2_048;

        private final List<KeyPair> pairs;

        FreshKeys(int replicas) {
            pairs = IntStream.range(0, replicas)
                    .parallel()
                    .mapToObj(replica -> generate())
                    .toList();
        }

        /** A new RSA key pair of the size that the artifact expects. */
        public static KeyPair generate() {
            try {
                KeyPairGenerator generator =
                        KeyPairGenerator.getInstance("RSA", JdkProvider.of("SunRsaSign", "KeyPairGenerator", "RSA"));
                generator.initialize(RSA_BITS);
                return generator.generateKeyPair();
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("expected a Java runtime with RSA", e);
            }
        }

        @Override
        public PublicKey loadPublicKey(int replica) {
            return pairs.get(replica).getPublic();
        }

        @Override
        public PrivateKey loadPrivateKey(int replica) {
            return pairs.get(replica).getPrivate();
        }
    }
}
