package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.contract.Stateless;
import org.kingcobra.bft.internal.runtime.net.Connection;
import org.kingcobra.bft.internal.runtime.net.Transport;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.testing.LoopbackGroup;

/** A replica's thread runs the event loop, and yet the network keeps working while a command holds that thread. */
class LongCommandIT {
    private final CountDownLatch executing = new CountDownLatch(4);
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    private final class Blocking implements Stateless {
        @Override
        public Reply apply(Ordered command) {
            executing.countDown();
            Uninterruptibles.awaitUninterruptibly(mayEnd);
            return Reply.done(command.payload());
        }
    }

    @Test
    void replicasMakeNewConnectionsWhileAllExecuteALongCommand(@TempDir Path folder) throws InterruptedException {
        try (ChronicleGroup group = new ChronicleGroup(folder, 4)) {
            group.mounts.add(Mount.of(Blocking::new));
            group.start(0, 1, 2, 3);
            Client client = group.client(Identities.generate());
            CompletableFuture<Reply> reply =
                    untyped(client).submit(Mount.STATE_MACHINE_TAG, ByteString.copyFromUtf8("long"));
            try {
                assertTrue(executing.await(LoopbackGroup.WAIT.toSeconds(), TimeUnit.SECONDS));
                Transport transport = group.server(0).endpoint.transport;
                Optional<Connection> before = transport.connection(1, Lane.ORDER_LANE);

                group.server(0).renewCertificate();

                Awaitility.await().atMost(LoopbackGroup.WAIT).until(() -> {
                    Optional<Connection> now = transport.connection(1, Lane.ORDER_LANE);
                    return now.isPresent() && !now.equals(before);
                });
            } finally {
                mayEnd.countDown();
            }
            assertEquals("long", reply.join().result().toStringUtf8());
        }
    }
}
