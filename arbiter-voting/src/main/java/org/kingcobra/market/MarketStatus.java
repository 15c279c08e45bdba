package org.kingcobra.market;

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

    /** The same buyer has published another order under this message id. */
    REQUEST_ID_ALREADY_USED,
    /**
     * The message id is not above those that the market has forgotten, so it may have been used. The explanation is a
     * boot epoch. The node must begin a boot after it, whose ids are new ({@link MessageIds}).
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
    /** The order exceeds the {@link SizeLimits} of its type. */
    ORDER_TOO_LARGE,
    /** The chosen provider does not offer this type. If the order names none, no provider matches it. */
    NOT_OFFERED,
    /** The provider is under a sentence, is leaving, has no full bond, or is revoked, or its party is suspended. */
    PROVIDER_OUT_OF_SERVICE,
    BUYER_IS_THE_PROVIDER,
    /** The provider's quote is above the order's price, or differs from it in an order with coins. */
    PRICE_IS_NOT_THE_QUOTE,
    /** The buyer allows less time than the provider's offer takes. */
    TIME_FRAME_TOO_SHORT,
    /** The type has other terms or {@link SizeLimits} than the order or offer names, or the offer has a smaller warranty. */
    TERMS_NOT_MET,
    /**
     * The seller cannot lock the warranty now: it lacks the money, is at its limit on the loss, or this buyer holds its
     * share. An offer with a warranty gets this status if it has no limit on the loss, or has reached it.
     */
    WARRANTY_NOT_COVERED,

    /** No such request is remembered. */
    REQUEST_UNKNOWN,
    NOT_THE_PROVIDER,
    /** The provider has replied to the request, or declined it. */
    ALREADY_REPLIED,
    DEADLINE_PASSED,
    /** The charge exceeds the agreed price. Nothing is paid, and the request stays open. */
    CHARGE_ABOVE_THE_PRICE_AGREED,
    /** The charge is less than the agreed price. Nothing is paid, and the request stays open. */
    CHARGE_BELOW_THE_PRICE_AGREED,
    /** The goods exceed the {@link SizeLimits} of the order. Nothing is paid, and the request stays open. */
    GOODS_TOO_LARGE,

    TOPIC_UNKNOWN,
    /** A customer, or a client outside the sender's party, has or had a queue or topic of this name. Choose another name. */
    NAME_TAKEN,
    /** The owner of the queue or topic has not granted the client this right. */
    RIGHT_NOT_GRANTED,
    TOPIC_ALREADY_EXISTS,
    NOT_SUBSCRIBED,
    ALREADY_SUBSCRIBED,
    /** Another reader has opened the subscription since the sender got its token. */
    SUBSCRIPTION_TAKEN_OVER,
    /** The topic has dropped this message. The explanation is the number of the oldest retained one. */
    MESSAGE_NO_LONGER_RETAINED,

    QUEUE_UNKNOWN,
    QUEUE_ALREADY_EXISTS,
    /** The queue is full. Enqueue again after an item was acknowledged. */
    QUEUE_FULL,
    /** No item is ready to be claimed. */
    QUEUE_EMPTY,
    /** The item was never claimed, was acknowledged, or its lease has expired. */
    ITEM_NOT_CLAIMED,
    NOT_THE_CLAIMANT,
    LEASE_LAPSED,

    NOT_THE_AUTHORITY,
    SUGGESTION_UNKNOWN,
    /** The suggestion was already decided, or was displaced. */
    SUGGESTION_ALREADY_DECIDED,
    /** The request is reserved for the owner of the type, topic or queue, and perhaps for its party. */
    NOT_THE_OWNER,
    /** The group knows no such client or party. */
    GRANTEE_UNKNOWN,
    /** No such right was granted. The rights of the owner and the staff cannot be revoked. */
    GRANT_UNKNOWN,
    /** A type cannot be deleted while somebody offers it. */
    TYPE_IS_OFFERED,

    /** The client has reached its limit for this kind of entry. Delete one first. */
    QUOTA_EXHAUSTED,
    /**
     * The table is full, and this client cannot displace an entry: their owners have more at stake, or as much and used
     * them recently.
     */
    MARKET_FULL,
    /** The order's coins are not worth exactly the price. The explanation gives their value. */
    PAYMENT_IS_NOT_THE_PRICE,
    /** The ledger has refused the escrow for the payment. The explanation is its status. */
    PAYMENT_NOT_HELD,
    /** Only the court ends the escrow of a reply that can be disputed. */
    ONLY_FOR_THE_COURT
}
