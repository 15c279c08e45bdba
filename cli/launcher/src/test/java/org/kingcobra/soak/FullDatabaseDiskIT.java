package org.kingcobra.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.kingcobra.cli.CommandRun.succeed;

import com.google.common.util.concurrent.RateLimiter;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Reply;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.Programs;

/**
 * Four processes run a database of the manual under steady writes. The disk of one fills up and is freed, and a backup follows.
 * That disk is a file system in memory, so the test is skipped if this user cannot mount one.
 */
@Tag("nightly")
class FullDatabaseDiskIT {
    private static final int WRITES_PER_SECOND = 500;
    private static final int WRITES_PER_STEP = 8 * WRITES_PER_SECOND;
    private static final int PENDING_MAX = 4 * WRITES_PER_SECOND;
    private static final Duration WAIT = Duration.ofMinutes(4);
    private static final String PADDING = "x".repeat(100);

    enum Port {
        H2("com.example.SqlNotes"),
        ROCKS_DB("com.example.RocksStore");

        private final String type;

        Port(String type) {
            this.type = type;
        }

        ByteString write(int row) {
            return ByteString.copyFromUtf8((this == H2 ? "note " + row + " " : row + "=") + row + PADDING);
        }

        /** Only an existing note takes a tag. */
        CompletableFuture<Boolean> has(Client client, int row) {
            return this == H2
                    ? client.submit(ByteString.copyFromUtf8("tag " + row + " seen"))
                            .thenApply(Reply::isDone)
                    : client.submit(ByteString.copyFromUtf8("" + row))
                            .thenApply(reply -> reply.text().equals(row + PADDING));
        }
    }

    private final List<ReplicaProcess> replicas = new ArrayList<>();
    private final AtomicInteger answered = new AtomicInteger();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Path folder;
    private final Path config;
    private final Path disk;
    private volatile boolean isLoading = true;
    private boolean isMounted;

    FullDatabaseDiskIT(@TempDir Path folder) {
        this.folder = folder;
        config = folder.resolve("group.yaml");
        disk = folder.resolve("disk");
    }

    @AfterEach
    void endProcesses() throws InterruptedException {
        isLoading = false;
        replicas.forEach(ReplicaProcess::kill);
        assertTrue(!isMounted || run("umount", disk.toString()));
    }

    @ParameterizedTest
    @EnumSource
    void aDiskThatFillsUpConvictsNobodyAndLosesNoWrite(Port port) throws Exception {
        startGroup(port);
        ReplicaProcess victim = replicas.getLast();
        GroupConfig group = GroupConfig.load(config);
        try (Client client = Clients.connect(group, group.identity("alice"), ClientOptions.DEFAULT.withTimeout(WAIT))) {
            CompletableFuture<Integer> rows =
                    CompletableFuture.supplyAsync(() -> load(port, client), task -> new Thread(task).start());
            AtomicLong missedBatch = new AtomicLong();
            step(port + ", warm-up", () -> "ready");
            step(port + ", healthy", () -> "ready");
            step(port + ", full disk", () -> {
                await(() -> fillDisk() && (victim.hasEnded() || victim.health().equals("disk_full")));
                missedBatch.set(replicas.getFirst().metrics().of("sequence") + 1);
                return victim.hasEnded() ? "stopped" : "paused";
            });
            step(port + ", freed disk", () -> {
                Files.delete(disk.resolve("filler"));
                return "executing after " + bringBack(victim, port, missedBatch.get()) + " restarts, and "
                        + victim.health();
            });
            step(port + ", backup", () -> backUp("first") + ", while the last replica is " + victim.health());
            isLoading = false;
            int count = rows.join();
            assertEquals(List.of(), List.copyOf(failures));
            assertEquals(count, answered.get());

            await(victim::isReady); // On a saturated machine it catches up only now.
            replicas.getFirst().stop(); // Now each batch and each checkpoint needs the replica whose disk was full.
            assertEquals(List.of(), lostRows(port, client, count));
            backUp("second");
            assertEquals(List.of(), client.faults());
            assertEquals(List.of(), client.faultRecord().convictions());
            assertEquals(0, client.wrongAnswers());
            replicas.forEach(replica -> assertEquals(0, replica.metrics().of("divergences_total")));
            System.out.println(port + ": none of " + count + " writes is lost, and nobody is convicted");
        } finally {
            victim.log()
                    .lines()
                    .filter(line -> line.matches(".*(WARN|ERROR).*"))
                    .forEach(System.out::println);
        }
    }

