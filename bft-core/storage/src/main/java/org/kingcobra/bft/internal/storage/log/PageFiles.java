package org.kingcobra.bft.internal.storage.log;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.PageStore;
import org.kingcobra.bft.internal.storage.store.PageIndex;
import org.kingcobra.bft.model.Digest;

/**
 * A content-addressed store for the pages into which the replicated state is divided.
 *
 * <p>Snapshots, on-disk maps and state transfers share the store, and look pages up by digest. A file is a plain
 * concatenation of pages. A page of a map is followed by its {@link PageIndex}, and a checksum over the page's digest and
 * that index. Each snapshot's head file records where its pages are.
 *
 * <p>A start reads no page of a map that the {@link IntactMarker} covers. Reads and scrubbing reveal corruption, by digests and
 * checksums. A damaged page is lost until an equal one is put. A damaged index is derived from its page again.
 */
public final class PageFiles implements PageStore {
    /** A file ends at this size, or with a snapshot. */
    static final int FILE_BYTES = 64 << 20;

    private static final int UNWRITTEN_PAGES_MAX = 64;

    /**
     * The place of a page.
     *
     * @param indexBytes the size of the index and checksum that follow the page; 0 if it needs none, or {@link #INDEX_LOST}
     */
    record Location(long file, int offset, int bytes, int indexBytes) {
        static final int INDEX_LOST = -1;

        /** The size of the page and its index. */
        long storedBytes() {
            return (long) bytes + Math.max(0, indexBytes);
        }

        Location withIndexBytes(int other) {
            return new Location(file, offset, bytes, other);
        }
    }

    /**
     * A page that a read has found damaged or gone.
     *
     * @param isOnlyIndex whether the page itself is intact, and can still be read
     */
    public record Damage(Page page, LostPageException cause, boolean isOnlyIndex) {}

    /** The distinct pages that a snapshot needs of one file. */
    static final class Needed {
        final List<Page> pages = new ArrayList<>();
        final List<Page> withLostIndex = new ArrayList<>();
        long bytes;
    }

    /** A file that is not being deleted. */
    private static final class PageFile {
        private final String name;
        private long bytes;

        /** The last pass that has met a page in it. */
        private long pass;

        PageFile(String name) {
            this.name = name;
        }
    }

    private final Storage storage;
    private final Map<Digest, StoredPage> byDigest = new LinkedHashMap<>();

    /** The pages that have found no space. They stay in the heap, and the replica stops voting. */
    private final ArrayDeque<StoredPage> unwritten = new ArrayDeque<>();

    private final ScrubSchedule scrubSchedule = new ScrubSchedule();

    private final TreeMap<Long, PageFile> files = new TreeMap<>();
    private final PageFile unknownFile = new PageFile("its page files");
    private final IntactMarker marker;
    private final List<Damage> damages = new ArrayList<>();

    /** {@link #find} verifies the pages of maps only in later files. */
    private long lastTrustedFile;

    /** Whether the files are another replica's, or otherwise in doubt. They are then only read. */
    private boolean isUntrusted;

    private int pageBytes = Journal.PAGE_BYTES;
    private long lastFile;
    private @Nullable PageFile openFile;
    private long damageCount;

    /** Counts the passes over many pages. A pass stamps what it meets, and so needs no set. */
    private long pass;

    PageFiles(Storage storage) {
        this.storage = storage;
        for (long number : LogFiles.numbers(storage, LogFiles.PAGES)) {
            PageFile file = new PageFile(name(number));
            file.bytes = storage.size(file.name);
            files.put(number, file);
        }
        marker = new IntactMarker(storage);
        lastTrustedFile = marker.lastFile();
        lastFile = Math.max(lastTrustedFile, files.isEmpty() ? 0 : files.lastKey());
    }

    /** Sets the group's page size, on which the indexes of further pages depend. */
    public void setPageBytes(int bytes) {
        pageBytes = bytes;
    }

    /** Verifies every page that is found from now on, and uses no stored index, because anybody can forge a checksum. */
    void trustNothing() {
        isUntrusted = true;
    }

