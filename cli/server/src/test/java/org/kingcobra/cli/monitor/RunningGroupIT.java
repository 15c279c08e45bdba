package org.kingcobra.cli.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.StandardGroup;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;
import tools.jackson.databind.ObjectMapper;

/** Client, gateway and monitor on four replicas with TLS and files. */
@Timeout(300)
class RunningGroupIT {
    private static final Path DOCS = Path.of("../../docs");

    /** Neither a term nor a leader timeout ends within this test's timeout, so only a hand-over changes the leader. */
    private static final EngineSettings LASTING_LEADER =
            EngineSettings.DEFAULT.withLeaderTimeout(Duration.ofMinutes(10)).withLeaderTerm(Duration.ofMinutes(10));

    @TempDir
    Path folder;

    private CommandRun run(String line) {
        Stream<String> options = Stream.of("--timeout", "60", "--config=" + folder.resolve(GroupConfig.FILE_NAME));
        return CommandRun.of(
                Stream.concat(Splitter.on(' ').splitToStream(line), options).toArray(String[]::new));
    }

    private void permit(String... names) {
        Stream<String> command = Stream.of("govern", "--config=" + folder.resolve(GroupConfig.FILE_NAME), "permit");
        CommandRun.succeed(Stream.concat(command, Stream.of(names)).toArray(String[]::new));
    }

