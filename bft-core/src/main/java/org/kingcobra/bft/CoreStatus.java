package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * The statuses that the library itself reports, as opposed to those that services define. Test for one with
 * {@link RefusedException#is}, {@link Answer#is} or {@link Reply#is}. The constants are declared in
 * descending order of precedence.
 */
@API(status = API.Status.STABLE)
public enum CoreStatus implements Status {
    /** The operation succeeded. */
    DONE(0),
    /**
     * The group no longer remembers whether it executed the operation, and will not execute it in the future. The
     * client had stopped waiting for it, or was idle for so long that the group evicted its session. The client throws
     * {@link IndeterminateOutcomeException}.
     */
    EXPIRED(1),
    /**
     * The operation was not executed, and the client resends it automatically. Earlier results reached the size limit
     * of the answer or the batch, or the client had used its share of the batch's work budget.
     */
    AHEAD(2),
    /** A different operation was already executed with the same operation id. */
    CONFLICT(3),
    /** The operation was executed, but the group no longer stores its result. See {@link ResultForgottenException}. */
    RESULT_FORGOTTEN(11),
    /** No active service has the given tag. A newly added service is unknown until the group has activated it. */
    UNKNOWN_SERVICE(5),
    /**
     * The service cannot decode the payload, or the command names a {@code ClientId} that has never had a permit. The
     * result describes the expected form.
     */
    MALFORMED_COMMAND(6),
    /**
     * The service's result exceeds 1 MiB. The command is rolled back, unless the service is a
     * {@link StateMachine}.
     */
    RESULT_TOO_LARGE(7),
    /** A client sent an operation that only replicas of the group may send. */
    NOT_A_REPLICA(8),
    /**
     * A replica's clock report was ignored. A later operation of that replica executed first, or the batch already
     * contained a report from it.
     */
    STALE_CLOCK_READING(9),
    /**
     * The service threw an unexpected exception. The result contains the exception's class name, or
     * {@code java.lang.Error} for any error. The message and stack trace are in the replicas' logs. Failing to load a
     * class stops the replica instead. A handler that hangs or runs out of memory or stack ends with {@link #CIRCUIT_BREAKER_OPEN}.
     *
     * <p>The command is rolled back, unless the service is a {@link StateMachine}. A state machine keeps its changes,
     * and {@link Reply#effective()} is then {@code true}.
     */
    SERVICE_FAILED(10),
    /** A replica that lost its log asked to rejoin the group, but its request has already been accepted. */
    REJOINED_ALREADY(12),
    /** An earlier membership change has not taken effect yet. The operation was not executed, and remains pending. */
    CHANGE_PENDING(13),
    /** A replica asked to rejoin the group too few batches after it last rejoined. */
    REJOINED_TOO_SOON(14),
    /** The service does not support queries, and accepts only commands. */
    NOT_READABLE(15),
    /**
     * The command or query exceeds the work that one client may cause in a batch: 2,097,152 steps, or about 10,000 small
     * writes. Split it into chunks: see docs/how-to/run-bulk-jobs.md.
     */
    TOO_MUCH_WORK(16),
    /** The operation is administrative, and the caller's key is not part of the group's current authority. */
    NOT_THE_AUTHORITY(17),
    /** An earlier reconfiguration is still waiting for the replicas' signatures. Try again later. */
    RECONFIGURATION_UNDER_WAY(18),
    /** The requested change is invalid for the group's current configuration. The result explains why. */
    RECONFIGURATION_REFUSED(19),
    /**
     * The group's access control rejects this client. Ask the group's administrators to permit its key, or to lift the
     * suspension of its organization (party).
     */
    CLIENT_NOT_PERMITTED(20),
    /**
     * The request's signed deadline has passed, so the operation has not executed and never will. The result contains
     * the group's agreed time in ISO 8601 format.
     */
    DEADLINE_EXCEEDED(21),
    /**
     * The request's signed deadline is more than ten minutes ahead, which suggests a wrong clock. The result contains
     * the group's agreed time in ISO 8601 format.
     */
    DEADLINE_TOO_DISTANT(22),
    /** The service cannot switch to the requested version. The result explains why. */
    UPGRADE_REFUSED(25),
    /**
     * The caller's approval was recorded, and the command executes once enough other administrator keys approve.
     * {@link Reply#proposal} returns the proposal number.
     */
    APPROVAL_RECORDED(30),
    /**
     * An administrative command refers to a configuration that is not the current one. The result identifies the
     * current configuration.
     */
    CONFIGURATION_CHANGED(31),

    /** The governed command can neither open a new proposal nor approve an existing one. The result explains why. */
    PROPOSAL_REFUSED(32),

    /**
     * The submitted evidence does not prove that a replica is faulty, or that replica is already recorded as faulty.
     * The result explains why. The accuser is not penalized.
     */
    ACCUSATION_REFUSED(35),
    /**
     * A service refused the request for a reason that it defines. The result contains the reason's name, optionally
     * followed by a colon, a space and an explanation.
     */
    REFUSED(40),
    /**
     * No active service handles this type of command or query. A new request type is unknown until the service version
     * that adds it is active.
     */
    UNKNOWN_REQUEST(41),
    /**
     * The command would exceed the client's storage quota: its allowance, or its party's share. The explanation says
     * which, and who can raise it. In an open group, a client may not use more of a service's or the group's capacity
     * than would remain for all other clients. See docs/explanation/parties.md#resource-quotas-of-parties-and-customers.
     */
    STORAGE_QUOTA_EXHAUSTED(42),
    /**
     * The request requires a secondary index that is incomplete after an upgrade. Try again later. If the group cannot
     * index an entry, the replicas log that entry, and the refusal lasts until the entry or its function is repaired.
     * See docs/how-to/release-a-change.md#add-a-secondary-index.
     */
    INDEX_NOT_READY(43),
    /** A map key to be stored, or a prefix used to search an index, exceeds 2 KiB. */
    KEY_TOO_LONG(44),

    /**
     * The service does not allow this client to read this data, or events of this type and subject. A customer also gets it for a
     * command that is not open to customers.
     */
    NOT_A_READER(45),
    /**
     * The request was not executed, because the client's record classes are incompatible with the group's: they are
     * neither an older nor a newer version. The result describes the group's types, and a typed call reports the
     * difference. A command also gets this status if it lacks a new field that is not {@code @Omittable}.
     */
    TYPES_DIFFER(48),
    /** A client was not permitted, revoked or given a new key. The result states the reason. */
    PERMIT_REFUSED(49),
    /**
     * The request concerns a time that the group's agreed time has not reached, so its answer could still change. Ask again later.
     * The library's clients do so within their timeout. The result contains that time in ISO 8601 format.
     */
    TIME_NOT_REACHED(51),
    /**
     * The handler was not run, because it has hung or exhausted the heap or the stack before, perhaps in this very request.
     * An exception of a {@link DatabaseStateMachine} at every replica counts too. The request has changed nothing, and the
     * result names the handler. A retry fails too, until the service's next version or the group's authority lifts this circuit
     * breaker. See docs/how-to/handle-an-incident.md#when-a-handler-hangs-or-exhausts-the-heap.
     */
    CIRCUIT_BREAKER_OPEN(52);

    private final int code;

    CoreStatus(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
