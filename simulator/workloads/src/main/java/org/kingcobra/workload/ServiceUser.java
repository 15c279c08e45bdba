package org.kingcobra.workload;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.List;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Actor;
import org.kingcobra.sim.workload.Size;

/**
 * A client that sends a fixed number of operations, each with a handler for its answer. Answers arrive in the order of
 * sending.
 */
abstract class ServiceUser implements Actor {
    /** The handler of an answer. */
    interface Reader {
        Reader NONE = reply -> {};

        void read(Reply reply) throws InvalidProtocolBufferException;
    }

    final int me;
    final List<ClientId> all;
    final Size size;
    final RandomStream random;
    private final ArrayDeque<Reader> readers = new ArrayDeque<>();
    private int asked;

    ServiceUser(int me, List<ClientId> all, Size size, RandomStream random) {
        this.me = me;
        this.all = all;
        this.size = size;
        this.random = random;
    }

    @Override
    public final boolean isDone() {
        return asked >= size.operations();
    }

    final boolean hasNotBegun() {
        return asked == 0;
    }

    final void ask(List<RequestedOperation> envelope, int service, ByteString command, Reader reader) {
        envelope.add(new RequestedOperation(service, command));
        readers.add(reader);
        asked++;
    }

    @Override
    public final void answered(List<Reply> replies) {
        for (Reply reply : replies) {
            try {
                readers.remove().read(reply);
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("expected the service's reply, as f+1 replicas sent them", e);
            }
        }
    }
}
