package org.kingcobra.bft;

/** What the replica host itself answers, in descending precedence. */
public enum CoreStatus implements Status {
    DONE(0),
    /**
     * Whether the operation was executed is forgotten: its number is below the floor that its client raised, or the client was silent for so
     * long that others took its place. It will never be executed from now on (docs/PROTOCOL.md, rule 16).
     */
    EXPIRED(1),
    /**
     * After results that fill an answer or a batch, or after as much work as the client may ask of a batch: not executed, not
     * remembered, to be asked again.
     */
    AHEAD(2),
    /** Another operation was executed under this number. */
    CONFLICT(3),
    /** The operation was executed, with effect or without, but its result is no longer kept. */
    RESULT_FORGOTTEN(11),
    /** No service is in force under this tag. A service that is being added is unknown until the group has switched to it. */
    UNKNOWN_SERVICE(5),
    /** The service cannot decode the payload; the result says what was expected. */
    MALFORMED_COMMAND(6),
    /** The service's answer is larger than an answer may be; the command has no effect, unless it was a {@link StateMachine}'s. */
    RESULT_TOO_LARGE(7),
    /** Only a replica of the group may ask for this. */
    NOT_A_REPLICA(8),
    /** A replica's clock reading was overtaken by a later operation of the same replica, or is its second in one batch. */
    STALE_CLOCK_READING(9),
    /**
     * A service threw an exception: a bug in it, which every replica met alike. The result is the name of the exception's class, {@code java.lang.Error} for every error; message
     * and stack are in the replicas' logs. {@link Reply#effective()} says whether anything that the command did stands: never for a
     * {@link Service}, always for a {@link StateMachine}, whose changes nobody can take back.
     */
    SERVICE_FAILED(10),
    /** This incarnation of the replica is a member already, or will be. */
    REJOINED_ALREADY(12),
    /** Another change of the membership has not taken effect yet: not executed, not remembered, its envelope waits on. */
    CHANGE_PENDING(13),
    /** The seat began a new incarnation too few sequences ago (docs/PROTOCOL.md, section 6). */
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
    /** The group does not serve this client: ask its authority for a permit. */
    CLIENT_NOT_PERMITTED(20),
    /** The service cannot switch to this version; the result says why. */
    UPGRADE_REFUSED(25),
    /** The approval was recorded. The command takes effect when more keys of the authority send it; the result says how many. */
    APPROVAL_RECORDED(30),
    /** The authority's command names another configuration than the newest; the result says which that is. */
    CONFIGURATION_CHANGED(31),

    /** The evidence convicts no replica, or none anew; the result says why. That is no offence of the accuser. */
    ACCUSATION_REFUSED(35),
    /** A service refused under a name of its own. The result is that name, and perhaps ": " and an explanation. */
    REFUSED(40),
    /** No service in force has a command or query of this name. A new one is unknown until its version is in force. */
    UNKNOWN_REQUEST(41),
    /** The client would hold more of a typed service's capacity than would be left for all others. */
    STORAGE_QUOTA_EXHAUSTED(42);

    private final int code;

    CoreStatus(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
