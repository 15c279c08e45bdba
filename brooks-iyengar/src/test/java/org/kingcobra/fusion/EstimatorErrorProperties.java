package org.kingcobra.fusion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.fusion.Samples.Witnesses;

/** How far an estimate can be from the truth, which is 0 here: {@link Estimator#errorMax} (docs/internals/fusion-derivations.md#proofs). */
class EstimatorErrorProperties {
    /** Half of an honest reading's width in the rounds that are built to be bad. */
    private static final long HALF_WIDTH = 1_000_000;

    /**
     * Honest readings have any width. Faulty ones start and end close to the honest ends, where they do the most harm.
     */
    @Provide
    Arbitrary<Witnesses> rounds() {
        return Arbitraries.integers()
                .between(1, 3)
                .flatMap(tau -> Arbitraries.integers()
                        .between(2 * tau + 1, 2 * tau + 6)
                        .flatMap(sensors -> round(sensors, tau)))
                .withoutEdgeCases();
    }

    private static Arbitrary<Witnesses> round(int sensors, int tau) {
        Arbitrary<Interval> sameWidth =
                Arbitraries.longs().between(0, 40).map(above -> new Interval(above - 40, above));
        Arbitrary<Interval> anyWidth = Samples.truthful(40);
        return Arbitraries.of(sameWidth, anyWidth)
                .flatMap(honest -> honest.list().ofSize(sensors - tau))
                .flatMap(honest -> faulty(honest)
                        .list()
                        .ofMaxSize(tau)
                        .map(falseReadings -> new Witnesses(honest, falseReadings, tau)));
    }

    private static Arbitrary<Interval> faulty(List<Interval> honest) {
        List<Long> ends = honest.stream()
                .flatMap(reading -> Stream.of(reading.lo(), reading.hi()))
                .toList();
        Arbitrary<Long> end = Combinators.combine(
                        Arbitraries.of(ends), Arbitraries.longs().between(-3, 3))
                .as(Long::sum);
        return Combinators.combine(end, end).as((a, b) -> new Interval(Math.min(a, b), Math.max(a, b)));
    }

    @Property(tries = 20_000)
    void everyEstimatorKeepsItsLimitForAnyFaultyReadings(@ForAll("rounds") Witnesses round) {
        int sensors = round.honest().size() + round.tau();
        FusionParameters parameters = new FusionParameters(sensors, round.tau());
        // the faulty sensors that send nothing
        List<SensorReport> reports = new ArrayList<>(Collections.nCopies(sensors, SensorReport.missing()));
        List<Interval> readings = round.sample().readings();
        for (int i = 0; i < readings.size(); i++) {
            reports.set(i, new SensorReport.Reading(readings.get(i)));
        }
        long widest = round.honest().stream().mapToLong(Interval::width).max().orElseThrow();
        for (Estimator estimator : Estimator.values()) {
            Rational error = BrooksIyengar.exactEstimate(parameters, reports, estimator)
                    .orElseThrow()
                    .abs();
            Rational limit =
                    estimator.errorMax(parameters).times(Rational.of(widest)).dividedBy(Rational.of(2));
            assertTrue(error.compareTo(limit) <= 0, () -> estimator + " is off by " + error + ", more than " + limit);
        }
    }

    /** The limit is no larger than it must be: these rounds come within a thousandth of it. */
    @Property
    void aWorstRoundReachesTheLimit(@ForAll @IntRange(max = 4) int tau, @ForAll @IntRange(max = 5) int more) {
        FusionParameters parameters = new FusionParameters(2 * tau + 1 + more, tau);
        List<Interval> honest = Collections.nCopies(parameters.needed(), new Interval(-2 * HALF_WIDTH, 0));
        assertReached(parameters, Estimator.BOUNDS_MIDPOINT, honest, honest.subList(0, tau));
        assertReached(parameters, Estimator.FTI_MIDPOINT, honest, honest.subList(0, tau));
        assertReached(parameters, Estimator.MEDIAN, honest, honest.subList(0, tau));

        // thin readings, one within the other, cut the honest region into 2 tau + 1 pieces, all but one at its far end
        List<Interval> nested = new ArrayList<>();
        for (int i = 1; i <= tau; i++) {
            nested.add(new Interval(-2 * HALF_WIDTH + i, -2 * HALF_WIDTH + 2L * tau + 2 - i));
        }
        assertReached(parameters, Estimator.BI_MIDPOINT, honest, nested);

        // the truth is where all honest readings only touch; a region with any length outweighs it
        List<Interval> touching = new ArrayList<>(honest.subList(tau, honest.size()));
        touching.addAll(Collections.nCopies(tau, new Interval(0, 2 * HALF_WIDTH)));
        Interval farEnd = new Interval(-2 * HALF_WIDTH, -2 * HALF_WIDTH + 1);
        assertReached(parameters, Estimator.LENGTH_WEIGHTED, touching, Collections.nCopies(tau, farEnd));
    }

    private static void assertReached(
            FusionParameters parameters, Estimator estimator, List<Interval> honest, List<Interval> faulty) {
        List<Interval> readings = new ArrayList<>(honest);
        readings.addAll(faulty);
        Rational error = Notation.exact(readings, parameters.tau(), estimator).abs();
        Rational limit = estimator.errorMax(parameters).times(Rational.of(HALF_WIDTH));
        assertTrue(error.compareTo(limit) <= 0, () -> estimator + ": " + error + " above " + limit);
        assertTrue(
                error.compareTo(limit.minus(Rational.of(HALF_WIDTH / 1_000))) >= 0,
                () -> estimator + ": " + error + " far below " + limit);
    }

    // three honest thermometers at the edge of their accuracy, and one that nobody could accuse
    @Example
    void oneFaultySensorOfFourMovesThePublishedEstimateByUpToSeventeenTenths() {
        String round = "[-2,0] [-2,0] [-2,0] [-1.9999,-1.9998]";
        assertEquals(List.of(), Notation.fuse(round, 1).accused());
        FusionParameters four = new FusionParameters(4, 1);
        assertEquals(Rational.of(17, 10), Estimator.BI_MIDPOINT.errorMax(four));
        assertEquals(-1_699_895, Notation.fused(round, 1).estimate().value());
        assertEquals(Rational.of(-1), Notation.exact(round, 1, Estimator.BOUNDS_MIDPOINT));
    }
}
