package org.kingcobra.bft.internal.archive.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.storage.OwnerOnly;
import org.kingcobra.bft.model.Digest;

/**
 * The last batches of a lost group, as its recovery has executed them. After a split, no replica's history leads to the chain head
 * that the successor's id covers. So the recovery leaves these batches in each new replica's folder, and the replica adds them to
 * its history when it starts. An audit then needs no trust in the lost group's keys.
 */
public final class RebuiltBatches {
    private static final String FOLDER = "rebuilt";
    private static final int FILE_BYTES = 2 << 20;

    private RebuiltBatches() {}

    /** Writes the batches into a new replica's folder. Even if the source has agreed with them, another replica's history may not. */
    public static void leaveIn(Path replica, StoredGroup.Restored old) throws IOException {
        HistoryFolder folder =
                HistoryFolder.in(replica.resolve(FOLDER), old.group().genesis().groupId(), old.historyId());
        ArrayDeque<StoredGroup.Replayed> rest = new ArrayDeque<>(old.replayed());
        while (!rest.isEmpty()) {
            long first = rest.element().decided().get().certificate().sequence();
            ChainPoint start = new ChainPoint(first - 1, rest.element().previousHead());
            BatchRange range = new BatchRange(start, new ArrayList<>(), Optional.empty(), false);
            for (long bytes = 0; !rest.isEmpty() && bytes <= FILE_BYTES; ) {
                StoredGroup.Replayed each = rest.remove();
                Batch batch = each.decided().get().batch();
                ChainPoint after = range.end().next(batch, each.root(), each.leafCount(), each.breakers());
                range.steps()
                        .add(new BatchRange.Step(
                                batch, each.root(), each.leafCount(), each.breakers(), Optional.empty(), after));
                bytes += batch.bytes();
            }
            OwnerOnly.createFolders(folder.path());
            folder.write(folder.newFile(start), BatchRangeCodec.compact(range));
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
