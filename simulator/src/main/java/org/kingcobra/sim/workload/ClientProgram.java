package org.kingcobra.sim.workload;

import java.util.List;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * An honest client that is written as a real one is: against {@link Client}, or against client classes on top of it. It is asked for its
 * next step again and again, in one thread and in virtual time. It may crash between two steps; what it then has under way may take
 * effect or not.
 */
public abstract class ClientProgram implements Actor {
    protected final Size size;
    private final Digest groupId;
    private final ClientId id;
    private VirtualClient client;
    private int asked;
    private boolean isRunning;

    /** @param size how many operations it asks for, and how many of them leave together */
    protected ClientProgram(Digest groupId, ClientId id, Size size) {
        this.groupId = groupId;
        this.id = id;
        this.size = size;
        this.client = new VirtualClient(groupId, id);
    }

    /** The program starts, for the first time or after a crash. Nothing that the last run held in memory may be used. */
    protected abstract void start(Client newClient);

    /** The next step: submits operations, or nothing if it waits for answers. */
    protected abstract void step();

    /** A question that changes nothing, for when there is nothing else to do and no answer to come. */
    protected abstract RequestedOperation harmlessQuestion();

    /** Whether it crashes before its next step. */
    protected boolean crashes() {
        return false;
    }

    @Override
    public final boolean restarts() {
        boolean restarts = isRunning && !isDone() && crashes();
        if (restarts) {
            client = new VirtualClient(groupId, id);
            isRunning = false;
        }
        return restarts;
    }

    @Override
    public final List<RequestedOperation> next() {
        if (!isRunning && !isDone()) {
            isRunning = true;
            start(client);
        }
        if (client.queued() == 0 && asked < size.operations()) {
            step();
            if (client.queued() == 0 && !client.isAwaiting()) {
                var unused = client.submit(
                        harmlessQuestion().service(), harmlessQuestion().payload());
            }
        }
        List<RequestedOperation> envelope = client.take(size.together());
        asked += envelope.size();
        return envelope;
    }

    @Override
    public final List<RequestedOperation> farewell(List<RequestedOperation> latest) {
        return List.of(harmlessQuestion());
    }

    @Override
    public final void answered(List<Reply> replies) {
        client.answered(replies);
    }

    @Override
    public final boolean listensTo(String topic) {
        return client.listensTo(topic);
    }

    @Override
    public final void heard(TopicEvent event) {
        if (!isDone()) { // else nobody would wait for what it asks now
            client.heard(event);
        }
    }

    @Override
    public final boolean isDone() {
        return asked >= size.operations() && client.queued() == 0;
    }
}
