package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.key;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.CourtCommands.Appeal;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.Leave;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.CourtCommands.RevealNonce;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.PartyMarket.Accuse;
import org.kingcobra.court.Verdict.Outcome;

/** No litigant chooses its judges, and a stated error holds even if every arbiter that cannot sit is honest. */
class CandidatesTest {
    private static final int CERTAIN = 1_000_000;

    private final PartyMarket market = new PartyMarket();
    private final Client authority = market.client("judge");
    private final List<String> roll = new ArrayList<>(PartyMarket.ARBITERS);
    private Client claimant = market.client("ann buyer");
    private Client accused = market.client("eve seller");

    private void enroll(String party, int count) {
        for (int i = 0; i < count; i++) {
            roll.add(party + " " + i);
            authority.call(new Enroll(market.client(party + " " + i).id()));
        }
    }

    private void revoke(List<String> arbiters) {
        arbiters.forEach(name -> new GroupAuthority(authority).revoke(key(name)));
    }

    private void leave(List<String> arbiters) {
        arbiters.forEach(name -> market.client(name).call(new Leave()));
    }

    private long accuse() {
        market.mint(claimant.id(), 100);
        return claimant.call(new Accuse(accused.id(), "photo"));
    }

    private Panel panel(long number) {
        return claimant.call(new LookUpCase(number)).panel();
    }

    private Panel seatWholeRoll(long number) {
        accused.call(new Contest(number));
        return panel(number);
    }

    private Panel seatByLot(long number) {
        accused.call(new Contest(number, Optional.of(CourtCase.commitment(Digest.ZERO)), /* appealIfAbsent= */ false));
        claimant.call(new RevealNonce(number, Digest.ZERO));
        accused.call(new RevealNonce(number, Digest.ZERO));
        return panel(number);
    }

    /** The arbiters of one party reject the claim, and all others uphold it. */
    private void vote(long number, String rejectingParty) {
        Panel panel = panel(number);
        List<String> seated = roll.stream()
                .filter(name -> panel.ballot(key(name)).isPresent())
                .toList();
        for (String name : seated) {
            Digest seal = Panel.seal(key(name), Hearings.vote(!name.startsWith(rejectingParty)), Digest.ZERO);
            market.client(name).call(new SealVote(number, 0, seal));
        }
        for (String name : seated) {
            Vote vote = Hearings.vote(!name.startsWith(rejectingParty));
            market.client(name).call(new RevealVote(number, vote, Digest.ZERO));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"judge", "ann", "eve", "sam"})
    void corruptQuarterLosesAtWhicheverPartyItsLitigantSignsUp(String party) {
        enroll("ann", 2);
        enroll("eve", 3);
        accused = market.client(party + " seller");
        long number = accuse();

        assertEquals(12, seatWholeRoll(number).ballots().size());
        vote(number, "eve");

        assertEquals(
                Optional.of(Outcome.UPHELD),
                claimant.call(new LookUpVerdict(number)).outcome());
    }

    /** Two corrupt arbiters need two mistakes among the four honest ones. */
    @Test
    void litigantsThatAreArbitersTakeNoCorruptArbiterWithThem() {
        enroll("ann", 1);
        claimant = market.client("ann 0");
        accused = market.client("judge 0");
        long number = accuse();

        assertEquals(14_019, seatWholeRoll(number).errorMillionths());
        vote(number, "eve");

        String explanation = claimant.call(new LookUpVerdict(number)).explanation();
        assertTrue(explanation.endsWith("That allows for 2 corrupt arbiters among 6 candidates."), explanation);
    }

    @Test
    void revokedArbitersTakeNoCorruptArbiterWithThem() {
        enroll("eve", 5);
        revoke(roll.subList(0, 3));
        assertEquals(192_026, seatByLot(accuse()).errorMillionths(), 1, "five of nine, with three corrupt");

        revoke(roll.subList(3, 7));
        assertEquals(CERTAIN, seatWholeRoll(accuse()).errorMillionths());
    }

    @Test
    void fewerCandidatesThanCorruptArbitersCanAllBeCorrupt() {
        enroll("eve", 5);
        long number = accuse();
        leave(roll.subList(0, 10));

        assertEquals(2, seatWholeRoll(number).ballots().size());
        assertEquals(CERTAIN, panel(number).errorMillionths());
    }

    @Test
    void arbitersThatLeaveBeforeTheDrawTakeNoCorruptArbiterWithThem() {
        enroll("eve", 5);
        long number = accuse();
        leave(roll.subList(0, 7));

        assertEquals(CERTAIN, seatWholeRoll(number).errorMillionths());
    }

    @Test
    void redrawAllowsForTheCorruptArbitersOfAnEarlierDraw() {
        long number = accuse();
        enroll("eve", 5);
        seatWholeRoll(number);
        leave(roll.subList(0, 7));
        market.harness.advance(Duration.ofDays(1));

        assertEquals(
                List.of(5, CERTAIN),
                List.of(panel(number).seats(), panel(number).errorMillionths()));
    }

    /** With six corrupt arbiters, an error of 0.1 % needs 19 seats of 24, but 21 seats of 23. */
    @Test
    void appealIsSizedForTheArbitersThatCanSit() {
        enroll("eve", 17);
        long number = accuse();
        seatByLot(number);
        vote(number, "");
        revoke(roll.subList(0, 1));

        claimant.call(new Appeal(number));

        assertEquals(21, panel(number).seats());
        assertTrue(panel(number).errorMillionths() <= 1_000);
    }
}
