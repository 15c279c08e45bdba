package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.fusion.Interval;

/**
 * The contract test has raised an alarm. That rests on at most tau sensors being faulty and on the test's error rate
 * ({@link ContractScore}): it is never a proof.
 *
 * @param reading of the sensor in the round that raised the alarm
 * @param others the hull of the points on which enough of those who reported agree; the reading meets none of them
 * @param reported how many readings counted in the round
 * @param score of the test, in sixteenths of a bit
 */
public record ContractEvidence(
        String channel, long round, Interval reading, Interval others, int reported, int tau, int score) {
    private static final RecordCodec<ContractEvidence> CODEC = RecordCodec.of(ContractEvidence.class);

    public ByteString encode() {
        return CODEC.encode(this);
    }

    /** Empty for bytes that are no evidence of a broken contract. */
    public static Optional<ContractEvidence> decode(ByteString bytes) {
        return CODEC.tryDecode(bytes);
    }
}
