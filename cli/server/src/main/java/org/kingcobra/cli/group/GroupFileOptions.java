package org.kingcobra.cli.group;

import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Option;

/** The options that name a group's file and its keys. */
public final class GroupFileOptions {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:KINGCOBRA_CONFIG:-group/group.yaml}",
            description = "the group's configuration file (default: KINGCOBRA_CONFIG, or group/group.yaml)")
    private Path file = Path.of("group", GroupConfig.FILE_NAME);

    @Option(
            names = "--keys",
            paramLabel = "FOLDER",
            description = "the folder that contains the key files (default: the folder of --config)")
    private @Nullable Path keys;

    public GroupConfig load() {
        GroupConfig config = checked(() -> GroupConfig.load(file));
        return keys == null ? config : config.withKeyFolder(keys);
    }

    public Path file() {
        return file;
    }

    /** Reports a bad option or file as a usage error. */
    public static <T> T checked(Supplier<T> action) {
        return UsageException.checked("", action);
    }
}
