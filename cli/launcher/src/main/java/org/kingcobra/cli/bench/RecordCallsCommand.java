package org.kingcobra.cli.bench;

import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bench.hosts.RegisterCall;
import org.kingcobra.bench.hosts.SwapRegisters.Content;
import org.kingcobra.bench.hosts.SwapRegisters.ReadRegister;
import org.kingcobra.bench.hosts.SwapRegisters.SwapRegister;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Request;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.GroupFileOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code bench record}. Its readers have their own client, which knows nothing of the writes. */
@Command(
        name = "record",
        description = "Sends reads and writes to a group, and prints each call for 'bench check'. It runs until"
                + " standard input is closed. The script bench/hosts.sh uses it as its client.")
final class RecordCallsCommand extends Subcommand {
    /** Each minute a new register replaces the oldest, because the check's memory is quadratic in a register's calls. */
    private static final int REGISTERS_IN_USE = 3;

    @Mixin
    private GroupFileOptions group;

    @Option(
            names = "--writers",
            paramLabel = "N",
            description = "the number of concurrent writes (default: ${DEFAULT-VALUE})")
    private int writers = 1;

    @Option(names = "--readers", paramLabel = "N", description = "the number of concurrent reads (default: 0)")
    private int readers;

    @Option(
            names = "--bytes",
            paramLabel = "N",
            description = "the size of each write's random payload, in bytes (default: 0)")
    private int bytes;

    @Option(
            names = "--pause-ms",
            paramLabel = "N",
            description = "the mean pause after each call, in milliseconds (default: 0)")
    private int pauseMillis;

    private volatile boolean isEnding;

    @Override
    public Integer call() throws InterruptedException {
        UsageException.expect(Ints.min(writers, readers, bytes, pauseMillis) >= 0, "numbers of at least 0");
        GroupConfig config = group.load();
        CompletionService<Object> threads = new ExecutorCompletionService<>(task -> new Thread(task).start());
        try (Client writing = Clients.connect(config, Identities.generate());
                Client reading = Clients.connect(config, Identities.generate())) {
            var unusedInput = threads.submit(() -> System.in.transferTo(OutputStream.nullOutputStream()));
            for (int i = 0; i < writers + readers; i++) {
                boolean writes = i < writers;
                var _ = threads.submit(() -> repeat(writes ? writing : reading, writes), i);
            }
            for (int i = 0; i <= writers + readers; i++) {
                threads.take().get(); // The input ends first, unless a caller fails.
                isEnding = true;
            }
            return ExitCode.OK;
        } catch (ExecutionException e) {
            err().println("kingcobra: a call has failed: " + e.getCause());
            return ExitCode.GROUP_FAILED;
        }
    }

    private void repeat(Client client, boolean writes) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        byte[] filler = new byte[writes ? bytes : 0];
        while (!isEnding) {
            random.nextBytes(filler);
            long register = TimeUnit.MICROSECONDS.toMinutes(nowMicros()) + random.nextInt(REGISTERS_IN_USE);
            long value = writes ? random.nextLong(1, Long.MAX_VALUE) : 0;
            Request<Content> request = writes
                    ? new SwapRegister(register, value, ByteString.copyFrom(filler))
                    : new ReadRegister(register);
            long calledMicros = nowMicros();
            Optional<Long> found = send(client, request);
            RegisterCall call = new RegisterCall(register, value, calledMicros, nowMicros(), found);
            show(call.line());
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(random.nextLong(2L * pauseMillis + 1)));
        }
    }

    private Optional<Long> send(Client client, Request<Content> request) {
        try {
            return Optional.of(client.call(request).value());
        } catch (IndeterminateOutcomeException | NotSentException e) {
            err().println("kingcobra: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** On Linux, all processes share this clock. */
    private static long nowMicros() {
        return TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
    }
}
