package org.kingcobra.mac;

import java.util.List;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.Reason;

/**
 * The explanatory messages of the ledger. The wording may change freely. The constants' names and arguments are part of
 * signed replies, and must never change.
 */
enum LedgerReason implements Reason {

    // The subject of a status
    COIN("coin {0}"),
    COIN_OF_CLIENT("coin {0} of client {1}"),
    RECEIPT("receipt {0}"),
    TRANSFER("transfer {0} of coin {1}"),

    // Payments and escrows
    COINS_TOO_SMALL(
            "the coins that may move now make up only {0}: they are too small, so call MergeCoins until it answers 0"),
    COINS_NOT_MOVABLE(
            "the coins that may move now make up only {0}: try again in the next period, or pay an amount that the denominations allow"),
    BALANCE_TOO_LOW("the command requires {0}, but the free coins are worth {1}"),
    ESCROW_DEPOSIT_MISSING("an escrow currently requires a deposit of coins worth {0}, which the payer does not have"),
    ESCROW_SHARE_USED("an escrow currently requires a deposit of coins worth {0}, because the party that asks for"
            + " it has used up its share: settle earlier trades"),
    LATEST_DEADLINE("expected a deadline of at most {0}"),
    ESCROW_VALUE("the escrow holds {0}"),
    NO_ROOM_FOR_COINS(
            "the heap has no room for more coins: merge or retire small coins, or raise storedMebibytesMax with kingcobra govern set"),
    NO_ROOM_FOR_KEYS(
            "the heap has no room for a new receiver of this account: pay a key that has had money or belongs to a party, or raise storedMebibytesMax with kingcobra govern set"),
    RECEIVER_KEY_OUTDATED("ask the receiver for its current key"),
    GRANT_MISSING("the service with tag {0} needs a Money.Grant to take another key's money"),
    KEY_NOT_REVOKED("the key is not revoked"),
    KEY_WITHOUT_CONSENT("the key has not consented to its permit: permit it again, and let it pay"),
    NOT_THE_PARTY_KEY("only the key of {0} itself may do this, or the authority once that party has left"),
    NO_SUCH_HOPS("expected existing hops"),

    // Minting
    PROOF_OF_WORK_DIGITS("expected proof of work of {0} digits for each coin"),
    MINT_LIMIT("expected at most {0}: retire coins, or raise the cap with kingcobra govern set supplyCap=N"),
    PROOF_OF_WORK_REQUIRED("this ledger requires proof of work for each coin: send Mint"),
    AMOUNT_NOT_MINTABLE("the denominations make up only {0} in one command: mint that amount"),

    // Receipts, slips and transactions
    LATEST_EXPIRY("expected goods that expire by {0}"),
    RECEIPTS_FULL("the ledger has no room for another receipt: try again later"),
    RECEIPT_DEPOSIT("a new receipt now locks free coins of its issuer worth {0}"),
    TOO_MANY_LOCKED_COINS(
            "the escrows of this party lock too many scattered coins; close some, or send MergeCoins first"),
    RECEIPT_DIFFERS("receipt {0} has other goods, another holder or another hop"),
    INVALID_SLIP("expected a payment slip"),
    INVALID_TRANSACTION("expected a joint transaction"),
    EMPTY_TRANSACTION("expected at least one coin or receipt"),
    SIGNER_MISSING("expected a signature of client {0}"),
    COIN_MOVES_AGAIN_AT("coin {0} of client {1} may move again at {2}"),

    // Decoding a transfer
    INVALID_LEDGER_COMMAND("expected a command of the ledger"),
    NOT_A_TRANSFER("expected a transfer, got field {0}"),
    INVALID_FRAME("expected one command"),
    TRAILING_BYTES("expected nothing after the command"),
    NO_COINS("expected at least one coin"),
    HOP_COUNT_DIFFERS("expected as many hops as coins"),
    RECEIVER_COUNT_DIFFERS("expected one receiver, or as many as coins"),
    INVALID_RECEIVER("expected receivers of 32 bytes"),
    TOO_MANY_RECEIVERS("expected at most {0} receivers"),
    UNKNOWN_COLUMN("expected packed columns of coins, hops and receivers"),
    COLUMN_VALUE_TOO_LARGE("expected {0} below 2^31"),
    TRUNCATED_VARINT("expected whole numbers"),
    VARINT_TOO_LONG("expected numbers of at most 10 bytes"),
    COLUMN_TOO_LONG("expected at most {0} {1}"),
    ;

    private final String sentence;

    LedgerReason(String sentence) {
        this.sentence = sentence;
    }

    @Override
    public String sentence() {
        return sentence;
    }

    /** Registers these reasons with {@link Statuses}. */
    public static final class Catalogue implements Statuses.Catalogue {
        @Override
        public List<Reason> reasons() {
            return List.of(values());
        }
    }
}
