package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.fusion.wire.FusionAccusation;
import org.kingcobra.fusion.wire.state.EvidenceKeyState;

/**
 * What is known about each sensor of each channel: its {@link SensorRecord}, and the newest evidence of each kind against it. Some 300
 * bytes a piece, so that the number of sensors bounds it.
 */
final class EvidenceBook {
    private final ReplicatedMap<SensorKey, SensorRecord> records;
    private final ReplicatedMap<Key, SensorEvidence> evidence;

    EvidenceBook(StateSpace state) {
        records = state.map("sensors", SensorKey.CODEC, SensorRecord.CODEC);
        evidence = state.map("evidence", Key.CODEC, SensorEvidence.CODEC);
    }

    SensorRecord record(SensorKey sensor) {
        return records.getOrDefault(sensor, SensorRecord.NEW);
    }

    void setRecord(SensorKey sensor, SensorRecord record) {
        records.put(sensor, record);
    }

    /** Keeps the evidence and accuses. */
    void accuse(SensorKey sensor, AccusationKind kind, long round, ByteString bytes, Context context) {
        evidence.put(new Key(sensor, kind), new SensorEvidence(kind, round, bytes));
        context.emit(new SensorAccused(sensor.channel(), round, sensor.sensor(), kind, kind.evidenceClass(), bytes));
    }

    /** The newest of each kind, proofs first. */
    List<SensorEvidence> evidence(SensorKey sensor) {
        return Arrays.stream(AccusationKind.values())
                .map(kind -> evidence.get(new Key(sensor, kind)))
                .flatMap(Optional::stream)
                .toList();
    }

    /** For a sensor that leaves its channel. Services that heard its accusations keep them. */
    void forget(SensorKey sensor) {
        for (AccusationKind kind : AccusationKind.values()) {
            evidence.remove(new Key(sensor, kind));
        }
        records.remove(sensor);
    }

    /** The place of the newest evidence of one kind against one sensor. */
    record Key(SensorKey sensor, AccusationKind kind) implements Comparable<Key> {
        static final Codec<Key> CODEC = Codec.message(EvidenceKeyState.parser(), Key::toMessage, Key::fromMessage);

        private static EvidenceKeyState toMessage(Key key) {
            return EvidenceKeyState.newBuilder()
                    .setChannel(key.sensor.channel())
                    .setSensor(key.sensor.sensor().key())
                    .setKind(key.kind.toMessage().getNumber())
                    .build();
        }

        private static Key fromMessage(EvidenceKeyState message) {
            FusionAccusation kind = FusionAccusation.forNumber(message.getKind());
            checkArgument(kind != null, "expected a kind of accusation, got %s", message.getKind());
            return new Key(
                    new SensorKey(message.getChannel(), new ClientId(message.getSensor())),
                    AccusationKind.fromMessage(kind));
        }

        @Override
        public int compareTo(Key other) {
            int bySensor = sensor.compareTo(other.sensor);
            return bySensor != 0 ? bySensor : kind.compareTo(other.kind);
        }
    }
}
