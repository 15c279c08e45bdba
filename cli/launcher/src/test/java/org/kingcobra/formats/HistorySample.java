package org.kingcobra.formats;

import static org.awaitility.Awaitility.await;
import static org.kingcobra.cli.CommandRun.succeed;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** Records the history of {@link KeptHistoryTest} on a real replica. Its service must not change between two recordings. */
final class HistorySample {
    /** Each line has a key and a command. REQUEST stands for the newest request of the market. */
    private static final String TRADE = """
            authority mint 500 alice 20
            authority mint 300 bob 100
            alice --id=once send 33 bob
            alice --id=once send 33 bob
            bob join Bob
            bob define 1 translation 3600
            bob offer 1 french 20 60 500
            alice request 1 20 hello
            bob reply REQUEST bonjour
            alice accept REQUEST
            alice request 1 20 hello
            bob reply REQUEST hallo
            alice dispute REQUEST
            bob concede 1
            authority channel hall C 1h 1 1 alice door=bob roof@authority
            alice reading hall alice 2
            bob reading hall door 3
            authority reading hall roof -8
            """;

    record Hire(int first, int count) implements Command<Integer> {}

    record Payroll(long least) implements Query<Long> {}

    record Staff(String name, long salary) {}

    record Retired(int number) {}

    private enum Reason {
        TAKEN
    }

    private HistorySample(Definition service) {
        ServiceMap<Integer, Staff> staff = service.map("staff", Integer.class, Staff.class);
        staff.index("name", String.class, Staff::name).unique(Reason.TAKEN);
        ServiceCell<Long> hired = service.cell("hired", Long.class, 0L);
        service.event(Retired.class);
        service.retainEvents(10, 1 << 20);
        service.command(Hire.class, (hire, call) -> {
            for (int number = hire.first(); number < hire.first() + hire.count(); number++) {
                staff.put(number, new Staff("person " + Math.abs(number), call.nextId() % 100));
            }
            hired.update(old -> old + hire.count());
            call.afterRunningTime(Duration.ZERO, new Retired(hire.first()));
            service.spend(EnvelopeWork.CLIENT_STEPS_MAX / 8);
            return staff.size();
        });
        service.timer(Retired.class, (retired, call) -> {
            staff.remove(retired.number());
            call.publish(retired);
        });
        service.since(2).migrate(staff, old -> new Staff(old.name(), 100 * old.salary()));
        ServiceIndex<Long, Integer, Staff> bySalary =
                service.since(2).index(staff, "salary", Long.class, Staff::salary);
        service.since(2)
                .query(
                        Payroll.class,
                        payroll -> bySalary.from(payroll.least())
                                .keys()
                                .mapToLong(Long::longValue)
                                .sum());
    }

    static List<Mount> mounts(GroupConfig group, int version) throws UsageException {
        return ImmutableList.<Mount>builder()
                .addAll(StandardServices.mounts(group.services()))
                .add(Services.mount("staff", HistorySample::new).withVersions(1, version))
                .build();
    }

    private static String run(Path folder, String line) {
        String[] arguments = Splitter.on(' ')
                .splitToStream(line)
                .map(word -> word.replace("~", folder.toString()))
                .toArray(String[]::new);
        return succeed(arguments).strip();
    }

    static void record(Path folder, Path kept) throws IOException, InterruptedException, UsageException {
        run(folder, "party acme --dir ~ --host " + FreeAddresses.next());
        run(folder, "init --cards ~/acme.card --dir ~ --standard-services --heap-mb 256");
        GroupConfig config = GroupConfig.load(folder.resolve(GroupConfig.FILE_NAME));
        Path history = folder.resolve("history");
        ReplicaOptions options = ReplicaOptions.DEFAULT.withHistory(history);
        try (LoopbackGroup group = new LoopbackGroup(config)) {
            group.start(id -> options, mounts(config, 1).toArray(Mount[]::new)).awaitReady();
            trade(folder);
            Client alice = group.client(config.identity("alice"));
            IntStream.range(-2, 30)
                    .mapToObj(each -> alice.submit(new Hire(50 * each, 50)))
                    .toList()
                    .forEach(CompletableFuture::join);
            group.crash(0);
            group.start(id -> options, mounts(config, 2).toArray(Mount[]::new)).awaitReady();
            await().atMost(LoopbackGroup.WAIT)
                    .until(() -> alice.receipt(new Payroll(5_000)).reply().isDone());
        }
        MoreFiles.deleteRecursively(Files.createDirectories(kept), RecursiveDeleteOption.ALLOW_INSECURE);
        for (Path file : MoreFiles.fileTraverser().breadthFirst(history)) {
            if (MoreFiles.getFileExtension(file).equals("batches")) {
                Path copy = kept.resolve(history.relativize(file));
                MoreFiles.createParentDirectories(copy);
                Files.copy(file, copy);
            }
        }
        config.save(kept.resolve(GroupConfig.FILE_NAME));
    }

    private static void trade(Path folder) {
        for (String name : List.of("alice", "bob", "judge")) {
            run(folder, "client --config ~/group.yaml key " + name);
            run(folder, "govern --config ~/group.yaml permit " + name);
        }
        run(folder, "client --config ~/group.yaml --as authority enroll judge");
        String request = "";
        for (String line : TRADE.lines().toList()) {
            String answer = run(folder, "client --config ~/group.yaml --as " + line.replace("REQUEST", request));
            request = line.contains(" request ") ? answer.replaceAll("request=|\\s.*", "") : request;
        }
    }
}
