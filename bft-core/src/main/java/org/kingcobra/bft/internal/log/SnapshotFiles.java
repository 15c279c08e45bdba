package org.kingcobra.bft.internal.log;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.log.Frame.Chain;
import org.kingcobra.bft.internal.log.Frame.FrameKind;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.wire.SnapshotProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.StateImage;

/**
 * A replica's snapshots. Each has a head file with its owner, its checkpoint and the digests of its pages. The pages
 * are in separate files that snapshots share, so a snapshot writes only the changed pages.
 *
 * <p>A page file is compacted when half of it is obsolete, or when it is no larger than all newer data. So there are
 * few files, and together they are at most twice as large as the state.
 */
final class SnapshotFiles {
    /** A page file ends at this size, and then stays while half of it is needed. */
    static final int FILE_BYTES = 64 << 20;

    private static final int PIECE_BYTES = 1 << 20;

    /** The file that holds a page, and the size of its frame. */
    private record Location(long file, int bytes) {}

    private final Storage storage;
    private final ByteString owner;
    /** The pages of the newest snapshot. */
    private Map<Digest, Location> locations = new LinkedHashMap<>();
    /** The page files of each snapshot. */
    private final TreeMap<Long, NavigableSet<Long>> uses = new TreeMap<>();

    private final TreeMap<Long, Long> fileBytes = new TreeMap<>();
    private long lastFile;

    SnapshotFiles(Storage storage, ByteString owner) {
        this.storage = storage;
        this.owner = owner;
        NavigableSet<Long> files = LogFiles.numbers(storage, LogFiles.PAGES);
        this.lastFile = files.isEmpty() ? 0 : files.last();
    }

    static String name(long sequence) {
        return LogFiles.name(LogFiles.SNAPSHOT, sequence);
    }

    NavigableSet<Long> sequences() {
        return LogFiles.numbers(storage, LogFiles.SNAPSHOT);
    }

    /** Forgets a snapshot, and returns the files that no other snapshot needs. */
    List<String> drop(long sequence) {
        List<String> files = new ArrayList<>();
        files.add(name(sequence));
        NavigableSet<Long> used = uses.remove(sequence);
        if (used != null) {
            TreeSet<Long> unused = new TreeSet<>(used);
            uses.values().forEach(unused::removeAll);
            unused.forEach(file -> files.add(LogFiles.name(LogFiles.PAGES, file)));
        }
        return files;
    }

    /** The page files that belong to no snapshot. A crash has left them. */
    List<String> unused() {
        TreeSet<Long> unused = new TreeSet<>(LogFiles.numbers(storage, LogFiles.PAGES));
        uses.values().forEach(unused::removeAll);
        return unused.stream().map(file -> LogFiles.name(LogFiles.PAGES, file)).toList();
    }

    /** Begins to write a snapshot. The one before must be finished or abandoned. */
    Writing begin(Recovered.Snapshot snapshot) {
        return new Writing(snapshot);
    }

    /** One snapshot that is being written, slice by slice. Its head comes last, so a crash leaves only unused pages. */
    final class Writing {
        private final ArrayDeque<Page> unwritten = new ArrayDeque<>();

        /** Pages that older files hold. */
        private final List<Page> shared = new ArrayList<>();

        private final Recovered.Snapshot snapshot;
        private final LinkedHashMap<Digest, Location> written;

        /** The bytes that this snapshot needs of each older file. */
        private final TreeMap<Long, Long> needed = new TreeMap<>();

        private final TreeMap<Long, Long> newFiles = new TreeMap<>();
        private Chain chain = Chain.START;
        private String openFile = "";

        Writing(Recovered.Snapshot snapshot) {
            this.snapshot = snapshot;
            this.written = Maps.newLinkedHashMapWithExpectedSize(
                    snapshot.state().pages().size());
            for (Page page : new LinkedHashSet<>(snapshot.state().pages())) {
                Location location = locations.get(page.digest());
                if (location == null) {
                    unwritten.add(page);
                } else {
                    written.put(page.digest(), location);
                    shared.add(page);
                    needed.merge(location.file(), (long) location.bytes(), Long::sum);
                }
            }
        }

