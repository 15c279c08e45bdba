package org.kingcobra.server;

import static com.google.common.base.Preconditions.checkState;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.LogSetup;
import org.kingcobra.cli.UsageException;

/** Runs a throwaway replica and the common short commands, so that {@code class-data.sh} learns which classes they load. */
final class Rehearsal {
    private static final String WAIT_SECONDS = "120";

    private Rehearsal() {}

    /** The only argument is a new folder for the group. */
    public static void main(String[] arguments) throws IOException, InterruptedException, UsageException {
        LogSetup.start("info");
        String host;
        String monitor;
        try (ServerSocket first = freePort();
                ServerSocket second = freePort()) {
            host = "127.0.0.1:" + first.getLocalPort();
            monitor = "127.0.0.1:" + second.getLocalPort();
        }
        run("init", "--dir", arguments[0], "--replicas", "1", "--hosts", host);
        String config = "--config=" + Path.of(arguments[0], GroupConfig.FILE_NAME);
        Thread replica = new Thread(
                () -> statusOf("replica", config, "--id=0", "--listen", host, "--monitor", monitor),
                "kingcobra-rehearsal");
        replica.start();
        try {
            run("status", config, "--wait", WAIT_SECONDS);
            run("client", config, "--timeout", WAIT_SECONDS, "--as=alice", "call", "mac.Reap", "{}");
            URI.create("http://" + monitor + "/metrics")
                    .toURL()
                    .openConnection(Proxy.NO_PROXY)
                    .getInputStream()
                    .close();
        } finally {
            replica.interrupt();
            replica.join();
        }
    }

    private static ServerSocket freePort() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    /** A finding, such as a disk that is nearly full, does no harm here. */
    private static void run(String... arguments) {
        int status = statusOf(arguments);
        checkState(status <= ExitCode.FOUND_WRONG, "%s has ended with status %s", arguments[0], status);
    }

    private static int statusOf(String... arguments) {
        PrintWriter log = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        int status = KingCobra.COMMANDS.run(log, log, arguments);
        log.flush();
        return status;
    }
}
