package org.kingcobra.cli.group;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.internal.runtime.remote.LostVoters;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "lost-voter",
        description =
                "Ends a replica's wait for a voter that is lost for good, without a restart. Run it on"
                        + " the host of each waiting replica, as a user who may write to its data folder. First make sure that"
                        + " the folders are neither copies nor the wrong volumes: commands that only that voter holds are lost.")
public final class LostVoterCommand extends Subcommand {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Parameters(paramLabel = "ID", arity = "1..*", description = "the id of each lost voter")
    private List<Integer> voters = List.of();

    @Mixin
    private GroupFileOptions group;

    @Option(
            names = "--id",
            paramLabel = "N",
            description = "the waiting replica (default: each one whose folder replica-N lies in the key folder)")
    private Optional<Integer> id = Optional.empty();

    @Option(
            names = "--data",
            paramLabel = "FOLDER",
            description = "the waiting replica's data folder, if it was started with --data")
    private Optional<Path> data = Optional.empty();

    @Override
    public Integer call() throws InterruptedException {
        List<Path> folders = data.map(List::of).orElseGet(this::usualFolders);
        try {
            boolean isAnyWaiting = false;
            boolean isTaken = true;
            for (Path folder : folders) {
                List<Integer> awaited = LostVoters.awaitedIn(folder);
                if (!awaited.isEmpty()) {
                    isAnyWaiting = true;
                    isTaken &= declare(folder, awaited);
                }
            }
            UsageException.check(
                    isAnyWaiting,
                    "no replica waits for a voter in " + folders + ". A wait begins five seconds after the start: check"
                            + " 'kingcobra status', or specify the waiting replica's folder with --data");
            return isTaken ? ExitCode.OK : ExitCode.FOUND_WRONG;
        } catch (IOException e) {
            throw new UsageException("cannot use the replica's folder (" + e + "): run this as the replica's user");
        }
    }

    private List<Path> usualFolders() {
        Path keys = group.load().keyFolder();
        List<Path> folders = id.map(IntStream::of)
                .orElse(IntStream.range(0, GroupSize.MAX_REPLICAS))
                .mapToObj(replica -> GroupFolder.replica(keys, replica))
                .filter(Files::isDirectory)
                .toList();
        UsageException.check(
                !folders.isEmpty(),
                "there is no folder replica-" + id.map(String::valueOf).orElse("N") + " in " + keys
                        + ": specify the waiting replica's folder with --data");
        return folders;
    }

    /** One wrong id keeps all declarations back. */
    private boolean declare(Path folder, List<Integer> awaited) throws IOException, InterruptedException {
        String replica = "the replica in " + folder;
        if (!awaited.containsAll(voters)) {
            warn(replica + " waits for the voters " + awaited + ", and not for " + voters
                    + ". Nothing has changed there");
            return false;
        }
        for (int voter : voters.stream().distinct().toList()) {
            if (!LostVoters.declare(folder, voter, TIMEOUT)) {
                warn(replica + " has not answered within " + TIMEOUT.toSeconds() + " s: start it, and try again");
                return false;
            }
            show(SafeText.line(replica + " no longer waits for voter " + voter));
        }
        List<Integer> others =
                awaited.stream().filter(voter -> !voters.contains(voter)).toList();
        if (!others.isEmpty()) {
            show("It still waits for the voters " + others + ".");
        }
        return true;
    }
}
