package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.archive.backup.LogOwner;
import org.kingcobra.bft.internal.execution.machine.MachineHost;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.node.replica.Boot;
import org.kingcobra.bft.internal.node.replica.BreakerRecord;
import org.kingcobra.bft.internal.node.replica.ReplicaConfig;
import org.kingcobra.bft.internal.storage.log.FileStorage;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.internal.storage.log.LogSalvage;
import org.kingcobra.bft.internal.storage.log.QuarantineFolder;
import org.kingcobra.bft.internal.storage.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Usage;

/**
 * One replica's storage, which outlasts its crashes: a folder, or memory. It is open from one start to the next stop.
 */
public final class ReplicaDisk {
    private final Optional<Path> folder;
    private final Durability durability;

    private final MemoryStorage memory = new MemoryStorage();
    private volatile ByteString breakersInMemory = ByteString.EMPTY;
    private volatile Optional<FileStorage> files = Optional.empty();

    /** The reason why its next start must quarantine the files although they look intact. */
    private volatile Optional<String> distrust = Optional.empty();

    ReplicaDisk(Optional<GroupOptions.Folder> own) {
        this.folder = own.map(GroupOptions.Folder::path);
        this.durability = own.map(GroupOptions.Folder::durability).orElse(Durability.MEMORY);
        FirstBoot.init(memory);
    }

    /** A host whose databases lie in this folder, or else in a temporary one. */
    MachineHost newMachineHost(int replicaId) {
        return MachineHost.ofReplica(replicaId, folder);
    }

    boolean hasFolder() {
        return folder.isPresent();
    }

    /**
     * Reads the replica's files, and returns the state to start from.
     *
     * @throws GroupStartException if the device fails or is full, or another process uses the folder
     */
    Boot start(ReplicaConfig config) {
        Membership membership = config.replica().membership();
        ByteString owner =
                new LogOwner(membership.group(), config.replica().replicaId(), membership.historyId()).encode();
        LogSettings log = new LogSettings(owner, new SecureRandom().nextLong(), LogSettings.SEGMENT_BYTES);
        Digest nonce = new Digest(Identities.nonce());
        Optional<Boot> boot = distrust.isPresent()
                ? Boot.amnesiac(open(), log, durability, config, new Boot.Amnesia(nonce, distrust.get()))
                : Boot.from(open(), log, durability, config, nonce);
        distrust = distrust.filter(reason -> boot.isEmpty());
        return boot.orElseThrow(() -> new GroupStartException(
                "the disk of " + folder.map(Path::toString).orElse("the replica")
                        + " is full: free disk space, and start the replica again"));
    }

    /** The reason for distrust if a certificate holds a vote of this replica that its files lack. */
    public static String forgotten(Certificate certificate) {
        return "it has voted on batch " + certificate.sequence()
                + ", and its files lack that vote: they are an old copy, or have lost their end";
    }

    /** The next start quarantines the files. The reason is a clause that can follow "because". */
    void distrust(String reason) {
        distrust = Optional.of(reason);
    }

    /** Writes the group's record beside the log, unless it is there already. Returns whether it has replaced a damaged one. */
    boolean describe(GroupRecord group) throws IOException {
        if (folder.isEmpty()) {
            return false;
        }
        ByteString before = new ReadOnlyStorage(folder.get()).read(GroupRecord.FILE);
        ByteString content = group.toFile();
        if (before.equals(content)) {
            return false;
        }
        GroupFolder.replace(folder.get().resolve(GroupRecord.FILE), content);
        return !before.isEmpty() && GroupRecord.fromFile(before).isEmpty();
    }

    /** The bytes of the last {@link #storeBreakers}; empty if there was none. */
    ByteString readBreakers() {
        return folder.map(own -> new ReadOnlyStorage(own).read(BreakerRecord.FILE))
                .orElse(breakersInMemory);
    }

    /** Returns when the file is on disk. Any thread may call this. */
    void storeBreakers(ByteString file) throws IOException {
        if (folder.isEmpty()) {
            breakersInMemory = file;
        } else {
            GroupFolder.replace(folder.get().resolve(BreakerRecord.FILE), file);
        }
    }

    /** The newest certificate with each replica's signature, among the files of this history that were quarantined. */
    public Map<Integer, Certificate> quarantinedCertificates(LogOwner owner) throws IOException {
        Map<Integer, Certificate> newest = new TreeMap<>();
        for (Path quarantined : QuarantineFolder.in(folder.orElseThrow())) {
            new LogSalvage(new ReadOnlyStorage(quarantined)).addNewestBySigner(owner.encode(), newest);
        }
        return newest;
    }

    private Storage open() {
        if (folder.isEmpty()) {
            return memory;
        }
        close(); // A failed start may have left it open.
        try {
            FileStorage opened = FileStorage.open(folder.get());
            files = Optional.of(opened);
            return opened;
        } catch (IOException e) {
            throw new GroupStartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** A number that changes whenever the replica reads or writes a file. Any thread may call this. */
    long accesses() {
        return files.map(FileStorage::accesses).orElse(0L);
    }

    /** How full the folder's file system is; empty without a folder. */
    Optional<Usage> usage() {
        return folder.map(Path::toFile)
                .map(own -> new Usage(own.getTotalSpace() - own.getUsableSpace(), own.getTotalSpace()));
    }

    /** As {@link FileStorage#sync}; in memory there is nothing to wait for. */
    void sync(Runnable synced, Consumer<Throwable> failed) {
        files.ifPresentOrElse(opened -> opened.sync(synced, failed), synced);
    }

    /** As {@link FileStorage#flush}. In the other modes no log is replayed after a crash. */
    void flush() {
        if (durability == Durability.DURABLE) {
            files.ifPresent(FileStorage::flush);
        }
    }

    void close() {
        files.ifPresent(FileStorage::close);
    }

    /**
     * The storage of a replica without a folder. It survives a crash of the replica, but not the end of the process.
     */
    static final class MemoryStorage implements Storage {
        private final TreeMap<String, ByteString> files = new TreeMap<>();

        @Override
        public Outcome quarantineFiles(String reason, long lastSequence) {
            files.clear();
            return Outcome.WRITTEN;
        }

        @Override
        public void discardQuarantined(long sequence) {
            // Nothing outlives the process, so nothing was kept.
        }

        @Override
        public Outcome append(String file, ByteString bytes) {
            files.merge(file, bytes, ByteString::concat);
            return Outcome.WRITTEN;
        }

        @Override
        public void delete(String file) {
            files.remove(file);
        }

        @Override
        public SortedSet<String> files() {
            return new TreeSet<>(files.keySet());
        }

        @Override
        public ByteString read(String file) {
            return files.getOrDefault(file, ByteString.EMPTY);
        }
    }
}
