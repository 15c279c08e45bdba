package org.kingcobra.bft.internal.transfer;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.model.Digest;

/**
 * The top of a tree over a state: its digest is what a checkpoint's signers sign. It has the digests of the state's pages; where these are
 * many, it has those of the index chunks, which have those of the pages. So each chunk can be verified by itself, whoever gives it, and
 * the manifest of 100 GB takes 25 KB.
 *
 * @param summary what else is to be proved of the state: digests of its parts, the head of the chain of commands
 * @param pages how many the state has: chunks 0 to pages-1. The index chunks, if there are any, follow
 * @param digests as many as pages, or fewer: then they are of index chunks
 */
public record Manifest(ByteString summary, int pages, List<Digest> digests) {
    /** The most pages a state may have. */
    public static final int PAGES_MAX = 1 << 30;

    /** The most digests in a manifest: enough for 8 TB in pages of the usual size. */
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

    /** The number of the first chunk of which it has the digest. */
    int firstChunk() {
        return digests.size() < pages ? pages : 0;
    }

    /** How many chunks there are: pages and index. */
    int chunks() {
        return firstChunk() + digests.size();
    }

    /** Of its parts. */
    long bytes() {
        return summary.size() + (long) Digest.BYTES * digests.size();
    }

    public Digest digest() {
        Digest.Hasher hasher = Digest.hasher().addSized(summary).add(pages).add(digests.size());
        digests.forEach(hasher::add);
        return hasher.digest();
    }
}
