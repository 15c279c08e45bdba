package org.kingcobra.bft.internal.runtime.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaOptions.ConnectionLimits;
import org.kingcobra.bft.attack.LinkProxy;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.FreeAddresses;

/** Two transports on loopback, with a clock and a name service that the test controls. */
class TransportIT {
    private static final Digest GROUP = Digest.of(new byte[1]);

    private final Map<String, InetAddress> names =
            new ConcurrentHashMap<>(Map.of("localhost", InetAddress.getLoopbackAddress()));
    private final NetworkThreads threads = new NetworkThreads(8 << 20, host ->
            new InetAddress[] {Optional.ofNullable(names.get(host)).orElseThrow(UnknownHostException::new)});
    private final List<Transport> opened = new ArrayList<>();
    private volatile Instant now = Instant.now();

    private final class Side implements TransportHandler {
        final Identity identity;
        final Address address = FreeAddresses.next();
        final List<ByteString> frames = new CopyOnWriteArrayList<>();
        final AtomicInteger losses = new AtomicInteger();
        final Transport transport;
        final AtomicInteger pauses = new AtomicInteger();
        volatile boolean isPausing;
        volatile LinkHello hello = format(2);
        volatile CompletableFuture<Boolean> reading = CompletableFuture.completedFuture(true);

        Side(SslProvider provider) throws IOException {
            this(provider, Identities.generate());
        }

