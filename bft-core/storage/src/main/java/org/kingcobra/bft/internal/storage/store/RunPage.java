package org.kingcobra.bft.internal.storage.store;

import com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.storage.state.BlockCache;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.WorkMeter;

/** One page of a {@link SortedRun}, which is read block by block. No read returns bytes that were not verified. */
final class RunPage implements BlockCache.Holder {
    private static final int BLOCK_STEPS = 8;
    private static final int BLOCK_BYTES_PER_STEP = 32;

    /** The last few blocks that one map has read. They decide which reads a command pays for. */
    static final class Cache {
        private static final int SLOTS = 32;
        private static final int BLOCK_BYTES_MAX = 16 << 10;

        private record Cached(RunPage page, int number, Block block, long command) {}

        private final @Nullable Cached[] slots = new @Nullable Cached[SLOTS];

        /** A block is free only if the same command has brought it here. All other contents differ between replicas. */
        Block get(RunPage page, int number, WorkMeter work) {
            int slot = Math.floorMod(page.firstSlot + number, SLOTS);
            Cached found = slots[slot];
            Cached hit = found != null && found.page == page && found.number == number ? found : null;
            if (hit != null && hit.command == work.command()) {
                return hit.block;
            }
            Block block = hit != null ? hit.block : page.kept(number);
            work.count((long) BLOCK_STEPS + block.bytes.length / BLOCK_BYTES_PER_STEP);
            slots[slot] =
                    block.bytes.length <= BLOCK_BYTES_MAX ? new Cached(page, number, block, work.command()) : null;
            return block;
        }
    }

    private final Journal journal;
    private final Cache cache;
    private final Page page;
    private final byte firstSlot;

    /** It is loaded on first use. That counts no work, because replicas differ in what they have loaded. */
    private @Nullable PageIndex index;

    /** The blocks that are in the replica's cache, by their numbers. */
    private @Nullable Block @Nullable [] kept;

    /** Reads nothing of the page. */
    RunPage(Journal journal, Cache cache, Page page) {
        this.journal = journal;
        this.cache = cache;
        this.page = page;
        this.firstSlot = page.digest().bytes().byteAt(0);
        page.readOnDemand();
    }

    /** Stores a new page. */
    static RunPage written(Journal journal, Cache cache, byte[] entries) {
        Page stored = journal.pageStore().put(Page.of(UnsafeByteOperations.unsafeWrap(entries)));
        return new RunPage(journal, cache, stored);
    }

    Page page() {
        return page;
    }

    PageIndex index() {
        if (index == null) {
            int blockBytes = new RunSizes(journal.pageBytes()).blockBytes();
            index = journal.lostPageGuard().read(() -> PageIndex.of(page, blockBytes));
        }
        return index;
    }

    /** Reads a block, and counts the work. */
    Block block(int number) {
        return cache.get(this, number, journal.work());
    }

    private Block kept(int number) {
        if (kept == null) {
            kept = new @Nullable Block[index().blocks()];
        }
        Block block = kept[number];
        if (block == null) {
            block = read(number, number + 1);
            kept[number] = block;
            journal.blockCache().admit(this, block.heapBytes());
        }
        return block;
    }

    @Override
    public void dropBlocks() {
        kept = null;
    }

    int bytes() {
        return index().start(index().blocks());
    }

    int entries() {
        return index().entriesBefore(index().blocks());
    }

    /** Reads the last block, and counts no work. */
    SortKey lastKey() {
        Block last = read(index().blocks() - 1, index().blocks());
        return last.key(last.count() - 1);
    }

    /**
     * Reads the blocks from one to before another as one, past the caches, and counts no work. On a wrong checksum: read the whole
     * page, which throws unless it has its digest.
     */
    Block read(int from, int until) {
        int start = index().start(from);
        int size = index().start(until) - start;
        byte[] verified = journal.lostPageGuard().read(() -> {
            byte[] bytes = page.unverified(start, size);
            return index().isIntact(from, until, bytes)
                    ? bytes
                    : page.bytes().substring(start, start + size).toByteArray();
        });
        return new Block(verified, index().entriesBefore(until) - index().entriesBefore(from));
    }

    /** Whether a block's first key is not greater than this one. */
    boolean beginsBy(int number, SortKey key) {
        int order = index().compareFence(number, key);
        return (order == 0 && key.size() >= PageIndex.FENCE_BYTES_MAX
                        ? block(number).compare(0, key)
                        : order)
                <= 0;
    }

    /** The last block that begins by this key, or else the first. */
    int blockOf(SortKey key) {
        return 1 + Block.lastOf(index().blocks() - 1, number -> beginsBy(number + 1, key));
    }
}
