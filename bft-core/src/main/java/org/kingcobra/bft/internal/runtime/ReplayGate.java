package org.kingcobra.bft.internal.runtime;

import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.archive.backup.RecordedCode;
import org.kingcobra.bft.internal.node.replica.ReleaseGate;
import org.kingcobra.bft.internal.storage.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.util.wire.ServiceRecordProto;

/**
 * Keeps an embedded group from replaying the commands of a {@code StateMachine} under {@linkplain RecordedCode other code}. A
 * replica on the network refuses changed code even if it has nothing to replay.
 */
public final class ReplayGate {
    private ReplayGate() {}

    /**
     * Runs before any replica starts.
     *
     * @throws GroupStartException if the logs hold commands that other code has executed
     */
    public static void requireRecordedCode(GroupFolder folder, List<Mount> mounts) {
        List<ReadOnlyStorage> replicas = IntStream.range(
                        0, folder.genesis().size().n())
                .mapToObj(replicaId -> GroupFolder.replica(folder.path(), replicaId))
                .filter(Files::isDirectory)
                .map(ReadOnlyStorage::new)
                .toList();
        List<ServiceRecordProto> recorded = replicas.stream()
                .flatMap(files -> GroupRecord.fromFile(files.read(GroupRecord.FILE)).stream())
                .flatMap(group -> group.services().stream())
                .toList();
        Optional<String> objection = mounts.stream()
                .flatMap(mount -> RecordedCode.objection(mount, recorded).stream())
                .findFirst();
        if (objection.isPresent() && ReleaseGate.hasCommandsAfterCheckpoint(replicas)) {
            throw new GroupStartException(
                    "the group in " + folder.path() + " did not stop cleanly, and no file was changed. "
                            + objection.get()
                            + " Otherwise start the release that ran last, stop it cleanly, and then start this one. Or put the"
                            + " change under a new version, with Mount.withVersions. See docs/how-to/release-a-change.md");
        }
    }
}
