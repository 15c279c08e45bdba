package org.kingcobra.sim.internal.workload;

import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;

/**
 * A few commands of 256 KiB from each client, which fill a thin link. Each is answered with its size. It is never
 * selected at random.
 */
public final class BulkWorkload extends SingleServiceWorkload {
    private static final int COMMAND_BYTES = 256 << 10;
    private static final int OPERATIONS_MAX = 4;

    public BulkWorkload() {
        super("bulk", 0);
    }

    @Override
    public boolean isHeavy() {
        return true;
    }

    @Override
    Mount mount() {
        return Mounts.of(TextOperations.TAG, "bulk", state -> (command, context) -> reply(command));
    }

    @Override
    Actor actor(int client, Size size, RandomStream random) {
        RequestedOperation operation = TextOperations.operation("x".repeat(COMMAND_BYTES));
        Size few = new Size(size.clients(), Math.min(size.operations(), OPERATIONS_MAX), 1);
        return new Actor.Script(few, random, number -> operation);
    }

    @Override
    Model model() {
        return (service, command) -> Optional.of(reply(command));
    }

    private static Reply reply(Ordered command) {
        return Reply.done(Integer.toString(command.payload().size()));
    }
}
