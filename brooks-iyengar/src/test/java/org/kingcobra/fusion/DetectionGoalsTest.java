package org.kingcobra.fusion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.fusion.FusionResult.Outcome;
import org.kingcobra.testing.ShareOfTries;

/** The goals of docs/internals/fusion-derivations.md#detection-goals, seeded: noise of one sigma cut off at three, intervals of three sigma, truth 0. */
class DetectionGoalsTest {
    private static final long SIGMA = 1_000_000;

    /** The findings in a simulated fleet, as shares of the faulty and of the honest sensors. */
    private record Found(double faultySensors, double honest) {}

    /** Counts sensors out of runs in which the last {@code tau} have a common bias, in sigmas by round. */
    private static final class Fleet {
        private final FusionParameters parameters;
        private final FusionWorkspace scratch;
        private final Random noise;
        private final long[] lows;
        private final long[] highs;

        Fleet(int sensors, long seed) {
            parameters = new FusionParameters(sensors, sensors / 4);
            scratch = new FusionWorkspace(sensors);
            noise = new Random(seed);
            lows = new long[sensors];
            highs = new long[sensors];
        }

        int honest() {
            return parameters.needed();
        }

        void round(double biasSigmas, Estimator with) {
            for (int i = 0; i < parameters.sensors(); i++) {
                double bias = i < honest() ? 0 : biasSigmas;
                long middle = (long) ((truncated() + bias) * SIGMA);
                lows[i] = middle - 3 * SIGMA;
                highs[i] = middle + 3 * SIGMA;
            }
            assertEquals(Outcome.FUSED, scratch.fuse(parameters, lows, highs, lows.length, with));
        }

        private double truncated() {
            double sample = noise.nextGaussian();
            while (Math.abs(sample) > 3) {
                sample = noise.nextGaussian();
            }
            return sample;
        }

        /** The share of sensors that is provably disjoint at least once within the rounds. */
        Found disjointWithin(int rounds, double biasSigmas, int runs) {
            int faultySensors = 0;
            int honest = 0;
            for (int run = 0; run < runs; run++) {
                boolean[] found = new boolean[parameters.sensors()];
                for (int round = 0; round < rounds; round++) {
                    round(biasSigmas, Estimator.BI_MIDPOINT);
                    for (int i = 0; i < found.length; i++) {
                        found[i] |= scratch.isDisjointFromRegions(lows[i], highs[i]);
                    }
                }
                faultySensors += count(found, honest(), found.length);
                honest += count(found, 0, honest());
            }
            return shares(faultySensors, honest, runs);
        }

        /** The share of sensors that has drifted at least once within the rounds. */
        Found driftingWithin(int rounds, IntToDoubleFunction biasSigmas, int runs) {
            int faultySensors = 0;
            int honest = 0;
            for (int run = 0; run < runs; run++) {
                List<Drift> states = Collections.nCopies(parameters.sensors(), Drift.START);
                boolean[] found = new boolean[states.size()];
                for (int round = 0; round < rounds; round++) {
                    round(biasSigmas.applyAsDouble(round), Estimator.LENGTH_WEIGHTED);
                    states = Drift.next(
                            states,
                            IntStream.range(0, found.length)
                                    .mapToObj(i -> new Interval(lows[i], highs[i]))
                                    .toList());
                    for (int i = 0; i < found.length; i++) {
                        found[i] |= states.get(i).isDrifting();
                    }
                }
                faultySensors += count(found, honest(), found.length);
                honest += count(found, 0, honest());
            }
            return shares(faultySensors, honest, runs);
        }

        /** Root mean square of the estimate, in sigmas. */
        double rms(Estimator with, double biasSigmas, int rounds) {
            double squares = 0;
            for (int round = 0; round < rounds; round++) {
                round(biasSigmas, with);
                double error = (double) scratch.estimate() / SIGMA;
                squares += error * error;
            }
            return Math.sqrt(squares / rounds);
        }

        private Found shares(int faultySensors, int honest, int runs) {
            return new Found((double) faultySensors / runs / parameters.tau(), (double) honest / runs / honest());
        }

        private static int count(boolean[] found, int from, int to) {
            int count = 0;
            for (int i = from; i < to; i++) {
                count += found[i] ? 1 : 0;
            }
            return count;
        }
    }

