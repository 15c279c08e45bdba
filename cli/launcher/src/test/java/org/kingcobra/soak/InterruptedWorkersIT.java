package org.kingcobra.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.market.Jobs;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.market.MessagingCommands.QueueBacklog;
import org.kingcobra.market.typed.Worker;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.FreeAddresses;

/** Workers with one key hold leases while they are killed or stopped, and while all four replicas are down. Each job is answered once. */
@Tag("nightly") // It starts eleven JVMs, and its outage takes real time. JobsTest and WorkerLoopTest have the rules.
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class InterruptedWorkersIT {
    private static final Duration LEASE = Duration.ofSeconds(5);
    private static final Duration WAIT = Duration.ofMinutes(4);
    private static final Path LOGS = Path.of("target", "interrupted-workers");
    private static final int HANDLERS = 4;
    private static final int JOBS = 100;

    public record Job(long id) {}

    public record AddJobs() implements Command<Done> {}

    public record Finish(long id) implements Command<Done> {}

    public record ListAnswers() implements Query<List<Long>> {}

    /** It records every answer, also a second one to the same job. */
    public static final class Desk {
        public Desk(Definition service) {
            ServiceMap<Long, Long> answers = service.map("answers", Long.class, Long.class);
            Jobs<Job> jobs = Jobs.declare(service, "jobs", Job.class, _ -> true);
            service.action(
                    AddJobs.class, (_, call) -> LongStream.range(0, JOBS).forEach(id -> jobs.add(new Job(id), call)));
            service.action(Finish.class, (finish, call) -> answers.put(call.nextId(), finish.id));
            service.query(ListAnswers.class, _ -> answers.values().sorted().toList());
        }
    }

    /** A worker whose handlers leave a file for each job that they begin, and wait for the file {@code go}. */
    static final class WorkerProcess {
        private WorkerProcess() {}

        public static void main(String[] arguments) {
            GroupConfig config = GroupConfig.load(Path.of(arguments[0]));
            Path own = Path.of(arguments[1]);
            var _ = Worker.start(connect(config), Job.class, new Worker.Options(HANDLERS, LEASE), job -> {
                Files.writeString(own.resolve("job-" + job.id), "");
                Awaitility.await().forever().pollInSameThread().until(() -> Files.exists(own.resolve("go")));
                return new Finish(job.id);
            });
        }
    }

    private final Path folder;
    private final Path groupFile;
    private final List<ReplicaProcess> replicas = new ArrayList<>();
    private final List<Process> workers = new ArrayList<>();

    InterruptedWorkersIT(@TempDir Path folder) {
        this.folder = folder;
        groupFile = folder.resolve("group").resolve(GroupConfig.FILE_NAME);
    }

    @AfterEach
    void killAll() {
        workers.forEach(Process::destroyForcibly);
        replicas.forEach(ReplicaProcess::kill);
    }

    @Test
    void noJobIsLostAnsweredTwiceOrADeadLetter() throws IOException, InterruptedException {
        CommandRun.succeed(
                "init",
                "--open",
                "--dir=" + groupFile.getParent(),
                "--heap-mb=512",
                "--hosts=" + FreeAddresses.hosts(4));
        startReplicas();
        try (Client client = connect(GroupConfig.load(groupFile))) {
            client.call(new AddJobs());
            Process killed = startWorker("killed");
            Process stopped = startWorker("stopped");
            var _ = startWorker("steady");
            await().until(() -> List.of("killed", "stopped", "steady").stream().allMatch(this::isBusy));

            killed.destroyForcibly();
            signal("STOP", stopped);
            await().until(() -> backlog(client).claimed() <= HANDLERS);
            replicas.forEach(ReplicaProcess::kill);
            Files.createFile(folder.resolve("steady/go")); // It must keep its answers through the outage.
            Instant end = Instant.now().plus(LEASE.multipliedBy(10));
            await().until(() -> Instant.now().isAfter(end));
            startReplicas();
            await().until(() -> backlog(client).depth() == 0);

            Files.createFile(folder.resolve("stopped/go"));
            signal("CONT", stopped);
            workers.getLast().destroyForcibly();
            client.call(
                    new AddJobs()); // Only the late worker is left, so it has sent its old answers before these end.
            await().until(() -> backlog(client).depth() == 0);

            List<Long> answers = client.call(new ListAnswers());
            System.out.println(answers.size() + " answers to " + 2 * JOBS + " jobs; " + backlog(client));
            assertEquals(
                    LongStream.range(0, 2L * JOBS)
                            .map(index -> index / 2)
                            .boxed()
                            .toList(),
                    answers);
            assertEquals(0, backlog(client).deadLetters());
        }
    }

    private static Client connect(GroupConfig config) {
        return Clients.connect(config, config.identity("alice"), ClientOptions.DEFAULT);
    }

    private static QueueBacklog backlog(Client client) {
        return client.call(new LookUpQueue("desk:jobs"));
    }

    private void startReplicas() throws IOException {
        replicas.clear();
        for (int id = 0; id < 4; id++) {
            replicas.add(new ReplicaProcess(id, groupFile, Files.createDirectories(LOGS)));
            replicas.getLast()
                    .start(ChildJvm.quick("-Xmx512m", "-Djava.io.tmpdir=" + folder), "desk=" + Desk.class.getName());
        }
        await().until(() -> replicas.stream().allMatch(ReplicaProcess::isReady));
    }

    private Process startWorker(String name) throws IOException {
        workers.add(ChildJvm.quick("-Xmx256m")
                .command(WorkerProcess.class, groupFile, Files.createDirectory(folder.resolve(name)))
                .redirectErrorStream(true)
                .redirectOutput(LOGS.resolve(name + ".log").toFile())
                .start());
        return workers.getLast();
    }

    private boolean isBusy(String worker) {
        String[] jobs = folder.resolve(worker).toFile().list();
        return jobs != null && jobs.length >= HANDLERS;
    }

    private static void signal(String name, Process process) throws IOException, InterruptedException {
        assertEquals(
                0,
                new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor());
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(WAIT)
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .ignoreException(NotSentException.class);
    }
}
