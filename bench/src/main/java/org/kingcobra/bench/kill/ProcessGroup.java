package org.kingcobra.bench.kill;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.peer.LoopbackPorts;
import org.kingcobra.bench.peer.TemporaryFolder;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.GroupStatus;

/** Four processes of {@code kingcobra replica} on loopback, with TLS. Signals need a POSIX shell. */
public final class ProcessGroup implements AutoCloseable {
    public static final int REPLICAS = 4;

    /** The system property with options for the replicas' JVMs, separated by spaces. They inherit {@code -XX:} ones. */
    public static final String JAVA_OPTIONS = "kingcobra.replica.java";

    private static final Duration LEVEL_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_PERIOD = Duration.ofMillis(400);
    private static final int LOG_LINES_SHOWN = 12;

    private final TemporaryFolder folder = TemporaryFolder.create();
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private final List<Client> clients = new ArrayList<>();
    private final int[] starts = new int[REPLICAS];
    private final Thread onExit = new Thread(this::remove);
    private final Class<?> server;
    private final Class<? extends Supplier<List<Mount>>> services;
    private final Durability durability;
    private final GroupConfig config;

    /**
     * Writes the group's files. No process runs before {@link #startAll}.
     *
     * @param server a main class that has the command {@code replica}
     */
    public ProcessGroup(Class<?> server, Class<? extends Supplier<List<Mount>>> services, Durability durability) {
        this.server = server;
        this.services = services;
        this.durability = durability;
        this.config = GroupConfig.create(
                folder.path(), freeAddresses(), List.of(), GroupConfig.Rules.defaults(), ClientPolicy.OPEN);
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    private static List<Address> freeAddresses() {
        return LoopbackPorts.free(REPLICAS).stream()
                .map(port -> new Address(LoopbackPorts.HOST, port))
                .toList();
    }

    public String fileSystem() {
        return folder.fileSystem();
    }

    /** The client is closed with the group. */
    public Client client(Identity identity, ClientOptions options) {
        Client client = Clients.connect(config, identity, options);
        clients.add(client);
        client.awaitConnected();
        return client;
    }

    /** Returns the seconds until all replicas have caught up. */
    public double startAll() {
        IntStream.range(0, REPLICAS).forEach(this::start);
        return awaitLevel();
    }

    public void start(int id) {
        start(id, services);
    }

    /** Starts a replica with another release of the services. */
    public void start(int id, Class<? extends Supplier<List<Mount>>> release) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:"))
                .filter(option -> !option.contains("HugePages")) // The launcher gives a replica none.
                .forEach(command::add);
        command.addAll(List.of(
                "-Xmx2g", "-Djava.io.tmpdir=" + folder.path())); // A killed JVM leaves its native libraries there.
        command.addAll(Splitter.on(' ').omitEmptyStrings().splitToList(System.getProperty(JAVA_OPTIONS, "")));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), server.getName(), "replica"));
        command.addAll(List.of("--config", groupFile().toString(), "--id", "" + id));
        command.addAll(List.of("--data", data(id).toString(), "--service", release.getName()));
        command.addAll(List.of("--durability", durability.name()));
        starts[id]++;
        processes.put(id, launch(id, command));
    }

    private Process launch(int id, List<String> command) {
        try {
            return new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log(id).toFile()))
                    .start();
        } catch (IOException e) {
            throw new LoadFailedException("cannot start " + command.getFirst() + ": " + e, e);
        }
    }

    /** SIGKILL. */
    public void kill(int id) {
        process(id).destroyForcibly().onExit().join();
    }

    void killAll() {
        processes.values().forEach(Process::destroyForcibly);
        processes.keySet().forEach(this::kill);
    }

    /** SIGTERM. */
    public void stop(int id) {
        process(id).destroy();
        if (process(id)
                .onExit()
                .completeOnTimeout(process(id), LEVEL_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join()
                .isAlive()) {
            throw failure("replica " + id + " did not end on SIGTERM");
        }
    }

    void signal(int id, String name) {
        if (launch(id, List.of("sh", "-c", "kill -s " + name + " " + process(id).pid()))
                        .onExit()
                        .join()
                        .exitValue()
                != 0) {
            throw failure("cannot send SIG" + name + " to replica " + id);
        }
    }

    /** Moves the data folder away. Deleting it now would hold up the syncs of the others, which share the device. */
    public void wipe(int id) {
        try {
            Files.move(data(id), Files.createDirectories(trash()).resolve(id + "-" + starts[id]));
        } catch (IOException e) {
            throw new LoadFailedException("cannot move " + data(id) + ": " + e, e);
        }
    }

    /** Deletes the wiped folders, if there are any. Returns whether there were. */
    boolean emptyTrash() {
        boolean isUsed = Files.exists(trash());
        if (isUsed) {
            new TemporaryFolder(trash()).close();
        }
        return isUsed;
    }

    public Path groupFile() {
        return folder.path().resolve(GroupConfig.FILE_NAME);
    }

    /** Waits until a replica ends by itself, and returns its output. */
    public List<String> awaitExit(int id) {
        process(id)
                .onExit()
                .orTimeout(LEVEL_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        return logLines(id);
    }

    private Path trash() {
        return folder.path().resolve("trash");
    }

    /** Overwrites the first bytes of every file, as a failing disk might. */
    void damage(int id) {
        try (Stream<Path> files = Files.walk(data(id))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.write(file, new byte[(int) Math.min(Files.size(file), Long.SIZE)], StandardOpenOption.WRITE);
            }
        } catch (IOException e) {
            throw new LoadFailedException("cannot damage " + data(id) + ": " + e, e);
        }
    }

    public int leader() {
        return await("a leader", status -> status.leader().isPresent()).leader().orElseThrow();
    }

    /** Waits until every replica votes and has caught up. Returns the seconds that this took. */
    public double awaitLevel() {
        long startNanos = System.nanoTime();
        // A status request costs four TLS handshakes, which would disturb the measurement.
        while (!processes.keySet().stream().allMatch(this::hasStarted) && mayWait(startNanos)) {
            Uninterruptibles.sleepUninterruptibly(POLL_PERIOD);
        }
        await(
                "all replicas to be ready",
                status -> status.replicas().stream().allMatch(GroupStatus.MemberStatus::isReady));
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Without load: waits until all replicas report the same history. */
    public void awaitEqual() {
        await(
                "equal chain heads",
                status -> status.leader().isPresent()
                        && status.replicas().stream()
                                        .map(replicaId -> replicaId.report().map(GroupStatus.SelfReport::chainHead))
                                        .distinct()
                                        .count()
                                == 1);
    }

    private GroupStatus await(String expected, Predicate<GroupStatus> condition) {
        long startNanos = System.nanoTime();
        GroupStatus status = Clients.status(config, STATUS_TIMEOUT);
        while (!condition.test(status)) {
            if (!mayWait(startNanos)) {
                throw failure("expected " + expected + ", got " + status);
            }
            Uninterruptibles.sleepUninterruptibly(POLL_PERIOD);
            status = Clients.status(config, STATUS_TIMEOUT);
        }
        return status;
    }

    private boolean mayWait(long sinceNanos) {
        return System.nanoTime() - sinceNanos < LEVEL_TIMEOUT.toNanos()
                && processes.values().stream().allMatch(Process::isAlive);
    }

    private boolean hasStarted(int id) {
        return Collections.frequency(logLines(id), "replica " + id + " is ready") >= starts[id];
    }

    public List<String> logLines(int id) {
        try {
            return Files.readAllLines(log(id));
        } catch (IOException e) {
            throw new LoadFailedException("cannot read " + log(id) + ": " + e, e);
        }
    }

    private LoadFailedException failure(String what) {
        StringBuilder text = new StringBuilder(what);
        for (int id : processes.keySet()) {
            List<String> lines = logLines(id);
            lines.stream()
                    .skip(Math.max(0, lines.size() - LOG_LINES_SHOWN))
                    .forEach(line -> text.append("\n" + id + "> " + line));
        }
        return new LoadFailedException(text.toString());
    }

    private Process process(int id) {
        return requireNonNull(processes.get(id));
    }

    private Path data(int id) {
        return folder.path().resolve("data-" + id);
    }

    private Path log(int id) {
        return folder.path().resolve("replica-" + id + ".log");
    }

    private void remove() {
        killAll();
        folder.close();
    }

    @Override
    public void close() {
        clients.forEach(Client::close);
        Runtime.getRuntime().removeShutdownHook(onExit);
        remove();
    }
}
