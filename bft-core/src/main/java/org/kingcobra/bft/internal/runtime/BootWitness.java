package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.log.FileStorage;
import org.kingcobra.bft.internal.log.FirstBoot;
import org.kingcobra.bft.internal.runtime.ReplicaShell.Member;
import org.kingcobra.bft.internal.wire.BootRecord;
import org.kingcobra.bft.internal.wire.BootRecord.Verdict;
import org.kingcobra.bft.internal.wire.LinkWitness;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.FolderLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a first boot from a lost folder by asking the peers (docs/network.md). No local file can tell, because a
 * restored or read-only configuration looks the same both times.
 *
 * <p>Each new folder draws and signs a token. Each replica stores the first token that it sees of every peer. A boot is
 * the first if Q-1 peers confirm its token. Two such sets share f peers. One of them is correct, since a replica that
 * has lost its folder counts against f itself. A different token with the replica's signature proves an earlier boot.
 */
final class BootWitness implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BootWitness.class);
    static final int TOKEN_BYTES = Digest.BYTES + 64;
    private static final String FOLDER = "boots";

    private final Member member;
    private final Path data;
    private final Path file;
    private final FolderLock lock;
    private final Map<Integer, Boolean> confirmations = new TreeMap<>();
    private volatile BootRecord record = BootRecord.getDefaultInstance();
    private boolean hasBootedBefore;

    /** Locks the folder and reads its record. Throws if it is in use, or belongs to another replica . */
    BootWitness(Path data, Member member) throws IOException {
        this.member = member;
        this.data = data;
        this.file = Files.createDirectories(data.resolve(FOLDER)).resolve("record");
        this.lock = FolderLock.take(data.resolve(FOLDER), "lock", "replica");
        try {
            load();
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    private void load() throws IOException {
        ByteString owner = ReplicaDisk.owner(member.genesis(), member.seat());
        Optional<BootRecord> stored = read();
        if (stored.isEmpty()) {
            boolean mayBeFirst = !Files.exists(file)
                    && !GroupFolder.hasLog(data)
                    && isFounder(member.seat(), member.identity().id());
            ByteString nonce = Identities.nonce();
            write(BootRecord.newBuilder()
                    .setOwner(owner)
                    .setVerdict(mayBeFirst ? Verdict.PENDING : Verdict.LATER)
                    .setToken(nonce.concat(member.identity().sign(statement(nonce))))
                    .addAllWitnessed(Collections.nCopies(member.genesis().size().n(), ByteString.EMPTY)));
            return;
        }
        record = stored.get();
        if (!record.getOwner().equals(owner)) {
            throw new IOException("it belongs to another replica or another group: choose an empty folder");
        } else if (isPending()) {
            write(record.toBuilder().setVerdict(isOwn(record.getToken()) ? Verdict.PENDING : Verdict.LATER));
        }
    }

    private boolean isFounder(int seat, ClientId key) {
        return member.genesis().replicas().indexOf(key) == seat;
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

    private Digest statement(ByteString nonce) {
        return Digest.hasher()
                .addSized(ByteString.copyFromUtf8("kingcobra boot 1"))
                .add(member.genesis().groupId())
                .add(nonce)
                .digest();
    }

    private boolean isOwn(ByteString token) {
        return token.size() == TOKEN_BYTES
                && Ed25519.fastest()
                        .verify(
                                member.identity().id(),
                                statement(token.substring(0, Digest.BYTES)),
                                token.substring(Digest.BYTES));
    }

    ByteString token() {
        return record.getToken();
    }

    /** Whether the replica must not start yet. */
    boolean isPending() {
        return record.getVerdict() == Verdict.PENDING;
    }

    /** On a peer's token: store it if it is the first, then answer with the first. */
    synchronized LinkWitness witness(int seat, ClientId key, ByteString token) throws IOException {
        if (!isFounder(seat, key)) {
            return LinkWitness.getDefaultInstance();
        }
        if (record.getWitnessed(seat).isEmpty()) {
            write(record.toBuilder().setWitnessed(seat, token));
        }
        return LinkWitness.newBuilder()
                .setFirstToken(record.getWitnessed(seat))
                .setIsComplete(record.getVerdict() != Verdict.LATER)
                .build();
    }

    synchronized void hear(int seat, LinkWitness answer) {
        if (isPending()) {
            boolean isSame = answer.getFirstToken().equals(token());
            hasBootedBefore |= !isSame && isOwn(answer.getFirstToken());
            confirmations.put(seat, isSame && answer.getIsComplete());
        }
    }

    synchronized boolean hasHeard(int seat) {
        return confirmations.containsKey(seat);
    }

    /**
     * Ends the wait if the answers suffice. Starting as an amnesiac is always safe, but needs a group that runs.
     *
     * @param hasWaited whether every peer has had its chance to prove an earlier boot
     * @param hasGroupRun whether f+1 peers have executed a batch
     * @param isReconfigured whether the group has left its first configuration, whose quorums are counted here
     */
    synchronized void decide(boolean hasWaited, boolean hasGroupRun, boolean isReconfigured) throws IOException {
        int quorum = member.genesis().size().quorum();
        boolean isConfirmed = 1 + Collections.frequency(confirmations.values(), true) >= quorum;
        if (hasBootedBefore
                || isReconfigured
                || (hasWaited && !isConfirmed && hasGroupRun && confirmations.size() >= quorum)) {
            LOG.warn(
                    "replica {} has an empty folder, but may have voted before: it fetches the state and rejoins."
                            + " If all folders are lost, make a new group",
                    member.seat());
            Files.deleteIfExists(data.resolve(FirstBoot.TOKEN));
            write(record.toBuilder().setVerdict(Verdict.LATER));
        } else if (hasWaited && isConfirmed) {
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
