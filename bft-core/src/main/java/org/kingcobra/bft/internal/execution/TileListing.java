package org.kingcobra.bft.internal.execution;

import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.wire.CollectionSummary;
import org.kingcobra.bft.internal.wire.StateSummary;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.ReplicatedCollection;
import org.kingcobra.bft.state.StoredTiles;

/**
 * The roots of the {@link StoredTiles}'s top files, as pages of the state. A checkpoint certifies them in this way, so a backup
 * finds every tile file without the code of any service. Services do not use this class.
 */
public final class TileListing implements ReplicatedCollection {
    /** Its name in the first space of a state. */
    public static final String NAME = "archive-files";

    /** A root and its tier. */
    private static final int ENTRY_BYTES = Digest.BYTES + 1;

    private final Journal journal;

    public TileListing(Journal journal) {
        this.journal = journal;
    }

    @Override
    public List<Page> pages() {
        journal.tiles().commit();
        return Lists.partition(journal.tiles().topFiles(), journal.pageBytes() / ENTRY_BYTES).stream()
                .map(files -> {
                    ByteBuffer page = ByteBuffer.allocate(files.size() * ENTRY_BYTES);
                    files.forEach(file ->
                            page.put(file.root().bytes().asReadOnlyByteBuffer()).put((byte) file.tier()));
                    return Page.of(ByteString.copyFrom(page.flip()));
                })
                .toList();
    }

    @Override
    public void restore(List<Page> pages) {
        // The listing follows from the logs, which restore themselves.
    }

    /** Which pages of a state hold its listing. The range is empty if the state has no tile files. */
    public static Range<Integer> pagesIn(StateSummary summary) {
        int from = 0;
        for (CollectionSummary collection : summary.getSpaces(0).getCollectionsList()) {
            if (collection.getName().equals(NAME)) {
                return Range.closedOpen(from, from + collection.getPages());
            }
            from += collection.getPages();
        }
        return Range.closedOpen(0, 0);
    }

    /** The files that one of those pages names. */
    public static List<StoredTiles.FileId> files(ByteString page) {
        return IntStream.range(0, page.size() / ENTRY_BYTES)
                .map(entry -> entry * ENTRY_BYTES)
                .mapToObj(at -> new StoredTiles.FileId(
                        new Digest(page.substring(at, at + Digest.BYTES)), page.byteAt(at + Digest.BYTES)))
                .toList();
    }
}
