package org.kingcobra.bft.internal.storage.store;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.hash.Hashing;
import com.google.common.primitives.ImmutableIntArray;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.kingcobra.bft.internal.storage.state.Page;

/**
 * All that the heap holds of a run's page: a Bloom filter of its keys, and each block's offset, checksum, first key and number of entries.
 * It is derived from the verified page. It decides which blocks a command reads and pays for, so all replicas derive it alike.
 * A copy is stored beside the page, so that a start need not read the page.
 */
public final class PageIndex {
    /** The heap holds only this much of a first key, so that long keys cannot fill it. */
    static final int FENCE_BYTES_MAX = 512;

    /** A block with a longer first key is larger in proportion, so that the index stays small beside the page. */
    private static final int TYPICAL_FENCE_BYTES = 64;

    /** An entry of this many blocks begins its own block, so that a lookup of its neighbor does not read it. */
    private static final int LARGE_BLOCKS = 4;

    /** About ten bits for each key let two absent keys in a hundred pass. */
    private static final int KEYS_PER_WORD = 6;

    /** A stored index begins with the size of blocks, and the numbers of its blocks, fence bytes, filter words and tombstones. */
    private static final int HEADER_BYTES = 5 * Integer.BYTES;

    /** For each block it then has the end, the checksum, the end of the fence and the entries so far. The fences and the filter follow. */
    private static final int BYTES_PER_BLOCK = 4 * Integer.BYTES;

    private final int[] starts;
    private final int[] checksums;
    private final int[] fenceStarts;
    private final int[] entriesBefore;
    private final int tombstones;
    private final byte[] fences;
    private final long[] filter;

    private PageIndex(Block page, int blockBytes) {
        checkArgument(page.count() > 0, "expected a page with entries");
        ImmutableIntArray firsts = firstEntries(page, blockBytes);
        int blocks = firsts.length();
        starts = new int[blocks + 1];
        checksums = new int[blocks];
        fenceStarts = new int[blocks + 1];
        entriesBefore = new int[blocks + 1];
        for (int block = 0; block < blocks; block++) {
            int first = firsts.get(block);
            entriesBefore[block + 1] = block + 1 < blocks ? firsts.get(block + 1) : page.count();
            starts[block + 1] = page.start(entriesBefore[block + 1]);
            checksums[block] = checksum(page.bytes, starts[block], size(block));
            fenceStarts[block + 1] = fenceStarts[block] + fenceBytes(page, first);
        }
        fences = new byte[fenceStarts[blocks]];
        for (int block = 0; block < blocks; block++) {
            int first = firsts.get(block);
            System.arraycopy(page.bytes, page.keyStart(first), fences, fenceStarts[block], fenceBytes(page, first));
        }
        filter = new long[page.count() / KEYS_PER_WORD + 1];
        int removed = 0;
        for (int entry = 0; entry < page.count(); entry++) {
            long hash = hash(page.bytes, page.keyStart(entry), page.keyEnd(entry));
            filter[word(hash)] |= bits(hash);
            removed += page.isTombstone(entry) ? 1 : 0;
        }
        tombstones = removed;
    }

    private PageIndex(ByteBuffer stored) {
        int blocks = stored.position(Integer.BYTES).getInt();
        starts = new int[blocks + 1];
        checksums = new int[blocks];
        fenceStarts = new int[blocks + 1];
        fences = new byte[stored.getInt()];
        filter = new long[stored.getInt()];
        tombstones = stored.getInt();
        entriesBefore = new int[blocks + 1];
        for (int block = 0; block < blocks; block++) {
            starts[block + 1] = stored.getInt();
            checksums[block] = stored.getInt();
            fenceStarts[block + 1] = stored.getInt();
            entriesBefore[block + 1] = stored.getInt();
        }
        stored.get(fences).asLongBuffer().get(filter);
    }

    /**
     * The index of a page as it is stored; empty unless the bytes are ascending entries. A state transfer does not know
     * which pages belong to runs, and the index of another page is never read.
     *
     * @param pageBytes the page size of the group
     */
    public static ByteString encode(ByteString page, int pageBytes) {
        Block entries;
        try {
            entries = new Block(page.toByteArray());
        } catch (IllegalArgumentException e) {
            return ByteString.EMPTY;
        }
        for (int entry = 1; entry < entries.count(); entry++) {
            if (entries.compare(entry - 1, entries, entry) >= 0) {
                return ByteString.EMPTY;
            }
        }
        int blockBytes = new RunSizes(pageBytes).blockBytes();
        return page.isEmpty() ? ByteString.EMPTY : new PageIndex(entries, blockBytes).encode(blockBytes);
    }

