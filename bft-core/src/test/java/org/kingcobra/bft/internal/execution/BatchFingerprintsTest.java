package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;

class BatchFingerprintsTest {
    private static final int PAGE_BYTES = 64;

    private final BatchFingerprints ring = new BatchFingerprints(PAGE_BYTES);

    private static BatchOutcome batch(long sequence) {
        var answers = List.of(new BatchOutcome.Answer(Optional.empty(), Optional.empty(), ByteString.EMPTY));
        return new BatchOutcome(
                sequence,
                Digest.hasher().add(sequence).digest(),
                answers,
                BatchOutcome.tree(Digest.ZERO, sequence, answers));
    }

    @Test
    void aRestoredRingContinuesWithEqualPagesWhileItGrowsAndWraps() throws MalformedStateException {
        int kept = BatchFingerprints.BATCHES_KEPT;
        for (int sequence : IntStream.concat(IntStream.range(5, 25), IntStream.range(kept, kept + 15))
                .toArray()) {
            BatchFingerprints restored = new BatchFingerprints(PAGE_BYTES);
            BatchOutcome batch = batch(sequence);
            ByteString root = batch.tree().root().bytes();
            List<Page> before = ring.pages();
            ring.add(batch, /* isExcused= */ false);
            restored.restore(before);
            assertFalse(ring.pages().equals(restored.pages()));
            restored.add(batch, /* isExcused= */ false);
            assertEquals(ring.pages(), restored.pages());

            restored.restore(ring.pages());
            assertTrue(restored.holds(sequence, sequence));
            assertFalse(restored.contradicts(sequence, batch.chainHead().bytes(), root));
            assertTrue(restored.contradicts(sequence, Digest.ZERO.bytes(), root));
        }
    }

    @Test
    void pagesOfAWrongSizeOrNumberAreMalformed() {
        for (List<Integer> sizes : List.of(
                List.of(0),
                List.of(9),
                List.of(72),
                List.of(8, 8),
                Collections.nCopies(BatchFingerprints.BATCHES_KEPT, PAGE_BYTES))) {
            List<Page> pages = sizes.stream()
                    .map(size -> Page.of(ByteString.copyFrom(new byte[size])))
                    .toList();
            assertThrows(MalformedStateException.class, () -> ring.restore(pages));
        }
    }
}
