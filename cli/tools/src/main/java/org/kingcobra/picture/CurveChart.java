package org.kingcobra.picture;

import static org.kingcobra.picture.Charts.BOTTOM;
import static org.kingcobra.picture.Charts.HEIGHT;
import static org.kingcobra.picture.Charts.LEFT;
import static org.kingcobra.picture.Charts.TOP;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/**
 * Curves on two logarithmic axes, as an SVG document. All values must be positive.
 *
 * @param width in pixels; the height is fixed
 * @param xTicks the marked values of the horizontal axis; empty for round numbers
 * @param isTimeSeries whether the horizontal axis is linear instead, and begins at 0
 */
public record CurveChart(
        int width,
        String title,
        String subtitle,
        String xCaption,
        List<Double> xTicks,
        String yCaption,
        boolean isTimeSeries) {
    private static final int LEGEND_WIDTH = 24;
    private static final int CHARACTER_WIDTH = 7;

    /** A chart whose subtitle explains the vertical axis. */
    public CurveChart(int width, String title, String subtitle, String xCaption, List<Double> xTicks) {
        this(width, title, subtitle, xCaption, xTicks, "", false);
    }

    /** A point, and the text that stands beside it. The line leaves out hollow points, and a dotted line leads to each from its predecessor. */
    public record Point(double x, double y, String label, boolean isHollow) {
        public Point(double x, double y, String label) {
            this(x, y, label, false);
        }
    }

    /** A line through at least one point. Lines with the same color number have the same color. */
    public record Curve(String name, int color, boolean isDashed, List<Point> points) {}

    /** Maps the values from low to high onto the pixels from start to end. An axis that begins at 0 is linear. */
    private record Axis(double low, double high, double start, double end) {
        static Axis spanning(
                List<Curve> curves, ToDoubleFunction<Point> value, double start, double end, boolean isLinear) {
            DoubleSummaryStatistics all = curves.stream()
                    .flatMap(curve -> curve.points().stream())
                    .mapToDouble(value)
                    .summaryStatistics();
            return isLinear
                    ? new Axis(0, all.getMax() * 1.02, start, end)
                    : new Axis(all.getMin() / 1.25, all.getMax() * 1.25, start, end);
        }

        double at(double value) {
            double share = low == 0 ? value / high : StrictMath.log(value / low) / StrictMath.log(high / low);
            return start + share * (end - start);
        }

        List<Double> ticks() {
            if (low == 0) {
                double power = StrictMath.pow(10, Math.floor(StrictMath.log10(high / 2)));
                double step = high / power > 10 ? 2 * power : high / power > 5 ? power : power / 2;
                return DoubleStream.iterate(0, tick -> tick <= high, tick -> tick + step)
                        .boxed()
                        .toList();
            }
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
        Axis x = Axis.spanning(
                curves,
                Point::x,
                yCaption.isEmpty() ? LEFT : LEFT + 20,
                width - LEGEND_WIDTH - 44 - CHARACTER_WIDTH * longest,
                isTimeSeries);
        Axis y = Axis.spanning(curves, Point::y, BOTTOM, TOP, /* isLinear= */ false);
        for (double tick : y.ticks()) {
            svg.add("<path class='grid' d='M%s,%sH%s'/>", x.start, y.at(tick), x.end);
            svg.label(x.start - 10, y.at(tick) + 4, "end", "dim", Svg.compact(tick, 3));
        }
        for (double tick : xTicks.isEmpty() ? x.ticks() : xTicks) {
            svg.add("<path class='grid' d='M%s,%sV%s'/>", x.at(tick), TOP, BOTTOM);
            svg.label(x.at(tick), BOTTOM + 20, "middle", "dim", Svg.compact(tick, 3));
        }
        svg.label((x.start + x.end) / 2, BOTTOM + 42, "middle", "dim", xCaption);
        svg.add(
                "<text transform='translate(33 %s) rotate(-90)' text-anchor='middle' class='dim'>%s</text>",
                (TOP + BOTTOM) / 2, yCaption);
        for (int i = 0; i < curves.size(); i++) {
            drawCurve(svg, curves.get(i), x, y, TOP + 10 + 22 * i);
        }
        return svg.end();
    }

    private void drawCurve(Svg svg, Curve curve, Axis x, Axis y, double legendRow) {
        String color = Svg.color(curve.color());
        String dashes = curve.isDashed() ? "6 4" : "none";
        svg.add("<g class='item' fill='%s'>", color);
        svg.add(
                "<polyline class='mark' points='%s' fill='none' stroke='%s' stroke-width='2.5' stroke-dasharray='%s'/>",
                curve.points().stream()
                        .filter(point -> !point.isHollow())
                        .map(point -> Svg.fill("%s,%s", x.at(point.x()), y.at(point.y())))
                        .collect(Collectors.joining(" ")),
                color,
                dashes);
        Point previous = curve.points().get(0);
        for (Point point : curve.points()) {
            if (point.isHollow()) {
                svg.add(
                        "<path class='mark' d='M%s,%sL%s,%s' stroke='%s' stroke-width='1.5' stroke-dasharray='3 4'/>",
                        x.at(previous.x()), y.at(previous.y()), x.at(point.x()), y.at(point.y()), color);
            }
            previous = point;
            svg.add(
                    "<circle class='mark' cx='%s' cy='%s' r='%s' fill='%s' stroke='%s' stroke-width='1.5'><title>%s: %s, %s</title></circle>",
                    x.at(point.x()),
                    y.at(point.y()),
                    isTimeSeries ? 1.5 : 3.5,
                    point.isHollow() ? "#fff" : color,
                    color,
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
