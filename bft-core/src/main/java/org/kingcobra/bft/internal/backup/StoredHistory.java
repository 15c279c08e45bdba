package org.kingcobra.bft.internal.backup;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.log.LogSalvage;
import org.kingcobra.bft.internal.log.QuarantineFolder;
import org.kingcobra.bft.internal.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.wire.HeadProto;
import org.kingcobra.bft.model.Digest;

/**
 * One candidate for a group's state: a checkpoint or the genesis, and the decisions after it. Nothing of it is verified
 * yet.
 *
 * @param source the backup, or the folder with the log
 * @param contents verifies the pages of the snapshot, and reads the batches
 */
record StoredHistory(
        Path source, GroupRecord group, Digest historyId, Extent extent, Supplier<BackupFile.Contents> contents) {
    /**
     * How far the files claim to reach.
     *
     * @param snapshot the certificate of its checkpoint; empty for the genesis
     * @param decided the last of the decisions that follow it without a gap
     * @param voted the highest batch that the files know of
     * @param decisions the certificates of all decisions in the files
     */
    record Extent(Optional<Certificate> snapshot, long decided, long voted, List<Certificate> decisions) {
        long checkpoint() {
            return snapshot.map(Certificate::sequence).orElse(0L);
        }

        long configuration() {
            return snapshot.map(
                            signed -> Membership.configurationOf(signed.slot().membership()))
                    .orElse(0L);
        }
    }

    boolean isBackup() {
        return !Files.isDirectory(source);
    }

    /** If this candidate goes beyond another's verified checkpoint, its own state is not needed: only its later batches are. */
    StoredHistory startingAt(StoredHistory verified) {
        long later = extent.decided() - verified.extent.checkpoint();
        if (later <= 0 || !historyId.equals(verified.historyId) || extent.snapshot.equals(verified.extent.snapshot)) {
            return this;
        }
        Supplier<BackupFile.Contents> rest = () -> {
            BackupFile.Contents own = contents.get();
            int count = own.decisions().size();
            var decisions = own.decisions().subList((int) Math.max(0, count - later), count);
            return new BackupFile.Contents(verified.contents.get().snapshot(), decisions, own.heads());
        };
        Extent reach = new Extent(verified.extent.snapshot(), extent.decided(), extent.voted(), extent.decisions());
        return new StoredHistory(source, verified.group, historyId, reach, rest);
    }

    /** The candidates that a folder with a log offers: one for each snapshot, and one from the genesis. */
    static List<StoredHistory> inFolder(Path folder, Optional<GroupRecord> known) {
        ReadOnlyStorage files = new ReadOnlyStorage(folder);
        ReadOnlyStorage replica = new ReadOnlyStorage(QuarantineFolder.replicaOf(folder));
        LogSalvage log = new LogSalvage(files);
        List<GroupRecord> groups = new ArrayList<>();
        GroupRecord.fromFile(replica.read(GroupRecord.FILE)).ifPresent(groups::add);
        GroupRecord.fromFile(files.read(GroupRecord.FILE)).ifPresent(groups::add);
        known.ifPresent(groups::add);
        List<StoredHistory> found = new ArrayList<>();
        for (ByteString bytes : log.owners()) {
            Optional<LogOwner> owner = LogOwner.decode(bytes);
            Optional<GroupRecord> group = owner.flatMap(named -> groups.stream()
                    .filter(each -> each.genesis().groupId().equals(named.group()))
                    .reduce((first, later) -> first.knowing(later.chain())));
            for (Extent extent : group.isPresent() ? extents(log, bytes) : List.<Extent>of()) {
                found.add(new StoredHistory(
                        folder, group.get(), owner.get().historyId(), extent, () -> read(log, bytes, extent)));
            }
        }
        return found;
    }

    private static List<Extent> extents(LogSalvage log, ByteString owner) {
        Map<Long, Certificate> decided = Maps.transformValues(decisions(log, owner), Message.Decided::certificate);
        long voted = log.highestSequence(owner);
        return Stream.concat(
                        log.checkpoints(owner).stream().map(Optional::of), Stream.of(Optional.<Certificate>empty()))
                .map(checkpoint -> {
                    long last = checkpoint.map(Certificate::sequence).orElse(0L);
                    while (decided.containsKey(last + 1)) {
                        last++;
                    }
                    return new Extent(checkpoint, last, voted, List.copyOf(decided.values()));
                })
                .toList();
    }

    private static BackupFile.Contents read(LogSalvage log, ByteString owner, Extent extent) {
        List<HeadProto> heads = new ArrayList<>();
        log.forEachRecord(owner, entry -> {
            if (entry instanceof LogRecord.Executed executed && !executed.isRetraction()) {
                heads.add(HeadProto.newBuilder()
                        .setSequence(executed.sequence())
                        .setChainHead(executed.chainHead().bytes())
                        .setWritesAfter(executed.sequence() - 1)
                        .setWrites(LogRecord.Executed.sumOf(executed.checksums()))
                        .build());
            }
        });
        var later = decisions(log, owner).subMap(extent.checkpoint(), false, extent.decided, true);
        return new BackupFile.Contents(log.snapshot(owner, extent.checkpoint()), List.copyOf(later.values()), heads);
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
