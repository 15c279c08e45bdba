package org.kingcobra.court;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.market.RequestId;

/**
 * A dispute that the court has not decided yet. Its {@link Verdict} will have the same number as the case.
 *
 * @param number the number by which commands name the case
 * @param matter the litigants, the question and the evidence
 * @param request the disputed request of the market; empty for another service's dispute
 * @param phase the step that the case waits for
 * @param deadline when the phase ends at the latest, unless an outage of the group moves that time. For a
 *     {@linkplain Phase#WAITING waiting} case, it is when the court next checks the roll
 * @param responseTime the running time for each step
 * @param openedAt the agreed time of the claim
 * @param lot the inputs known so far that seed the random selection of the panel: one litigant's commitment, the other
 *     litigant's input, and the nonce that opens the commitment
 * @param panels the case's panels: none before the selection, and two during an appeal
 * @param offers the valid offers of a split, at most one from each litigant
 */
@API(status = API.Status.STABLE)
public record CourtCase(
        long number,
        Matter matter,
        Optional<RequestId> request,
        Phase phase,
        Instant deadline,
        Duration responseTime,
        Instant openedAt,
        List<Digest> lot,
        List<Panel> panels,
        List<SplitOffer> offers) {
    private static final ByteString COMMITMENT_DOMAIN = ByteString.copyFromUtf8("kingcobra dispute nonce 1");

    private static final int COMPLETE_LOT = 3;

    /** The step that a case waits for. */
    public enum Phase {
        /** The accused concedes or contests. */
        ANSWER,
        /** The claimant sends its nonce. */
        NONCE,
        /** The accused reveals its nonce. This phase is skipped if the claimant has committed to its nonce first. */
        ACCUSED_NONCE,
        /** The arbiters seal their votes. */
        SEAL,
        /** The arbiters reveal their votes. */
        REVEAL,
        /**
         * The panel has reached no majority in time. Every eligible arbiter has a seat, and may seal and reveal at any
         * time. Only a majority of the seats, the litigants or the authority can end this phase.
         */
        WAITING,
        /** The loser appeals or concedes. */
        APPEAL
    }

    /**
     * A litigant's {@link CourtCommands.OfferSplit}.
     *
     * @param from the litigant that has made the offer
     * @param claimantPercent the claimant's share, from 1 to 99
     */
    public record SplitOffer(ClientId from, int claimantPercent) {}

    static CourtCase of(Claim claim, Duration responseTime, Instant now) {
        return new CourtCase(
                claim.number(),
                claim.matter(),
                claim.request(),
                Phase.ANSWER,
                now,
                responseTime,
                now,
                claim.commitment().stream().toList(),
                List.of(),
                List.of());
    }

    /**
     * The hash by which a litigant commits to a secret nonce. It reveals the nonce after the other litigant has chosen its own.
     *
     * @param nonce a value that the other litigant cannot predict
     * @return the commitment, which depends on the nonce alone
     */
    public static Digest commitment(Digest nonce) {
        return Digest.hasher().addSized(COMMITMENT_DOMAIN).add(nonce).digest();
    }

    /**
     * The seed of {@link Panel#draw}.
     *
     * @return the hash of the number and the lot
     */
    public Digest seed() {
        Digest.Hasher hasher = Digest.hasher().add(number);
        lot.forEach(hasher::add);
        return hasher.digest();
    }

    /**
     * The panel that sits, or sat last. There is one from the phase {@link Phase#SEAL} on.
     *
     * @return the last of the panels
     */
    public Panel panel() {
        return panels.getLast();
    }

    /**
     * The keys whose step is due.
     *
     * @return one litigant, or the arbiters who have yet to seal or reveal
     */
    public List<ClientId> awaited() {
        return switch (phase) {
            case ANSWER, ACCUSED_NONCE -> List.of(matter.accused());
            case NONCE -> List.of(matter.claimant());
            case SEAL -> arbiters(ballot -> ballot.seal().isEmpty());
            case REVEAL ->
                arbiters(ballot -> ballot.seal().isPresent() && ballot.vote().isEmpty());
            case WAITING -> {
                boolean mayReveal = panel().hasSealedMajority();
                yield arbiters(ballot -> (mayReveal ? ballot.vote() : ballot.seal()).isEmpty());
            }
            case APPEAL -> List.of(isWonByClaimant(panel()) ? matter.accused() : matter.claimant());
        };
    }

    /**
     * Whether an arbiter has sealed its vote on the last panel. If the case awaits that arbiter, its step is to reveal.
     *
     * @param arbiter any key
     * @return {@code false} if the key has no seat, or has sent no seal
     */
    public boolean hasSealed(ClientId arbiter) {
        return !panels.isEmpty()
                && panel().ballot(arbiter).flatMap(Panel.Ballot::seal).isPresent();
    }

    /**
     * Counts the votes that the litigants can see.
     *
     * @return the number of revealed votes on all panels
     */
    public int revealedVotes() {
        return (int) panels.stream()
                .flatMap(panel -> panel.ballots().stream())
                .filter(ballot -> ballot.vote().isPresent())
                .count();
    }

    /**
     * Whether the nonce that is due must open the commitment at the start of the {@link #lot}.
     *
     * @return {@code false} if the litigant may send any nonce, or none is due
     */
    public boolean awaitsCommittedNonce() {
        return (phase == Phase.NONCE || phase == Phase.ACCUSED_NONCE) && lot.size() == COMPLETE_LOT - 1;
    }

    /** The result of the last panel, if it has a majority. */
    Optional<Verdict.Outcome> outcome() {
        return outcomeOf(panel());
    }

    private Optional<Verdict.Outcome> outcomeOf(Panel panel) {
        return matter.reply().isPresent() && 2 * panel.count(Panel.Vote.ABSTAIN) > panel.seats()
                ? Optional.of(Verdict.Outcome.UNJUDGED)
                : panel.outcome();
    }

    boolean isWonByClaimant(Panel panel) {
        return outcomeOf(panel).filter(Verdict.Outcome::isForClaimant).isPresent();
    }

    /** Whether any arbiter has been asked to judge. */
    boolean hasSat() {
        return !panels.isEmpty() && !panel().ballots().isEmpty();
    }

    /** Whether both litigants have seeded the draw. Otherwise one of them could choose its panel, so the whole roll sits. */
    boolean isByLot() {
        return lot.size() == COMPLETE_LOT;
    }

    private List<ClientId> arbiters(Predicate<Panel.Ballot> condition) {
        return panel().ballots().stream()
                .filter(condition)
                .map(Panel.Ballot::arbiter)
                .toList();
    }

    CourtCase in(Phase next, Instant nextDeadline) {
        return new CourtCase(number, matter, request, next, nextDeadline, responseTime, openedAt, lot, panels, offers);
    }

    CourtCase withMatter(Matter shown) {
        return new CourtCase(number, shown, request, phase, deadline, responseTime, openedAt, lot, panels, offers);
    }

    CourtCase withOffers(List<SplitOffer> valid) {
        return new CourtCase(number, matter, request, phase, deadline, responseTime, openedAt, lot, panels, valid);
    }

    CourtCase withNonce(Digest nonce) {
        return new CourtCase(
                number,
                matter,
                request,
                phase,
                deadline,
                responseTime,
                openedAt,
                Stream.concat(lot.stream(), Stream.of(nonce)).toList(),
                panels,
                offers);
    }

    /**
     * @param round the panel's index, which is at most one after the last
     */
    CourtCase withPanel(int round, Panel panel) {
        return new CourtCase(
                number,
                matter,
                request,
                phase,
                deadline,
                responseTime,
                openedAt,
                lot,
                Stream.concat(panels.stream().limit(round), Stream.of(panel)).toList(),
                offers);
    }
}
