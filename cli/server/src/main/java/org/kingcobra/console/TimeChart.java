package org.kingcobra.console;

import com.google.common.collect.Lists;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A line with a band over time, with both axes. The plot stretches to its box and the labels do not, so one markup is
 * readable at any width. The values are decimals, because a double cannot tell large readings apart.
 */
final class TimeChart {
    private static final int SIZE = 1_000;
    private static final int STEPS_MAX = 4;
    private static final long DAY_SECONDS = 86_400;
    private static final List<Integer> STEP_SECONDS =
            List.of(1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200);

    /** A value and two bounds. The value may lie outside them. */
    record Point(Instant at, BigDecimal low, BigDecimal value, BigDecimal high) {}

    private final List<Point> points;
    private final long startMillis;
    private final long spanMillis;
    private final BigDecimal step;
    private final BigDecimal bottom;
    private final int steps;

    private TimeChart(List<Point> points, BigDecimal low) {
        this.points = points;
        long endMillis = points.getLast().at.toEpochMilli();
        spanMillis = Math.max(2_000, endMillis - points.getFirst().at.toEpochMilli());
        startMillis = endMillis - spanMillis;
        BigDecimal high = Collections.max(Lists.transform(points, point -> point.high.max(point.value)));
        step = roundStep(high.subtract(low));
        bottom = low.divide(step, 0, RoundingMode.FLOOR).multiply(step);
        steps = Math.max(
                1, high.subtract(bottom).divide(step, 0, RoundingMode.CEILING).intValueExact());
    }

    /**
     * A chart that fits the bounds. It is empty without points.
     *
     * @param points oldest first
     * @param gap the line breaks between points that are further apart
     */
    static Html of(String label, List<Point> points, Duration gap) {
        return points.isEmpty()
                ? Html.EMPTY
                : new TimeChart(points, Collections.min(Lists.transform(points, point -> point.low.min(point.value))))
                        .html(label, gap);
    }

    /** As {@link #of}, with an axis that begins at 0. */
    static Html fromZero(String label, List<Point> points, Duration gap) {
        return points.isEmpty() ? Html.EMPTY : new TimeChart(points, BigDecimal.ZERO).html(label, gap);
    }

    /** 1, 2 or 5 times a power of ten. */
    private static BigDecimal roundStep(BigDecimal range) {
        if (range.signum() == 0) {
            return BigDecimal.ONE;
        }
        BigDecimal least = range.divide(BigDecimal.valueOf(STEPS_MAX));
        return IntStream.of(1, 2, 5, 10)
                .mapToObj(digit -> BigDecimal.valueOf(digit, least.scale() - least.precision() + 1))
                .filter(round -> round.compareTo(least) >= 0)
                .findFirst()
                .orElseThrow()
                .stripTrailingZeros();
    }

    private Html html(String label, Duration gap) {
        return Html.of(
                """
                <figure class='chart'><div class='axis'>{}</div><svg role='img' aria-label='{}'>{}\
                <svg viewBox='0 0 {} {}' preserveAspectRatio='none'><path class='grid' d='{}'/>{}{}</svg></svg>\
                <figcaption><bdi>{}</bdi>, until {}</figcaption></figure>""",
                IntStream.rangeClosed(0, steps)
                        .mapToObj(i -> Html.of(
                                "<span>{}</span>", Html.number(bottom.add(step.multiply(BigDecimal.valueOf(i)))))),
                label,
                times(),
                SIZE,
                SIZE,
                IntStream.rangeClosed(0, steps).mapToObj(i -> "M0," + (i * SIZE / steps) + "h" + SIZE),
                runs(gap).stream().map(this::run),
                points.stream().map(this::tip),
                label,
                points.getLast().at);
    }

    private List<List<Point>> runs(Duration gap) {
        List<List<Point>> runs = new ArrayList<>();
        int first = 0;
        for (int i = 1; i <= points.size(); i++) {
            if (i == points.size()
                    || points.get(i).at.isAfter(points.get(i - 1).at.plus(gap))) {
                runs.add(points.subList(first, i));
                first = i;
            }
        }
        return runs;
    }

    /** The step of length 0 makes a single point a dot. */
    private Html run(List<Point> run) {
        return Html.of(
                "<path class='band' d='M{} {}z'/><path class='line{}' d='M{}h0'/>",
                path(run, Point::high),
                path(Lists.reverse(run), Point::low),
                run.size() == 1 ? " dot" : "",
                path(run, Point::value));
    }

    private Html tip(Point point) {
        return Html.of(
                "<path class='tip' d='M{},0v{}'><title>{} at {}</title></path>",
                x(point.at.toEpochMilli()),
                SIZE,
                Html.number(point.value),
                Html.TIME.format(point.at));
    }

    private String path(List<Point> run, Function<Point, BigDecimal> value) {
        return run.stream()
                .map(point -> x(point.at.toEpochMilli()) + "," + y(value.apply(point)))
                .collect(Collectors.joining(" "));
    }

    private Stream<Html> times() {
        long leastSeconds = spanMillis / 1_000 / STEPS_MAX + 1;
        long seconds = STEP_SECONDS.stream()
                .mapToLong(round -> round)
                .filter(round -> round >= leastSeconds)
                .findFirst()
                .orElse((leastSeconds / DAY_SECONDS + 1) * DAY_SECONDS);
        DateTimeFormatter format = DateTimeFormatter.ofPattern(
                        seconds < 60 ? "HH:mm:ss" : seconds < DAY_SECONDS ? "HH:mm" : "MMM d", Locale.US)
                .withZone(ZoneOffset.UTC);
        long millis = 1_000 * seconds;
        return LongStream.iterate(
                        startMillis + Math.floorMod(-startMillis, millis),
                        tick -> tick <= startMillis + spanMillis,
                        tick -> tick + millis)
                .mapToObj(tick -> {
                    String percent = BigDecimal.valueOf(x(tick), 1) + "%";
                    return Html.of(
                            "<line class='grid' x1='{}' x2='{}' y2='100%'/><text x='{}' y='100%' dy='18'>{}</text>",
                            percent, percent, percent, format.format(Instant.ofEpochMilli(tick)));
                });
    }

    private long x(long epochMillis) {
        return Math.round((double) SIZE * (epochMillis - startMillis) / spanMillis);
    }

    private long y(BigDecimal value) {
        return SIZE - Math.round(SIZE * value.subtract(bottom).doubleValue() / step.doubleValue() / steps);
    }
}
