package org.kingcobra.mac.economy.price;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A price or an index level over time, for reports and pictures.
 *
 * @param name the priced item; a picture uses it as the legend
 * @param points in strictly increasing order of period; may be empty
 */
public record PriceSeries(String name, List<Point> points) {
    /**
     * One observation.
     *
     * @param period in the caller's unit, such as a round, a batch sequence or agreed microseconds
     * @param value finite and not negative
     */
    public record Point(long period, double value) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the value is negative or not finite
         */
        public Point {
            checkArgument(Double.isFinite(value) && value >= 0, "expected a finite price of at least 0, got %s", value);
        }
    }

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless the periods strictly increase
     */
    public PriceSeries {
        points = List.copyOf(points);
        for (int i = 1; i < points.size(); i++) {
            long before = points.get(i - 1).period();
            long period = points.get(i).period();
            checkArgument(period > before, "expected a period after %s, got %s", before, period);
        }
    }

    /** A series with the periods 0, 1, 2 and so on. */
    public static PriceSeries of(String name, double... values) {
        return new PriceSeries(
                name,
                IntStream.range(0, values.length)
                        .mapToObj(i -> new Point(i, values[i]))
                        .toList());
    }
}
