package org.kingcobra.bft.internal.runtime.net;

import java.util.Optional;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.internal.util.wire.LinkHelloOrBuilder;
import org.kingcobra.bft.model.Digest;

/** Judges the first frames of a connection. Each method returns the reason for a refusal, if there is one. */
final class HandshakeCheck {
    private HandshakeCheck() {}

    /** Both sides need the same format, and two replicas the same release. */
    static Optional<String> mismatch(LinkHelloOrBuilder own, LinkHello peers) {
        boolean isOfReplicas = peers.getLane() == Lane.ORDER_LANE || peers.getLane() == Lane.BULK_LANE;
        if (isOfReplicas && own.getRelease() != peers.getRelease()) {
            return Optional.of("one replica runs " + Release.describe(own.getRelease()) + ", and the other "
                    + Release.describe(Math.max(Release.FIRST, peers.getRelease())) + ": see " + Release.PAGE);
        }
        if (own.getFormat() != peers.getFormat()) {
            return Optional.of("incompatible format versions: one side uses version " + own.getFormat()
                    + ", and the other version " + peers.getFormat() + ": run the same release on both");
        }
        return Optional.empty();
    }

    /** A client that knows a history is served in no other, because its commands would take effect on another state. */
    static Optional<String> otherHistory(LinkHelloOrBuilder replica, LinkHello client) {
        if (client.getLane() != Lane.CLIENT_LANE
                || client.getHistory().isEmpty()
                || client.getHistory().equals(replica.getHistory())) {
            return Optional.empty();
        }
        return Optional.of(
                replica.getHistory().isEmpty()
                        ? "the replica has an empty folder, and no history yet"
                        : "the replica runs history " + new Digest(replica.getHistory()).abbreviated()
                                + ", and the client expects another: run 'kingcobra status'");
    }

    /** The answer to a dialer must come from the key that holds the replica id now. */
    static Optional<String> judgeAnswer(Connection connection, LinkHelloOrBuilder own) {
        PeerLink link = connection.link;
        if (link == null || link.isEnded()) {
            return Optional.of("no link needs the connection");
        } else if (!link.key.equals(connection.key())) {
            return Optional.of("the process at its address has the wrong key: "
                    + connection.key().abbreviated() + " instead of " + link.key.abbreviated()
                    + ". Check the addresses in group.yaml");
        } else if (!connection.hello().getRefusal().isEmpty()) {
            return Optional.of("it refused: " + connection.hello().getRefusal());
        }
        return mismatch(own, connection.hello());
    }
}
