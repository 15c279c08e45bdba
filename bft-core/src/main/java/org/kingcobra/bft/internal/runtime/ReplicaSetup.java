package org.kingcobra.bft.internal.runtime;

import com.google.common.primitives.Ints;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.pool.RequestPool;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.Self;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * The settings and resources of one replica, which outlast its restarts. Both kinds of group derive them here, from the group's
 * rules and the {@link EngineSettings}.
 *
 * @param verifierThreads the size of the JVM's {@link VerifierPool}. With 0, the replica's thread verifies, and serves the sockets
 */
public record ReplicaSetup(
        GroupRecord group,
        List<Mount> mounts,
        OrderSettings order,
        HeapShares heap,
        ReplicaDisk disk,
        SignatureCheck signatures,
        int verifierThreads) {
    /** A checkpoint digests every page that changed, which under random writes is the whole state. */
    private static final int CHECKPOINT_INTERVAL_MAX = 256;

    /** The batches that a replica keeps for its peers take at most a quarter of the heap. */
    private static final int KEPT_BATCHES_SHARE = 4;

    private ReplicaSetup(
            GroupRecord group,
            List<Mount> mounts,
            EngineSettings settings,
            Optional<GroupOptions.Folder> folder,
            HeapShares heap,
            SignatureCheck signatures) {
        this(
                group,
                mounts,
                orderSettings(group.rules(), settings),
                heap,
                new ReplicaDisk(folder),
                signatures,
                VerifierPool.configuredThreads());
    }

    /** The setup of a replica that shares its JVM with the rest of its group. */
    public static ReplicaSetup embedded(
            Self self, List<Mount> mounts, GroupOptions options, SignatureCheck signatures) {
        int n = self.genesis().size().n();
        GroupRecord fresh = new GroupRecord(self.genesis(), rules(options, n));
        GroupRecord group = options.folder()
                .map(parent -> fresh.startingAt(GroupFolder.start(parent.path())))
                .orElse(fresh);
        Optional<GroupOptions.Folder> folder = options.folder()
                .map(parent -> new GroupOptions.Folder(
                        GroupFolder.replica(parent.path(), self.replicaId()), parent.durability()));
        return new ReplicaSetup(group, mounts, options.settings(), folder, HeapShares.ofThisMachine(n), signatures);
    }

    /** The setup of a replica on the network. */
    public static ReplicaSetup networked(GroupConfig config, ReplicaOptions options, Path data, List<Mount> mounts) {
        Optional<GroupOptions.Folder> folder = Optional.of(new GroupOptions.Folder(data, options.durability()));
        return new ReplicaSetup(
                GroupRecord.of(config),
                mounts,
                options.settings(),
                folder,
                HeapShares.ofThisMachine(1),
                Ed25519.fastest());
    }

    /** Sizes come from the group's rules, and timeouts from the replica's own settings. */
    private static OrderSettings orderSettings(GroupConfig.Rules rules, EngineSettings settings) {
        OrderSettings defaults = OrderSettings.DEFAULT;
        ExecutionLimits limits = GroupRecord.executionLimits(rules);
        return defaults.withWindow(rules.window(), rules.checkpointInterval())
                .withDeferralBytesMax(Math.min(defaults.deferralBytesMax(), limits.deferralBytesMax()))
                .withPendingEnvelopesMax((int)
                        Math.min(defaults.pendingEnvelopesMax(), limits.pendingBytesMax() / RequestPool.ENVELOPE_BYTES))
                .withBatchesUpTo(rules.batchEnvelopesMax(), rules.envelopeBytesMax())
                .withTimersMicros(
                        TimeUnit.MICROSECONDS.convert(settings.leaderTimeout()),
                        defaults.statusMicros(),
                        defaults.idleStatusMicros())
                .withTermMicros(TimeUnit.MICROSECONDS.convert(settings.leaderTerm()));
    }

    /** The rules of an embedded group. A group in a folder keeps those of its first start. */
    static GroupConfig.Rules rules(GroupOptions options, int replicas) {
        return options.folder()
                .map(folder -> GroupFolder.rules(folder.path(), options.settings()))
                .orElseGet(() -> rulesForThisHeap(options, replicas));
    }

    /** The rules of a new embedded group. Replicas in memory share their batches; each replica in a folder reads its own copy. */
    public static GroupConfig.Rules rulesForThisHeap(GroupOptions options, int replicas) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        int copies = options.folder().isPresent() ? replicas : 1;
        EngineSettings settings = options.settings();
        return rulesForHeap(
                heapBytes / replicas,
                heapBytes / copies,
                settings.batchEnvelopesMax(),
                settings.envelopeBytesMax(),
                options.folder().isPresent());
    }

    /**
     * The rules of a new group. Batches are kept until the second checkpoint after them, so a small heap takes checkpoints more often.
     *
     * @param replicaHeapBytes the heap of one replica
     * @param batchHeapBytes the heap for one copy of the batches, which replicas in one JVM may share
     */
    public static GroupConfig.Rules rulesForHeap(
            long replicaHeapBytes, long batchHeapBytes, int batchEnvelopesMax, int envelopeBytesMax, boolean isOnDisk) {
        int window = OrderSettings.DEFAULT.window();
        long batches = batchHeapBytes / KEPT_BATCHES_SHARE / envelopeBytesMax;
        int checkpointInterval = (int) Math.max(window, Math.min(CHECKPOINT_INTERVAL_MAX, (batches - window) / 2));
        ExecutionLimits limits = new ExecutionLimits(window, checkpointInterval).withinHeap(replicaHeapBytes, isOnDisk);
        return new GroupConfig.Rules(
                window,
                checkpointInterval,
                limits.clientsMax(),
                Math.toIntExact(limits.rememberedBytesMax()),
                limits.pageBytes(),
                batchEnvelopesMax,
                envelopeBytesMax,
                Ints.saturatedCast(Math.max(1, limits.storedBytesMax() >> 20)));
    }

    /** The capacity of each queue of the {@link Inbox}. */
    long inboxBytes() {
        return heap.verified();
    }

    HeapCheck heapCheck(ExecutionLimits limits) {
        return new HeapCheck(heap, limits);
    }

    int storableMebibytes() {
        return heap.storableMebibytes(disk.hasFolder());
    }

    ExecutionLimits limits() {
        return GroupRecord.executionLimits(group.rules());
    }

    ReplicaSetup withMounts(List<Mount> newMounts) {
        return new ReplicaSetup(group, newMounts, order, heap, disk, signatures, verifierThreads);
    }
}
