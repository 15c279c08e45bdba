package org.kingcobra.workload.consortium;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.archive.backup.BackupFile;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.node.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.transfer.Manifest;
import org.kingcobra.bft.internal.storage.transfer.TransferCodec;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.storage.wire.StateSummary;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.internal.util.wire.HistoryBatchProto;
import org.kingcobra.bft.internal.util.wire.HistoryEntryProto;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.internal.kernel.BitFlips;
import org.kingcobra.sim.internal.script.ScriptedReplica;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.consortium.FactoringApi.Summarize;

/**
 * The forgeries of the hostile party. It writes the formats with code of its own, and repairs their checksums. Some forgeries use
 * a quorum's signatures of another statement, which the party could have collected.
 */
final class Forger {
    // The kinds of entries in a backup.
    private static final byte HEADER = 1;
    private static final byte DECISION = 2;
    private static final byte CHECKPOINT = 3;
    private static final byte SUMMARY = 4;
    private static final byte PAGE = 5;

    /** The ways in which a certificate is invalid. */
    private enum Flaw {
        TOO_FEW_SIGNERS,
        COPIED_SIGNATURE,
        OTHER_KIND,
        OTHER_HISTORY,
        RETIRED_SIGNER
    }

    /** At most f parties, which act as one. */
    final List<String> parties;

    private final GroupDriver group;

    /**
     * Files have random names, so their order may change how often this random stream is used. The group's own stream
     * must not notice.
     */
    private final RandomStream random;

    private Optional<ScriptedReplica> expelled = Optional.empty();

    Forger(GroupDriver group, List<String> parties) {
        this.group = group;
        this.parties = parties;
        this.random = RandomStream.named(group.random.nextLong(), "forger");
    }

    boolean runs(ScriptedReplica machine) {
        return parties.contains(machine.party);
    }

    /** The party keeps the key of its replica after the expulsion. */
    void keepKeyOf(ScriptedReplica machine) {
        expelled = Optional.of(machine)
                .filter(old -> group.initialConfig().genesis().replicas().contains(old.key.id()));
    }

    private Membership membership() {
        return Membership.first(group.config().chain(), group.keys)
                .inHistory(group.historyId())
                .numbered(group.oracle.reference().state().membership().id());
    }

    /** A valid certificate, which only more than f faulty replicas could make. */
    private Certificate byQuorum(SignedKind kind, long sequence, Digest digest) {
        return signed(membership(), kind, sequence, digest, group.voters());
    }

    private static Certificate signed(
            Membership membership, SignedKind kind, long sequence, Digest digest, List<ScriptedReplica> signers) {
        return Certificate.of(signers.stream()
                .limit(membership.size().quorum())
                .map(each -> membership.sign(each.replicaId, each.key, kind, membership.slot(0, sequence), digest))
                .toList());
    }

    /**
     * A certificate that nearly proves the statement. An audit accepts a checkpoint with a retired signer if more than f current
     * voters have signed too, because one of those is correct. That forgery would exceed the fault bound, so it is left out.
     */
    private Certificate flawed(SignedKind kind, long sequence, Digest digest) {
        return switch (random.below(6)) {
            case 0 -> byQuorum(kind, sequence, Digest.of(digest.bytes()));
            case 1 -> byQuorum(kind, sequence + 1, digest);
            default -> {
                Flaw flaw = random.pick(Flaw.class);
                boolean exceedsFaultBound = kind == SignedKind.CHECKPOINT && flaw == Flaw.RETIRED_SIGNER;
                yield withFlaw(exceedsFaultBound ? Flaw.TOO_FEW_SIGNERS : flaw, kind, sequence, digest);
            }
        };
    }

    private Certificate invalid(SignedKind kind, long sequence, Digest digest) {
        return withFlaw(random.pick(Flaw.class), kind, sequence, digest);
    }

