package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.fusion.Interval;

/**
 * The data behind an alarm against a sensor whose readings have repeatedly disagreed with the other sensors.
 *
 * <p>This evidence is statistical, not a proof. It assumes that at most tau sensors are faulty, and the test has a
 * false-alarm rate (see {@link ContractScore}).
 *
 * @param reading the sensor's reading in the round that raised the alarm
 * @param others the smallest interval around all points on which enough sensors agree; the reading contains none of
 *     those points
 * @param reported how many readings were compared in the round
 * @param score the test's score, in sixteenths of a bit
 */
public record ContractEvidence(
        String channel, long round, Interval reading, Interval others, int reported, int tau, int score) {
    private static final RecordCodec<ContractEvidence> CODEC = RecordCodec.of(ContractEvidence.class);

    public ByteString encode() {
        return CODEC.encode(this);
    }

    /** Decodes the evidence, or returns empty for invalid bytes. */
    public static Optional<ContractEvidence> decode(ByteString bytes) {
        return CODEC.tryDecode(bytes);
    }
}