    private static String get(MonitorServer monitor, String path) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + monitor.port() + path).toURL().openConnection(Proxy.NO_PROXY);
        int status = http.getResponseCode();
        try (InputStream body = status == 200 ? http.getInputStream() : http.getErrorStream()) {
            return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }

    private static void awaitText(MonitorServer monitor, String path, String text) {
        Awaitility.await(text)
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(300))
                .until(() -> get(monitor, path).contains(text));
    }

    private LoopbackGroup start() throws Exception {
        String warning = CommandRun.of("init", "--dir=" + folder, "--hosts=" + FreeAddresses.hosts(4))
                .err();
        assertTrue(warning.matches("kingcobra: .*authority.p12 has no password of its own.*\\R"), warning);
        return StandardGroup.start(folder, 4, ReplicaOptions.DEFAULT.withSettings(LASTING_LEADER));
    }

    @Test
    void documentedCommandsRunAndTheMonitorFollowsTheGroup() throws Exception {
        try (MonitorServer monitor = new MonitorServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                LoopbackGroup group = start()) {
            assertEquals("200 starting", get(monitor, "/livez"));
            assertEquals("503 starting", get(monitor, "/readyz"));
            ReplicaMetrics metrics = group.awaitReady().server(3).metrics();
            monitor.watch(metrics, folder);
            monitor.watchServices(group.server(3), group.config);
            awaitText(monitor, "/readyz", "200 ready");
            assertEquals(0, run("client --as authority define 77 forecast").status());
            runTheClient();
            awaitText(monitor, "/metrics", "owner=\"named\",replica=\"3\",subject=\"forecast\"} 1.0");
            awaitText(monitor, "/metrics", "kingcobra_faults_tolerated{replica=\"3\"} 1.0");
            awaitText(monitor, "/metrics", "kingcobra_share_needs_room{replica=\"3\",share=\"(owner)\"} 0.0");
            String scraped = get(monitor, "/metrics");
            assertEquals(
                    Set.of("write", "accept", "execute", "sync"), found("_count\\{phase=\"(\\w+)\".*} [1-9]", scraped));
            // This healthy group has no party, conviction, circuit breaker or warning, so samples of those metrics
            // follow.
            assertNamesAreReal(scraped + "\n" + MetricsReferenceTest.scrapeOfAReplica()
                    + MetricsReferenceTest.scrapeOfTheServices());

            int leader = (int) metrics.level(ReplicaMetrics.Level.LEADER);
            assertEquals(0, metrics.count(ReplicaMetrics.Count.COMPLETED_TERMS));
            group.server(leader).close();
            Awaitility.await("a planned stop is a hand-over")
                    .atMost(LoopbackGroup.WAIT)
                    .until(() -> metrics.count(ReplicaMetrics.Count.COMPLETED_TERMS) == 1);
            assertEquals("30\n", run("client balance bob").out());
            group.crash((leader + 1) % 3);
            awaitText(monitor, "/readyz", "503 no_quorum");
            assertTrue(get(monitor, "/livez").startsWith("200"));
            assertEquals(0, metrics.count(ReplicaMetrics.Count.LEADER_CHANGES));
            group.crash(3);
            assertEquals("503 stopped", get(monitor, "/livez"));
        }
    }

    private void runTheClient() throws IOException {
        List<MatchResult> steps = Pattern.compile("\\$ kingcobra (.*)\n(.*\n)")
                .matcher(Files.readString(DOCS.resolve("how-to/call-over-http.md")))
                .results()
                .toList();
        assertEquals(4, steps.size());
        permit("alice", "bob");
        steps.forEach(step -> assertEquals(new CommandRun(0, step.group(2), ""), run(step.group(1))));
        assertEquals(run("client key carol").out(), run("client key carol").out());
        permit("carol");
        assertEquals(
                new CommandRun(1, "", "kingcobra: REFUSED NOT_THE_AUTHORITY" + System.lineSeparator()),
                run("client --as carol mint 1 carol"));
    }

    private static Set<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static void assertNamesAreReal(String scraped) throws IOException {
        assertEquals(
                found("# TYPE (kingcobra_\\w+?)(_max)? ", scraped),
                found("`(kingcobra_\\w+)`", Files.readString(DOCS.resolve("reference/metrics.md"))));
        List<String> queries = new ArrayList<>(found(
                "(?s)expr: (.*?)\n +(?:for:|labels:|- alert:|- record:|#)",
                Files.readString(DOCS.resolve("deploy/alerts.yaml"))));
        queries.addAll(new ObjectMapper()
                .readTree(DOCS.resolve("deploy/dashboard.json").toFile())
                .findValuesAsString("expr"));
        queries.removeIf(query -> query.matches(
                "(?s).*(kingcobra_gateway|kingcobra_client|kube_cronjob)_.*")); // No replica serves these.
        assertTrue(queries.size() > 30);
        Set<String> recorded = found("record: (\\S+)", Files.readString(DOCS.resolve("deploy/alerts.yaml")));
        recorded.forEach(name -> queries.replaceAll(
                query -> query.replaceAll(name + "(\\{.*?})?", "up{}").replace("group_left", "")));
        for (String query : queries) {
            Set<String> selectors = found("(?<![\\w\"])([a-z]+_\\w++(?!\\()(\\{.*?})?)", query);
            assertTrue(!selectors.isEmpty() || query.contains("up{"), query);
            for (String selector : selectors) {
                String name = selector.replaceAll("\\{.*", "");
                Set<String> labels = found("\\b(?!job)(\\w+=\"\\w+\")", selector.replace("!=", "="));
                assertTrue(
                        scraped.lines()
                                .anyMatch(line -> line.matches(name + "[{ ].*")
                                        && labels.stream().allMatch(line::contains)),
                        selector);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "client send 1 bob, --as NAME",
        "client balance, --as NAME",
        "client sned, expected one of mint",
        "client balance bob, group.yaml",
        "client key ../x, expected key NAME",
        "gateway --listen 0.0.0.0:7600, --insecure-remote",
        "gateway --http --relay-open-group, requires --relay",
        "gateway --http --relay --token-file=token, remove --token-file",
        "gateway --allow mint, invalid --allow",
        "gateway --as authority --allow enroll, invalid --allow"
    })
    void mistakesAreExplainedWithoutAGroup(String line, String hint) {
        CommandRun run = run(line);
        assertEquals(ExitCode.USAGE, run.status());
        assertTrue(run.err().contains(hint), run.err());
    }
}
