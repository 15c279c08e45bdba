package org.kingcobra.server;

import static com.google.common.base.Preconditions.checkState;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.kingcobra.bft.Address;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;

/** Runs the usual short commands on a throwaway group, so that {@code class-data.sh} learns which classes they load. */
final class Rehearsal {
    private static final String WAIT_SECONDS = "120";

    private Rehearsal() {}

    /** The only argument is a new folder for the group. */
    public static void main(String[] arguments) throws IOException, UsageException {
        String host = "127.0.0.1:" + freePort();
        run("init", "--dir", arguments[0], "--replicas", "1", "--hosts", host);
        Path file = Path.of(arguments[0], GroupConfig.FILE_NAME);
        GroupConfig config = GroupConfig.load(file);
        ReplicaServer replica = Replicas.join(
                config,
                0,
                ReplicaOptions.DEFAULT.withListen(Address.parse(host)),
                StandardServices.mounts(config.services()).toArray(Mount[]::new));
        try (replica) {
            run("status", "--config=" + file, "--wait", WAIT_SECONDS);
            run("client", "--config=" + file, "--timeout", WAIT_SECONDS, "--as=alice", "call", "mac.Reap", "{}");
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** A finding, such as a disk that is nearly full, does no harm here. */
    private static void run(String... arguments) {
        PrintWriter log = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        int status = KingCobra.COMMANDS.run(log, log, arguments);
        log.flush();
        checkState(status <= ExitCode.FOUND_WRONG, "%s has ended with status %s", arguments[0], status);
    }
}
