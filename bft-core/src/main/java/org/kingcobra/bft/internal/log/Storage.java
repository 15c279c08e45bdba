package org.kingcobra.bft.internal.log;

import com.google.protobuf.ByteString;
import java.util.SortedSet;

/**
 * Where a replica's log and snapshots live: files that grow at their end. What is written is certain to survive a crash only
 * when a sync that was asked for later has been confirmed; asking and confirming are the shell's business.
 */
public interface Storage {
    /** What became of something that was to be written. */
    enum Outcome {
        WRITTEN,
        /** Nothing of it was written: there is no space left. */
        NO_SPACE,
        /** The device reports an error; how much was written is not known. */
        FAILED
    }

    /** Adds bytes at the end of a file, which is made if there is none. */
    Outcome append(String file, ByteString bytes);

    /**
     * Adds bytes that help and that nothing relies on: no sync has to wait for them. They get to the disk when there is nothing else to
     * sync, or after a while.
     */
    default Outcome hint(String file, ByteString bytes) {
        return append(file, bytes);
    }

    /** Removes a file if it is there. */
    void delete(String file);

    SortedSet<String> files();

    /** The whole file as the device gives it, which may not be what was written; empty where there is none. */
    ByteString read(String file);

    /**
     * Writes a whole archive file, or nothing of it. It is on disk before anything that is written later. Archive files are
     * many, so {@link #files} does not list them.
     */
    Outcome archive(String file, ByteString bytes);

    /** At most {@code length} bytes of an archive file. Fewer where it ends, and none if it is missing. */
    ByteString readArchived(String file, int offset, int length);

    /** Takes a damaged file out of the archive. */
    void quarantine(String file);

    /**
     * Moves all {@link #files} out of the log's sight, and keeps them for {@code kingcobra recover}. It returns when that is
     * on disk, and a crash leaves all of them in one place or the other. The archive and the {@link VoteRing} stay where they are.
     *
     * @param reason for the operator
     * @param lastSequence the highest batch that the files know of; {@link Long#MAX_VALUE} if nothing can replace them
     * @return {@link Outcome#NO_SPACE} if nothing was moved
     */
    Outcome setAside(String reason, long lastSequence);

    /** The state after this batch is on disk. Files that were set aside and know of no later batch may be deleted now. */
    void discardSetAside(long sequence);
}
