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
    RECEIPT("receipt {0}"),

    // Payments and escrows
    BALANCE_TOO_LOW("the command requires {0}, but the free coins are worth {1}"),
    LONGEST_TIMEOUT("expected a deadline within {0} seconds"),
    COIN_COUNT("expected 1 to {0} coins: to move more money, name an amount, as in Pay or MintAmount"),
    READ_THE_HISTORY(
            "the ledger no longer keeps the account's next payment: ask for a later time, or export the group's history"),
    ESCROW_VALUE("the escrow holds {0}"),
    RECEIVER_KEY_OUTDATED("ask the receiver for its current key"),
    GRANT_MISSING("the service with tag {0} needs a Money.Grant to take another key's money"),
    KEY_NOT_REVOKED("the key is not revoked"),
    KEY_WITHOUT_CONSENT("the key has not consented to its permit: permit it again, and let it pay"),
    NOT_THE_PARTY_KEY("only the key of {0} itself may do this, or the authority once that party has left"),

    // Minting
    PROOF_OF_WORK_DIGITS("expected proof of work of {0} digits for each coin: call MacClient.mint"),
    NEXT_SERIAL("the next serial number is {0}"),
    MINT_LIMIT("expected at most {0}: retire coins, or raise the cap with kingcobra govern set supplyCap=N"),

    // Receipts, slips and transactions
    RECEIPT_DIFFERS("receipt {0} has other goods, another holder or another hop"),
    INVALID_TRANSACTION("expected a joint transaction"),
    EMPTY_TRANSACTION("expected at least one coin or receipt"),
    SIGNER_MISSING("expected a signature of client {0}"),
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
