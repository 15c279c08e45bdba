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
import java.util.List;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.LogSetup;

/** Runs two throwaway replicas, a restart and the common short commands, so that {@code class-data.sh} learns which classes they load. */
final class ClassDataTrainingRun {
    private static final String WAIT_SECONDS = "120";

    private ClassDataTrainingRun() {}

    /** The only argument is a new folder for the group. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        LogSetup.start("info");
        List<String> addresses;
        try (ServerSocket first = freePort();
                ServerSocket second = freePort();
                ServerSocket third = freePort()) {
            addresses = Stream.of(first, second, third)
                    .map(socket -> "127.0.0.1:" + socket.getLocalPort())
                    .toList();
        }
        String monitor = addresses.get(2);
        run("init", "--dir", arguments[0], "--replicas", "2", "--hosts", addresses.get(0) + "," + addresses.get(1));
        String config = "--config=" + Path.of(arguments[0], GroupConfig.FILE_NAME);
        String[] peerCommand = {"replica", config, "--id=1", "--listen", addresses.get(1)};
        Thread replica = start("replica", config, "--id=0", "--listen", addresses.get(0), "--monitor", monitor);
        Thread peer = start(peerCommand);
        try {
            run("status", config, "--wait", WAIT_SECONDS);
            run("govern", config, "permit", "alice");
            run(
                    "client",
                    config,
                    "--timeout",
                    WAIT_SECONDS,
                    "--as=authority",
                    "call",
                    "mac.MintAmount",
                    "{\"amount\":1,\"receiver\":\"alice\"}");
            stop(peer);
            peer = start(peerCommand);
            run("status", config, "--wait", WAIT_SECONDS);
            URI.create("http://" + monitor + "/metrics")
                    .toURL()
                    .openConnection(Proxy.NO_PROXY)
                    .getInputStream()
                    .close();
        } finally {
            stop(peer);
            stop(replica);
        }
    }

    private static Thread start(String... arguments) {
        Thread command = new Thread(() -> statusOf(arguments), "kingcobra-rehearsal");
        command.start();
        return command;
    }

    private static void stop(Thread command) throws InterruptedException {
        command.interrupt();
        command.join();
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
