package org.kingcobra.cli.mqtt;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Bytes;
import com.google.protobuf.CodedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Enough of MQTT 3.1.1 for a bridge. It ends a connection after a chosen packet, and refuses the filter "secret".
 * It also ends a connection that publishes for the channel "attic".
 */
final class CuttingBroker implements Closeable {
    private static final int CONNECT = 1;
    private static final int PUBLISH = 3;
    private static final int SUBSCRIBE = 8;
    private static final int PING = 12;

    /** The topic and payload of each message. */
    final Queue<String> published = new ConcurrentLinkedQueue<>();

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Map<String, Socket> subscribers = new ConcurrentHashMap<>();
    private final boolean forbidsPublishing;
    private int packetsLeft;

    /** @param packets how many pass before the one cut, in both directions of all connections; 0 for no cut */
    CuttingBroker(int packets, boolean forbidsPublishing) throws IOException {
        this.packetsLeft = packets;
        this.forbidsPublishing = forbidsPublishing;
        new Thread(this::serveNext).start();
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Whether the cut is over, and the topic has a subscriber. */
    synchronized boolean isReady(String topic) {
        Socket socket = subscribers.get(topic);
        return packetsLeft <= 0 && socket != null && !socket.isClosed();
    }

    void cut(String topic) throws IOException {
        requireNonNull(subscribers.get(topic)).close();
    }

    synchronized void deliver(String topic, String payload) throws IOException {
        send(
                requireNonNull(subscribers.get(topic)),
                PUBLISH,
                ("\0" + (char) topic.length() + topic + payload).getBytes(StandardCharsets.UTF_8));
    }

    private void serveNext() {
        try (Socket socket = listener.accept()) {
            new Thread(this::serveNext).start();
            CodedInputStream in = CodedInputStream.newInstance(socket.getInputStream());
            while (!in.isAtEnd()) {
                answer(socket, Byte.toUnsignedInt(in.readRawByte()) >> 4, in.readByteArray());
            }
        } catch (IOException expected) {
            // The connection or the listener was closed.
        }
    }

    /** The type of an answer follows that of its request. */
    private synchronized void answer(Socket socket, int type, byte[] body) throws IOException {
        count(socket);
        switch (type) {
            case CONNECT -> send(socket, type + 1, new byte[2]);
            case PING -> send(socket, type + 1);
            case SUBSCRIBE -> {
                String filter = new String(body, 4, body[3], StandardCharsets.UTF_8);
                send(socket, type + 1, body[0], body[1], (byte) (filter.equals("secret") ? 0x80 : 0));
                subscribers.put(filter, socket);
            }
            case PUBLISH -> {
                if (forbidsPublishing || new String(body, StandardCharsets.UTF_8).contains("kingcobra/attic/")) {
                    throw new IOException("forbidden");
                }
                send(socket, type + 1, body[2 + body[1]], body[3 + body[1]]);
                published.add(new String(body, StandardCharsets.UTF_8));
            }
            default -> socket.close();
        }
    }

    private void send(Socket socket, int type, byte... body) throws IOException {
        socket.getOutputStream().write(Bytes.concat(new byte[] {(byte) (type << 4), (byte) body.length}, body));
        count(socket);
    }

    private void count(Socket socket) throws IOException {
        packetsLeft--;
        if (packetsLeft == 0) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
