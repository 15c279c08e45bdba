package org.kingcobra.bft.state;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;

/**
 * An append-only list of byte blocks under a Merkle mountain range: one perfect tree for each binary one of its size.
 * The trees are cut into tiles (Cox, "Transparent Logs for Skeptical Clients", 2019). Old tiles move to the
 * {@link StoredTiles}, so memory and checkpoints grow with the logarithm of the size.
 *
 * <p>This is a building block for a {@link ReplicatedCollection}, which does the journaling.
 */
public final class MerkleLog {
    /** The size of the largest block. */
    public static final int BLOCK_BYTES_MAX = 2_048;

    /** The tiles of one height above the blocks. */
    private final class Tier {
        /** The tiles after the ones in files. */
        private final List<Tile> tiles = new ArrayList<>();

        private long filed;
        private @Nullable Tile spare;

        Tile tile(long number) {
            return tiles.get((int) (number - filed));
        }

        Tile open() {
            if (tiles.isEmpty() || tiles.get(tiles.size() - 1).isFull()) {
                tiles.add(spare == null ? new Tile(height, hashing) : spare);
                spare = null;
            }
            return tiles.get(tiles.size() - 1);
        }

        void remove(int index) {
            spare = tiles.remove(index);
            spare.truncate(0);
        }
    }

    private final StoredTiles store;
    private final boolean hasFiles;
    private final int height;
    private final int pageBytes;
    private final MerkleHashing hashing = new MerkleHashing();
    private final List<Tier> tiers = new ArrayList<>();
    private long size;

    private MerkleLog(Journal journal, boolean hasFiles) {
        this.store = journal.tiles();
        this.hasFiles = hasFiles;
        this.height = store.height();
        this.pageBytes = journal.pageBytes();
    }

    /** A log that keeps between one and two tiles of blocks in memory. */
    public static MerkleLog withTileFiles(Journal journal) {
        MerkleLog log = new MerkleLog(journal, true);
        journal.tiles().register(log);
        return log;
    }

    /** A log that keeps all blocks in memory and in its pages. */
    public static MerkleLog resident(Journal journal) {
        return new MerkleLog(journal, false);
    }

    /** The number of blocks. */
    public long size() {
        return size;
    }

    /** Blocks below this index may have to be read from the tile store. It depends on the size alone. */
    public long firstResident() {
        return hasFiles ? Math.max(0, (size >> height) - 1) << height : 0;
    }

    private Tier tier(int tier) {
        while (tiers.size() <= tier) {
            tiers.add(new Tier());
        }
        return tiers.get(tier);
    }

    private int inTile(long index) {
        return (int) index & ((1 << height) - 1);
    }

    /** Appends a copy of the first {@code length} bytes, 1 to {@value #BLOCK_BYTES_MAX}. */
    public void append(byte[] block, int length) {
        check(length > 0 && length <= BLOCK_BYTES_MAX, "a block of %s bytes, at most %s", length, BLOCK_BYTES_MAX);
        Tile tile = tier(0).open();
        tile.addBlock(block, length);
        for (int tier = 1; tile.isFull(); tier++) {
            Digest root = tile.root();
            tile = tier(tier).open();
            tile.addRoot(root);
        }
        size++;
    }

    /** Drops the blocks from an index on. They must have been appended after the last {@link #commit}. */
    public void truncate(long kept) {
        check(kept >= tier(0).filed << height && kept <= size, "cannot keep %s blocks of %s", kept, size);
        size = kept;
        long leaves = kept;
        for (Tier tier : tiers) {
            int full = (int) ((leaves >> height) - tier.filed);
            while (tier.tiles.size() > full + 1) {
                tier.remove(tier.tiles.size() - 1);
            }
            if (tier.tiles.size() > full) {
                tier.tiles.get(full).truncate(inTile(leaves));
            }
            leaves >>= height;
        }
    }

    /** Makes the present blocks final, and moves old tiles to the tile store. */
    public void commit() {
        long due = firstResident() >> height;
        for (int i = 0; tier(i).filed < due; i++) {
            Tier tier = tier(i);
            while (tier.filed < due) {
                store.put(tier.tiles.get(0));
                tier.remove(0);
                tier.filed++;
            }
            due >>= height;
        }
    }

    /**
     * A copy of a block.
     *
     * @throws TileException if its file is missing or damaged
     */
    public byte[] block(long index) {
        check(index >= 0 && index < size, "block %s of %s", index, size);
        long tile = index >> height;
        return tile < tier(0).filed
                ? store.block(leaf(1, tile), inTile(index), hashing)
                : tier(0).tile(tile).block(inTile(index));
    }

