package org.kingcobra.bft.internal.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.Envelope.RequestedOperation;

/**
 * Who waits for an operation.
 *
 * @param bytes what the operation takes of its group's {@link Room}
 * @param blocking whether a thread waits, so that the future has no callbacks and can be completed by anybody
 */
record Awaited(CompletableFuture<Reply> reply, long bytes, boolean blocking) {
    /** What an operation takes in memory beside its payload, rounded up: its future and some callbacks among it. */
    private static final long OVERHEAD_BYTES = 256;

    static Awaited of(RequestedOperation operation, boolean blocking) {
        long bytes = OVERHEAD_BYTES + operation.payload().size();
        return new Awaited(new CompletableFuture<>(), bytes, blocking);
    }

    /** Waits, and throws what a client is told rather than a wrapping of it. */
    static Reply await(CompletableFuture<Reply> reply) throws InterruptedException {
        try {
            return reply.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ClientException told) {
                throw told;
            }
            throw new IllegalStateException("expected a ClientException", e);
        }
    }
}