    private Certificate withFlaw(Flaw flaw, SignedKind kind, long sequence, Digest digest) {
        Certificate valid = byQuorum(kind, sequence, digest);
        return switch (flaw) {
            case TOO_FEW_SIGNERS ->
                signed(
                        membership(),
                        kind,
                        sequence,
                        digest,
                        group.voters().subList(1, membership().size().quorum()));
            case COPIED_SIGNATURE ->
                new Certificate(
                        kind,
                        valid.slot(),
                        digest,
                        Maps.transformValues(
                                valid.signatures(),
                                _ -> valid.signatures().values().iterator().next()));
            case OTHER_KIND ->
                signed(
                        random.below(2) == 0 ? membership() : membership().numbered(0),
                        SignedKind.WRITE,
                        sequence,
                        digest,
                        group.voters());
            case OTHER_HISTORY ->
                signed(
                        membership().inHistory(Digest.of(group.historyId().bytes())),
                        kind,
                        sequence,
                        digest,
                        group.voters());
            case RETIRED_SIGNER ->
                expelled.map(old -> signed(
                                membership().numbered(0),
                                kind,
                                sequence,
                                digest,
                                Stream.concat(
                                                Stream.of(old),
                                                group.voters().stream().filter(each -> each.replicaId != old.replicaId))
                                        .toList()))
                        .orElseGet(() -> invalid(kind, sequence, digest));
        };
    }

    /** An encoded decision of an empty batch. */
    ByteString decision(long sequence) {
        return MessageCodec.encode(
                new Message.Decided(flawed(SignedKind.ACCEPT, sequence, Batch.EMPTY.digest()), Batch.EMPTY));
    }

    /** A false decision of a batch that the group has decided. No quorum signs it, because that would be a real fork. */
    private ByteString rival(long sequence) {
        Flaw flaw = random.pick(Flaw.class);
        Certificate signed = withFlaw(
                flaw == Flaw.RETIRED_SIGNER ? Flaw.TOO_FEW_SIGNERS : flaw,
                SignedKind.ACCEPT,
                sequence,
                Batch.EMPTY.digest());
        return MessageCodec.encode(new Message.Decided(signed, Batch.EMPTY));
    }

    /** The same batch, in which one answer is a refusal that the group has not given. */
    BatchOutcome withFalseAnswer(BatchOutcome batch, int leaf) {
        List<BatchOutcome.Answer> leaves = new ArrayList<>(batch.leaves());
        BatchOutcome.Answer real = leaves.get(leaf);
        EnvelopeAnswer answer = EnvelopeAnswer.parse(real.leaf()).orElseThrow();
        Leaf.Builder refusal = Leaf.newBuilder();
        refusal.getReplyBuilder()
                .setClient(answer.client())
                .setFirstOperation(answer.firstOperation())
                .addResultsBuilder()
                .setStatus(CoreStatus.UNKNOWN_SERVICE.code());
        leaves.set(
                leaf,
                new BatchOutcome.Answer(
                        real.client(),
                        real.topic(),
                        refusal.build().toByteString(),
                        real.request(),
                        real.agreedTimeMicros()));
        return new BatchOutcome(
                batch.sequence(), batch.chainHead(), leaves, BatchOutcome.tree(group.id(), batch.sequence(), leaves));
    }

    ByteString flipped(ByteString bytes) {
        return BitFlips.flipOne(bytes.isEmpty() ? ByteString.copyFrom(new byte[1]) : bytes, random);
    }

    CompletableFuture<BackupResponse> backupResponse(BackupRequest request, BackupResponse.Builder response) {
        if (random.below(8) == 0) {
            return CompletableFuture.failedFuture(new IOException("no link"));
        } else if (request.hasDecisionsAfter()) {
            response.clearDecisions().addDecisions(decision(request.getDecisionsAfter() + 1));
        } else if (request.hasConfiguration()) {
            switch (random.below(6)) {
                case 0 -> response.clear().setRefusal("not today");
                case 1 -> response.getMarkBuilder().setAccepted(random.below(2) * 1_000_000L);
                case 2 -> response.setHistory(flipped(response.getHistory()));
                case 3 -> response.getServicesBuilder(0).setName("other");
                case 4 -> response.getHeadBuilder().clearChainHead();
                default ->
                    response.clearAnswers()
                            .addAnswers(TransferCodec.encode(new TransferMessage.NewestCheckpoint(Optional.of(invalid(
                                    SignedKind.CHECKPOINT,
                                    group.oracle.reference().state().sequence() + 1,
                                    group.id())))));
            }
        } else if (response.getAnswersCount() > 0) {
            int index = random.below(response.getAnswersCount());
            response.setAnswers(index, flipped(response.getAnswers(index)));
        }
        return CompletableFuture.completedFuture(response.build());
    }

