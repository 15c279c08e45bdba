package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchReplies;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.node.replica.PendingReads;
import org.kingcobra.bft.internal.node.replica.ReplyRouter;
import org.kingcobra.bft.internal.request.SpentEnvelope;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** Signs a simulated replica's replies and sends them to their clients, and sends hints to subscribers. */
final class SimReplyRouter implements ReplyRouter.Out {
    private final SimGroup group;
    private final int replicaId;
    private final ClockReporter clockReporter;
    private ReplyRouter router;

    /** @param clockReporter is notified of each executed command of a client */
    SimReplyRouter(SimGroup group, int replicaId, ClockReporter clockReporter) {
        this.group = group;
        this.replicaId = replicaId;
        this.clockReporter = clockReporter;
        this.router = new ReplyRouter(replicaId, group.identities().replica(replicaId), this);
    }

    /** A new run of the replica remembers no request and no answer. */
    void restart() {
        router = new ReplyRouter(replicaId, group.identities().replica(replicaId), this);
    }

    ReplyRouter router() {
        return router;
    }

    void answer(DecidedBatch batch, BatchOutcome execution) {
        if (execution.leaves().stream().anyMatch(leaf -> audience(leaf).isPresent())) {
            clockReporter.work();
        }
        router.onExecuted(
                batch, execution, BatchReplies.attestation(group.identities().genesis(), replicaId, execution));
    }

    @Override
    public void answer(BatchOutcome.Answer answer, Supplier<SignedReply> reply) {
        audience(answer)
                .ifPresent(client -> group.transport().send(replicaId, client, new SimMessage.Answer(reply.get())));
    }

    /** The node of the client that a leaf answers; empty for an event, or for a key that no simulated client has. */
    private Optional<Integer> audience(BatchOutcome.Answer leaf) {
        return leaf.client().map(ClientInstance::client).flatMap(group.clients()::nodeOf);
    }

    @Override
    public void hint(ClientInstance client, LeaderHint hint) {
        group.clients()
                .nodeOf(client.client())
                .ifPresent(node -> group.transport().send(replicaId, node, new SimMessage.Hint(hint)));
    }

    @Override
    public void hintAtEvents(String topic, long sequence) {
        SimMessage hint = new SimMessage.EventHint(new ReplicaNotice.EventHint(topic, sequence));
        group.clients().all().stream()
                .filter(client -> client.listensTo(topic))
                .forEach(client -> group.transport().send(replicaId, client.node(), hint));
    }

    /** Tells a client that the envelope which it has repeated is spent. */
    void spent(int client, SpentEnvelope envelope) {
        if (!group.isReplica(client)) {
            group.transport().send(replicaId, client, new SimMessage.Spent(new ReplicaNotice.Spent(envelope)));
        }
    }

    /** Answers BUSY to a client whose envelope the pool has refused or evicted. */
    void admitted(int from, SimMessage.Request request, Admission admission) {
        if (admission.outcome() == Admission.Outcome.BUSY && !group.isReplica(from)) {
            ReplicaNotice.Busy.of(request.bytes(), admission.reason())
                    .ifPresent(busy -> group.transport().send(replicaId, from, new SimMessage.Refusal(busy)));
        }
        for (ByteString dropped : admission.displaced()) {
            ReplicaNotice.Busy.of(dropped, Admission.DISPLACED)
                    .ifPresent(busy -> group.clients()
                            .nodeOf(busy.client().client())
                            .ifPresent(node -> group.transport().send(replicaId, node, new SimMessage.Refusal(busy))));
        }
    }

    /** A read whose answer goes back over the link that brought it. */
    PendingReads.ReadRequest answerable(int from, SimMessage.Read read) {
        ClientId link = group.identities().client(from - group.replicaCount()).id();
        PendingReads.ReadId id = new PendingReads.ReadId(new ClientInstance(link, 0), read.number());
        return new PendingReads.ReadRequest(id, read.minimum(), read.operation(), answer -> {
            if (!group.replica(replicaId).isCrashed()) {
                group.replica(replicaId).answersRead(answer);
                group.transport().send(replicaId, from, new SimMessage.ReadAnswer(read.number(), answer));
            }
        });
    }
}
