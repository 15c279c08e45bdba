package org.kingcobra.bft.attack;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.internal.runtime.net.Connection;
import org.kingcobra.bft.internal.runtime.net.NetworkThreads;
import org.kingcobra.bft.internal.runtime.net.TlsContexts;
import org.kingcobra.bft.internal.runtime.net.Transport;
import org.kingcobra.bft.internal.runtime.net.TransportHandler;
import org.kingcobra.bft.internal.runtime.remote.LinkCodec;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.testing.FreeAddresses;

/** Each frame of a client may cost a signature check, and votes wait for the frames before them. */
@Tag("full")
class ClientFloodTest implements TransportHandler {
    private static final int CLIENTS = 8;
    private static final int FRAMES = 1_000;

    private final AtomicInteger delivered = new AtomicInteger();
    private final Queue<Runnable> paused = new ConcurrentLinkedQueue<>();

    @Test
    void manyClientsShareOneWindowAndLoseNoFrame() throws IOException {
        Address address = FreeAddresses.next();
        TlsContexts tls = new TlsContexts(Digest.ZERO, Identities.generate());
        var settings = new Transport.Settings(
                "replica",
                List.of(Lane.ORDER_LANE),
                ReplicaOptions.ConnectionLimits.DEFAULT
                        .withDeadline(Duration.ofMinutes(2))
                        .withClientsPerAddress(32)
                        .withClients(32),
                1_024);
        ByteString flood =
                ByteString.copyFrom(Collections.nCopies(FRAMES, Intruder.frame(FrameKind.REQUEST, ByteString.EMPTY)));
        try (NetworkThreads threads = new NetworkThreads(64 << 20);
                Transport transport = new Transport(threads, tls, settings, this);
                Closer clients = Closer.create()) {
            transport.bind(new InetSocketAddress(address.host(), address.port()));
            transport.start();
            for (int i = 0; i < CLIENTS; i++) {
                clients.register(Intruder.as(Digest.ZERO, address, Identities.generate(), Lane.CLIENT_LANE))
                        .write(flood);
            }

            await().atMost(AttackedGroup.TIMEOUT).until(() -> paused.size() == CLIENTS);
            assertTrue(delivered.get() < 3 * 128, delivered + " frames wait for the replica");

            await().atMost(AttackedGroup.TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        Iterables.consumingIterable(paused).forEach(Runnable::run);
                        return delivered.get() == CLIENTS * FRAMES;
                    });
        }
    }

    @Override
    public void fromClient(Connection connection, FrameKind kind, ByteString payload) {
        delivered.incrementAndGet();
    }

    @Override
    public void afterFrames(Connection connection, Runnable task) {
        paused.add(task);
    }

    @Override
    public LinkHello.Builder hello(Optional<LinkHello> peers) {
        return LinkCodec.hello(Lane.CLIENT_LANE);
    }

    @Override
    public ByteString heartbeat() {
        return ByteString.EMPTY;
    }

    @Override
    public void linked(int replicaId, Connection connection) {}

    @Override
    public void unlinked(int replicaId) {}

    @Override
    public void fromReplica(int replicaId, FrameKind kind, ByteString payload) {}
}
