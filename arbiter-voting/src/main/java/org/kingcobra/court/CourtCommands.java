package org.kingcobra.court;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.advice.ReportingTree;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.market.RequestId;

/**
 * The commands, queries and events of the {@link Court}. Send the requests with {@link Client#call}; a refusal carries
 * a {@link CourtStatus}. The classes in {@code org.kingcobra.court.client} automate the steps of a case for arbiters
 * and litigants.
 *
 * <p>A case and its verdict are visible to its two sides, their parties and its panels. To other clients they are unknown.
 *
 * <p>The records are immutable and thread-safe.
 */
@API(status = API.Status.STABLE)
public final class CourtCommands {
    private CourtCommands() {}

    /**
     * Locks a bond and makes the client a member. A member tops up its bond, changes its name, and stays if it was leaving.
     * Only adding to a bond that has the minimum needs room in the storage quota.
     *
     * @param name 1 to 64 characters, which need not be unique
     * @param bond the whole bond, if it is to exceed {@link CourtRules#bond}. The excess covers warranties
     */
    public record Join(String name, Optional<Long> bond) implements Command<Done> {
        /**
         * Checks the name.
         *
         * @param name 1 to 64 characters, which need not be unique
         * @param bond the whole bond, or empty for the least one
         */
        public Join {
            CourtLimits.checkName("a name", name);
        }

        /**
         * Joins with the least bond.
         *
         * @param name 1 to 64 characters, which need not be unique
         */
        public Join(String name) {
            this(name, Optional.empty());
        }
    }

    /** Stops selling, judging and citing now. It answers with the time when the bond goes back, unless a sentence or a warranty holds it. */
    public record Leave() implements Command<Instant> {}

    /**
     * The authority puts a key on the roll of arbiters. It vouches for the key, which then is a member even without a bond.
     *
     * @param arbiter the arbiter's key, which the group must already serve
     */
    public record Enroll(ClientId arbiter) implements Command<Done> {}

    /**
     * The authority takes a key off the roll. It can no longer seal or reveal a vote.
     *
     * @param arbiter the arbiter's key
     */
    public record Dismiss(ClientId arbiter) implements Command<Done> {}

    /** An arbiter reports that it is running. */
    public record Attend() implements Command<Done> {}

    /**
     * The authority suspends a seller that an alarm has named in the last 30 days. Such an alarm suspends nobody by itself,
     * because a rival who knows a defect can raise it.
     *
     * @param seller the seller's key
     */
    public record Suspend(ClientId seller) implements Command<Done> {}

    /**
     * The authority ends a sentence. The rest of a forfeited bond goes back to the member, and the reason is recorded.
     *
     * @param key the sentenced key
     * @param reason the authority's explanation
     */
    public record Lift(ClientId key, String reason) implements Command<Lifted> {
        /**
         * Checks the reason.
         *
         * @param key the suspended key
         * @param reason 1 to 512 characters
         */
        public Lift {
            CourtLimits.checkText("a reason", reason);
        }
    }

    /**
     * The record and the event of a {@link Lift}.
     *
     * @param key the key whose sentence has ended
     * @param verdict the number of the verdict
     * @param at the agreed time of the command
     * @param reason the authority's explanation
     */
    public record Lifted(ClientId key, long verdict, Instant at, String reason) {}

    /**
     * The buyer ends the dispute window early. The seller is paid. Any client may send it once the window has passed.
     *
     * @param request the id of the purchase
     */
    public record AcceptGoods(RequestId request) implements Command<Done> {}

    /**
     * The buyer opens a case, pays the fee, and gets the case's number. The claim is poor goods after a reply, and denial
     * after an expiry.
     *
     * @param request the id of the purchase
     * @param commitment {@link CourtCase#commitment} of a secret nonce. It saves the seller a step, and all arbiters vote
     *     unless the buyer reveals the nonce
     */
    public record Dispute(RequestId request, Optional<Digest> commitment) implements Command<Long> {
        /**
         * Disputes without a commitment. The case reaches a verdict even if the buyer takes no further step.
         *
         * @param request the request whose dispute window is open
         */
        public Dispute(RequestId request) {
            this(request, Optional.empty());
        }

        /**
         * Disputes with a commitment.
         *
         * @param request the request whose dispute window is open
         * @param commitment {@link CourtCase#commitment} of a secret nonce
         */
        public Dispute(RequestId request, Digest commitment) {
            this(request, Optional.of(commitment));
        }
    }

