package org.kingcobra.sim.internal.session;

/** A kind of schedule that only some workloads can have. A workload lists those that suit it. */
public enum SpecialRun {
    /** One stalling or hung disk is the only fault. The commands must be too cheap to delay a leader. */
    SLOW_DISK,

    /** Byzantine replicas try to lead for more than their share. The clients must send requests throughout. */
    STARVATION,

    /** A Byzantine replica leads after an outage of minutes. The replicas' clocks must show virtual time. */
    OUTAGE,

    /** Stored pages rot, beside the other faults. The state must have many pages, and the clients must read them. */
    ROTTING_PAGES
}
