package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.log.FileStorage;
import org.kingcobra.bft.internal.log.FirstBoot;
import org.kingcobra.bft.internal.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.log.Storage;
import org.kingcobra.bft.internal.log.Storage.Outcome;
import org.kingcobra.bft.internal.replica.Boot;
import org.kingcobra.bft.internal.replica.ReplicaConfig;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.FormatVersion;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.state.ArchiveStore;

/** Where one replica keeps what outlives its crashes: in its folder, or in memory. Open from one start to the next stop. */
final class ReplicaDisk {
    /** What the replica writes, and the newest format that it reads. */
    final FormatVersion format;

    private final Optional<Path> folder;
    private final Durability durability;
    private final ByteString owner;
    private final MemoryStorage memory = new MemoryStorage();
    private volatile Optional<FileStorage> files = Optional.empty();

    ReplicaDisk(Optional<GroupOptions.Folder> own, Genesis genesis, int seat, FormatVersion format) {
        this.format = format;
        this.owner = owner(genesis, seat);
        this.folder = own.map(GroupOptions.Folder::path);
        this.durability = own.map(GroupOptions.Folder::durability).orElse(Durability.MEMORY);
        FirstBoot.init(memory);
    }

    /**
     * With what the replica starts, by its files.
     *
     * @throws GroupStartException if the device fails or has no room, or somebody else uses the folder
     */
    Boot start(ReplicaConfig parts) {
        LogSettings log =
                new LogSettings(owner, new SecureRandom().nextLong(), LogSettings.SEGMENT_BYTES).writing(format);
        return Boot.from(open(), log, durability, parts, new Digest(Identities.nonce()))
                .orElseThrow(() -> new GroupStartException("expected room for a replica in " + folder));
    }

    /** What marks a replica's files as its own. */
    static ByteString owner(Genesis genesis, int seat) {
        return genesis.groupId().bytes().concat(ByteString.copyFrom(new byte[] {(byte) seat}));
    }

    private Storage open() {
        if (folder.isEmpty()) {
            return memory;
        }
        close(); // a start that has failed left it open
        try {
            FileStorage opened = FileStorage.open(folder.get());
            files = Optional.of(opened);
            return opened;
        } catch (IOException e) {
            throw new GroupStartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** As {@link FileStorage#sync}; in memory there is nothing to wait for. */
    void sync(Runnable synced, Consumer<Throwable> failed) {
        files.ifPresentOrElse(opened -> opened.sync(synced, failed), synced);
    }

    void close() {
        files.ifPresent(FileStorage::close);
    }

    /** Files that are gone when the process ends: of a replica without a folder. It survives a crash of the replica alone. */
    static final class MemoryStorage implements Storage {
        private final TreeMap<String, ByteString> files = new TreeMap<>();
        private final TreeMap<String, ByteString> archived = new TreeMap<>();

        @Override
        public Outcome archive(String file, ByteString bytes) {
            archived.put(file, bytes);
            return Outcome.WRITTEN;
        }

        @Override
        public ByteString readArchived(String file, int offset, int length) {
            return ArchiveStore.slice(archived.getOrDefault(file, ByteString.EMPTY), offset, length);
        }

        @Override
        public void quarantine(String file) {
            archived.remove(file);
        }

        @Override
        public Outcome setAside(String reason, long lastSequence) {
            files.clear();
            return Outcome.WRITTEN;
        }

        @Override
        public void discardSetAside(long sequence) {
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
