package org.kingcobra.bench.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.kingcobra.bench.measure.LoadFailedException;

/** Finds ports below the range that systems give to outgoing connections, so that no dialing replica takes another's port. */
final class LoopbackPorts {
    static final String HOST = "127.0.0.1";

    private static final int FIRST = 28_000;
    private static final int COUNT = 1_000;

    private LoopbackPorts() {}

    static List<Integer> free(int count) {
        int offset = ThreadLocalRandom.current().nextInt(COUNT);
        List<Integer> ports = IntStream.range(0, COUNT)
                .map(i -> FIRST + (offset + i) % COUNT)
                .filter(LoopbackPorts::isFree)
                .limit(count)
                .boxed()
                .toList();
        if (ports.size() < count) {
            throw new LoadFailedException(
                    "too few free ports: expected " + count + " free ports from " + FIRST + " on");
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
