package org.kingcobra.bench;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bft.Address;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.internal.net.TlsCredential;
import org.kingcobra.bft.internal.wire.FrameKind;
import org.kingcobra.bft.internal.wire.Lane;
import org.kingcobra.bft.internal.wire.LinkHello;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.FormatVersion;
import org.kingcobra.bft.model.Identity;

/**
 * An unlisted key with one connection to each replica. It dials again at once when its connection ends.
 */
final class StrangerFlood implements AutoCloseable {
    enum Tactic {
        /** It ignores a refusal, and sends envelopes with an invalid signature as fast as the socket takes them. */
        REQUESTS,
        /** It hangs up after the answer to its HELLO. */
        HANDSHAKES
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int FRAMES_PER_WRITE = 64;
    private static final int SEND_BUFFER_BYTES = 16 << 10;
    private static final int HEADER_BYTES = 5;

    private final List<Address> replicas;
    private final Tactic tactic;
    private final SSLSocketFactory tls;
    private final byte[] requests;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Address, Socket> sockets = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    StrangerFlood(GroupConfig config, Tactic tactic) {
        this.tactic = tactic;
        Identity stranger = Identities.generate();
        Digest group = config.genesis().groupId();
        replicas = List.copyOf(config.addresses().values());
        tls = tls(group, stranger);
        byte[] forged = new EnvelopeSigner(group, stranger)
                .sign(1, 1, List.of(new RequestedOperation(1, ByteString.EMPTY)))
                .toByteArray();
        forged[forged.length - Digest.BYTES] ^= 1; // The signature stays well-formed, so its check costs the full time.
        requests = ByteString.copyFrom(
                        Collections.nCopies(FRAMES_PER_WRITE, frame(FrameKind.REQUEST, ByteString.copyFrom(forged))))
                .toByteArray();
    }

    /** Returns when each replica has answered its HELLO. */
    void start() {
        CountDownLatch answered = new CountDownLatch(replicas.size());
        replicas.forEach(replica -> threads.execute(() -> flood(replica, answered)));
        if (!Uninterruptibles.awaitUninterruptibly(answered, TIMEOUT)) {
            throw new LoadFailedException("a replica did not answer the unlisted client's HELLO");
        }
    }

    private void flood(Address replica, CountDownLatch answered) {
        boolean isFirst = true;
        while (!isClosed) {
            try (Socket tcp = new Socket(replica.host(), replica.port())) {
                sockets.put(replica, tcp);
                OutputStream out = greet(tcp, replica);
                if (isFirst) {
                    isFirst = false;
                    answered.countDown();
                }
                while (tactic == Tactic.REQUESTS && !isClosed) {
                    out.write(requests);
                }
            } catch (IOException e) {
                // The replica has closed the connection.
            }
        }
    }

    private OutputStream greet(Socket tcp, Address replica) throws IOException {
        tcp.setSendBufferSize(SEND_BUFFER_BYTES);
        tcp.setTcpNoDelay(true);
        Socket secure = tls.createSocket(tcp, replica.host(), replica.port(), true);
        LinkHello hello = LinkHello.newBuilder()
                .setOldestFormat(1)
                .setNewestFormat(FormatVersion.NEWEST.number())
                .setLane(Lane.CLIENT_LANE)
                .build();
        secure.getOutputStream()
                .write(frame(FrameKind.HELLO, hello.toByteString()).toByteArray());
        new DataInputStream(secure.getInputStream()).readFully(new byte[HEADER_BYTES]);
        return secure.getOutputStream();
    }

    private static ByteString frame(FrameKind kind, ByteString payload) {
        ByteBuffer header =
                ByteBuffer.allocate(HEADER_BYTES).putInt(payload.size()).put((byte) kind.getNumber());
        return ByteString.copyFrom(header.array()).concat(payload);
    }

    private static SSLSocketFactory tls(Digest group, Identity identity) {
        Duration validity = Duration.ofHours(1);
        TlsCredential own = TlsCredential.issue(
                group, identity, Instant.now().minus(validity), Instant.now().plus(validity));
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("stranger", own.key(), new char[0], new X509Certificate[] {own.certificate()});
            KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(store, new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            throw new LoadFailedException("expected TLS 1.3: " + e, e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        threads.shutdown();
        try {
            for (Socket socket : sockets.values()) {
                socket.close();
            }
        } catch (IOException e) {
            throw new LoadFailedException("cannot close the stranger's sockets: " + e, e);
        }
        if (!Uninterruptibles.awaitTerminationUninterruptibly(threads, TIMEOUT)) {
            throw new LoadFailedException("the unlisted client's threads did not end");
        }
    }
}
