package org.kingcobra.bft.internal.storage.log;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.storage.log.Frame.Chain;
import org.kingcobra.bft.internal.storage.log.Frame.FrameKind;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.wire.SnapshotProto;
import org.kingcobra.bft.model.Digest;

/**
 * Writes incremental snapshots to disk, and selects the snapshot from which a replica restarts.
 *
 * <p><b>Problem.</b> The state may be gigabytes in size, but little of it changes between two checkpoints. A snapshot
 * is therefore only a <i>head</i> file, which lists its owner, its checkpoint, and the digest and location of each
 * page. The pages are stored in {@link PageFiles}, which all snapshots and maps share. Those files accumulate obsolete
 * pages, and must be compacted.
 *
 * <p><b>Steps.</b> A snapshot is written in small slices between batches:
 *
 * <ol>
 *   <li>Append the pages that are not on disk yet.
 *   <li>Copy the live pages out of each older file that is two thirds obsolete, or is small and no larger than all
 *       newer data. After an erasure, do the same for each file that may contain an erased value. Copy each page whose
 *       index is lost, with a new index.
 *   <li>Write the head file.
 *   <li>After the log has dropped old heads, {@link #collect} reports the files that are no longer referenced.
 * </ol>
 *
 * <p><b>Invariants.</b> The head is written after all its pages, so a crash or a full disk leaves only unreferenced
 * pages. No file is collected while a retained head refers to it. Only one snapshot is written at a time. Given enough
 * disk space, the older files that a new head refers to total at most three times the size of the state.
 *
 * <p>Each step passes over the list of pages once, and looks up no page of a map by its digest.
 *
 * <p><b>Threads.</b> Only the replica's thread calls this class. The {@link Storage} may write in the background.
 */
final class SnapshotFiles {
    private static final int SMALL_FILE_BYTES = PageFiles.FILE_BYTES / 4;

    /** Larger copies begin a file of their own, which a full disk can delete. */
    private static final int SHARED_COPY_BYTES_MAX = 1 << 20;

    /** A digest, a file, an offset, the lengths of the page and its index, and whether the page is read on demand. */
    private static final int PLACE_BYTES = Digest.BYTES + Long.BYTES + 3 * Integer.BYTES + 1;

    private static final int PLACES_PER_FRAME = 1 << 13;

    private final Storage storage;
    private final ByteString owner;
    private final PageFiles pages;

    /** The page files of each snapshot. */
    private final TreeMap<Long, Set<Long>> uses = new TreeMap<>();

    private List<Page> newest = List.of();

    /** Later files are too young to be compacted. */
    private long lastOldFile;

    /** The last erasure that a snapshot has named. */
    private long erasedAt;

    /** The files up to this one may hold pages from before that erasure. */
    private long lastStaleFile;

    /** The snapshot from which this run has started, if it lacked pages. Its head keeps naming their old places. */
    private long incomplete = -1;

    /** Whether the last snapshot has found no space. The next one then compacts nothing. */
    private boolean isShortOfSpace;

    SnapshotFiles(Storage storage, ByteString owner) {
        this.storage = storage;
        this.owner = owner;
        this.pages = new PageFiles(storage);
        this.lastOldFile = pages.endFile();
    }

    PageFiles pages() {
        return pages;
    }

    static String name(long sequence) {
        return LogFiles.name(LogFiles.SNAPSHOT, sequence);
    }

    NavigableSet<Long> sequences() {
        return LogFiles.numbers(storage, LogFiles.SNAPSHOT);
    }

    /** Forgets a snapshot, and returns its head. */
    String drop(long sequence) {
        uses.remove(sequence);
        return name(sequence);
    }

    /** A snapshot is on disk, so a later start need not verify its pages. */
    void synced(long sequence) {
        if (sequence == incomplete) {
            pages.markDamaged();
        } else {
            uses.getOrDefault(sequence, ImmutableSet.of()).stream()
                    .max(Long::compare)
                    .ifPresent(pages::markIntact);
        }
    }

    /** Returns the page files that no snapshot names, and that hold none of these pages. Each is returned once. */
    List<String> collect(Consumer<Consumer<Page>> inUse) {
        return pages.collect(inUse.andThen(newest::forEach), ImmutableSet.copyOf(Iterables.concat(uses.values())));
    }

    /** Begins to write a snapshot. The one before must be finished or abandoned. */
    Writing begin(RecoveryResult.Snapshot snapshot) {
        if (snapshot.state().erasedAt() != erasedAt) {
            erasedAt = snapshot.state().erasedAt();
            lastStaleFile = pages.endFile();
            storage.reuseNoPresentFile();
        }
        return new Writing(snapshot);
    }

    /** One snapshot that is being written, slice by slice. Its head comes last, so a crash leaves only unused pages. */
    final class Writing {
        private final RecoveryResult.Snapshot snapshot;
        private final ArrayDeque<Page> unwritten = new ArrayDeque<>();

        /** The old places of the pages that it copies. */
        private final Map<Page, PageFiles.Location> moved = new LinkedHashMap<>();

        private boolean hasCompacted = isShortOfSpace;

