package org.kingcobra.market;

import java.util.List;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.Reason;

/**
 * The explanatory messages of the market. The wording may change freely. The constants' names and arguments are part of
 * signed replies, and must never change.
 */
enum MarketReason implements Reason {
    DISPUTE_FEE_HELD("in addition to the price, an order locks {0} for the fee of a dispute"),
    PRICE_REFUNDED("the authority has returned the price to the buyer: decline the order"),
    COINS_VALUE("the coins are worth {0}"),
    COURT_NOT_MOUNTED("mount the court, or define the type without a dispute window"),
    COURT_ASSET_DIFFERS("the market uses the asset {0}, and the court uses {1}: mount both with the same asset"),
    TYPE_NUMBER_RESERVED(
            "buyers may rely on the terms that this number had within the last 30 days: choose another number"),
    SELLER_NEEDS_BOND("join the court with a bond before you sell"),
    PRICE_LIMIT("expected at most {0}"),
    TYPE_RECORDS_DIFFER("use the records with which {0} was defined, or another type number"),
    RIGHT_MISSING("this client lacks the right {0} to {1}: its owner can grant it with GrantRight"),
    SHORT_RETENTION_UNCONFIRMED("a retention of less than a day would delete the topic's messages for good:"
            + " check its unit, where m means minutes, or set isConfirmed"),
    NO_ROOM_BESIDE_TOPIC(
            "items and messages may not use the last quarter of the sender's storage, which stays free for payments."
                    + " The largest known user is the topic {0} with {1} bytes: shorten its retention with SetRetention, or raise the"
                    + " sender's allowance or storedMebibytesMax"),
    NO_ROOM_BESIDE_QUEUE(
            "items and messages may not use the last quarter of the sender's storage, which stays free for payments."
                    + " The largest known user is the queue {0} with {1} bytes: start its workers and discard its dead letters, or raise the"
                    + " sender's allowance or storedMebibytesMax"),
    OWNED_BY_CUSTOMER(
            "{0} belongs to the customer {1}, who can read and change all of it: choose another name, or accept that"
                    + " with TrustOwner"),
    CAPACITY_REACHED(
            "the queue holds its capacity of {0} items: start its workers, or raise capacityItems with ConfigureQueue"),

    OWNED_BY_SERVICE("the service {1} owns {0}, and decides this itself: send a command of that service"),
    NOT_ADMITTED("the rule of the service does not admit this client to {0}: use another key"),
    CONSUMER_RECORDS_DIFFER("this program's {0} differs from that of the service's {1}: use the service's records"),

    ANSWER_IS_WRAPPED("an answer must not hold a further command: send that command as the answer"),

    MAY_NOT_TRADE("client {0} may not trade"),
    TYPE_TERMS_DIFFER("the type's terms differ from those of the order: look it up again"),
    SIZE_LIMITS_DIFFER(
            "the type allows orders of {0} bytes and goods of {1} bytes: name these size limits, or choose another type"),
    SIZE_LIMIT("the type allows at most {0} bytes"),
    OFFERED_WARRANTY("the offer has a warranty of {0}: ask for less, or choose another seller"),
    NO_MATCHING_SELLER("no other seller in good standing offers it on these terms: look at the offers"),
    WARRANTY_NOT_LOCKED(
            "the seller cannot lock another warranty for this buyer: accept earlier goods, or let the seller add coins that are not frozen or raise its limit on the loss"),
    LOSS_LIMIT_MISSING(
            "the offer has no limit on its loss, so disputes could take all of the seller's money: set one with withLossMax, the field lossMax, LOSS_MAX of offer, or --loss-max of sell"),
    LOSS_LIMIT_REACHED(
            "this seller has lost {0} in this type, so its limit covers no further warranty: fix the defect, and raise the limit"),
    ;

    private final String sentence;

    MarketReason(String sentence) {
        this.sentence = sentence;
    }

    @Override
    public String sentence() {
        return sentence;
    }

    /** Registers these reasons with {@link Statuses}. */
    public static final class Catalog implements Statuses.Catalog {
        @Override
        public List<Reason> reasons() {
            return List.of(values());
        }
    }
}
