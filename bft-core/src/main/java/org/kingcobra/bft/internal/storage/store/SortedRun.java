package org.kingcobra.bft.internal.storage.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Invariants;

/** Immutable entries with distinct, ascending keys. */
final class SortedRun {
    private final List<RunPage> pages;
    private final long bytes;

    /** The beginning of each page's first key; 0 until a search has loaded that page's index. */
    private final long[] firstWords;

    SortedRun(List<RunPage> pages, long bytes) {
        this.pages = pages;
        this.bytes = bytes;
        this.firstWords = new long[pages.size()];
    }

    List<RunPage> pages() {
        return pages;
    }

    /** The size of all pages. */
    long bytes() {
        return bytes;
    }

    /** The last page that begins by this key, or else the first. */
    private int pageOf(SortKey key) {
        return 1 + Block.lastOf(firstWords.length - 1, before -> beginsBy(before + 1, key));
    }

    private boolean beginsBy(int page, SortKey key) {
        if (firstWords[page] == 0) {
            firstWords[page] = pages.get(page).index().fenceWord(0);
        }
        return firstWords[page] == key.word
                ? pages.get(page).beginsBy(0, key)
                : Long.compareUnsigned(firstWords[page], key.word) < 0;
    }

    /** The only block that can hold a key; null if the filter rules the key out. */
    @Nullable
    Block candidate(SortKey key, long hash) {
        RunPage page = pages.get(pageOf(key));
        return page.index().mayHold(hash) ? page.block(page.blockOf(key)) : null;
    }

    /**
     * A cursor at this key, or else at the next one in its direction.
     *
     * @param direction 1 for ascending keys, -1 for descending ones
     */
    Cursor seek(SortKey key, int direction) {
        int page = pageOf(key);
        int number = pages.get(page).blockOf(key);
        Cursor cursor = new Cursor(pages, page, number, pages.get(page).block(number));
        cursor.entry = Math.max(0, cursor.block.floor(key));
        if (direction * cursor.block.compare(cursor.entry, key) < 0) {
            cursor.step(direction);
        }
        return cursor;
    }

    /** A position in a run. */
    static final class Cursor {
        Block block;
        int entry;

        private final List<RunPage> pages;
        private int page;
        private int number;

        /** The beginning of a run that is one block in memory. */
        Cursor(Block only) {
            this(List.of(), 0, 0, only);
        }

        private Cursor(List<RunPage> pages, int page, int number, Block block) {
            this.pages = pages;
            this.page = page;
            this.number = number;
            this.block = block;
        }

        boolean hasEntry() {
            return entry >= 0 && entry < block.count();
        }

        void step(int direction) {
            entry += direction;
            if (hasEntry() || pages.isEmpty()) {
                return;
            }
            number += direction;
            if (number < 0 || number == pages.get(page).index().blocks()) {
                page += direction;
                if (page < 0 || page == pages.size()) {
                    return;
                }
                number = direction > 0 ? 0 : pages.get(page).index().blocks() - 1;
            }
            block = pages.get(page).block(number);
            entry = direction > 0 ? 0 : block.count() - 1;
        }
    }

    /** Cuts ascending entries into pages. An entry that is larger than a page has its own. */
    static final class Writer {
        private final Function<byte[], RunPage> store;
        private final ByteBuffer open;
        private final List<RunPage> pages = new ArrayList<>();
        private long bytes;

        Writer(int pageBytes, Function<byte[], RunPage> store) {
            this.store = store;
            this.open = ByteBuffer.allocate(pageBytes);
        }

        void add(Block block, int entry) {
            int size = block.size(entry);
            if (size > open.remaining()) {
                endPage();
            }
            if (size > open.capacity()) {
                pages.add(store.apply(Arrays.copyOfRange(block.bytes, block.start(entry), block.start(entry + 1))));
            } else {
                open.put(block.bytes, block.start(entry), size);
            }
            bytes += size;
        }

        long bytes() {
            return bytes;
        }

        private void endPage() {
            if (open.position() > 0) {
                pages.add(store.apply(Arrays.copyOf(open.array(), open.position())));
                open.clear();
            }
        }

        SortedRun finish() {
            endPage();
            Invariants.check(!pages.isEmpty(), "expected a run with entries");
            return new SortedRun(List.copyOf(pages), bytes);
        }
    }
}