    private void startGroup(Port port) throws IOException, InterruptedException {
        isMounted = run("mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", Files.createDirectory(disk) + "");
        assumeTrue(isMounted, "this user cannot mount a file system, so no disk was filled");
        Path sources = Files.createDirectory(folder.resolve("sources"));
        String file = port.type.replace('.', '/') + ".java";
        Files.copy(
                Path.of("../../docs/examples/databases", file),
                sources.resolve(Path.of(file).getFileName()));
        Programs.javac(sources, Files.createDirectory(folder.resolve("classes")));
        succeed("init", "--open", "--dir=" + folder, "--hosts=" + FreeAddresses.hosts(4));
        for (int id = 0; id < 4; id++) {
            replicas.add(new ReplicaProcess(id, config, folder));
            start(replicas.get(id), port);
        }
        await(() -> replicas.stream().allMatch(ReplicaProcess::isReady));
    }

    private void start(ReplicaProcess replica, Port port) throws IOException {
        replica.start(
                ChildJvm.quick("-Xmx1g", "--enable-native-access=ALL-UNNAMED"),
                port.type,
                "--class-path=" + folder.resolve("classes"),
                "--data=" + (replica.id == 3 ? disk.resolve("data") : replica.data));
    }

    /** Restarts it as a supervisor would. A database may report its failed write only at the next command. */
    private int bringBack(ReplicaProcess replica, Port port, long missedBatch) {
        AtomicInteger restarts = new AtomicInteger();
        await(() -> {
            if (replica.hasEnded()) {
                assertTrue(restarts.incrementAndGet() <= 1, replica::log);
                start(replica, port);
            }
            return replica.metrics().of("sequence") > missedBatch;
        });
        return restarts.get();
    }

    /** Returns the number of rows, once all are answered. */
    private int load(Port port, Client client) {
        RateLimiter pace = RateLimiter.create(WRITES_PER_SECOND);
        Semaphore window = new Semaphore(PENDING_MAX);
        int row = 0;
        for (; isLoading; row++) {
            pace.acquire();
            window.acquireUninterruptibly();
            var _ = client.submit(port.write(row)).whenComplete((reply, thrown) -> {
                if (thrown == null && reply.isDone()) {
                    answered.incrementAndGet();
                } else {
                    failures.add(String.valueOf(thrown == null ? reply : thrown));
                }
                window.release();
            });
        }
        window.acquireUninterruptibly(PENDING_MAX);
        return row;
    }

    private static List<Integer> lostRows(Port port, Client client, int count) {
        List<Integer> lost = new ArrayList<>();
        for (int from = 0; from < count; from += PENDING_MAX) {
            List<CompletableFuture<Boolean>> found = IntStream.range(from, Math.min(count, from + PENDING_MAX))
                    .mapToObj(row -> port.has(client, row))
                    .toList();
            for (int i = 0; i < found.size(); i++) {
                if (!found.get(i).join()) {
                    lost.add(from + i);
                }
            }
        }
        return lost;
    }

    /** Returns whether the disk is full. The replica may free some space by itself, so the caller repeats this. */
    private boolean fillDisk() throws IOException {
        byte[] block = new byte[1 << 16];
        try (OutputStream out =
                Files.newOutputStream(disk.resolve("filler"), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (long left = Files.getFileStore(disk).getTotalSpace(); left > 0; left -= block.length) {
                out.write(block);
            }
            return false;
        } catch (IOException full) {
            return Files.getFileStore(disk).getUsableSpace() == 0;
        }
    }

    private String backUp(String name) throws IOException {
        succeed("backup", "--config=" + config, "--out=" + folder.resolve(name));
        return "a backup of " + (Files.size(folder.resolve(name)) >> 10) + " KiB";
    }

    /** Runs an action, waits for further writes, and prints their rate. */
    private void step(String name, Callable<String> action) throws Exception {
        long startNanos = System.nanoTime();
        int before = answered.get();
        String result = action.call();
        double actionSeconds = (System.nanoTime() - startNanos) / 1e9;
        int wanted = answered.get() + WRITES_PER_STEP;
        await(() -> answered.get() >= wanted || !failures.isEmpty());
        double rate = (answered.get() - before) / ((System.nanoTime() - startNanos) / 1e9);
        System.out.printf(Locale.ROOT, "%s: %s in %.0f s; %.0f writes/s%n", name, result, actionSeconds, rate);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(WAIT).pollInterval(Duration.ofMillis(250)).until(condition);
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            ProcessBuilder quiet = new ProcessBuilder(command).redirectErrorStream(true);
            return quiet.redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() == 0;
        } catch (IOException missing) {
            return false;
        }
    }
}