        Recovered.Snapshot snapshot() {
            return snapshot;
        }

        /**
         * Writes about this many bytes. The result is empty while more is left. If the disk is full, the whole snapshot
         * is deleted.
         */
        Optional<Storage.Outcome> write(long bytes) {
            long left = bytes;
            Storage.Outcome outcome = Storage.Outcome.WRITTEN;
            while (outcome == Storage.Outcome.WRITTEN && hasUnwritten()) {
                if (left <= 0) {
                    return Optional.empty();
                }
                Page page = unwritten.remove();
                outcome = append(page);
                left -= Objects.requireNonNull(written.get(page.digest())).bytes();
            }
            outcome = outcome == Storage.Outcome.WRITTEN ? writeHead() : outcome;
            if (outcome == Storage.Outcome.WRITTEN) {
                finish();
            } else {
                abandon();
            }
            return Optional.of(outcome);
        }

        private void finish() {
            locations = written;
            uses.put(snapshot.sequence(), ImmutableSortedSet.copyOf(files()));
            fileBytes.putAll(newFiles);
            fileBytes.keySet().retainAll(files());
        }

        void abandon() {
            newFiles.keySet().forEach(file -> storage.delete(LogFiles.name(LogFiles.PAGES, file)));
            storage.delete(name(snapshot.sequence()));
        }

        /** The files to compact: half of each is obsolete, or it is no larger than all newer data. */
        private Set<Long> compacted() {
            long newer = newFiles.values().stream().mapToLong(bytes -> bytes).sum();
            TreeSet<Long> compacted = new TreeSet<>();
            for (Map.Entry<Long, Long> file : needed.descendingMap().entrySet()) {
                long size = fileBytes.getOrDefault(file.getKey(), 0L);
                if (file.getValue() < size / 2 || (size < FILE_BYTES && file.getValue() <= newer)) {
                    compacted.add(file.getKey());
                }
                newer += file.getValue();
            }
            return compacted;
        }

        /** The pages of compacted files follow the new pages. */
        private boolean hasUnwritten() {
            if (unwritten.isEmpty() && !shared.isEmpty()) {
                needed.keySet().removeAll(compacted());
                shared.removeIf(page -> needed.containsKey(
                        Objects.requireNonNull(locations.get(page.digest())).file()));
                unwritten.addAll(shared);
                shared.clear();
            }
            return !unwritten.isEmpty();
        }

        private Storage.Outcome append(Page page) {
            if (newFiles.isEmpty() || newFiles.lastEntry().getValue() >= FILE_BYTES) {
                lastFile++;
                openFile = LogFiles.name(LogFiles.PAGES, lastFile);
                newFiles.put(lastFile, 0L);
                chain = Chain.START;
            }
            Frame frame = chain.next(FrameKind.PIECE, page.bytes());
            chain = Chain.endingIn(frame);
            newFiles.merge(lastFile, (long) frame.bytes(), Long::sum);
            written.put(page.digest(), new Location(lastFile, frame.bytes()));
            return storage.append(openFile, frame.encode(Frame.OPENING));
        }

        Set<Long> files() {
            TreeSet<Long> files = new TreeSet<>(needed.navigableKeySet());
            files.addAll(newFiles.keySet());
            return files;
        }

