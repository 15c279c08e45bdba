package org.kingcobra.bft.internal.storage.log;

import com.google.protobuf.ByteString;
import java.util.SortedSet;

/**
 * An abstraction of the append-only files that contain a replica's log and snapshots.
 *
 * <p>A write is durable only after a later sync has completed. The code that hosts the replica, which is the production
 * runtime or the simulator, starts each sync and reports its completion.
 */
public interface Storage {
    /** The outcome of a write. */
    enum Outcome {
        WRITTEN,
        /** Nothing was written, because no space is left. */
        NO_SPACE,
        /** The device has reported an error. A part of the bytes may have been written. */
        FAILED
    }

    /** Appends bytes to a file, and creates the file if it is missing. */
    Outcome append(String file, ByteString bytes);

    /**
     * Appends bytes that nothing relies on, so no sync waits for them. They reach the disk when nothing else needs a
     * sync, or after a while.
     */
    default Outcome hint(String file, ByteString bytes) {
        return append(file, bytes);
    }

    /** Removes a file if it exists. */
    void delete(String file);

    /**
     * Removes a file from {@link #files} as {@link #delete} does, but keeps its bytes for {@link #read(String, int, int)}.
     * They are freed by {@link #delete} or by a restart. A storage that serves no peer need not keep them.
     */
    default void retire(String file) {
        delete(file);
    }

    /** The space that further writes can take. */
    default long freeBytes() {
        return Long.MAX_VALUE;
    }

    SortedSet<String> files();

    /** The whole file as the device returns it, which may be corrupt. It is empty if the file is missing. */
    ByteString read(String file);

    /** The length of a page file in bytes, including queued writes; 0 if it is missing. */
    default long size(String file) {
        return read(file).size();
    }

    /** At most {@code length} bytes of one append, which may still be queued only for a page file. Fewer if it ends earlier, and none if it is missing. */
    default byte[] read(String file, int offset, int length) {
        return slice(read(file), offset, length);
    }

    /** The bytes that {@link #read(String, int, int)} returns for contents that are in memory. */
    static byte[] slice(ByteString contents, int offset, int length) {
        int end = (int) Math.min((long) offset + length, contents.size());
        return contents.substring(Math.min(offset, end), end).toByteArray();
    }

    /**
     * Moves all {@link #files} out of the log's sight, and keeps them for {@code kingcobra recover}. It returns when that is
     * on disk, and a crash leaves all of them in one place or the other. The {@link VoteRing} stays where it is.
     *
     * @param reason for the operator
     * @param lastSequence the highest batch that the files know of; {@link Long#MAX_VALUE} if nothing can replace them
     * @return {@link Outcome#NO_SPACE} if nothing was moved
     */
    Outcome quarantineFiles(String reason, long lastSequence);

    /**
     * The state after this batch is on disk. Files that were quarantined and know of no later batch may be deleted now.
     */
    void discardQuarantined(long sequence);

    /** The files so far may hold erased data, so no later file may take over their bytes. */
    default void reuseNoPresentFile() {}
}