        /** The store's count of damage when it last looked for unwritten pages. */
        private long seenDamageCount = -1;

        Writing(RecoveryResult.Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        RecoveryResult.Snapshot snapshot() {
            return snapshot;
        }

        /**
         * Writes about this many bytes. The result is empty while more is left. If the disk is full or has lost a page, the snapshot is
         * abandoned, and the log is kept for a later one.
         */
        Optional<Storage.Outcome> write(long bytes) {
            Optional<Storage.Outcome> end;
            try {
                end = writeSome(bytes);
            } catch (LostPageException e) { // The page files have noted the damage.
                end = Optional.of(Storage.Outcome.FAILED);
            }
            isShortOfSpace = end.equals(Optional.of(Storage.Outcome.NO_SPACE));
            if (isShortOfSpace) {
                moved.forEach(pages::moveBack);
            }
            return end;
        }

        private Optional<Storage.Outcome> writeSome(long bytes) {
            long left = bytes;
            while (hasUnwritten()) {
                if (left <= 0) {
                    return Optional.empty();
                }
                Page page = unwritten.remove();
                Storage.Outcome outcome = pages.write(page);
                if (outcome != Storage.Outcome.WRITTEN) {
                    return Optional.of(outcome);
                }
                left -= locate(page).bytes();
            }
            Set<Long> files = new TreeSet<>();
            List<ByteString> places = new ArrayList<>();
            for (List<Page> some : Lists.partition(snapshot.state().pages(), PLACES_PER_FRAME)) {
                places.add(places(some, files));
            }
            Storage.Outcome outcome = writeHead(files, places);
            if (outcome == Storage.Outcome.WRITTEN) {
                uses.put(snapshot.sequence(), files);
                newest = snapshot.state().pages();
                lastOldFile = pages.endFile();
            } else {
                storage.delete(name(snapshot.sequence()));
            }
            return Optional.of(outcome);
        }

        private PageFiles.Location locate(Page page) {
            return Objects.requireNonNull(pages.locate(page));
        }

        /** The pages of compacted files follow the new ones. If a page is found damaged meanwhile, it looks again. */
        private boolean hasUnwritten() {
            if (unwritten.isEmpty() && seenDamageCount != pages.damageCount()) {
                seenDamageCount = pages.damageCount();
                snapshot.state().pages().stream()
                        .filter(page -> pages.locate(page) == null)
                        .distinct()
                        .forEach(unwritten::add);
            }
            if (unwritten.isEmpty() && !hasCompacted) {
                hasCompacted = true;
                chooseCopies();
                unwritten.forEach(page -> moved.put(page, locate(page)));
                if (moved.values().stream().mapToLong(PageFiles.Location::bytes).sum() > SHARED_COPY_BYTES_MAX) {
                    pages.endFile();
                }
            }
            return !unwritten.isEmpty();
        }

        private void chooseCopies() {
            long newer = 0;
            for (Map.Entry<Long, PageFiles.Needed> file :
                    pages.needed(snapshot.state().pages()).descendingMap().entrySet()) {
                PageFiles.Needed needed = file.getValue();
                long size = pages.sizeOf(file.getKey());
                boolean isWasteful = needed.bytes < size / 3 || (size < SMALL_FILE_BYTES && needed.bytes <= newer);
                if ((isWasteful && file.getKey() <= lastOldFile)
                        || (needed.bytes < size && file.getKey() <= lastStaleFile)) {
                    unwritten.addAll(needed.pages);
                }
                unwritten.addAll(needed.withLostIndex);
                newer += needed.bytes;
            }
        }

        private Storage.Outcome writeHead(Set<Long> files, List<ByteString> places) {
            String file = name(snapshot.sequence());
            storage.delete(file);
            SnapshotProto header = SnapshotProto.newBuilder()
                    .setOwner(owner)
                    .setCheckpoint(MessageCodec.encode(snapshot.checkpoint()))
                    .setSummary(snapshot.state().summary())
                    .setPages(snapshot.state().pages().size())
                    .addAllFiles(files)
                    .setLastStaleFile(lastStaleFile)
                    .build();
            Frame frame = Chain.START.next(FrameKind.SNAPSHOT, header.toByteString());
            Storage.Outcome outcome = storage.append(file, frame.encode(Frame.OPENING));
            for (ByteString some : places) {
                if (outcome == Storage.Outcome.WRITTEN) {
                    frame = Chain.endingIn(frame).next(FrameKind.PIECE, some);
                    outcome = storage.append(file, frame.encode(Frame.OPENING));
                }
            }
            return outcome;
        }

        /** Encodes the places of some pages, and adds their files to a set. */
        private ByteString places(List<Page> some, Set<Long> files) {
            ByteBuffer places = ByteBuffer.allocate(some.size() * PLACE_BYTES);
            long file = -1;
            for (Page page : some) {
                PageFiles.Location at = locate(page);
                if (at.file() != file) {
                    file = at.file();
                    files.add(file);
                }
                page.digest().bytes().copyTo(places);
                places.putLong(file).putInt(at.offset()).putInt(at.bytes()).putInt(at.indexBytes());
                places.put((byte) (page.isReadOnDemand() ? 1 : 0));
            }
            return UnsafeByteOperations.unsafeWrap(places.array());
        }
    }