    private Digest leaf(int tier, long index) {
        long tile = index >> height;
        return tile < tier(tier).filed
                ? branch(tier, index).leaf()
                : tier(tier).tile(tile).node(0, inTile(index));
    }

    private StoredTiles.Branch branch(int tier, long index) {
        return store.branch(leaf(tier + 1, index >> height), inTile(index), hashing);
    }

    /**
     * The siblings from a block up to its peak.
     *
     * @throws TileException if a file is missing or damaged
     */
    public List<Digest> path(long block) {
        check(block >= 0 && block < size, "block %s of %s", block, size);
        List<Digest> path = new ArrayList<>();
        for (int tier = 0; path.size() == tier * height; tier++) {
            long index = block >> path.size();
            long tile = index >> height;
            path.addAll(
                    tile < tier(tier).filed
                            ? branch(tier, index).path()
                            : tier(tier).tile(tile).path(inTile(index)));
        }
        return path;
    }

    /** The roots of the trees, the largest tree first. Reads no file. */
    public List<Digest> peaks() {
        List<Digest> peaks = new ArrayList<>();
        for (long rest = size; rest > 0; rest -= Long.highestOneBit(rest)) {
            int level = Long.SIZE - 1 - Long.numberOfLeadingZeros(rest);
            int inner = level % height;
            long leaves = size >> (level - inner);
            peaks.add(tier(level / height).tile(leaves >> height).node(inner, (inTile(leaves) >> inner) - 1));
        }
        return peaks;
    }

    /** The tiles in files whose parents are in memory, oldest first. */
    List<StoredTiles.FileId> topFiles() {
        List<StoredTiles.FileId> files = new ArrayList<>();
        for (int tier = tiers.size() - 2; tier >= 0; tier--) {
            for (long tile = tier(tier + 1).filed << height; tile < tier(tier).filed; tile++) {
                files.add(new StoredTiles.FileId(leaf(tier + 1, tile), tier));
            }
        }
        return files;
    }

    /** Commits, and returns the number of tiles in files, the roots of the top files, and the blocks in memory. */
    public List<Page> pages() {
        commit();
        List<Page> pages = new ArrayList<>();
        if (size > 0) {
            List<StoredTiles.FileId> files = topFiles();
            ByteBuffer head = ByteBuffer.allocate(Long.BYTES + files.size() * Digest.BYTES)
                    .putLong(tier(0).filed);
            files.forEach(file -> file.root().bytes().copyTo(head));
            head.flip();
            while (head.hasRemaining()) {
                pages.add(Page.of(ByteString.copyFrom(head, Math.min(pageBytes, head.remaining()))));
            }
            tier(0).tiles.forEach(tile -> tile.addPagesTo(pages));
        }
        return pages;
    }

    /**
     * Replaces the contents by what {@link #pages} returned. Reads no file.
     *
     * @throws MalformedStateException if the pages are not those of a log
     */
    public void restore(List<Page> pages) throws MalformedStateException {
        tiers.clear();
        size = 0;
        if (pages.isEmpty()) {
            return;
        }
        ByteBuffer bytes =
                ByteString.copyFrom(pages.stream().map(Page::bytes).toList()).asReadOnlyByteBuffer();
        long filed = bytes.remaining() < Long.BYTES ? -1 : bytes.getLong();
        expect(filed >= 0 && filed < Long.MAX_VALUE >> (height + 1), "the number of tiles in files");
        restoreRoots(0, filed, bytes);
        size = filed << height;
        while (bytes.hasRemaining()) {
            byte[] block = Tile.nextBlock(bytes)
                    .orElseThrow(() -> new MalformedStateException("expected block " + size + " of a log"));
            append(block, block.length);
        }
        expect(firstResident() == filed << height && pages().equals(pages), "the pages of a log in canonical form");
    }

    private void restoreRoots(int tier, long filed, ByteBuffer bytes) throws MalformedStateException {
        tier(tier).filed = filed;
        if (filed > 0) {
            restoreRoots(tier + 1, filed >> height, bytes);
        }
        expect(bytes.remaining() >= inTile(filed) * Digest.BYTES, "the roots of tiles in files");
        for (int i = 0; i < inTile(filed); i++) {
            tier(tier + 1).open().addRoot(new Digest(ByteString.copyFrom(bytes, Digest.BYTES)));
        }
    }

    private static void expect(boolean condition, String expected) throws MalformedStateException {
        if (!condition) {
            throw new MalformedStateException("expected " + expected);
        }
    }
}
