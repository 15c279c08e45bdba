package org.kingcobra.sim.internal.session;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * An honest client that is written like a real one, against {@link Client} or a class on top of it. The simulator calls
 * its steps in one thread and in virtual time. It may crash between two steps, and its operations in flight may then
 * take effect or not.
 */
public abstract class ClientProgram implements Actor {
    /** The listeners also read after this many operations, as those of a real client do after a pause. */
    private static final int OPERATIONS_PER_PAUSE = 16;

    protected final Size size;
    private final Digest groupId;
    private final ClientId id;
    private VirtualClient client;
    private Optional<EventOracle> events = Optional.empty();
    private int asked;
    private boolean isRunning;

    /** @param size the number of its operations, and the most in one envelope */
    protected ClientProgram(Digest groupId, ClientId id, Size size) {
        this.groupId = groupId;
        this.id = id;
        this.size = size;
        this.client = new VirtualClient(groupId, id, () -> events.orElseThrow());
    }

    /** The program starts, for the first time or after a crash. Nothing that the last run held in memory may be used. */
    protected abstract void start(Client newClient);

    /** The next step: submits operations, or nothing if it waits for answers. */
    protected abstract void step();

    /** An operation that changes nothing. It is sent when the program has nothing to do and awaits no reply. */
    protected abstract RequestedOperation harmlessQuestion();

    /** Whether it crashes before its next step. */
    protected boolean crashes() {
        return false;
    }

    @Override
    public final boolean restarts() {
        boolean restarts = isRunning && !isDone() && crashes();
        if (restarts) {
            client = new VirtualClient(groupId, id, () -> events.orElseThrow());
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
                var _ = client.submit(
                        harmlessQuestion().service(), harmlessQuestion().payload());
            }
        }
        List<RequestedOperation> envelope = client.take(size.together());
        int before = asked;
        asked += client.countOwn(envelope);
        if (asked / OPERATIONS_PER_PAUSE > before / OPERATIONS_PER_PAUSE && !isDone()) {
            client.wakeListeners();
        }
        return envelope;
    }

    @Override
    public final List<RequestedOperation> farewell(List<RequestedOperation> latest) {
        return List.of(harmlessQuestion());
    }

    /** A listener has thrown. A dishonest client may get the answer to another operation, which its listener cannot read. */
    protected void failed(RuntimeException thrown) {
        throw thrown;
    }

    @Override
    @SuppressWarnings("IllegalCatch") // The program decides.
    public final void answered(List<Reply> replies) {
        try {
            client.answered(replies);
        } catch (RuntimeException thrown) {
            failed(thrown);
        }
    }

    @Override
    public final boolean listensTo(String topic) {
        return client.listensTo(topic);
    }

    @Override
    public final void hinted(String topic) {
        if (!isDone()) { // The run would not wait for any further request.
            client.hinted(topic);
        }
    }

    @Override
    public final void checksEventsBy(EventOracle oracle) {
        events = Optional.of(oracle);
    }

    @Override
    public final boolean isDone() {
        return asked >= size.operations() && client.queued() == 0;
    }
}
