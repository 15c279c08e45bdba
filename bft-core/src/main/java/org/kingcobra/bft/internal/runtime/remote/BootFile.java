package org.kingcobra.bft.internal.runtime.remote;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.archive.backup.LogOwner;
import org.kingcobra.bft.internal.node.replica.BootRecords;
import org.kingcobra.bft.internal.node.replica.Startup;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.internal.storage.FolderLock;
import org.kingcobra.bft.internal.storage.OwnerOnly;
import org.kingcobra.bft.internal.storage.log.FileStorage;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.internal.storage.log.LogSalvage;
import org.kingcobra.bft.internal.storage.log.QuarantineFolder;
import org.kingcobra.bft.internal.storage.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.util.wire.BootRecord;
import org.kingcobra.bft.model.Digest;

/** The file {@code boots/record} in a replica's folder, and the lock on that folder. {@link Startup} decides its contents. */
final class BootFile implements AutoCloseable {
    static final String FOLDER = "boots";
    private static final String FOREIGN =
            "it belongs to another replica or another group, and was not changed: specify this replica's"
                    + " own folder, or an empty one";

    private final Startup.Settings self;
    private final Path data;
    private final Path file;
    private final FolderLock lock;
    private volatile BootRecord record = BootRecord.getDefaultInstance();
    private boolean wasDamaged;

    /** Locks the folder and reads its record. Throws if it is in use, or belongs to another replica or another history. */
    BootFile(Path data, Startup.Settings self) throws IOException {
        this.self = self;
        this.data = data;
        this.file = OwnerOnly.createFolders(data.resolve(FOLDER)).resolve("record");
        this.lock = FolderLock.take(data.resolve(FOLDER), "lock");
        try {
            load();
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    private void load() throws IOException {
        Digest group = self.genesis().groupId();
        ByteString owner = new LogOwner(group, self.replicaId(), group).encode();
        Optional<BootRecord> stored = read();
        wasDamaged = stored.isEmpty() && Files.exists(file);
        List<LogOwner> logs = stored.flatMap(BootRecords::historyId).isPresent() ? List.of() : logOwners();
        // Without a record, only the log says whose folder this is.
        if (!stored.map(own -> own.getOwner().equals(owner))
                .orElseGet(() -> logs.stream().allMatch(this::isOwn))) {
            throw new IOException(FOREIGN);
        }
        BootRecords.Folder folder = new BootRecords.Folder(
                stored,
                wasDamaged
                        || GroupFolder.hasLog(data)
                        || !QuarantineFolder.in(data).isEmpty(),
                logs.stream().filter(this::isOwn).map(LogOwner::historyId).findFirst());
        record = BootRecords.atStart(self, folder, Identities.nonce()).toBuilder()
                .setOwner(owner)
                .build();
        Optional<String> refusal = BootRecords.refusal(self, record);
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        } else if (!stored.equals(Optional.of(record))) {
            store(record);
        }
    }

    private Optional<BootRecord> read() throws IOException {
        Optional<ByteString> body = readChecked(file);
        return body.isPresent() ? Optional.of(BootRecord.parseFrom(body.get())) : Optional.empty();
    }

    /** Another file under the same lock. */
    Path sibling(String name) {
        return file.resolveSibling(name);
    }

    /** Replaces a file with a body and its digest. */
    static void writeChecked(Path file, ByteString body) throws IOException {
        GroupFolder.replace(file, body.concat(Digest.of(body).bytes()));
    }

    /** The body of a file; empty if the file is missing or damaged. */
    static Optional<ByteString> readChecked(Path file) throws IOException {
        ByteString bytes = Files.exists(file) ? ByteString.copyFrom(Files.readAllBytes(file)) : ByteString.EMPTY;
        ByteString body = bytes.substring(0, Math.max(0, bytes.size() - Digest.BYTES));
        return bytes.endsWith(Digest.of(body).bytes()) ? Optional.of(body) : Optional.empty();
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
        return owner.group().equals(self.genesis().groupId()) && owner.replica() == self.replicaId();
    }

    Path data() {
        return data;
    }

    Startup.Settings settings() {
        return self;
    }

    /** The record on disk. Any thread may ask. */
    BootRecord record() {
        return record;
    }

    /** Whether this start has found the record damaged, and has written a new one. */
    boolean wasDamaged() {
        return wasDamaged;
    }

    /** Returns when the record is on disk. */
    void store(BootRecord changed) throws IOException {
        writeChecked(file, changed.toByteString());
        record = changed;
    }

    /** Writes or deletes the file of {@link FirstBoot}. The replica must not run. */
    void setFirstBoot(boolean isFirst) throws IOException {
        Files.deleteIfExists(data.resolve(FirstBoot.TOKEN));
        if (isFirst) {
            try (FileStorage files = FileStorage.open(data)) {
                GroupFolder.write(data, files, () -> FirstBoot.init(files));
            }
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
