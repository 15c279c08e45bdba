package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.fusion.service.SensorEvidence.AccusationKind;

/**
 * The event by which the fusion service reports a misbehaving sensor.
 *
 * <p>It is broadcast once for each proof of equivocation, and once when a statistical alarm begins. No alarm leads to
 * an accusation while more than tau of the channel's sensors are alarmed, because the test assumes at most tau faults.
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
