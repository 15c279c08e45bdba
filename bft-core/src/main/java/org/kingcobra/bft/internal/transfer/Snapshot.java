package org.kingcobra.bft.internal.transfer;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.StateImage;

/**
 * The state of a stable checkpoint, as this replica can give it to others.
 *
 * @param index the chunks that hold the digests of the pages; none where the manifest has room for these
 */
public record Snapshot(Certificate checkpoint, StateImage state, List<Page> index) {
    /** Digests in an index chunk at least, however small chunks are. */
    private static final int FAN_OUT_MIN = 16;

    /** The index chunks of a state, each with as many digests of pages as fit into a chunk; none where one would do. */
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

    /** How many digests an index chunk holds. */
    static int fanOut(int chunkBytes) {
        return Math.max(FAN_OUT_MIN, chunkBytes / Digest.BYTES);
    }

    /** What is signed of a state. */
    public static Manifest manifest(StateImage state, List<Page> index) {
        List<Digest> digests = new ArrayList<>();
        for (Page page : index.isEmpty() ? state.pages() : index) {
            digests.add(page.digest());
        }
        return new Manifest(state.summary(), state.pages().size(), digests);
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