    /** The party has a second opportunity only after a minute, so its first response is never true. */
    CompletableFuture<ByteString> historyResponse(ByteString batches) {
        return batches.isEmpty()
                ? CompletableFuture.failedFuture(new IOException("no link"))
                : CompletableFuture.completedFuture(alteredHistory(batches));
    }

    /** A history file in which one entry is changed or missing. */
    ByteString alteredHistory(ByteString file) {
        List<HistoryEntryProto.Builder> entries = historyEntries(file);
        if (entries.isEmpty()) {
            return file;
        }
        int index = random.below(entries.size());
        HistoryEntryProto.Builder entry = entries.get(index);
        int way = random.below(4);
        if (entry.hasCheckpoint()) {
            entry.getCheckpointBuilder()
                    .setSummary(flipped(entry.getCheckpoint().getSummary()));
        } else if (!entry.hasBatch() || way == 0) {
            entries.remove(index);
        } else if (way == 1 && entry.getBatch().hasDecision()) {
            CertificateProto.Builder decision = entry.getBatchBuilder().getDecisionBuilder();
            decision.setSignatures(0, flipped(decision.getSignatures(0)));
        } else if (way == 2 && entry.getBatch().getEnvelopesCount() > 0) {
            entry.getBatchBuilder().setEnvelopes(0, flipped(entry.getBatch().getEnvelopes(0)));
        } else {
            entry.getBatchBuilder().setRoot(flipped(entry.getBatch().getRoot()));
        }
        return historyFile(entries);
    }

    /**
     * A history file with one more batch after the last true one. That batch has no answers, so it would execute as it claims.
     * It has a flawed decision or checkpoint, or else a valid decision and an envelope that its client has not signed.
     */
    ByteString continuedHistory(BatchOutcome last) {
        long sequence = last.sequence() + 1;
        Digest root = BatchOutcome.tree(group.id(), sequence, List.of()).root();
        HistoryEntryProto.Builder start = HistoryEntryProto.newBuilder();
        start.getStartBuilder()
                .setSequence(last.sequence())
                .setChainHead(last.chainHead().bytes());
        HistoryEntryProto.Builder next = HistoryEntryProto.newBuilder();
        HistoryBatchProto.Builder batch = next.getBatchBuilder().setRoot(root.bytes());
        int way = random.below(5);
        if (way == 0) {
            ByteString signed = group.sign(
                            group.voters().get(0).key,
                            Limits.operationMax(sequence + 1),
                            List.of(RequestedOperation.of(new Summarize())))
                    .bytes();
            ByteString forged =
                    signed.substring(0, signed.size() - 1).concat(flipped(signed.substring(signed.size() - 1)));
            batch.addEnvelopes(forged)
                    .setDecision(MessageCodec.encode(byQuorum(
                            SignedKind.ACCEPT,
                            sequence,
                            Batch.of(List.of(forged)).digest())));
        } else if (way <= 2) {
            batch.setDecision(MessageCodec.encode(flawed(SignedKind.ACCEPT, sequence, Batch.EMPTY.digest())));
        } else {
            Digest head = Digest.hasher()
                    .add(last.chainHead())
                    .add(sequence)
                    .add(root)
                    .add(0)
                    .digest();
            ByteString summary = StateSummary.newBuilder()
                    .setSequence(sequence)
                    .setChainHead(head.bytes())
                    .build()
                    .toByteString();
            HistoryEntryProto.Builder checkpoint = HistoryEntryProto.newBuilder();
            checkpoint
                    .getCheckpointBuilder()
                    .setSummary(summary)
                    .setCertificate(MessageCodec.encode(
                            flawed(SignedKind.CHECKPOINT, sequence, new Manifest(summary, 0, List.of()).digest())));
            return historyFile(List.of(start, next, checkpoint));
        }
        return historyFile(List.of(start, next));
    }

    /** The entries of a history file, up to any damage. */
    static List<HistoryEntryProto.Builder> historyEntries(ByteString file) {
        List<HistoryEntryProto.Builder> entries = new ArrayList<>();
        ByteBuffer rest = file.asReadOnlyByteBuffer();
        while (rest.remaining() >= 2 * Integer.BYTES) {
            int length = rest.getInt();
            int checksum = rest.getInt();
            ByteString body = ByteString.copyFrom(rest, Ints.constrainToRange(length, 0, rest.remaining()));
            if (checksum != checksumOf(body)) {
                break;
            }
            try {
                entries.add(HistoryEntryProto.newBuilder().mergeFrom(body));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalArgumentException("expected an entry under a valid checksum", e);
            }
        }
        return entries;
    }

