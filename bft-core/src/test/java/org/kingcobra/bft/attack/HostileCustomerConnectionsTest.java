package org.kingcobra.bft.attack;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.FreeAddresses;

/** Two clients of one party connect to a transport that has four places, and whose replica handles no frame. */
class HostileCustomerConnectionsTest implements TransportHandler {
    private static final Identity HOSTILE = Identities.wellKnown("hostile");
    private static final Identity HONEST = Identities.wellKnown("honest");
    private static final int MEMORY_BYTES = 1 << 20;

    private final Closer closer = Closer.create();
    private final Address address = FreeAddresses.next();
    private final Multiset<ClientId> delivered = ConcurrentHashMultiset.create();
    private final Multiset<ClientId> paused = ConcurrentHashMultiset.create();
    private final List<ClientId> closed = new CopyOnWriteArrayList<>();
    private volatile boolean isHostileInDebt;

    @BeforeEach
    void listen() throws IOException {
        NetworkThreads threads = new NetworkThreads(MEMORY_BYTES);
        closer.register(threads::close);
        var limits = ReplicaOptions.ConnectionLimits.DEFAULT
                .withDeadline(Duration.ofMinutes(2))
                .withClientsPerAddress(4)
                .withClients(4);
        Transport transport = new Transport(
                threads,
                new TlsContexts(Digest.ZERO, Identities.generate()),
                new Transport.Settings("replica", List.of(Lane.ORDER_LANE), limits, MEMORY_BYTES),
                this);
        closer.register(transport::close);
        transport.bind(new InetSocketAddress(address.host(), address.port()));
        transport.start();
    }

    @AfterEach
    void close() throws IOException {
        closer.close();
    }

    private Intruder connect(Identity key) {
        return closer.register(Intruder.as(Digest.ZERO, address, key, Lane.CLIENT_LANE));
    }

    private boolean isAdmitted(Identity key) throws IOException, GeneralSecurityException {
        return closer.register(new Intruder(address))
                .greet(Optional.of(Intruder.credential(Digest.ZERO, key)), Lane.CLIENT_LANE, "TLSv1.3");
    }

    private static void awaitThat(Callable<Boolean> condition) {
        await().atMost(AttackedGroup.TIMEOUT).pollInterval(Duration.ofMillis(2)).until(condition);
    }

    private static ByteString frames(int count, int bytes) {
        return ByteString.copyFrom(
                Collections.nCopies(count, Intruder.frame(FrameKind.REQUEST, ByteString.copyFrom(new byte[bytes]))));
    }

    @Test
    void aKeyThatTakesAllPlacesGivesWayToAnother() throws IOException, GeneralSecurityException {
        connect(Identities.wellKnown("oldest"));
        for (int i = 0; i < 3; i++) {
            connect(HOSTILE);
        }

        assertTrue(isAdmitted(HONEST));

        assertFalse(isAdmitted(HOSTILE));
        assertEquals(List.of(HOSTILE.id()), closed);
    }

    /** A partial frame holds a buffer of the next power of two. */
    @Test
    void theKeyThatHoldsTheMostMemoryLosesAConnection() {
        connect(HONEST).write(frames(1, 500_000).substring(0, 300_000));
        for (int i = 0; i < 3; i++) {
            connect(HOSTILE).write(frames(1, 500_000).substring(0, 200_000));
        }

        awaitThat(() -> !closed.isEmpty());

        assertEquals(HOSTILE.id(), closed.get(0));
    }

    @Test
    void theConnectionsOfOneKeyTakeOnePartOfTheWindow() {
        for (int i = 0; i < 3; i++) {
            connect(HOSTILE).write(frames(128, 0));
        }
        awaitThat(() -> paused.size() == 3);

        connect(HONEST).write(frames(128, 0));

        awaitThat(() -> paused.contains(HONEST.id()));
        assertEquals(64, delivered.count(HONEST.id()));
    }

    @Test
    void aKeyInDebtSendsNoFurtherFrameOnAnotherConnection() {
        Intruder hostile = connect(HOSTILE);
        Intruder honest = connect(HONEST);
        isHostileInDebt = true;

        List.of(hostile, honest).forEach(client -> client.write(frames(1, 0)));

        awaitThat(() -> paused.contains(HOSTILE.id()) && delivered.contains(HONEST.id()));
        assertFalse(delivered.contains(HOSTILE.id()));
    }

    @Override
    public void admit(Connection connection, Consumer<Optional<String>> verdict) {
        connection.chargeTo(ClientId.keyless(Digest.ZERO));
        verdict.accept(Optional.empty());
    }

    @Override
    public long pauseMicros(Connection connection) {
        return isHostileInDebt && connection.key().equals(HOSTILE.id()) ? 1 : 0;
    }

    @Override
    public void fromClient(Connection connection, FrameKind kind, ByteString payload) {
        delivered.add(connection.key());
    }

    @Override
    public void afterFrames(Connection connection, Runnable task) {
        paused.add(connection.key());
    }

    @Override
    public void clientClosed(Connection connection) {
        closed.add(connection.key());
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
