package org.kingcobra.cli.client;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.kingcobra.cli.client.TextClient.ReplyLine;
import org.kingcobra.cli.client.TextReply.Kind;
import org.kingcobra.http.internal.AccessToken;

/**
 * The line protocol over TCP. A connection has one thread and one request at a time, so TCP holds back a fast sender.
 * The first line must be {@code AUTH <token>}. Every later whole line that has arrived is executed, even if its sender
 * has left or the server is closing.
 */
final class LineServer implements AutoCloseable {
    private static final String AUTH = "AUTH ";
    private static final int ACCEPT_RETRY_MILLIS = 100;
    private static final int DRAIN_MILLIS = 1_000;
    private static final int POLL_MILLIS = 100;

    /** How long a closing server keeps executing the lines that have arrived. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(20);

    private final TextClient client;
    private final AccessToken token;
    private final ServerSocket listener = new ServerSocket();
    private final int connectionsMax;
    private final Duration timeout;
    private final Consumer<String> log;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledThreadPoolExecutor deadlines =
            new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy());

    private final Thread acceptor = new Thread(this::acceptAll, "kingcobra-gateway");
    private volatile boolean isOutOfTime;

    /** Starts to serve. A peer has the timeout for sending each whole line, and for taking each reply. */
    LineServer(
            TextClient client,
            InetSocketAddress address,
            AccessToken token,
            int connectionsMax,
            Duration timeout,
            Consumer<String> log)
            throws IOException {
        this.client = client;
        this.token = token;
        this.connectionsMax = connectionsMax;
        this.timeout = timeout;
        this.log = log;
        deadlines.setRemoveOnCancelPolicy(true);
        try {
            listener.bind(address);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
        acceptor.start();
    }

    int port() {
        return listener.getLocalPort();
    }

    private void acceptAll() {
        while (!listener.isClosed()) {
            try {
                admit(listener.accept());
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    log.accept("cannot accept a connection: " + e.getMessage());
                    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(ACCEPT_RETRY_MILLIS));
                }
            }
        }
    }

    private void admit(Socket socket) throws IOException {
        if (connections.size() < connectionsMax) {
            connections.add(socket);
            threads.execute(() -> serve(socket));
            return;
        }
        try (socket) {
            log.accept("refused " + socket.getRemoteSocketAddress() + ": all " + connectionsMax
                    + " connections are in use");
            write(socket, TextClient.NO_ID + "all " + connectionsMax + " connections are in use: try again later");
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(POLL_MILLIS);
            new Conversation(socket).run();
        } catch (IOException e) {
            log.accept("the connection of " + socket.getRemoteSocketAddress() + " failed: " + e.getMessage());
        } finally {
            connections.remove(socket);
        }
    }

    /** One connection, from its first line to its end. */
    private final class Conversation {
        private final Socket socket;
        private final InputStream in;
        private final String sender;
        private long repliesLost;
        private String lastReply = "";

        Conversation(Socket socket) throws IOException {
            this.socket = socket;
            this.in = new BufferedInputStream(socket.getInputStream());
            this.sender = String.valueOf(socket.getRemoteSocketAddress());
        }

        void run() {
            if (authenticate()) {
                answerLines();
            }
            if (repliesLost > 0) {
                log.accept(
                        sender + " did not read its last " + repliesLost + " replies. The last one was: " + lastReply);
            } else {
                drain();
            }
        }

        /** The right token gets no reply, so each reply belongs to a request. */
        private boolean authenticate() {
            ByteString.Output line = ByteString.newOutput();
            boolean isWhole = readLine(line);
            String text = line.toByteString().toStringUtf8().strip();
            if (isWhole && text.startsWith(AUTH) && token.matches(text.substring(AUTH.length()))) {
                return true;
            } else if (line.size() > 0 || isWhole) {
                log.accept(sender + " sent no token or a wrong one, so none of its lines is executed");
                send(ReplyLine.error("the first line " + AUTH + "<token>, with the gateway's token"));
            }
            return false;
        }

        /** Ends at the first line without an id. */
        private void answerLines() {
            while (!lastReply.startsWith(TextClient.NO_ID) && !isOutOfTime) {
                ByteString.Output line = ByteString.newOutput();
                if (!readLine(line)) {
                    if (line.size() > 0) { // "mint 100 bob 10" that was cut short is another command
                        log.accept(sender + " sent an unterminated line, which is not executed");
                        send(ReplyLine.error("a newline within " + TextClient.LINE_BYTES_MAX + " bytes"));
                    }
                    return;
                }
                if (!line.toByteString().toStringUtf8().isBlank()) {
                    answer(line.toByteString());
                }
            }
        }

        /** A sender that has left cannot repeat a request without an outcome, so the gateway does. */
        private void answer(ByteString line) {
            ReplyLine reply = client.answer(line, 0);
            while (reply.kind() == Kind.UNKNOWN
                    && repliesLost > 0
                    && !isOutOfTime
                    && !client.ended().isDone()) {
                log.accept("the gateway repeats a request of " + sender + " after " + reply.text());
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(POLL_MILLIS));
                reply = client.answer(line, 0);
            }
            send(reply);
        }

        /** The first reply to a sender that has left seems to arrive. So an unknown outcome is always logged. */
        private void send(ReplyLine reply) {
            lastReply = reply.text();
            if (repliesLost > 0 || !write(socket, lastReply)) {
                repliesLost++;
            }
            if (reply.kind() == Kind.UNKNOWN || (repliesLost > 0 && reply.kind() != Kind.OK)) {
                log.accept("the reply to " + sender + " is " + lastReply);
            }
        }

        /** Returns whether a whole line has arrived. */
        private boolean readLine(ByteString.Output line) {
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            int next = read(deadlineNanos);
            for (; next >= 0 && next != '\n' && line.size() < TextClient.LINE_BYTES_MAX; next = read(deadlineNanos)) {
                line.write(next);
            }
            return next == '\n';
        }

        /** The next byte, or -1: the connection has ended, the deadline has passed, or the server closes and nothing is left. */
        private int read(long deadlineNanos) {
            while (System.nanoTime() - deadlineNanos < 0) {
                try {
                    return in.read();
                } catch (SocketTimeoutException e) {
                    if (listener.isClosed()) {
                        return -1;
                    }
                } catch (IOException e) { // A reset comes after all that had arrived.
                    return -1;
                }
            }
            return -1;
        }

        /** Closing with unread input resets the connection, and the peer may lose the last reply. */
        private void drain() {
            endOutput(socket);
            long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DRAIN_MILLIS);
            while (read(deadlineNanos) >= 0) {
                // The bytes follow a line that was refused.
            }
        }
    }

    /** Returns whether the socket took the line within the timeout. Its input stays open in either case. */
    private boolean write(Socket socket, String line) {
        Future<?> deadline = deadlines.schedule(() -> endOutput(socket), timeout.toMillis(), TimeUnit.MILLISECONDS);
        try {
            socket.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            return true;
        } catch (IOException e) {
            return false;
        } finally {
            deadline.cancel(false);
        }
    }

    private static void endOutput(Socket socket) {
        try {
            socket.shutdownOutput();
        } catch (IOException e) {
            // The peer has ended it already.
        }
    }

    /** Takes no further connection, and first executes the lines that have arrived, for 20 seconds at most. */
    @Override
    public synchronized void close() throws IOException {
        listener.close();
        Uninterruptibles.joinUninterruptibly(acceptor);
        threads.shutdown();
        isOutOfTime = !Uninterruptibles.awaitTerminationUninterruptibly(threads, CLOSE_TIMEOUT);
        threads.shutdownNow();
        deadlines.shutdownNow();
        for (Socket socket : connections) {
            log.accept("the gateway stops before it has executed all lines of " + socket.getRemoteSocketAddress()
                    + ": send them again under the same ids");
            socket.close();
        }
    }
}
