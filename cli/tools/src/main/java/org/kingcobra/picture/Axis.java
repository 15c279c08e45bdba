package org.kingcobra.picture;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Maps the values from low to high onto the pixels from start to end.
 *
 * @param step the distance between two ticks; 0 on a logarithmic axis
 */
record Axis(double low, double high, double step, double start, double end) {
    static Axis logarithmic(DoubleSummaryStatistics values, double start, double end) {
        return new Axis(values.getMin() / 1.25, values.getMax() * 1.25, 0, start, end);
    }

    /** 1, 2 or 5 times a power of ten. */
    static double step(double range) {
        double power = StrictMath.pow(10, Math.floor(StrictMath.log10(range / 6)));
        return IntStream.of(1, 2, 5)
                        .filter(factor -> factor * power * 6 >= range)
                        .findFirst()
                        .orElse(10)
                * power;
    }

    double at(double value) {
        double share =
                step == 0 ? StrictMath.log(value / low) / StrictMath.log(high / low) : (value - low) / (high - low);
        return start + share * (end - start);
    }

    List<Double> ticks() {
        if (step == 0) {
            List<Integer> factors = high / low < 12 ? List.of(10, 15, 20, 30, 40, 50, 70) : List.of(10, 20, 50);
            return IntStream.rangeClosed((int) Math.floor(StrictMath.log10(low)), (int) StrictMath.log10(high))
                    .boxed()
                    .flatMap(power -> factors.stream().map(factor -> factor * StrictMath.pow(10, power - 1)))
                    .filter(tick -> tick >= low && tick <= high)
                    .toList();
        }
        double first = Math.ceil(low / step - 1e-9);
        return IntStream.range(0, 10)
                .mapToObj(i -> (first + i) * step)
                .filter(tick -> tick - high <= step * 1e-9)
                .toList();
    }
}
