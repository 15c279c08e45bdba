package org.kingcobra.picture;

import static org.kingcobra.picture.CurveChart.BOTTOM;
import static org.kingcobra.picture.CurveChart.LEFT;
import static org.kingcobra.picture.CurveChart.TOP;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.mac.economy.flow.LorenzCurve;
import org.kingcobra.mac.economy.price.PriceSeries;
import org.kingcobra.picture.CurveChart.Curve;
import org.kingcobra.picture.CurveChart.Point;

/** Line charts as SVG documents: Lorenz curves and series over time. Their size is bounded for any input. */
public final class Charts {
    private static final int SERIES_MAX = 10;
    private static final int POINTS_MAX = 400;

    private static final int WIDTH = 560;

    private Charts() {}

    /** Lorenz curves by name, in the map's order, each with its Gini coefficient. */
    public static String lorenz(Map<String, LorenzCurve> curves) {
        String subtitle = "Share of the money that the poorest parties have";
        Axis x = new Axis(0, 100, 20, LEFT, WIDTH - 36);
        Axis y = new Axis(0, 100, 20, BOTTOM, TOP);
        Svg svg = new CurveChart(WIDTH, "Lorenz curve", subtitle, "parties, poorest first", List.of()).frame(x, y, "%");
        svg.add("<path d='M%s,%sL%s,%s' stroke='#8b95a3' stroke-dasharray='5 5'/>", LEFT, BOTTOM, x.end(), TOP);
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
        if (shown.isEmpty()) {
            return new Svg(WIDTH, CurveChart.HEIGHT, title, "No data").end();
        }
        List<PriceSeries.Point> points =
                shown.stream().flatMap(series -> series.points().stream()).toList();
        LongSummaryStatistics periods =
                points.stream().mapToLong(PriceSeries.Point::period).summaryStatistics();
        long first = periods.getMin();
        double length = Math.max(1, (double) periods.getMax() - (double) first);
        boolean isShifted = Math.abs((double) first) > Math.max(9_999, 100 * length); // time stamps make long ticks
        double origin = isShifted ? (double) first : 0;
        Axis x = new Axis(first - origin, first - origin + length, Math.max(1, Axis.step(length)), LEFT, WIDTH - 170);
        Axis y = valueAxis(points.stream().mapToDouble(PriceSeries.Point::value).summaryStatistics());
        List<Curve> curves = new ArrayList<>();
        for (PriceSeries series : shown) {
            String name = Svg.shorten(series.name(), 12) + " "
                    + Svg.compact(series.points().getLast().value(), 3);
            Stream<Point> line =
                    series.points().stream().map(each -> new Point(each.period() - origin, each.value(), ""));
            curves.add(new Curve(name, curves.size(), /* isDashed= */ false, extremes(line, x)));
        }
        String subtitle = shown.size() < all.size()
                ? shown.size() + " of " + all.size() + " series"
                : "With the last value of each series";
        String caption = isShifted ? periodName + " since " + first : periodName;
        return new CurveChart(WIDTH, title, subtitle, caption, List.of()).draw(curves, x, y);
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

    private static List<Point> extremes(Stream<Point> points, Axis x) {
        Comparator<Point> byValue = Comparator.comparingDouble(Point::y);
        return points.collect(Collectors.groupingBy(point -> (int) x.at(point.x()))).values().stream()
                .flatMap(near -> Stream.of(Collections.min(near, byValue), Collections.max(near, byValue)))
                .distinct()
                .sorted(Comparator.comparingDouble(Point::x))
                .toList();
    }
}
