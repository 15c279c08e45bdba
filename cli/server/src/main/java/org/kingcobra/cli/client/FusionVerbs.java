package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.cli.client.Interpreter.number;
import static org.kingcobra.cli.client.Interpreter.value;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.cli.client.Interpreter.Plan;
import org.kingcobra.cli.client.Interpreter.RefusedException;
import org.kingcobra.fusion.FusionResult.Accused;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.ExcludeSensor;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.GetRound;
import org.kingcobra.fusion.service.FusionRequests.IncludeSensor;
import org.kingcobra.fusion.service.FusionRequests.SetHalfWidth;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.service.SensorValue;

/** The {@link Interpreter}'s verbs for sensors. */
record FusionVerbs(Client fusion, AddressBook names) {
    /** Decimal places of the readings in a channel that is created here. */
    private static final int SCALE = 6;

    Plan channel(List<String> words) {
        List<Sensor> sensors = words.stream().skip(5).flatMap(this::sensors).toList();
        int tau = Interpreter.smallNumber("tau", words.get(4), 0);
        ChannelRules rules = ChannelRules.periodic(
                new ChannelRules.Unit(words.get(1), SCALE),
                period(words.get(2)),
                HalfWidth.parse(words.get(3)),
                tau,
                sensors);
        return new Plan(new CreateChannel(words.get(0), rules), "sensors=" + sensors.size() + " tau=" + tau);
    }

    /** Reads {@code KEY}, {@code NAME=KEY} or {@code NAME,NAME@BRIDGE}. */
    private Stream<Sensor> sensors(String word) {
        int at = word.indexOf('@');
        if (at >= 0) {
            ClientId bridge = names.key(word.substring(at + 1));
            return Splitter.on(',')
                    .splitToStream(word.substring(0, at))
                    .map(name -> new Sensor(bridge, name, /* bridged= */ true));
        }
        int equals = word.indexOf('=');
        return Stream.of(
                new Sensor(names.key(word.substring(equals + 1)), equals < 0 ? word : word.substring(0, equals)));
    }

    Plan reading(List<String> words) {
        SensorValue value = SensorValue.of(words.get(1), decimal(words.get(2)));
        return new Plan(new SubmitValues(words.get(0), List.of(value)), "sensor=" + Interpreter.word(value.sensor()));
    }

    Plan exclude(List<String> words) {
        return new Plan(new ExcludeSensor(words.get(0), words.get(1)), "excluded=" + Interpreter.word(words.get(1)));
    }

    Plan include(List<String> words) {
        return new Plan(new IncludeSensor(words.get(0), words.get(1)), "included=" + Interpreter.word(words.get(1)));
    }

    Plan halfWidth(List<String> words) {
        HalfWidth half = HalfWidth.parse(words.get(1));
        return new Plan(new SetHalfWidth(words.get(0), half), "half-width=" + half);
    }

    /** The status of a value that does not count. */
    static Optional<FusionStatus> notCounted(Reply reply) {
        return Answer.of(reply, NamedRequest.answerCodec(SubmitValues.class))
                .value()
                .map(statuses -> (FusionStatus) ((List<?>) statuses).getFirst())
                .filter(status -> status != FusionStatus.ACCEPTED);
    }

    Plan fuse(List<String> words) {
        FusionConfig config = value(fusion.submit(new GetChannel(words.get(0))));
        ClosedRound round = words.size() > 1
                ? value(fusion.submit(new GetRound(words.get(0), number("a round", words.get(1), 0))))
                : value(fusion.submit(new GetLatest(words.get(0), 1, Optional.empty()))).stream()
                        .findFirst()
                        .orElseThrow(() -> new RefusedException("ROUND_STILL_OPEN no round has closed yet"));
        if (round.epoch() != config.epoch()) {
            throw new RefusedException("FUSED_UNDER_OTHER_RULES the channel's unit and sensors may have changed since");
        }
        String values = round.value()
                .map(fused -> " lo=" + fused.lower().toPlainString() + " hi="
                        + fused.upper().toPlainString() + " estimate="
                        + fused.estimate().toPlainString())
                .orElse("");
        List<Integer> excluded = round.watch().excluded();
        String accused = named(Lists.transform(round.result().accused(), Accused::sensor), config);

        return Plan.answered("round=" + round.round() + " time=" + round.time() + " outcome="
                + round.result().outcome() + values + " accused=" + accused + " alarmed="
                + named(round.watch().alarmed(), config) + " silent="
                + named(round.watch().silent(), config)
                + (excluded.isEmpty() ? "" : " excluded=" + named(excluded, config)));
    }

    private static String named(List<Integer> sensors, FusionConfig config) {
        return sensors.stream()
                .map(one -> Interpreter.word(config.sensor(one).name()))
                .collect(Collectors.joining(","));
    }

    private static BigDecimal decimal(String text) {
        checkArgument(
                text.matches("-?\\d{1,18}(\\.\\d{1,18})?"), "expected a decimal number, got %s", SafeText.of(text));
        return new BigDecimal(text);
    }

    private static Duration period(String text) {
        checkArgument(
                text.matches("\\d{1,9}[mh]|\\d{1,9}(\\.\\d{1,3})?s"),
                "expected a period such as 0.5s, 10s, 5m or 1h, got %s",
                SafeText.of(text));
        return Duration.parse("PT" + text);
    }
}
