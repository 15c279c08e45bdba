package org.kingcobra.bench.compare;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kingcobra.testing.FreeAddresses;

class DelayRelayIT {
    @Test
    void bytesArriveInOrderInBothDirectionsAndBeforeTheClose() throws IOException {
        byte[] bytes = new byte[30_000];
        new Random(1).nextBytes(bytes);
        int port = FreeAddresses.next().port();
        try (DelayRelay relay = new DelayRelay(20);
                ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            relay.forward(port, server.getLocalPort());
            try (Socket near = new Socket(InetAddress.getLoopbackAddress(), port)) {
                near.setSoTimeout(60_000);
                near.getOutputStream().write(bytes);
                try (Socket far = server.accept()) {
                    far.setSoTimeout(60_000);
                    far.getOutputStream().write(far.getInputStream().readNBytes(bytes.length));
                }
                assertArrayEquals(bytes, near.getInputStream().readAllBytes());
            }
        }
    }
}
