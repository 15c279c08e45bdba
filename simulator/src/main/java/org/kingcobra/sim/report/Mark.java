package org.kingcobra.sim.report;

import org.apiguardian.api.API;

/**
 * A coverage mark, which records that a simulation run reached a path of the protocol, or that a fault took effect.
 * With {@code Sim.mustReach}, a test can require that at least one of its runs reaches a mark.
 */
@API(status = API.Status.STABLE)
public enum Mark {
    /** A replica executed a batch that consensus had decided. */
    DECIDED,
    /** A new leader took over, by sending the SYNC message that ends a view change. */
    LEADER_CHANGED,
    /** A new leader took over after at least one view change had failed to install a leader. */
    LEADER_CHANGED_TWICE,
    /** A correct replica abandoned a leader that it suspected of being faulty. */
    LEADER_REPLACED,
    /**
     * A correct replica moved to the next leader without suspecting the previous one, as in regular leader rotation.
     */
    TERM_COMPLETED,
    /** A replica signed and sent a checkpoint of its state. */
    CHECKPOINT_SIGNED,
    /** A periodic checkpoint was skipped, because the log had grown too little since the previous one. */
    CHECKPOINT_DEFERRED,
    /** A lagging replica caught up by downloading a snapshot from its peers. */
    STATE_TRANSFERRED,
    /** A replica sent a batch to a peer that was missing it. */
    BATCH_FETCHED,
    /** A replica sent a consensus decision to a peer that was missing it. */
    DECISION_FETCHED,
    /** A replica forwarded a client's pending request. */
    ENVELOPE_FORWARDED,
    /** A client retransmitted a request. */
    CLIENT_RETRIED,
    /** Two client instances with the same key had requests in flight at the same time. */
    INSTANCES_OVERLAPPED,
    /** A client instance was killed with a request in flight, and a new instance replaced it. */
    INSTANCE_KILLED,
    /** A call timed out or was cancelled before it was sent. */
    CALL_NOT_SENT,
    /** A call failed before its deadline, because it had too little time left. */
    CALL_SHED,
    /** A client withdrew an envelope that waited behind other work. */
    ENVELOPE_WITHDRAWN,
    /** A call timed out or was cancelled after it was sent, and was retried. */
    CALL_INDETERMINATE,
    /** A client accepted the answer to a fast read, which is a query that bypasses consensus. */
    READ_FAST,
    /** The first f+1 results of a fast read differed or were late, so the client sent the query to a further replica. */
    READ_ASKED_ALL,
    /** A fast read failed, so the query went through consensus instead. */
    READ_IN_ORDER,
    /** A correct replica restarted with all its votes still on disk. */
    RESTARTED_FROM_DISK,
    /** A correct replica restarted after its disk had lost votes. */
    RESTARTED_WITHOUT_DISK,
    /** A replica started with an empty data folder, and its peers confirmed that this was its first start. */
    FIRST_BOOT_CONFIRMED,
    /** A replica started with an empty data folder, and learned from its peers that it may have voted before. */
    LATER_BOOT_RECOGNIZED,
    /** After a confirmed first start, a replica discovered that it may already have voted from another data folder. */
    FIRST_BOOT_WITHDRAWN,
    /** A replica with an empty or stale folder waited for an absent voter beyond the grace period. */
    ABSENT_VOTER_AWAITED,
    /** A starting replica rejected an invalid proof or a malformed message about the group's bootstrap. */
    FALSE_START_REFUSED,
    /**
     * A replica detected that its data folder was an old copy, because a peer presented a vote that the folder lacked.
     */
    OUTDATED_FOLDER_QUARANTINED,
    /** A replica stopped because its data and that of its peers belonged to different histories of the group. */
    STOPPED_ON_HISTORY_MISMATCH,
    /** A new version of a service became active, for example because all voting replicas had announced it. */
    VERSION_SWITCHED,
    /** The authority activated a new service version while a correct voting replica still ran the old release. */
    VERSION_ORDERED,
    /** A replica was rolled back to the old release of the services. */
    RELEASE_ROLLED_BACK,
    /** A replica stopped because its release did not support an active service version. */
    STOPPED_WITHOUT_VERSION,
    /** A leader restarted, and immediately stepped down. */
    STEPPED_DOWN,
    /** A replica resumed after its disk had temporarily rejected writes. */
    RESUMED_AFTER_DISK_ERROR,
    /** A new membership began, for example after a reconfiguration or after a replica rejoined. */
    MEMBERSHIP_CHANGED,
    /** The authority added all spare replicas to the group, and removed the same number. */
    GREW_AND_SHRANK,
    /** The authority replaced a replica that was proven faulty. */
    CONVICTED_REPLICA_REPLACED,
    /** The group recorded proof that a replica is faulty. */
    REPLICA_CONVICTED,
    /** The group excluded a replica from leader rotation. */
    LEADER_SKIPPED,
    /** A standby replica took over the vote of a convicted replica. */
    STANDBY_TOOK_OVER,
    /** A key rotation completed: the replica with the new key took over its predecessor's vote. */
    KEY_ROTATED,
    /** The authority cancelled a key rotation, because the replica with the new key never started. */
    ROTATION_CANCELED,
    /** The authority corrected the wrong address of a new replica, which had waited without a vote. */
    ADDRESS_CORRECTED,
    /** The group's agreed time advanced, because f+1 replicas had reported their clocks. */
    TIME_AGREED,
    /** A replica reported proof that a peer had signed conflicting messages. */
    EVIDENCE_OF_EQUIVOCATION,
    /** A replica reported proof of a fault other than equivocation, such as a proposal with a forged request. */
    EVIDENCE_OF_FORGERY,
    /** All replicas were down at the same time. */
    ALL_REPLICAS_CRASHED,
    /** A replica crashed during a view change. */
    CRASHED_IN_LEADER_CHANGE,
    /** A replica crashed shortly after a checkpoint. */
    CRASHED_NEAR_CHECKPOINT,
    /** A faulty link dropped a message. */
    MESSAGE_LOST,
    /** A faulty link duplicated a message. */
    MESSAGE_DUPLICATED,
    /** A faulty link altered a message. */
    MESSAGE_CORRUPTED,
    /** A network partition, in one or both directions, blocked a message. */
    MESSAGE_CUT_OFF,
    /** A clogged link held back a message. */
    MESSAGE_CLOGGED,
    /** A replica's process was paused. */
    PAUSED,
    /** A replica's clock was skewed. */
    SKEWED,
    /** A replica withheld a reading of its clock, because it was far ahead of agreed time. */
    CLOCK_WITHHELD,
    /** A replica stopped reading from a peer that had exceeded its budget. */
    PEER_PAUSED,
    /** A subscriber received an event. */
    EVENT_DELIVERED,
    /** A running replica detected a corrupt page on disk, and restarted from its write-ahead log. */
    PAGE_DAMAGED,
    /** A replica gave up a handler that had exceeded its limit, and restarted. */
    HANDLER_GIVEN_UP,
    /** The group opened a circuit breaker. */
    BREAKER_OPENED,
    /** The authority ruled on a batch, because the votes for a circuit breaker were incomplete. */
    BREAKER_RULED,
    /** A replica's disk suffered write failures. */
    DISK_FAILED,
    /** A replica's disk was slow to sync. */
    DISK_SLOW,
    /** A replica's disk was full. */
    DISK_FULL,
    /** The group switched to the next release of KingCobra, on the authority's change of the setting {@code release}. */
    RELEASE_SWITCHED,
    /** The group switched from release 1 of KingCobra, which halts for the next Java release. */
    RELEASE_SWITCHED_FROM_FIRST,
    /** A replica refused to start the next release of KingCobra, because neither its folder nor a peer showed the switch. */
    EARLY_RELEASE_REFUSED,
    /** A replica refused to start the previous release of KingCobra, because the next one had written to its folder. */
    OLD_RELEASE_REFUSED,
    /** A replica that had missed a switch of the release kept its folder, because a peer proved the switch. */
    SWITCH_PROVEN,
    /** A replica crashed after it had migrated its state to the next release, and before a checkpoint held that state. */
    CRASHED_IN_MIGRATION
}
