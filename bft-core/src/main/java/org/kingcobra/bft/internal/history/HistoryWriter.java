package org.kingcobra.bft.internal.history;

import com.google.common.base.Ticker;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.transfer.Snapshot;
import org.kingcobra.bft.internal.wire.HistoryCheckpointProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends a replica's batches to its history folder, on the replica's thread. It syncs them before a checkpoint may cut the log,
 * so after a crash the log brings back whatever the folder lacks. A failed write never stops the replica: it leaves a hole, which
 * {@link HistoryUpkeep} reports and fills.
 */
public final class HistoryWriter {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryWriter.class);

    /** A file ends with the entry that makes it larger than this many pages of the state, which is 2 MiB at most. */
    private static final int FILE_PAGES = 32;

    /** A restart executes the log again. Batches that are in this many newest files are not written twice. */
    private static final int RECENT_FILES_MAX = 16;

    private static final long RETRY_NANOS = 1_000_000_000;

    /**
     * The writer's work so far.
     *
     * @param closed the files that it has closed since the last call
     * @param reach the point to which closed files must lead; empty before the first batch
     * @param checkpoint the sequence of the last checkpoint that is on disk
     */
    record Progress(List<Path> closed, Optional<ChainPoint> reach, long checkpoint, boolean isFailing) {}

    private record OpenFile(Path path, FileOutputStream out, ChainPoint start) {}

    private final HistoryFolder folder;
    private final int replicaId;
    private final int fileBytes;
    private final long firstBatch;
    private final Ticker ticker;
    private final Set<Digest> recentHeads = new HashSet<>();
    private final List<Path> closed;
    private Optional<ChainPoint> executed = Optional.empty();
    private @Nullable OpenFile open;
    private long openBytes;
    private long checkpoint;
    private Optional<HistoryCheckpointProto> unwritten = Optional.empty();
    private OptionalLong failedAtNanos = OptionalLong.empty();

    HistoryWriter(HistoryFolder folder, int replicaId, int pageBytes, long firstBatch, Ticker ticker)
            throws IOException {
        this.firstBatch = firstBatch;
        this.fileBytes = FILE_PAGES * pageBytes;
        this.ticker = ticker;
        this.folder = folder;
        this.replicaId = replicaId;
        closed = new ArrayList<>(folder.files());
        for (Path file : Iterables.limit(Lists.reverse(closed), RECENT_FILES_MAX)) {
            HistoryFolder.sync(file);
            HistoryFolder.read(file).steps().stream()
                    .filter(step -> step.decision().isPresent())
                    .forEach(step -> recentHeads.add(step.after().head()));
        }
    }

    /** On an executed batch, before any client gets its answer. */
    public synchronized void append(Message.Decided decided, Digest previousHead, Execution execution) {
        ChainPoint before = new ChainPoint(execution.sequence() - 1, previousHead);
        ChainPoint after = new ChainPoint(execution.sequence(), execution.chainHead());
        boolean isStored = recentHeads.remove(after.head());
        if (isStored || after.sequence() == firstBatch || !executed.equals(Optional.of(before))) {
            closeFile();
        }
        executed = Optional.of(after);
        if (!isStored) {
            write(
                    before,
                    BatchRangeCodec.entry(
                            BatchRange.Step.of(decided.batch(), execution, Optional.of(decided.certificate()))));
            writeCheckpoint();
        }
    }

    /** On a stable checkpoint, before the log is cut. */
    public synchronized void certify(Snapshot snapshot, ConfigurationChain chain) {
        unwritten = Optional.of(SignedHead.encode(snapshot, chain));
        writeCheckpoint();
    }

    /** The newest checkpoint waits for an open file, because fetched batches may have no other proof. */
    private void writeCheckpoint() {
        if (open != null && unwritten.isPresent()) {
            try {
                ByteString entry = BatchRangeCodec.entry(unwritten.get());
                open.out().write(entry.toByteArray());
                open.out().getFD().sync();
                openBytes += entry.size();
                checkpoint = unwritten.get().getCertificate().getSlot().getSequence();
                unwritten = Optional.empty();
            } catch (IOException e) {
                failed(e);
                closeFile();
            }
        }
    }

    private void write(ChainPoint before, ByteString entry) {
        if (failedAtNanos.isPresent() && ticker.read() - failedAtNanos.getAsLong() < RETRY_NANOS) {
            return;
        } else if (openBytes >= fileBytes) {
            closeFile();
        }
        try {
            if (open == null) {
                open = create(before, entry);
            } else {
                open.out().write(entry.toByteArray());
            }
            openBytes += entry.size();
            failedAtNanos = OptionalLong.empty();
        } catch (IOException e) {
            failed(e);
            closeFile();
        }
    }

    private OpenFile create(ChainPoint start, ByteString entry) throws IOException {
        Path file = folder.newFile(start);
        FileOutputStream out = new FileOutputStream(file.toFile());
        try {
            out.write(BatchRangeCodec.entry(start).concat(entry).toByteArray());
            HistoryFolder.sync(folder.path());
            return new OpenFile(file, out, start);
        } catch (IOException e) {
            out.close();
            Files.deleteIfExists(file); // Otherwise each try on a full disk would leave an empty file.
            throw e;
        }
    }

    private void failed(IOException cause) {
        if (failedAtNanos.isEmpty()) {
            LOG.error(
                    "replica {} cannot write its history to {} ({}). Free some space, or check the disk: it then fetches the missing batches from peers that keep a history",
                    replicaId,
                    folder.path(),
                    cause.toString());
        }
        failedAtNanos = OptionalLong.of(ticker.read());
    }

    /** Nothing is appended to a closed file, so no entry ever follows a torn one. */
    synchronized void closeFile() {
        OpenFile file = open;
        if (file != null) {
            open = null;
            openBytes = 0;
            closed.add(file.path());
            try (FileOutputStream out = file.out()) {
                out.getFD().sync();
            } catch (IOException e) {
                failed(e);
            }
        }
    }

    synchronized Optional<BatchRangeIndex.Piece<Path>> openFile() {
        return Optional.ofNullable(open)
                .map(file -> new BatchRangeIndex.Piece<>(file.path(), file.start(), executed.orElseThrow()));
    }

    synchronized Progress takeProgress() {
        Progress progress = new Progress(
                List.copyOf(closed),
                open == null ? executed : Optional.of(open.start()),
                checkpoint,
                failedAtNanos.isPresent());
        closed.clear();
        return progress;
    }
}
