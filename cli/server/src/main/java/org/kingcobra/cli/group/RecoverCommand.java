package org.kingcobra.cli.group;

import com.google.common.collect.Sets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.kingcobra.bft.Backups;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.backup.GroupRecord;
import org.kingcobra.bft.internal.backup.StoredGroup;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "recover",
        description = {
            "Creates a new group from a backup, or from the folder of one replica of a lost group.",
            "It keeps the old group's addresses and limits, unless options override them."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
public final class RecoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "FILE|FOLDER",
            description = "a backup, a replica's folder, or a folder that holds several; it is only read")
    private Path from;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "the old group.yaml; only an embedded group has none")
    private Optional<Path> configFile = Optional.empty();

    @Option(
            names = "--keys",
            paramLabel = "FOLDER",
            description = "the folder of the old key files (default: that of the old group.yaml)")
    private Optional<Path> keyFolder = Optional.empty();

    @Option(
            names = "--as",
            split = ",",
            paramLabel = "NAME",
            description = "the keys of the old authority, as many as its threshold (default: authority)")
    private List<String> signers = List.of(GroupConfig.AUTHORITY);

    @Mixin
    private NewGroupOptions target;

    @Mixin
    private ServiceOptions services;

    @Override
    public Integer call() throws UsageException {
        Optional<GroupConfig> old = GroupFileOptions.checked(() -> configFile
                .map(GroupConfig::load)
                .map(config -> keyFolder.map(config::withKeyFolder).orElse(config)));
        List<Identity> authority = GroupFileOptions.checked(
                () -> old.map(config -> signers.stream().map(config::identity).toList())
                        .orElse(List.of()));
        Backups.NewGroup successor = GroupFileOptions.checked(() -> new Backups.NewGroup(
                target.folder,
                old.filter(config -> !target.namesReplicas())
                        .map(config -> List.copyOf(config.addresses().values()))
                        .orElseGet(target::addresses),
                target.rules()));
        try {
            Backups.Recovery recovery = Backups.recover(
                    from,
                    new Backups.OldGroup(old, authority),
                    successor,
                    mounts(old).toArray(Mount[]::new));
            GroupConfig config = GroupConfig.load(target.folder.resolve(GroupConfig.FILE_NAME));
            print(
                    recovery,
                    old,
                    config,
                    old.isPresent() ? copyKeys(old.get(), config) : List.of(GroupConfig.AUTHORITY));
            return ExitCode.OK;
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            throw new UsageException(SafeText.line("nothing was recovered: " + describe(e)));
        }
    }

    /** The message of a file system's exception is often only a path. */
    static String describe(Exception failure) {
        return failure instanceof FileSystemException ? failure.toString() : String.valueOf(failure.getMessage());
    }

    private List<Mount> mounts(Optional<GroupConfig> old) throws UsageException, IOException {
        if (old.isPresent()) {
            return services.mounts(old.get().services(), old.get().genesis());
        }
        GroupRecord stored = new StoredGroup(from).group();
        if (!services.isEmpty()) {
            return services.mounts(stored.settings(), stored.genesis());
        } else if (!stored.genesis().authorityKeys().isEmpty()) {
            throw new IOException(
                    "the group has an authority: name its group.yaml with --config, and put the authority's "
                            + "key beside it");
        }
        return StandardServices.of(stored)
                .orElseThrow(() -> new IOException(
                        "the group has services of its own: name them with --service and --class-path"));
    }

    /** Clients keep their keys, and tools look for these beside the group.yaml. Returns the names that were found. */
    private List<String> copyKeys(GroupConfig old, GroupConfig successor) throws IOException {
        List<String> copied = new ArrayList<>();
        for (String name : new TreeSet<>(Sets.union(old.clients().keySet(), Set.copyOf(signers)))) {
            if (name.matches("\\w[\\w.-]*")
                    && Files.exists(old.keyFile(name))
                    && !Files.exists(successor.keyFile(name))) {
                Files.copy(old.keyFile(name), successor.keyFile(name), StandardCopyOption.COPY_ATTRIBUTES);
                copied.add(name);
            }
        }
        return copied;
    }

    private static boolean isRunning(GroupConfig group) {
        return Clients.status(group, Duration.ofSeconds(2)).replicas().stream()
                .anyMatch(replicaId -> replicaId.report().isPresent());
    }

    private void print(
            Backups.Recovery recovery, Optional<GroupConfig> old, GroupConfig config, List<String> clientKeys) {
        List<String> lines = new ArrayList<>();
        Instant time = recovery.agreedTime().truncatedTo(ChronoUnit.SECONDS);
        lines.add("recovered batch " + recovery.sequence() + " of group "
                + recovery.oldGroup().abbreviated() + ", of " + time + ", from " + recovery.source());
        lines.add("Everything that the old group executed after that batch is lost. Check the clients' records from "
                + time + " on.");
        lines.addAll(recovery.warnings());
        lines.add("The old group must stay stopped, or two groups give out the same coins and goods. "
                + "Destroy its replicas' keys, and keep any folders that it still has until this group has a backup.");
        old.filter(RecoverCommand::isRunning)
                .ifPresent(
                        running -> lines.add(
                                "Replicas of the old group still answer. Stop them now, and recover from a newer state if they have served clients."));
        lines.add(config.genesis() + " replicas, which tolerates "
                + config.genesis().size().f() + " faulty: " + target.folder.resolve(GroupConfig.FILE_NAME));
        config.addresses()
                .forEach((id, address) -> lines.add(
                        "replica " + id + " at " + address + " needs that file, " + config.keyFile("replica-" + id)
                                + ", and the folder " + target.folder.resolve("replica-" + id) + " as its --data"));
        lines.add("Clients keep their keys, and need the new group.yaml. Keys beside it: "
                + String.join(", ", clientKeys));
        lines.forEach(line -> spec.commandLine().getOut().print(SafeText.line(line) + "\n"));
    }
}
