package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.service.EvidenceClass;

/**
 * One piece of evidence against a sensor.
 *
 * @param bytes an encoded {@link EquivocationProof} or {@link ContractEvidence}, as the kind says
 */
public record SensorEvidence(AccusationKind kind, long round, ByteString bytes) {
    /** The offense of a sensor, with the strength of its evidence (docs/explanation/fusion.md#outcomes-and-evidence). There are no other offenses. */
    public enum AccusationKind {
        /**
         * The sensor signed one reading to a receiver and submitted another to the group: {@link EquivocationProof}.
         */
        EQUIVOCATION(EvidenceClass.PROOF),
        /** An alarm: readings miss the others more often than chance explains ({@link ContractScore}, {@link ContractEvidence}). */
        BROKEN_CONTRACT(EvidenceClass.STATISTICAL);

        private final EvidenceClass evidenceClass;

        AccusationKind(EvidenceClass evidenceClass) {
            this.evidenceClass = evidenceClass;
        }

        public EvidenceClass evidenceClass() {
            return evidenceClass;
        }
    }
}
