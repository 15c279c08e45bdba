package org.kingcobra.advice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.advice.Merit.HALF_LIFE_MILLIS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.advice.Merit.Bottleneck;
import org.kingcobra.advice.Merit.Citation;
import org.kingcobra.advice.Merit.Explanation;
import org.kingcobra.advice.Merit.Score;

class MeritTest {
    private final List<Citation<String>> citations = new ArrayList<>();

    private Citation<String> cite(String from, String to, int rating) {
        citations.add(new Citation<>(from, to, rating, 0));
        return citations.get(citations.size() - 1);
    }

    private Explanation<String> explain(String member) {
        return Merit.of(citations, List.of("seed"), 0).explain(member);
    }

    private double trustAt(long nowMillis) {
        return Merit.of(citations, List.of("seed"), nowMillis)
                .explain("a")
                .score()
                .trust();
    }

    @Test
    void theCutsNameTheCitationsThatLimitTrustAndBlame() {
        Citation<String> narrow = cite("seed", "a", 2);
        cite("a", "x", 9);
        cite("seed", "b", 8);
        Citation<String> complaint = cite("b", "x", -4);
        Citation<String> direct = cite("seed", "x", 1);
        assertEquals(
                new Explanation<>(
                        new Score<>("x", false, 3, 4, 10),
                        List.of(new Bottleneck<>(narrow, 2), new Bottleneck<>(direct, 1)),
                        List.of(new Bottleneck<>(complaint, 4))),
                explain("x"));
        assertEquals(4.0 / 9, explain("x").score().merit());
    }

    @Test
    void aCitationHalvesAfterEachFullThirtyDays() {
        cite("seed", "a", 8);
        assertEquals(0, trustAt(-1));
        assertEquals(8, trustAt(HALF_LIFE_MILLIS - 1));
        assertEquals(4, trustAt(HALF_LIFE_MILLIS));
        assertEquals(1, trustAt(3 * HALF_LIFE_MILLIS));
        assertEquals(0, trustAt(64 * HALF_LIFE_MILLIS));
        assertEquals(
                List.of("seed"),
                Merit.of(citations, List.of("seed"), Long.MAX_VALUE).silentSeeds());
    }

    @Test
    void theNewestCitationOfAPairCountsAndZeroWithdraws() {
        citations.add(new Citation<>("seed", "a", 0, 2));
        citations.add(new Citation<>("seed", "a", 3, 1));
        cite("seed", "a", 8);
        assertEquals(List.of(8.0, 3.0, 0.0), List.of(trustAt(0), trustAt(1), trustAt(2)));
    }

    @Test
    void blameIsNotPassedOnAndNonMembersCountForNothing() {
        cite("seed", "friend", 5);
        cite("seed", "enemy", -5);
        cite("enemy", "friend", -10);
        cite("enemy", "x", 10);
        cite("stranger", "x", -10);
        assertEquals(0, explain("friend").score().blame());
        assertEquals(0.5, explain("x").score().merit());
        assertEquals(0.5, explain("nobody").score().merit());
    }

    @Test
    void praiseGivesNobodyTheMeansToBlameTheMemberWhoGaveIt() {
        cite("seed", "a", 5);
        cite("a", "b", 5);
        cite("b", "a", -5);
        assertEquals(0, explain("a").score().blame());
    }

    @Test
    void theOtherSeedsJudgeASeed() {
        cite("a", "b", 5);
        cite("b", "a", -3);
        cite("b", "b", 10);
        assertEquals(
                List.of(new Score<>("b", true, 5, 0, 5), new Score<>("a", true, 0, 3, 0)),
                Merit.of(citations, List.of("a", "b"), 0).ranking());
    }

    /** The critic has 0.85 of 1.85 visits, and so that share of 32 times the seed's one point. */
    @Test
    void theVoiceBoundsTheTotalOfAMembersCitations() {
        cite("seed", "critic", 1);
        IntStream.range(0, 100).forEach(victim -> cite("critic", "victim" + victim, -10));
        assertEquals(32 * 0.85 / 1.85 / 100, explain("victim7").score().blame(), 1e-9);
    }

    @Test
    void aRingGetsNoMoreTrustThanItsOneCitationFromOutsideAndIsMarked() {
        cite("seed", "honest", 10);
        Citation<String> entry = cite("honest", "ring0", 1);
        for (int pair = 0; pair < 100; pair++) {
            cite("ring" + pair / 10, "ring" + pair % 10, 10);
        }
        assertEquals(List.of(new Bottleneck<>(entry, 1)), explain("ring5").trustCut());
        assertTrue(explain("ring5").score().isRingSuspect());
        assertFalse(explain("honest").score().isRingSuspect());
    }

    @Test
    void manyKeysBehindOneCitationPraiseAndBlameNoMoreThanItAllows() {
        cite("seed", "entry", 1);
        for (int key = 0; key < 20; key++) {
            cite("entry", "key" + key, 10);
            cite("key" + key, "cheat", 10);
            cite("key" + key, "victim", -10);
        }
        assertEquals(1, explain("cheat").score().trust(), 1e-9);
        assertEquals(1, explain("victim").score().blame(), 1e-9);
    }

    @Test
    void theOrderOfCitationsChangesNoScore() {
        Random random = new Random(1);
        for (int time = 0; time < 400; time++) {
            citations.add(new Citation<>(
                    "m" + random.nextInt(60), "m" + random.nextInt(60), random.nextInt(15) - 4, time * 20_000_000L));
        }
        Set<Score<String>> before = Set.copyOf(
                Merit.of(citations, List.of("m0", "m1"), 8_000_000_000L).ranking());
        Collections.shuffle(citations, random);
        assertEquals(
                before,
                Set.copyOf(
                        Merit.of(citations, List.of("m1", "m0"), 8_000_000_000L).ranking()));
    }

    @Test
    void aRatingBeyondTheScaleAndAnEmptyListOfSeedsAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> cite("a", "b", 11));
        assertThrows(IllegalArgumentException.class, () -> cite("a", "b", Integer.MIN_VALUE));
        assertThrows(IllegalArgumentException.class, () -> Merit.of(citations, List.of(), 0));
    }

    @Test
    void amongNewcomersOneComplaintLowersOnlyItsTarget() {
        assertEquals(0.5, explain("a").score().merit());
        cite("seed", "a", -1);
        assertEquals(0.5, explain("a").score().merit(), "seeds that praise nobody have no voice");
        cite("seed", "friend", 1);
        assertEquals(1.0 / 3, explain("a").score().merit());
        assertEquals(0.5, explain("b").score().merit());
    }
}
