package org.kingcobra.bft.idempotency;

/** The reasons for which {@link IdempotencyService} itself refuses. */
public enum IdempotencyStatus {
    /** The id belongs to another command. */
    ID_USED_FOR_ANOTHER_REQUEST,
    /** The outcome of this id has expired or was erased, or ids of that age may have been forgotten. It may have taken effect earlier, and does not now. */
    ID_TOO_OLD,
    /** The key's ids fill its share of the budget. The command was not executed: repeat it when older ids have expired. */
    NO_ROOM_FOR_IDS,
    /** The sender has given the id up before any command under it had an outcome. */
    ID_WITHDRAWN,
    /** A command under an id must not use ids itself. */
    NESTED_ID
}
