package org.kingcobra.bft.internal.storage.log;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.storage.log.Frame.FrameKind;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;

/**
 * An on-disk ring buffer of recent votes, from which an audit can identify the faulty replicas after a fork.
 *
 * <p>Log compaction discards votes long before an audit may need them. The ring therefore keeps the newest locks
 * (prepared certificates), decisions and SYNC messages, without their batches. The protocol itself never relies on the
 * ring.
 *
 * <p>Records are buffered in memory and written in bulk, at the latest before the log is truncated. Each recent record
 * is thus in the log or in the ring, without an additional sync per batch. After a restart, unwritten records are
 * copied from the log again.
 */
public final class VoteRing {
    /**
     * The capacity of a ring.
     *
     * @param fileBytes the most bytes of a file, unless it holds a single larger record
     * @param writeBytes how many bytes gather before they are written
     */
    public record Capacity(int files, int fileBytes, int writeBytes) {
        /** 256 MiB. */
        public static final Capacity DEFAULT = new Capacity(64, 4 << 20, 256 << 10);

        public Capacity {
            checkArgument(
                    files >= 2 && writeBytes >= 1 && writeBytes <= fileBytes,
                    "expected at least 2 files that each hold one write, got %s of %s bytes and writes of %s",
                    files,
                    fileBytes,
                    writeBytes);
        }
    }

    /** The first and the newest divergence each keep the ring of their time. */
    public static final int KEPT_RINGS = 2;

    private final Storage storage;
    private final Capacity capacity;

    /** Each write begins with it, because the files outlast incarnations and histories. */
    private final ByteString ownerFrame;

    private final ArrayDeque<ByteString> unwritten = new ArrayDeque<>();
    private long unwrittenBytes;
    private long file;
    private long fileBytes;
    private boolean hasDroppedVotes;

    /** @param logged the records of the log at this start */
    VoteRing(Storage storage, LogSettings settings, List<LogRecord> logged) {
        this.storage = storage;
        this.capacity = settings.ring();
        this.ownerFrame = frame(FrameKind.SEGMENT, settings.owner());
        NavigableSet<Long> files = LogFiles.numbers(storage, LogFiles.VOTES);
        NavigableSet<Long> notes = LogFiles.numbers(storage, LogFiles.DIVERGED);
        file = files.isEmpty() ? (notes.isEmpty() ? 0 : notes.last() + 1) : files.last();
        ByteString newest = storage.read(name(file));
        fileBytes = newest.size();
        Optional<ByteString> lastWritten =
                VoteReader.lastRecordOfRing(newest).map(last -> frame(FrameKind.RECORD, last));
        List<ByteString> frames =
                logged.stream().flatMap(entry -> frame(entry).stream()).toList();
        frames.subList(lastWritten.map(frames::indexOf).orElse(-1) + 1, frames.size())
                .forEach(unwritten::add);
        // These count towards no write yet, so a replica that fails at each start does not fill its ring with copies.
        trim(); // A crash may have brought deleted files back.
    }

    /** Whether a file belongs to the ring. Such files stay where they are when a log is quarantined. */
    public static boolean holds(String file) {
        return file.startsWith(LogFiles.VOTES) || file.startsWith(LogFiles.DIVERGED);
    }

    /** The part of a record that an audit needs, if there is one. */
    static Optional<LogRecord> forAudit(LogRecord entry) {
        return switch (entry) {
            case LogRecord.Decided decided -> Optional.of(new LogRecord.Decided(decided.decision(), Optional.empty()));
            case LogRecord.Accepted _ -> Optional.of(entry);
            case LogRecord.Entered entered when entered.sync().isPresent() -> Optional.of(entry);
            case LogRecord.Entered _, LogRecord.Wrote _, LogRecord.Stopped _, LogRecord.Led _, LogRecord.Executed _ ->
                Optional.empty();
        };
    }

    private Optional<ByteString> frame(LogRecord entry) {
        return forAudit(entry).map(part -> frame(FrameKind.RECORD, LogRecordCodec.encode(part)));
    }

    private static ByteString frame(FrameKind kind, ByteString payload) {
        return Frame.of(kind, 0, 0, payload).encode(Frame.OPENING);
    }

    private static String name(long file) {
        return LogFiles.name(LogFiles.VOTES, file);
    }

    /** Takes a record that the log has written. Returns whether it is time to {@link #write}. */
    boolean add(LogRecord entry) {
        frame(entry).ifPresent(frame -> {
            unwritten.add(frame);
            unwrittenBytes += frame.size();
        });
        return unwrittenBytes >= capacity.writeBytes();
    }

