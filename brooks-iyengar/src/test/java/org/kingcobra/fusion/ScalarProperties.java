package org.kingcobra.fusion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Assume;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.LongRange;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.fusion.Samples.Sample;

/** The related algorithms meet their definitions, and keep the promises of their papers. */
class ScalarProperties {
    /** The inputs of two processes: the same honest values, and different faulty ones. */
    record Inputs(List<Rational> honest, List<Rational> faultyToOne, List<Rational> faultyToOther) {
        int faultySensors() {
            return faultyToOne.size();
        }

        int size() {
            return honest.size() + faultySensors();
        }

        List<Rational> one() {
            return joined(faultyToOne);
        }

        List<Rational> other() {
            return joined(faultyToOther);
        }

        Rational spread() {
            return Collections.max(honest).minus(Collections.min(honest));
        }

        private List<Rational> joined(List<Rational> falseReadings) {
            List<Rational> all = new ArrayList<>(honest);
            all.addAll(falseReadings);
            return all;
        }
    }

    @Provide
    Arbitrary<Inputs> hearings() {
        Arbitrary<Rational> value = Arbitraries.longs().between(-10, 10).map(Rational::of);
        return Arbitraries.integers()
                .between(1, 4)
                .flatMap(faultySensors -> Arbitraries.integers()
                        .between(3 * faultySensors + 1, 3 * faultySensors + 4)
                        .flatMap(size -> Combinators.combine(
                                        value.list().ofSize(size - faultySensors),
                                        value.list().ofSize(faultySensors),
                                        value.list().ofSize(faultySensors))
                                .as(Inputs::new)))
                .withoutEdgeCases();
    }

    @Provide
    Arbitrary<Sample> samples() {
        return Samples.samples(9);
    }

    // The spread contracts by floor((n - 2t - 1) / t) + 1, and the result lies in the honest hull.
    @Property
    void approximateAgreementContractsWithinTheHonestHull(@ForAll("hearings") Inputs hearings) {
        int faultySensors = hearings.faultySensors();
        Rational one = RelatedAlgorithms.approximateAgreement(hearings.one(), faultySensors);
        Rational other = RelatedAlgorithms.approximateAgreement(hearings.other(), faultySensors);
        int contraction = (hearings.size() - 2 * faultySensors - 1) / faultySensors + 1;
        assertTrue(one.minus(other).abs().times(Rational.of(contraction)).compareTo(hearings.spread()) <= 0);
        assertTrue(one.compareTo(Collections.min(hearings.honest())) >= 0);
        assertTrue(one.compareTo(Collections.max(hearings.honest())) <= 0);
    }

    // The spread contracts to 2t/n. Faulty sensors within delta can lead at most t * delta / n out of the honest hull.
    @Property
    void fastConvergenceContractsNearTheHonestHull(@ForAll("hearings") Inputs hearings) {
        int faultySensors = hearings.faultySensors();
        Rational delta = hearings.spread();
        Rational one = RelatedAlgorithms.fastConvergence(hearings.one(), faultySensors, delta)
                .orElseThrow();
        Rational other = RelatedAlgorithms.fastConvergence(hearings.other(), faultySensors, delta)
                .orElseThrow();
        assertTrue(one.minus(other)
                        .abs()
                        .times(Rational.of(hearings.size()))
                        .compareTo(delta.times(Rational.of(2L * faultySensors)))
                <= 0);
        Rational room = delta.times(Rational.of(faultySensors)).dividedBy(Rational.of(hearings.size()));
        assertTrue(one.compareTo(Collections.min(hearings.honest()).minus(room)) >= 0);
        assertTrue(one.compareTo(Collections.max(hearings.honest()).plus(room)) <= 0);
    }

    @Property
    void theFaultTolerantIntervalMovesNoFurtherThanItsInputs(
            @ForAll("samples") Sample sample, @ForAll @LongRange(max = 5) long reach, @ForAll List<Byte> shifts) {
        List<Interval> moved = new ArrayList<>();
        List<Interval> raised = new ArrayList<>();
        for (int i = 0; i < sample.sensors(); i++) {
            Interval reading = sample.readings().get(i);
            long shift = i < shifts.size() ? Math.floorMod(shifts.get(i), 2 * reach + 1) - reach : 0;
            moved.add(new Interval(reading.lo() + shift, reading.hi() + shift));
            raised.add(new Interval(reading.lo() + Math.abs(shift), reading.hi() + Math.abs(shift)));
        }
        Optional<Interval> before = RelatedAlgorithms.faultTolerantInterval(sample.readings(), sample.tau());
        Optional<Interval> after = RelatedAlgorithms.faultTolerantInterval(moved, sample.tau());
        Optional<Interval> above = RelatedAlgorithms.faultTolerantInterval(raised, sample.tau());
        Assume.that(before.isPresent() && after.isPresent() && above.isPresent());
        assertTrue(Math.abs(before.get().lo() - after.get().lo()) <= reach);
        assertTrue(Math.abs(before.get().hi() - after.get().hi()) <= reach);
        assertTrue(before.get().lo() <= above.get().lo()
                && before.get().hi() <= above.get().hi());
    }

    @Property
    void mostOverlapIsTheShortestThenLeftmostStretchOfMostReadings(@ForAll("samples") Sample sample) {
        ScalarAlgorithms.Overlap result = ScalarAlgorithms.maxOverlap(sample.readings());
        int most = NaiveOracle.maxOverlap(sample.readings());
        assertEquals(most, result.count());
        Interval expected = NaiveOracle.cliques(sample.readings(), most).stream()
                .min((a, b) -> a.width() != b.width() ? Long.compare(a.width(), b.width()) : a.compareTo(b))
                .orElseThrow();
        assertEquals(expected, result.interval());
    }

    @Property
    void networkTimeIntersectionIsTheHullOfTheFirstAcceptableFaultCount(@ForAll("samples") Sample sample) {
        Optional<Interval> expected = Optional.empty();
        for (int faults = 0; 2 * faults < sample.sensors() && expected.isEmpty(); faults++) {
            int allowed = faults;
            expected = NaiveOracle.bounds(sample.readings(), sample.sensors() - faults)
                    .filter(hull -> sample.readings().stream()
                                    .filter(r -> r.lo() + r.hi() < 2 * hull.lo() || r.lo() + r.hi() > 2 * hull.hi())
                                    .count()
                            <= allowed);
        }
        assertEquals(expected, RelatedAlgorithms.ntpIntersection(sample.readings()));
    }
}
