package org.kingcobra.bft;

import org.apiguardian.api.API;

/** The statuses that the library itself answers with, in descending precedence. */
@API(status = API.Status.STABLE)
public enum CoreStatus implements Status {
    DONE(0),
    /**
     * The group no longer knows whether the operation was executed, and will never execute it. Its number is below its
     * client's floor, or the client was idle for so long that it was evicted (docs/explanation/protocol.md, rule 16).
     */
    EXPIRED(1),
    /**
     * The operation was not executed, and must be sent again. Earlier results filled the answer or the batch, or the
     * client has used its share of the batch's work.
     */
    AHEAD(2),
    /** Another operation was executed under this number. */
    CONFLICT(3),
    /** The operation was executed, with effect or without, but its result is no longer kept. */
    RESULT_FORGOTTEN(11),
    /** No service is in force under this tag. A service that is being added is unknown until the group has switched to it. */
    UNKNOWN_SERVICE(5),
    /** The service cannot decode the payload; the result describes the expected form. */
    MALFORMED_COMMAND(6),
    /**
     * The service's result exceeds the size limit. The command has no effect, unless the service is a
     * {@link StateMachine}.
     */
    RESULT_TOO_LARGE(7),
    /** Only a replica of the group may ask for this. */
    NOT_A_REPLICA(8),
    /** A replica's clock reading was overtaken by a later operation of the same replica, or is its second in one batch. */
    STALE_CLOCK_READING(9),
    /**
     * A service threw an exception, which is a bug that all replicas meet alike. The result is the name of the
     * exception's class, or {@code java.lang.Error} for every error. The message and the stack trace are in the
     * replicas' logs. A lack of memory and a class that does not load are not results: they stop the replica.
     *
     * <p>The changes of a {@link Service} are undone. Those of a {@link StateMachine} remain, and
     * {@link Reply#effective()} is then true.
     */
    SERVICE_FAILED(10),
    /** This incarnation of the replica is a member already, or will be. */
    REJOINED_ALREADY(12),
    /**
     * Another change of the membership has not taken effect yet. The operation was not executed, and its envelope stays
     * pending.
     */
    CHANGE_PENDING(13),
    /** The replica began a new incarnation too few sequences ago (docs/explanation/protocol.md, section 6). */
    REJOINED_TOO_SOON(14),
    /** The service answers ordered commands only. */
    NOT_READABLE(15),
    /** The command alone costs more work than a client may ask of one batch: ask for less at a time. */
    TOO_MUCH_WORK(16),
    /** Only a key of the newest configuration's authority may ask for this. */
    NOT_THE_AUTHORITY(17),
    /** Another configuration is waiting for its endorsements: ask again later. */
    RECONFIGURATION_UNDER_WAY(18),
    /** The change does not fit the group's configuration; the result says why. */
    RECONFIGURATION_REFUSED(19),
    /** The group does not serve this client: ask its authority for a permit, or to lift the suspension of its party. */
    CLIENT_NOT_PERMITTED(20),
    /** The deadline of the envelope has passed, so this operation has not run and never will. The result is the agreed time in ISO 8601. */
    DEADLINE_EXCEEDED(21),
    /** The deadline of the envelope lies more than ten minutes ahead, as with a wrong clock. The result is the agreed time in ISO 8601. */
    DEADLINE_TOO_DISTANT(22),
    /** The service cannot switch to this version; the result says why. */
    UPGRADE_REFUSED(25),
    /** The approval was recorded. The command takes effect when more keys of the authority approve; the result names its proposal. */
    APPROVAL_RECORDED(30),
    /** The authority's command names another configuration than the newest; the result says which that is. */
    CONFIGURATION_CHANGED(31),

    /** The command can neither open nor approve a proposal; the result says why. */
    PROPOSAL_REFUSED(32),

    /**
     * The evidence convicts no replica, or only a convicted one; the result says why. The accuser is not blamed for
     * that.
     */
    ACCUSATION_REFUSED(35),
    /** A service refused under a name of its own. The result is that name, and perhaps ": " and an explanation. */
    REFUSED(40),
    /** No service in force has a command or query of this name. A new one is unknown until its version is in force. */
    UNKNOWN_REQUEST(41),
    /** The client would hold more of a typed service's capacity, or of the group's, than would be left for all others. */
    STORAGE_QUOTA_EXHAUSTED(42),
    /** The request needs an index that the group is still building after an upgrade: ask again later. */
    INDEX_NOT_READY(43),
    /** The command would store a key of more than 2 KiB in a map, or searches an index for so long a prefix. */
    KEY_TOO_LONG(44),

    /** The service does not let this client read the events of this type and subject. */
    NOT_A_READER(45),
    /**
     * The client's records are neither an older nor a newer version of the group's, so the request was not executed. The
     * result has the group's types, and a typed call names the difference.
     */
    TYPES_DIFFER(48);

    private final int code;

    CoreStatus(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
