package org.kingcobra.mac.ledger;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.mac.internal.format.PackedBlock.BLOCK_RECORDS;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.MerkleHashing;
import org.kingcobra.mac.internal.format.PackedBlock;

/**
 * A Merkle proof that a log of {@code count} records holds a record at {@code index}. It can be verified offline, with
 * {@link #leadsTo}.
 *
 * @param block the records that share the record's leaf
 * @param path siblings from the leaf up to its peak; empty for a block that is not yet full
 * @param peaks roots of the perfect trees over full blocks, largest first
 * @param tail the leaf of the block that is not yet full, or zeros
 */
public record RecordProof(
        long index, long count, ByteString block, List<Digest> path, List<Digest> peaks, Digest tail) {
    private static final int FIELDS_MAX = 16;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the index is not below the count, or the block's size does not fit its
     *     records
     */
    public RecordProof {
        path = List.copyOf(path);
        peaks = List.copyOf(peaks);
        checkArgument(index >= 0 && index < count, "expected a record below %s, got %s", count, index);
        int columnBytes = records(index, count) * Integer.BYTES;
        checkArgument(
                !block.isEmpty() && block.size() % columnBytes == 0 && block.size() <= FIELDS_MAX * columnBytes,
                "expected %s records, got %s bytes",
                records(index, count),
                block.size());
    }

    private static int records(long index, long count) {
        return index / BLOCK_RECORDS < count / BLOCK_RECORDS ? BLOCK_RECORDS : (int) (count % BLOCK_RECORDS);
    }

    /** The record's bytes. Trust them only if the proof {@link #leadsTo leads to} a trusted root. */
    public ByteString record() {
        int bytes = block.size() / records(index, count);
        int at = (int) (index % BLOCK_RECORDS) * bytes;
        return block.substring(at, at + bytes);
    }

    /** Whether the proof is valid for the log with this root. */
    public boolean leadsTo(Digest root) {
        MerkleHashing hashing = new MerkleHashing();
        Digest leaf = leaf(hashing);
        boolean inBlock = records(index, count) == BLOCK_RECORDS
                ? leadsToPeak(leaf, hashing)
                : path.isEmpty() && tail.equals(leaf);
        return inBlock && PackedBlock.root(count, peaks, tail).equals(root);
    }

    private Digest leaf(MerkleHashing hashing) {
        int records = records(index, count);
        int[][] columns = new int[block.size() / records / Integer.BYTES][records];
        ByteBuffer fields = block.asReadOnlyByteBuffer();
        for (int i = 0; i < records; i++) {
            for (int[] column : columns) {
                column[i] = fields.getInt();
            }
        }
        byte[] packed = new byte[PackedBlock.bytesMax(columns.length)];
        return hashing.leaf(packed, PackedBlock.pack(columns, 0, records, packed));
    }

    private boolean leadsToPeak(Digest leaf, MerkleHashing hashing) {
        long leaves = count / BLOCK_RECORDS;
        Digest node = hashing.climb(leaf, index / BLOCK_RECORDS, path);
        long at = (index / BLOCK_RECORDS) >> path.size();
        long row = path.size() < Long.SIZE ? leaves >> path.size() : 0;
        // a peak is the last node of an odd row, and comes after those of larger trees
        boolean isPeak = (row & 1) == 1 && at == row - 1;
        return isPeak
                && peaks.size() == Long.bitCount(leaves)
                && peaks.get(Long.bitCount(row) - 1).equals(node);
    }
}