    private ByteString encode(int blockBytes) {
        ByteBuffer out = ByteBuffer.allocate(
                HEADER_BYTES + BYTES_PER_BLOCK * blocks() + fences.length + Long.BYTES * filter.length);
        out.putInt(blockBytes)
                .putInt(blocks())
                .putInt(fences.length)
                .putInt(filter.length)
                .putInt(tombstones);
        for (int block = 0; block < blocks(); block++) {
            out.putInt(starts[block + 1])
                    .putInt(checksums[block])
                    .putInt(fenceStarts[block + 1])
                    .putInt(entriesBefore[block + 1]);
        }
        out.put(fences).asLongBuffer().put(filter);
        return UnsafeByteOperations.unsafeWrap(out.array());
    }

    /** The stored index of a page, or else an equal one from its verified bytes. */
    static PageIndex of(Page page, int blockBytes) {
        ByteBuffer stored = ByteBuffer.wrap(page.storedIndex().toByteArray());
        return fits(stored.duplicate(), blockBytes)
                ? new PageIndex(stored)
                : new PageIndex(new Block(page.bytes().toByteArray()), blockBytes);
    }

    /** Whether a stored index was made for this size of blocks, and is as long as its header says. */
    private static boolean fits(ByteBuffer stored, int blockBytes) {
        if (stored.remaining() < HEADER_BYTES || stored.getInt() != blockBytes) {
            return false;
        }
        long blocks = Integer.toUnsignedLong(stored.getInt());
        long fenceBytes = Integer.toUnsignedLong(stored.getInt());
        long words = Integer.toUnsignedLong(stored.getInt());
        return HEADER_BYTES + BYTES_PER_BLOCK * blocks + fenceBytes + Long.BYTES * words == stored.limit();
    }

    private static ImmutableIntArray firstEntries(Block page, int blockBytes) {
        ImmutableIntArray.Builder firsts = ImmutableIntArray.builder();
        int full = 0;
        for (int entry = 0; entry < page.count(); entry++) {
            if (page.start(entry) >= full || page.size(entry) >= LARGE_BLOCKS * blockBytes) {
                firsts.add(entry);
                full = page.start(entry)
                        + Math.max(blockBytes, blockBytes * fenceBytes(page, entry) / TYPICAL_FENCE_BYTES);
            }
        }
        return firsts.build();
    }

    private static int fenceBytes(Block page, int entry) {
        return Math.min(FENCE_BYTES_MAX, page.keyEnd(entry) - page.keyStart(entry));
    }

    static long hash(byte[] key, int from, int to) {
        return Hashing.farmHashFingerprint64().hashBytes(key, from, to - from).asLong();
    }

    /** All bits of a key lie in one word (Putze, Sanders and Singler, 2007). */
    private int word(long hash) {
        return (int) (((hash >>> Integer.SIZE) * filter.length) >>> Integer.SIZE);
    }

    /** A shift uses the lowest six bits of its distance. */
    private static long bits(long hash) {
        return (1L << hash) | (1L << (hash >>> 6)) | (1L << (hash >>> 12)) | (1L << (hash >>> 18));
    }

    boolean mayHold(long hash) {
        return (filter[word(hash)] & bits(hash)) == bits(hash);
    }

    int blocks() {
        return checksums.length;
    }

    int start(int block) {
        return starts[block];
    }

    int size(int block) {
        return starts[block + 1] - starts[block];
    }

    /** The entries in the earlier blocks; for {@link #blocks}, those of the page. */
    int entriesBefore(int block) {
        return entriesBefore[block];
    }

    boolean hasTombstones() {
        return tombstones > 0;
    }

    /** Whether these are the bytes of the blocks from one to before another. */
    boolean isIntact(int from, int until, byte[] bytes) {
        boolean isIntact = bytes.length == starts[until] - starts[from];
        for (int block = from; isIntact && block < until; block++) {
            isIntact = checksum(bytes, starts[block] - starts[from], size(block)) == checksums[block];
        }
        return isIntact;
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    /** Compares a block's first key with another, by their first {@value #FENCE_BYTES_MAX} bytes. */
    int compareFence(int block, SortKey key) {
        long word = fenceWord(block);
        return word != key.word
                ? Long.compareUnsigned(word, key.word)
                : Arrays.compareUnsigned(
                        fences,
                        fenceStarts[block],
                        fenceStarts[block + 1],
                        key.bytes,
                        0,
                        Math.min(FENCE_BYTES_MAX, key.size()));
    }

    long fenceWord(int block) {
        return SortKey.wordOf(fences, fenceStarts[block], fenceStarts[block + 1]);
    }
}
