package org.kingcobra.fusion.service;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.fusion.service.FusionState.SensorKey;
import org.kingcobra.fusion.service.SensorEvidence.AccusationKind;

/**
 * Stores the {@link SensorRecord} of each sensor of each channel, and the newest evidence of each kind against it. A
 * piece of evidence takes about 300 bytes, so the number of sensors bounds the store.
 */
final class EvidenceStore {
    private final ServiceMap<SensorKey, SensorRecord> records;
    private final ServiceMap<Key, SensorEvidence> evidence;

    EvidenceStore(Definition service) {
        records = service.map("sensors", SensorKey.class, SensorRecord.class);
        evidence = service.map("evidence", Key.class, SensorEvidence.class);
    }

    SensorRecord record(SensorKey sensor) {
        return records.getOrDefault(sensor, SensorRecord.NEW);
    }

    /** The record of each sensor of a channel, in the order of the sensors. */
    List<SensorRecord> records(Channel channel) {
        return IntStream.range(0, channel.sensorCount())
                .mapToObj(sensor -> record(channel.key(sensor)))
                .toList();
    }

    void setRecord(SensorKey sensor, SensorRecord record) {
        records.put(sensor, record);
    }

    /** Stores the evidence, and returns the accusation. */
    SensorAccused accuse(Channel channel, SensorKey sensor, SensorEvidence found) {
        evidence.put(new Key(sensor, found.kind()), found);
        return new SensorAccused(
                channel.name(),
                channel.config().owner(),
                found.round(),
                sensor.sensor(),
                found.kind(),
                found.kind().evidenceClass(),
                found.bytes());
    }

    /** The newest of each kind, proofs first. */
    List<SensorEvidence> evidence(SensorKey sensor) {
        return Arrays.stream(AccusationKind.values())
                .map(kind -> evidence.get(new Key(sensor, kind)))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Forgets a sensor that leaves its channel. Services that received its accusations keep them. */
    void forget(SensorKey sensor) {
        for (AccusationKind kind : AccusationKind.values()) {
            evidence.remove(new Key(sensor, kind));
        }
        records.remove(sensor);
    }

    /** The key of the newest evidence of one kind against one sensor. */
    private record Key(SensorKey sensor, AccusationKind kind) {}
}
