package org.kingcobra.cli.group;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.runtime.UpgradeRehearsal;
import org.kingcobra.bft.internal.runtime.remote.LostGroup;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "rehearse-upgrade",
        description = {
            "Reports all that would stop a replica after a switch to this release. Run it before you order the switch."
                    + " It migrates a scratch copy of a backup's last checkpoint, needs no key, and changes no file.",
            "Give it the options of your 'kingcobra replica', with the jars that you will deploy, and run it with the"
                    + " replica's Java and heap. It exits with status 1 if it finds an obstacle."
        })
public final class RehearseUpgradeCommand extends Subcommand {
    private static final int LINE_CHARACTERS_MAX = 8_000;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "FILE",
            description = "a backup, or the folder of a stopped replica or embedded group")
    private Path from = Path.of("");

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:KINGCOBRA_CONFIG}",
            description = "the group's group.yaml (default: KINGCOBRA_CONFIG); an embedded group has none")
    private Optional<Path> configFile = Optional.empty();

    @Option(names = "--keys", paramLabel = "FOLDER", description = "is ignored, because no key is needed")
    @SuppressWarnings("UnusedVariable") // A replica's options must parse unchanged.
    private Optional<Path> keys = Optional.empty();

    @Mixin
    private ReplicaArguments replica;

    @Override
    public Integer call() {
        try {
            Optional<GroupConfig> config = GroupFileOptions.checked(() -> configFile.map(GroupConfig::load));
            var rehearsal = new UpgradeRehearsal(from, config);
            UsageException.check(
                    config.isPresent() || rehearsal.isEmbedded(),
                    "the group is not embedded: specify its group.yaml with --config");
            List<String> obstacles = new ArrayList<>();
            try {
                var _ = replica.options();
            } catch (IllegalArgumentException | UsageException e) {
                obstacles.add(String.valueOf(e.getMessage()));
            }
            UpgradeRehearsal.Checkpoint tried =
                    rehearsal.run(LostGroup.withRequestIds(mounts(rehearsal.group(), obstacles), config));
            obstacles.addAll(rehearsal.obstacles());
            report(tried, obstacles);
            return obstacles.isEmpty() ? ExitCode.OK : ExitCode.FOUND_WRONG;
        } catch (IOException | UncheckedIOException e) {
            throw new UsageException("nothing was rehearsed: " + RecoverCommand.describe(e));
        }
    }

    private List<Mount> mounts(GroupRecord group, List<String> obstacles) {
        Optional<List<Mount>> standard =
                replica.services.isEmpty() && configFile.isEmpty() ? StandardServices.of(group) : Optional.empty();
        return standard.orElseGet(
                () -> replica.services.mountsThatLoad(group.settings(), group.genesis(), obstacles::add));
    }

    private void report(UpgradeRehearsal.Checkpoint tried, List<String> obstacles) {
        show("Rehearsed the switch from " + Release.describe(tried.release()) + " to "
                + Release.describe(Release.NUMBER)
                + " on the checkpoint of batch " + tried.sequence() + ", of "
                + tried.agreedTime().truncatedTo(ChronoUnit.SECONDS) + ".");
        if (tried.laterBatches() > 0) {
            show("The " + tried.laterBatches() + " batches after it are left out, because a switch replays none.");
        }
        for (int i = 0; i < obstacles.size(); i++) {
            String indent = "obstacle " + (i + 1) + ": ";
            for (String line : Splitter.on('\n').split(obstacles.get(i))) {
                show(indent + SafeText.line(line, LINE_CHARACTERS_MAX));
                indent = "    ";
            }
        }
        show(
                obstacles.isEmpty()
                        ? "Nothing would stop a replica. The changelog has the steps for your programs."
                        : "Do not order the switch yet. Remove each obstacle, and rehearse again, because one can hide another.");
    }
}
