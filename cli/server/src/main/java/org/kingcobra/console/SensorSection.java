package org.kingcobra.console;

import com.google.common.collect.ImmutableList;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.ChannelState;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ChannelSummary;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.ContractScore;
import org.kingcobra.fusion.service.FusedValue;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.ChannelSensors;
import org.kingcobra.fusion.service.SensorRecord;

/** The sensor channels: the agreed value, its last rounds, and each sensor's score. */
record SensorSection(ServiceHealth health, KeyNames names) {
    private static final int SHOWN = 6;
    private static final List<String> COLUMNS = List.of("Channel", "Owner", "Last value", "Sensors");

    /** A channel can have 1,024 sensors. The overview shows this many, worst first. */
    private static final int SENSORS_MAX = 64;

    Section section(List<ChannelState> charted) {
        List<ChannelSummary> all = ImmutableList.sortedCopyOf(
                Comparator.comparing(channel -> !health.needsAttention(channel)), health.listedChannels());
        Html heading = all.size() < health.channelCount()
                ? Html.of(
                        "<h3>Channels that most need attention <span>{} of {}</span></h3>",
                        all.size(),
                        Html.number(health.channelCount()))
                : Html.of("<h3>All channels <span>{}</span></h3>", all.size());
        return new Section(
                "sensors",
                "Sensors",
                "An alarm names a sensor until its score is 0 again, and only the channel's owner excludes it. Only alarms in"
                        + " the authority's channels reach the court.",
                Html.of(
                        "<div class='channels'>{}</div>{}",
                        charted.stream().map(this::card),
                        Html.when(all.size() > charted.size(), "{}{}", heading, table(all))));
    }

    /** The channels of the overview in which a key is a sensor or a bridge, the troubled ones first. */
    List<String> fedBy(ClientId key) {
        return health.detections().channels().stream()
                .map(ChannelSensors::config)
                .filter(config -> config.rules().sensors().stream()
                        .anyMatch(sensor ->
                                sensor.key().equals(key) || sensor.id().equals(key)))
                .map(FusionConfig::channel)
                .toList();
    }

    Optional<Section> sectionOf(ClientId key) {
        List<String> fed = fedBy(key);
        List<ChannelSummary> own = health.listedChannels().stream()
                .filter(channel -> channel.owner().equals(key) || fed.contains(channel.channel()))
                .toList();
        String lead = "The channels of the overview that this key owns or feeds.";
        return Section.of(own, "channels", "Channels", lead, table(own));
    }

    private Html table(List<ChannelSummary> channels) {
        return Html.table("channels-more", COLUMNS, channels, SHOWN, this::cells);
    }

    private List<Object> cells(ChannelSummary channel) {
        int alarmed = channel.faults().alarmed();
        return List.of(
                title(channel),
                owner(channel.service(), channel.owner()),
                channel.lastFused().map(at -> Html.age(at, health.now())).orElse("none"),
                channel.sensors() + (alarmed > 0 ? ", " + alarmed + " alarmed" : ""));
    }

    private Html title(ChannelSummary channel) {
        return Html.of(
                "{}{}{}",
                names.link(ChannelPage.path(channel.channel()), channel.channel()),
                Html.when(health.isStale(channel), " <b class='badge attention'>stale</b>"),
                Html.when(channel.isDetectionOff(), " <b class='badge attention'>detection off</b>"));
    }

    private Html owner(Optional<String> service, ClientId key) {
        return service.map(name -> Html.of("the service {}", name)).orElseGet(() -> names.of(key));
    }

    private Html card(ChannelState channel) {
        FusionConfig config = channel.sensors().config();
        return Html.of(
                "<div class='card channel' id='channel-{}'><div><h3>{}</h3><small>{}</small>{}</div><div>{}</div></div>\n",
                config.channel(),
                title(channel.sensors().summary()),
                setting(config),
                values(channel),
                sensors(channel, SHOWN, SENSORS_MAX));
    }

    Html setting(FusionConfig config) {
        return Html.of(
                "{}, of which {} may be faulty; owner {}",
                Html.count(config.rules().sensors().size(), "sensor"),
                config.rules().tau(),
                owner(config.service(), config.owner()));
    }

