package org.kingcobra.sim.report;

import org.apiguardian.api.API;

/**
 * A coverage mark: a path of the protocol that a run has taken, or a fault that took effect. A test can demand that
 * some of its runs reach a mark.
 */
@API(status = API.Status.STABLE)
public enum Mark {
    DECIDED,
    /** A new leader has sent its SYNC. */
    LEADER_CHANGED,
    /** A new leader has sent its SYNC after at least one regency that did not start. */
    LEADER_CHANGED_TWICE,
    /** A correct replica has left a leader that it suspected of a fault. */
    LEADER_REPLACED,
    /** A correct replica has left a leader without such a suspicion. */
    TERM_COMPLETED,
    CHECKPOINT_SIGNED,
    /** A checkpoint was skipped at a multiple of K, because too little was logged since the last one. */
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
    /** A call timed out or was cancelled before it was sent. */
    CALL_NOT_SENT,
    /** A call timed out or was cancelled after it was sent, and was retried. */
    CALL_INDETERMINATE,
    /** A client has accepted the answer to a fast read. */
    READ_FAST,
    /** A fast read has failed, and was ordered instead. */
    READ_IN_ORDER,
    RESTARTED_FROM_DISK,
    RESTARTED_WITHOUT_DISK,
    /** The peers of a replica with an empty folder have confirmed its token. */
    FIRST_BOOT_CONFIRMED,
    /** Such a replica has learnt from its peers that it may have voted before. */
    LATER_BOOT_RECOGNISED,
    /** A confirmed first boot has met a history in which another folder of its replica may have voted. */
    FIRST_BOOT_WITHDRAWN,
    /** A starting replica has refused a false proof of a founding, or a malformed message of one. */
    FALSE_START_REFUSED,
    /** A peer has shown a replica a vote that its old copy of a folder lacks. */
    OUTDATED_FOLDER_SET_ASIDE,
    STOPPED_BESIDE_ANOTHER_HISTORY,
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
    /** A restarted leader has stepped down at once. */
    STEPPED_DOWN,
    /** A replica has resumed after its disk had refused writes. */
    WENT_ON,
    MEMBERSHIP_CHANGED,
    /** The authority has added all spare replicas and removed as many. */
    GREW_AND_SHRANK,
    CONVICTED_REPLICA_REPLACED,
    /** The replicated record holds a conviction. */
    REPLICA_CONVICTED,
    LEADER_SKIPPED,
    STANDBY_TOOK_OVER,
    /** A successor has taken the vote of its predecessor. */
    KEY_ROTATED,
    /** The authority has removed a successor that never started. */
    ROTATION_CANCELLED,
    /** Agreed time has advanced, because f+1 replicas had sent clock readings. */
    TIME_AGREED,
    EVIDENCE_OF_EQUIVOCATION,
    EVIDENCE_OF_FORGERY,
    /** All replicas were down at the same time. */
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
    /** A running replica has found a damaged page, and has started again from its log. */
    PAGE_DAMAGED,
    DISK_FAILED,
    DISK_SLOW,
    DISK_FULL
}
