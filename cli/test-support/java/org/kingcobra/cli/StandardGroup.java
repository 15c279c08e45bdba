package org.kingcobra.cli;

import java.nio.file.Path;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** The group of {@code kingcobra init}, with the standard services. */
public final class StandardGroup {
    private StandardGroup() {}

    public static LoopbackGroup initAndStart(Path folder) throws UsageException {
        CommandRun.succeed("init", "--dir=" + folder, "--hosts=" + FreeAddresses.hosts(4));
        return start(folder, 4, ReplicaOptions.DEFAULT);
    }

    /** Starts the first replicas of the group in this folder. */
    public static LoopbackGroup start(Path folder, int replicas, ReplicaOptions options) throws UsageException {
        LoopbackGroup group = new LoopbackGroup(GroupConfig.load(folder.resolve(GroupConfig.FILE_NAME)));
        for (int id = 0; id < replicas; id++) {
            group.join(
                    id,
                    options,
                    StandardServices.mounts(group.config.services()).toArray(Mount[]::new));
        }
        return group;
    }
}
