package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.fusion.service.ContractScore.START;
import static org.kingcobra.fusion.service.ContractScore.TEST;

import org.junit.jupiter.api.Test;
import org.kingcobra.bft.math.Cusum;

/** The contract test of docs/internals/fusion-derivations.md#the-alarm, step by step. */
class ContractScoreTest {
    @Test
    void theConstantsAreTheDocumentedOnes() {
        assertEquals(new Cusum(83, -3, 20), TEST);
    }

    @Test
    void fourMissesCloseTogetherRaiseAnAlarmAndThreeDoNot() {
        ContractScore state = START;
        for (int misses = 0; misses < 3; misses++) {
            state = state.next(true).next(false);
            assertFalse(state.isAlarmed());
        }
        assertTrue(state.next(true).isAlarmed());
    }

    @Test
    void aSingleMissIsForgottenAfter28Rounds() {
        assertEquals(28, goodRoundsUntilZero(START.next(true), false));
    }

    @Test
    void anAlarmEndsOnlyAtZeroAndAfterAtMost214GoodRounds() {
        ContractScore state = START;
        for (int round = 0; round < 1000; round++) {
            state = state.next(true);
            assertEquals(round >= 3, state.isAlarmed());
        }
        assertEquals(214, goodRoundsUntilZero(state, true));
    }

    private static int goodRoundsUntilZero(ContractScore from, boolean isAlarmed) {
        int rounds = 0;
        for (ContractScore state = from; !state.equals(START); state = state.next(false)) {
            assertEquals(isAlarmed, state.isAlarmed());
            rounds++;
        }
        return rounds;
    }

    @Test
    void theTestErrsAsOftenAsItsPageSays() {
        assertEquals(99e6, roundsUntilFalseAlarm(0.0027), 1e6);
        assertEquals(133e3, roundsUntilFalseAlarm(0.01), 1e3);
    }

    /**
     * On average, for independent misses: the mean length of an excursion from 0, divided by its probability of ending
     * in an alarm.
     */
    private static double roundsUntilFalseAlarm(double missRate) {
        double[] probabilities = new double[TEST.alarmScore()];
        probabilities[0] = 1;
        double rounds = 0;
        double alarm = 0;
        for (int round = 0; round < 2_000; round++) {
            double[] next = new double[probabilities.length];
            for (int score = 0; score < probabilities.length; score++) {
                rounds += probabilities[score];
                next[TEST.next(score, false)] += probabilities[score] * (1 - missRate);
                if (TEST.isAlarm(TEST.next(score, true))) {
                    alarm += probabilities[score] * missRate;
                } else {
                    next[TEST.next(score, true)] += probabilities[score] * missRate;
                }
            }
            next[0] = 0;
            probabilities = next;
        }
        return rounds / alarm;
    }

    @Test
    void statesThatNoHistoryGivesAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> new ContractScore(-1, false));
        assertThrows(IllegalArgumentException.class, () -> new ContractScore(0, true));
        assertThrows(IllegalArgumentException.class, () -> new ContractScore(TEST.alarmScore(), false));
        assertThrows(IllegalArgumentException.class, () -> new ContractScore(TEST.scoreMax() + 1, true));
    }
}
