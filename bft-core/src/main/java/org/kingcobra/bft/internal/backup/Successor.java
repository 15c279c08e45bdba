package org.kingcobra.bft.internal.backup;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.log.Recovered;
import org.kingcobra.bft.internal.log.ReplicaLog;
import org.kingcobra.bft.internal.log.Storage;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.transfer.Snapshot;
import org.kingcobra.bft.internal.transfer.TransferSettings;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.Archive;
import org.kingcobra.bft.state.StateImage;

/**
 * A new group that continues an old one's state. Its first checkpoint holds the old services' state, and the new
 * replicas' keys sign it. So each new replica starts as any replica restarts, and nothing that was signed for the old
 * group counts.
 */
public final class Successor {
    private final GroupRecord group;
    private final BatchExecutor old;
    private final Recovered.Snapshot first;

    /** The replicas' identities are those of the new genesis, in its order. */
    public Successor(BatchExecutor old, GroupRecord group, List<Identity> replicas) {
        this.group = group;
        this.old = old;
        // Sequences continue, because services have stored them. The gap keeps new operation numbers above the old
        // ones.
        long interval = group.rules().checkpointInterval();
        long sequence = (old.sequence() + Limits.LAG_BATCHES + interval) / interval * interval;
        long clockMicros = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
        StateImage state = old.handOver(group.genesis(), GroupRecord.hostRules(group.rules()), sequence, clockMicros);
        Digest digest = Snapshot.manifest(state, Snapshot.index(state.pages(), TransferSettings.DEFAULT.chunkBytes()))
                .digest();
        Membership signers = Membership.first(group.chain(), Ed25519.fastest());
        List<Vote> votes = IntStream.range(0, replicas.size())
                .mapToObj(id ->
                        signers.sign(id, replicas.get(id), SignedKind.CHECKPOINT, signers.slot(0, sequence), digest))
                .toList();
        this.first = new Recovered.Snapshot(Certificate.of(votes), state);
    }

    /** The sequence of the new group's first checkpoint. */
    public long sequence() {
        return first.sequence();
    }

    /**
     * Writes a replica's files into an empty storage, which the caller must sync afterwards.
     *
     * @throws IOException if an archive file is lost, or the storage has no space
     */
    public void seed(int replica, Storage storage) throws IOException {
        Archive archive = old.archive();
        ArrayDeque<Archive.FileId> missing = new ArrayDeque<>(archive.topFiles());
        while (!missing.isEmpty()) {
            Archive.FileId id = missing.removeLast();
            ByteString file = archive.file(id.root())
                    .orElseThrow(
                            () -> new IOException(
                                    "the archive file " + id.root()
                                            + " is lost or damaged: copy it from the folder 'archive' of any other replica, or recover from a backup"));
            require(storage.archive(id.root().toString(), file));
            missing.addAll(
                    id.tier() == 0 ? List.of() : archive.children(id, file).orElseThrow());
        }
        Digest id = group.genesis().groupId();
        require(ReplicaLog.seed(
                storage,
                new ReplicaLog.LogSettings(
                        new LogOwner(id, replica, id).encode(),
                        new SecureRandom().nextLong(),
                        ReplicaLog.LogSettings.SEGMENT_BYTES),
                first));
        require(storage.append(GroupRecord.FILE, group.toFile()));
    }

    private static void require(Storage.Outcome outcome) throws IOException {
        if (outcome != Storage.Outcome.WRITTEN) {
            throw new IOException(
                    "the disk is full or has failed: the new folder needs space for one copy of the state for each replica");
        }
    }
}
