package org.kingcobra.bft.internal.backup;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.kingcobra.bft.internal.log.LogSalvage;
import org.kingcobra.bft.internal.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.log.Recovered;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.wire.HeadProto;
import org.kingcobra.bft.model.Digest;

/**
 * One candidate for a group's state: a checkpoint or the genesis, and the decisions after it. Nothing of it is verified
 * yet.
 *
 * @param source the backup, or the folder with the log
 * @param contents verifies the pages of the snapshot, and reads the batches
 * @param tiles gives a tile file by its root, or no bytes
 */
record StoredHistory(
        Path source,
        GroupRecord group,
        Digest historyId,
        Extent extent,
        Supplier<Contents> contents,
        Function<Digest, ByteString> tiles) {
    /**
     * How far the files claim to reach.
     *
     * @param checkpoint the sequence of the snapshot; 0 for the genesis
     * @param decided the last of the decisions that follow it without a gap
     * @param voted the highest batch that the files know of
     * @param certificates of all decisions and checkpoints in a log; none for a backup, which is alone
     */
    record Extent(long checkpoint, long decided, long voted, List<Certificate> certificates) {}

    /**
     * The input of a replay.
     *
     * @param snapshot empty for the genesis, and also if it is lost
     * @param heads the chain heads and the checksums of writes that replicas had after some batches. Nothing certifies them
     */
    record Contents(
            Optional<Recovered.Snapshot> snapshot,
            List<Message.Decided> decisions,
            ListMultimap<Long, HeadProto> heads) {}

    /** The candidates that a folder with a log offers: one for each snapshot, and one from the genesis. */
    static List<StoredHistory> inFolder(Path folder, Path replica, Map<Digest, GroupRecord> groups) {
        LogSalvage log = new LogSalvage(new ReadOnlyStorage(folder));
        ReadOnlyStorage tiles = new ReadOnlyStorage(replica);
        List<StoredHistory> found = new ArrayList<>();
        for (ByteString bytes : log.owners()) {
            Optional<LogOwner> owner = LogOwner.decode(bytes).filter(known -> groups.containsKey(known.group()));
            if (owner.isPresent()) {
                GroupRecord group = requireNonNull(groups.get(owner.get().group()));
                for (Extent extent : extents(log, bytes)) {
                    found.add(new StoredHistory(
                            folder,
                            group,
                            owner.get().historyId(),
                            extent,
                            () -> read(log, bytes, extent),
                            root -> tiles.readTile(root.toString(), 0, Integer.MAX_VALUE)));
                }
            }
        }
        return found;
    }

    private static List<Extent> extents(LogSalvage log, ByteString owner) {
        Map<Long, Certificate> decided = Maps.transformValues(decisions(log, owner), Message.Decided::certificate);
        List<Certificate> certificates =
                ImmutableList.copyOf(Iterables.concat(log.checkpoints(owner), decided.values()));
        long voted = log.highestSequence(owner);
        return LongStream.concat(log.checkpoints(owner).stream().mapToLong(Certificate::sequence), LongStream.of(0))
                .mapToObj(checkpoint -> {
                    long last = checkpoint;
                    while (decided.containsKey(last + 1)) {
                        last++;
                    }
                    return new Extent(checkpoint, last, voted, certificates);
                })
                .toList();
    }

    private static Contents read(LogSalvage log, ByteString owner, Extent extent) {
        ListMultimap<Long, HeadProto> heads =
                MultimapBuilder.treeKeys().arrayListValues().build();
        log.forEachRecord(owner, entry -> {
            if (entry instanceof LogRecord.Executed executed && !executed.isRetraction()) {
                heads.put(
                        executed.sequence(),
                        HeadProto.newBuilder()
                                .setChainHead(executed.chainHead().bytes())
                                .setWritesAfter(executed.sequence() - 1)
                                .setWrites(LogRecord.Executed.sumOf(executed.checksums()))
                                .build());
            }
        });
        return new Contents(
                log.snapshot(owner, extent.checkpoint),
                List.copyOf(decisions(log, owner)
                        .subMap(extent.checkpoint, false, extent.decided, true)
                        .values()),
                heads);
    }

    /** The decisions whose batches are there too. A batch is logged once, with the replica's WRITE or with the decision. */
    private static NavigableMap<Long, Message.Decided> decisions(LogSalvage log, ByteString owner) {
        Map<Digest, Batch> batches = new TreeMap<>();
        Map<Long, Certificate> certificates = new TreeMap<>();
        log.forEachRecord(owner, entry -> {
            if (entry instanceof LogRecord.Wrote wrote) {
                batches.put(wrote.batch().digest(), wrote.batch());
            } else if (entry instanceof LogRecord.Decided decided) {
                certificates.put(decided.decision().sequence(), decided.decision());
                decided.batch().ifPresent(batch -> batches.put(batch.digest(), batch));
            }
        });
        NavigableMap<Long, Message.Decided> decisions = new TreeMap<>();
        certificates.forEach((sequence, certificate) -> Optional.ofNullable(batches.get(certificate.digest()))
                .ifPresent(batch -> decisions.put(sequence, new Message.Decided(certificate, batch))));
        return decisions;
    }
}
