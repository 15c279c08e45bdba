package org.kingcobra.bft.internal.remote;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.net.Connection;
import org.kingcobra.bft.internal.wire.FrameKind;

/**
 * Counts all signature checks and frames of four replicas and 64 clients over TLS. Each client waits for its answer.
 * Heartbeats, terms and some audits go by the clock, so the count needs a warm JVM on an idle machine.
 */
@Tag("nightly")
class OperationCostIT {
    private static final int CLIENTS = 64;
    private static final int WINDOWS_MAX = 20;
    private static final int OPERATIONS = 2_000;
    private static final ByteString COMMAND = Chronicle.time();

    /** The longest wait for the named replicas follows the retry interval, and a cold JVM on a busy machine needs it. */
    private static final ClientOptions OPTIONS =
            ClientOptions.DEFAULT.withTimeouts(10_000, (int) LoopbackGroup.WAIT.toMillis());

    private final AtomicLong answered = new AtomicLong();
    private final AtomicBoolean isOver = new AtomicBoolean();

    private record Counts(long operations, long verifications, Map<FrameKind, Long> frames) {}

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
                Counts before = countsAfter(0);
                boolean isWithinBounds = false;
                String cost = "";
                for (int window = 0; window < WINDOWS_MAX && !isWithinBounds; window++) {
                    Counts after = countsAfter(before.operations + OPERATIONS);
                    double operations = after.operations - before.operations;
                    double verifications = (after.verifications - before.verifications) / operations;
                    double frames = 0;
                    StringJoiner kinds = new StringJoiner(", ");
                    for (Map.Entry<FrameKind, Long> kind : after.frames.entrySet()) {
                        double each = (kind.getValue() - before.frames.getOrDefault(kind.getKey(), 0L)) / operations;
                        frames += each;
                        if (each >= 0.01) {
                            kinds.add(String.format("%s %.2f", kind.getKey(), each));
                        }
                    }
                    cost = String.format(
                            "%.2f verifications and %.2f frames an operation (%s)", verifications, frames, kinds);
                    System.out.println(cost);
                    isWithinBounds = verifications <= 5 && frames <= 5;
                    before = after;
                }
                assertTrue(isWithinBounds, cost);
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
