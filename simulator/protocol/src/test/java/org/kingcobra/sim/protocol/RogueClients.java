package org.kingcobra.sim.protocol;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** Clients outside the workload, which send arbitrary requests under keys of their own or under none. */
public final class RogueClients {
    private final SimGroup group;
    private final NumberedOperations requested;
    private final TreeMap<Integer, Identity> identities = new TreeMap<>();

    RogueClients(SimGroup group, NumberedOperations requested) {
        this.group = group;
        this.requested = requested;
    }

    /** Sends all replicas an ordering message and a reply from a client's node. */
    public void saysAsAReplica(int client, Message message) {
        for (int to = 0; to < group.replicaCount(); to++) {
            group.network().transmit(group.replicaCount() + client, to, new SimMessage.Ordering(message));
            group.network()
                    .transmit(
                            group.replicaCount() + client, to, new SimMessage.Answer(SignedReply.getDefaultInstance()));
        }
    }

    /** Sends any bytes as an envelope to one replica. */
    public void request(int to, ByteString envelope) {
        group.network().transmit(group.replicaCount(), to, new SimMessage.Request(envelope));
    }

    /** Sends any bytes as an envelope to all replicas. */
    public void request(ByteString envelope) {
        for (int to = 0; to < group.replicaCount(); to++) {
            request(to, envelope);
        }
    }

    /** An envelope of a rogue client, with any operation number. */
    public ByteString envelope(int rogue, long operation, String words) {
        return ofClient(
                rogue,
                operation,
                NumberedOperations.SERVICE_TAG,
                ByteString.copyFromUtf8(NumberedOperations.ROGUE + words));
    }

    /** Any payload of such a client, for any service. */
    public ByteString ofClient(int rogue, long operation, int service, ByteString payload) {
        Identity signer = identities.computeIfAbsent(
                rogue, number -> group.identities().keys().identity("rogue " + number));
        return signed(signer, operation, service, payload);
    }

    /** An envelope under a replica's key. */
    public ByteString ofReplica(int replicaId, long operation, int service, ByteString payload) {
        return signed(group.identities().replica(replicaId), operation, service, payload);
    }

    private ByteString signed(Identity signer, long operation, int service, ByteString payload) {
        List<RequestedOperation> operations = List.of(new RequestedOperation(service, payload));
        long floor = Math.max(1, operation);
        ByteString bytes = new EnvelopeSigner(group.identities().groupId(), signer).sign(operation, floor, operations);
        Envelope envelope = new Envelope(
                bytes,
                Digest.of(bytes),
                ClientInstance.sole(signer.id()),
                operation,
                floor,
                Limits.ENVELOPE_LIFETIME_MICROS,
                operations);
        group.log().publish(new Signed(group.nowMicros(), group.replicaCount(), envelope, false));
        return bytes;
    }

    /** The most times that an honest replica has executed a rogue's operation. A state transfer skips executions. */
    public long granted(String words) {
        return IntStream.range(0, group.replicaCount())
                .filter(replicaId -> !group.faultBudget().isByzantine(replicaId))
                .mapToLong(replicaId -> granted(replicaId, words))
                .max()
                .orElse(0);
    }

    /** How often a replica has executed a rogue's operation. */
    public long granted(int replicaId, String words) {
        return requested.executed(replicaId).stream()
                .filter((NumberedOperations.ROGUE + words)::equals)
                .count();
    }
}
