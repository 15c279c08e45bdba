package org.kingcobra.bft.internal.log;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.log.Storage.Outcome;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.ArchiveStore;

/** A replica's folder that is only read. Every write fails. */
public final class ReadOnlyStorage implements Storage {
    /** Reading in order needs one file of each tier at a time. */
    private static final int CACHED_FILES = 4;

    private final Path folder;
    private final LoadingCache<String, ByteString> archived;

    public ReadOnlyStorage(Path folder) {
        this(List.of(folder), (root, file) -> true);
    }

    private ReadOnlyStorage(List<Path> replicas, BiPredicate<Digest, ByteString> isIntact) {
        this.folder = replicas.get(0);
        archived = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumSize(CACHED_FILES)
                .build(CacheLoader.from(name -> replicas.stream()
                        .map(replica ->
                                read(new ArchiveFolder(replica).subfolder(name).resolve(name)))
                        .filter(file -> isIntact.test(new Digest(ByteString.fromHex(name)), file))
                        .findFirst()
                        .orElse(ByteString.EMPTY)));
    }

    /** The first intact copy of each archive file in the replicas' folders. New files stay in memory. */
    public static ArchiveStore archiveOf(List<Path> replicas, BiPredicate<Digest, ByteString> isIntact) {
        return new ArchiveFiles(new ReadOnlyStorage(replicas, isIntact));
    }

    @Override
    public Outcome append(String file, ByteString bytes) {
        return Outcome.FAILED;
    }

    @Override
    public void delete(String file) {
        throw new UnsupportedOperationException("expected only reads of " + folder);
    }

    @Override
    public SortedSet<String> files() {
        try (Stream<Path> files = Files.list(folder)) {
            return new TreeSet<>(files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public ByteString read(String file) {
        return read(folder.resolve(file));
    }

    private static ByteString read(Path path) {
        try {

            return Files.exists(path) ? UnsafeByteOperations.unsafeWrap(Files.readAllBytes(path)) : ByteString.EMPTY;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Outcome archive(String file, ByteString bytes) {
        return Outcome.FAILED;
    }

    @Override
    public ByteString readArchived(String file, int offset, int length) {
        return ArchiveStore.slice(archived.getUnchecked(file), offset, length);
    }

    @Override
    public void quarantine(String file) {
        // the reader gets an exception, and the file stays as it is
    }

    @Override
    public Outcome setAside(String reason, long lastSequence) {
        return Outcome.FAILED;
    }

    @Override
    public void discardSetAside(long sequence) {
        // A reader changes no file.
    }
}