    /**
     * A litigant gives in, in any phase: the accused concedes, the claimant withdraws, or the loser waives the appeal. The court
     * refuses while a revealed majority waits to be counted. A buyer cannot withdraw a claim that it has won before a panel.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     */
    public record Concede(long caseNumber) implements Command<Done> {}

    /**
     * A litigant offers to divide the disputed amount, in place of its earlier offer. The offer ends with the next revealed vote,
     * the next phase or the case's deadline.
     *
     * <p>A split counts as a concession if the claimant gets more than half, or leads in the revealed votes of a panel. A
     * seller then loses its warranty. Otherwise it counts as a withdrawal if the accused leads.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     * @param claimantPercent the claimant's share, from 1 to 99; 0 withdraws the litigant's offer
     * @param revealedVotes {@link CourtCase#revealedVotes} as the litigant has seen it; the court refuses if it has changed
     */
    public record OfferSplit(long caseNumber, int claimantPercent, int revealedVotes) implements Command<Done> {
        /**
         * Checks the values.
         *
         * @param caseNumber the {@link CourtCase#number} of an open case
         * @param claimantPercent the claimant's share, from 1 to 99; 0 withdraws the litigant's offer
         * @param revealedVotes {@link CourtCase#revealedVotes} as the litigant has seen it; the court refuses if it has changed
         */
        public OfferSplit {
            checkArgument(
                    claimantPercent >= 0 && claimantPercent < Ending.WHOLE,
                    "expected a share of 0 to 99 percent, got %s",
                    claimantPercent);
        }
    }

    /**
     * A litigant accepts the other's {@link OfferSplit}, which ends the case.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     * @param claimantPercent the share in one of the case's {@link CourtCase#offers}
     * @param revealedVotes {@link CourtCase#revealedVotes} as the litigant has seen it; the court refuses if it has changed
     */
    public record AcceptSplit(long caseNumber, int claimantPercent, int revealedVotes) implements Command<Done> {}

    /**
     * The authority decides a case, without appeal. A seller loses its warranty if the claimant gets more than half.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     * @param claimantPercent 100 for the claimant, 0 for the accused, or the claimant's share of a split
     * @param reason 1 to 512 characters, which the verdict records
     */
    public record DecideCase(long caseNumber, int claimantPercent, String reason) implements Command<Done> {
        /**
         * Checks the values.
         *
         * @param caseNumber the {@link CourtCase#number} of an open case
         * @param claimantPercent 100 for the claimant, 0 for the accused, or the claimant's share of a split
         * @param reason 1 to 512 characters, which the verdict records
         */
        public DecideCase {
            checkArgument(
                    claimantPercent >= 0 && claimantPercent <= Ending.WHOLE,
                    "expected a share of 0 to 100 percent, got %s",
                    claimantPercent);
            CourtLimits.checkText("a reason", reason);
        }
    }

    /**
     * The accused asks for a panel, which needs no coins. An accused that does not answer in time contests without a commitment.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     * @param commitment {@link CourtCase#commitment} of a secret nonce, for a random panel. Without it all arbiters vote
     * @param appealIfAbsent whether the court appeals for a seller on the market that loses, and then lets the time to appeal
     *     pass. Any other accused has no warranty to pay for that, and must send {@link Appeal} itself
     */
    public record Contest(long caseNumber, Optional<Digest> commitment, boolean appealIfAbsent)
            implements Command<Done> {
        /**
         * Contests before all arbiters. They vote at once, and there is no appeal.
         *
         * @param caseNumber the number of the case
         */
        public Contest(long caseNumber) {
            this(caseNumber, Optional.empty(), /* appealIfAbsent= */ false);
        }

        /**
         * Contests before a random panel. {@code Litigant.contest} sends this, and keeps the nonce for you.
         *
         * @param caseNumber the number of the case
         * @param commitment {@link CourtCase#commitment} of a secret nonce
         * @param appealIfAbsent whether the court appeals for an absent seller on the market
         */
        public Contest(long caseNumber, Digest commitment, boolean appealIfAbsent) {
            this(caseNumber, Optional.of(commitment), appealIfAbsent);
        }
    }

    /**
     * A litigant sends its nonce for the selection of the panel. Send it only when the case waits for it, because replicas can
     * also read a refused command.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     * @param nonce the nonce that the litigant has committed to; otherwise any that the other litigant could not predict
     */
    public record RevealNonce(long caseNumber, Digest nonce) implements Command<Done> {}

