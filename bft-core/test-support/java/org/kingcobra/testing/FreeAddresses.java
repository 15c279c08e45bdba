package org.kingcobra.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.model.Address;

/**
 * Addresses on loopback that stay free until a test binds them, and while their replica is down.
 *
 * <p>Any outgoing connection may take an ephemeral port, so these ports lie below that range. Another test JVM may take
 * a port too, so each JVM owns a block. It listens on the block's first port until it ends, which keeps the others out.
 */
public final class FreeAddresses {
    private static final int FIRST_PORT = 10_000;
    private static final int BLOCK_PORTS = 500;

    /** The blocks end at 28,000, where the ports of the benchmarks begin. */
    private static final int BLOCKS = 36;

    private static final ServerSocket CLAIM = claimBlock();
    private static int offset;

    private FreeAddresses() {}

    public static Address next() {
        return new Address("localhost", firstOfPorts(1));
    }

    public static List<Address> of(int count) {
        return Stream.generate(FreeAddresses::next).limit(count).toList();
    }

    /** Addresses in the form of the option {@code --hosts}. */
    public static String hosts(int count) {
        return of(count).stream().map(each -> each.host() + ":" + each.port()).collect(Collectors.joining(","));
    }

    /** The first of some consecutive ports. A port is given out again only after the rest of the block. */
    public static synchronized int firstOfPorts(int count) {
        int free = 0;
        for (int tried = 0; tried < BLOCK_PORTS; tried++) {
            offset = (offset + 1) % BLOCK_PORTS;
            try (ServerSocket probe = listen(CLAIM.getLocalPort() + offset)) {
                if (++free == count) {
                    return probe.getLocalPort() - count + 1;
                }
            } catch (IOException taken) {
                free = 0;
            }
        }
        throw new IllegalStateException("too few ports are free after " + CLAIM + ": close each test's servers");
    }

    private static ServerSocket claimBlock() {
        for (int tried = 1; ; tried++) {
            try {
                return listen(FIRST_PORT + Math.floorMod(ProcessHandle.current().pid() + tried, BLOCKS) * BLOCK_PORTS);
            } catch (IOException taken) {
                if (tried == BLOCKS) {
                    throw new IllegalStateException("all blocks of ports are taken: run fewer tests at once", taken);
                }
            }
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
