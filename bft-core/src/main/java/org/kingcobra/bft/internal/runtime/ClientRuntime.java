package org.kingcobra.bft.internal.runtime;

import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * The threads, the memory limits and the retry timer of a group's clients. A subclass adds the path to the replicas: within the JVM,
 * or over the network.
 */
public abstract class ClientRuntime implements GroupAccess {
    private static final long TIMER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    protected final ClientWorkers workers;
    protected final HeapShares heap;

    private final HeapShares.PayloadLimit payloadLimit;
    private final AtomicBoolean isTimerSet = new AtomicBoolean();

    protected ClientRuntime(ClientWorkers workers, HeapShares heap, int envelopeBytesMax) {
        this.workers = workers;
        this.heap = heap;
        this.payloadLimit = heap.payload(envelopeBytesMax);
    }

    protected abstract Collection<GroupClient> openClients();

    /** Schedules {@link #onTimer}, unless it is scheduled already. An idle group has no timer. */
    @Override
    public final void setTimer() {
        if (!isTimerSet.get() && !isTimerSet.getAndSet(true)) {
            later(
                    () -> {
                        isTimerSet.set(false);
                        onTimer();
                    },
                    TIMER_NANOS);
        }
    }

    /** Lets each client resend and time out its operations. The timer repeats while one of them awaits anything. */
    protected void onTimer() {
        for (GroupClient client : openClients()) {
            ClientWorkers.guarded(() -> {
                if (client.onTimer(System.nanoTime())) {
                    setTimer();
                }
            });
        }
    }

    @Override
    public final HeapShares.PayloadLimit payloadLimit() {
        return payloadLimit;
    }

    @Override
    public final SignatureCheck signatures() {
        return Ed25519.fastest();
    }

    @Override
    public final Executor workers() {
        return workers;
    }

    @Override
    public final Executor callbacks() {
        return workers.callbacks();
    }

    @Override
    public final Executor listeners() {
        return workers.listeners();
    }

    @Override
    public final void later(Runnable task, long delayNanos) {
        workers.later(task, delayNanos);
    }
}
