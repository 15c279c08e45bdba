package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.fusion.Interval;

/**
 * The evidence of an alarm of the contract test. It is not a proof: it assumes at most tau faulty sensors, and the test
 * has an error rate ({@link ContractScore}).
 *
 * @param reading the sensor's reading in the round that raised the alarm
 * @param others the hull of the points on which enough reporting sensors agree; the reading meets none of these points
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
