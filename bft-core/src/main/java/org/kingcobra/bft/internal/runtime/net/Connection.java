package org.kingcobra.bft.internal.runtime.net;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Throwables;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.BadPaddingException;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.model.ClientId;

/** One TLS connection: frames, deadlines and flow control. {@link #send} is for any thread, all else for the event loop. */
public final class Connection {
    static final String CLOSED_BY_PEER = "the other side closed the connection";

    /** Reading pauses after this much, until the receiver has handled it. So a sender cannot outrun the others. */
    static final int WINDOW_BYTES = 512 << 10;

    /** The cost of a frame in the window beside its bytes. Even a small frame may need a signature check. */
    static final int FRAME_COST_BYTES = 4 << 10;

    /** The frames that a monitor may send at once. It gets one more with each tick. */
    static final int MONITOR_FRAMES = 64;

    /** How long a refused connection stays open, unread. */
    private static final int LINGER_MILLIS = 1_000;

    /** How often a paused key is looked at again. */
    private static final int PAUSE_MILLIS_MAX = 50;

    /** Three heartbeats. */
    private static final int DOUBTFUL_TICKS = 3 * Transport.TICKS_PER_SECOND;

    /** With this many unsent bytes, a connection has no room for an answer that can wait. */
    private static final int BACKLOG_BYTES_MAX = 1 << 20;

    private static final int SLICE_BYTES = 64 << 10;
    private static final int REASON_CHARS_MAX = 300;
    private static final Duration REFRESH_DELAY_MIN = Duration.ofSeconds(5);

    private final Transport transport;
    private final Channel channel;
    private final InetAddress address;
    private final boolean isDialed;
    private final Queue<Packet> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isDraining = new AtomicBoolean();
    private final AtomicLong heldBytes = new AtomicLong();

    /** The part of {@link #heldBytes} that is no received frame. */
    private final AtomicLong unsentBytes = new AtomicLong();

    /** A client's frames that were read before the pause took effect. */
    private final Queue<Packet> deferred = new ArrayDeque<>();

    private ByteString unwritten = ByteString.EMPTY;
    private @Nullable ClientId key;
    private volatile Optional<ClientId> party = Optional.empty();
    private LinkHello hello = LinkHello.getDefaultInstance();
    private Instant peerExpiry = Instant.MAX;
    private Instant refreshAt = Instant.MAX;
    private int frameBytesMax;
    private int ageTicks;
    private int silentTicks;
    private int ticksWithoutBytes;
    private long windowBytes;
    private long frames;
    private boolean isGreeted;
    private boolean isMonitor;
    private boolean isRefused;
    private boolean isEstablished;
    private boolean isPaused;
    private volatile String closeReason = "";

    /** The link that it serves or was dialed for. A client that has dialed in has none. */
    @Nullable
    PeerLink link;

    /** The test of an address that it was dialed for, until that has an outcome. */
    @Nullable
    AddressProbe probe;

    Connection(Transport transport, Channel channel, InetAddress address, boolean isDialed) {
        this.transport = transport;
        this.channel = channel;
        this.address = address;
        this.isDialed = isDialed;
        this.frameBytesMax = isDialed ? Transport.ANSWER_BYTES_MAX : Transport.HELLO_BYTES_MAX;
    }

    /** Begins the TLS handshake. */
    void start() {
        var _ = channel.closeFuture().addListener(closed -> transport.threads.execute(() -> close(closedByPeer())));
        TlsContexts.Issued own = transport.tls.issued();
        SslHandler tls = (isDialed ? own.dialing() : own.accepting().get())
                .newHandler(channel.alloc(), transport.threads.handshakes);
        tls.setHandshakeTimeoutMillis(0); // The deadline is counted in ticks.
        tls.setCloseNotifyFlushTimeoutMillis(Transport.TICK_MILLIS);
        channel.pipeline().addLast(tls, new Decoder(), new Events(tls, own.expiry()));
    }

