package org.kingcobra.bft.internal.storage.transfer;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Digest;

/**
 * The state of a stable checkpoint, in the form that peers can fetch.
 *
 * @param index the chunks that hold the digests of the pages; empty if the manifest holds them itself
 */
public record Snapshot(Certificate checkpoint, StateImage state, List<Page> index) {
    /** The least number of digests in an index chunk, however small chunks are. */
    private static final int FAN_OUT_MIN = 16;

    /**
     * The index chunks of a state, each with as many digests of pages as fit. The list is empty if one chunk would hold
     * all.
     */
    public static List<Page> index(List<Page> pages, int chunkBytes) {
        int fanOut = fanOut(chunkBytes);
        List<Page> index = new ArrayList<>();
        for (int from = 0; pages.size() > fanOut && from < pages.size(); from += fanOut) {
            int end = Math.min(from + fanOut, pages.size());
            byte[] digests = new byte[(end - from) * Digest.BYTES];
            for (int i = from; i < end; i++) {
                pages.get(i).digest().bytes().copyTo(digests, (i - from) * Digest.BYTES);
            }
            index.add(Page.of(ByteString.copyFrom(digests)));
        }
        return index;
    }

    /** The number of digests in an index chunk. */
    static int fanOut(int chunkBytes) {
        return Math.max(FAN_OUT_MIN, chunkBytes / Digest.BYTES);
    }

    /** The manifest of a state, whose digest a CHECKPOINT signs. */
    public static Manifest manifest(StateImage state, List<Page> index) {
        List<Digest> digests = new ArrayList<>();
        for (Page page : index.isEmpty() ? state.pages() : index) {
            digests.add(page.digest());
        }
        return new Manifest(state.summary(), state.pages().size(), digests);
    }

    /** The digest of a state's manifest, in memory that does not grow with the number of pages. They may be a forger's. */
    public static Digest digestOf(ByteString summary, Iterable<Page> pages, int chunkBytes) {
        List<Digest> index = new ArrayList<>();
        List<Digest> last = List.of();
        int count = 0;
        for (List<Page> some :
                Iterables.limit(Iterables.partition(pages, fanOut(chunkBytes)), Manifest.DIGESTS_MAX + 1)) {
            last = Lists.transform(some, Page::digest);
            Digest.Hasher chunk = Digest.hasher();
            last.forEach(chunk::add);
            index.add(chunk.digest());
            count += some.size();
        }
        return new Manifest(summary, count, index.size() > 1 ? index : last).digest();
    }

    public Manifest manifest() {
        return manifest(state, index);
    }

    public long sequence() {
        return checkpoint.sequence();
    }

    /** The pages come first, then the index. */
    public Optional<ByteString> chunk(int chunk) {
        int pages = state.pages().size();
        if (chunk < 0 || chunk >= pages + index.size()) {
            return Optional.empty();
        }
        return Optional.of((chunk < pages ? state.pages().get(chunk) : index.get(chunk - pages)).bytes());
    }
}
