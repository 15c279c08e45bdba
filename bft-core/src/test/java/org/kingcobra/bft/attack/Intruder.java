package org.kingcobra.bft.attack;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.runtime.net.TlsCredential;
import org.kingcobra.bft.internal.runtime.remote.LinkCodec;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/** A connection to one replica that follows no rule. It shares no code with the transport. */
final class Intruder implements Closeable {
    private final Socket tcp = new Socket();
    private Socket socket = tcp;
    private String refusal = "";

    /** It comes from a loopback address of its own, as an attacker comes from another machine. */
    Intruder(Address target) throws IOException {
        try {
            tcp.bind(new InetSocketAddress("127.0.0.2", 0));
        } catch (BindException e) {
            tcp.close();
            assumeTrue(false, "this machine has only one loopback address");
        }
        tcp.connect(new InetSocketAddress(target.host(), target.port()));
        tcp.setTcpNoDelay(true);
        tcp.setSoTimeout((int) AttackedGroup.TIMEOUT.toMillis());
    }

    static TlsCredential credential(Digest group, Identity identity) {
        return TlsCredential.issue(
                group,
                identity,
                Instant.now().minus(Duration.ofHours(1)),
                Instant.now().plus(Duration.ofHours(1)));
    }

    static Intruder as(AttackedGroup group, int target, Identity identity, Lane lane) {
        return as(group.id(), group.address(target), identity, lane);
    }

    /** An established connection. It tries again while earlier attacks have used up its address's quota. */
    static Intruder as(Digest group, Address target, Identity identity, Lane lane) {
        Optional<TlsCredential> credential = Optional.of(credential(group, identity));
        return await().atMost(AttackedGroup.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(
                        () -> {
                            Intruder intruder = new Intruder(target);
                            if (intruder.greet(credential, lane, "TLSv1.3")) {
                                return Optional.of(intruder);
                            }
                            intruder.close();
                            return Optional.<Intruder>empty();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Shakes hands and sends HELLO. Returns whether the replica has accepted the connection. */
    boolean greet(Optional<TlsCredential> credential, Lane lane, String protocol)
            throws GeneralSecurityException, IOException {
        SSLSocket tls = (SSLSocket) context(credential).getSocketFactory().createSocket(tcp, null, tcp.getPort(), true);
        tls.setEnabledProtocols(new String[] {protocol});
        socket = tls;
        send(FrameKind.HELLO, LinkCodec.hello(lane).setLane(lane).build().toByteString());
        Optional<ByteString> answer = receive(FrameKind.HELLO);
        refusal = LinkHello.parseFrom(answer.orElse(ByteString.EMPTY)).getRefusal();
        return answer.isPresent() && refusal.isEmpty();
    }

    /** The reason that the replica gave for refusing its HELLO; empty if it gave none. */
    String refusal() {
        return refusal;
    }

    private static SSLContext context(Optional<TlsCredential> credential) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        if (credential.isPresent()) {
            store.setKeyEntry("own", credential.get().key(), new char[0], new X509Certificate[] {
                credential.get().certificate()
            });
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        return context;
    }

    static ByteString header(int length, int kind) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(5).putInt(length).put((byte) kind).array());
    }

    static ByteString frame(FrameKind kind, ByteString payload) {
        return header(payload.size(), kind.getNumber()).concat(payload);
    }

    void send(FrameKind kind, ByteString payload) {
        write(frame(kind, payload));
    }

    void send(Message message) {
        send(FrameKind.ORDERING, MessageCodec.encode(message));
    }

    /** Returns false if the connection has ended. */
    boolean write(ByteString bytes) {
        try {
            socket.getOutputStream().write(bytes.toByteArray());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** The next frame of this kind; empty if the connection ends first. */
    Optional<ByteString> receive(FrameKind wanted) {
        return receive(wanted, skipped -> {});
    }

    Optional<ByteString> receive(FrameKind wanted, Consumer<FrameKind> skipped) {
        return receive(Set.of(wanted), skipped);
    }

    /** The next frame of one of these kinds; empty if the connection ends first. */
    Optional<ByteString> receive(Set<FrameKind> wanted, Consumer<FrameKind> skipped) {
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (true) {
                byte[] payload = new byte[in.readInt()];
                FrameKind kind = FrameKind.forNumber(in.readByte());
                in.readFully(payload);
                if (wanted.contains(kind)) {
                    return Optional.of(ByteString.copyFrom(payload));
                }
                skipped.accept(kind);
            }
        } catch (SocketTimeoutException e) {
            throw new AssertionError("expected " + wanted + " or the end of the connection", e);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Sends a PROBE. The replica answers after all earlier frames, unless it has closed the connection. */
    boolean isServed() {
        send(FrameKind.PROBE, ByteString.copyFrom(new byte[Long.BYTES]));
        return receive(FrameKind.REPORT).isPresent();
    }

    /** Sends one byte after another until the replica has closed the connection. */
    void dripUntilClosed() {
        await().atMost(AttackedGroup.TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(50))
                .until(() -> !drip());
    }

    boolean drip() {
        return write(ByteString.copyFrom(new byte[1]));
    }

    @Override
    public void close() throws IOException {
        tcp.close();
    }
}
