package org.kingcobra.bft.internal.storage.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;

/** A read-only view of a replica's folder. Every write fails. */
public final class ReadOnlyStorage implements Storage {
    private final Path folder;

    private final long fileBytesMax;
    private final FileReaders readers;

    public ReadOnlyStorage(Path folder) {
        this(folder, Long.MAX_VALUE);
    }

    /** For a folder that is not trusted: reading a larger file throws {@link UncheckedIOException}. */
    public ReadOnlyStorage(Path folder, long fileBytesMax) {
        this.folder = folder;
        this.fileBytesMax = fileBytesMax;
        this.readers = new FileReaders(folder);
        readers.close(); // Nobody closes this view, so it keeps no file open.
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
        Path path = folder.resolve(file);
        try {
            if (Files.size(path) > fileBytesMax) {
                throw new IOException("expected at most " + fileBytesMax + " bytes");
            }

            return UnsafeByteOperations.unsafeWrap(Files.readAllBytes(path));
        } catch (NoSuchFileException e) {
            return ByteString.EMPTY; // A running replica may have deleted the file since it was listed.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public long size(String file) {
        return folder.resolve(file).toFile().length();
    }

    @Override
    public byte[] read(String file, int offset, int length) {
        return readers.read(file, offset, (int) Math.min(length, fileBytesMax));
    }

    @Override
    public Outcome quarantineFiles(String reason, long lastSequence) {
        return Outcome.FAILED;
    }

    @Override
    public void discardQuarantined(long sequence) {
        // A reader changes no file.
    }
}