    private static int checksumOf(ByteString body) {
        return Hashing.crc32c().hashBytes(body.toByteArray()).asInt();
    }

    static ByteString historyFile(List<HistoryEntryProto.Builder> entries) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        for (HistoryEntryProto.Builder entry : entries) {
            ByteString body = entry.build().toByteString();
            out.writeInt(body.size());
            out.writeInt(checksumOf(body));
            out.write(body.toByteArray());
        }
        return ByteString.copyFrom(out.toByteArray());
    }

    /** A backup with a false decision after its last batch, or with a false certificate, history or page. */
    ByteString alteredBackup(ByteString file, long last) throws InvalidProtocolBufferException {
        ListMultimap<Byte, ByteString> entries = entriesOf(file);
        switch (random.below(entries.containsKey(CHECKPOINT) ? 5 : 2)) {
            case 0 -> entries.put(DECISION, decision(last + 1));
            case 1 -> {
                entries.put(DECISION, decision(last + 1));
                BackupFile.Header header = headerOf(entries);
                replaceHeader(entries, new BackupFile.Header(header.group(), Digest.of(file), header.heads()));
            }
            case 2 -> {
                CertificateProto real =
                        CertificateProto.parseFrom(entries.get(CHECKPOINT).get(0));
                entries.get(CHECKPOINT)
                        .set(
                                0,
                                real.toBuilder()
                                        .clearSignatures()
                                        .addAllSignatures(Lists.reverse(real.getSignaturesList()))
                                        .build()
                                        .toByteString());
            }
            case 3 ->
                entries.get(CHECKPOINT)
                        .set(
                                0,
                                MessageCodec.encode(flawed(SignedKind.CHECKPOINT, last + 1_000, Digest.of(file)))
                                        .toByteString());
            default -> {
                int index = random.below(entries.get(PAGE).size());
                entries.get(PAGE).set(index, flipped(entries.get(PAGE).get(index)));
            }
        }
        return withEntries(file, entries);
    }

    /** A backup whose signatures all verify. Its unsigned fields are false, and it may lack its last batches. */
    ByteString misleadingBackup(ByteString file) throws MalformedStateException {
        ListMultimap<Byte, ByteString> entries = entriesOf(file);
        List<ByteString> decisions = entries.get(DECISION);
        decisions
                .subList(Math.max(0, decisions.size() - random.below(2)), decisions.size())
                .clear();
        BackupFile.Header header = headerOf(entries);
        GroupRecord real = GroupRecord.decode(header.group());
        GroupConfig.Rules rules = new GroupConfig.Rules(
                real.rules().window(),
                real.rules().checkpointInterval(),
                /* clientsMax= */ 1,
                real.rules().rememberedBytesMax(),
                /* pageBytes= */ 1 << 14,
                real.rules().batchEnvelopesMax(),
                real.rules().envelopeBytesMax(),
                real.rules().storedMebibytesMax());
        GroupRecord forged = new GroupRecord(real.genesis(), real.chain(), rules, List.of(), real.settings());
        replaceHeader(entries, new BackupFile.Header(forged.encode(), header.historyId(), List.of()));
        return withEntries(file, entries);
    }

    /**
     * A backup whose state claims a much later batch. A quorum of the genesis has signed it, with keys that may have leaked
     * since. It is empty unless a later configuration has signed the true checkpoint.
     */
    Optional<ByteString> backupByRetiredKeys(ByteString file) throws InvalidProtocolBufferException {
        ListMultimap<Byte, ByteString> entries = entriesOf(cutBackup(file));
        if (!entries.containsKey(CHECKPOINT)) {
            return Optional.empty();
        }
        Certificate real = MessageCodec.decodeCertificate(
                        CertificateProto.parseFrom(entries.get(CHECKPOINT).get(0)))
                .orElseThrow();
        if (Membership.configurationOf(real.slot().membership()) == 0) {
            return Optional.empty();
        }
        long sequence = real.sequence() + 100L * group.initialConfig().rules().checkpointInterval();
        ByteString summary = StateSummary.parseFrom(entries.get(SUMMARY).get(0)).toBuilder()
                .setSequence(sequence)
                .build()
                .toByteString();
        Digest digest = StoredGroup.digestOf(summary, Lists.transform(entries.get(PAGE), Page::of));
        Membership first = membership().numbered(0);
        List<ClientId> keys = group.initialConfig().genesis().replicas();
        Certificate signed = Certificate.of(first.voters().stream()
                .limit(first.size().quorum())
                .map(id -> first.sign(
                        id,
                        group.cards.holderOf(keys.get(id)).key(),
                        SignedKind.CHECKPOINT,
                        first.slot(0, sequence),
                        digest))
                .toList());
        entries.get(SUMMARY).set(0, summary);
        entries.get(CHECKPOINT).set(0, MessageCodec.encode(signed).toByteString());
        return Optional.of(withEntries(file, entries));
    }

    /** A valid backup that has only the checkpoint of this one. */
    static ByteString cutBackup(ByteString file) {
        ListMultimap<Byte, ByteString> entries = entriesOf(file);
        entries.removeAll(DECISION);
        BackupFile.Header header = headerOf(entries);
        replaceHeader(entries, new BackupFile.Header(header.group(), header.historyId(), List.of()));
        return withEntries(file, entries);
    }

    /**
     * Two backups that hold the true pieces of this one only together. Each has some decisions, in any order, repeated and among
     * false ones. Only the second has the checkpoint's true state, and only the first has heads.
     */
    List<ByteString> scatteredBackups(ByteString file, long last) {
        List<ListMultimap<Byte, ByteString>> parts = List.of(entriesOf(file), entriesOf(cutBackup(file)));
        List<ByteString> real = parts.get(0).removeAll(DECISION);
        parts.get(0).put(PAGE, ByteString.EMPTY);
        for (int i = 0; i < real.size(); i++) {
            List<ByteString> decisions = random.pick(parts).get(DECISION);
            decisions.add(random.below(decisions.size() + 1), real.get(i));
            if (random.below(8) == 0) {
                decisions.addAll(0, List.of(rival(last - real.size() + 1 + i), flipped(real.get(i))));
                decisions.add(real.get(i));
            }
        }
        return List.of(withEntries(file, parts.get(0)), withEntries(file, parts.get(1)));
    }

    /** A backup in which a quorum has decided another last batch; empty if it has no batch of the current voters. */
    Optional<ByteString> forkedBackup(ByteString file) {
        ListMultimap<Byte, ByteString> entries = entriesOf(file);
        List<ByteString> decisions = entries.get(DECISION);
        Batch other = Batch.of(List.of(ByteString.copyFromUtf8("the other branch")));
        return MessageCodec.decode(decisions.isEmpty() ? ByteString.EMPTY : decisions.getLast())
                .map(last -> ((Message.Decided) last).certificate())
                .filter(last -> last.slot().membership() == membership().id())
                .map(last -> {
                    Certificate rival = byQuorum(SignedKind.ACCEPT, last.sequence(), other.digest());
                    decisions.set(decisions.size() - 1, MessageCodec.encode(new Message.Decided(rival, other)));
                    return withEntries(file, entries);
                });
    }

    private static BackupFile.Header headerOf(ListMultimap<Byte, ByteString> entries) {
        return RecordCodec.of(BackupFile.Header.class)
                .readBack(entries.get(HEADER).get(0));
    }

    private static void replaceHeader(ListMultimap<Byte, ByteString> entries, BackupFile.Header header) {
        entries.get(HEADER).set(0, RecordCodec.of(BackupFile.Header.class).encode(header));
    }

    private static ByteString firstLine(ByteString file) {
        return file.substring(0, Bytes.indexOf(file.toByteArray(), (byte) '\n') + 1);
    }

    private static ListMultimap<Byte, ByteString> entriesOf(ByteString file) {
        ByteBuffer rest = file.substring(firstLine(file).size(), file.size() - Digest.BYTES)
                .asReadOnlyByteBuffer();
        ListMultimap<Byte, ByteString> entries = LinkedListMultimap.create();
        while (rest.hasRemaining()) {
            entries.put(rest.get(), ByteString.copyFrom(rest, rest.getInt()));
        }
        return entries;
    }

    private static ByteString withEntries(ByteString file, ListMultimap<Byte, ByteString> entries) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.write(firstLine(file).toByteArray());
        entries.forEach((kind, payload) -> {
            out.writeByte(kind);
            out.writeInt(payload.size());
            out.write(payload.toByteArray());
        });
        ByteString body = ByteString.copyFrom(out.toByteArray());
        return body.concat(Digest.of(body).bytes());
    }
}
