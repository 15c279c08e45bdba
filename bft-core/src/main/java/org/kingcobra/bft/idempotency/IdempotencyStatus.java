package org.kingcobra.bft.idempotency;

/** The reasons for which {@link IdempotencyService} itself refuses. */
public enum IdempotencyStatus {
    /** Only the authority permits and revokes keys. */
    NOT_THE_ID_AUTHORITY,
    /** As many keys as possible are permitted already. */
    TOO_MANY_KEYS_WITH_IDS,
    /** The authority has not permitted this key to use request ids. */
    IDS_NOT_PERMITTED,
    /** The id belongs to a request with another fingerprint. */
    ID_USED_FOR_ANOTHER_REQUEST,
    /** The id is unknown, but ids of that age were forgotten. It may have taken effect earlier, and does not now. */
    ID_TOO_OLD,
    /** The key is revoked, and a part of its history is still there. Revoke it again. */
    HISTORY_PARTLY_DELETED,
    /** A command under an id must not use or administer ids itself. */
    NESTED_ID
}
