package org.kingcobra.picture;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.mac.economy.flow.LorenzCurve;
import org.kingcobra.mac.economy.price.PriceSeries;

/** Line charts as SVG documents: Lorenz curves and series over time. Their size is bounded for any input. */
public final class Charts {
    private static final int SERIES_MAX = 10;
    private static final int POINTS_MAX = 400;
    private static final int DOTS_MAX = 40;
    private static final int WIDTH = 560;

    // The frame of every chart, in pixels.
    static final int HEIGHT = 440;
    static final double LEFT = 68;
    static final double TOP = 84;
    static final double BOTTOM = HEIGHT - 58;

    /** Maps the values from low to high onto the pixels from start to end. */
    private record Axis(double low, double high, double step, double start, double end) {
        static double step(double range) {
            double power = StrictMath.pow(10, Math.floor(StrictMath.log10(range / 6)));
            return IntStream.of(1, 2, 5)
                            .filter(factor -> factor * power * 6 >= range)
                            .findFirst()
                            .orElse(10)
                    * power;
        }

        double at(double value) {
            return start + (value - low) / (high - low) * (end - start);
        }

        double[] ticks() {
            double first = Math.ceil(low / step - 1e-9);
            return IntStream.range(0, 10)
                    .mapToDouble(i -> (first + i) * step)
                    .filter(tick -> tick - high <= step * 1e-9)
                    .toArray();
        }
    }

    private Charts() {}

    /** Lorenz curves by name, in the map's order, each with its Gini coefficient. */
    public static String lorenz(Map<String, LorenzCurve> curves) {
        Svg svg = new Svg(WIDTH, HEIGHT, "Lorenz curve", "Share of the money that the poorest parties have");
        Axis x = new Axis(0, 100, 20, LEFT, WIDTH - 36);
        Axis y = new Axis(0, 100, 20, BOTTOM, TOP);
        drawGrid(svg, x, y, "%", "parties, poorest first");
        svg.add("<path d='M%s,%sL%s,%s' stroke='#8b95a3' stroke-dasharray='5 5'/>", LEFT, BOTTOM, x.end, TOP);
        svg.label(x.at(80), y.at(83), "end", "dim", "equality");
        int index = 0;
        for (Map.Entry<String, LorenzCurve> entry : curves.entrySet()) {
            LorenzCurve curve = entry.getValue();
            int steps = Math.min(POINTS_MAX, curve.parties());
            String points = IntStream.rangeClosed(1, steps)
                    .map(step -> (int) ((long) step * curve.parties() / steps))
                    .mapToObj(poorest -> Svg.fill(
                            " %s,%s",
                            x.at(100.0 * poorest / curve.parties()),
                            y.at(100 * curve.share(poorest).toDouble())))
                    .collect(Collectors.joining());
            String color = Svg.color(index);
            double row = TOP + 15 + 18 * index++;
            svg.add(
                    "<g class='item'><polyline class='mark' points='%s,%s%s' fill='%s' fill-opacity='.1' stroke='%s' stroke-width='2.5' stroke-linejoin='round'/>",
                    LEFT, BOTTOM, points, index == 1 ? color : "none", color);
            svg.add("<rect x='%s' y='%s' width='16' height='4' rx='2' fill='%s'/>", LEFT + 8, row - 6, color);
            svg.label(
                    LEFT + 32,
                    row,
                    "start",
                    "",
                    String.format(
                            Locale.ROOT,
                            "%s · Gini %.3f",
                            Svg.shorten(entry.getKey(), 24),
                            curve.gini().toDouble()));
            svg.add("</g>");
        }
        return svg.end();
    }

