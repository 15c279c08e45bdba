package org.kingcobra.mac.ledger;

import static org.kingcobra.bft.model.Invariants.check;
import static org.kingcobra.mac.ledger.PackedBlock.WORDS;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.ReplicatedCollection;

/**
 * Records of 32 bytes, only ever appended, each with a proof that it is there. Blocks of records are the leaves of a
 * Merkle mountain range. The newest records are plain words. Older ones are sealed into immutable pages of
 * {@link PackedBlock}s, which checkpoints share without a copy.
 */
final class RecordLog implements ReplicatedCollection, Journal.Undoable {
    static final int RECORD_BYTES = WORDS * Long.BYTES;
    /** Records a leaf: a proof carries 1 KiB of neighbours. */
    static final int BLOCK_RECORDS = 32;
    /** Records that one log can hold in memory. */
    static final int RECORDS_MAX = 1 << 29;

    /** The packed blocks of one page. Block i lies between borders i and i + 1. */
    @SuppressWarnings("ArrayRecordComponent") // private, never compared, and read in place
    private record Sealed(byte[] bytes, int[] borders, Page page) {
        long word(int index, int word) {
            return PackedBlock.word(bytes, borders[index / BLOCK_RECORDS], index % BLOCK_RECORDS, word);
        }
    }

    private final Journal journal;
    private final MerkleMountainRange tree = new MerkleMountainRange();
    private final ProofHashing hashing = new ProofHashing();
    private final int pageRecords;
    private final List<Sealed> sealed = new ArrayList<>();
    /**
     * A ring with the records after the sealed ones. It holds two pages, so that refused commands cannot make the log
     * seal and unseal one page again and again.
     */
    private long[] open = new long[BLOCK_RECORDS * WORDS];

    private byte[] scratch = {};
    private int sealedRecords;
    private int size;
    private long journaledEpoch = -1;

    RecordLog(Journal journal) {
        this.journal = journal;
        this.pageRecords = Math.max(BLOCK_RECORDS, journal.pageBytes() / RECORD_BYTES);
    }

    int size() {
        return size;
    }

    /** Appends one record and returns its index. */
    int append(long first, long second, long third, long fourth) {
        journalRecords(1);
        int at = nextPlace();
        open[at] = first;
        open[at + 1] = second;
        open[at + 2] = third;
        open[at + 3] = fourth;
        return size++;
    }

    /** Appends the first so many records of four words each, and returns the index of the first. */
    int appendAll(long[] words, int count) {
        journalRecords(count);
        int first = size;
        while (size < first + count) {
            int at = nextPlace();
            int records = Math.min(first + count - size, BLOCK_RECORDS - size % BLOCK_RECORDS);
            System.arraycopy(words, (size - first) * WORDS, open, at, records * WORDS);
            size += records;
        }
        return first;
    }

    private void journalRecords(int count) {
        boolean isFirst = journaledEpoch != journal.epoch();
        if (isFirst) {
            journal.record(this, -1, size);
            journaledEpoch = journal.epoch();
        }
        journal.countNumbers(isFirst ? count - 1 : count);
    }

    private int nextPlace() {
        check(size < RECORDS_MAX, "a log is full at %s records of %s", size, RECORDS_MAX);
        if ((size - sealedRecords) * WORDS == open.length) {
            makeRoom();
        }
        return place(size);
    }

    private int place(int index) {
        return (index * WORDS) & (open.length - 1);
    }

    private void makeRoom() {
        if (open.length < 2 * pageRecords * WORDS) {
            open = Arrays.copyOf(open, 2 * open.length);
            return;
        }
        Sealed page = pack(sealedRecords);
        int[] borders = page.borders();
        for (int block = tree.leaves() - sealedRecords / BLOCK_RECORDS; block + 1 < borders.length; block++) {
            tree.append(hashing.leaf(page.bytes(), borders[block], borders[block + 1]));
        }
        sealed.add(page);
        sealedRecords += pageRecords;
    }

