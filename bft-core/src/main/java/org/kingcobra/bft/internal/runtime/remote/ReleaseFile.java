package org.kingcobra.bft.internal.runtime.remote;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.determinism.ServiceCode;
import org.kingcobra.bft.internal.execution.determinism.ReleaseHistory;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.runtime.RunningReplica;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code boots/releases}, which holds a replica's {@link ReleaseHistory}. It stays when the log is
 * quarantined.
 */
final class ReleaseFile {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseFile.class);

    /**
     * A history binds only within one group, because a recovery may fix the code. It also ends at a switch of KingCobra or Java,
     * for which services are compiled again, and another compiler gives other hashes. No batch is replayed across a switch.
     *
     * @param platform empty in the files of releases 1 and 2
     */
    private record Content(Digest groupId, int algorithm, ReleaseHistory history, Optional<Platform> platform) {
        boolean binds(Digest group) {
            return groupId.equals(group)
                    && algorithm == ServiceCode.ALGORITHM
                    && platform.equals(Optional.of(Platform.own()));
        }
    }

    private ReleaseFile() {}

    /** Checks a release before the replica starts, and records it once the replica has found that it fits the group. */
    static void check(BootFile boots, RunningReplica replica, List<Mount> mounts) throws IOException {
        Path file = boots.sibling("releases");
        Digest groupId = boots.settings().genesis().groupId();
        RecordCodec<Content> codec = RecordCodec.of(Content.class);
        Optional<Content> stored = BootFile.readChecked(file).flatMap(codec::tryDecode);
        if (stored.isEmpty() && Files.exists(file)) {
            replica.monitor()
                    .damaged(
                            "replaces the damaged file boots/releases in its folder, and cannot check this release for changed code");
        }
        ReleaseHistory earlier = stored.filter(found -> found.binds(groupId))
                .map(Content::history)
                .orElse(ReleaseHistory.EMPTY);
        ReleaseHistory next = earlier.afterStart(replica.replicaId(), mounts);
        if (!next.equals(earlier)) {
            ByteString content =
                    codec.encode(new Content(groupId, ServiceCode.ALGORITHM, next, Optional.of(Platform.own())));
            replica.onceServicesFit(() -> {
                try {
                    BootFile.writeChecked(file, content);
                } catch (IOException e) {
                    LOG.warn(
                            "replica {} cannot write boots/releases, so it cannot compare the next release with this one: {}. Repair its disk, and restart it",
                            replica.replicaId(),
                            e.toString());
                }
            });
        }
    }
}
