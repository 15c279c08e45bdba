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
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.SensorValue;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.Programs;

/** Four processes move from Java 17 to 25, in both ways of docs/how-to/upgrade-java.md. */
@Tag("nightly") // It starts eighteen JVMs.
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class JavaUpgradeIT {
    private static final Duration WAIT = Duration.ofMinutes(4);
    private static final String COLD_CHAIN = "com.example.coldchain.ColdChain";

    /** Java 17 knows neither the first letter nor the last symbol. */
    private static final String TEXT = "\u2c2f M\u00fcller \u0130 \u51b7\u94fe \ud83e\udee0";

    private final Path folder;
    private final Path groupFile;
    private final Path java25 = ChildJvm.otherRelease();
    private final List<ReplicaProcess> replicas = new ArrayList<>();
    private final Map<String, Client> clients = new HashMap<>();

    public record Fold(String text) implements Command<String> {}

    public static final class Folding {
        public Folding(Definition service) {
            service.command(Fold.class, (fold, call) -> fold.text().toLowerCase(Locale.ROOT));
        }
    }

    JavaUpgradeIT(@TempDir Path folder) {
        assumeTrue(Runtime.version().feature() == 17, "run this test on Java 17");
        this.folder = folder;
        groupFile = folder.resolve("group").resolve(GroupConfig.FILE_NAME);
    }

    @AfterEach
    void killAll() {
        replicas.forEach(ReplicaProcess::kill);
        clients.values().forEach(Client::close);
    }

    @Test
    void theColdChainMovesOneReplicaAtATimeUnderLoad() throws IOException {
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
            for (ReplicaProcess replica : replicas) {
                replica.stop();
                start(replica, java25, COLD_CHAIN);
                await().until(replica::isReady);
                int before = shipments.get();
                await().until(() -> shipments.get() > before + 20 || load.isDone());
            }
            run("govern", "set", "javaRelease=25");
            isDone.set(true);
            load.join();
        }
        System.out.println(shipments + " shipments were claimed during the upgrade");
        assertUpgraded();
    }

    @Test
    void anUnportableServiceIsRefusedUntilTheWholeGroupSwitches() throws IOException {
        String service = Folding.class.getName();
        found(service);
        assertEquals("\u2c2f", client("alice").call(new Fold("\u2c2f")));

        ReplicaProcess last = replicas.get(3);
        last.stop();
        start(last, java25, service);
        assertEnds(last, "String.toLowerCase is not known to agree: use ASCII rules");
        start(last, Path.of(ChildJvm.HOME), service);
        await().until(last::isReady);

        run("govern", "set", "javaRelease=25");
        // A replica that misses the last votes for the checkpoint stops only when its peers are back.
        await().until(() -> replicas.stream().anyMatch(ReplicaProcess::hasEnded));
        var folded = client("alice").submit(new Fold("\u2c2f"));
        List<ReplicaProcess> old = new ArrayList<>(replicas);
        while (!old.isEmpty()) {
            ReplicaProcess stopped = await().until(
                            () -> old.stream().filter(ReplicaProcess::hasEnded).findFirst(), Optional::isPresent)
                    .orElseThrow();
            assertEnds(stopped, "start it with Java 25");
            start(stopped, java25, service);
            old.remove(stopped);
        }
        assertEquals("\u2c5f", folded.join().orThrow());

        await().until(() -> replicas.stream().allMatch(ReplicaProcess::isReady));
        last.stop();
        MoreFiles.deleteDirectoryContents(last.data, RecursiveDeleteOption.ALLOW_INSECURE);
        start(last, java25, service);
        assertUpgraded();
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
            start(replicas.get(id), Path.of(ChildJvm.HOME), service);
        }
        await().until(() -> replicas.stream().allMatch(ReplicaProcess::isReady));
        assertTrue(run("govern", "set").contains("javaRelease=17"));
    }

    private void start(ReplicaProcess replica, Path java, String service) throws IOException {
        replica.start(
                ChildJvm.quick("-Xmx512m", "-Djava.io.tmpdir=" + folder)
                        .on(java)
                        .classPath(System.getProperty("java.class.path") + File.pathSeparator + classes()),
                service);
    }

    private static void assertEnds(ReplicaProcess replica, String message) {
        await().until(replica::hasEnded);
        assertTrue(replica.log().contains(message), replica::log);
    }

    private void assertUpgraded() {
        await().until(() -> replicas.stream().allMatch(ReplicaProcess::isReady));
        assertTrue(run("govern", "set").contains("javaRelease=25"));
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
        return clients.computeIfAbsent(name, unused -> {
            GroupConfig config = GroupConfig.load(groupFile);
            Identity key = name.equals(GroupConfig.AUTHORITY) ? config.identity(name) : Identities.generate();
            return Clients.connect(config, key, ClientOptions.DEFAULT.withTimeout(WAIT));
        });
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(WAIT).pollInSameThread();
    }
}
