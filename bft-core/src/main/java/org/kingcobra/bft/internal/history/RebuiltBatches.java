package org.kingcobra.bft.internal.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.backup.StoredGroup;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.wire.HeadProto;
import org.kingcobra.bft.model.Digest;

/**
 * The last batches of a lost group, as its recovery has executed them. After a split, no replica's history leads to the chain head
 * that the successor's id covers. So the recovery leaves these batches in each new replica's folder, and the replica adds them to
 * its history when it starts. An audit then needs no trust in the lost group's keys.
 */
public final class RebuiltBatches implements StoredGroup.Witness {
    private static final String FOLDER = "rebuilt";
    private static final int FILE_BYTES = 2 << 20;

    private final List<BatchRange> files = new ArrayList<>();

    /** The sum of the checksums of all writes up to each batch. */
    private final Map<Long, Long> writesUpTo = new TreeMap<>();

    private long fileBytes;
    private OptionalLong firstDifference = OptionalLong.empty();

    @Override
    public void executed(Digest previousHead, Batch batch, Execution execution, List<HeadProto> recordedHeads) {
        ChainPoint before = new ChainPoint(execution.sequence() - 1, previousHead);
        if (files.isEmpty()
                || fileBytes > FILE_BYTES
                || !files.get(files.size() - 1).end().equals(before)) {
            files.add(new BatchRange(before, new ArrayList<>(), Optional.empty(), false));
            fileBytes = 0;
        }
        files.get(files.size() - 1).steps().add(BatchRange.Step.of(batch, execution, Optional.empty()));
        fileBytes += batch.bytes();
        long writes = writesUpTo.computeIfAbsent(before.sequence(), first -> 0L)
                + LogRecord.Executed.sumOf(execution.checksums().values());
        writesUpTo.put(execution.sequence(), writes);
        if (!recordedHeads.isEmpty()
                && firstDifference.isEmpty()
                && recordedHeads.stream().noneMatch(head -> agrees(head, execution, writes))) {
            firstDifference = OptionalLong.of(execution.sequence());
        }
    }

    /** A history records no writes, and those that began before the recovered checkpoint cannot be compared. */
    private boolean agrees(HeadProto recorded, Execution execution, long writes) {
        Long before = writesUpTo.get(recorded.getWritesAfter());
        return recorded.getChainHead().equals(execution.chainHead().bytes())
                && (before == null || recorded.getWrites() == 0 || writes - before == recorded.getWrites());
    }

    /** The first batch after which the recovery had a chain head or writes that none of its files names. */
    public OptionalLong firstDifference() {
        return firstDifference;
    }

    /** Writes the batches into a new replica's folder. Even if the source has agreed with them, another replica's history may not. */
    public void leaveIn(Path replica, Digest group, Digest historyId) throws IOException {
        if (!files.isEmpty()) {
            HistoryFolder folder = HistoryFolder.in(replica.resolve(FOLDER), group, historyId);
            Files.createDirectories(folder.path());
            for (BatchRange range : files) {
                folder.write(folder.newFile(range.start()), BatchRangeCodec.compact(range));
            }
        }
    }

    /** Moves what a recovery has left in a replica's folder into its history folder. A replica that keeps no history drops it. */
    public static void adopt(Path replica, Optional<Path> historyFolder, GroupConfig predecessor) throws IOException {
        Digest group = predecessor.genesis().groupId();
        HistoryFolder left = HistoryFolder.in(
                replica.resolve(FOLDER), group, predecessor.historyId().orElseThrow());
        for (Path file : Files.isDirectory(left.path()) ? left.files() : List.<Path>of()) {
            if (historyFolder.isPresent()) {
                HistoryFolder.in(historyFolder.get(), group, left.historyId()).take(file);
            } else {
                Files.delete(file);
            }
        }
    }
}