    static String name(long file) {
        return LogFiles.name(LogFiles.PAGES, file);
    }

    /** An equal page that was lost is repaired by this one. */
    @Override
    public Page put(Page page) {
        StoredPage stored = byDigest.computeIfAbsent(page.digest(), StoredPage::new);
        if (stored.isLost()) {
            stored.waiting = page.bytes();
            unwritten.add(stored);
            flush();
        }
        return stored.page;
    }

    /** Tries again to write the pages that found no space, and returns whether all are written. */
    boolean flush() {
        while (!unwritten.isEmpty()) {
            StoredPage next = unwritten.element();
            if (next.waiting != null && append(next, next.waiting, /* isIndexed= */ true) != Storage.Outcome.WRITTEN) {
                return false;
            }
            unwritten.remove();
        }
        return true;
    }

    /** Whether so many pages wait for space that the replica must neither execute nor download. */
    boolean isBackedUp() {
        return !flush() && unwritten.size() >= UNWRITTEN_PAGES_MAX;
    }

    /** Writes a page to the newest file, even if an older one has it. All later reads go there. */
    Storage.Outcome write(Page page) {
        ByteString bytes = page.bytes();
        return append(byDigest.computeIfAbsent(page.digest(), StoredPage::new), bytes, page.isReadOnDemand());
    }

    private Storage.Outcome append(StoredPage stored, ByteString bytes, boolean isIndexed) {
        if (openFile == null || openFile.bytes >= FILE_BYTES) {
            lastFile++;
            openFile = new PageFile(name(lastFile));
        }
        PageFile file = openFile;
        Location at = new Location(lastFile, (int) file.bytes, bytes.size(), 0);
        Storage.Outcome outcome = append(file, bytes);
        if (outcome != Storage.Outcome.WRITTEN) {
            return outcome;
        }
        ByteString index = isIndexed ? PageIndex.encode(bytes, pageBytes) : ByteString.EMPTY;
        if (!index.isEmpty()) {
            ByteString checked = index.concat(stored.checksum(index));
            outcome = append(file, checked);
            at = at.withIndexBytes(outcome == Storage.Outcome.WRITTEN ? checked.size() : Location.INDEX_LOST);
        }
        stored.place(at);
        return outcome;
    }

    private Storage.Outcome append(PageFile file, ByteString bytes) {
        Storage.Outcome outcome = storage.append(file.name, bytes);
        if (outcome == Storage.Outcome.WRITTEN) {
            files.put(lastFile, file);
            file.bytes += bytes.size();
        } else if (outcome == Storage.Outcome.FAILED) {
            if (!files.containsKey(lastFile)) {
                storage.delete(file.name);
            }
            file.bytes += bytes.size(); // At most. The end of the file is unknown now.
            openFile = null;
        }
        return outcome;
    }

    /** Lets the next page begin a new file, and returns the number of the last one. */
    long endFile() {
        openFile = null;
        return lastFile;
    }

    long sizeOf(long file) {
        PageFile found = files.get(file);
        return found == null ? 0 : found.bytes;
    }

    /** Most pages of a large state come from this store, and need no lookup. */
    private @Nullable StoredPage storedOf(Page page) {
        return page.source() instanceof StoredPage stored && stored.isWrittenIn(this)
                ? stored
                : byDigest.get(page.digest());
    }

    /** Where a page is written; null if it is not. */
    @Nullable
    Location locate(Page page) {
        StoredPage stored = storedOf(page);
        return stored == null ? null : stored.location;
    }

    /** The bytes that these written pages need of each file, by its number. */
    NavigableMap<Long, Needed> needed(List<Page> pages) {
        TreeMap<Long, Needed> byFile = new TreeMap<>();
        Needed needed = new Needed();
        long file = -1;
        pass++;
        for (Page page : pages) {
            StoredPage stored = requireNonNull(storedOf(page));
            Location at = requireNonNull(stored.location);
            if (stored.pass != pass) {
                stored.pass = pass;
                needed = at.file == file ? needed : byFile.computeIfAbsent(at.file, _ -> new Needed());
                file = at.file;
                needed.bytes += at.storedBytes();
                (at.indexBytes == Location.INDEX_LOST ? needed.withLostIndex : needed.pages).add(page);
            }
        }
        return byFile;
    }

