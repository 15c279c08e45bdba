package org.kingcobra.bft.internal.execution;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.ReplicatedCollection;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * The chain heads and roots of the newest batches, as replicated state. A signed reply is judged against them (rule 20).
 *
 * <p>Each batch leaves 64 bits of a hash, so the ring takes 128 KiB. A true reply always has the fingerprint of its batch.
 * So a collision can only spare a faulty replica, and never convicts a correct one.
 *
 * <p>The ring changes only between batches, so nothing is ever undone. A batch changes one of its pages.
 */
final class BatchFingerprints implements ReplicatedCollection {
    static final String COLLECTION = "batch-fingerprints";
    static final int BATCHES_KEPT = Limits.JUDGED_BATCHES;

    /** Stands for the fingerprint of a batch whose replies are not judged. */
    private static final long EXCUSED = 0;

    private final int pageElements;

    /** Element 0 is the sequence of the first batch that was added. The ring follows it, and grows until it is full. */
    private long[] ring = {};

    private int size;

    /** The pages that have not changed since they were encoded, by their number. */
    private final Map<Integer, Page> unchanged = new TreeMap<>();

    BatchFingerprints(int pageBytes) {
        pageElements = pageBytes / Long.BYTES;
    }

    /**
     * To be called after each batch.
     *
     * @param isExcused whether a correct replica may have signed other results
     */
    void add(BatchOutcome batch, boolean isExcused) {
        if (size == 0) {
            set(0, batch.sequence());
        }
        set(
                index(batch.sequence()),
                isExcused
                        ? EXCUSED
                        : fingerprint(
                                batch.chainHead().bytes(), batch.tree().root().bytes()));
    }

    private void set(int index, long value) {
        if (index >= size) {
            ring = Longs.ensureCapacity(ring, index + 1, Math.min(size, BATCHES_KEPT - index));
            unchanged.remove(size / pageElements); // The last page grows, even if the index lies beyond it.
            size = index + 1;
        }
        ring[index] = value;
        unchanged.remove(index / pageElements);
    }

    /** @param executed the last batch that was added */
    boolean holds(long sequence, long executed) {
        return size > 0 && sequence >= ring[0] && sequence <= executed && executed - sequence < BATCHES_KEPT;
    }

    /** Whether the replies to a batch that the ring {@link #holds} are not judged. */
    boolean excuses(long sequence) {
        return ring[index(sequence)] == EXCUSED;
    }

    /** Whether a batch that the ring {@link #holds} had other results. */
    boolean contradicts(long sequence, ByteString chainHead, ByteString root) {
        return ring[index(sequence)] != fingerprint(chainHead, root);
    }

    /** The fingerprint of a batch that the ring {@link #holds}. */
    long of(long sequence) {
        return ring[index(sequence)];
    }

    private int index(long sequence) {
        return 1 + Math.floorMod(sequence - ring[0], BATCHES_KEPT);
    }

    private static long fingerprint(ByteString chainHead, ByteString root) {
        return Digest.hasher().add(chainHead).add(root).digest().prefix();
    }

    @Override
    public List<Page> pages() {
        return IntStream.range(0, Math.ceilDiv(size, pageElements))
                .mapToObj(number -> unchanged.computeIfAbsent(number, this::encode))
                .toList();
    }

    private Page encode(int number) {
        int first = number * pageElements;
        int count = Math.min(pageElements, size - first);
        ByteBuffer bytes = ByteBuffer.allocate(count * Long.BYTES);
        bytes.asLongBuffer().put(ring, first, count);
        return Page.of(ByteString.copyFrom(bytes));
    }

    @Override
    public void restore(List<Page> pages) throws MalformedStateException {
        ByteString bytes = ByteString.copyFrom(pages.stream().map(Page::bytes).toList());
        size = Math.min(bytes.size() / Long.BYTES, 1 + BATCHES_KEPT);
        ring = new long[size];
        bytes.asReadOnlyByteBuffer().asLongBuffer().get(ring);
        unchanged.clear();
        if (!pages().equals(pages)) {
            throw new MalformedStateException("expected at most " + BATCHES_KEPT + " fingerprints in pages of "
                    + pageElements + ", got " + bytes.size() + " bytes in " + pages.size() + " pages");
        }
    }
}
