package org.kingcobra.console;

import com.google.common.collect.Streams;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.GroupStatus.MemberStatus;

/** The rate and the latency of a group, as the console has sampled them in the last quarter of an hour. */
public record GroupActivity(
        Instant countedAt,
        Map<ClientId, Long> envelopes,
        List<TimeChart.Point> rates,
        List<TimeChart.Point> latencies) {
    public static final GroupActivity NONE = new GroupActivity(Instant.EPOCH, Map.of(), List.of(), List.of());

    private static final Duration KEPT = Duration.ofMinutes(15);

    /** The console has not watched between two samples that are further apart. */
    private static final Duration GAP = Duration.ofSeconds(30);

    /** Adds the median of the voters' rates. It takes 2f+1 of them, so that it lies between those of two correct voters. */
    public GroupActivity withStatus(Instant at, GroupStatus status) {
        Map<ClientId, Long> counts = new TreeMap<>();
        status.replicas().stream()
                .filter(MemberStatus::votes)
                .forEach(voter -> voter.report().ifPresent(report -> counts.put(voter.key(), report.envelopes())));
        long[] growths = counts.entrySet().stream()
                .filter(count -> envelopes.containsKey(count.getKey()))
                .mapToLong(count -> count.getValue() - envelopes.getOrDefault(count.getKey(), 0L))
                .filter(growth -> growth >= 0) // A restart resets the count.
                .sorted()
                .toArray();
        long millis = Duration.between(countedAt, at).toMillis();
        boolean isKnown = growths.length > 2 * status.size().f() && millis > 0 && millis <= GAP.toMillis();
        return new GroupActivity(
                at, counts, isKnown ? added(rates, at, 1e3 * growths[growths.length / 2] / millis) : rates, latencies);
    }

    /** Adds the time that one ordered request took. */
    public GroupActivity withLatency(Instant at, Duration latency) {
        return new GroupActivity(countedAt, envelopes, rates, added(latencies, at, latency.toNanos() / 1e6));
    }

    private static List<TimeChart.Point> added(List<TimeChart.Point> points, Instant at, double value) {
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(3));
        return Stream.concat(
                        points.stream()
                                .filter(point -> point.at().isAfter(at.minus(KEPT))
                                        && point.at().isBefore(at)),
                        Stream.of(new TimeChart.Point(at, rounded, rounded, rounded)))
                .toList();
    }

    Html html() {
        return Html.of(
                "<div class='pair' id='activity'>{}{}</div>",
                card(
                        "Rate",
                        "envelopes/s",
                        "The median of the values that the voting replicas report. An envelope holds one or more requests.",
                        rates),
                card(
                        "Latency",
                        "ms",
                        "One ordered request of this console, until a quorum has signed the answer.",
                        latencies));
    }

    private Html card(String title, String unit, String meaning, List<TimeChart.Point> points) {
        return Html.of(
                "<div class='card' id='{}'><h3>{}</h3><p class='value'>{}<small>{}</small></p>{}</div>",
                title.toLowerCase(Locale.ROOT),
                title,
                Streams.findLast(points.stream())
                        .filter(last -> last.at().plus(GAP).isAfter(countedAt))
                        .map(last -> Html.of("<b>{}</b> {}", Html.number(last.value()), unit))
                        .orElse(Html.of("<b>–</b> no current sample")),
                meaning,
                TimeChart.fromZero(title + " in " + unit, points, GAP));
    }
}
