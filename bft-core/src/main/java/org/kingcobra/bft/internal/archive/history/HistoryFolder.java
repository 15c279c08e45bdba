package org.kingcobra.bft.internal.archive.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.storage.OwnerOnly;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Usage;

/** The files of one history of one group, in a subfolder of their own. Files may overlap. */
record HistoryFolder(Path path, Digest historyId) {
    private static final Pattern FILE = Pattern.compile("\\d{18}-[0-9a-f]{8}\\.batches");
    private static final String MARKER = "first-batch-";
    private static final int SEQUENCE_DIGITS = 18;
    private static final int GROUP_DIGITS = 16;

    static HistoryFolder in(Path parent, Digest group, Digest historyId) {
        return new HistoryFolder(parent.resolve(prefix(group) + historyId), historyId);
    }

    private static String prefix(Digest group) {
        return group.toString().substring(0, GROUP_DIGITS) + "-";
    }

    /** The subfolders for all histories of a group. */
    static List<HistoryFolder> allIn(Path parent, Digest group) throws IOException {
        try (Stream<Path> children = Files.list(parent)) {
            return children.map(HistoryFolder::name)
                    .filter(name -> name.matches(prefix(group) + "[0-9a-f]{64}"))
                    .sorted()
                    .map(name -> in(parent, group, new Digest(ByteString.fromHex(name.substring(GROUP_DIGITS + 1)))))
                    .toList();
        }
    }

    static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    /** By ascending first batch. */
    List<Path> files() throws IOException {
        try (Stream<Path> children = Files.list(path)) {
            return children.filter(file -> FILE.matcher(name(file)).matches())
                    .sorted()
                    .toList();
        }
    }

    Path newFile(ChainPoint start) {
        return path.resolve(String.format(
                Locale.ROOT,
                "%018d-%08x.batches",
                start.sequence() + 1,
                ThreadLocalRandom.current().nextInt()));
    }

    /** A file that cannot be read counts as damaged. Such a file is read twice, because its replica may just be appending. */
    static BatchRange read(Path file) {
        BatchRange first = readOnce(file);
        return first.isDamaged() ? readOnce(file) : first;
    }

    /** The batches of a piece; empty if its file has changed since. */
    static Optional<BatchRange> reread(BatchRangeIndex.Piece<Path> piece) {
        return Optional.of(read(piece.file()))
                .filter(range -> range.passes(piece.start()) && range.passes(piece.end()))
                .map(range ->
                        range.between(piece.start().sequence(), piece.end().sequence()));
    }

    private static BatchRange readOnce(Path file) {
        long after = Long.parseLong(name(file).substring(0, SEQUENCE_DIGITS)) - 1;
        try (InputStream in = Files.newInputStream(file)) {
            return BatchRangeCodec.decode(
                    UnsafeByteOperations.unsafeWrap(in.readNBytes(BatchRangeCodec.BYTES_MAX)), after);
        } catch (IOException e) {
            return BatchRange.unreadable(after);
        }
    }

    /** Writes or replaces a file atomically. Only one thread may call this. */
    void write(Path file, ByteString bytes) throws IOException {
        Path draft = path.resolve("draft");
        try {
            try (FileOutputStream out = new FileOutputStream(draft.toFile())) {
                out.write(bytes.toByteArray());
                out.getFD().sync();
            }
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            sync(path);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** The batch with which the history begins on purpose, by the name of an empty file; 1 without such a marker. */
    long markedFirstBatch() throws IOException {
        return markers().stream()
                .mapToLong(file -> Long.parseLong(name(file).substring(MARKER.length())))
                .max()
                .orElse(1);
    }

    void markFirstBatch(long batch) throws IOException {
        Path marker = Files.write(path.resolve(MARKER + batch), new byte[0]);
        sync(path);
        for (Path other : markers()) {
            if (!other.equals(marker)) {
                Files.delete(other);
            }
        }
    }

    private List<Path> markers() throws IOException {
        try (Stream<Path> children = Files.list(path)) {
            return children.filter(file -> name(file).matches(MARKER + "\\d{1,18}"))
                    .toList();
        }
    }

    /** How full the folder's file system is. Its capacity is 0 if it is unknown. */
    Usage usage() {
        long totalBytes = path.toFile().getTotalSpace();
        return new Usage(Math.max(0, totalBytes - path.toFile().getUsableSpace()), totalBytes);
    }

    /** A file system that reports no size is taken to have space. */
    void requireSpace(long bytes) throws IOException {
        if (path.toFile().getUsableSpace() < bytes && Files.getFileStore(path).getTotalSpace() > 0) {
            throw new IOException("fewer than " + bytes + " bytes are free");
        }
    }

    /** Sets a file's modification time. If the time is unknown, or the file system refuses, the time of the last write serves. */
    static void date(Path file, long epochMicros) {
        var _ = epochMicros > 0 && file.toFile().setLastModified(TimeUnit.MICROSECONDS.toMillis(epochMicros));
    }

    /** Moves a file here. It may come from another disk, so the copy is synced first. */
    void take(Path file) throws IOException {
        OwnerOnly.createFolders(path);
        sync(path.resolve(".."));
        write(path.resolve(name(file)), UnsafeByteOperations.unsafeWrap(Files.readAllBytes(file)));
        Files.delete(file);
    }

    /** Syncs a file, or the names in a folder. Windows can do neither without the right to write. */
    static void sync(Path file) throws IOException {
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel channel = FileChannel.open(file)) {
                channel.force(true);
            }
        }
    }
}
