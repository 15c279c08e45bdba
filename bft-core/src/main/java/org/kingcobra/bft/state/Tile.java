package org.kingcobra.bft.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;

/**
 * A subtree of a {@link MerkleLog}, of a fixed height. Its leaves are blocks, or the roots of the tiles one tier below.
 *
 * <p>A full tile becomes a tile file, with big-endian numbers:
 * <ul>
 *   <li>the length of the file (4 bytes), and whether it holds blocks (1 byte);
 *   <li>all nodes in in-order, so that every subtree is contiguous (32 bytes each);
 *   <li>if it holds blocks: the offset of each and of the end (4 bytes each), then each block after its length (2 bytes).
 * </ul>
 */
final class Tile {
    static final int HEADER_BYTES = Integer.BYTES + 1;

    private final int height;
    private final MerkleHashing hashing;
    private byte[] nodes = {};
    private byte[] blocks = {};
    private int[] offsets = {0};
    private int size;

    /** The full pages that were asked for. Checkpoints share them. */
    private final List<Page> pages = new ArrayList<>();

    Tile(int height, MerkleHashing hashing) {
        this.height = height;
        this.hashing = hashing;
    }

    /** The offset of a node among all nodes, in bytes. */
    static int nodeAt(int level, int position) {
        return (((2 * position + 1) << level) - 1) * Digest.BYTES;
    }

    static int offsetsAt(int height) {
        return HEADER_BYTES + nodeAt(height + 1, 0);
    }

    static int blocksAt(int height) {
        return offsetsAt(height) + ((1 << height) + 1) * Integer.BYTES;
    }

    boolean isFull() {
        return size == 1 << height;
    }

    void addBlock(byte[] block, int length) {
        ensureCapacity();
        int start = offsets[size];
        int end = start + Character.BYTES + length;
        if (end > blocks.length) {
            blocks = Arrays.copyOf(blocks, end + end / 2);
        }
        blocks[start] = (byte) (length >> Byte.SIZE);
        blocks[start + 1] = (byte) length;
        System.arraycopy(block, 0, blocks, start + Character.BYTES, length);
        offsets[size + 1] = end;
        hashing.leaf(block, length, nodes, nodeAt(0, size));
        completeNodes();
    }

    void addRoot(Digest root) {
        ensureCapacity();
        root.bytes().copyTo(nodes, nodeAt(0, size));
        completeNodes();
    }

    private void ensureCapacity() {
        if (size + 1 == offsets.length) {
            int leaves = Math.max(2, 2 * size);
            nodes = Arrays.copyOf(nodes, nodeAt(0, leaves));
            offsets = Arrays.copyOf(offsets, leaves + 1);
        }
    }

    private void completeNodes() {
        for (int level = 0; (size >> level & 1) == 1; level++) {
            int position = size >> level;
            hashing.node(nodes, nodeAt(level, position - 1), nodeAt(level, position), nodeAt(level + 1, position >> 1));
        }
        size++;
    }

    void truncate(int leaves) {
        size = leaves;
        pages.subList(Math.min(pages.size(), size / pageBlocks()), pages.size()).clear();
    }

    Digest node(int level, int position) {
        return new Digest(ByteString.copyFrom(nodes, nodeAt(level, position), Digest.BYTES));
    }

    Digest root() {
        return node(height, 0);
    }

    byte[] block(int leaf) {
        return Arrays.copyOfRange(blocks, offsets[leaf] + Character.BYTES, offsets[leaf + 1]);
    }

    /** The siblings from a leaf upwards, as far as they exist. */
    List<Digest> path(int leaf) {
        List<Digest> path = new ArrayList<>();
        for (int level = 0; ((leaf >> level) ^ 1) < size >> level; level++) {
            path.add(node(level, (leaf >> level) ^ 1));
        }
        return path;
    }

    private int pageBlocks() {
        return 1 << (height / 2);
    }

    /** Adds its blocks, each after its length. */
    void addPagesTo(List<Page> all) {
        int each = pageBlocks();
        while (pages.size() < size / each) {
            pages.add(page(pages.size() * each, (pages.size() + 1) * each));
        }
        all.addAll(pages);
        if (size % each != 0) {
            all.add(page(size - size % each, size));
        }
    }

    private Page page(int from, int to) {
        return Page.of(ByteString.copyFrom(blocks, offsets[from], offsets[to] - offsets[from]));
    }

    /** The next block of a page or file; empty if the bytes hold none. */
    static Optional<byte[]> nextBlock(ByteBuffer bytes) {
        int length = bytes.remaining() < Character.BYTES ? 0 : bytes.getChar();
        if (length == 0 || length > Math.min(bytes.remaining(), MerkleLog.BLOCK_BYTES_MAX)) {
            return Optional.empty();
        }
        byte[] block = new byte[length];
        bytes.get(block);
        return Optional.of(block);
    }

    boolean holdsBlocks() {
        return offsets[size] > 0;
    }

    /** Its file, as a view of this tile's arrays. It is valid until the tile changes. */
    ByteString fileView() {
        int bytes = holdsBlocks() ? blocksAt(height) + offsets[size] : offsetsAt(height);
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putInt(bytes).put((byte) (holdsBlocks() ? 1 : 0));
        ByteString tree = UnsafeByteOperations.unsafeWrap(header.array())
                .concat(UnsafeByteOperations.unsafeWrap(nodes, 0, nodeAt(height + 1, 0)));
        if (!holdsBlocks()) {
            return tree;
        }
        ByteBuffer index = ByteBuffer.allocate(blocksAt(height) - offsetsAt(height));
        index.asIntBuffer().put(offsets);
        return tree.concat(UnsafeByteOperations.unsafeWrap(index.array()))
                .concat(UnsafeByteOperations.unsafeWrap(blocks, 0, offsets[size]));
    }

    /** The full tile with this root; empty if any byte of the file differs from that tile's. */
    static Optional<Tile> parse(ByteString file, int height, Digest root) {
        Tile tile = new Tile(height, new MerkleHashing());
        if (file.size() == offsetsAt(height)) {
            while (!tile.isFull()) {
                tile.addRoot(digestAt(file, HEADER_BYTES + nodeAt(0, tile.size)));
            }
        } else if (file.size() > blocksAt(height)) {
            ByteBuffer rest = file.substring(blocksAt(height)).asReadOnlyByteBuffer();
            for (int i = 0; i < 1 << height; i++) {
                nextBlock(rest).ifPresent(block -> tile.addBlock(block, block.length));
            }
        }
        boolean isIntact =
                tile.isFull() && tile.root().equals(root) && tile.fileView().equals(file);
        return isIntact ? Optional.of(tile) : Optional.empty();
    }

    static Digest digestAt(ByteString bytes, int offset) {
        return new Digest(bytes.substring(offset, offset + Digest.BYTES));
    }
}
