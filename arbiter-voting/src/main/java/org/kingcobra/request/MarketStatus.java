package org.kingcobra.request;

/**
 * Why the market refused a request. Where several reasons apply, it answers with the first in this list. A malformed
 * request is refused before all of these.
 */
public enum MarketStatus {
    /** The client is under a sentence of the court, so it may neither sell nor sign a joint transaction. */
    SERVICE_REFUSED,
    /** In a group with a court, only members with a full bond may offer. */
    NOT_A_MEMBER,
    /** The group has not agreed on a time yet, and the command starts a deadline. */
    AGREED_TIME_UNKNOWN,

    /** The same buyer published something else under this message id. */
    REQUEST_ID_ALREADY_USED,
    /**
     * The message id is not above those that the market has already forgotten: whether it was used can no longer be told. The explanation is the
     * boot epoch after which the node begins its next boot, whose ids are new ({@link MessageIds}).
     */
    REQUEST_ID_TOO_OLD,
    /** The message id names a boot that lies in the future, by agreed time. The explanation is the latest boot epoch that is accepted now. */
    REQUEST_ID_AHEAD_OF_TIME,
    TYPE_UNKNOWN,
    TYPE_ALREADY_DEFINED,
    /** The type has a dispute window, but the group has no court. */
    NO_COURT,
    /** The offer or order names another schema than the type has, or only one of the two has a schema. */
    SCHEMA_MISMATCH,
    /** The offer is above the highest price that the type allows. */
    PRICE_ABOVE_THE_LIMIT,
    /** The provider named, or anybody if none was, does not offer this type. */
    NOT_OFFERED,
    /** The provider is under a sentence, is leaving, or has no full bond. */
    PROVIDER_OUT_OF_SERVICE,
    BUYER_IS_THE_PROVIDER,
    /** The buyer pays another price than the provider's quote. */
    PRICE_IS_NOT_THE_QUOTE,
    /** The buyer allows less time than the provider's offer takes. */
    TIME_FRAME_TOO_SHORT,
    PROVIDER_BUSY,

    /** No such request is remembered. */
    REQUEST_UNKNOWN,
    NOT_THE_PROVIDER,
    /** The provider has replied to the request, or declined it. */
    ALREADY_REPLIED,
    DEADLINE_PASSED,
    /** Nothing is paid, the request stays open. */
    CHARGE_ABOVE_THE_PRICE_AGREED,
    CHARGE_BELOW_THE_PRICE_AGREED,

    TOPIC_UNKNOWN,
    TOPIC_ALREADY_EXISTS,
    NOT_SUBSCRIBED,
    ALREADY_SUBSCRIBED,
    /** The explanation names the first number that is still there. */
    MESSAGE_NO_LONGER_RETAINED,

    QUEUE_UNKNOWN,
    QUEUE_ALREADY_EXISTS,
    /** Back-pressure: enqueue again once something was acknowledged. */
    QUEUE_FULL,
    /** Nothing is ready to be claimed. */
    QUEUE_EMPTY,
    /** The item was acknowledged, its lease lapsed, or it never was. */
    ITEM_NOT_CLAIMED,
    NOT_THE_CLAIMANT,
    LEASE_LAPSED,

    NOT_THE_AUTHORITY,
    SUGGESTION_UNKNOWN,
    /** Or it has lapsed, since nobody decided it. */
    SUGGESTION_ALREADY_DECIDED,
    /** Only who created it deletes a type, a topic or a queue. */
    NOT_THE_OWNER,
    /** Somebody offers the type: it cannot be deleted. */
    TYPE_IS_OFFERED,

    /** The client has as many of these as one client may have. Delete some, or leave. */
    QUOTA_EXHAUSTED,
    /** The market has as many of these as it keeps, all of clients who have no less at stake or used them a short while ago. */
    MARKET_FULL,
    /** The coins named are not worth the price; the explanation says what they are worth. */
    PAYMENT_IS_NOT_THE_PRICE,
    /** The ledger does not put the payment aside; the explanation is its reason. */
    PAYMENT_NOT_HELD,
    /** The ledger does not pay the provider now; the explanation is its reason. The request stays open. */
    PAYMENT_NOT_RELEASED,

    /** Somebody asked the ledger itself to end the escrow of a request: it ends with the request and not otherwise. */
    ESCROW_IS_A_REQUESTS
}
