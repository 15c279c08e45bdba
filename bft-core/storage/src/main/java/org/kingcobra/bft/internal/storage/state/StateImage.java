package org.kingcobra.bft.internal.storage.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.storage.wire.CollectionSummary;
import org.kingcobra.bft.internal.storage.wire.SpaceSummary;
import org.kingcobra.bft.internal.storage.wire.StateSummary;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * A whole state at one moment, page by page. Later changes of the state do not affect it. It takes the memory of the
 * pages that have changed since.
 *
 * @param summary the encoded sequence, chain head, roots and {@link #layout}
 * @param pages the contents in pieces, because a state may be larger than any array
 */
public record StateImage(ByteString summary, List<Page> pages) {
    /** A copy that shares no bytes with the live state, for use in another thread. */
    public StateImage copy() {
        return new StateImage(
                summary, pages.stream().map(page -> Page.of(page.bytes())).toList());
    }

    /** The name of one space, and its collections in the order of their pages. */
    public record SpaceLayout(String name, List<CollectionLayout> collections) {
        static SpaceLayout of(SpaceSummary space) {
            return new SpaceLayout(
                    space.getName(),
                    space.getCollectionsList().stream()
                            .map(collection -> new CollectionLayout(collection.getName(), collection.getPages()))
                            .toList());
        }
    }

    /** The name of one collection, and its number of pages. */
    public record CollectionLayout(String name, int pages) {}

    /**
     * The spaces that the pages belong to, in the order of their pages.
     *
     * @throws MalformedStateException if the summary does not decode
     */
    public List<SpaceLayout> layout() throws MalformedStateException {
        return readSummary().getSpacesList().stream().map(SpaceLayout::of).toList();
    }

    /** The batch at which the last erasure had cleaned this state; 0 if the summary names none. */
    public long erasedAt() {
        try {
            return readSummary().getErasedAt();
        } catch (MalformedStateException e) {
            return 0;
        }
    }

    /**
     * Decodes the summary.
     *
     * @throws MalformedStateException if it is malformed
     */
    public StateSummary readSummary() throws MalformedStateException {
        try {
            return StateSummary.parseFrom(summary);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedStateException("expected the summary of a state", e);
        }
    }

    /**
     * The pages of each collection, by names such as "inventory/stock", for comparing states.
     *
     * @throws IllegalStateException if the summary does not decode
     */
    public SortedMap<String, List<Page>> byCollection() {
        StateSummary read;
        try {
            read = readSummary();
        } catch (MalformedStateException e) {
            throw new IllegalStateException(e);
        }
        TreeMap<String, List<Page>> found = new TreeMap<>();
        int from = 0;
        for (SpaceSummary space : read.getSpacesList()) {
            for (CollectionSummary collection : space.getCollectionsList()) {
                int end = Math.min(pages.size(), from + collection.getPages());
                found.put(space.getName() + "/" + collection.getName(), pages.subList(from, end));
                from = end;
            }
        }
        return found;
    }
}
