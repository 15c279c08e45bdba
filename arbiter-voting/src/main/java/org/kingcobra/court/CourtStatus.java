package org.kingcobra.court;

import org.apiguardian.api.API;

/**
 * Why the court refused a request. A refusal for lack of money has the name of the ledger's status, such as
 * {@code INSUFFICIENT_FUNDS}.
 */
@API(status = API.Status.STABLE)
public enum CourtStatus {
    /** Only {@link CourtRules#authority} may send this command. */
    NOT_THE_AUTHORITY,
    /** A client has sent a charge. Only a service may bring one, through {@link Disputes} or {@link Offense}. */
    ONLY_FOR_SERVICES,
    /** The group has not agreed on a time yet, and the command starts a deadline. */
    AGREED_TIME_UNKNOWN,
    /** The key has not joined. For a citation it may also be leaving, or lack a full bond. */
    NOT_A_MEMBER,
    /** The bond that the key asks for is below the least one, or below the one that it has. */
    BOND_TOO_SMALL,
    /** The key is under a sentence. */
    SUSPENDED,
    /** The key has no sentence to lift. */
    NOT_SUSPENDED,
    /** No alarm for poor goods or denial has named the key in the last 30 days. */
    NOT_NAMED,
    /** The key is not on the roll, or cannot be enrolled because the group does not serve it. */
    NOT_AN_ARBITER,
    /**
     * The court has as many members or arbiters as {@link CourtLimits} allows, or this client's party has all members of its
     * share.
     */
    COURT_FULL,
    /** The request has no dispute window, or that has ended. An expired request must also have been overtaken. */
    NOT_DISPUTABLE,
    /** The service already has an open dispute about this record. */
    ALREADY_DISPUTED,
    /** The claimant and the accused are the same key. */
    ACCUSES_ITSELF,
    /** The question of a dispute is blank or too long, or its evidence is too large. */
    CLAIM_MALFORMED,
    /** No such case is open, or the client may not see it. It may have a verdict. */
    CASE_UNKNOWN,
    /** Another key has to take this step. */
    NOT_YOUR_TURN,
    /** The case is in another phase, which the explanation names. */
    WRONG_PHASE,
    /** The case has no price to divide, or its service has declared no {@link Disputes.SplitHandler}. */
    SPLIT_NOT_SUPPORTED,
    /** Further votes have been revealed, or the other litigant has no such offer. Look the case up again. */
    OFFER_NOT_VALID,
    /** The nonce or vote is not the one that was sealed. */
    SEAL_MISMATCH,
    /** No verdict has this number, it is no longer kept, or the client may not see it. */
    VERDICT_UNKNOWN,
    /** A member cannot rate its own key. */
    CITES_ITSELF,
    /** The member has made as many citations as it may. A rating of 0 withdraws one. */
    TOO_MANY_CITATIONS,
    /** The court's account lacks the money for a payout, which its timer then repeats. No client gets this refusal. */
    TREASURY_SHORT
}
