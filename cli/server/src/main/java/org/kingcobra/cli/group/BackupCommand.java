package org.kingcobra.cli.group;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.internal.runtime.remote.BackupProvider;
import org.kingcobra.bft.internal.runtime.remote.LostGroup;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.console.ReplicaFindings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "backup",
        description = "Backs up a running group to a single file. The backup is signed by a quorum of replicas, and"
                + " includes every command acknowledged so far. Restore it with 'kingcobra recover'.")
public final class BackupCommand extends Subcommand {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    @Mixin
    private GroupFileOptions group;

    @Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "the backup file, which must not exist yet")
    private Path file;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "authenticate with the key file NAME.p12, which must belong to the authority or to a replica"
                    + " (default: authority)")
    private String key = GroupConfig.AUTHORITY;

    @Option(
            names = "--rate-mb",
            paramLabel = "N",
            description = "the maximum read rate, in MiB per second; a lower rate has less impact on clients"
                    + " (default: ${DEFAULT-VALUE})")
    private int rateMegabytes = (int) (Backups.Pace.DEFAULT.bytesPerSecond() >> 20);

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "how long to retry while the group does not answer, in seconds (default: ${DEFAULT-VALUE})")
    private long timeoutSeconds = Backups.Pace.DEFAULT.timeout().toSeconds();

    @Option(
            names = "--from",
            paramLabel = "PATH",
            description = "convert a stopped replica's data folder, or an older backup, instead; this needs no key")
    private Optional<Path> from = Optional.empty();

    @Option(names = "--history", paramLabel = "FOLDER", description = "with --from: add its later batches. Repeatable")
    private List<Path> histories = List.of();

    @Mixin
    private ServiceOptions services;

    @Override
    public Integer call() throws InterruptedException {
        GroupConfig config = group.load();
        UsageException.check(!from.isEmpty() || histories.isEmpty(), "--history needs --from");
        Backups.Pace pace = GroupFileOptions.checked(
                () -> new Backups.Pace((long) rateMegabytes << 20, Duration.ofSeconds(timeoutSeconds)));
        if (Files.exists(file)
                || !Files.isDirectory(requireNonNull(file.toAbsolutePath().getParent()))) {
            throw new UsageException(
                    file + " exists, or its folder does not: give --out a new name in an existing folder");
        }
        try {
            Backups.Backup backup = from.isEmpty()
                    ? BackupProvider.take(
                            config, GroupFileOptions.checked(() -> config.identity(key)), file, pace, this::warn)
                    : new LostGroup(
                                    List.of(from.get()),
                                    Optional.of(config),
                                    services.mounts(config.services(), config.genesis()))
                            .convert(histories, file, warning -> err().println(SafeText.line(warning)));
            out().print(SafeText.line(String.format(
                            Locale.ROOT,
                            "%s: %,d bytes, group %s, history %s, up to batch %d",
                            file,
                            backup.bytes(),
                            backup.group().abbreviated(),
                            backup.historyId().abbreviated(),
                            backup.sequence()))
                    + "\n");
            if (from.isEmpty()
                    && config.historyId().isEmpty()
                    && ReplicaFindings.hasSeveralHistories(Clients.status(config, STATUS_TIMEOUT))) {
                warn("the replicas know of more than one history, and this backup may hold the wrong one."
                        + " Keep the older backups, and run 'kingcobra status'");
                return ExitCode.FOUND_WRONG;
            }
            return ExitCode.OK;
        } catch (IOException e) {
            warn("no backup was written: " + RecoverCommand.describe(e));
            return ExitCode.GROUP_FAILED;
        }
    }
}
