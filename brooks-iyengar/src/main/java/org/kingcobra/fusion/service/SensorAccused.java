package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.EvidenceClass;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.service.SensorEvidence.AccusationKind;

/**
 * The fusion service accuses a sensor: once for each proof that a receiver shows, and once when an alarm begins. An
 * alarm accuses nobody if more than tau sensors of the channel are then alarmed.
 *
 * @param owner the channel's owner, who chose its sensors and tau. An alarm is only as credible as this owner
 * @param evidence an encoded {@link EquivocationProof} or {@link ContractEvidence}, as the kind says
 */
public record SensorAccused(
        String channel,
        ClientId owner,
        long round,
        ClientId sensor,
        AccusationKind kind,
        EvidenceClass evidenceClass,
        ByteString evidence) {}