    /**
     * The page that a snapshot's head names. It is {@link Page#isLost lost} if it is known not to lie there intact. Damage in
     * a file that should be intact has all pages verified, also those that were found before.
     *
     * @param isReadOnDemand if not, the page is always verified, and an error of the device is thrown. The page may be intact,
     *     and its loss would cost all votes
     */
    Page find(Digest digest, Location location, boolean isReadOnDemand) {
        StoredPage stored = byDigest.computeIfAbsent(digest, StoredPage::new);
        if (!stored.isLost()) {
            return stored.page;
        }
        boolean isTrusted = !isUntrusted && location.file <= lastTrustedFile;
        long size = sizeOf(location.file);
        if (location.offset >= 0 && location.bytes >= 0 && (long) location.offset + location.bytes <= size) {
            stored.place(isUntrusted ? location.withIndexBytes(0) : location);
            if (!isReadOnDemand || !isTrusted || location.offset + location.storedBytes() > size) {
                stored.verifyAtStart();
            }
        }
        if (!isReadOnDemand && stored.isLost() && stored.error != null) {
            throw stored.error;
        }
        if (isTrusted && stored.isLost() && lastTrustedFile > 0) {
            lastTrustedFile = 0;
            byDigest.values().forEach(StoredPage::verifyAtStart);
        }
        return stored.page;
    }

    /** The files up to this one are synced, and hold a whole snapshot. The next start trusts them, unless this run finds damage. */
    void markIntact(long file) {
        if (damageCount == 0) {
            marker.advanceTo(file);
        }
    }

    /** Has the next start verify all pages. */
    void markDamaged() {
        if (!isUntrusted) {
            marker.delete();
        }
    }

    /** Reads a copied page from its old place again, if that file is still there. The copy can then be deleted. */
    void moveBack(Page page, Location old) {
        StoredPage stored = storedOf(page);
        if (stored != null && files.containsKey(old.file)) {
            stored.place(old);
        }
    }

    /**
     * Forgets the pages that are no longer used, and returns the files that may be deleted.
     *
     * @param inUse passes on each page that may still be read
     * @param named the files that the heads of snapshots name
     */
    List<String> collect(Consumer<Consumer<Page>> inUse, Set<Long> named) {
        pass++;
        inUse.accept(page -> {
            StoredPage stored = storedOf(page);
            if (stored != null) {
                stored.pass = pass;
            }
        });
        for (Iterator<StoredPage> all = byDigest.values().iterator(); all.hasNext(); ) {
            StoredPage stored = all.next();
            if (stored.pass != pass) {
                all.remove();
                stored.location = null;
                stored.waiting = null;
            } else if (stored.location != null) {
                stored.file.pass = pass;
            }
        }
        unwritten.removeIf(stored -> stored.waiting == null);
        Map<Long, PageFile> unused =
                Maps.filterEntries(files, file -> file.getValue().pass != pass && !named.contains(file.getKey()));
        List<String> names = unused.values().stream().map(file -> file.name).toList();
        openFile = unused.containsKey(lastFile) ? null : openFile;
        unused.clear();
        return names;
    }

    /** Verifies the pages that are due, so that damage is found before a command meets it. The time must not go back. */
    public void scrub(long epochMicros) {
        for (Digest due : scrubSchedule.takeDue(epochMicros / 1_000_000, byDigest.keySet())) {
            StoredPage stored = byDigest.get(due);
            if (stored != null && stored.verified().isPresent()) {
                var _ = stored.storedIndex();
            }
        }
    }

    /** The damage that was found since the last call. A service may have caught its exception, so the replica asks here. */
    public List<Damage> takeDamages() {
        List<Damage> taken = damages.isEmpty() ? List.of() : List.copyOf(damages);
        damages.clear();
        return taken;
    }

    /** Whether a page or an index was lost since the start. */
    public boolean hasFoundDamage() {
        return damageCount > 0;
    }

