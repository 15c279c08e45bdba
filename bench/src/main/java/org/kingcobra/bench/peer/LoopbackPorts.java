package org.kingcobra.bench.peer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.kingcobra.bench.load.internal.LoadFailedException;

/** Finds ports below the range that systems give to outgoing connections, so that no dialing replica takes another's port. */
public final class LoopbackPorts {
    public static final String HOST = "127.0.0.1";

    private static final int FIRST = 28_000;
    private static final int COUNT = 4_000;

    private LoopbackPorts() {}

    /** Consecutive ports from a random place, so that two benchmarks seldom meet. */
    public static List<Integer> free(int count) {
        return ThreadLocalRandom.current()
                .ints(COUNT, FIRST, FIRST + COUNT - count)
                .mapToObj(first -> IntStream.range(first, first + count).boxed().toList())
                .filter(ports -> ports.stream().allMatch(LoopbackPorts::isFree))
                .findFirst()
                .orElseThrow(() -> new LoadFailedException(
                        "too few free ports: expected " + count + " free ports from " + FIRST + " on"));
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
