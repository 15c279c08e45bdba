package org.kingcobra.console;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.ChannelState;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusedValue;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.GetReading;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.fusion.service.SensorRecord;

/** Says in which direction a sensor errs, and by how much. Each reading takes a query, so it shows few sensors and rounds. */
record SensorErrors(Client client, KeyNames names) {
    static final int SHOWN = 4;
    static final int ROUNDS = 16;

    /** The readings of one sensor in some of its channels. */
    Optional<Section> sectionOf(ClientId key, List<String> channels) {
        return section(channels.stream()
                .limit(SHOWN)
                .flatMap(name -> ChannelState.read(client, new GetLatest(name, ROUNDS, Optional.empty())).stream())
                .flatMap(channel -> cards(
                        channel,
                        index -> channel.sensors().config().sensor(index).id().equals(key))));
    }

    /** The readings of a channel's worst sensors. */
    Optional<Section> sectionOf(ChannelState channel) {
        List<SensorRecord> records = channel.sensors().records();
        return section(cards(
                channel,
                index -> records.get(index).contract().score() > 0
                        || records.get(index).drift().isDrifting()));
    }

    private static Optional<Section> section(Stream<Html> cards) {
        List<Html> all = cards.toList();
        String lead = "The line is one sensor's reading, and the band has the bounds on which the sensors agree.";
        return Section.of(all, "readings", "Readings", lead, Html.of("<div class='pair'>{}</div>", all.stream()));
    }

    private Stream<Html> cards(ChannelState channel, Predicate<Integer> isShown) {
        return SensorSection.worstFirst(channel).filter(isShown).limit(SHOWN).map(index -> card(channel, index));
    }

    private Html card(ChannelState channel, int index) {
        FusionConfig config = channel.sensors().config();
        ChannelRules.Unit unit = config.rules().unit();
        List<ClosedRound> rounds = channel.rounds().stream()
                .filter(round -> round.value().isPresent())
                .limit(ROUNDS)
                .toList();
        ClientId sensor = config.sensor(index).id();
        List<CompletableFuture<Answer<Reading>>> answers = rounds.stream()
                .map(round -> client.submit(new GetReading(config.channel(), config.digest(), sensor, round.round())))
                .toList();
        List<TimeChart.Point> points = new ArrayList<>();
        List<BigDecimal> errors = new ArrayList<>();
        List<BigDecimal> beyondNoise = new ArrayList<>();
        for (int i = 0; i < rounds.size(); i++) {
            FusedValue agreed = rounds.get(i).value().orElseThrow();
            Instant time = rounds.get(i).time();
            answers.get(i).join().value().ifPresent(reading -> {
                BigDecimal middle = unit.decimal(reading.lo() + reading.hi()).divide(BigDecimal.TWO);
                points.add(new TimeChart.Point(time, agreed.lower(), middle, agreed.upper()));
                BigDecimal error = middle.subtract(agreed.estimate());
                errors.add(error);
                if (error.abs().compareTo(middle.subtract(unit.decimal(reading.lo()))) > 0) {
                    beyondNoise.add(error);
                }
            });
        }
        // An error within the reading's own half-width is noise, unless it is the bias of a drifting sensor.
        int bias = errors.stream().reduce(BigDecimal.ZERO, BigDecimal::add).signum();
        boolean isBiased = beyondNoise.isEmpty()
                && channel.sensors().records().get(index).drift().isDrifting();
        Stream<Html> sides = isBiased
                ? Stream.of(side(errors, bias, errors.size(), unit))
                : Stream.of(1, -1).map(sign -> side(beyondNoise, sign, errors.size(), unit));
        return Html.of(
                "<div class='card'><h3>{} in {}</h3><p class='value'>{}<small>{}</small></p>{}</div>",
                new SensorSection.Row(channel.sensors(), index, names).title(),
                names.link(ChannelPage.path(config.channel()), config.channel()),
                sides,
                "It has a reading in " + errors.size() + " of the last " + Html.count(rounds.size(), "round")
                        + " with a value.",
                SensorSection.chart("Reading and bounds", points, config.rules()));
    }

    /** The median of the errors in one direction. */
    private static Html side(List<BigDecimal> errors, int sign, int rounds, ChannelRules.Unit unit) {
        List<BigDecimal> sizes = errors.stream()
                .filter(error -> error.signum() == sign)
                .map(BigDecimal::abs)
                .sorted()
                .toList();
        if (sizes.isEmpty()) {
            return Html.EMPTY;
        }
        String words = unit.name() + (sign > 0 ? " too high in " : " too low in ") + sizes.size() + " of "
                + Html.count(rounds, "round");
        return Html.of("<span class='sentence'><b>{}</b> {}</span>", Html.number(sizes.get(sizes.size() / 2)), words);
    }
}
