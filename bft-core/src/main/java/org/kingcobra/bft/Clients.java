package org.kingcobra.bft;

import java.time.Duration;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.Identity;

/** Connects to groups on several machines. It needs {@code io.netty:netty-handler} 4.1 or 4.2 (docs/how-to/run-a-group.md). */
@API(status = API.Status.STABLE)
public final class Clients {
    private Clients() {}

    /** As {@link #connect(GroupConfig, Identity, ClientOptions)}, with the default options. */
    public static Client connect(GroupConfig config, Identity identity) {
        return connect(config, identity, ClientOptions.DEFAULT);
    }

    /**
     * Returns at once, and connects to every replica in the background. The client reconnects by itself until it is closed.
     *
     * <p>Operations wait for the first quorum, at most for the options' timeout. Then they fail with
     * {@link NotSentException}, whose message gives each replica's reason. If the group does not serve the identity, they
     * fail with {@link ClientNotPermittedException}. {@link Client#awaitConnected} reports both without an operation.
     *
     * <p>Up to 64 clients of one identity can be connected at the same time, in one process or in many. They share the
     * identity's quotas.
     *
     * @throws GroupStartException if Netty is not on the class path
     */
    public static Client connect(GroupConfig config, Identity identity, ClientOptions options) {
        return Replicas.network().connect(config, identity, options);
    }

    /**
     * Asks every replica for its status. A replica that is silent for the timeout is reported as down. The call needs
     * no key and no quorum.
     *
     * <p>Delays of this process, such as slow TLS handshakes, do not count towards the timeout. So the call can take longer.
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static GroupStatus status(GroupConfig config, Duration timeout) {
        return Replicas.network().status(config, timeout);
    }
}