    // 8.2 a
    @Test
    void aMillionHonestReadingsAreNeverDisjointWithAtMostTauFaultySensors() {
        Random random = new Random(11);
        int seen = 0;
        while (seen < 1_000_000) {
            int sensors = 3 + random.nextInt(20);
            int tau = random.nextInt((sensors - 1) / 2 + 1);
            int faultySensors = random.nextInt(tau + 1);
            FusionParameters parameters = new FusionParameters(sensors, tau);
            FusionWorkspace scratch = new FusionWorkspace(sensors);
            long[] lows = new long[sensors];
            long[] highs = new long[sensors];
            for (int round = 0; round < 50; round++) {
                for (int i = 0; i < sensors; i++) {
                    lows[i] = i < faultySensors ? falseReading(random, lows, highs, i) : -random.nextInt(1000);
                    highs[i] = i < faultySensors ? lows[i] + random.nextInt(600) : random.nextInt(1000);
                }
                assertEquals(Outcome.FUSED, scratch.fuse(parameters, lows, highs, sensors, Estimator.BOUNDS_MIDPOINT));
                for (int i = faultySensors; i < sensors; i++) {
                    assertEquals(false, scratch.isDisjointFromRegions(lows[i], highs[i]));
                }
                seen += sensors - faultySensors;
            }
        }
    }

    /**
     * A false reading lies anywhere, right beside an honest reading of the previous round, or beside the other faulty
     * readings.
     */
    private static long falseReading(Random random, long[] lows, long[] highs, int self) {
        return switch (random.nextInt(4)) {
            case 0 -> random.nextInt(4000) - 2000;
            case 1 -> highs[random.nextInt(highs.length)] + 1;
            case 2 -> lows[random.nextInt(lows.length)] - random.nextInt(600);
            default -> lows[Math.max(0, self - 1)];
        };
    }

    // 8.2 c
    @Test
    void strongBiasIsProvenWithinFewRounds() {
        for (int sensors : new int[] {8, 12, 16, 32}) {
            Found six = new Fleet(sensors, 21).disjointWithin(5, 6, 1000);
            assertTrue(six.faultySensors() >= 0.99, sensors + " sensors: " + six);
            assertEquals(0, six.honest());
            Found five = new Fleet(sensors, 22).disjointWithin(20, 5, 500);
            assertTrue(five.faultySensors() >= 0.95, sensors + " sensors: " + five);
            assertEquals(0, five.honest());
        }
    }

    // 8.2 d
    @Test
    @Tag("scaled")
    void biasOfThreeSigmaIsFoundAsDriftWithin200Rounds() {
        for (int sensors : ShareOfTries.of(List.of(8, 16))) {
            Found found = new Fleet(sensors, 31).driftingWithin(200, round -> 3, 200);
            assertTrue(found.faultySensors() >= 0.95, sensors + " sensors: " + found);
            assertTrue(found.honest() <= 0.005, sensors + " sensors: " + found);
            assertEquals(
                    0,
                    new Fleet(sensors, 33).driftingWithin(200, round -> 0, 200).honest());
        }
    }

    // 8.2 e
    @Test
    void slowDriftIsFoundWithin300Rounds() {
        Found found = new Fleet(16, 41).driftingWithin(300, round -> 0.01 * (round + 1), 100);
        assertTrue(found.faultySensors() >= 0.95, found.toString());
        assertTrue(found.honest() <= 0.005, found.toString());
    }

    // The published estimator is the worst of all under a
    // colluding bias of four sigma
    @Test
    void colludingFaultySensorsHurtThePublishedEstimatorMost() {
        assertEquals(1.35, new Fleet(16, 51).rms(Estimator.BI_MIDPOINT, 4, 20_000), 0.05);
        assertEquals(0.73, new Fleet(16, 51).rms(Estimator.LENGTH_WEIGHTED, 4, 20_000), 0.05);
        assertEquals(0.71, new Fleet(16, 51).rms(Estimator.BOUNDS_MIDPOINT, 4, 20_000), 0.05);
        assertEquals(0.55, new Fleet(16, 51).rms(Estimator.MEDIAN, 4, 20_000), 0.05);
        assertEquals(0.26, new Fleet(16, 51).rms(Estimator.BI_MIDPOINT, 0, 20_000), 0.05);
    }
}