    /** The first ten series that have points, on one scale. A long series keeps the extremes of each pixel column. */
    public static String series(String title, String periodName, List<PriceSeries> all) {
        List<PriceSeries> shown = all.stream()
                .filter(series -> !series.points().isEmpty())
                .limit(SERIES_MAX)
                .toList();
        Svg svg = new Svg(
                WIDTH,
                HEIGHT,
                title,
                shown.isEmpty()
                        ? "No data"
                        : shown.size() < all.size()
                                ? shown.size() + " of " + all.size() + " series"
                                : "With the last value of each series");
        if (shown.isEmpty()) {
            return svg.end();
        }
        List<PriceSeries.Point> points =
                shown.stream().flatMap(series -> series.points().stream()).toList();
        long first = points.stream().mapToLong(PriceSeries.Point::period).min().orElseThrow();
        double length = Math.max(
                1,
                (double) points.stream()
                                .mapToLong(PriceSeries.Point::period)
                                .max()
                                .orElseThrow()
                        - (double) first);
        double origin = Math.abs((double) first) > Math.max(9_999, 100 * length)
                ? (double) first
                : 0; // time stamps make long ticks
        Axis x = new Axis(first - origin, first - origin + length, Math.max(1, Axis.step(length)), LEFT, WIDTH - 140);
        Axis y = valueAxis(points.stream().mapToDouble(PriceSeries.Point::value).summaryStatistics());
        drawGrid(svg, x, y, "", origin == 0 ? periodName : periodName + " since " + first);
        drawLines(svg, shown, x, y, origin);
        return svg.end();
    }

    private static void drawLines(Svg svg, List<PriceSeries> shown, Axis x, Axis y, double origin) {
        double[] lasts = shown.stream()
                .mapToDouble(series ->
                        series.points().get(series.points().size() - 1).value())
                .toArray();
        double[] rows = Svg.spread(Arrays.stream(lasts).map(y::at).toArray(), 17, TOP, BOTTOM);
        for (int i = 0; i < shown.size(); i++) {
            PriceSeries series = shown.get(i);
            ToDoubleFunction<PriceSeries.Point> column = point -> x.at(point.period() - origin);
            String line = extremes(series, column)
                    .map(point -> Svg.fill("%s,%s", column.applyAsDouble(point), y.at(point.value())))
                    .collect(Collectors.joining(" "));
            svg.add("<g class='item' fill='%s'><title>%s</title>", Svg.color(i), series.name());
            boolean isShort = series.points().size() <= DOTS_MAX;
            svg.add(
                    "<polyline class='mark' points='%s' fill='none' stroke='%s' stroke-width='%s' stroke-linejoin='round'/>",
                    line, Svg.color(i), isShort ? 2.5 : 1.3);
            if (isShort) {
                series.points()
                        .forEach(point -> svg.add(
                                "<circle class='mark' cx='%s' cy='%s' r='3.5'><title>%s: %s</title></circle>",
                                column.applyAsDouble(point),
                                y.at(point.value()),
                                point.period(),
                                Svg.compact(point.value(), 6)));
            }
            svg.add(
                    "<text x='%s' y='%s'><tspan fill='%s' font-weight='700'>%s</tspan> %s</text></g>",
                    x.end + 10, rows[i] + 4, Svg.color(i), Svg.shorten(series.name(), 12), Svg.compact(lasts[i], 3));
        }
    }

    /** Starts at 0, unless all values are near the largest. */
    private static Axis valueAxis(DoubleSummaryStatistics values) {
        double high = values.getMax() < 1e-300 ? 1 : values.getMax();
        double low = values.getMin() > high * 0.6 ? Math.min(values.getMin(), high * 0.999) : 0;
        double step = Axis.step(high - low);
        return new Axis(
                Math.floor(low / step) * step,
                Math.min(Double.MAX_VALUE, Math.ceil(high / step) * step),
                step,
                BOTTOM,
                TOP);
    }

    private static Stream<PriceSeries.Point> extremes(PriceSeries series, ToDoubleFunction<PriceSeries.Point> column) {
        Comparator<PriceSeries.Point> byValue = Comparator.comparingDouble(PriceSeries.Point::value);
        return series.points().stream()
                .collect(Collectors.groupingBy(point -> (int) column.applyAsDouble(point)))
                .values()
                .stream()
                .flatMap(near -> Stream.of(Collections.min(near, byValue), Collections.max(near, byValue)))
                .distinct()
                .sorted(Comparator.comparingLong(PriceSeries.Point::period));
    }

    private static void drawGrid(Svg svg, Axis x, Axis y, String unit, String caption) {
        for (double tick : y.ticks()) {
            svg.add("<path class='grid' d='M%s,%sH%s'/>", x.start, y.at(tick), x.end);
            svg.label(LEFT - 10, y.at(tick) + 4, "end", "dim", Svg.compact(tick, 6) + unit);
        }
        for (double tick : x.ticks()) {
            svg.label(x.at(tick), BOTTOM + 20, "middle", "dim", Svg.compact(tick, 6) + unit);
        }
        svg.label((x.start + x.end) / 2, BOTTOM + 42, "middle", "dim", caption);
    }
}