        private Storage.Outcome writeHead() {
            List<Page> pages = snapshot.state().pages();
            String file = name(snapshot.sequence());
            storage.delete(file);
            SnapshotProto header = SnapshotProto.newBuilder()
                    .setOwner(owner)
                    .setCheckpoint(MessageCodec.encode(snapshot.checkpoint()))
                    .setSummary(snapshot.state().summary())
                    .setPages(pages.size())
                    .addAllFiles(files())
                    .build();
            Frame frame = Chain.START.next(FrameKind.SNAPSHOT, header.toByteString());
            Storage.Outcome outcome = storage.append(file, frame.encode(Frame.OPENING));
            int each = PIECE_BYTES / Digest.BYTES;
            for (int from = 0; from < pages.size() && outcome == Storage.Outcome.WRITTEN; from += each) {
                byte[] digests = new byte[Math.min(each, pages.size() - from) * Digest.BYTES];
                for (int at = 0; at < digests.length; at += Digest.BYTES) {
                    pages.get(from + at / Digest.BYTES).digest().bytes().copyTo(digests, at);
                }
                frame = Chain.endingIn(frame).next(FrameKind.PIECE, UnsafeByteOperations.unsafeWrap(digests));
                outcome = storage.append(file, frame.encode(Frame.OPENING));
            }
            return outcome;
        }
    }

    /** The newest snapshot that is intact. */
    Optional<Recovered.Snapshot> readNewest() {
        Optional<Recovered.Snapshot> newest = Optional.empty();
        for (long sequence : sequences().descendingSet()) {
            List<Frame> head = frames(name(sequence));
            Optional<SnapshotProto> header = ownHeader(head);
            if (header.isPresent() && newest.isEmpty()) {
                newest = read(sequence, header.get(), head);
            }
            if (newest.isPresent() && header.isPresent()) {
                uses.put(sequence, new TreeSet<>(header.get().getFilesList()));
            }
        }
        return newest;
    }

    /** One snapshot, if it is intact. */
    Optional<Recovered.Snapshot> read(long sequence) {
        List<Frame> head = frames(name(sequence));
        return ownHeader(head).flatMap(header -> read(sequence, header, head));
    }

    private Optional<Recovered.Snapshot> read(long sequence, SnapshotProto header, List<Frame> head) {
        Pages found = new Pages(); // Only its own files count: those of a newer, torn snapshot will be deleted.
        Optional<Certificate> checkpoint = MessageCodec.decodeCertificate(header.getCheckpoint())
                .filter(certificate -> certificate.sequence() == sequence);
        header.getFilesList().forEach(found::read);
        List<Page> pages = new ArrayList<>();
        LinkedHashMap<Digest, Location> known = new LinkedHashMap<>();
        for (Frame piece : head.subList(1, head.size())) {
            for (int at = 0; at + Digest.BYTES <= piece.payload().size(); at += Digest.BYTES) {
                Digest digest = new Digest(piece.payload().substring(at, at + Digest.BYTES));
                Page page = found.pages.get(digest);
                if (page == null) {
                    return Optional.empty();
                }
                pages.add(page);
                known.put(digest, Objects.requireNonNull(found.locations.get(digest)));
            }
        }
        if (checkpoint.isEmpty() || pages.size() != header.getPages()) {
            return Optional.empty();
        }
        locations = known;
        header.getFilesList().forEach(file -> fileBytes.put(file, found.files.getOrDefault(file, 0L)));
        return Optional.of(new Recovered.Snapshot(checkpoint.get(), new StateImage(header.getSummary(), pages)));
    }

    /** The contents of page files. Each file is read once. */
    private final class Pages {
        private final LinkedHashMap<Digest, Page> pages = new LinkedHashMap<>();
        private final LinkedHashMap<Digest, Location> locations = new LinkedHashMap<>();
        private final TreeMap<Long, Long> files = new TreeMap<>();

        void read(long file) {
            if (files.containsKey(file)) {
                return;
            }
            long bytes = 0;
            for (Frame frame : frames(LogFiles.name(LogFiles.PAGES, file))) {
                Page page = Page.of(frame.payload());
                pages.put(page.digest(), page);
                locations.put(page.digest(), new Location(file, frame.bytes()));
                bytes += frame.bytes();
            }
            files.put(file, bytes);
        }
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
