package org.kingcobra.bft.internal.runtime.net;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.kingcobra.bft.ReplicaOptions.ConnectionLimits;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;

/**
 * The connections of one replica or client. It keeps a link to each replica of its routes, and knows peers by key.
 * Public methods are for any thread. All state belongs to one event loop.
 */
public final class Transport implements AutoCloseable {
    static final int TICK_MILLIS = 250;
    static final int TICKS_PER_SECOND = 1_000 / TICK_MILLIS;
    static final int HELLO_BYTES_MAX = 1 << 10;

    /** The answer to a HELLO may carry a page of configurations. */
    static final int ANSWER_BYTES_MAX = 512 << 10;

    /** From a replica. A SYNC of the largest group needs more than a batch does. */
    static final int REPLICA_FRAME_BYTES_MAX = 16 << 20;

    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;
    private static final String NO_PEER = " does not belong to another replica of the group";

    /** A replica's key and address. */
    public record Route(ClientId key, List<Address> addresses) {
        /** The address that is tried first. */
        public Address address() {
            return addresses.getFirst();
        }
    }

    /**
     * The fixed settings of a transport.
     *
     * @param name the owner's name, for the log
     * @param lanes the lanes that it dials to each replica
     * @param clientFrameBytesMax the largest frame from a client
     */
    public record Settings(String name, List<Lane> lanes, ConnectionLimits limits, int clientFrameBytesMax) {}

    final NetworkThreads threads;
    final TlsContexts tls;
    final TransportHandler handler;
    final LinkLog log;
    final Map<Optional<ClientId>, Multiset<ClientId>> pausedClients = new HashMap<>();
    private final Settings settings;
    private final ConnectionQuotas quotas;
    private final Set<Connection> connections = new LinkedHashSet<>();

    private final AtomicBoolean isRenewing = new AtomicBoolean();
    private final Set<Address> asked = new LinkedHashSet<>();
    private volatile ImmutableListMultimap<Integer, PeerLink> links = ImmutableListMultimap.of();
    private volatile Optional<Channel> listener = Optional.empty();
    private volatile boolean isClosed;
    private long ticks;

    public Transport(NetworkThreads threads, TlsContexts tls, Settings settings, TransportHandler handler) {
        this.threads = threads;
        this.tls = tls;
        this.settings = settings;
        this.handler = handler;
        this.quotas = new ConnectionQuotas(settings.limits);
        this.log = new LinkLog(settings.name);
    }

    /** As {@link NetworkThreads#driver}. */
    public NetworkDriver driver() {
        return threads.driver();
    }