    Html sensors(ChannelState channel, int shown, int most) {
        FusionConfig config = channel.sensors().config();
        List<SensorRecord> records = channel.sensors().records();
        List<Html> worstFirst = worstFirst(channel)
                .limit(most)
                .map(index -> new Row(channel.sensors(), index, names).html())
                .toList();
        return Html.of(
                "{}{}{}",
                Html.when(
                        channel.sensors().isTauExceeded(),
                        "<p class='todo'>More sensors are alarmed than may be faulty. The owner should raise tau or widen the intervals.</p>"),
                Html.folded(
                        "sensors-of-" + config.channel(),
                        worstFirst,
                        shown,
                        some -> Html.of("<ul class='sensors'>{}</ul>", some.stream())),
                Html.when(records.size() > most, "<small>These are the {} highest scores.</small>", most));
    }

    /** The indexes of a channel's sensors. */
    static Stream<Integer> worstFirst(ChannelState channel) {
        List<SensorRecord> records = channel.sensors().records();
        Comparator<SensorRecord> order = Comparator.comparing(
                        (SensorRecord each) -> each.contract().isAlarmed())
                .thenComparing(each -> each.isSilent() || each.drift().isDrifting())
                .thenComparingInt(each -> each.contract().score());
        return IntStream.range(0, records.size()).boxed().sorted(Comparator.comparing(records::get, order.reversed()));
    }

    /** One sensor of a channel. */
    record Row(ChannelSensors channel, int index, KeyNames names) {
        Html title() {
            Sensor sensor = channel.config().sensor(index);
            SensorRecord record = channel.records().get(index);
            return Html.of(
                    "{}{}{}{}{}{}",
                    names.link(
                            KeyNames.path(sensor.id()) + "?channel="
                                    + channel.config().channel(),
                            names.unlinked(sensor.id(), sensor.name())),
                    Html.when(
                            record.counts().equivocations() > 0, " <span class='badge kind proof'>signed twice</span>"),
                    Html.when(record.contract().isAlarmed(), " <span class='badge kind statistics'>alarm</span>"),
                    Html.when(record.isSilent(), " <span class='badge attention'>silent</span>"),
                    Html.when(record.drift().isDrifting(), " <span class='badge attention'>drifting</span>"),
                    Html.when(channel.excluded().contains(index), " <span class='badge'>excluded</span>"));
        }

        Html html() {
            SensorRecord record = channel.records().get(index);
            SensorRecord.Counts counts = record.counts();
            return Html.of(
                    "<li><span>{}</span>{}<small>missed {} of {}{}</small></li>",
                    title(),
                    Html.bar("statistics", record.contract().score(), ContractScore.TEST.alarmScore()),
                    Html.number(counts.broken()),
                    Html.count(counts.compared(), "round"),
                    Html.when(counts.omitted() > 0, ", silent in {}", Html.number(counts.omitted())));
        }
    }

    /** The newest result with its age, and the chart. */
    Html values(ChannelState channel) {
        if (channel.rounds().isEmpty()) {
            return Html.of(
                    "<p class='value'><b>no value</b><small>There is no result under the present rules.</small></p>");
        }
        ChannelRules rules = channel.sensors().config().rules();
        ClosedRound last = channel.rounds().getFirst();
        String age = Html.age(last.time(), health.now());
        String unit = rules.unit().name();
        Html value = last.value()
                .map(each -> Html.of(
                        "<b>{}</b> <bdi>{}</bdi><small>{}; bounds {}</small>",
                        Html.number(each.estimate()),
                        unit,
                        age,
                        bounds(each)))
                .orElse(Html.of(
                        "<b>no value</b><small>{}: {}</small>",
                        age,
                        Html.words(last.result().outcome())));
        List<TimeChart.Point> points = channel.rounds().stream()
                .flatMap(round -> round.value().stream()
                        .map(each -> new TimeChart.Point(round.time(), each.lower(), each.estimate(), each.upper())))
                .toList();
        return Html.of("<p class='value'>{}</p>{}", value, chart("Value and bounds", points, rules));
    }

    static String bounds(FusedValue value) {
        return Html.number(value.lower()) + " to " + Html.number(value.upper());
    }

    /** The line breaks where the channel has missed three rounds. An owner may close rounds in any order. */
    static Html chart(String label, List<TimeChart.Point> points, ChannelRules rules) {
        return TimeChart.of(
                label
                        + (rules.unit().name().isEmpty()
                                ? ""
                                : " in " + rules.unit().name()),
                ImmutableList.sortedCopyOf(Comparator.comparing(TimeChart.Point::at), points.reversed()),
                rules.closeRule().hasPeriod()
                        ? rules.closeRule().period().multipliedBy(ChannelSummary.MISSED_ROUNDS)
                        : ChronoUnit.YEARS.getDuration());
    }
}
