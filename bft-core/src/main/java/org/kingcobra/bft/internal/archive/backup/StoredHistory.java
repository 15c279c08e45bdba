package org.kingcobra.bft.internal.archive.backup;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.node.replica.BreakerRecord;
import org.kingcobra.bft.internal.storage.log.LogSalvage;
import org.kingcobra.bft.internal.storage.log.QuarantineFolder;
import org.kingcobra.bft.internal.storage.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;

/**
 * The part of one history that a backup or a log claims to hold. Nothing of it is verified yet.
 *
 * @param source the backup, or the folder with the log
 * @param states reads the state of one of the checkpoints; empty unless the files hold the state with its digest
 * @param decisions in any order. Each iteration reads them again
 * @param rulings on the circuit breakers in those decisions
 * @param heads the unsigned notes on some batches' results
 * @param decided the last batch that it claims to hold
 * @param voted the last batch that it knows of
 * @param release the last release that has written to the log; empty for a backup
 */
record StoredHistory(
        Path source,
        GroupRecord group,
        Digest historyId,
        List<Certificate> checkpoints,
        Function<Certificate, Optional<StateImage>> states,
        Iterable<Decision> decisions,
        Iterable<Ruling.Signed> rulings,
        List<HeadProto> heads,
        long decided,
        long voted,
        OptionalInt release) {
    /** A claimed decision, and its batch's digest. The certificate may keep the whole batch in the heap. */
    record Decision(Certificate certificate, Digest batch, Supplier<Message.Decided> read) {}

    static long configurationOf(Certificate signed) {
        return Membership.configurationOf(signed.slot().membership());
    }

    static boolean isCertified(Certificate signed, SignedKind kind, ConfigurationChain chain, Digest historyId) {
        Membership signers = Membership.first(chain, Ed25519.fastest()).inHistory(historyId);
        return signed.isValid(signers.numbered(signed.slot().membership()), kind);
    }

    /** Whether a quorum has signed anything in it, and has thereby confirmed its history id. */
    boolean isSigned(ConfigurationChain chain) {
        return Iterables.any(checkpoints, each -> isCertified(each, SignedKind.CHECKPOINT, chain, historyId))
                || Iterables.any(
                        decisions, each -> isCertified(each.certificate(), SignedKind.ACCEPT, chain, historyId));
    }

    /** The logs in a folder. It has several if it was mixed from others. */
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
                    .reduce((first, later) ->
                            first.knowing(later.chain().pages().values())));
            group.ifPresent(
                    record -> found.add(inLog(folder, record, owner.get().historyId(), log, bytes)));
        }
        return found;
    }

    private static StoredHistory inLog(
            Path folder, GroupRecord group, Digest historyId, LogSalvage log, ByteString owner) {
        List<HeadProto> heads = new ArrayList<>();
        List<Certificate> signed = new ArrayList<>(log.checkpoints(owner));
        log.forEachRecord(owner, entry -> {
            switch (entry) {
                case LogRecord.Decided decided -> signed.add(decided.decision());
                case LogRecord.Executed executed
                when !executed.isRetraction() ->
                    heads.add(HeadProto.newBuilder()
                            .setSequence(executed.sequence())
                            .setChainHead(executed.chainHead().bytes())
                            .setWritesAfter(executed.sequence() - 1)
                            .setWrites(LogRecord.Executed.sumOf(executed.checksums()))
                            .build());
                default -> {}
            }
        });
        return new StoredHistory(
                folder,
                group,
                historyId,
                log.checkpoints(owner),
                checkpoint -> log.snapshot(owner, checkpoint.sequence())
                        .map(RecoveryResult.Snapshot::state)
                        .filter(state -> StoredGroup.digestOf(state.summary(), state.pages())
                                .equals(checkpoint.digest())),
                () -> decisions(log, owner).iterator(),
                Stream.of(folder, QuarantineFolder.replicaOf(folder))
                        .distinct()
                        .flatMap(each ->
                                BreakerRecord.fromFile(new ReadOnlyStorage(each).read(BreakerRecord.FILE)).stream())
                        .flatMap(stored -> stored.rulings().stream())
                        .toList(),
                heads,
                signed.stream().mapToLong(Certificate::sequence).max().orElse(0),
                log.highestSequence(owner),
                LogSalvage.lastRelease(new ReadOnlyStorage(folder)));
    }

    /** The decisions whose batches are there too. A batch is logged once, with the replica's WRITE or with the decision. */
    private static List<Decision> decisions(LogSalvage log, ByteString owner) {
        Map<Digest, Batch> batches = new TreeMap<>();
        List<Certificate> certificates = new ArrayList<>();
        log.forEachRecord(owner, entry -> {
            switch (entry) {
                case LogRecord.Wrote(var _, var batch) -> batches.put(batch.digest(), batch);
                case LogRecord.Decided decided -> {
                    certificates.add(decided.decision());
                    decided.batch().ifPresent(batch -> batches.put(batch.digest(), batch));
                }
                default -> {}
            }
        });
        List<Decision> decisions = new ArrayList<>();
        certificates.forEach(signed -> Optional.ofNullable(batches.get(signed.digest()))
                .ifPresent(batch ->
                        decisions.add(new Decision(signed, batch.digest(), () -> new Message.Decided(signed, batch)))));
        return decisions;
    }
}
