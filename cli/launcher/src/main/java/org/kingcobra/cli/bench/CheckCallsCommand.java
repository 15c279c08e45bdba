package org.kingcobra.cli.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.kingcobra.bench.hosts.RegisterCall;
import org.kingcobra.bench.hosts.RegisterHistory;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.sim.internal.check.Linearizability.Verdict;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code bench check}. */
@Command(
        name = "check",
        description = "Checks that recorded calls are linearizable. The input is the output of 'bench record', which"
                + " must have run on one machine.")
final class CheckCallsCommand extends Subcommand {
    @Parameters(arity = "1..*", paramLabel = "FILE", description = "the recorded output of every client of the group")
    private List<Path> files;

    @Option(
            names = "--plant-stale-read",
            description =
                    "test the checker itself: also check a copy with one injected stale read, which must be detected")
    private boolean plantsStaleRead;

    @Override
    public Integer call() {
        RegisterHistory history = new RegisterHistory(read());
        Verdict verdict = history.verdict();
        show(String.format(
                Locale.ROOT,
                "%,d calls, %,d of them writes, %,d without an answer: %s",
                history.calls().size(),
                history.calls().stream().filter(RegisterCall::isSwap).count(),
                history.calls().stream().filter(call -> call.found().isEmpty()).count(),
                verdict));
        return verdict == Verdict.LINEARIZABLE && (!plantsStaleRead || findsStaleRead(history))
                ? ExitCode.OK
                : ExitCode.FOUND_WRONG;
    }

    private boolean findsStaleRead(RegisterHistory history) {
        Optional<Verdict> planted = history.withStaleRead().map(RegisterHistory::verdict);
        show(planted.map(verdict -> "with a planted stale read: " + verdict)
                .orElse("no read follows a write, so none can be made stale: record for longer"));
        return planted.equals(Optional.of(Verdict.NOT_LINEARIZABLE));
    }

    private List<RegisterCall> read() {
        List<RegisterCall> calls = new ArrayList<>();
        for (Path file : files) {
            try {
                Files.readAllLines(file).forEach(line -> calls.add(RegisterCall.parse(line)));
            } catch (IOException | IllegalArgumentException e) {
                throw new UsageException("cannot read " + file + ": " + e);
            }
        }
        if (calls.stream().allMatch(call -> call.found().isEmpty())) {
            throw new UsageException("no call was answered, so there is nothing to check: record a running group");
        }
        return calls;
    }
}
