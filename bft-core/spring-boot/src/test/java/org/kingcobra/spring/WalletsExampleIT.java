package org.kingcobra.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.FreeAddresses;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Compiles docs/examples/spring-boot, and runs it in processes of its own. */
class WalletsExampleIT {
    private static final Path EXAMPLE =
            Path.of("../../docs/examples/spring-boot").toAbsolutePath();
    private static final Duration LONGEST = Duration.ofMinutes(3);
    private static final int PAYERS = 8;
    private static final int KILLS = 6;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final int port = FreeAddresses.firstOfPorts(2);
    private final List<Process> processes = new ArrayList<>();
    private final ExecutorService payers = Executors.newCachedThreadPool();
    private final Queue<Long> answered = new ConcurrentLinkedQueue<>();
    private final Path folder;
    private final Path classes;

    WalletsExampleIT(@TempDir Path folder) {
        this.folder = folder;
        classes = folder.resolve("classes");
    }

    private void compile(Path sources) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            String[] arguments = Stream.concat(
                            Stream.of(
                                    "-proc:none",
                                    "-parameters",
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    "-d",
                                    classes.toString()),
                            files.map(Path::toString).filter(name -> name.endsWith(".java")))
                    .toArray(String[]::new);
            assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        payers.shutdownNow();
        for (Process process : Lists.reverse(processes)) {
            process.destroy();
            if (!process.waitFor(1, TimeUnit.MINUTES)) {
                process.destroyForcibly().waitFor();
            }
        }
    }

    private Process launch(ProcessBuilder command) throws IOException {
        Process process = command.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
                .start();
        processes.add(process);
        return process;
    }

    /** A failure shows the output of all processes. */
    private void await(Process process, Callable<Boolean> condition) throws IOException {
        try {
            Awaitility.await()
                    .atMost(LONGEST)
                    .failFast(() -> !process.isAlive())
                    .ignoreExceptions()
                    .until(condition);
        } catch (ConditionTimeoutException | TerminalFailureException e) {
            throw new AssertionError(Files.readString(folder.resolve("log")), e);
        }
    }

    private Process startApplication(Object... arguments) throws IOException {
        String classPath = Joiner.on(File.pathSeparator)
                .join(classes, EXAMPLE.resolve("src/main/resources"), System.getProperty("java.class.path"));
        Process application = launch(ChildJvm.quick("-Dserver.port=" + port)
                .classPath(classPath)
                .command("com.example.wallets.WalletsApplication", arguments));
        await(application, () -> send(at("/actuator/health")).startsWith("200 "));
        return application;
    }

    private HttpRequest.Builder at(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(LONGEST);
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().replace('"', '\'');
    }

    private String post(String path, String id, String json) throws IOException, InterruptedException {
        return send(at(path).header("Content-Type", "application/json")
                .header("Idempotency-Key", id)
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))));
    }

    private String pay(String id, int cents) throws IOException, InterruptedException {
        return post("/payments", id, "{'owner':'ada','shop':'bakery','cents':" + cents + "}");
    }

    @Test
    void theExampleAnswersAsItsPageSays() throws IOException, InterruptedException {
        compile(EXAMPLE.resolve("src"));
        Process application = startApplication();
        String page = Files.readString(EXAMPLE.resolve("README.md")).replace('"', '\'');

        for (String response : List.of(
                post("/deposits", "deposit-1", "{'owner':'ada','cents':1000}"),
                pay("order-1", 250),
                pay("order-1", 250),
                pay("order-2", 900),
                pay("order-3", -5),
                send(at("/wallets/ada")))) {
            assertTrue(page.contains("\n# " + response.substring("200 ".length()) + "\n"), response);
        }
        await(application, () -> send(at("/revenue")).equals("200 [{'shop':'bakery','payments':1,'cents':250}]"));
        assertTrue(Files.readAllLines(EXAMPLE.resolve("src/main/java/com/example/wallets/PaymentsProjection.java"))
                        .size()
                <= 20);
    }

    @Test
    void theInitialLoadOfTheGuideCompiles() throws IOException {
        String snippet = Splitter.onPattern("```(java)?")
                .splitToStream(Files.readString(EXAMPLE.resolve("../../how-to/use-spring-boot.md")))
                .filter(block -> block.contains(".withInitialLoad("))
                .findFirst()
                .orElseThrow();
        compile(Files.writeString(folder.resolve("Guide.java"), """
                import java.util.List;
                import java.util.function.Consumer;
                import org.kingcobra.bft.*;
                import org.kingcobra.spring.SqlProjection;
                import org.springframework.context.annotation.Bean;
                import org.springframework.jdbc.core.JdbcTemplate;
                class Guide { %s }
                """.formatted(snippet)));
    }

    @Test
    @Tag("nightly")
    void eachEventHasExactlyOneRowInPostgresqlAfterKillsUnderLoad() throws Exception {
        compile(EXAMPLE.resolve("src"));
        String url = "jdbc:postgresql://127.0.0.1:" + (port + 1) + "/postgres?user=wallets";
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
        await(startPostgresql(), () -> !sql.queryForList("select 1").isEmpty());
        // Without its key, the table accepts a repeated event. Slow inserts make the kills fall within transactions.
        sql.execute(Files.readString(EXAMPLE.resolve("src/main/resources/schema.sql"))
                .replace(" primary key", ""));
        sql.execute("alter table payments add delay text default pg_sleep(0.005)::text");
        Process application = startApplication("--spring.datasource.url=" + url);
        assertTrue(
                post("/deposits", "deposit", "{'owner':'ada','cents':1000000}").startsWith("200 "));

        List<Future<?>> load = IntStream.range(0, PAYERS)
                .<Future<?>>mapToObj(payer -> payers.submit(() -> keepPaying(payer)))
                .toList();
        for (int kill = 0; kill < KILLS; kill++) {
            int goal = answered.size() + 200;
            await(application, () -> answered.size() >= goal && isProjecting(sql));
            application.destroyForcibly().waitFor();
            application = startApplication("--spring.datasource.url=" + url);
        }
        payers.shutdown();
        for (Future<?> payer : load) {
            payer.get();
        }

        int count = answered.size();
        await(application, () -> send(at("/actuator/health")).contains("'position':'" + count + "-"));
        assertEquals(
                answered.stream().sorted().toList(),
                sql.queryForList("select id from payments order by id", Long.class));
        assertEquals(
                "200 {'balance':'" + (1_000_000 - 11 * count) + "','fees':'" + 10 * count + "','payments':" + count
                        + "}",
                send(at("/wallets/ada")));
        LoggerFactory.getLogger(WalletsExampleIT.class)
                .info("{} events have one row each after {} kills", count, KILLS);
    }

    private static boolean isProjecting(JdbcTemplate sql) {
        return !sql.queryForList(
                        "select 1 from pg_stat_activity where backend_xid is not null and query like 'insert%'")
                .isEmpty();
    }

    /** Repeats each payment under its id until it is answered. */
    private void keepPaying(int payer) {
        for (int number = 0; !payers.isShutdown(); number++) {
            String id = payer + "-" + number;
            String answer = Awaitility.await()
                    .atMost(LONGEST)
                    .pollInSameThread()
                    .pollDelay(Duration.ofMillis(10))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> pay(id, 1), response -> response.startsWith("200 "));
            answered.add(Long.valueOf(answer.replaceFirst(".*'id':'(\\d+)'.*", "$1")));
        }
    }

    private Process startPostgresql() throws IOException, InterruptedException {
        Optional<Path> found = Splitter.on(File.pathSeparator)
                .splitToStream(System.getenv().getOrDefault("PATH", ""))
                .map(entry -> Path.of(entry, "initdb"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(
                found.isPresent(),
                "PostgreSQL's initdb is not on the PATH: run '.ci/install nightly', and add target/tools/bin");
        Path programs = found.orElseThrow().toRealPath().getParent();
        Path data = Files.createDirectory(folder.resolve("postgresql"));
        List<String> asUser = List.of();
        if (Files.getAttribute(data, "unix:uid").equals(0)) {
            // PostgreSQL refuses to run as root. The capability lets the user nobody reach programs in root's folders.
            Files.setAttribute(data, "unix:uid", 65_534);
            asUser = Splitter.on(' ')
                    .splitToList("setpriv --reuid=65534 --regid=65534 --clear-groups --securebits=+no_setuid_fixup"
                            + " --inh-caps=+dac_override --ambient-caps=+dac_override");
        }
        int status = run(
                        asUser, programs + "/initdb", "-D postgresql -U wallets -A trust -E UTF8 --no-locale --no-sync")
                .waitFor();
        assertEquals(0, status, Files.readString(folder.resolve("log")));
        return run(
                asUser,
                programs + "/postgres",
                "-D postgresql -h 127.0.0.1 -c unix_socket_directories= -p " + (port + 1));
    }

    private Process run(List<String> asUser, String program, String options) throws IOException {
        List<String> command = new ArrayList<>(asUser);
        command.add(program);
        command.addAll(Splitter.on(' ').splitToList(options));
        return launch(new ProcessBuilder(command));
    }
}
