package org.kingcobra.court;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.request.RequestId;

/**
 * A dispute, or a service's question, that the court has not decided yet. Its {@link Verdict} will have the same number
 * as the case.
 *
 * @param request the disputed request; empty for a service's question
 * @param deadline when the phase ends at the latest, in agreed time
 * @param lot the inputs known so far that seed the random selection of the panel: the buyer's commitment, the seller's
 *     nonce and the buyer's nonce
 * @param panels the case's panels: none before the selection, and two during an appeal
 */
public record CourtCase(
        long number,
        Matter matter,
        Optional<RequestId> request,
        Phase phase,
        Instant deadline,
        List<Digest> lot,
        List<Panel> panels) {
    private static final ByteString COMMITMENT_DOMAIN = ByteString.copyFromUtf8("kingcobra dispute nonce 1");

    /** The step that a case waits for. */
    public enum Phase {
        /** The seller concedes or contests. */
        ANSWER,
        /** The buyer reveals its nonce. */
        NONCE,
        /** The arbiters seal their votes. */
        SEAL,
        /** The arbiters reveal their votes. */
        REVEAL,
        /** The loser appeals or concedes. */
        APPEAL
    }

    /** The hash that a buyer sends with a dispute. It reveals the nonce after the seller has chosen its own. */
    public static Digest commitment(Digest nonce) {
        return Digest.hasher().addSized(COMMITMENT_DOMAIN).add(nonce).digest();
    }

    /** The seed of {@link Panel#draw}. */
    public Digest seed() {
        Digest.Hasher hasher = Digest.hasher().add(number);
        lot.forEach(hasher::add);
        return hasher.digest();
    }

    /** The panel that sits, or sat last. There is one from the phase {@link Phase#SEAL} on. */
    public Panel panel() {
        return panels.get(panels.size() - 1);
    }

    /** The keys whose step is due. */
    public List<ClientId> awaited() {
        return switch (phase) {
            case ANSWER -> List.of(matter.accused());
            case NONCE -> List.of(matter.claimant());
            case SEAL -> arbiters(ballot -> ballot.seal().isEmpty());
            case REVEAL ->
                arbiters(ballot -> ballot.seal().isPresent() && ballot.vote().isEmpty());
            case APPEAL -> List.of(outcome().isForClaimant() ? matter.accused() : matter.claimant());
        };
    }

    /** The result of the last panel. */
    Verdict.Outcome outcome() {
        return matter.reply().isPresent() && 2 * panel().count(Panel.Vote.ABSTAIN) > panel().seats()
                ? Verdict.Outcome.UNJUDGED
                : panel().outcome();
    }

    /** Whether both parties have seeded the draw. Otherwise one of them could choose its panel, so the whole roll sits. */
    boolean isByLot() {
        return lot.size() > 1;
    }

    private List<ClientId> arbiters(Predicate<Panel.Ballot> condition) {
        return panel().ballots().stream()
                .filter(condition)
                .map(Panel.Ballot::arbiter)
                .toList();
    }

    CourtCase in(Phase next, Instant nextDeadline) {
        return new CourtCase(number, matter, request, next, nextDeadline, lot, panels);
    }

    CourtCase withNonce(Digest nonce) {
        return new CourtCase(
                number,
                matter,
                request,
                phase,
                deadline,
                Stream.concat(lot.stream(), Stream.of(nonce)).toList(),
                panels);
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
                lot,
                Stream.concat(panels.stream().limit(round), Stream.of(panel)).toList());
    }
}
