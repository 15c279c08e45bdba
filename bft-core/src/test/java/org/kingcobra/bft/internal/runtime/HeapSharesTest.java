package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.runtime.HeapShares.PayloadLimit;
import org.kingcobra.bft.model.Limits;

class HeapSharesTest {
    private static final int WHOLE = Limits.ENVELOPE_BYTES_MAX - Limits.ENVELOPE_OVERHEAD_BYTES;

    private static PayloadLimit limit(long heapMegabytes) {
        return new HeapShares(heapMegabytes << 20, 4).payload(Limits.ENVELOPE_BYTES_MAX);
    }

    /** With 128 MB, four replicas run out of memory at payloads of 2.2 MB. */
    @Test
    void aSmallHeapRefusesAPayloadThatItsReplicasCannotHoldAndSaysSo() {
        PayloadLimit limit = limit(128);
        assertTrue(limit.bytes() >= 1 << 20 && limit.bytes() < 2_000_000, limit.toString());
        limit.check(ByteString.copyFrom(new byte[limit.bytes()]));

        ByteString larger = ByteString.copyFrom(new byte[limit.bytes() + 1]);
        Throwable refused = assertThrows(IllegalArgumentException.class, () -> limit.check(larger));
        assertTrue(refused.toString().contains("a Java heap of 128 MB is too small"), refused.toString());
    }

    /** Some collectors leave 245 MB of 256. */
    @ParameterizedTest
    @ValueSource(longs = {245, 256, 1 << 20})
    void aLargerHeapTakesWhatAnEnvelopeCarries(long megabytes) {
        assertEquals(WHOLE, limit(megabytes).bytes());
    }

    @Test
    void theSmallestHeapStillTakesSmallPayloads() {
        assertEquals(64 << 10, limit(16).bytes());
    }

    @Test
    void aPayloadAboveAnEnvelopeGetsAdviceThatFitsAnyCommand() {
        ByteString larger = ByteString.copyFrom(new byte[WHOLE + 1]);
        assertEquals(
                "expected a payload of at most " + WHOLE + " bytes, got " + (WHOLE + 1)
                        + ": that is this group's limit for an envelope, so send less in one request",
                assertThrows(IllegalArgumentException.class, () -> limit(256).check(larger))
                        .getMessage());
    }
}
