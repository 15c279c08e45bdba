package org.kingcobra.picture;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Curves on two logarithmic axes, as an SVG document. All values must be positive.
 *
 * @param width in pixels; the height is fixed
 * @param xTicks the marked values of the horizontal axis; empty for round numbers
 */
public record CurveChart(int width, String title, String subtitle, String xCaption, List<Double> xTicks) {
    private static final int HEIGHT = 440;
    private static final double LEFT = 68;
    private static final double TOP = 84;
    private static final double BOTTOM = HEIGHT - 58;
    private static final int LEGEND_WIDTH = 24;
    private static final int CHARACTER_WIDTH = 7;

    /** A point, and the text that stands beside it. */
    public record Point(double x, double y, String label) {}

    /** A line through at least one point. Lines with the same colour number have the same colour. */
    public record Curve(String name, int color, boolean isDashed, List<Point> points) {}

    /** Maps the values from low to high onto the pixels from start to end. */
    private record Axis(double low, double high, double start, double end) {
        static Axis spanning(List<Curve> curves, ToDoubleFunction<Point> value, double start, double end) {
            DoubleSummaryStatistics all = curves.stream()
                    .flatMap(curve -> curve.points().stream())
                    .mapToDouble(value)
                    .summaryStatistics();
            return new Axis(all.getMin() / 1.25, all.getMax() * 1.25, start, end);
        }

        double at(double value) {
            return start + StrictMath.log(value / low) / StrictMath.log(high / low) * (end - start);
        }

        List<Double> ticks() {
            List<Integer> factors = high / low < 12 ? List.of(10, 15, 20, 30, 40, 50, 70) : List.of(10, 20, 50);
            List<Double> ticks = new ArrayList<>();
            for (int power = (int) Math.floor(StrictMath.log10(low)); StrictMath.pow(10, power) <= high; power++) {
                for (int factor : factors) {
                    ticks.add(factor * StrictMath.pow(10, power - 1));
                }
            }
            return ticks.stream().filter(tick -> tick >= low && tick <= high).toList();
        }
    }

    /** Draws at least one curve, each with its name at the right. */
    public String draw(List<Curve> curves) {
        Svg svg = new Svg(width, HEIGHT, title, subtitle);
        int longest =
                curves.stream().mapToInt(curve -> curve.name().length()).max().orElseThrow();
        Axis x = Axis.spanning(curves, Point::x, LEFT, width - LEGEND_WIDTH - 44 - CHARACTER_WIDTH * longest);
        Axis y = Axis.spanning(curves, Point::y, BOTTOM, TOP);
        for (double tick : y.ticks()) {
            svg.add("<path class='grid' d='M%s,%sH%s'/>", x.start, y.at(tick), x.end);
            svg.label(LEFT - 10, y.at(tick) + 4, "end", "dim", Svg.compact(tick, 3));
        }
        for (double tick : xTicks.isEmpty() ? x.ticks() : xTicks) {
            svg.add("<path class='grid' d='M%s,%sV%s'/>", x.at(tick), TOP, BOTTOM);
            svg.label(x.at(tick), BOTTOM + 20, "middle", "dim", Svg.compact(tick, 3));
        }
        svg.label((x.start + x.end) / 2, BOTTOM + 42, "middle", "dim", xCaption);
        for (int i = 0; i < curves.size(); i++) {
            drawCurve(svg, curves.get(i), x, y, TOP + 10 + 22 * i);
        }
        return svg.end();
    }

    private static void drawCurve(Svg svg, Curve curve, Axis x, Axis y, double legendRow) {
        String color = Svg.color(curve.color());
        String dashes = curve.isDashed() ? "6 4" : "none";
        svg.add("<g class='item' fill='%s'>", color);
        svg.add(
                "<polyline class='mark' points='%s' fill='none' stroke='%s' stroke-width='2.5' stroke-dasharray='%s'/>",
                curve.points().stream()
                        .map(point -> Svg.fill("%s,%s", x.at(point.x()), y.at(point.y())))
                        .collect(Collectors.joining(" ")),
                color,
                dashes);
        for (Point point : curve.points()) {
            svg.add(
                    "<circle class='mark' cx='%s' cy='%s' r='4'><title>%s: %s, %s</title></circle>",
                    x.at(point.x()),
                    y.at(point.y()),
                    curve.name(),
                    Svg.compact(point.x(), 3),
                    Svg.compact(point.y(), 3));
            svg.label(x.at(point.x()), y.at(point.y()) - 9, "middle", "mark halo dim", point.label());
        }
        svg.add(
                "<path d='M%s,%sh%s' stroke='%s' stroke-width='3' stroke-dasharray='%s'/>",
                x.end + 16, legendRow - 4, LEGEND_WIDTH, color, dashes);
        svg.label(x.end + 24 + LEGEND_WIDTH, legendRow, "start", "", curve.name());
        svg.add("</g>");
    }
}
