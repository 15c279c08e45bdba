package org.kingcobra.cli.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.UsageException;

class MonitorServerIT {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private static Socket send(MonitorServer server, String text) throws IOException {
        Socket socket = new Socket(LOOPBACK, server.port());
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String answer(MonitorServer server, String request) throws IOException {
        try (Socket socket = send(server, request + "\r\nHost: replica\r\n\r\n")) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "GET /livez HTTP/1.1\r\nHost:", "POST /livez HTTP/1.1\r\nContent-Length: 9\r\n\r\n"})
    void connectionsThatNeverFinishARequestDoNotSilenceTheProbe(String unfinished) throws IOException, UsageException {
        try (MonitorServer server = new MonitorServer(new InetSocketAddress(LOOPBACK, 0));
                Closer open = Closer.create()) {
            for (int i = 0; i < 200; i++) {
                open.register(send(server, unfinished));
            }
            String answer = answer(server, "GET /livez HTTP/1.1");
            assertTrue(answer.startsWith("HTTP/1.1 200") && answer.endsWith("\r\n\r\nstarting\n"), answer);
        }
    }

    @Test
    void theOldestIdleConnectionIsClosedFirst() throws IOException, UsageException {
        try (MonitorServer server = new MonitorServer(new InetSocketAddress(LOOPBACK, 0));
                Closer open = Closer.create()) {
            Socket oldest = open.register(send(server, ""));
            for (int i = 0; i < HttpPort.CONNECTIONS_MAX; i++) {
                open.register(send(server, ""));
            }
            assertEquals(-1, oldest.getInputStream().read());
        }
    }

    @Test
    void unusualRequestsGetTheStandardAnswers() throws IOException, UsageException {
        try (MonitorServer server = new MonitorServer(new InetSocketAddress(LOOPBACK, 0))) {
            assertTrue(answer(server, "HEAD /livez?verbose HTTP/1.1").matches("(?s)HTTP/1.1 200.*\r\n\r\n"));
            assertTrue(answer(server, "GET /%zz HTTP/1.1").startsWith("HTTP/1.1 404"));
            assertTrue(answer(server, "nonsense").startsWith("HTTP/1.1 400"));
            assertThrows(UsageException.class, () -> new MonitorServer(new InetSocketAddress(LOOPBACK, server.port())));
        }
    }
}
