package org.kingcobra.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.Lists;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.SensorValue;
import org.kingcobra.launcher.Launcher;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.Programs;

/** Four processes move from this JVM's Java release to a later one, as docs/how-to/upgrade-kingcobra.md describes. */
@Tag("nightly") // It starts about twenty JVMs.
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class JavaUpgradeIT {
    private static final Duration WAIT = Duration.ofMinutes(4);
    private static final int OLD = Runtime.version().feature();
    private static final Path OLD_JAVA = Path.of(ChildJvm.HOME);
    private static final String COLD_CHAIN = "com.example.coldchain.ColdChain";

    /** Java releases can differ in the letters and symbols that they know. */
    private static final String TEXT = "\u2c2f M\u00fcller \u0130 \u51b7\u94fe \ud83e\udee0";

    private final Path folder;
    private final Path groupFile;
    private final Path newJava;
    private final int next;
    private final List<ReplicaProcess> replicas = new ArrayList<>();
    private final Map<String, Client> clients = new HashMap<>();

    public record Echo(String text) implements Command<String> {}

    public static final class Echoes {
        public Echoes(Definition service) {
            service.command(Echo.class, (echo, call) -> echo.text());
        }
    }

    JavaUpgradeIT(@TempDir Path folder) throws IOException {
        String home = System.getenv("NEW_JAVA_HOME");
        assumeTrue(home != null, "set NEW_JAVA_HOME to a later JDK than " + OLD);
        newJava = Path.of(String.valueOf(home));
        next = Integer.parseInt(
                Files.readString(newJava.resolve("release")).replaceAll("(?s).*JAVA_VERSION=\"(\\d+).*", "$1"));
        assumeTrue(next > OLD, "set NEW_JAVA_HOME to a later JDK than " + OLD);
        this.folder = folder;
        groupFile = folder.resolve("group").resolve(GroupConfig.FILE_NAME);
    }

    @AfterEach
    void killAll() {
        replicas.forEach(ReplicaProcess::kill);
        clients.values().forEach(Client::close);
    }

    @Test
    void theColdChainMovesUnderLoadAndItsHistoryIsReplayedInTwoParts() throws IOException {
        Programs.javac(Path.of("../../docs/examples/cold-chain/src/main"), Files.createDirectory(classes()));
        found(COLD_CHAIN);
        Stream.of("shipper", "carrier").forEach(name -> client("authority").call(new MintAmount(10_000_000, id(name))));
        List<ClientId> probes = Stream.of("p1", "p2", "p3").map(this::id).toList();
        AtomicBoolean isDone = new AtomicBoolean();
        AtomicInteger shipments = new AtomicInteger();
        try (URLClassLoader example = new URLClassLoader(
                new URL[] {classes().toUri().toURL()}, getClass().getClassLoader())) {
            CompletableFuture<?> load = CompletableFuture.runAsync(() -> {
                while (!isDone.get()) {
                    ship(example, probes);
                    shipments.incrementAndGet();
                }
            });
            await().until(() -> shipments.get() > 20 || load.isDone());
            run("backup", "--out=" + folder.resolve("early"));
            switchJava(COLD_CHAIN);
            int before = shipments.get();
            await().until(() -> shipments.get() > before + 50 || load.isDone());
            isDone.set(true);
            load.join();
        }
        assertUpgraded();
        replicas.forEach(ReplicaProcess::stop);
        auditInTwoParts();
        convertInTwoParts();
    }

    @Test
    void aReplicaOnAnotherReleaseStopsBeforeItCanBeConvicted() throws IOException {
        String service = Echoes.class.getName();
        Echo echo = new Echo(TEXT);
        found(service);
        assertEquals(TEXT, client("alice").call(echo));

        ReplicaProcess last = replicas.get(3);
        last.stop();
        start(last, newJava, service);
        assertEnds(last, "start it with Java " + OLD);
        start(last, OLD_JAVA, service);
        await().until(last::isReady);

        switchJava(service);
        assertEquals(TEXT, client("alice").call(echo));

        await().until(() -> replicas.stream().allMatch(ReplicaProcess::isReady));
        last.stop();
        MoreFiles.deleteDirectoryContents(last.data, RecursiveDeleteOption.ALLOW_INSECURE);
        start(last, newJava, service);
        assertUpgraded();
    }

    /** A replica that misses the last votes for the checkpoint stops only when its peers are back. */
    private void switchJava(String service) throws IOException {
        run("govern", "set", "javaRelease=" + next);
        List<ReplicaProcess> old = new ArrayList<>(replicas);
        while (!old.isEmpty()) {
            ReplicaProcess stopped = await().until(
                            () -> old.stream().filter(ReplicaProcess::hasEnded).findFirst(), Optional::isPresent)
                    .orElseThrow();
            assertEnds(stopped, "start it with Java " + next);
            start(stopped, newJava, service);
            old.remove(stopped);
        }
    }

    private void auditInTwoParts() throws IOException {
        String saved = folder.resolve("saved").toString();
        assertContains("run this again with Java " + OLD, replay(ExitCode.UNPROVEN, newJava, "history", history()));
        String first = replay(ExitCode.UNPROVEN, OLD_JAVA, "history", history());
        Matcher advice = Pattern.compile("--to-batch (\\d+) --save-backup FILE").matcher(first);
        assertTrue(advice.find(), first);
        replay(ExitCode.OK, OLD_JAVA, "history", history(), "--to-batch=" + advice.group(1), "--save-backup=" + saved);
        assertContains("REPRODUCED", replay(ExitCode.OK, newJava, "history", history(), "--backup=" + saved));
    }

    /** Only a history and a backup from before the change have survived. */
    private void convertInTwoParts() throws IOException {
        String early = "--from=" + folder.resolve("early");
        Path middle = folder.resolve("middle");
        Path late = folder.resolve("late");
        assertContains("with Java " + OLD, replay(ExitCode.USAGE, newJava, "recover", "--rehearse", early));
        assertContains(
                "repeat this command with Java " + next,
                replay(ExitCode.OK, OLD_JAVA, "backup", early, "--history=" + history(), "--out=" + middle));
        replay(ExitCode.OK, newJava, "backup", "--from=" + middle, "--history=" + history(), "--out=" + late);
        assertTrue(new StoredGroup(late).sequence() > new StoredGroup(middle).sequence());
        replay(ExitCode.OK, newJava, "recover", "--rehearse", "--from=" + late);
    }

    private String replay(int status, Path java, String command, String... words) throws IOException {
        List<String> all = new ArrayList<>(List.of(command, "--config=" + groupFile, "--service=" + COLD_CHAIN));
        all.addAll(List.of(words));
        return Programs.run(status, jvm(java).command(Launcher.class, all.toArray()));
    }

    private String history() {
        return folder.resolve("history-0").toString();
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    private void ship(ClassLoader example, List<ClientId> probes) {
        Object id = call("shipper", example, "Book", id("carrier"), 100L, 8, 2, probes);
        call("carrier", example, "PickUp", id);
        for (int probe = 1; probe <= probes.size(); probe++) {
            SensorValue value = SensorValue.of("sensor-" + probe, new BigDecimal("4.25"));
            client("p" + probe)
                    .call(new SubmitValues(FusionService.fullName("cold-chain", id.toString()), List.of(value)));
        }
        call("carrier", example, "Deliver", id);
        call("shipper", example, "Confirm", id);
        call("shipper", example, "Claim", id, TEXT);
    }

    private Object call(String sender, ClassLoader example, String command, Object... fields) {
        try {
            Class<?> type = example.loadClass(COLD_CHAIN + "$" + command);
            return client(sender).call((Command<?>) type.getConstructors()[0].newInstance(fields));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(command, e);
        }
    }

    private void found(String service) throws IOException {
        CommandRun.succeed(
                "init",
                "--open",
                "--dir=" + groupFile.getParent(),
                "--heap-mb=512",
                "--hosts=" + FreeAddresses.hosts(4));
        for (int id = 0; id < 4; id++) {
            replicas.add(new ReplicaProcess(id, groupFile, folder));
            start(replicas.get(id), OLD_JAVA, service);
        }
        await().until(() -> replicas.stream().allMatch(ReplicaProcess::isReady));
        assertTrue(run("govern", "set").contains("javaRelease=" + OLD));
    }

    private void start(ReplicaProcess replica, Path java, String service) throws IOException {
        replica.start(jvm(java), service, "--history=" + folder.resolve("history-" + replica.id));
    }

    private ChildJvm jvm(Path java) {
        return ChildJvm.quick("-Xmx512m", "-Djava.io.tmpdir=" + folder)
                .on(java)
                .classPath(System.getProperty("java.class.path") + File.pathSeparator + classes());
    }

    private static void assertEnds(ReplicaProcess replica, String message) {
        await().until(replica::hasEnded);
        assertTrue(replica.log().contains(message), replica::log);
    }

    private void assertUpgraded() {
        await().until(() -> replicas.stream().allMatch(ReplicaProcess::isReady));
        assertTrue(run("govern", "set").contains("javaRelease=" + next));
        System.out.print(run("status", "--wait=" + WAIT.toSeconds()));
        assertEquals(List.of(), client("authority").faultRecord().convictions());
        clients.values().forEach(client -> assertEquals(List.of(), client.faults()));
    }

    private Path classes() {
        return folder.resolve("classes");
    }

    private String run(String command, String... words) {
        return CommandRun.succeed(
                Lists.asList(command, "--config=" + groupFile, words).toArray(String[]::new));
    }

    private ClientId id(String name) {
        return client(name).id();
    }

    private Client client(String name) {
        return clients.computeIfAbsent(name, _ -> {
            GroupConfig config = GroupConfig.load(groupFile);
            Identity key = name.equals(GroupConfig.AUTHORITY) ? config.identity(name) : Identities.generate();
            return Clients.connect(config, key, ClientOptions.DEFAULT.withTimeout(WAIT));
        });
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(WAIT).pollInSameThread();
    }
}
