package org.kingcobra.bft;

import java.time.Duration;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.GroupStatus;

/**
 * Static methods that connect to a group over the network. They require {@code io.netty:netty-handler} 4.1 or 4.2 on
 * the class path. For a group inside this JVM, use {@link ReplicaGroup#client} instead.
 *
 * <pre>{@code
 * GroupConfig config = GroupConfig.load(Path.of("group/group.yaml"));
 * try (Client client = Clients.connect(config, config.identity("alice"))) {
 *     client.awaitConnected();
 *     client.call(new Buy("Hamlet", 2));
 * }
 * }</pre>
 *
 * <p>This class is thread-safe. See docs/how-to/deploy.md for setting up a group.
 */
@API(status = API.Status.STABLE)
public final class Clients {
    private Clients() {}

    /**
     * Creates a client with the default options. See {@link #connect(GroupConfig, Identity, ClientOptions)} for
     * details.
     *
     * @param config the addresses and public keys of the group's replicas
     * @param identity the key pair with which the client authenticates and signs
     * @return a new client, which the caller must close
     * @throws GroupStartException if Netty is not on the class path
     */
    public static Client connect(GroupConfig config, Identity identity) {
        return connect(config, identity, ClientOptions.DEFAULT);
    }

    /**
     * Creates a client that connects to every replica in the background. This method returns immediately, and the
     * client reconnects automatically until it is closed.
     *
     * <p>Calls on the client wait until a quorum of replicas is reachable. If the timeout expires first, they fail with
     * {@link NotSentException}, whose message lists the cause for each replica. If the group rejects the identity, they
     * fail with {@link ClientNotPermittedException}. Call {@link Client#awaitConnected} to detect both problems at
     * startup.
     *
     * <p>Up to 64 clients with the same identity can be connected at a time, from one process or several. They share
     * that identity's quotas.
     *
     * @param config the addresses and public keys of the group's replicas
     * @param identity the key pair with which the client authenticates and signs
     * @param options the client's timeouts and batching settings
     * @return a new client, which the caller must close
     * @throws GroupStartException if Netty is not on the class path
     */
    public static Client connect(GroupConfig config, Identity identity, ClientOptions options) {
        return Replicas.network().connect(config, identity, options);
    }

    /**
     * Asks every replica for its status. This health check requires neither a key nor a quorum.
     *
     * <p>The call can take longer than the timeout, because delays inside this process, such as slow TLS handshakes,
     * are not counted.
     *
     * @param config the addresses and public keys of the group's replicas
     * @param timeout how long to wait for a replica before reporting it as down
     * @return the status of each replica
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static GroupStatus status(GroupConfig config, Duration timeout) {
        return status(config, Identities.generate(), timeout);
    }

    /**
     * Asks every replica like {@link #status(GroupConfig, Duration)}, with a key. Only a key of the authority or of a
     * replica also gets each party's {@linkplain GroupStatus.SelfReport#threadTime thread time}.
     *
     * @param config the addresses and public keys of the group's replicas
     * @param identity the key that asks
     * @param timeout how long to wait for a replica before reporting it as down
     * @return the status of each replica
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static GroupStatus status(GroupConfig config, Identity identity, Duration timeout) {
        return Replicas.network().status(config, identity, timeout);
    }
}
