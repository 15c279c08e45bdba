package org.kingcobra.sim.report;

/**
 * What should happen in some run of a suite, else the suite does not test what it says: paths of the protocol, and faults that
 * took effect.
 */
public enum Mark {
    DECIDED,
    /** A new leader's SYNC. */
    LEADER_CHANGED,
    /** After one or more that did not start: the next leader failed too. */
    LEADER_CHANGED_TWICE,
    /** A correct replica has left a leader that it suspected of a fault. */
    LEADER_REPLACED,
    /** A correct replica has left a leader without such a suspicion. */
    TERM_COMPLETED,
    CHECKPOINT_SIGNED,
    /** At a multiple of K, because too little was logged since the last one. */
    CHECKPOINT_DEFERRED,
    STATE_TRANSFERRED,
    BATCH_FETCHED,
    DECISION_FETCHED,
    ENVELOPE_FORWARDED,
    CLIENT_RETRIED,
    /** Two instances of one key had envelopes in flight at the same time. */
    INSTANCES_OVERLAPPED,
    /** An instance ended with an envelope in flight, and another took over. */
    INSTANCE_KILLED,
    /** Outside the order, and believed. */
    READ_FAST,
    /** Since it could not be answered outside the order. */
    READ_IN_ORDER,
    RESTARTED_FROM_DISK,
    RESTARTED_WITHOUT_DISK,
    /** The peers of a replica with an empty folder have confirmed its token. */
    FIRST_BOOT_CONFIRMED,
    /** Such a replica has learnt from its peers that it may have voted before. */
    LATER_BOOT_RECOGNISED,
    /** A replica restarted with a newer format version. */
    UPGRADED,
    /** A service switched to a new version, which all voters may have announced. */
    VERSION_SWITCHED,
    /** The authority ordered that while a correct voter had the old release. */
    VERSION_ORDERED,
    /** A replica got the old release of the services back. */
    RELEASE_ROLLED_BACK,
    /** A replica stopped because it lacked a version in force. */
    STOPPED_WITHOUT_VERSION,
    /** By a leader as soon as it started again, since it had led before. */
    STEPPED_DOWN,
    /** By a replica that had stood still while its disk took nothing more. */
    WENT_ON,
    MEMBERSHIP_CHANGED,
    /** The authority has added all spare seats and removed as many. */
    GREW_AND_SHRANK,
    CONVICTED_REPLICA_REPLACED,
    /** The replicated record holds a conviction. */
    REPLICA_CONVICTED,
    LEADER_SKIPPED,
    STANDBY_TOOK_OVER,
    REPLACEMENT_WITHDRAWN,
    /** Since f+1 replicas had told their clocks. */
    TIME_AGREED,
    EVIDENCE_OF_EQUIVOCATION,
    EVIDENCE_OF_FORGERY,
    /** All at once. */
    ALL_REPLICAS_CRASHED,
    CRASHED_IN_LEADER_CHANGE,
    CRASHED_NEAR_CHECKPOINT,
    MESSAGE_LOST,
    MESSAGE_DUPLICATED,
    MESSAGE_CORRUPTED,
    MESSAGE_CUT_OFF,
    MESSAGE_CLOGGED,
    PAUSED,
    SKEWED,
    DISK_FAILED,
    DISK_SLOW,
    DISK_FULL
}
