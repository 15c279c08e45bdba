package org.kingcobra.console;

import com.google.common.collect.Streams;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.ChannelState;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.ContractScore;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.SensorRecord;

/** The sensor channels: the agreed value, its last rounds, and each sensor's score. */
final class SensorSection {
    private static final int CHANNELS_SHOWN = 4;
    private static final int SENSORS_SHOWN = 5;

    /**
     * The number of sensors shown for one channel, worst first. Anybody can open channels with 1,024 sensors, so the
     * page needs a bound.
     */
    private static final int SENSORS_MAX = 64;

    private static final int WIDTH = 320;
    private static final int HEIGHT = 56;

    private final List<ChannelState> channels;
    private final KeyNames names;
    private final Instant now;

    SensorSection(List<ChannelState> channels, KeyNames names, Instant now) {
        this.channels = channels;
        this.names = names;
        this.now = now;
    }

    Section section() {
        List<ChannelState> sorted = channels.stream()
                .sorted(Comparator.<ChannelState, Boolean>comparing(channel ->
                                !names.isTrusted(channel.sensors().config().owner()))
                        .thenComparing(channel -> channel.sensors().records().stream()
                                .noneMatch(record -> record.contract().isAlarmed())))
                .toList();
        return new Section(
                "sensors",
                "Sensors",
                "An alarm silences a sensor in its channel until its score is 0 again. Only alarms in the authority's"
                        + " channels reach the court.",
                channels.isEmpty()
                        ? Html.of("<p class='none'>No channel is open.</p>")
                        : Html.folded(
                                "channels-more",
                                sorted,
                                CHANNELS_SHOWN,
                                some -> Html.of(
                                        "<div class='channels'>{}</div>",
                                        some.stream().map(this::card))));
    }

    private Html card(ChannelState channel) {
        FusionConfig config = channel.sensors().config();
        List<SensorRecord> records = channel.sensors().records();
        List<Integer> worstFirst = IntStream.range(0, records.size())
                .boxed()
                .sorted(Comparator.<Integer, Boolean>comparing(
                                index -> !records.get(index).contract().isAlarmed())
                        .thenComparing(index -> -records.get(index).contract().score()))
                .limit(SENSORS_MAX)
                .toList();
        return Html.of(
                "<div class='card channel' id='channel-{}'><div><h3>{}</h3><small>{}, of which {} may be faulty; owner {}</small>{}{}{}{}</div><div>{}{}</div></div>\n",
                config.channel(),
                config.channel(),
                Html.count(records.size(), "sensor"),
                config.rules().tau(),
                names.of(config.owner()),
                Html.when(channel.readAt().isBefore(now), "<small>as of {}</small>", channel.readAt()),
                value(channel),
                band(channel.rounds(), config.epoch()),
                Html.when(
                        channel.sensors().isTauExceeded(),
                        "<p class='todo'>More sensors are alarmed than may be faulty. The owner should raise tau or widen the intervals.</p>"),
                Html.folded(
                        "sensors-of-" + config.channel(),
                        worstFirst,
                        SENSORS_SHOWN,
                        some -> Html.of(
                                "<ul>{}</ul>",
                                some.stream().map(index -> sensor(config.sensor(index), records.get(index))))),
                Html.when(
                        records.size() > SENSORS_MAX, "<small>These are the {} highest scores.</small>", SENSORS_MAX));
    }

    private Html sensor(Sensor sensor, SensorRecord record) {
        SensorRecord.Counts counts = record.counts();
        return Html.of(
                "<li><span>{}{}{}</span>{}<small>missed {} of {}{}</small></li>",
                names.of(sensor.id(), sensor.name()),
                Html.when(counts.equivocations() > 0, " <span class='badge kind proof'>signed twice</span>"),
                Html.when(record.contract().isAlarmed(), " <span class='badge kind statistics'>alarm</span>"),
                Html.bar("statistics", record.contract().score(), ContractScore.TEST.alarmScore()),
                Html.number(counts.broken()),
                Html.number(counts.compared()),
                Html.when(counts.omitted() > 0, ", silent in {}", Html.number(counts.omitted())));
    }

    /** A round of earlier rules may have another unit, so it is not shown. */
    private static Html value(ChannelState channel) {
        FusionConfig config = channel.sensors().config();
        Optional<ClosedRound> last =
                Streams.findLast(channel.rounds().stream().filter(round -> round.epoch() == config.epoch()));
        if (last.isEmpty()) {
            return Html.of("<p class='dim'>No round has closed under the present rules.</p>");
        }
        ChannelRules.Unit unit = config.rules().unit();
        if (last.get().result() instanceof FusionResult.Fused fused) {
            return Html.of(
                    "<p class='value'><b>{}</b> <bdi>{}</bdi><small>between {} and {} in round {}</small></p>",
                    amount(fused.estimate().value(), unit),
                    unit.name(),
                    amount(fused.bounds().lo(), unit),
                    amount(fused.bounds().hi(), unit),
                    last.get().round());
        }
        return Html.of(
                "<p class='value'><b>no value</b><small>round {}: {}</small></p>",
                last.get().round(),
                last.get().result().outcome().name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }

    private static String amount(long value, ChannelRules.Unit unit) {
        return BigDecimal.valueOf(value, unit.scale()).stripTrailingZeros().toPlainString();
    }

    /** The agreed bounds and the estimate of each round. A round without a value leaves a gap. */
    private static Html band(List<ClosedRound> rounds, long epoch) {
        Map<Integer, FusionResult.Fused> fused = new TreeMap<>();
        for (int i = 0; i < rounds.size(); i++) {
            if (rounds.get(i).epoch() == epoch && rounds.get(i).result() instanceof FusionResult.Fused result) {
                fused.put(i, result);
            }
        }
        long low = fused.values().stream()
                .mapToLong(each -> each.bounds().lo())
                .min()
                .orElse(0);
        long high = fused.values().stream()
                .mapToLong(each -> each.bounds().hi())
                .max()
                .orElse(0);
        LongUnaryOperator y = value -> 2 + Math.round((HEIGHT - 4.0) * (high - value) / Math.max(1, high - low));
        int step = WIDTH / Math.max(1, rounds.size());
        return Html.when(
                fused.size() > 1,
                "<svg class='band' viewBox='0 0 {} {}' preserveAspectRatio='none' role='img' aria-label='The agreed bounds of the last rounds'>{}</svg>",
                step * rounds.size(),
                HEIGHT,
                fused.entrySet().stream()
                        .map(each -> Html.of(
                                "<path d='M{},{}h{}V{}h-{}z'/><path class='estimate' d='M{},{}h{}'/>",
                                each.getKey() * step,
                                y.applyAsLong(each.getValue().bounds().hi()),
                                step,
                                y.applyAsLong(each.getValue().bounds().lo()),
                                step,
                                each.getKey() * step,
                                y.applyAsLong(each.getValue().estimate().value()),
                                step)));
    }
}
