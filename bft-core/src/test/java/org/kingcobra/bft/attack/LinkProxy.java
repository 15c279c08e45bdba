package org.kingcobra.bft.attack;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.kingcobra.bft.model.Address;

/** Carries the TCP connections between nodes, records their bytes, and damages them by direction. */
public final class LinkProxy implements AutoCloseable {
    private static final int CAPTURE_BYTES_MAX = 4 << 20;

    /** A fault on the bytes of one direction. */
    public enum LinkFault {
        NONE,
        /** Each read waits 20 ms. */
        DELAY,
        /** The next read is passed on in part, and the connection ends. */
        CUT,
        /** One bit of the next read flips. */
        CORRUPT,
        /** Bytes vanish, and the connection stays open. */
        PARTITION
    }

    private record Direction(int from, int to) {}

    private final Map<Direction, LinkFault> faults = new ConcurrentHashMap<>();
    private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
    private final ByteArrayOutputStream capture = new ByteArrayOutputStream();
    private final AtomicInteger damaged = new AtomicInteger();

    /** An address at which one node reaches another. */
    public Address route(int from, int to, Address target) throws IOException {
        ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        open.add(listener);
        spawn(
                () -> {
                    while (true) {
                        Socket dialer = listener.accept();
                        Socket dialed = new Socket();
                        spawn(
                                () -> {
                                    dialed.connect(new InetSocketAddress(target.host(), target.port()));
                                    spawn(() -> pump(dialed, dialer, new Direction(to, from)), dialer, dialed);
                                    pump(dialer, dialed, new Direction(from, to));
                                },
                                dialer,
                                dialed);
                    }
                },
                listener);
        return new Address(target.host(), listener.getLocalPort());
    }

    public void inject(int from, int to, LinkFault fault) {
        faults.put(new Direction(from, to), fault);
    }

    void heal() {
        faults.clear();
    }

    /** How many reads a fault has hit. */
    int damaged() {
        return damaged.get();
    }

    /** The bytes since the last call, one character each. */
    String takeCapture() {
        String taken = capture.toString(StandardCharsets.ISO_8859_1);
        capture.reset();
        return taken;
    }

    private void pump(Socket in, Socket out, Direction direction) throws IOException {
        out.setTcpNoDelay(true);
        byte[] buffer = new byte[16 << 10];
        for (int bytes = in.getInputStream().read(buffer);
                bytes > 0;
                bytes = in.getInputStream().read(buffer)) {
            capture.write(buffer, 0, capture.size() + bytes <= CAPTURE_BYTES_MAX ? bytes : 0);
            LinkFault fault = faults.getOrDefault(direction, LinkFault.NONE);
            damaged.addAndGet(fault == LinkFault.NONE ? 0 : 1);
            if (fault == LinkFault.CUT && faults.remove(direction, fault)) {
                out.getOutputStream().write(buffer, 0, bytes / 2);
                return;
            } else if (fault == LinkFault.CORRUPT && faults.remove(direction, fault)) {
                buffer[bytes / 2] ^= 1;
            } else if (fault == LinkFault.DELAY) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            }
            out.getOutputStream().write(buffer, 0, fault == LinkFault.PARTITION ? 0 : bytes);
        }
    }

    private interface SocketTask {
        void run() throws IOException;
    }

    private void spawn(SocketTask task, Closeable... owned) {
        Collections.addAll(open, owned);
        Thread thread = new Thread(
                () -> {
                    quietly(task);
                    Stream.of(owned).filter(open::remove).forEach(socket -> quietly(socket::close));
                },
                "link-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void quietly(SocketTask task) {
        try {
            task.run();
        } catch (IOException e) {
            // Broken connections are what the proxy is for.
        }
    }

    @Override
    public void close() {
        open.forEach(socket -> quietly(socket::close));
    }
}
