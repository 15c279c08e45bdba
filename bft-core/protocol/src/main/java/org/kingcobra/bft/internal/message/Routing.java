package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import java.util.BitSet;
import java.util.Optional;
import org.kingcobra.bft.model.ClientInstance;

/**
 * Specifies which replica receives a small client request (envelope), and which replicas reply to it.
 *
 * <p>Sending to the leader alone and naming f+1 repliers saves messages in the normal case. The client signs the
 * routing together with its operations, so a faulty leader cannot change it. Routing never affects the result of
 * execution. See rule 23 in {@code docs/internals/protocol.md}.
 *
 * @param leader the replica that the client believes to be the leader, or {@link #UNKNOWN}
 * @param repliers one bit for each replica that is to answer, lowest bit first. If it is empty, the envelope went to
 *     all replicas, and all answer
 */
public record Routing(ClientInstance client, int leader, ByteString repliers) {
    public static final int UNKNOWN = -1;

    /** An envelope with more bytes of operations has no routing. It goes to all, which spares the leader its copies. */
    public static final int OPERATION_BYTES_MAX = 4 << 10;

    public static Routing toAll(ClientInstance client, int leader) {
        return new Routing(client, leader, ByteString.EMPTY);
    }

    public static Routing toLeader(ClientInstance client, int leader, BitSet repliers) {
        return new Routing(client, leader, ByteString.copyFrom(repliers.toByteArray()));
    }

    /** The routing of an envelope; empty if it has none, or is no envelope. This checks no signature. */
    public static Optional<Routing> of(ByteString envelope) {
        return EnvelopeHeader.of(envelope).map(EnvelopeHeader::routing);
    }

    /** Whether the envelope went to the leader alone, so that followers do not have it. */
    public boolean isToLeader() {
        return !repliers.isEmpty();
    }

    /** Whether the replica is to answer without being asked again. */
    public boolean names(int replica) {
        int index = replica / Byte.SIZE;
        return !isToLeader() || (index < repliers.size() && (repliers.byteAt(index) >> (replica % Byte.SIZE) & 1) == 1);
    }
}