    /** How many pages and indexes were lost since the start. */
    long damageCount() {
        return damageCount;
    }

    private void report(Damage damage) {
        damageCount++;
        damages.add(damage);
        markDamaged();
    }

    /** One page, wherever it lies now. */
    private final class StoredPage implements Page.Source {
        private final Digest digest;
        private final Page page = Page.from(this);
        private @Nullable Location location;
        private @Nullable ByteString waiting;
        private PageFile file = unknownFile;
        private @Nullable UncheckedIOException error;

        /** The last pass that has met it. */
        private long pass;

        StoredPage(Digest digest) {
            this.digest = digest;
        }

        void place(Location at) {
            location = at;
            file = files.getOrDefault(at.file, unknownFile);
            waiting = null;
            error = null;
        }

        boolean isWrittenIn(PageFiles store) {
            return store == PageFiles.this && location != null;
        }

        @Override
        public Digest digest() {
            return digest;
        }

        @Override
        public boolean isLost() {
            return location == null && waiting == null;
        }

        @Override
        public ByteString bytes() {
            return waiting != null ? waiting : verified().orElseThrow(this::lost);
        }

        /** A damaged page counts as lost from now on. */
        Optional<ByteString> verified() {
            if (location == null) {
                return Optional.empty();
            }
            Optional<ByteString> bytes = readPage(location);
            if (bytes.isEmpty()) {
                location = null;
                report(new Damage(page, lost(), /* isOnlyIndex= */ false));
            }
            return bytes;
        }

        /** The start reports lost pages itself, because it may choose a snapshot that does not need them. */
        void verifyAtStart() {
            if (location != null && readPage(location).isEmpty()) {
                location = null;
            } else if (location != null
                    && location.indexBytes > 0
                    && readIndex(location).isEmpty()) {
                location = location.withIndexBytes(Location.INDEX_LOST);
                damages.add(damagedIndex());
            }
        }

        @Override
        public ByteString storedIndex() {
            Location at = location;
            if (at == null || at.indexBytes <= 0) {
                return ByteString.EMPTY;
            }
            ByteString index = readIndex(at);
            if (index.isEmpty() && verified().isPresent()) {
                location = at.withIndexBytes(Location.INDEX_LOST);
                report(damagedIndex());
            }
            return index;
        }

        private Optional<ByteString> readPage(Location at) {
            ByteString bytes = UnsafeByteOperations.unsafeWrap(unverified(0, at.bytes));
            return Digest.of(bytes).equals(digest) ? Optional.of(bytes) : Optional.empty();
        }

        /** Empty unless it is intact. */
        private ByteString readIndex(Location at) {
            ByteString checked = UnsafeByteOperations.unsafeWrap(unverified(at.bytes, at.indexBytes));
            ByteString index = checked.substring(0, Math.max(0, checked.size() - Integer.BYTES));
            return checked.size() == at.indexBytes && checked.endsWith(checksum(index)) ? index : ByteString.EMPTY;
        }

        /** It covers the digest, so the intact index of another page does not pass. */
        ByteString checksum(ByteString index) {
            CRC32C crc = new CRC32C();
            crc.update(digest.bytes().toByteArray());
            crc.update(index.toByteArray());
            return UnsafeByteOperations.unsafeWrap(Ints.toByteArray((int) crc.getValue()));
        }

        private Damage damagedIndex() {
            return new Damage(
                    page,
                    new LostPageException("the index of " + this + " is damaged: check the disk", error),
                    /* isOnlyIndex= */ true);
        }

        @Override
        public byte[] unverified(int offset, int length) {
            if (location == null) {
                return bytes().substring(offset, offset + length).toByteArray();
            }
            try {
                return storage.read(file.name, location.offset + offset, length);
            } catch (UncheckedIOException e) {
                error = e; // A bad sector is damage like any other.
                return new byte[0];
            }
        }

        private LostPageException lost() {
            return new LostPageException(
                    this + (error == null ? " is damaged or gone" : " is unreadable (" + error.getMessage() + ")")
                            + ": check the disk",
                    error);
        }

        @Override
        public String toString() {
            return page + " in " + file.name;
        }
    }
}
