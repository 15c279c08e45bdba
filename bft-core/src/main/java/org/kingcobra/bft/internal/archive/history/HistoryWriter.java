package org.kingcobra.bft.internal.archive.history;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.util.wire.HistoryCheckpointProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends a replica's batches to its history folder.
 *
 * <p><b>Problem.</b> Equal disks fill at the same moment, so no peer may have a batch that this replica fails to write.
 *
 * <p><b>Steps.</b> {@link #append} and {@link #certify} only queue their entries, and {@link #write} writes them. While that fails,
 * the replica pauses and keeps its log. So after a crash the log brings back whatever the folder lacks.
 *
 * <p><b>Invariants.</b> No batch is skipped, and no entry follows a torn one. A failed sync may have dropped any unsynced bytes, so
 * those batches are written again. They stay in memory until then, which takes about the size of one file.
 *
 * <p><b>Threads.</b> The replica's thread writes, and those of the {@link HistoryUpkeep} read the progress.
 */
public final class HistoryWriter {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryWriter.class);

    /** A restart executes the log again. Batches that are in this many newest files are not written twice. */
    private static final int RECENT_FILES_MAX = 16;

    /** The log may share the disk, and its queued writes count on the space that was free. */
    private static final long RESERVE_BYTES = 1 << 20;

    /** Syncs an open file. */
    interface FileSync {
        void sync(FileDescriptor file) throws IOException;
    }

    /**
     * The writer's work so far.
     *
     * @param closed the files that it has closed since the last call
     * @param reach the point to which closed files must lead; empty before the first batch
     * @param checkpoint the sequence of the last checkpoint that is on disk
     */
    record Progress(
            List<Path> closed, Optional<ChainPoint> reach, long checkpoint, long openBytes, boolean isFailing) {}

    /** @param bytes empty if the folder does not need the batch */
    private record QueuedBatch(ChainPoint before, ChainPoint after, ByteString bytes) {}

    private record OpenFile(Path path, RandomAccessFile out, ChainPoint start, long createdMicros) {}

    private final HistoryFolder folder;
    private final HistoryUpkeep.Host host;
    private final HistoryRetention retention;
    private final FileSync disk;
    private final Set<Digest> recentHeads = new HashSet<>();
    private final List<Path> closed;
    private final ArrayDeque<QueuedBatch> queued = new ArrayDeque<>();
    private final List<QueuedBatch> unsynced = new ArrayList<>();
    private Optional<ChainPoint> written = Optional.empty();
    private @Nullable OpenFile open;
    private long openBytes;
    private long syncedBytes;
    private long checkpoint;
    private Optional<HistoryCheckpointProto> queuedCheckpoint = Optional.empty();
    private boolean isFailing;

    HistoryWriter(HistoryFolder folder, HistoryUpkeep.Host host, HistoryRetention retention, FileSync disk)
            throws IOException {
        this.folder = folder;
        this.host = host;
        this.retention = retention;
        this.disk = disk;
        closed = new ArrayList<>(folder.files());
        for (Path file : Iterables.limit(closed.reversed(), RECENT_FILES_MAX)) {
            HistoryFolder.sync(file);
            HistoryFolder.read(file).steps().stream()
                    .filter(step -> step.decision().isPresent())
                    .forEach(step -> recentHeads.add(step.after().head()));
        }
    }

    /** Queues an executed batch. */
    public void append(Message.Decided decided, Digest previousHead, BatchOutcome execution) {
        append(
                new ChainPoint(execution.sequence() - 1, previousHead),
                BatchRange.Step.of(decided.batch(), execution, Optional.of(decided.certificate())));
    }

    synchronized void append(ChainPoint before, BatchRange.Step step) {
        boolean isNeeded =
                !recentHeads.remove(step.after().head()) && step.after().sequence() >= retention.firstBatch();
        queued.add(new QueuedBatch(before, step.after(), isNeeded ? BatchRangeCodec.entry(step) : ByteString.EMPTY));
    }

    /** Queues a stable checkpoint. */
    public void certify(Snapshot snapshot, ConfigurationChain chain) {
        certify(SignedHead.encode(snapshot, chain));
    }

    synchronized void certify(HistoryCheckpointProto stable) {
        queuedCheckpoint = Optional.of(stable);
    }

    /** Returns whether all queued batches are written, and those before the newest checkpoint are synced. Otherwise call it again. */
    public synchronized boolean write() {
        try {
            while (!queued.isEmpty()) {
                writeBatch(queued.element());
                written = Optional.of(queued.remove().after());
            }
            writeCheckpoint();
            if (isFailing && open != null) {
                sync(open);
            }
            isFailing = false;
        } catch (IOException e) {
            failed(e);
        }
        return !isFailing;
    }

    private void writeBatch(QueuedBatch batch) throws IOException {
        if (batch.bytes().isEmpty()) {
            closeFile();
            return;
        }
        folder.requireSpace(RESERVE_BYTES + batch.bytes().size());
        if (open != null
                && (!written.equals(Optional.of(batch.before()))
                        || retention.endsFile(openBytes, host.agreedTimeMicros() - open.createdMicros()))) {
            closeFile();
        }
        OpenFile file = open;
        if (file == null) {
            Path path = folder.newFile(batch.before());
            file = new OpenFile(
                    path, new RandomAccessFile(path.toFile(), "rw"), batch.before(), host.agreedTimeMicros());
            open = file;
            put(file, BatchRangeCodec.entry(batch.before()).concat(batch.bytes()));
        } else {
            put(file, batch.bytes());
        }
        unsynced.add(batch);
    }

    /** The newest checkpoint waits for an open file, because fetched batches may have no other proof. */
    private void writeCheckpoint() throws IOException {
        OpenFile file = open;
        if (file != null && queuedCheckpoint.isPresent()) {
            put(file, BatchRangeCodec.entry(queuedCheckpoint.get()));
            sync(file);
            checkpoint = queuedCheckpoint.get().getCertificate().getSlot().getSequence();
            queuedCheckpoint = Optional.empty();
        }
    }

    private void put(OpenFile file, ByteString entry) throws IOException {
        try {
            file.out().write(entry.toByteArray());
            openBytes += entry.size();
        } catch (IOException e) {
            throw rollBack(file, e);
        }
    }

    private void sync(OpenFile file) throws IOException {
        try {
            disk.sync(file.out().getFD());
            if (syncedBytes == 0) {
                HistoryFolder.sync(folder.path());
            }
            syncedBytes = openBytes;
            unsynced.clear();
        } catch (IOException e) {
            throw rollBack(file, e);
        }
    }

    /** Ends the file at its last sync, and queues the later batches again. Returns the cause. */
    private IOException rollBack(OpenFile file, IOException cause) {
        for (QueuedBatch batch : unsynced.reversed()) {
            queued.addFirst(batch);
            written = Optional.of(batch.before());
        }
        unsynced.clear();
        try {
            release(file);
        } catch (IOException e) {
            cause.addSuppressed(e); // Readers stop at the torn entry, and the next file has its batch.
        }
        return cause;
    }

    private void closeFile() throws IOException {
        OpenFile file = open;
        if (file != null) {
            sync(file);
            release(file);
        }
    }

    /** Keeps the synced part of the file, and dates it for the retention. */
    private void release(OpenFile file) throws IOException {
        long keptBytes = syncedBytes;
        open = null;
        openBytes = 0;
        syncedBytes = 0;
        if (keptBytes > 0) {
            closed.add(file.path());
        }
        try (RandomAccessFile out = file.out()) {
            out.setLength(keptBytes);
        } finally {
            if (keptBytes == 0) {
                Files.deleteIfExists(file.path());
            }
        }
        if (keptBytes > 0) {
            HistoryFolder.date(file.path(), host.agreedTimeMicros());
        }
    }

    private void failed(IOException cause) {
        if (!isFailing) {
            LOG.error(
                    "replica {} cannot write its history to {} ({}), and does not vote. Free some space, or check the disk: it then continues by itself",
                    host.replicaId(),
                    folder.path(),
                    cause.toString());
        }
        isFailing = true;
    }

    /** The log keeps the batches that are still queued. */
    synchronized void close() {
        try {
            closeFile();
        } catch (IOException e) {
            failed(e);
        }
    }

    synchronized Optional<BatchRangeIndex.Piece<Path>> openFile() {
        return Optional.ofNullable(open)
                .map(file -> new BatchRangeIndex.Piece<>(file.path(), file.start(), written.orElseThrow()));
    }

    synchronized Progress takeProgress() {
        Progress progress = new Progress(
                List.copyOf(closed),
                open == null ? written : Optional.of(open.start()),
                checkpoint,
                openBytes,
                isFailing);
        closed.clear();
        return progress;
    }
}
