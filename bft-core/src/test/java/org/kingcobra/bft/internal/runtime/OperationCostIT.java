package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.net.Connection;

/** Counts all signature checks and frames of four replicas and 64 clients over TLS. Each client waits for its answer. */
class OperationCostIT {
    private static final int CLIENTS = 64;
    private static final int WARM_UP_OPERATIONS = 1_000;
    private static final int OPERATIONS = 2_000;
    private static final ByteString COMMAND = Chronicle.time();

    /** The longest wait for the named replicas follows the retry interval, and a cold JVM on a busy machine needs it. */
    private static final ClientOptions OPTIONS =
            ClientOptions.DEFAULT.withTimeouts(10_000, (int) LoopbackGroup.WAIT.toMillis());

    private final AtomicLong answered = new AtomicLong();
    private final AtomicBoolean isOver = new AtomicBoolean();

    private record Counts(long operations, long verifications, long frames) {}

    @Test
    void anOperationCostsAtMostFiveVerificationsAndFiveFrames(@TempDir Path folder) throws InterruptedException {
        try (LoopbackGroup group = new LoopbackGroup(folder, 4)) {
            group.start(0, 1, 2, 3);
            List<Client> clients = Stream.generate(() -> Clients.connect(group.config, Identities.generate(), OPTIONS))
                    .limit(CLIENTS)
                    .toList();
            try {
                clients.forEach(Client::awaitConnected);
                clients.forEach(this::callAgainAndAgain);
                Counts before = countsAfter(WARM_UP_OPERATIONS);
                Counts after = countsAfter(before.operations + OPERATIONS);

                double operations = after.operations - before.operations;
                double verifications = (after.verifications - before.verifications) / operations;
                double frames = (after.frames - before.frames) / operations;
                String cost = String.format("%.2f verifications and %.2f frames an operation", verifications, frames);
                System.out.println(cost);
                assertTrue(verifications <= 5 && frames <= 5, cost);
            } finally {
                isOver.set(true);
                clients.forEach(Client::close);
            }
        }
    }

    private void callAgainAndAgain(Client client) {
        if (!isOver.get()) {
            CompletableFuture<Void> unused = client.submit(Chronicle.TAG, COMMAND)
                    .thenRun(() -> {
                        answered.incrementAndGet();
                        callAgainAndAgain(client);
                    });
        }
    }

    private Counts countsAfter(long operations) {
        LoopbackGroup.await(() -> answered.get() >= operations);
        return new Counts(answered.get(), Ed25519.fastest().verifications(), Connection.framesSent());
    }
}
