package org.kingcobra.bft.internal.storage.store;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The newest writes of one range, in the order of their keys. A search of sorted arrays touches far less memory than one of a tree.
 * An insertion moves the later entries of its array, so the entries lie in chunks of a bounded size. No result depends on the chunks.
 */
final class WriteBuffer {
    static final int CHUNK_ENTRIES_MAX = 128;

    /** A chunk gives back its spare room once it uses less than this part. */
    private static final int SPARSE_PARTS = 4;

    /** None is empty. */
    private final List<Chunk> chunks = new ArrayList<>();

    private int size;
    /** A write reads its key twice before it stores it, so the last search is kept until an entry moves. */
    private @Nullable SortKey searched;

    private int foundChunk;
    private int foundIndex;

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    @Nullable
    Buffered get(SortKey key) {
        if (size == 0) {
            return null;
        }
        search(key);
        return foundIndex < 0 ? null : chunks.get(foundChunk).entries[foundIndex];
    }

    @SuppressWarnings("ReferenceEquality") // An equal key would only be searched again.
    private void search(SortKey key) {
        if (key != searched) {
            searched = null; // A stack overflow may end the search.
            foundChunk = chunkOf(key);
            foundIndex = chunks.get(foundChunk).search(key);
            searched = key;
        }
    }

    /** The last chunk that begins by this key, or else the first. */
    private int chunkOf(SortKey key) {
        int low = 0;
        int high = chunks.size();
        while (high - low > 1) {
            int middle = (low + high) >>> 1;
            if (chunks.get(middle).compare(0, key) <= 0) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Adds or replaces an entry, and returns the old one; null if there was none. */
    @Nullable
    Buffered put(SortKey key, Buffered entry) {
        if (size == 0) {
            chunks.add(new Chunk());
        }
        search(key);
        int number = foundChunk;
        int index = foundIndex;
        Chunk chunk = chunks.get(number);
        if (index >= 0) {
            Buffered old = chunk.entries[index];
            chunk.entries[index] = entry;
            return old;
        }
        searched = null;
        chunk.insert(-index - 1, key.word, entry);
        size++;
        if (chunk.size == CHUNK_ENTRIES_MAX) {
            chunks.add(number + 1, chunk.split());
        }
        return null;
    }

    /** Removes an entry, and returns it; null if there was none. */
    @Nullable
    Buffered remove(SortKey key) {
        int number = chunkOf(key);
        int index = size == 0 ? -1 : chunks.get(number).search(key);
        if (index < 0) {
            return null;
        }
        Chunk chunk = chunks.get(number);
        Buffered old = chunk.entries[index];
        searched = null;
        chunk.remove(index);
        size--;
        if (chunk.size == 0) {
            chunks.remove(number);
        }
        return old;
    }

    void forEach(Consumer<Buffered> action) {
        for (Chunk chunk : chunks) {
            for (int index = 0; index < chunk.size; index++) {
                action.accept(chunk.at(index));
            }
        }
    }

    /**
     * A cursor at this key, or else at the next one in its direction.
     *
     * @param direction 1 for ascending keys, -1 for descending ones
     * @param isPassed whether the key itself is excluded
     */
    Cursor seek(SortKey key, int direction, boolean isPassed) {
        int number = chunkOf(key);
        int found = size == 0 ? -1 : chunks.get(number).search(key);
        int before = found >= 0 ? found - (isPassed ? 0 : direction) : -found - (direction > 0 ? 2 : 1);
        Cursor cursor = new Cursor(number, before, direction);
        if (size > 0) {
            cursor.step();
        }
        return cursor;
    }

    /** A position, which is valid until the buffer changes. */
    final class Cursor {
        /** Null at the end. */
        @Nullable
        Buffered entry;

        private final int direction;
        private int number;
        private int index;

        private Cursor(int number, int index, int direction) {
            this.number = number;
            this.index = index;
            this.direction = direction;
        }

        void step() {
            index += direction;
            if (index < 0 || index == chunks.get(number).size) {
                number += direction;
                if (number < 0 || number == chunks.size()) {
                    entry = null;
                    return;
                }
                index = direction > 0 ? 0 : chunks.get(number).size - 1;
            }
            entry = chunks.get(number).entries[index];
        }
    }

    private static final class Chunk {
        /** The {@link SortKey#word} of each entry. */
        private long[] words = new long[2];

        private @Nullable Buffered[] entries = new @Nullable Buffered[2];
        private int size;

        Buffered at(int index) {
            return requireNonNull(entries[index]);
        }

        int compare(int index, SortKey key) {
            return words[index] != key.word
                    ? Long.compareUnsigned(words[index], key.word)
                    : at(index).compare(key);
        }

        /** As {@link Arrays#binarySearch}. It tries the end first, because many maps grow there. */
        int search(SortKey key) {
            int low = 0;
            int high = size - 1;
            for (int middle = high; low <= high; middle = (low + high) >>> 1) {
                int order = compare(middle, key);
                if (order == 0) {
                    return middle;
                }
                low = order < 0 ? middle + 1 : low;
                high = order < 0 ? high : middle - 1;
            }
            return -low - 1;
        }

        void insert(int index, long word, Buffered entry) {
            if (size == words.length) {
                resize(Math.min(2 * size, CHUNK_ENTRIES_MAX));
            }
            System.arraycopy(words, index, words, index + 1, size - index);
            System.arraycopy(entries, index, entries, index + 1, size - index);
            words[index] = word;
            entries[index] = entry;
            size++;
        }

        void remove(int index) {
            size--;
            System.arraycopy(words, index + 1, words, index, size - index);
            System.arraycopy(entries, index + 1, entries, index, size - index);
            entries[size] = null;
            if (size < words.length / SPARSE_PARTS) {
                resize(words.length / 2);
            }
        }

        private void resize(int capacity) {
            words = Arrays.copyOf(words, capacity);
            entries = Arrays.copyOf(entries, capacity);
        }

        /** Moves the greater half to a new chunk, and returns that. */
        Chunk split() {
            Chunk greater = new Chunk();
            int half = size / 2;
            greater.words = Arrays.copyOfRange(words, half, size);
            greater.entries = Arrays.copyOfRange(entries, half, size);
            greater.size = size - half;
            Arrays.fill(entries, half, size, null);
            size = half;
            return greater;
        }
    }
}
