package org.kingcobra.bft.state;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;

/**
 * The old tiles of one replica's {@link MerkleLog}s. A checkpoint holds only their roots. Every read is verified against
 * these. Services do not call this class. See docs/explanation/ledger.md.
 */
public final class StoredTiles {
    /** The lowest levels of a path come from one read of 4 KiB. */
    private static final int WINDOW_LEVELS = 6;

    /** Pages of up to 2^10 bytes give the smallest tiles, of two leaves. */
    private static final int SMALL_PAGE_BITS = 10;

    /**
     * The id of a tile file.
     *
     * @param tier 0 if it holds blocks; otherwise it holds the roots of files of the tier below
     */
    public record FileId(Digest root, int tier) {}

    /** A leaf of a tile, and its siblings up to the tile's root. */
    record Branch(Digest leaf, List<Digest> path) {}

    private final int height;
    private final List<MerkleLog> logs = new ArrayList<>();
    private final TreeSet<Digest> lost = new TreeSet<>();
    private TileStore store = new TileStore.OnHeap();
    private PageStore pages = PageStore.ON_HEAP;
    private @Nullable TileException failure;

    StoredTiles(int pageBytes) {
        height = Math.max(1, 2 * (Integer.numberOfTrailingZeros(pageBytes) - SMALL_PAGE_BITS));
    }

    /** A tile has 2^height leaves: 4,096 with pages of the default size. */
    int height() {
        return height;
    }

    void register(MerkleLog log) {
        logs.add(log);
    }

    /** Moves the tiles that are due to the store. The executor calls it between commands only. */
    public void commit() {
        logs.forEach(MerkleLog::commit);
    }

    /** The store that holds the files. It is the heap until {@link #keepIn} is called. */
    public TileStore store() {
        return store;
    }

    /** Replaces the heap by another store for the files. Call it before the first command. */
    public void keepIn(TileStore other) {
        store = other;
    }

    /** The store for the pages of typed maps. It is the heap until {@link #keepPagesIn} is called. */
    public PageStore pages() {
        return pages;
    }

    /** Replaces the heap by another store for new pages. */
    public void keepPagesIn(PageStore other) {
        pages = other;
    }

    /** Reads from a stored page. A failure is remembered for {@link #guard}. */
    public <T> T watched(Supplier<T> read) {
        try {
            return read.get();
        } catch (TileException e) {
            failure = e;
            throw e;
        }
    }

    /** The files whose roots are in the state, oldest first. All others are their {@link #children}. */
    public List<FileId> topFiles() {
        List<FileId> files = new ArrayList<>();
        logs.forEach(log -> files.addAll(log.topFiles()));
        return files;
    }

    /** The files that a file names, oldest first; empty if the bytes are not that file. */
    public Optional<List<FileId>> children(FileId id, ByteString file) {
        return Tile.parse(file, height, id.root())
                .filter(tile -> tile.holdsBlocks() == (id.tier() == 0))
                .map(tile -> IntStream.range(0, id.tier() == 0 ? 0 : 1 << height)
                        .mapToObj(leaf -> new FileId(tile.node(0, leaf), id.tier() - 1))
                        .toList());
    }

    /** Whether the bytes are the file with this root. */
    public boolean isFile(Digest root, ByteString bytes) {
        return Tile.parse(bytes, height, root).isPresent();
    }

    /** Whether a file exists with its full length. Its content is not verified. */
    public boolean has(Digest root) {
        ByteString head = readSome(root, 0, Integer.BYTES);
        int length =
                head.size() < Integer.BYTES ? 0 : head.asReadOnlyByteBuffer().getInt();
        return length > 0 && readSome(root, length - 1, 2).size() == 1;
    }

    /** A whole file, verified; empty if it is missing or damaged. A damaged one is quarantined. */
    public Optional<ByteString> file(Digest root) {
        ByteString file = readSome(root, 0, Tile.blocksAt(height) + (MerkleLog.BLOCK_BYTES_MAX << (height + 1)));
        if (isFile(root, file)) {
            return Optional.of(file);
        }
        if (!file.isEmpty()) {
            lose(root);
        }
        return Optional.empty();
    }

    /** Whether {@link #takeLost} would return a file. */
    public boolean hasLost() {
        return !lost.isEmpty();
    }

    /** The files that reads found missing or damaged since the last call. */
    public List<Digest> takeLost() {
        List<Digest> taken = lost.isEmpty() ? List.of() : List.copyOf(lost);
        lost.clear();
        return taken;
    }

    /**
     * Returns the result of an action only if all its reads succeeded. Catching a failed read does not hide it.
     *
     * @throws TileException otherwise
     */
    public <T> T guard(Supplier<T> action) {
        failure = null;
        T result = action.get();
        if (failure != null) {
            throw failure;
        }
        return result;
    }

    Branch branch(Digest root, int leaf, MerkleHashing hashing) {
        int levels = Math.min(height, WINDOW_LEVELS);
        int start = Tile.nodeAt(0, leaf >> levels << levels);
        ByteString window = read(root, Tile.HEADER_BYTES + start, Tile.nodeAt(levels + 1, 0));
        List<Digest> path = new ArrayList<>();
        for (int level = 0; level < height; level++) {
            int at = Tile.nodeAt(level, (leaf >> level) ^ 1);
            path.add(
                    level < levels
                            ? Tile.digestAt(window, at - start)
                            : new Digest(read(root, Tile.HEADER_BYTES + at, Digest.BYTES)));
        }
        Digest found = Tile.digestAt(window, Tile.nodeAt(0, leaf) - start);
        expect(hashing.climb(found, leaf, path).equals(root), root, "has nodes that do not match its digest");
        return new Branch(found, path);
    }

    byte[] block(Digest root, int leaf, MerkleHashing hashing) {
        Digest expected = branch(root, leaf, hashing).leaf();
        ByteBuffer offsets = read(root, Tile.offsetsAt(height) + leaf * Integer.BYTES, 2 * Integer.BYTES)
                .asReadOnlyByteBuffer();
        int start = offsets.getInt() + Character.BYTES;
        int length = offsets.getInt() - start;
        int at = Tile.blocksAt(height) + start;
        expect(at > 0 && length > 0 && length <= MerkleLog.BLOCK_BYTES_MAX, root, "has damaged offsets");
        byte[] block = read(root, at, length).toByteArray();
        expect(hashing.leaf(block, length).equals(expected), root, "has a block that does not match its digest");
        return block;
    }

    private ByteString read(Digest root, int offset, int length) {
        ByteString bytes = readSome(root, offset, length);
        expect(bytes.size() == length, root, "is missing or too short");
        return bytes;
    }

    private ByteString readSome(Digest root, int offset, int length) {
        return access(root, () -> store.read(root, offset, length));
    }

    void put(Tile tile) {
        var unused = access(tile.root(), () -> {
            store.putCopy(tile.root(), tile.fileView());
            return tile;
        });
    }

    @SuppressWarnings("IllegalCatch") // A failure of one replica's device must not become a service's answer.
    private <T> T access(Digest root, Supplier<T> action) {
        try {
            return action.get();
        } catch (RuntimeException e) {
            failure = new TileException(root, "is not accessible: " + e.getMessage(), e);
            throw failure;
        }
    }

    private void expect(boolean condition, Digest root, String problem) {
        if (!condition) {
            TileException thrown = new TileException(root, problem, null);
            failure = thrown;
            lose(root);
            throw thrown;
        }
    }

    private void lose(Digest root) {
        lost.add(root);
        store.quarantine(root);
    }
}
