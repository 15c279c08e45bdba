package org.kingcobra.fusion.service;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.fusion.service.FusionState.SensorKey;
import org.kingcobra.fusion.service.SensorEvidence.AccusationKind;

/**
 * What is known about each sensor of each channel: its {@link SensorRecord}, and the newest evidence of each kind against it. Some 300
 * bytes a piece, so that the number of sensors bounds it.
 */
final class EvidenceBook {
    private final ServiceMap<SensorKey, SensorRecord> records;
    private final ServiceMap<Key, SensorEvidence> evidence;

    EvidenceBook(Definition service) {
        records = service.map("sensors", SensorKey.class, SensorRecord.class);
        evidence = service.map("evidence", Key.class, SensorEvidence.class);
    }

    SensorRecord record(SensorKey sensor) {
        return records.getOrDefault(sensor, SensorRecord.NEW);
    }

    void setRecord(SensorKey sensor, SensorRecord record) {
        records.put(sensor, record);
    }

    /** Keeps the evidence and accuses. */
    void accuse(Channel channel, SensorKey sensor, SensorEvidence found, Invocation call) {
        evidence.put(new Key(sensor, found.kind()), found);
        call.emit(new SensorAccused(
                channel.name(),
                channel.config().owner(),
                found.round(),
                sensor.sensor(),
                found.kind(),
                found.kind().evidenceClass(),
                found.bytes()));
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
    private record Key(SensorKey sensor, AccusationKind kind) {}
}