    /** Takes the port. Connections wait until {@link #start}. */
    public void bind(InetSocketAddress address) throws IOException {
        var _ = tls.issued().accepting().get(); // The first context takes long to make.
        ChannelFuture bound = new ServerBootstrap()
                .group(threads.loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on " + address + ": " + Connection.describe(bound.cause())
                            + ". Free that port, choose the local address with --listen, or record another address with"
                            + " 'kingcobra govern move'",
                    bound.cause());
        }
        listener = Optional.of(bound.channel());
    }

    public void start() {
        later(this::tick, TICK_MILLIS);
        execute(() -> listener.ifPresent(channel -> channel.config().setAutoRead(true)));
    }

    /**
     * Replaces the routes. The connections of a key that has lost its replica id are closed, with their queued frames.
     */
    public void route(Map<Integer, Route> routes) {
        if (!threads.loop.inEventLoop()) {
            execute(() -> route(routes));
            return;
        }
        ImmutableListMultimap<Integer, PeerLink> before = links;
        ImmutableListMultimap.Builder<Integer, PeerLink> next = ImmutableListMultimap.builder();
        routes.forEach((replicaId, route) -> settings.lanes.forEach(lane -> {
            PeerLink link = before.get(replicaId).stream()
                    .filter(known -> known.lane == lane && known.key.equals(route.key))
                    .findFirst()
                    .orElseGet(() -> new PeerLink(this, replicaId, lane, route));
            link.moveTo(route.addresses);
            next.put(replicaId, link);
        }));
        links = next.build();
        before.values().stream()
                .filter(link -> !links.containsEntry(link.replicaId, link))
                .forEach(link -> link.end("its key no longer belongs to the replica"));
    }

    /** The connection on which frames to a replica leave, if there is one. */
    public Optional<Connection> connection(int replicaId, Lane lane) {
        List<PeerLink> lanes = links.get(replicaId);
        return lanes.isEmpty()
                ? Optional.empty()
                : lanes.get(settings.lanes.indexOf(lane)).current();
    }

    /** The replicas whose first lane has a connection. */
    public List<Integer> linkedReplicas() {
        return links.keySet().stream()
                .filter(replicaId ->
                        connection(replicaId, settings.lanes.getFirst()).isPresent())
                .toList();
    }

    /**
     * The reason why a replica has no connection, or a warning that two processes hold its key. Empty if all is well,
     * and at first.
     */
    public String problem(int replicaId) {
        return links.get(replicaId).stream().findFirst().map(PeerLink::problem).orElse("");
    }

    /** When the link to a replica last failed, by {@link System#nanoTime}, or empty if its {@link #problem} is another. */
    public Optional<Long> failedNanos(int replicaId, String reason) {
        return links.get(replicaId).stream()
                .findFirst()
                .filter(link -> link.problem().endsWith(reason))
                .map(PeerLink::failedNanos);
    }

    /** Whether a replica has refused the last connection, because this key is none of its peers. */
    public boolean isStrangerTo(int replicaId) {
        return problem(replicaId).endsWith(NO_PEER);
    }

    /** The replicas whose key two processes hold. Only the event loop may call this. */
    public List<Integer> twins() {
        return linkedReplicas().stream()
                .filter(replicaId -> !problem(replicaId).isEmpty())
                .toList();
    }

    /** Asks the process that listens at an address for newer configurations. */
    public void askForConfigurations(Address address) {
        execute(() -> {
            if (asked.add(address)) {
                later(() -> asked.remove(address), CONNECT_TIMEOUT_MILLIS);
                dial(address, (int) (ticks / TICKS_PER_SECOND), Optional.empty());
            }
        });
    }

    /**
     * Tests with a new connection whether a key answers at an address.
     *
     * @param recorded is passed to {@link TransportHandler#reachedBy} at the other side
     * @param outcome gets the address with the cause of a failure, or nothing on success. It runs on the event loop
     */
    public void testAddress(Address address, ClientId key, String recorded, Consumer<Optional<String>> outcome) {
        AddressProbe probe = new AddressProbe(this, address, key, recorded, outcome);
        execute(() -> resolve(address, probe::resolved, probe::failed));
    }

    /** Renews the certificate, if that is due or forced, and then replaces the links. It may block. */
    public void renewCertificate(boolean isForced) {
        if (tls.renew(isForced)) {
            execute(() -> links.values().forEach(PeerLink::refresh));
        }
    }

    /** Runs a task on the event loop, unless the transport is closed by then. */
    public void execute(Runnable task) {
        threads.execute(() -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    void later(Runnable task, long delayMillis) {
        var _ = threads.loop.schedule(() -> execute(task), delayMillis, TimeUnit.MILLISECONDS);
    }

    void dial(Address address, int attempt, Optional<PeerLink> link) {
        Consumer<String> onFailure = reason -> link.ifPresent(failed -> failed.dialFailed(reason));
        resolve(
                address,
                found -> {
                    InetAddress host = found.get(Math.floorMod(attempt, found.size()));
                    link.ifPresent(dialing -> dialing.resolvedTo(host));
                    connect(host, address.port(), connection -> connection.link = link.orElse(null), onFailure);
                },
                onFailure);
    }

    private void resolve(Address address, Consumer<List<InetAddress>> onFound, Consumer<String> onFailure) {
        threads.lookups.execute(() -> {
            try {
                List<InetAddress> found = List.of(threads.resolver.resolve(address.host()));
                execute(() -> onFound.accept(found));
            } catch (UnknownHostException e) {
                execute(() -> onFailure.accept("cannot resolve " + address.host()));
            }
        });
    }

    void connect(InetAddress host, int port, Consumer<Connection> onOpen, Consumer<String> onFailure) {
        ChannelFuture attempt = new Bootstrap()
                .group(threads.loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .handler(new ChannelInboundHandlerAdapter())
                .disableResolver()
                .connect(host, port);
        var _ = attempt.addListener(done -> {
            if (done.isSuccess()) {
                Connection connection = open(attempt.channel(), host, true);
                onOpen.accept(connection);
                begin(connection, true);
            } else {
                execute(() -> onFailure.accept(Connection.describe(done.cause())));
            }
        });
    }

    private void accept(SocketChannel channel) {
        InetAddress from = channel.remoteAddress().getAddress();
        Connection connection = open(channel, from, false);
        begin(
                connection,
                quotas.admitHandshake(connection, links.values().stream().anyMatch(link -> link.isAt(from))));
    }

    /** Netty's default allocator does not pool large buffers in a small heap. */
    private Connection open(Channel channel, InetAddress other, boolean isDialed) {
        channel.config().setAllocator(PooledByteBufAllocator.DEFAULT).setOption(ChannelOption.TCP_NODELAY, true);
        return new Connection(this, channel, other, isDialed);
    }

    private void begin(Connection connection, boolean isAdmitted) {
        if (isAdmitted && !isClosed) {
            connections.add(connection);
            threads.memory.connections.add(connection);
            connection.start();
        } else {
            connection.close("too many handshakes");
        }
    }

    /** The TLS handshake is complete. The dialer speaks first. An unexpected key is only asked for configurations. */
    void secured(Connection connection) {
        if (connection.probe != null) {
            connection.probe.secured(connection);
        } else if (connection.isDialed()) {
            PeerLink link = connection.link;
            Lane lane = link != null && link.key.equals(connection.key()) ? link.lane : Lane.MONITOR_LANE;
            connection.send(
                    FrameKind.HELLO,
                    handler.hello(Optional.empty()).setLane(lane).build().toByteString());
        }
    }

    /** Only now is a peer connected. Its key is compared with the current routes, whatever TLS has cached. */
    void greeted(Connection connection) {
        if (connection.probe != null) {
            connection.probe.answered(connection);
        } else if (connection.isDialed()) {
            LinkHello.Builder own = handler.hello(Optional.empty());
            handler.learn(connection.hello().getConfigurations());
            HandshakeCheck.judgeAnswer(connection, own).ifPresentOrElse(connection::close, () -> establish(connection));
        } else if (connection.hello().hasTestedAddress()) {
            handler.reachedBy(connection.key(), connection.hello().getTestedAddress());
            connection.send(FrameKind.HELLO, ByteString.EMPTY); // It stays a handshake, with that quota and deadline.
        } else if (connection.hello().getLane() == Lane.CLIENT_LANE && !quotas.isBanned(connection.key())) {
            handler.admit(connection, refusal -> execute(() -> answer(connection, refusal)));
        } else {
            answer(connection, Optional.empty());
        }
    }

    private void answer(Connection connection, Optional<String> ofHandler) {
        if (!connection.isOpen()) {
            return;
        }
        LinkHello peers = connection.hello();
        LinkHello.Builder own = handler.hello(Optional.of(peers));
        Optional<String> refusal = HandshakeCheck.mismatch(own, peers)
                .or(() -> HandshakeCheck.otherHistory(own, peers))
                .or(() -> ofHandler)
                .or(() -> handler.refusal(connection))
                .or(() -> admit(connection));
        connection.send(
                FrameKind.HELLO,
                own.setLaneValue(peers.getLaneValue())
                        .setRefusal(refusal.orElse(""))
                        .build()
                        .toByteString());
        connection.drain();
        refusal.ifPresentOrElse(connection::refuse, () -> establish(connection));
    }

    private Optional<String> admit(Connection connection) {
        Lane lane = connection.hello().getLane();
        if (lane == Lane.CLIENT_LANE || lane == Lane.MONITOR_LANE) {
            return quotas.isBanned(connection.key())
                    ? Optional.of("this key has violated the protocol, and is banned for up to a minute")
                    : quotas.admitClient(connection);
        }
        connection.link = links.values().stream()
                .filter(link -> link.lane == lane && link.key.equals(connection.key()))
                .findFirst()
                .orElse(null);
        return connection.link != null
                ? Optional.empty()
                : Optional.of("key " + connection.key().abbreviated() + NO_PEER);
    }

    /** Closes the key's connections as a client, and refuses further ones for a while. A replica's links stay. */
    void ban(ClientId key, String reason) {
        quotas.ban(key)
                .forEach(connection ->
                        connection.close(reason + ", so key " + key.abbreviated() + " is banned for a minute"));
    }

    private void establish(Connection connection) {
        if (!connection.isOpen()) {
            return;
        }
        quotas.established(connection);
        int clientBytesMax = connection.isMonitor() ? HELLO_BYTES_MAX : settings.clientFrameBytesMax;
        PeerLink link = connection.link;
        connection.establish(link == null ? clientBytesMax : REPLICA_FRAME_BYTES_MAX);
        if (link == null) {
            handler.clientOpened(connection);
        } else {
            link.add(connection);
        }
    }

    void received(Connection connection, FrameKind kind, ByteString payload) throws InvalidProtocolBufferException {
        if (connection.link == null) {
            handler.fromClient(connection, kind, payload);
        } else {
            handler.fromReplica(connection.link.replicaId, kind, payload);
        }
    }

    void closed(Connection connection, String reason) {
        connections.remove(connection);
        threads.memory.connections.remove(connection);
        quotas.closed(connection);
        PeerLink link = connection.link;
        if (isClosed) {
            return;
        }
        if (connection.probe != null) {
            connection.probe.failed(reason);
        } else if (link != null && connection.isEstablished()) {
            link.remove(connection, reason);
        } else if (link != null && connection.isDialed()) {
            link.dialFailed(reason);
        } else if (!connection.isDialed()
                && !connection.isRefused()
                && !connection.hello().hasTestedAddress()) {
            log.dropped(connection, reason);
            if (connection.isEstablished()) {
                handler.clientClosed(connection);
            }
        }
    }

    void linked(PeerLink link, Connection connection) {
        if (link.lane == settings.lanes.getFirst()) {
            log.linked(link, connection);
            handler.linked(link.replicaId, connection);
        }
    }

    void unlinked(PeerLink link, String reason) {
        if (link.lane == settings.lanes.getFirst()) {
            log.unlinked(link, reason);
            handler.unlinked(link.replicaId);
        }
    }

    void unreachable(PeerLink link, Address address, String reason) {
        if (link.lane == settings.lanes.getFirst()) {
            log.unlinked(link, reason + " (" + address + ")");
        }
    }

    private void tick() {
        later(this::tick, TICK_MILLIS);
        Instant now = tls.now();
        quotas.tick();
        List.copyOf(connections)
                .forEach(connection ->
                        connection.tick(now, settings.limits.deadline().toMillis()));
        links.values().forEach(link -> link.tick(now));
        if (++ticks % TICKS_PER_SECOND == 0) {
            ByteString heartbeat = handler.heartbeat();
            connections.stream()
                    .filter(Connection::isEstablished)
                    .forEach(connection -> connection.send(FrameKind.HEARTBEAT, heartbeat));
            if (!isRenewing.getAndSet(true)) {
                threads.lookups.execute(() -> {
                    try {
                        renewCertificate(false);
                    } finally {
                        isRenewing.set(false);
                    }
                });
            }
        }
    }

    /** Sends what the sockets take at once, and closes them. It must not be called on the event loop. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            var _ = threads.loop
                    .submit(() -> {
                        isClosed = true;
                        var unusedEnd = listener.map(Channel::close);
                        for (Connection connection : List.copyOf(connections)) {
                            connection.drain();
                            connection.close("this side stops");
                        }
                    })
                    .awaitUninterruptibly();
        }
    }
}
