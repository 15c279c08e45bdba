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

    // Payments and escrows
    BALANCE_TOO_LOW("the command requires {0} of the asset {1}, but the free coins are worth {2}"),
    LONGEST_TIMEOUT("expected a deadline within {0} seconds"),
    COIN_COUNT("expected 1 to {0} coins: to move more money, name an amount, as in Pay or MintAmount"),
    READ_THE_HISTORY(
            "the ledger no longer keeps the account's next payment: ask for a later time, or export the group's history"),
    ESCROW_VALUE("the escrow holds {0}"),
    PAYEE_NOT_SERVED("the receiver could not spend the money: it must be reinstated first, and be no viewer"),
    PAYEE_NOT_LISTED(
            "{0} is neither a permitted client nor the account of a mounted service: check the payee's id, or have it permitted with 'kingcobra govern permit'"),
    PAYEE_IS_A_LATER_KEY("this is a later key of a client: pay to that client's id, {0}"),
    KEY_IS_A_PAYEE("the new key has an account, which would be lost: generate another key"),
    ACCOUNT_IS_PRIVATE(
            "an account is visible only to its holder and the holder's party: ask with the holder's key, or with a viewer's key of that party"),
    ACCOUNT_HAS_NO_KEY(
            "this account has no key, so only services can read it: use a query of the service that owns it, or read the group's history"),
    GRANT_MISSING(
            "the service with tag {0} needs a Money.Grant from the issuer of {1} to take or freeze another key's money"),
    // Assets and freezes
    NO_SUCH_ASSET("check the asset's name with ListAssets, or have it defined with DefineAsset"),
    OTHER_ASSET("coin {0} is not of the asset {1}: name the coin's asset, and use one asset in a request"),
    NAME_THE_ASSET("this is of the asset {0}, and the query is for {1}: name the asset that you expect, or * for any"),
    FIRST_ASSET_ONLY("a service's Transfer and Retire take only the first asset: name another with PayCoins or Burn"),
    FOLLOW_ASSET_EVENTS(
            "Received and Sent concern only the asset coin: follow AssetReceived and AssetSent under this subject"),
    FREEZES_NOT_INDEXED(
            "the freezes of an earlier release are not indexed yet: send any Freeze to start that, and ask again in a minute"),
    ISSUER_ONLY("only the issuer of {0} may send this: LookUpAsset shows that issuer"),
    ADMINISTRATOR_ONLY(
            "only the ledger's administrator may send this, or a party's own key for an asset named PARTY:NAME whose issuer is its client"),
    CAP_IS_A_SETTING("change the cap of the first asset with kingcobra govern set supplyCap=N"),
    FREEZE_FIRST(
            "only a service with a grant pays for another account, or the issuer after it has frozen that account"),
    FROZEN("the payer's account in {0} is frozen: ask that asset's issuer to lift the freeze"),
    FROZEN_BY_ANOTHER("another service or the issuer has frozen this account: ask the issuer to lift that freeze"),
    PAYER_NOT_SERVED("no money leaves the account of a revoked client: it must be reinstated first"),

    // Minting
    PROOF_OF_WORK_DIGITS("expected proof of work of {0} digits for each coin: call MacClient.mint"),
    NEXT_SERIAL("the next serial number is {0}"),
    MINT_LIMIT(
            "expected at most {0}: retire coins, or raise the cap with ChangeAsset, or for the first asset with kingcobra govern set supplyCap=N"),

    // Slips and transactions
    INVALID_TRANSACTION("expected a joint transaction"),
    EMPTY_TRANSACTION("expected at least one coin"),
    SIGNER_NOT_SERVED(
            "the signer's party is suspended, or the signer has no permit: try again when the group serves it"),
    SIGNER_KEY_REPLACED("the key {0} does not sign for its client now: ask for new terms, signed with the current key"),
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
    public static final class Catalog implements Statuses.Catalog {
        @Override
        public List<Reason> reasons() {
            return List.of(values());
        }
    }
}
