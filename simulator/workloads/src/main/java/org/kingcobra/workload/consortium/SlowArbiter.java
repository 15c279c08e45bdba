package org.kingcobra.workload.consortium;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.runtime.ForwardingClient;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.Judge;

/**
 * Runs the shipped {@link Arbiter} with a judge that takes time. It needs no thread: the judge answers at once, and this
 * client then holds back the program's requests for the time of the judgment.
 */
final class SlowArbiter extends ForwardingClient {
    private static final int POLL_SECONDS = 2;

    private final Arbiter program;
    private final Queue<CompletableFuture<Done>> heldBack = new ArrayDeque<>();
    private CompletableFuture<Integer> step = CompletableFuture.completedFuture(0);
    private int busySeconds;

    SlowArbiter(Client client, Identity key, Judge judge, int secondsPerCase) {
        super(client);
        program = new Arbiter(this, key, matter -> {
            busySeconds += secondsPerCase;
            return judge.judge(matter);
        });
    }

    void leaveFor(int seconds) {
        busySeconds = Math.max(busySeconds, seconds);
    }

    /** Lets a second of running time pass. */
    void tick() {
        busySeconds = Math.max(0, busySeconds - 1);
        while (busySeconds == 0 && !heldBack.isEmpty()) {
            heldBack.remove().complete(Done.DONE);
        }
        if (step.isDone()) {
            leaveFor(step.join() == 0 ? POLL_SECONDS : 0);
            step = program.step();
        }
    }

    private CompletableFuture<Done> whenFree() {
        if (busySeconds == 0) {
            return CompletableFuture.completedFuture(Done.DONE);
        }
        CompletableFuture<Done> free = new CompletableFuture<>();
        heldBack.add(free);
        return free;
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        return whenFree().thenCompose(free -> delegate.submit(service, payload));
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return whenFree().thenCompose(free -> delegate.submitRead(service, query));
    }

    @Override
    public Reply execute(int service, ByteString payload) {
        throw new UnsupportedOperationException("a simulated program must not block");
    }
}
