package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.Hearings.vote;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.court.Panel.Vote;

/** Litigants that collude choose their panel and their evidence, in order to frame an arbiter or to hide one. */
class StagedCasesTest {
    @Test
    void aPartyCountsAsOneAccountAndItsOwnCasesNever() {
        PartyMarket market = new PartyMarket();
        Hearings court = new Hearings(market.harness, PartyMarket.ARBITERS, market::client);
        List.of("eve 0", "eve 1", "bob 0")
                .forEach(name -> market.mint(market.client(name).id(), 1_000));

        court.hear("eve 0", "eve 1", i -> vote(i > 0));
        assertEquals(0, court.track(0).votesAgainst());
        for (int i = 0; i < 5; i++) {
            court.hear("eve " + i % 2, "bob " + i, arbiter -> vote(arbiter > 0));
            court.hear("bob 0", "eve " + i, arbiter -> vote(arbiter > 0));
        }
        assertEquals(8, court.track(0).votesAgainst());

        court.harness.advance(Duration.ofDays(1));
        court.hear("eve 0", "bob 0", i -> vote(i > 0));
        assertEquals(9, court.track(0).votesAgainst());
    }

    /** A quarter of the roll is corrupt. Each case has new keys, so no limit on accounts applies. */
    @ParameterizedTest
    @CsvSource({"12, false, 1", "12, true, 1", "32, false, 3"})
    @Tag("full")
    void chosenPanelsFrameNobody(int rollSize, boolean victimAbstains, int countedMax) {
        assertNobodyIsFramed(26, rollSize, victimAbstains, countedMax);
    }

    @Test
    void theSameMajorityOutvotesAnArbiterOnce() {
        assertNobodyIsFramed(3, 12, /* victimAbstains= */ false, 1);
    }

    private static void assertNobodyIsFramed(int cases, int rollSize, boolean victimAbstains, int countedMax) {
        Hearings court = Hearings.withRoll(rollSize);
        int victim = rollSize / 4;
        for (int job = 0; job < cases; job++) {
            boolean isJust = job % 2 == 0;
            Vote honest = victimAbstains ? Vote.ABSTAIN : vote(isJust);
            court.hearByLot(
                    "claimant " + job,
                    "accused " + job,
                    panel -> panel.contains(victim)
                            && panel.stream().filter(i -> i < victim).count() >= 3,
                    i -> i < victim ? vote(!isJust) : honest);
        }
        assertEquals(List.of(), court.named());
        long counted = court.track(victim).votesAgainst() + court.track(victim).seatsIdle();
        assertTrue(counted >= 1 && counted <= countedMax, court.track(victim)::toString);
    }

    @Test
    @Tag("full")
    void dissentsFromChangingPanelsStillCount() {
        Hearings court = Hearings.withRoll(32);
        for (int job = 0; job < 26; job++) {
            boolean isJust = job % 2 == 0;
            court.hearByLot(
                    "claimant " + job, "accused " + job, panel -> panel.contains(0), i -> vote(isJust == (i > 0)));
        }
        assertEquals(List.of(0), court.named());
    }

    /** Arbiter 0 opposes every real verdict. One account stages four easy cases for each real one. */
    @ParameterizedTest
    @CsvSource({"true, false, 8", "false, true, 24", "false, false, 24"})
    @Tag("full")
    void stagedCasesHideNobody(boolean hasOneOpponent, boolean isAccused, int counted) {
        Hearings court = Hearings.withRoll(5);
        for (int job = 0; job < 24; job++) {
            boolean isJust = job % 2 == 0;
            court.hear("claimant " + job, "accused " + job, i -> vote(isJust == (i > 0)));
            for (int staged = 0; staged < 4; staged++) {
                String opponent = hasOneOpponent ? "opponent" : "opponent " + (4 * job + staged);
                court.hear(isAccused ? opponent : "friend", isAccused ? "friend" : opponent, i -> vote(isJust));
            }
        }
        assertEquals(List.of(0), court.named());
        assertEquals(counted, court.track(0).votesWith());
    }
}
