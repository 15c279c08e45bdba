package org.kingcobra.fusion;

import org.apiguardian.api.API;

/** The classes of evidence against a sensor, strongest first (docs/explanation/fusion.md#outcomes-and-evidence). */
@API(status = API.Status.STABLE)
public enum SensorFault {
    /** Two different signed readings for one round: a proof for any tau. */
    EQUIVOCATION,
    /** A signed reading that breaks the channel's rules: a proof for any tau. */
    PROTOCOL_VIOLATION,
    /** The reading meets no qualifying point: a proof only if at most tau sensors are faulty. */
    DISJOINT_FROM_REGIONS,
    /** Two readings exclude each other: at least one of the two is bad, so neither is accused. */
    DISJOINT_PAIR,
    /** A sequential test over many rounds has raised an alarm. This is advice, not proof. */
    STATISTICAL,
    /** The sensor did not report. Omissions are counted apart from the other classes. */
    OMISSION;

    /**
     * Whether the evidence convinces a third party that does not trust tau.
     *
     * @return true if it is a proof for any tau
     */
    public boolean isProof() {
        return this == EQUIVOCATION || this == PROTOCOL_VIOLATION;
    }
}
