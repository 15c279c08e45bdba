package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.state.Codec;

/**
 * One piece of evidence against a sensor.
 *
 * @param bytes an encoded {@link EquivocationProof} or {@link ContractEvidence}, as the kind says
 */
public record SensorEvidence(AccusationKind kind, long round, ByteString bytes) {
    static final Codec<SensorEvidence> CODEC = Codec.message(
            org.kingcobra.fusion.wire.Evidence.parser(), SensorEvidence::toMessage, SensorEvidence::fromMessage);

    org.kingcobra.fusion.wire.Evidence toMessage() {
        return org.kingcobra.fusion.wire.Evidence.newBuilder()
                .setKind(kind.toMessage())
                .setRound(round)
                .setEvidence(bytes)
                .build();
    }

    static SensorEvidence fromMessage(org.kingcobra.fusion.wire.Evidence message) {
        return new SensorEvidence(
                AccusationKind.fromMessage(message.getKind()), message.getRound(), message.getEvidence());
    }
}