    /** In TLS 1.3 a dialer finishes its handshake before the other side has checked its certificate. */
    private String closedByPeer() {
        return isDialed && !isEstablished
                ? "it aborted the TLS handshake: check this machine's clock, and the replica's log"
                : CLOSED_BY_PEER;
    }

    /** The identity that the handshake has proved. */
    public ClientId key() {
        return requireNonNull(key);
    }

    /** Charges this client's connection to an account. The handler calls it before it admits the client. */
    public void chargeTo(ClientId account) {
        party = Optional.of(account).filter(ClientId::isKeyless);
    }

    /** The account of the client's party, or else its key. */
    public ClientId account() {
        return party.orElseGet(this::key);
    }

    /** The account of the client's party, if it has one. */
    Optional<ClientId> party() {
        return party;
    }

    /** The replica at the other end. It is empty for a client that has dialed in. */
    public OptionalInt peer() {
        return link == null ? OptionalInt.empty() : OptionalInt.of(link.replicaId);
    }

    /** The first frame of the other side. */
    public LinkHello hello() {
        return hello;
    }

    /** When the certificate of the other side expires. */
    public Instant peerExpiry() {
        return peerExpiry;
    }

    InetAddress address() {
        return address;
    }

    boolean isDialed() {
        return isDialed;
    }

    boolean isEstablished() {
        return isEstablished;
    }

    boolean isRefused() {
        return isRefused;
    }

    /** Whether a key that is no operator's has dialed in to ask for the status. Anybody may, under any client policy. */
    public boolean isMonitor() {
        return isMonitor;
    }

    boolean isOpen() {
        return closeReason.isEmpty();
    }

    int ageTicks() {
        return ageTicks;
    }

    /** Whether frames have kept arriving here for this many ticks after another connection was opened. */
    boolean hasOutlasted(Connection newer, int ticks) {
        return !isPaused && newer.ageTicks - silentTicks > ticks;
    }

    /** Memory for frames that are unsent or partly received. */
    long heldBytes() {
        return heldBytes.get();
    }

    /** Backpressure for a sender that can wait: whether the other side keeps up, and memory is left. For any thread. */
    public boolean hasRoom() {
        return isOpen() && unsentBytes.get() < BACKLOG_BYTES_MAX && !transport.threads.memory.isFull();
    }

    /** Whether a new connection should take over: a certificate expires soon, or a NAT may have forgotten this one. */
    boolean needsRefresh(Instant now) {
        return now.isAfter(refreshAt) || ticksWithoutBytes > DOUBTFUL_TICKS;
    }

    void establish(int newFrameBytesMax) {
        frameBytesMax = newFrameBytesMax;
        isEstablished = true;
        silentTicks = 0;
        pauseIfDue(); // A new connection does not end the pause of its key.
    }

    /** Queues a frame and never blocks. If the other side does not read, the connection is closed. */
    public void send(FrameKind kind, ByteString payload) {
        if (isOpen()) {
            Packet packet = new Packet(kind, payload);
            holdUnsent(packet.heldBytes());
            queue.add(packet);
            if (!isDraining.getAndSet(true)) {
                transport.threads.execute(this::drain);
            }
        }
    }

    private void holdUnsent(long bytes) {
        unsentBytes.addAndGet(bytes);
        hold(bytes);
    }

    void hold(long bytes) {
        heldBytes.addAndGet(bytes);
        transport.threads.memory.hold(bytes);
    }

    /** Small frames share a TLS record and a system call. Large ones are copied in slices, as the socket takes them. */
    void drain() {
        isDraining.set(false);
        while ((channel.isWritable() || !isOpen()) && !(unwritten.isEmpty() && queue.isEmpty())) {
            ByteBuf slice = channel.alloc().directBuffer((int) Math.min(SLICE_BYTES, heldBytes()));
            long taken = fill(slice);
            if (isOpen()) {
                var _ = channel.writeAndFlush(slice).addListener(written -> holdUnsent(-taken));
            } else {
                slice.release();
                holdUnsent(-taken);
            }
        }
    }

