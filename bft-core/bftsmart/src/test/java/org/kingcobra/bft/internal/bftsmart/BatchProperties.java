package org.kingcobra.bft.internal.bftsmart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** The guard's decoder is total: every byte string is a batch or none, and never an exception. */
class BatchProperties {
    private static final ArtifactBatch.Limits LIMITS = new ArtifactBatch.Limits(10, 1_000);
    private static final byte[] HONEST = TestGroup.batch("one", "and another");

    @Example
    void anHonestBatchHoldsItsEnvelopes() {
        ArtifactBatch batch = ArtifactBatch.parse(HONEST, LIMITS).orElseThrow();
        assertEquals(
                List.of("one", "and another"),
                batch.envelopes().stream()
                        .map(envelope -> ByteString.copyFrom(envelope).toStringUtf8())
                        .toList());
    }

    @Example
    void aTruncatedBatchIsNone() {
        for (int length = 0; length < HONEST.length; length++) {
            assertFalse(
                    ArtifactBatch.parse(Arrays.copyOf(HONEST, length), LIMITS).isPresent());
        }
    }

    @Example
    void aBatchBeyondTheLimitsIsNone() {
        assertFalse(
                ArtifactBatch.parse(HONEST, new ArtifactBatch.Limits(1, 1_000)).isPresent());
        assertFalse(ArtifactBatch.parse(HONEST, new ArtifactBatch.Limits(10, 5)).isPresent());
    }

    @Property(tries = 500)
    void noiseIsNoBatch(@ForAll @Size(max = 200) byte[] noise) {
        assertFalse(ArtifactBatch.parse(noise, LIMITS).isPresent());
    }

    @Property(tries = 500)
    void aChangedByteThrowsNothing(@ForAll @IntRange(max = 99) int percent, @ForAll byte other) {
        byte[] changed = HONEST.clone();
        changed[changed.length * percent / 100] = other;
        ArtifactBatch.parse(changed, LIMITS).ifPresent(ArtifactBatch::envelopes);
    }
}
