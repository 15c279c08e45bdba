package org.kingcobra.bft.internal.remote;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.backup.LogOwner;
import org.kingcobra.bft.internal.log.FileStorage;
import org.kingcobra.bft.internal.log.FirstBoot;
import org.kingcobra.bft.internal.log.LogSalvage;
import org.kingcobra.bft.internal.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.log.SetAsideFolder;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.replica.BootPoll;
import org.kingcobra.bft.internal.replica.BootToken;
import org.kingcobra.bft.internal.replica.FoundingProof;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.Self;
import org.kingcobra.bft.internal.util.FolderLock;
import org.kingcobra.bft.internal.wire.BootRecord;
import org.kingcobra.bft.internal.wire.BootRecord.Verdict;
import org.kingcobra.bft.internal.wire.LinkWitness;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.FormatVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a first boot from a lost folder by asking the peers (docs/explanation/network.md). No local file can tell, because a
 * restored or read-only configuration looks the same both times. {@link BootPoll} has the rules, and this class the files.
 *
 * <p>Its record, {@code boots/record}, also names the history that the folder belongs to.
 */
final class BootWitness implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BootWitness.class);

    private static final String FOLDER = "boots";
    private static final String FOREIGN =
            "it belongs to another replica or another group, and was not changed: name this replica's own folder, or an empty one";

    private final Self member;
    private final Path data;
    private final Path file;
    private final FolderLock lock;
    private final BootPoll poll;
    private volatile BootRecord record = BootRecord.getDefaultInstance();

    private boolean wasDamaged;

    /** As the other constructor, for a group that may have any history. */
    BootWitness(Path data, Self member) throws IOException {
        this(data, member, Optional.empty());
    }

    /** Locks the folder and reads its record. Throws if it is in use, or belongs to another replica or another history. */
    BootWitness(Path data, Self member, Optional<Digest> history) throws IOException {
        this.member = member;
        this.data = data;
        this.file = Files.createDirectories(data.resolve(FOLDER)).resolve("record");
        this.lock = FolderLock.take(data.resolve(FOLDER), "lock", "replica");
        try {
            load();
            readHistoryFromLog();
            if (history.isPresent()) {
                require(history.get());
            }
        } catch (IOException e) {
            lock.close();
            throw e;
        }
        poll = new BootPoll(member.genesis().size(), token(), this::isOwn);
    }

    private void load() throws IOException {
        Digest group = member.genesis().groupId();
        ByteString owner = new LogOwner(group, member.replicaId(), group).encode();
        Optional<BootRecord> stored = read();
        if (stored.isEmpty()) {
            wasDamaged = Files.exists(file);
            requireOwnLog();
            boolean mayBeFirst = !wasDamaged
                    && SetAsideFolder.in(data).isEmpty()
                    && !GroupFolder.hasLog(data)
                    && isFounder(member.replicaId(), member.identity().id());

            write(BootRecord.newBuilder()
                    .setOwner(owner)
                    .setVerdict(mayBeFirst ? Verdict.PENDING : Verdict.LATER)
                    .setToken(BootToken.sign(Identities.nonce(), member.genesis(), member.identity()))
                    .addAllWitnessed(Collections.nCopies(member.genesis().size().n(), ByteString.EMPTY)));
            return;
        }
        record = stored.get();
        if (!record.getOwner().equals(owner)) {
            throw new IOException(FOREIGN);
        } else if (isPending()) {
            write(record.toBuilder().setVerdict(isOwn(record.getToken()) ? Verdict.PENDING : Verdict.LATER));
        }
    }

    private boolean isFounder(int replicaId, ClientId key) {
        return member.genesis().replicas().indexOf(key) == replicaId;
    }

    private Optional<BootRecord> read() throws IOException {
        ByteString bytes = Files.exists(file) ? ByteString.copyFrom(Files.readAllBytes(file)) : ByteString.EMPTY;
        ByteString body = bytes.substring(0, Math.max(0, bytes.size() - Digest.BYTES));
        return bytes.endsWith(Digest.of(body).bytes()) ? Optional.of(BootRecord.parseFrom(body)) : Optional.empty();
    }

    private void write(BootRecord.Builder changed) throws IOException {
        ByteString body = changed.build().toByteString();
        GroupFolder.replace(file, body.concat(Digest.of(body).bytes()));
        record = changed.build();
    }

    private boolean isOwn(ByteString token) {
        return BootToken.isSigned(token, member.genesis(), member.identity().id(), Ed25519.fastest());
    }

    private List<LogOwner> logOwners() throws IOException {
        return GroupFolder.hasLog(data)
                ? new LogSalvage(new ReadOnlyStorage(data))
                        .owners().stream()
                                .flatMap(owner -> LogOwner.decode(owner).stream())
                                .toList()
                : List.of();
    }

    private boolean isOwn(LogOwner owner) {
        return owner.group().equals(member.genesis().groupId()) && owner.replica() == member.replicaId();
    }

    /** Without a record, only the log says whose folder this is. */
    private void requireOwnLog() throws IOException {
        if (!logOwners().stream().allMatch(this::isOwn)) {
            throw new IOException(FOREIGN);
        }
    }

    /** A recovered folder has no record yet, and a damaged record has lost the history. */
    private void readHistoryFromLog() throws IOException {
        Optional<LogOwner> own = history().isPresent()
                ? Optional.empty()
                : logOwners().stream().filter(this::isOwn).findFirst();
        if (own.isPresent()) {
            write(record.toBuilder().setHistory(own.get().history().bytes()));
        }
    }

    /** Whether this start has found the record damaged, and has written a new one. */
    boolean wasDamaged() {
        return wasDamaged;
    }

    /** The history that this folder belongs to; empty until the replica has founded or joined one. */
    Optional<Digest> history() {
        return Optional.of(record.getHistory())
                .filter(bytes -> !bytes.isEmpty())
                .map(Digest::new);
    }

    /** How that history began, if this replica has seen the proof. */
    Optional<FoundingProof> founding() {
        return record.hasFounding() ? FoundingProof.decode(record.getFounding()) : Optional.empty();
    }

    /** Whether the peers have confirmed that this is the replica's first folder. Only then may it found a history. */
    boolean isFirstBoot() {
        return record.getVerdict() == Verdict.FIRST;
    }

    /** Binds the folder to the history that {@code group.yaml} names. An empty folder is then never a first boot. */
    private void require(Digest history) throws IOException {
        if (history().isEmpty()) {
            Files.deleteIfExists(data.resolve(FirstBoot.TOKEN));
            write(record.toBuilder()
                    .setHistory(history.bytes())
                    .setVerdict(Verdict.LATER)
                    .clearFoundingLog());
        } else if (!history().get().equals(history)) {
            throw new IOException("it holds history " + history().get() + ", but group.yaml names " + history
                    + ". The folder was not changed: name the right one, or move this one away");
        }
    }

    /** Binds the folder to a history. If that began with another token of this replica, it has had an earlier folder. */
    synchronized void enter(Digest history, Optional<FoundingProof> proof) throws IOException {
        BootRecord.Builder changed =
                record.toBuilder().setHistory(history.bytes()).clearFoundingLog();
        proof.ifPresent(known -> changed.setFounding(known.encode()));
        if (history().isEmpty()
                && proof.flatMap(known -> known.token(member.replicaId()))
                        .filter(first -> !first.equals(token()))
                        .isPresent()) {
            Files.deleteIfExists(data.resolve(FirstBoot.TOKEN));
            changed.setVerdict(Verdict.LATER);
        }
        write(changed);
    }

    /** The votes that this replica has cast while founding a history. */
    List<LogRecord> foundingLog() {
        return record.getFoundingLogList().stream()
                .flatMap(entry -> LogRecordCodec.decode(entry).stream())
                .toList();
    }

    /** Returns when the record is on disk. */
    synchronized void log(LogRecord entry) throws IOException {
        write(record.toBuilder().addFoundingLog(LogRecordCodec.encode(entry, FormatVersion.V1)));
    }

    ByteString token() {
        return record.getToken();
    }

    /** Whether the replica must not start yet. */
    boolean isPending() {
        return record.getVerdict() == Verdict.PENDING;
    }

    /** On a peer's token: store it if it is the first, then answer with the first. */
    synchronized LinkWitness witness(int replicaId, ClientId key, ByteString token) throws IOException {
        if (!isFounder(replicaId, key)) {
            return LinkWitness.getDefaultInstance();
        }
        BootRecord witnessed = BootPoll.witnessed(record, replicaId, token);
        if (!witnessed.equals(record)) {
            write(witnessed.toBuilder());
        }
        return BootPoll.answer(record, replicaId);
    }

    synchronized void hear(int replicaId, LinkWitness answer) {
        if (isPending()) {
            poll.hear(replicaId, answer);
        }
    }

    synchronized boolean hasHeard(int replicaId) {
        return poll.hasHeard(replicaId);
    }

    /** Ends the wait if the answers suffice. The parameters are those of {@link BootPoll#verdict}. */
    synchronized void decide(boolean hasWaited, boolean hasGroupRun, boolean isReconfigured) throws IOException {
        Verdict verdict = poll.verdict(hasWaited, hasGroupRun, isReconfigured);
        if (verdict == Verdict.LATER) {
            LOG.warn(
                    "replica {} has an empty folder, but may have voted before: it fetches the state and rejoins."
                            + " If 'kingcobra status' says that too few replicas vote, run 'kingcobra recover'",
                    member.replicaId());
            Files.deleteIfExists(data.resolve(FirstBoot.TOKEN));
            write(record.toBuilder().setVerdict(Verdict.LATER));
        } else if (verdict == Verdict.FIRST) {
            try (FileStorage files = FileStorage.open(data)) {
                GroupFolder.write(data, files, () -> FirstBoot.init(files));
            }
            write(record.toBuilder().setVerdict(Verdict.FIRST));
        }
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
