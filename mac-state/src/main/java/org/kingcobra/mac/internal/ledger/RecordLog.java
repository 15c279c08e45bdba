package org.kingcobra.mac.internal.ledger;

import static org.kingcobra.bft.model.Invariants.check;
import static org.kingcobra.mac.internal.format.PackedBlock.BLOCK_RECORDS;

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
import org.kingcobra.bft.state.MerkleHashing;
import org.kingcobra.bft.state.MerkleLog;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.ReplicatedCollection;
import org.kingcobra.mac.internal.format.PackedBlock;
import org.kingcobra.mac.ledger.RecordProof;

/**
 * An append-only log of records with a few 32-bit fields, with an inclusion proof for each. Full blocks of records are
 * packed, and are the leaves of a {@link MerkleLog}.
 */
final class RecordLog implements ReplicatedCollection, Journal.Undoable {

    private final Journal journal;
    private final MerkleLog blocks;
    private final MerkleHashing hashing = new MerkleHashing();
    private final byte[] packed;

    /** The records after the last full block, as one column for each field. */
    private final int[][] tail;

    private int tailRecords;
    private long journaledEpoch = -1;

    // the block and the record that were read last
    private byte[] cachedBlock = {};
    private final int[][] cachedRecord;
    private long cachedIndex = -1;

    RecordLog(Journal journal, MerkleLog blocks, int fields) {
        this.journal = journal;
        this.blocks = blocks;
        packed = new byte[PackedBlock.bytesMax(fields)];
        tail = new int[fields][BLOCK_RECORDS];
        cachedRecord = new int[fields][1];
    }

    long size() {
        return blocks.size() * BLOCK_RECORDS + tailRecords;
    }

    boolean isInTileFile(long index) {
        return index / BLOCK_RECORDS < blocks.firstResident();
    }

    /** Appends one record and returns its index. */
    long append(int... fields) {
        journalRecords(1);
        for (int field = 0; field < tail.length; field++) {
            tail[field][tailRecords] = fields[field];
            journal.writes().add(fields[field]);
        }
        growTail(1);
        return size() - 1;
    }

    /**
     * Appends the first {@code count} records of these columns, and returns the index of the first.
     *
     * @param columns one with a single element has that value in all records
     */
    long appendAll(int[][] columns, int count) {
        journalRecords(count);
        int from = 0;
        while (from < count) {
            int records = Math.min(count - from, BLOCK_RECORDS - tailRecords);
            if (records == BLOCK_RECORDS) {
                seal(columns, from);
            } else {
                for (int field = 0; field < tail.length; field++) {
                    copyToTail(columns[field], from, records, tail[field]);
                }
                growTail(records);
            }
            from += records;
        }
        return size() - count;
    }

    private void copyToTail(int[] column, int from, int records, int[] to) {
        if (column.length == 1) {
            Arrays.fill(to, tailRecords, tailRecords + records, column[0]);
        } else {
            System.arraycopy(column, from, to, tailRecords, records);
        }
    }

    private void growTail(int records) {
        tailRecords += records;
        if (tailRecords == BLOCK_RECORDS) {
            seal(tail, 0);
            tailRecords = 0;
        }
    }

    private void seal(int[][] columns, int from) {
        blocks.append(packed, PackedBlock.pack(columns, from, BLOCK_RECORDS, packed));
    }

    private void journalRecords(int count) {
        boolean isFirst = journaledEpoch != journal.epoch();
        if (isFirst) {
            if (journal.isCommitted(journaledEpoch)) {
                blocks.commit();
            }
            journal.record(this, -1, size());
            journaledEpoch = journal.epoch();
        }
        journal.countNumbers(isFirst ? count - 1 : count);
    }

    int field(long index, int field) {
        int[][] columns = load(index);
        return columns[field][row(index, columns)];
    }

    private int row(long index, int[][] columns) {
        return columns == tail ? (int) (index % BLOCK_RECORDS) : 0;
    }

    /** Returns the columns that hold a record. */
    private int[][] load(long index) {
        check(index >= 0 && index < size(), "record %s of %s", index, size());
        long block = index / BLOCK_RECORDS;
        int row = (int) (index % BLOCK_RECORDS);
        if (block == blocks.size()) {
            return tail;
        }
        if (index != cachedIndex) {
            if (block != Math.floorDiv(cachedIndex, BLOCK_RECORDS)) {
                cachedBlock = blocks.block(block);
            }
            PackedBlock.read(cachedBlock, row, cachedRecord, 0);
            cachedIndex = index;
        }
        return cachedRecord;
    }

    /** Encodes {@code count} records field by field, big-endian. */
    ByteString records(long first, int count) {
        ByteBuffer bytes = ByteBuffer.allocate(count * tail.length * Integer.BYTES);
        for (long index = first; index < first + count; index++) {
            int[][] columns = load(index);
            int row = row(index, columns);
            for (int[] column : columns) {
                bytes.putInt(column[row]);
            }
        }
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }

    @Override
    public void undo(long index, long oldSize, @Nullable Object key, @Nullable Object oldValue) {
        long block = oldSize / BLOCK_RECORDS;
        if (block < blocks.size()) {
            PackedBlock.unpack(blocks.block(block), tail);
            blocks.truncate(block);
            cachedIndex = -1;
        }
        tailRecords = (int) (oldSize % BLOCK_RECORDS);
    }

    /** The root that proofs lead to. */
    @Override
    public Optional<Digest> ownRoot() {
        return Optional.of(PackedBlock.root(size(), blocks.peaks(), tailLeaf()));
    }

    RecordProof proof(long index) {
        check(index >= 0 && index < size(), "record %s of %s", index, size());
        long block = index / BLOCK_RECORDS;
        boolean isFull = block < blocks.size();
        ByteString records = records(block * BLOCK_RECORDS, isFull ? BLOCK_RECORDS : tailRecords);
        return new RecordProof(
                index, size(), records, isFull ? blocks.path(block) : List.of(), blocks.peaks(), tailLeaf());
    }

    private Digest tailLeaf() {
        return tailRecords == 0 ? Digest.ZERO : hashing.leaf(packed, packTail());
    }

    private int packTail() {
        return tailRecords == 0 ? 0 : PackedBlock.pack(tail, 0, tailRecords, packed);
    }

    /** The pages of the full blocks, then the tail. Call it between commands. */
    @Override
    public List<Page> pages() {
        List<Page> pages = new ArrayList<>(blocks.pages());
        if (size() > 0) {
            pages.add(Page.of(ByteString.copyFrom(packed, 0, packTail())));
        }
        return pages;
    }

    @Override
    public void restore(List<Page> pages) throws MalformedStateException {
        cachedIndex = -1;
        blocks.restore(pages.subList(0, Math.max(0, pages.size() - 1)));
        for (long block = blocks.firstResident(); block < blocks.size(); block++) {
            restoreTail(blocks.block(block), true);
        }
        restoreTail(
                pages.isEmpty()
                        ? new byte[0]
                        : pages.get(pages.size() - 1).bytes().toByteArray(),
                false);
    }

    private void restoreTail(byte[] block, boolean isFull) throws MalformedStateException {
        tailRecords = block.length == 0 ? 0 : PackedBlock.unpack(block, tail);
        if (isFull != (tailRecords == BLOCK_RECORDS) || !Arrays.equals(block, 0, block.length, packed, 0, packTail())) {
            throw new MalformedStateException(
                    "expected blocks of " + BLOCK_RECORDS + " records in their shortest form");
        }
    }
}
