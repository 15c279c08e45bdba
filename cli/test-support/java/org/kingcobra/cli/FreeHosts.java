package org.kingcobra.cli;

import com.google.common.io.Closer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Addresses on loopback at which nothing listens. */
public final class FreeHosts {
    private FreeHosts() {}

    /** The addresses in the form of the option {@code --hosts}. */
    public static String four() throws IOException {
        return of(4);
    }

    public static String of(int count) throws IOException {
        List<String> hosts = new ArrayList<>();
        try (Closer held = Closer.create()) {
            while (hosts.size() < count) {
                hosts.add("localhost:"
                        + held.register(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()))
                                .getLocalPort());
            }
        }
        return String.join(",", hosts);
    }
}
