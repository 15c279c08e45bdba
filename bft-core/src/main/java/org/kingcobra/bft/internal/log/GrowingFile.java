package org.kingcobra.bft.internal.log;

import com.google.protobuf.ByteString;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * One file of a {@link FileStorage}. Where it grows from sync to sync, zeros are written ahead of its content, since a sync is faster
 * where a file's size stays the same. One thread writes; any may ask how much is allocated.
 */
final class GrowingFile {
    private static final int AHEAD_BYTES_MIN = 64 << 10;
    private static final int AHEAD_BYTES_MAX = 1 << 20;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(AHEAD_BYTES_MAX).asReadOnlyBuffer();

    private Path path;
    private volatile long allocated;
    private long written;
    private boolean wasSynced;
    private Optional<FileChannel> channel = Optional.empty();

    /** @param bytes that it has */
    GrowingFile(Path path, long bytes) {
        this.path = path;
        this.allocated = bytes;
        this.written = bytes;
    }

    /** What the device holds for it, zeros included. */
    long allocated() {
        return allocated;
    }

    void write(ByteBuffer bytes) throws IOException {
        FileChannel open = open();
        while (bytes.hasRemaining()) {
            written += open.write(bytes, written);
        }
        allocated = Math.max(allocated, written);
    }

    private FileChannel open() throws IOException {
        if (channel.isEmpty()) {
            channel = Optional.of(FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        }
        return channel.get();
    }

    /** Afterwards what was written is on disk; whether the name is, the folder's sync says. */
    void sync() throws IOException {
        open().force(false);
        if (!wasSynced) {
            close(false); // most files are written once
        }
    }

    /** How many zeros would be of use now that it was synced. */
    long wantsAhead() {
        long ahead = Math.min(AHEAD_BYTES_MAX, Math.max(AHEAD_BYTES_MIN, written));
        boolean isOfUse = wasSynced && allocated - written < ahead / 2;
        wasSynced = true;
        return isOfUse ? ahead : 0;
    }

    void extend(long bytes) throws IOException {
        ByteBuffer zeros = ZEROS.duplicate().limit((int) bytes);
        while (zeros.hasRemaining()) {
            long extended = allocated + open().write(zeros, allocated);
            allocated = extended; // one thread extends it, others look
        }
    }

    /** @throws UncheckedIOException if the device does not give it; what it holds may be there all the same, so it is not taken for lost */
    ByteString read(long bytes) {
        try (InputStream in = new FileInputStream(path.toFile())) { // an interrupt would close a channel
            return ByteString.copyFrom(in.readNBytes((int) Math.min(bytes, Integer.MAX_VALUE)));
        } catch (IOException e) {
            throw new UncheckedIOException("expected to read " + path + ": " + e.getMessage(), e);
        }
    }

    boolean isSegment() {
        return path.getFileName().toString().startsWith(LogFiles.SEGMENT);
    }

    /** The file has another name from now on. */
    void moveTo(Path to) throws IOException {
        Files.move(path, to, StandardCopyOption.REPLACE_EXISTING);
        path = to;
    }

    /** Begins in the place of a file that is not needed: what that holds is written over, which is faster than to grow. */
    void beginOver(GrowingFile spare) throws IOException {
        spare.moveTo(path);
        channel = spare.channel;
        allocated = spare.allocated;
    }

    void delete() throws IOException {
        close(false);
        Files.deleteIfExists(path);
    }

    /** @param isToBeCut whether the zeros go */
    void close(boolean isToBeCut) throws IOException {
        if (isToBeCut && allocated > written) {
            open().truncate(written);
        }
        if (channel.isPresent()) {
            channel.get().close();
            channel = Optional.empty();
        }
    }
}
