package org.kingcobra.picture;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.Collectors;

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
    // The frame of every chart, in pixels.
    static final int HEIGHT = 440;
    static final double LEFT = 68;
    static final double TOP = 84;
    static final double BOTTOM = HEIGHT - 58;

    private static final int DOTS_MAX = 40;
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

    /** Draws at least one curve. */
    public String draw(List<Curve> curves) {
        List<Point> points =
                curves.stream().flatMap(curve -> curve.points().stream()).toList();
        DoubleSummaryStatistics xs = points.stream().mapToDouble(Point::x).summaryStatistics();
        int longest =
                curves.stream().mapToInt(curve -> curve.name().length()).max().orElseThrow();
        double left = yCaption.isEmpty() ? LEFT : LEFT + 20;
        double right = width - LEGEND_WIDTH - 44 - CHARACTER_WIDTH * longest;
        return draw(
                curves,
                isTimeSeries
                        ? new Axis(0, xs.getMax() * 1.02, Axis.step(xs.getMax()), left, right)
                        : Axis.logarithmic(xs, left, right),
                Axis.logarithmic(points.stream().mapToDouble(Point::y).summaryStatistics(), BOTTOM, TOP));
    }

    /** Draws on these axes instead. Each name stands at the right, near the height at which its curve ends. */
    String draw(List<Curve> curves, Axis x, Axis y) {
        Svg svg = frame(x, y, "");
        double[] ends = curves.stream()
                .mapToDouble(curve -> y.at(curve.points().getLast().y()))
                .toArray();
        double[] rows = Svg.spread(ends, 18, TOP, BOTTOM);
        for (int i = 0; i < curves.size(); i++) {
            drawCurve(svg, curves.get(i), x, y, rows[i] + 4);
        }
        return svg.end();
    }

    /** The titles, the grid and the captions. */
    Svg frame(Axis x, Axis y, String unit) {
        Svg svg = new Svg(width, HEIGHT, title, subtitle);
        for (double tick : y.ticks()) {
            svg.add("<path class='grid' d='M%s,%sH%s'/>", x.start(), y.at(tick), x.end());
            svg.label(x.start() - 10, y.at(tick) + 4, "end", "dim", Svg.compact(tick, 6) + unit);
        }
        for (double tick : xTicks.isEmpty() ? x.ticks() : xTicks) {
            svg.add("<path class='grid' d='M%s,%sV%s'/>", x.at(tick), TOP, BOTTOM);
            svg.label(x.at(tick), BOTTOM + 20, "middle", "dim", Svg.compact(tick, 6) + unit);
        }
        svg.label((x.start() + x.end()) / 2, BOTTOM + 42, "middle", "dim", xCaption);
        svg.add(
                "<text transform='translate(33 %s) rotate(-90)' text-anchor='middle' class='dim'>%s</text>",
                (TOP + BOTTOM) / 2, yCaption);
        return svg;
    }

    private void drawCurve(Svg svg, Curve curve, Axis x, Axis y, double legendRow) {
        String color = Svg.color(curve.color());
        String dashes = curve.isDashed() ? "6 4" : "none";
        boolean hasDots = isTimeSeries || curve.points().size() <= DOTS_MAX;
        svg.add("<g class='item' fill='%s'>", color);
        svg.add(
                "<polyline class='mark' points='%s' fill='none' stroke='%s' stroke-width='%s' stroke-dasharray='%s' stroke-linejoin='round'/>",
                curve.points().stream()
                        .filter(point -> !point.isHollow())
                        .map(point -> Svg.fill("%s,%s", x.at(point.x()), y.at(point.y())))
                        .collect(Collectors.joining(" ")),
                color,
                hasDots ? 2.5 : 1.3,
                dashes);
        Point previous = curve.points().getFirst();
        for (Point point : hasDots ? curve.points() : List.<Point>of()) {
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
                x.end() + 16, legendRow - 4, LEGEND_WIDTH, color, dashes);
        svg.label(x.end() + 24 + LEGEND_WIDTH, legendRow, "start", "", curve.name());
        svg.add("</g>");
    }
}