    private long fill(ByteBuf slice) {
        long taken = 0;
        while (slice.readableBytes() + Packet.HEADER_BYTES < SLICE_BYTES) {
            if (unwritten.isEmpty()) {
                Packet next = queue.poll();
                if (next == null) {
                    break;
                }
                next.writeHeader(slice);
                unwritten = next.payload();
                taken += Packet.QUEUED_OVERHEAD_BYTES;
            }
            int bytes = Math.min(unwritten.size(), SLICE_BYTES - slice.readableBytes());
            slice.ensureWritable(bytes);
            unwritten.substring(0, bytes).copyTo(slice.nioBuffer(slice.writerIndex(), bytes));
            slice.writerIndex(slice.writerIndex() + bytes);
            unwritten = unwritten.substring(bytes);
            taken += bytes;
        }
        return taken;
    }

    /** Deadlines count ticks, so a process that was suspended does not blame the others for the pause. */
    void tick(Instant now, long deadlineMillis) {
        ageTicks++;
        silentTicks += isPaused ? 0 : 1;
        ticksWithoutBytes += isPaused ? 0 : 1;
        if (silentTicks > deadlineMillis / Transport.TICK_MILLIS) {
            close((isEstablished ? "no complete frame" : "no complete handshake") + " within " + deadlineMillis
                    + " ms");
        } else if (now.isAfter(peerExpiry)) {
            close("its certificate has expired");
        }
    }

    /** Drops what is queued, and delivers no further frame. The reason is for the log. */
    public void close(String reason) {
        if (isOpen()) {
            closeReason = printable(reason);
            var _ = channel.close();
            transport.threads.execute(this::drain);
            transport.closed(this, closeReason);
        }
    }

    /** As {@link #close}, for any thread. */
    public void closeSoon(String reason) {
        transport.execute(() -> close(reason));
    }

    /** Closes all client connections of its key, and refuses new ones for a minute. For any thread. */
    public void banKey(String reason) {
        transport.execute(() -> transport.ban(key(), reason));
    }

    /**
     * After a refusal of its HELLO: reads nothing more, and closes a little later. So no reset overtakes the refusal, and a
     * dialer that ignores it stands still.
     */
    void refuse(String reason) {
        isRefused = true;
        transport.log.dropped(this, printable(reason));
        channel.config().setAutoRead(false);
        transport.later(() -> close(reason), LINGER_MILLIS);
    }

    /** Text from the other side, made safe for a log or a terminal. */
    public static String printable(String text) {
        return CharMatcher.inRange(' ', '~').negate().replaceFrom(Ascii.truncate(text, REASON_CHARS_MAX, "..."), '?');
    }

    static String describe(Throwable failure) {
        Throwable root = Throwables.getRootCause(failure);
        if (root
                instanceof
                BadPaddingException) { // The JDK's TLS cannot decrypt the plain alert of a dialer that leaves.
            return "a TLS record was unreadable, which is normal if the other side has aborted its handshake";
        }
        return root.getMessage() == null || root.getMessage().isEmpty() ? root.toString() : root.getMessage();
    }

    private void receive(Packet packet) throws InvalidProtocolBufferException {
        if (isEstablished && link == null && deferred.isEmpty()) {
            pauseIfDue(); // Otherwise a key in debt could send one more frame on each of thousands of connections.
        }
        if (isEstablished && isMonitor() && ++frames > MONITOR_FRAMES + ageTicks) {
            transport.ban(key(), "it sent more frames than a monitor needs");
        } else if (isPaused && link == null) {
            deferred.add(packet);
            hold(packet.heldBytes());
        } else if (isEstablished) {
            silentTicks = 0;
            transport.received(this, packet.kind(), packet.payload());
            windowBytes += FRAME_COST_BYTES + packet.payload().size();
            pauseIfDue();
        } else if (packet.kind() == FrameKind.HELLO && key != null && !isGreeted) {
            isGreeted = true;
            hello = LinkHello.parseFrom(packet.payload());
            isMonitor = !isDialed && hello.getLane() == Lane.MONITOR_LANE && !transport.handler.isOperator(key);
            transport.greeted(this);
        } else if (!isRefused) {
            close("expected HELLO and its answer first, got " + packet.kind());
        }
    }

