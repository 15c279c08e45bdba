package org.kingcobra.bft;

import java.time.Duration;
import org.kingcobra.bft.model.Identity;

/** Connects to groups on several machines. It needs {@code io.netty:netty-handler} 4.1 or 4.2 (docs/network.md). */
public final class Clients {
    private Clients() {}

    /** As {@link #connect(GroupConfig, Identity, ClientOptions)}, with the default options. */
    public static Client connect(GroupConfig config, Identity identity) {
        return connect(config, identity, ClientOptions.DEFAULT);
    }

    /**
     * Connects to every replica, and returns when a quorum has answered. The client reconnects by itself until it is closed.
     *
     * <p>The identity may have been used before: the client learns its next operation number from the replicas. An
     * identity has one client at a time. A newer one ends the older, which then throws {@link GroupStoppedException}.
     *
     * @throws NotSentException if no quorum answers within the options' timeout. The message gives each replica's reason
     * @throws ClientNotPermittedException if the group's client policy does not serve the identity
     * @throws GroupStartException if Netty is not on the class path
     */
    public static Client connect(GroupConfig config, Identity identity, ClientOptions options) {
        return Replicas.network().connect(config, identity, options);
    }

    /** Asks every replica how it stands. One that is silent for the timeout is down. It needs no key and no quorum. */
    public static GroupStatus status(GroupConfig config, Duration timeout) {
        return Replicas.network().status(config, timeout);
    }
}