    /**
     * The snapshot to start from: the newest intact one that the log continues. Snapshots share most pages of their maps. If
     * none is intact and the log does not reach back to the genesis, it is the one that has lost the fewest of those.
     *
     * @param isDecided whether the log can execute this batch again. It has a gap before a state that was fetched
     */
    Optional<RecoveryResult.Snapshot> readBest(RecoveryResult.Cut cut, LongPredicate isDecided) {
        Optional<RecoveryResult.Snapshot> best = Optional.empty();
        for (long sequence : sequences().descendingSet()) {
            if (best.isEmpty()) {
                best = read(sequence);
            } else if (!best.get().lostPages().isEmpty()
                    && sequence >= cut.sequence()
                    && leadsTo(best.get(), sequence, isDecided)) {
                RecoveryResult.Snapshot later = best.get();
                best = Optional.of(read(sequence)
                        .filter(older ->
                                older.lostPages().size() < later.lostPages().size())
                        .orElse(later));
            }
        }
        best = best.filter(chosen ->
                chosen.lostPages().isEmpty() || !cut.equals(RecoveryResult.Cut.NONE) || !leadsTo(chosen, 0, isDecided));
        best.ifPresent(chosen -> {
            newest = chosen.state().pages();
            incomplete = chosen.lostPages().isEmpty() ? -1 : chosen.sequence();
            erasedAt = chosen.state().erasedAt();
            lastStaleFile = header(storage, chosen.sequence())
                    .map(SnapshotProto::getLastStaleFile)
                    .orElse(0L);
            sequences()
                    .headSet(chosen.sequence(), true)
                    .forEach(sequence -> header(storage, sequence)
                            .ifPresent(header -> uses.put(sequence, new TreeSet<>(header.getFilesList()))));
        });
        return best;
    }

    private static boolean leadsTo(RecoveryResult.Snapshot later, long from, LongPredicate isDecided) {
        return LongStream.rangeClosed(from + 1, later.sequence()).allMatch(isDecided);
    }

    /** As {@link #read(long)}, but verifies all pages, and relies on no checksum. */
    Optional<RecoveryResult.Snapshot> readUntrusted(long sequence) {
        pages.trustNothing();
        return read(sequence);
    }

    /** One snapshot, unless it has lost its head or a page that is needed to restore it. Its pages stay on the disk. */
    private Optional<RecoveryResult.Snapshot> read(long sequence) {
        List<Frame> head = frames(name(sequence));
        return ownHeader(head).flatMap(header -> read(sequence, header, head));
    }

    private Optional<RecoveryResult.Snapshot> read(long sequence, SnapshotProto header, List<Frame> head) {
        List<Page> found = new ArrayList<>();
        for (Frame piece : head.subList(1, head.size())) {
            ByteBuffer places = piece.payload().asReadOnlyByteBuffer();
            while (places.remaining() >= PLACE_BYTES) {
                Digest digest = new Digest(ByteString.copyFrom(places, Digest.BYTES));
                PageFiles.Location at =
                        new PageFiles.Location(places.getLong(), places.getInt(), places.getInt(), places.getInt());
                boolean isReadOnDemand = places.get() != 0;
                Page page = pages.find(digest, at, isReadOnDemand);
                if (!isReadOnDemand && page.isLost()) {
                    return Optional.empty();
                }
                found.add(page);
            }
        }
        return MessageCodec.decodeCertificate(header.getCheckpoint())
                .filter(checkpoint -> checkpoint.sequence() == sequence && found.size() == header.getPages())
                .map(checkpoint -> new RecoveryResult.Snapshot(checkpoint, new StateImage(header.getSummary(), found)));
    }

    private Optional<SnapshotProto> ownHeader(List<Frame> head) {
        return head.stream()
                .findFirst()
                .flatMap(SnapshotFiles::header)
                .filter(header -> header.getOwner().equals(owner));
    }

    /** The header of a snapshot's file, if that is intact. It may be of any owner. */
    static Optional<SnapshotProto> header(Storage storage, long sequence) {
        return Frame.at(storage.read(name(sequence)), 0, Frame.OPENING).flatMap(SnapshotFiles::header);
    }

    private static Optional<SnapshotProto> header(Frame opening) {
        if (opening.kind() != FrameKind.SNAPSHOT) {
            return Optional.empty();
        }
        try {
            return Optional.of(SnapshotProto.parseFrom(opening.payload()));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    /** The intact chain of frames at the beginning of a file. */
    private List<Frame> frames(String file) {
        ByteString bytes = storage.read(file);
        List<Frame> frames = new ArrayList<>();
        int offset = 0;
        Chain chain = Chain.START;
        Optional<Frame> next = Frame.at(bytes, offset, Frame.OPENING).filter(chain::fits);
        while (next.isPresent()) {
            frames.add(next.get());
            offset += next.get().bytes();
            next = Frame.at(bytes, offset, Frame.OPENING).filter(Chain.endingIn(next.get())::fits);
        }
        return frames;
    }
}