    /** The page that starts at an open record. */
    private Sealed pack(int first) {
        int blocks = (Math.min(pageRecords, size - first) + BLOCK_RECORDS - 1) / BLOCK_RECORDS;
        if (scratch.length < blocks * PackedBlock.bytesMax(BLOCK_RECORDS)) {
            scratch = new byte[blocks * PackedBlock.bytesMax(BLOCK_RECORDS)];
        }
        int[] borders = new int[blocks + 1];
        for (int block = 0; block < blocks; block++) {
            int index = first + block * BLOCK_RECORDS;
            borders[block + 1] = PackedBlock.pack(
                    open, place(index), Math.min(BLOCK_RECORDS, size - index), scratch, borders[block]);
        }
        byte[] bytes = Arrays.copyOf(scratch, borders[blocks]);
        return new Sealed(bytes, borders, Page.of(UnsafeByteOperations.unsafeWrap(bytes)));
    }

    /** One of the four words of a record. */
    long word(int index, int word) {
        check(index >= 0 && index < size, "record %s of %s", index, size);
        return index >= sealedRecords
                ? open[place(index) + word]
                : sealed.get(index / pageRecords).word(index % pageRecords, word);
    }

    @Override
    public void undo(long index, long oldNumber, @Nullable Object key, @Nullable Object oldValue) {
        truncate((int) oldNumber);
    }

    private void truncate(int newSize) {
        if (newSize < sealedRecords) {
            int first = newSize - newSize % pageRecords;
            for (int i = 0; i < (newSize - first) * WORDS; i++) {
                open[place(first) + i] = word(first + i / WORDS, i % WORDS);
            }
            sealed.subList(first / pageRecords, sealed.size()).clear();
            sealedRecords = first;
        }
        size = newSize;
        tree.truncate(Math.min(tree.leaves(), size / BLOCK_RECORDS));
    }

    @Override
    public Digest root() {
        hashFullBlocks();
        return hashing.root(size, tree.peaks(), tail());
    }

    RecordProof proof(int index) {
        check(index >= 0 && index < size, "record %s of %s", index, size);
        hashFullBlocks();
        int block = index / BLOCK_RECORDS;
        List<Digest> path = block < tree.leaves() ? tree.path(block) : List.of();
        return new RecordProof(index, size, records(block * BLOCK_RECORDS), path, tree.peaks(), tail());
    }

    private void hashFullBlocks() {
        for (int block = tree.leaves(); block < size / BLOCK_RECORDS; block++) {
            tree.append(hashing.leaf(open, place(block * BLOCK_RECORDS), BLOCK_RECORDS));
        }
    }

    private Digest tail() {
        int records = size % BLOCK_RECORDS;
        return records == 0 ? Digest.ZERO : hashing.leaf(open, place(size - records), records);
    }

    /** The records of one block, 32 bytes each. */
    private ByteString records(int first) {
        ByteBuffer bytes = ByteBuffer.allocate(Math.min(BLOCK_RECORDS, size - first) * RECORD_BYTES);
        for (int i = 0; bytes.hasRemaining(); i++) {
            bytes.putLong(word(first + i / WORDS, i % WORDS));
        }
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }

    @Override
    public List<Page> pages() {
        List<Page> pages = new ArrayList<>(sealed.size() + 2);
        sealed.forEach(page -> pages.add(page.page()));
        for (int first = sealedRecords; first < size; first += pageRecords) {
            pages.add(pack(first).page());
        }
        return pages;
    }

    /** The root that proofs lead to. */
    @Override
    public Optional<Digest> ownRoot() {
        return Optional.of(root());
    }

    @Override
    public void restore(List<Page> given) throws MalformedStateException {
        truncate(0);
        for (Page page : given) {
            int first = size;
            ByteString bytes = page.bytes();
            unpack(bytes.toByteArray());
            if (first % pageRecords != 0
                    || size == first
                    || !pack(first).page().bytes().equals(bytes)) {
                throw new MalformedStateException("expected pages of " + pageRecords
                        + " records in their shortest form, got another at record " + first);
            }
        }
    }

    private void unpack(byte[] page) throws MalformedStateException {
        int sizeMax = Math.min(RECORDS_MAX, size + pageRecords);
        int start = 0;
        while (start < page.length) {
            int end = PackedBlock.end(page, start, Math.min(BLOCK_RECORDS, sizeMax - size));
            if (end < 0) {
                throw new MalformedStateException("expected a block of records at record " + size);
            }
            for (int i = 0; i < PackedBlock.records(page, start); i++) {
                int at = nextPlace();
                for (int word = 0; word < WORDS; word++) {
                    open[at + word] = PackedBlock.word(page, start, i, word);
                }
                size++;
            }
            start = end;
        }
    }
}
