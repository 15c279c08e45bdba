package org.kingcobra.console;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kingcobra.console.ConsoleSnapshot.ChannelState;
import org.kingcobra.console.ServiceWarning.Kind;
import org.kingcobra.console.ServiceWarning.Owner;
import org.kingcobra.fusion.service.ChannelSummary;

/** The alarmed sensors at the top of the overview. They have their own sentence and card, because an alarm is no proof. */
record SensorAlarms(ConsoleSnapshot snapshot, KeyNames names) {
    private static final int SHOWN = 4;

    /** It is empty if no sensor is alarmed. */
    Optional<String> sentence() {
        return count() == 0
                ? Optional.empty()
                : Optional.of(snapshot.health().headline(Kind.ALARMED_SENSOR, count()) + " by a statistical test.");
    }

    Optional<Html> card() {
        return sentence()
                .map(_ -> Html.of(
                        "<div class='card statistics' id='sensor-alarms'><h2><span class='kind'>Sensor alarms</span><span class='total'><b>{}</b> alarmed</span></h2>"
                                + "<p class='meaning'>{}</p><div class='offense'>{}<small>{}</small></div></div>\n",
                        Html.number(count()),
                        EvidenceStyle.STATISTICS.meaning,
                        Html.capped(
                                "sensor-alarms-more",
                                channels(),
                                SHOWN,
                                some -> Html.of("<ul>{}</ul>", some.stream().map(this::line))),
                        snapshot.health().advice(Kind.ALARMED_SENSOR)));
    }

    private int count() {
        return channels().stream().mapToInt(each -> each.faults().alarmed()).sum();
    }

    /** Anybody can create a channel, so those of services and named owners come first. */
    private List<ChannelSummary> channels() {
        return snapshot.health().listedChannels().stream()
                .filter(channel -> channel.faults().alarmed() > 0)
                .sorted(Comparator.comparing(channel -> Owner.of(channel, snapshot.names())))
                .toList();
    }

    private Html line(ChannelSummary channel) {
        return Html.of(
                "<li>{}: <bdi>{}</bdi>{}</li>",
                names.link(ChannelPage.path(channel.channel()), channel.channel()),
                snapshot.channels().stream()
                        .map(ChannelState::sensors)
                        .filter(charted -> charted.config().channel().equals(channel.channel()))
                        .filter(charted -> charted.summary().faults().equals(channel.faults())
                                && channel.faults().alarmed() <= SHOWN)
                        .findFirst()
                        .map(charted -> IntStream.range(0, charted.records().size())
                                .filter(index ->
                                        charted.records().get(index).contract().isAlarmed())
                                .mapToObj(
                                        index -> charted.config().sensor(index).name())
                                .collect(Collectors.joining(", ")))
                        .orElse(Html.count(channel.faults().alarmed(), "sensor")),
                Html.when(
                        Owner.of(channel, snapshot.names()) != Owner.NAMED,
                        " <span class='badge'>unnamed owner</span>"));
    }
}
