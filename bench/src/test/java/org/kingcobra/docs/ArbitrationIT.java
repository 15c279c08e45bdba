package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.util.concurrent.MoreExecutors;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.FreeHosts;
import org.kingcobra.cli.StandardServices;

/** The commands of the page on disputes print the documented output, on four replicas with TLS and files. */
@Timeout(300)
class ArbitrationIT {
    private static final Pattern STEP = Pattern.compile("(?m)^\\$ kingcobra (.*)\n(.*)|^    kingcobra (.*) &$");
    private static final String ANY = "...";

    private final List<ReplicaServer> replicas = new ArrayList<>();
    private final ExecutorService background = Executors.newCachedThreadPool();
    private String request = "";

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        background.shutdownNow();
        assertTrue(MoreExecutors.shutdownAndAwaitTermination(background, Duration.ofMinutes(1)));
        replicas.forEach(ReplicaServer::close);
    }

    private CommandRun run(String line) {
        List<String> words = new ArrayList<>(Splitter.on(' ')
                .splitToList(line.replace("alice/...", request)
                        .replace("./judge.sh", folder.resolve("judge.sh").toString())));
        words.add(1, "--config=" + folder.resolve(GroupConfig.FILE_NAME));
        return CommandRun.of(words.toArray(String[]::new));
    }

    @Test
    void groupOfInitSettlesADisputeAsThePageSays() throws Exception {
        String page = Files.readString(Path.of("../docs/how-to/arbitrate.md"));
        Path judge = Files.writeString(folder.resolve("judge.sh"), page.replaceAll("(?s).*```sh\n(.*?)```.*", "$1"));
        assertTrue(judge.toFile().setExecutable(true));
        assertEquals(
                0,
                CommandRun.of("init", "--dir=" + folder, "--hosts=" + FreeHosts.four())
                        .status());
        GroupConfig config = GroupConfig.load(folder.resolve(GroupConfig.FILE_NAME));
        Mount[] mounts = StandardServices.mounts(config.services()).toArray(Mount[]::new);
        IntStream.range(0, 4).forEach(id -> replicas.add(Replicas.join(config, id, mounts)));
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> run("status").out().contains("5 of 5 arbiters are silent"));

        for (MatchResult step : STEP.matcher(page).results().toList()) {
            if (step.group(3) != null) {
                background.execute(() -> System.err.println(run(step.group(3))));
            } else {
                check(step.group(1), step.group(2));
            }
        }
        assertEquals("100\n", run("client balance alice").out());
        assertFalse(run("status").out().contains("silent"));
        assertEquals(0, run("client --as bob cite alice 4").status());
        assertTrue(run("merit --seeds bob --json").out().contains("\"id\":\"alice\""));
    }

    /** A command that depends on a program in the background is repeated until that has caught up. */
    private void check(String command, String expected) {
        String pattern =
                Splitter.on(ANY).splitToStream(expected).map(Pattern::quote).collect(Collectors.joining(".*")) + "\n";
        Awaitility.await(command)
                .atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .untilAsserted(() -> {
                    CommandRun run = run(command);
                    assertTrue(run.out().matches(pattern), () -> command + " gives " + run);
                    request = run.out().startsWith("request=") ? run.out().replaceAll("(?s)request=| .*", "") : request;
                });
    }
}
