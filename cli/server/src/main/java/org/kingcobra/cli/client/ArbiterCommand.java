package org.kingcobra.cli.client;

import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.court.CourtCommands.Attend;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.Judge;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "arbiter",
        description = "Runs an arbiter, which votes on disputes between buyers and sellers. Whenever the arbiter is"
                + " selected for a case, it passes the case to your judge, a program or a Java class, and casts the"
                + " vote that the judge returns.",
        footer = {
            "",
            "A judge program reads one JSON object from standard input, with the fields%noffense,"
                    + " claimant, accused, subject, type, request, reply and money.",
            "It must print uphold, reject or abstain. See docs/how-to/use-the-market.md#run-the-arbiters.%nTo run several"
                    + " arbiters, pass a comma-separated list of keys to --as."
        })
public final class ArbiterCommand extends Subcommand {
    @Mixin
    private ConnectionOptions connection;

    @Option(
            names = "--judge",
            required = true,
            paramLabel = "PROGRAM|CLASS",
            description = "the judge that decides each case: an executable file, or a class that implements Judge")
    private String judgeName;

    @Option(
            names = "--judge-timeout",
            paramLabel = "SECONDS",
            description = "how long the judge program may run for one case, in seconds (default: 60)")
    private int judgeTimeoutSeconds = 60;

    @Option(
            names = "--class-path",
            paramLabel = "PATH",
            split = "${sys:path.separator}",
            description = "the jars and folders that contain the judge's class")
    private List<String> classPath = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        if (connection.signer == null) {
            throw new UsageException("the arbiter has no key: add --as NAME, such as --as arbiter-1");
        }
        UsageException.checkAtLeast("--judge-timeout", judgeTimeoutSeconds, 1);
        return run(Splitter.on(',').splitToList(connection.signer));
    }

    /** Starts the first arbiter, and keeps its connection open around the others. */
    private int run(List<String> signers) throws IOException {
        if (signers.isEmpty()) {
            return untilInterrupted();
        }
        String name = signers.getFirst();
        Judge judge = announcing(name, judge());
        connection.signer = name;
        return connection.connected(Set.of(), this::waitForGroup, text -> {
            Client client = text.client();
            Answer<Answer.Done> attended = client.submit(new Attend()).join();
            if (!attended.isDone()) {
                throw new UsageException("the group does not know " + name + " as an arbiter ("
                        + attended.status().name() + "): run kingcobra client --as authority enroll " + name);
            }
            Client.Subscription voting =
                    new Arbiter(client, ConnectionOptions.identity(connection.config(), name), judge).start();
            try (voting) {
                warn(name + " waits for cases");
                return run(signers.subList(1, signers.size()));
            }
        });
    }

    /** An arbiter judges one matter at a time, so a program that hangs delays its votes in all other cases. */
    private Judge judge() {
        if (ExternalProgram.exists(judgeName)) {
            return new ProgramJudge(new ExternalProgram(List.of(judgeName), Duration.ofSeconds(judgeTimeoutSeconds)));
        } else if (new File(judgeName).isFile()) {
            throw new UsageException("the judge " + judgeName
                    + " cannot be run: make it executable with chmod +x, and specify its path, such"
                    + " as ./judge.sh");
        }
        try {
            return Class.forName(judgeName, true, ServiceOptions.loader(classPath))
                    .asSubclass(Judge.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | ClassCastException | LinkageError e) {
            throw new UsageException(
                    "cannot load the --judge: expected an executable file such as ./judge.sh, or a public "
                            + "class on --class-path that implements Judge, with a public constructor ("
                            + Throwables.getRootCause(e) + ")");
        }
    }

    private Judge announcing(String name, Judge judge) {
        return matter -> {
            Vote vote = judge.judge(matter);
            warn(name + " votes " + vote + " on " + SafeText.of(matter.offense()) + " by " + matter.accused());
            return vote;
        };
    }

    private void waitForGroup(NotSentException absent) {
        warn("waiting for the group: " + absent.getMessage());
    }
}