    /** Writes the records that have gathered. Returns whether the storage was changed. */
    boolean write() {
        boolean isChanged = !unwritten.isEmpty();
        unwrittenBytes = 0;
        while (!unwritten.isEmpty()) {
            Storage.Outcome outcome = writeToOneFile();
            if (outcome != Storage.Outcome.WRITTEN) {
                if (outcome == Storage.Outcome.NO_SPACE) {
                    shrink(); // Only one file is deleted, because a device frees its space later.
                }
                dropBeyondOneFile();
                break;
            }
        }
        return isChanged;
    }

    private Storage.Outcome writeToOneFile() {
        if (fileBytes > 0 && fileBytes + ownerFrame.size() + unwritten.element().size() > capacity.fileBytes()) {
            file++;
            fileBytes = 0;
        }
        List<ByteString> frames = new ArrayList<>(List.of(ownerFrame));
        long end = fileBytes + ownerFrame.size();
        for (ByteString frame : unwritten) {
            if (frames.size() > 1 && end + frame.size() > capacity.fileBytes()) {
                break;
            }
            frames.add(frame);
            end += frame.size();
        }
        boolean isNewFile = fileBytes == 0;
        Storage.Outcome outcome = storage.append(name(file), ByteString.copyFrom(frames));
        if (outcome == Storage.Outcome.WRITTEN) {
            frames.subList(1, frames.size()).forEach(written -> unwritten.remove());
            fileBytes = end;
        } else if (outcome == Storage.Outcome.FAILED) {
            fileBytes = storage.files().contains(name(file)) ? end : 0; // A part may have been written.
        }
        if (isNewFile && fileBytes > 0) {
            trim();
        }
        return outcome;
    }

    /** The records that found no space wait for the next write, up to the size of one file. */
    private void dropBeyondOneFile() {
        long bytes = unwritten.stream().mapToLong(ByteString::size).sum();
        while (bytes > capacity.fileBytes()) {
            bytes -= unwritten.remove().size();
            hasDroppedVotes = true;
        }
    }

    /** Each note ends a kept ring, and the files after the last note are the current one. Each ring has its own limit. */
    private void trim() {
        NavigableSet<Long> between = LogFiles.numbers(storage, LogFiles.DIVERGED);
        between.pollFirst();
        between.pollLast();
        between.forEach(note -> storage.delete(LogFiles.name(LogFiles.DIVERGED, note)));
        NavigableSet<Long> files = LogFiles.numbers(storage, LogFiles.VOTES);
        for (long last : LogFiles.numbers(storage, LogFiles.DIVERGED)) {
            NavigableSet<Long> kept = files.headSet(last, true);
            trim(kept);
            kept.clear();
        }
        trim(files);
    }

    private void trim(NavigableSet<Long> ring) {
        while (ring.size() > capacity.files()) {
            storage.delete(name(ring.first()));
            ring.pollFirst();
        }
    }

    /** The disk is full, and the log goes first: deletes the oldest file that no divergence keeps. Returns whether there was one. */
    boolean shrink() {
        NavigableSet<Long> notes = LogFiles.numbers(storage, LogFiles.DIVERGED);
        Optional<Long> oldest = Optional.ofNullable(
                LogFiles.numbers(storage, LogFiles.VOTES).higher(notes.isEmpty() ? -1 : notes.last()));
        oldest.ifPresent(number -> {
            storage.delete(name(number));
            hasDroppedVotes = true;
            if (number == file) {
                file++;
                fileBytes = 0;
            }
        });
        return oldest.isPresent();
    }

    /** Whether a full or failing disk has ever cost it records. */
    boolean hasDroppedVotes() {
        return hasDroppedVotes;
    }

    /**
     * The replica has diverged: the files so far stay until the operator deletes the note that says so. A new ring begins after
     * them. Nothing is copied.
     *
     * @return the name of the note; empty if the disk has refused it
     */
    Optional<String> keep(long checkpoint) {
        write();
        String note = LogFiles.name(LogFiles.DIVERGED, file);
        if (!storage.files().contains(note)) {
            String text = "This replica has diverged from a quorum at batch " + checkpoint
                    + ".\nIt keeps its files up to " + name(file)
                    + " for 'kingcobra find-fork'.\nTo let it overwrite them, delete this note and restart it.\n";
            if (storage.append(note, ByteString.copyFromUtf8(text)) != Storage.Outcome.WRITTEN) {
                storage.delete(note);
                return Optional.empty();
            }
            trim();
        }
        return Optional.of(note);
    }
}