    /** Busy clients share one window, because keys and connections cost nothing. Each replica and each party has its own. */
    private void pauseIfDue() {
        boolean isFull = windowBytes * (link == null ? sharersOfWindow() : 1) >= WINDOW_BYTES;
        if (!isPaused && (isFull || pauseMicros() > 0)) {
            pausedClients().add(key(), link == null ? 1 : 0);
            windowBytes = 0;
            isPaused = true;
            channel.config().setAutoRead(false);
            transport.handler.afterFrames(this, () -> transport.threads.execute(this::resume));
        }
    }

    /** The window is divided among the busy keys, and a key's part among its busy connections. */
    private long sharersOfWindow() {
        Multiset<ClientId> paused = pausedClients();
        int own = paused.count(key());
        return (paused.elementSet().size() + (own == 0 ? 1L : 0L)) * (1 + own);
    }

    /** The keys of the paused connections of its party. */
    private Multiset<ClientId> pausedClients() {
        return transport.pausedClients.computeIfAbsent(party, _ -> HashMultiset.create());
    }

    private long pauseMicros() {
        return isOpen() ? transport.handler.pauseMicros(this) : 0;
    }

    private void resume() {
        long pauseMicros = pauseMicros();
        if (pauseMicros > 0) {
            transport.later(this::resume, Math.min(PAUSE_MILLIS_MAX, 1 + pauseMicros / 1_000));
            return;
        }
        isPaused = false;
        pausedClients().remove(key(), link == null ? 1 : 0);
        while (!isPaused && !deferred.isEmpty()) {
            hold(-deferred.element().heldBytes());
            channel.pipeline().fireChannelRead(deferred.remove()); // The decoders pass on what is no buffer.
        }
        pauseIfDue();
        channel.config().setAutoRead(!isPaused);
    }

    /** Memory grows with the bytes that arrive, never with the length that a frame claims. */
    private final class Decoder extends ByteToMessageDecoder {
        private int partialBytes;

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            ticksWithoutBytes = 0;
            try {
                if (isOpen()) {
                    Packet.read(in, frameBytesMax).ifPresent(out::add);
                } else {
                    in.skipBytes(in.readableBytes());
                }
            } catch (ProtocolException e) {
                close(describe(e));
            }
            holdPartial(in.isReadable() ? in.capacity() : 0);
        }

        private void holdPartial(int bytes) {
            if (bytes != partialBytes) {
                hold(bytes - (long) partialBytes);
                partialBytes = bytes;
            }
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext context) {
            holdPartial(0);
        }
    }

    private final class Events extends ChannelInboundHandlerAdapter {
        private final SslHandler tls;
        private final Instant ownExpiry;

        Events(SslHandler tls, Instant ownExpiry) {
            this.tls = tls;
            this.ownExpiry = ownExpiry;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && isOpen()) {
                if (handshake.isSuccess()) {
                    authenticate();
                } else {
                    exceptionCaught(context, handshake.cause());
                }
            }
        }

        private void authenticate() {
            try {
                X509Certificate certificate =
                        (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
                key = transport.tls.verify(certificate);
                peerExpiry = certificate.getNotAfter().toInstant();
                Instant now = transport.tls.now();
                Duration left = Duration.between(now, peerExpiry.isBefore(ownExpiry) ? peerExpiry : ownExpiry);
                refreshAt = now.plus(REFRESH_DELAY_MIN).plusSeconds(left.toSeconds() / 4 * 3);
                transport.secured(Connection.this);
            } catch (CertificateException | IOException e) {
                close(describe(e));
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object packet) throws InvalidProtocolBufferException {
            if (isOpen()) {
                receive((Packet) packet);
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (channel.isWritable()) {
                transport.threads.execute(Connection.this::drain);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            boolean isRejected =
                    isDialed && !isEstablished && !(Throwables.getRootCause(failure) instanceof CertificateException);
            close(isRejected ? closedByPeer() + " (" + describe(failure) + ")" : describe(failure));
        }
    }
}
