package org.kingcobra.bft.internal.storage.transfer;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.model.Digest;

/**
 * The root node of the hash tree over a snapshot, whose digest replicas sign in their CHECKPOINT messages.
 *
 * <p>For a small state, the manifest lists the digest of every page. For a large state, it lists the digests of
 * <i>index chunks</i>, which in turn list the digests of the pages. A receiver can thus verify each chunk
 * independently, and the manifest of a 100 GB state is only 25 KB.
 *
 * @param summary the other certified facts about the state: the digests of its parts, and the head of the chain of
 *     commands
 * @param pages the number of pages, which are chunks 0 to pages-1. Any index chunks follow
 * @param digests one for each page, or else one for each index chunk
 */
public record Manifest(ByteString summary, int pages, List<Digest> digests) {
    /** The most pages a state may have. */
    public static final int PAGES_MAX = 1 << 30;

    /** The most digests in a manifest: enough for 8 TB in pages of the default size. */
    public static final int DIGESTS_MAX = 1 << 16;

    /** The longest summary, in bytes. */
    public static final int SUMMARY_BYTES_MAX = 1 << 20;

    public Manifest {
        digests = ImmutableList.copyOf(digests);
        checkArgument(
                pages <= PAGES_MAX
                        && digests.size() <= Math.min(pages, DIGESTS_MAX)
                        && (pages == 0 || !digests.isEmpty())
                        && summary.size() <= SUMMARY_BYTES_MAX,
                "expected at most %s pages, %s digests and %s bytes of summary, got %s, %s and %s",
                PAGES_MAX,
                DIGESTS_MAX,
                SUMMARY_BYTES_MAX,
                pages,
                digests.size(),
                summary.size());
    }

    /** The number of the first chunk whose digest this manifest lists. */
    int firstChunk() {
        return digests.size() < pages ? pages : 0;
    }

    /** The number of chunks: pages and index chunks. */
    int chunks() {
        return firstChunk() + digests.size();
    }

    /** The size of the summary and the digests. */
    long bytes() {
        return summary.size() + (long) Digest.BYTES * digests.size();
    }

    public Digest digest() {
        Digest.Hasher hasher = Digest.hasher().addSized(summary).add(pages).add(digests.size());
        digests.forEach(hasher::add);
        return hasher.digest();
    }
}
