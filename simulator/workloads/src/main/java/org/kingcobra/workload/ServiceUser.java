package org.kingcobra.workload;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;

/**
 * A client that sends a fixed number of operations, each with a handler for its answer. Answers arrive in the order of
 * sending.
 */
abstract class ServiceUser implements Actor {

    final int me;
    final List<ClientId> all;
    final Size size;
    final RandomStream random;
    private final ArrayDeque<Consumer<Reply>> readers = new ArrayDeque<>();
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

    final void ask(List<RequestedOperation> envelope, RequestedOperation operation, Consumer<Reply> reader) {
        envelope.add(operation);
        readers.add(reader);
        asked++;
    }

    @Override
    public final void answered(List<Reply> replies) {
        replies.forEach(reply -> readers.remove().accept(reply));
    }
}
