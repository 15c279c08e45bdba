package org.kingcobra.sim.fault;

/** What a Byzantine replica does. A seat may have several at once. */
public enum Behaviour {
    /** As leader proposes one batch to some and another to the rest. */
    EQUIVOCATOR,
    /** As leader proposes something else to a replica that may have forgotten what it was. */
    RECANTING,
    /** As leader keeps to itself what was voted for, and comes out with it when the others have come to something else. */
    HOARDER,
    /** Proposes envelopes that no client has signed. */
    FORGER,
    /** Says nothing at all. */
    SILENT,
    /** Says nothing where it leads. */
    SILENT_LEADER,
    /** Speaks to some, never to the others. */
    SELECTIVE,
    /** Sends its proposals, the batches that peers fetch, and its SYNC as late as it may. */
    SLOW_LEADER,
    /** Says again what it, or anybody, said before. */
    REPLAYER,
    /** Sends what cannot be read. */
    GARBAGE,
    /** Gives another state, or one that nobody has come to, or other decisions, to who catches up. */
    FALSE_STATE,
    /** Hides, or ages, what it knows from a new leader. */
    FALSE_STOP_DATA,
    /** Starts a regency from a chosen, altered or incomplete set of STOPDATAs, and proposes as if none bound it. */
    FALSE_SYNC,
    /** Votes for two values. */
    DOUBLE_VOTER,
    /** Speaks in another's name. */
    IMPERSONATOR,
    /** Tells a time that is not. */
    FALSE_TIME,
    /** Speaks of regencies and sequences long past. */
    STALE,
    /** Sends another batch under a vote for its digest, also one that differs in a byte of one signature alone. */
    TWIN_PROPOSALS,
    /** Sends some peers votes whose signatures are not valid. */
    INVALID_SIGNATURES,
    /** Answers clients and reads with what was not executed. */
    FALSE_REPLIES,
    /** Votes, and keeps the batches to itself. */
    WITHHOLDING,
    /** As leader never orders one client's envelopes. */
    CENSOR,
    /** Changes single fields of what it sends. */
    MUTATOR,
    /** With all others who do this: as leader tells one batch to some and another to the rest, and all vote for each with whom it was told to. */
    COLLUSION,
    /** Suspects every leader, towards some peers or all. */
    FALSE_SUSPICION,
    /** As leader never hands over, and goes on proposing after its term. */
    CLINGING_LEADER,
    /** Asks for the next regency that it would lead, and proposes in it ahead of its turn. */
    USURPER,
    /** Shows links of the configuration chain that no quorum has signed, and endorses what nobody has proposed. */
    FORGED_LINKS,
    /** Sends clients false hints of the leader. As leader it so redirects them. */
    FALSE_HINTS,
    /** Takes part in ordering, and sends clients no answer and no hint. */
    SILENT_REPLIER,
    /** Sends clients true answers under invalid signatures. */
    UNSIGNED_REPLIES,
    /** Drops each request. As leader it orders only the envelopes that followers forward. */
    DROPS_REQUESTS
}
