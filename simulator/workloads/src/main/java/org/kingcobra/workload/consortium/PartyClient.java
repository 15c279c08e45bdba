package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.LIVENESS;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/** Lets shipped code such as {@code GroupAuthority} call the simulated group. It orders each request, and waits in virtual time. */
record PartyClient(PartyGroup group, Identity key) implements Client {
    @Override
    public ClientId id() {
        return key.id();
    }

    @Override
    public Digest groupId() {
        return group.id();
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        Reply reply = group.call(key, new RequestedOperation(service, payload));
        // The caller would poll in real time, although each milestone has awaited the end of its change.
        Breach.unless(!reply.is(CoreStatus.RECONFIGURATION_UNDER_WAY), LIVENESS, "an earlier change never ends");
        return reply;
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        return CompletableFuture.completedFuture(execute(service, payload));
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return submit(service, query);
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        throw new UnsupportedOperationException("each call has an outcome");
    }

    @Override
    public Client.Subscription subscribe(String topic, Consumer<Client.TopicEvent> listener) {
        throw new UnsupportedOperationException("the oracle checks the events");
    }

    @Override
    public List<ReplicaFault> faults() {
        return List.of();
    }

    @Override
    public void close() {
        // It holds nothing.
    }
}