    /**
     * An arbiter commits to its vote.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     * @param round 0 for the first panel, 1 for the appeal
     * @param seal see {@link Panel#seal}
     */
    public record SealVote(long caseNumber, int round, Digest seal) implements Command<Done> {}

    /**
     * An arbiter opens its seal.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     * @param vote the vote that the arbiter has sealed
     * @param salt the secret that it has passed to {@link Panel#seal}
     */
    public record RevealVote(long caseNumber, Panel.Vote vote, Digest salt) implements Command<Done> {}

    /**
     * The loser of a first panel asks for a larger one, for a fee for each seat. A seller's fee is part of its warranty.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     */
    public record Appeal(long caseNumber) implements Command<Done> {}

    /**
     * A member rates a key from -10 to 10, in place of its earlier rating. A rating of 0 withdraws that.
     *
     * @param key the rated key
     * @param rating from -10 to 10
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record Cite(ClientId key, int rating) implements Command<Done> {
        /** The highest rating. The lowest is its negative. */
        public static final int RATING_MAX = 10;

        /**
         * Checks the values.
         *
         * @param key the rated key
         * @param rating from -10 to 10
         * @throws IllegalArgumentException unless the rating is from -10 to 10
         */
        public Cite {
            checkArgument(Math.abs((long) rating) <= RATING_MAX, "expected a rating of -10 to 10, got %s", rating);
        }
    }

    /**
     * A stored {@link Cite}. Readers compute merit from these.
     *
     * @param from the member that rates
     * @param to the rated key
     * @param rating from -10 to 10
     * @param at the agreed time of the command
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record StoredCitation(ClientId from, ClientId to, int rating, Instant at) {}

    /** Asks for the court's settings. */
    public record LookUpRules() implements Query<CourtRules> {}

    /**
     * Asks for the record of any key.
     *
     * @param key a member's key, or any other
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record LookUpMember(ClientId key) implements Query<MemberRecord> {}

    /**
     * Asks for at most {@link CourtLimits#LISTED_MEMBERS} members, by key.
     *
     * @param after the last key of the previous page; empty for the first page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ListMembers(Optional<ClientId> after) implements Query<List<MemberRecord>> {}

    /**
     * Asks for the records of several keys, in their order.
     *
     * @param keys at most {@link CourtLimits#LISTED_MEMBERS}, which need not be members
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record LookUpMembers(List<ClientId> keys) implements Query<List<MemberRecord>> {
        /** Throws an {@link IllegalArgumentException} for too many keys. */
        public LookUpMembers {
            keys = CourtLimits.checkedKeys(keys, CourtLimits.LISTED_MEMBERS);
        }
    }

    /**
     * Asks for the standings of several keys, in their order. This costs much less than their records.
     *
     * @param keys at most {@link CourtLimits#LISTED_STANDINGS}, which need not be members
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record LookUpStandings(List<ClientId> keys) implements Query<List<Standing>> {
        /** Throws an {@link IllegalArgumentException} for too many keys. */
        public LookUpStandings {
            keys = CourtLimits.checkedKeys(keys, CourtLimits.LISTED_STANDINGS);
        }
    }

    /** Asks for the number of members, and for those that an operator should see. Its cost does not grow with the court. */
    @API(status = API.Status.EXPERIMENTAL)
    public record SummarizeMembers() implements Query<MemberSummary> {}

    /**
     * The members in brief.
     *
     * @param count the number of all members
     * @param arbiters the whole roll
     * @param convicted the accused of the newest {@link CourtLimits#LISTED_MEMBERS} verdicts by proof or alarm against members
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record MemberSummary(int count, List<ClientId> arbiters, List<ClientId> convicted) {}

    /**
     * Asks for at most {@link CourtLimits#LISTED_MEMBERS} suspended keys, by key. They need not be members.
     *
     * @param after the last key of the previous page; empty for the first page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ListSuspended(Optional<ClientId> after) implements Query<List<MemberRecord>> {}

    /**
     * Asks for an open case.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     */
    public record LookUpCase(long caseNumber) implements Query<CourtCase> {}

    /**
     * Asks for at most {@link CourtLimits#LISTED_CASES} open cases, oldest first: all that the reader may see, or those that wait for one key.
     * A case with more than {@link CourtLimits#EVIDENCE_BYTES} of evidence has a page of its own, so only an empty page ends the list.
     *
     * @param awaiting the client whose turn it is, which only it and its party may name; empty for all cases
     * @param afterNumber 0, or the number of the last case of the previous page
     */
    public record ListCases(Optional<ClientId> awaiting, long afterNumber) implements Query<List<CourtCase>> {}

    /**
     * Asks like {@link ListCases}, but only for the cases that wait for an arbiter to reveal its vote.
     *
     * @param arbiter the arbiter's key
     * @param afterNumber 0, or the number of the last case of the previous page
     */
    public record ListDueReveals(ClientId arbiter, long afterNumber) implements Query<List<CourtCase>> {}

    /** Asks for the cases in the phase {@link CourtCase.Phase#WAITING}, with one entry for each service that has any. */
    public record ListWaitingCases() implements Query<List<WaitingCases>> {}

    /**
     * The cases of one service that wait for arbiters, because their panels have reached no majority in time.
     *
     * @param service the name of the service that has brought them, which is the market for a trade
     * @param count how many cases wait
     * @param oldestCase the number of the case that has waited longest
     * @param since the agreed time at which that case began to wait
     */
    public record WaitingCases(String service, int count, long oldestCase, Instant since) {}

    /**
     * Asks for a verdict that is still kept.
     *
     * @param number its {@link Verdict#number}
     */
    public record LookUpVerdict(long number) implements Query<Verdict> {}

    /**
     * Asks for at most {@link CourtLimits#LISTED_CASES} verdicts by proof or alarm, newest first.
     *
     * @param beforeNumber {@link Long#MAX_VALUE}, or the number of the last verdict of the previous page
     */
    public record ListConvictions(long beforeNumber) implements Query<List<Verdict>> {}

    /**
     * Asks for at most {@link CourtLimits#LISTED_CASES} verdicts of cases that the reader may see, highest number first.
     * Only an empty page ends the list, as for {@link ListCases}.
     *
     * @param beforeNumber {@link Long#MAX_VALUE}, or the number of the last verdict of the previous page
     */
    public record ListDecisions(long beforeNumber) implements Query<List<Verdict>> {}

    /** Asks for the authority's last {@link CourtLimits#LISTED_MEMBERS} lifts, newest first. */
    public record ListLifts() implements Query<List<Lifted>> {}

    /**
     * Asks for at most {@link CourtLimits#LISTED_CITATIONS} citations, by their keys.
     *
     * @param after the last citation of the previous page; empty for the first page
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ListCitations(Optional<StoredCitation> after) implements Query<List<StoredCitation>> {}

    /** Asks for the members by their positions in the {@link ReportingTree}, which has at most {@link CourtLimits#RANKED_MEMBERS}. */
    @API(status = API.Status.EXPERIMENTAL)
    public record LookUpTree() implements Query<List<ClientId>> {}

    /**
     * The event that a case waits for a key. Its subject is {@link #subject(ClientId)} of that key.
     *
     * @param caseNumber the {@link CourtCase#number} of an open case
     */
    public record TurnDue(long caseNumber) {}

    /**
     * The event that the price of a reply has left its escrow. Its subject is {@link #subject(ClientId)} of the seller.
     *
     * @param request the id of the purchase
     * @param price the amount that was in escrow
     * @param isPaidToSeller false if the buyer has got all of it back
     * @param warrantyLost the amount that the seller has lost beside the price
     * @param refunded the part of the price that the buyer has got back
     */
    public record TradeSettled(
            RequestId request, long price, boolean isPaidToSeller, long warrantyLost, long refunded) {}

    /**
     * The event that a child in the reporting tree is convicted by a proof or an alarm. Its subject is {@link #subject(ClientId)} of the parent.
     *
     * @param child the accused key
     * @param verdict the number of the verdict
     * @param offense the name of the charge
     * @param evidenceClass the kind of evidence on which the verdict rests
     */
    @API(status = API.Status.EXPERIMENTAL)
    public record ChildReported(ClientId child, long verdict, String offense, EvidenceClass evidenceClass) {}

    /**
     * The subject of the events for one key.
     *
     * @param key the key that the events concern
     * @return the subject to pass to {@link Client#on}
     */
    public static String subject(ClientId key) {
        return key.toHex();
    }

    /**
     * The subject of the {@link Verdict} of a case. The two sides and their litigants can read it.
     *
     * @param matter the matter of the case
     * @return the subject to pass to {@link Client#on}, which all cases of this claimant against this accused share
     */
    public static String subject(Matter matter) {
        return subject(matter.claimant()) + "-" + subject(matter.accused());
    }
}
