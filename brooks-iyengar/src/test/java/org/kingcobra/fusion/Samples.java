package org.kingcobra.fusion;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;
import org.kingcobra.fusion.FusionResult.Outcome;
import org.kingcobra.fusion.FusionResult.Region;

/** Generators of rounds: small coordinates, so that endpoints meet often. */
final class Samples {
    private Samples() {}

    /** Readings of all sensors, about whose honesty nothing is known. */
    record Sample(List<Interval> readings, int tau) {
        int sensors() {
            return readings.size();
        }

        int needed() {
            return sensors() - tau;
        }

        FusionResult fuse() {
            return Notation.fuse(readings, tau);
        }

        boolean fuses() {
            return fuse().outcome() == Outcome.FUSED;
        }

        FusionResult.Fused fused() {
            return Notation.fused(fuse());
        }

        Sample with(int sensor, Interval reading) {
            List<Interval> changed = new ArrayList<>(readings);
            changed.set(sensor, reading);
            return new Sample(changed, tau);
        }
    }

    /**
     * A round with the true value 0. {@code falseReadings} holds the faulty readings: at most tau, or as many as
     * requested.
     */
    record Witnesses(List<Interval> honest, List<Interval> falseReadings, int tau) {
        Sample sample() {
            List<Interval> all = new ArrayList<>(honest);
            all.addAll(falseReadings);
            return new Sample(all, tau);
        }
    }

    static Arbitrary<Interval> readings(long from, long to) {
        return Combinators.combine(
                        Arbitraries.longs().between(from, to),
                        Arbitraries.longs().between(from, to))
                .as((a, b) -> new Interval(Math.min(a, b), Math.max(a, b)));
    }

    static Arbitrary<Interval> truthful(long reach) {
        return Combinators.combine(
                        Arbitraries.longs().between(-reach, 0),
                        Arbitraries.longs().between(0, reach))
                .as(Interval::new);
    }

    /** 1 to {@code sensorsMax} sensors, any legal tau; clustered often enough to fuse often. */
    static Arbitrary<Sample> samples(int sensorsMax) {
        Arbitrary<Interval> reading = Arbitraries.frequencyOf(Tuple.of(3, readings(-6, 14)), Tuple.of(2, truthful(6)));
        return Arbitraries.integers()
                .between(1, sensorsMax)
                .flatMap(sensors -> Combinators.combine(
                                reading.list().ofSize(sensors),
                                Arbitraries.integers().between(0, (sensors - 1) / 2))
                        .as(Sample::new))
                .withoutEdgeCases();
    }

    /** At most tau faulty sensors among up to {@code sensorsMax} sensors. */
    static Arbitrary<Witnesses> faithful(int sensorsMax) {
        return Arbitraries.integers()
                .between(1, sensorsMax)
                .flatMap(sensors -> Arbitraries.integers()
                        .between(0, (sensors - 1) / 2)
                        .flatMap(tau -> Arbitraries.integers()
                                .between(0, tau)
                                .flatMap(faultySensors -> witnesses(sensors, faultySensors, tau))))
                .withoutEdgeCases();
    }

    static Arbitrary<Witnesses> witnesses(int sensors, int faultySensors, int tau) {
        return Combinators.combine(
                        truthful(8).list().ofSize(sensors - faultySensors),
                        readings(-14, 14).list().ofSize(faultySensors))
                .as((honest, falseReadings) -> new Witnesses(honest, falseReadings, tau));
    }

    static List<Interval> scaled(List<Interval> readings, long factor, long shift) {
        return readings.stream().map(reading -> scaled(reading, factor, shift)).toList();
    }

    static Interval scaled(Interval reading, long factor, long shift) {
        long a = reading.lo() * factor + shift;
        long b = reading.hi() * factor + shift;
        return new Interval(Math.min(a, b), Math.max(a, b));
    }

    static boolean covers(List<Region> regions, long x) {
        return regions.stream().anyMatch(region -> region.lo() <= x && x <= region.hi());
    }
}
