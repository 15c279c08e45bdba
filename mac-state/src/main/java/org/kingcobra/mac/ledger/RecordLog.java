package org.kingcobra.mac.ledger;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.DensePages;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.ReplicatedCollection;

/**
 * Records of 32 bytes, only ever appended, each with a proof that it is there. Blocks of records are leaves of a
 * Merkle mountain range. Each is hashed once, when it is full, so that no root has to wait for many.
 */
final class RecordLog implements ReplicatedCollection, Journal.Undoable {
    static final int RECORD_BYTES = 32;
    /** Records a leaf: at 32, hashing costs some 25 ns a record and a proof carries 1 KiB of neighbours. */
    static final int BLOCK_RECORDS = 32;
    /** Records that one log can hold in memory: 16 GiB of them. */
    static final int RECORDS_MAX = 1 << 29;

    private static final int WORDS = RECORD_BYTES / Long.BYTES;
    private static final int SEGMENT_RECORDS = Journal.PAGE_BYTES / RECORD_BYTES;
    private static final int SEGMENT_WORDS = SEGMENT_RECORDS * WORDS;
    private static final long[] EMPTY = {};

    private final Journal journal;
    private final MerkleMountainRange tree = new MerkleMountainRange();
    private final ProofHashing hashing = new ProofHashing();
    private final DensePages pages = new DensePages(this::page);
    /** Each within one segment. */
    private final int pageRecords;

    private long[][] segments = {new long[BLOCK_RECORDS * WORDS]};
    private int size;

    RecordLog(Journal journal) {
        this.journal = journal;
        this.pageRecords = journal.pageBytes() / RECORD_BYTES;
    }

    int size() {
        return size;
    }

    /** Appends one record and returns its index. */
    int append(long first, long second, long third, long fourth) {
        check(size < RECORDS_MAX, "a log is full at %s records of %s", size, RECORDS_MAX);
        journal.record(this, -1, size);
        pages.changing(size / pageRecords);
        int at = size % SEGMENT_RECORDS * WORDS;
        long[] words = segmentWithRoom(size / SEGMENT_RECORDS, at + WORDS);
        words[at] = first;
        words[at + 1] = second;
        words[at + 2] = third;
        words[at + 3] = fourth;
        size++;
        if (size % BLOCK_RECORDS == 0) {
            hashFullBlocks();
        }
        return size - 1;
    }

    /** The segment, made larger where it has no room for so many words: a log of few records takes little memory. */
    private long[] segmentWithRoom(int segment, int words) {
        if (segment == segments.length) {
            segments = Arrays.copyOf(segments, segments.length * 2);
            Arrays.fill(segments, segment, segments.length, EMPTY);
        }
        int room = segments[segment].length;
        if (room < words) {
            segments[segment] = Arrays.copyOf(segments[segment], Math.max(words, Math.min(room * 2, SEGMENT_WORDS)));
        }
        return segments[segment];
    }

    /** One of the four words of a record. */
    long word(int index, int word) {
        check(index >= 0 && index < size, "record %s of %s", index, size);
        return segments[index / SEGMENT_RECORDS][index % SEGMENT_RECORDS * WORDS + word];
    }

    @Override
    public void undo(long index, long oldNumber, @Nullable Object key, @Nullable Object oldValue) {
        pages.changing((int) oldNumber / pageRecords, size / pageRecords);
        size = (int) oldNumber;
        if (tree.leaves() > size / BLOCK_RECORDS) {
            tree.truncate(size / BLOCK_RECORDS);
        }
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
        return new RecordProof(index, size, ByteString.copyFrom(block(block)), path, tree.peaks(), tail());
    }

    private void hashFullBlocks() {
        for (int block = (int) tree.leaves(); block < size / BLOCK_RECORDS; block++) {
            tree.append(hashing.leaf(block(block)));
        }
    }

    private Digest tail() {
        return size % BLOCK_RECORDS == 0 ? Digest.ZERO : hashing.leaf(block(size / BLOCK_RECORDS));
    }

    private ByteBuffer block(int block) {
        int first = block * BLOCK_RECORDS;
        return bytes(first, Math.min(BLOCK_RECORDS, size - first));
    }

    /** Records of one segment. */
    private ByteBuffer bytes(int first, int count) {
        ByteBuffer bytes = ByteBuffer.allocate(count * RECORD_BYTES);
        long[] words = segments[first / SEGMENT_RECORDS];
        bytes.asLongBuffer().put(words, first % SEGMENT_RECORDS * WORDS, count * WORDS);
        return bytes;
    }

    private ByteString page(int page) {
        int first = page * pageRecords;
        return UnsafeByteOperations.unsafeWrap(bytes(first, Math.min(pageRecords, size - first)));
    }

    @Override
    public List<Page> pages() {
        return pages.all((size + pageRecords - 1) / pageRecords);
    }

    /** The root that proofs lead to. */
    @Override
    public Optional<Digest> ownRoot() {
        return Optional.of(root());
    }

    @Override
    public void restore(List<Page> given) throws MalformedStateException {
        pages.changing(0, size / pageRecords);
        size = 0;
        tree.truncate(0);
        for (int i = 0; i < given.size(); i++) {
            ByteString page = given.get(i).bytes();
            int records = page.size() / RECORD_BYTES;
            boolean isWhole = i + 1 < given.size() ? records == pageRecords : records <= pageRecords && records > 0;
            if (!isWhole || page.size() % RECORD_BYTES != 0) {
                throw new MalformedStateException("expected records of 32 bytes, got a page of " + page.size());
            }
            int at = size % SEGMENT_RECORDS * WORDS;
            long[] words = segmentWithRoom(size / SEGMENT_RECORDS, at + records * WORDS);
            page.asReadOnlyByteBuffer().asLongBuffer().get(words, at, records * WORDS);
            size = Math.addExact(size, records);
        }
        pages.adopt(given);
    }
}
