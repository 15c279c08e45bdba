package org.kingcobra.bft.internal.storage.log;

import com.google.protobuf.ByteString;
import java.util.NavigableSet;

/**
 * The file {@code intact-X}, which says that the page files up to X were synced, and that no damage was found since.
 *
 * <p>A start need not verify the pages of maps in those files. It must verify later files, because unsynced writes reach
 * the disk in any order: a power failure can leave an intact head that names torn pages. Without the marker, a start verifies
 * all pages. So recording damage only deletes a file, which also works on a full disk.
 */
final class IntactMarker {
    private static final ByteString CONTENT =
            ByteString.copyFromUtf8("delete this file, and the next start verifies all pages\n");

    private final Storage storage;

    /** A crash may leave more than one. */
    private final NavigableSet<Long> numbers;

    IntactMarker(Storage storage) {
        this.storage = storage;
        this.numbers = LogFiles.numbers(storage, LogFiles.INTACT);
    }

    /** The last page file that it covers; 0 if there is none. */
    long lastFile() {
        return numbers.isEmpty() ? 0 : numbers.last();
    }

    /** Covers the page files up to this one, with best effort. A lost marker only slows the next start. */
    void advanceTo(long file) {
        if (file > lastFile() && storage.hint(name(file), CONTENT) != Storage.Outcome.NO_SPACE) {
            delete();
            numbers.add(file);
        }
    }

    void delete() {
        numbers.forEach(number -> storage.delete(name(number)));
        numbers.clear();
    }

    private static String name(long file) {
        return LogFiles.name(LogFiles.INTACT, file);
    }
}
