package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.EvidenceClass;
import org.kingcobra.bft.model.ClientId;

/**
 * The fusion service accuses a sensor. While the contract test convicts, each command that closes rounds accuses again, so that
 * no accusation is lost where cases have to wait.
 *
 * @param evidence an encoded {@link EquivocationProof} or {@link ContractEvidence}, as the kind says
 */
public record SensorAccused(
        String channel,
        long round,
        ClientId sensor,
        AccusationKind kind,
        EvidenceClass evidenceClass,
        ByteString evidence)
        implements DomainEvent {}