        Side(SslProvider provider, Identity identity) throws IOException {
            this.identity = identity;
            transport = new Transport(
                    threads,
                    new TlsContexts(GROUP, identity, () -> now, provider),
                    new Transport.Settings(
                            "side",
                            List.of(Lane.ORDER_LANE),
                            ConnectionLimits.DEFAULT
                                    .withDeadline(Duration.ofMinutes(10))
                                    .withHandshakesPerAddress(8)
                                    .withClientsPerAddress(8)
                                    .withClients(8),
                            1 << 10),
                    this);
            opened.add(transport);
            transport.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), address.port()));
            transport.start();
        }

        void expect(Side holder, Address at) {
            transport.route(Map.of(7, new Transport.Route(holder.identity.id(), List.of(at))));
        }

        Connection link() {
            return await().until(() -> transport.connection(7, Lane.ORDER_LANE), Optional::isPresent)
                    .orElseThrow();
        }

        void awaitProblem(String expected) {
            await().until(() -> transport.problem(7), problem -> problem.contains(expected));
        }

        @Override
        public LinkHello.Builder hello(Optional<LinkHello> peers) {
            return hello.toBuilder();
        }

        @Override
        public void linked(int replicaId, Connection connection) {}

        @Override
        public void unlinked(int replicaId) {
            losses.incrementAndGet();
        }

        @Override
        public void fromReplica(int replicaId, FrameKind kind, ByteString payload) {
            if (kind == FrameKind.ORDERING) {
                frames.add(payload);
            }
        }

        @Override
        public void afterFrames(Connection connection, Runnable task) {
            var _ = reading.thenRun(task);
        }

        @Override
        public long pauseMicros(Connection connection) {
            return isPausing ? pauses.incrementAndGet() : 0;
        }

        @Override
        public ByteString heartbeat() {
            return ByteString.EMPTY;
        }
    }

    private static LinkHello format(int version) {
        return LinkHello.newBuilder().setFormat(version).build();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(60));
    }

    private Side side() throws IOException {
        return new Side(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK);
    }

    /** Only the first can reach the second. */
    private static void pair(Side dialer, Side listener) {
        listener.expect(dialer, new Address("unknown", 1));
        dialer.expect(listener, listener.address);
    }

    @AfterEach
    void close() {
        opened.forEach(Transport::close);
        threads.close();
    }

    @ParameterizedTest
    @CsvSource({"JDK, OPENSSL", "OPENSSL, JDK"})
    void framesArriveInOrderUntilTheKeyIsReplaced(SslProvider dialing, SslProvider listening) throws IOException {
        Assumptions.assumeTrue(OpenSsl.isAvailable());
        Side dialer = new Side(dialing);
        Side listener = new Side(listening);
        pair(dialer, listener);
        byte[] noise = new byte[140_000];
        new Random(1).nextBytes(noise);
        List<ByteString> sent = IntStream.of(0, 1, 65_520, 65_531, 140_000, 3)
                .mapToObj(size -> ByteString.copyFrom(noise, 0, size))
                .toList();
        Connection link = listener.link();
        sent.forEach(frame -> link.send(FrameKind.ORDERING, frame));
        await().until(() -> dialer.frames.equals(sent));
        listener.transport.route(Map.of());
        dialer.awaitProblem("does not belong to another replica");
    }

    @Test
    void aNewConnectionOfAPausedKeyReadsNothingAndLosesNothing() throws IOException {
        Side dialer = side();
        Side listener = side();
        listener.isPausing = true;
        pair(dialer, listener);
        List<ByteString> sent = List.of(ByteString.copyFromUtf8("first"), ByteString.copyFrom(new byte[100_000]));
        Connection link = dialer.link();
        sent.forEach(frame -> link.send(FrameKind.ORDERING, frame));

        int before = listener.pauses.get();
        await().until(() -> listener.pauses.get() > before + 100);
        assertEquals(List.of(), listener.frames);

        listener.isPausing = false;
        await().until(() -> listener.frames.equals(sent));
    }

    @Test
    void twoProcessesWithOneKeyAreNamedUntilOneStops() throws IOException {
        Side original = side();
        Side peer = side();
        Side copy = new Side(SslProvider.JDK, original.identity);
        copy.hello = copy.hello.toBuilder().setSession(1).build();
        pair(original, peer);
        peer.link();

        copy.expect(peer, peer.address);

        peer.awaitProblem("two processes hold its key, at 127.0.0.1 and at 127.0.0.1");
        original.transport.close();
        await().until(() -> peer.transport.problem(7), String::isEmpty);
    }

    @Test
    void aNameIsResolvedAgainAndMustLeadToTheReplicasKey() throws IOException {
        Side dialer = side();
        Side outsider = side();
        dialer.expect(side(), new Address("moved", outsider.address.port()));
        dialer.awaitProblem("cannot resolve moved");
        names.put("moved", InetAddress.getLoopbackAddress());
        dialer.awaitProblem("wrong key: " + outsider.identity.id().abbreviated());
    }

    @Test
    void aLinkRefusesAnyOtherFormat() throws IOException {
        Side dialer = side();
        Side listener = side();
        dialer.hello = format(3);
        pair(dialer, listener);
        dialer.awaitProblem("the other version 3: run the same release on both");
        dialer.hello = format(1);
        dialer.awaitProblem("the other version 1: run the same release on both");

        dialer.hello = format(2);
        assertEquals(dialer.link().hello().getFormat(), listener.link().hello().getFormat());
    }

    @Test
    void certificatesAreRenewedWithoutLosingTheLink() throws IOException {
        Side dialer = side();
        Side listener = side();
        pair(dialer, listener);
        Connection first = dialer.link();
        now = now.plus(TlsContexts.LIFETIME.minusHours(1));
        await().until(() -> !first.isOpen() && listener.link().peerExpiry().isAfter(first.peerExpiry()));
        assertEquals(0, dialer.losses.get() + listener.losses.get());
    }

    @Test
    void aReceiverThatFallsBehindStopsReadingAndIsDroppedBeforeMemoryRunsOut() throws IOException {
        Side sender = side();
        Side slow = side();
        slow.reading = new CompletableFuture<>();
        pair(sender, slow);
        Connection link = sender.link();
        ByteString frame = ByteString.copyFrom(new byte[1 << 20]);
        link.send(FrameKind.ORDERING, frame);
        await().until(() -> slow.frames.size() == 1);
        await().until(() -> {
            link.send(FrameKind.ORDERING, frame);
            return !link.isOpen();
        });
        assertEquals(1, slow.frames.size());
        await().until(() -> link.heldBytes() == 0);
    }

    /** An application may have any number of clients, and one slow replica reads from none. */
    @Test
    void transportsOfOneEventLoopShareTheirMemory() throws IOException {
        List<Connection> links = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            Side sender = side();
            Side slow = side();
            slow.reading = new CompletableFuture<>();
            pair(sender, slow);
            links.add(sender.link());
        }
        ByteString frame = ByteString.copyFrom(new byte[1 << 20]);
        for (Connection link : links) {
            await().until(() -> {
                boolean holdsOverHalf = link.heldBytes() > 5 << 20;
                if (!holdsOverHalf) {
                    link.send(FrameKind.ORDERING, frame);
                }
                return holdsOverHalf || !links.stream().allMatch(Connection::isOpen);
            });
        }
        await().until(() -> links.stream().filter(Connection::isOpen).count() == 1);
    }

    @Test
    void aPeerThatHoldsALittleOnManyConnectionsLosesOneOfThem() throws IOException {
        Identity greedy = Identities.generate();
        List<Connection> links = new ArrayList<>();
        for (Identity key : List.of(greedy, greedy, Identities.generate())) {
            Side sender = side();
            pair(sender, new Side(SslProvider.JDK, key));
            links.add(sender.link());
        }

        links.get(0).hold(2 << 20);
        links.get(1).hold(3 << 20);
        links.get(2).hold(4 << 20);

        await().until(() -> !links.stream().allMatch(Connection::isOpen));
        assertEquals(
                List.of(true, false, true),
                links.stream().map(Connection::isOpen).toList());
    }

    /** The deadline of these sides is ten minutes, so it cannot be the cause. */
    @Test
    void aConnectionThatFallsSilentGetsASuccessor() throws IOException {
        Side dialer = side();
        Side listener = side();
        try (LinkProxy nat = new LinkProxy()) {
            listener.expect(dialer, new Address("unknown", 1));
            dialer.expect(listener, nat.route(0, 1, listener.address));
            Connection forgotten = dialer.link();

            dialer.expect(listener, listener.address);
            nat.inject(1, 0, LinkProxy.LinkFault.PARTITION);

            await().until(() -> !dialer.link().equals(forgotten));
            assertEquals(0, dialer.losses.get());
        }
    }
}
