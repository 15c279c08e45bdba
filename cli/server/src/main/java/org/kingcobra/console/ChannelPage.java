package org.kingcobra.console;

import com.google.common.collect.Streams;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.console.ConsolePage.Detail;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.ChannelState;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.ContractScore;
import org.kingcobra.fusion.service.FusedValue;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;

/** The page of a channel: its results over time, its rules, and all its sensors. */
record ChannelPage(Client client, ServiceHealth health, KeyNames names) {
    private static final int ROUNDS = 128;
    private static final int ROWS_SHOWN = 8;
    private static final List<String> COLUMNS = List.of("Time", "Value", "Bounds", "Readings");

    /** A legal name needs no escape in a query. It cannot be part of the path, because ".." is legal. */
    static String path(String channel) {
        return "/channel?name=" + channel;
    }

    /** The results are those before a round, or with 0 the newest. */
    Optional<Detail> read(String name, long before) {
        return ChannelState.read(
                        client, new GetLatest(name, ROUNDS, Optional.of(before).filter(round -> round > 0)))
                .map(channel -> new Detail(
                        "Channel " + name,
                        head(channel, before),
                        Streams.concat(
                                        new SensorErrors(client, names).sectionOf(channel).stream(),
                                        Stream.of(sensors(channel), results(channel)))
                                .toList()));
    }

    private Section sensors(ChannelState channel) {
        return new Section(
                "sensors",
                "Sensors",
                "The bar is a sensor's score, which raises an alarm when it is full. The premise is that "
                        + ContractScore.premise(channel.sensors().summary().tau()) + ".",
                Html.of(
                        "<div class='card'>{}</div>",
                        new SensorSection(health, names).sensors(channel, ROWS_SHOWN, Integer.MAX_VALUE)));
    }

    private Html head(ChannelState channel, long before) {
        FusionConfig config = channel.sensors().config();
        ChannelRules rules = config.rules();
        List<ClosedRound> rounds = channel.rounds();
        BigDecimal seconds =
                BigDecimal.valueOf(rules.closeRule().period().toMillis(), 3).stripTrailingZeros();
        SensorSection parts = new SensorSection(health, names);
        Optional<String> stale = Optional.of(channel.sensors().summary())
                .filter(health::isStale)
                .map(each -> health.stale(each).reason() + ". " + health.advice(Kind.STALE_CHANNEL));
        return Html.of(
                "{}{}<div class='card large'>{}{}</div>",
                Html.heading(
                        "Channel",
                        config.channel(),
                        parts.setting(config),
                        rules.closeRule().hasPeriod()
                                ? "a round every " + seconds.toPlainString() + " s"
                                : "its owner closes the rounds",
                        rules.halfWidth()
                                .map(half -> Html.of(
                                        "half-width {} <bdi>{}</bdi>",
                                        half.toString(),
                                        rules.unit().name()))),
                stale.map(reason ->
                        Html.of("<p class='warning'><span><b>This channel is stale:</b> {}</span></p>", reason)),
                parts.values(channel),
                Html.pager(
                        path(config.channel()),
                        before,
                        rounds.size() < ROUNDS ? 0 : rounds.getLast().round()));
    }

    private static Section results(ChannelState channel) {
        ChannelRules rules = channel.sensors().config().rules();
        return new Section(
                "results",
                "Results",
                "Newest first. The channel keeps only its newer results. A round without a reading has no result.",
                channel.rounds().isEmpty()
                        ? Html.none("There is no result to show.")
                        : Html.table(
                                "results-more", COLUMNS, channel.rounds(), ROWS_SHOWN, each -> cells(each, rules)));
    }

    private static List<Object> cells(ClosedRound round, ChannelRules rules) {
        if (round.result() instanceof FusionResult.Fused fused) {
            FusedValue value = round.value().orElseThrow();
            String present = fused.present() + " of " + rules.sensors().size();
            return List.of(round.time(), Html.number(value.estimate()), SensorSection.bounds(value), present);
        }
        return List.of(round.time(), "none: " + Html.words(round.result().outcome()), "–", "–");
    }
}
