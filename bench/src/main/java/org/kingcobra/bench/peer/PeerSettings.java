package org.kingcobra.bench.peer;

import bftsmart.reconfiguration.util.HostsConfig;
import bftsmart.reconfiguration.util.RsaKeyLoader;
import bftsmart.reconfiguration.util.TOMConfiguration;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.Map;
import java.util.Properties;
import org.kingcobra.bft.internal.bftsmart.ArtifactSettings.FreshKeys;

/** The artifact's default configuration, except for settings that would slow it down or leave files. */
final class PeerSettings {

    private final HostsConfig hosts;
    private final boolean areClientsSigned;
    private final OneKey keys = new OneKey();

    PeerSettings(HostsConfig hosts, boolean areClientsSigned) {
        this.areClientsSigned = areClientsSigned;
        this.hosts = hosts;
    }

    /** For a replica or a client. */
    TOMConfiguration of(int process) {
        TOMConfiguration configuration = new TOMConfiguration(process, properties(), hosts);
        configuration.setRsaLoader(keys);
        return configuration;
    }

    private Properties properties() {
        Properties properties = new Properties(); // the artifact removes the entries that it reads
        properties.putAll(Map.of(
                "system.servers.num", Integer.toString(BareGroup.REPLICAS),
                "system.servers.f", Integer.toString((BareGroup.REPLICAS - 1) / 3),
                "system.bft", "true",
                "system.shutdownhook", "false",
                "system.numnettyworkers", "2",
                "system.communication.useSenderThread", "true",
                "system.communication.useMACs", "1",
                "system.communication.useSignatures", areClientsSigned ? "1" : "0",
                "system.communication.inQueueSize", "100000",
                "system.communication.outQueueSize", "100000"));
        properties.putAll(Map.of(
                "system.totalordermulticast.maxbatchsize",
                "400",
                "system.totalordermulticast.timeout",
                "60000", // a busy machine must not make it change its leader
                "system.totalordermulticast.state_transfer",
                "false"));
        return properties;
    }

    /** The peer is not attacked, so all share one key. */
    private static final class OneKey implements RsaKeyLoader {
        private final KeyPair pair = FreshKeys.generate();

        @Override
        public PublicKey loadPublicKey(int process) {
            return pair.getPublic();
        }

        @Override
        public PrivateKey loadPrivateKey(int process) {
            return pair.getPrivate();
        }
    }
}
