package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.cli.client.Interpreter.ask;
import static org.kingcobra.cli.client.Interpreter.number;

import com.google.common.primitives.Ints;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.client.Interpreter.Plan;
import org.kingcobra.cli.client.Interpreter.RefusedException;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionClient;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.service.Reading;

/** The {@link Interpreter}'s verbs for sensors. */
record FusionVerbs(FusionClient fusion, AddressBook names) {
    /** Decimal places of the readings in a channel that is created here. */
    private static final int SCALE = 6;

    Plan channel(List<String> words) {
        List<Sensor> sensors = words.stream()
                .skip(3)
                .map(name -> new Sensor(names.key(name), name))
                .toList();
        int tau = Ints.saturatedCast(number("tau", words.get(2), 0));
        ChannelRules rules = new ChannelRules(
                new ChannelRules.Unit(words.get(1), SCALE),
                sensors,
                tau,
                ReadingLimits.ANY,
                Estimator.BI_MIDPOINT,
                CloseRule.WHEN_COMPLETE,
                1);
        return new Plan(
                NamedRequest.TAG,
                NamedRequest.payloadOf(new CreateChannel(words.get(0), rules)),
                "sensors=" + sensors.size() + " tau=" + tau);
    }

    Plan reading(List<String> words) {
        FusionConfig config = value(ask(fusion.config(words.get(0))));
        int scale = config.rules().unit().scale();
        Reading reading = new Reading(
                round(words),
                units(words.get(2), scale, RoundingMode.FLOOR),
                units(words.get(3), scale, RoundingMode.CEILING));
        checkArgument(reading.lo() <= reading.hi(), "the interval is reversed: give the lower end first");
        return new Plan(
                NamedRequest.TAG,
                NamedRequest.payloadOf(new SubmitReadings(config, List.of(reading))),
                "round=" + reading.round());
    }

    /** The status of a reading that has taken effect and does not count. */
    static Optional<FusionStatus> notCounted(Reply reply) {
        return Answer.of(reply, NamedRequest.answerCodec(SubmitReadings.class))
                .value()
                .map(statuses -> (FusionStatus) ((List<?>) statuses).get(0))
                .filter(status -> status != FusionStatus.ACCEPTED);
    }

    Plan close(List<String> words) {
        return new Plan(
                NamedRequest.TAG,
                NamedRequest.payloadOf(new CloseRounds(words.get(0), List.of(round(words)))),
                "closed=" + round(words));
    }

    Plan fuse(List<String> words) {
        FusionConfig config = value(ask(fusion.config(words.get(0))));
        ClosedRound round = value(ask(fusion.round(words.get(0), round(words))));
        if (round.epoch() != config.epoch()) {
            throw new RefusedException("FUSED_UNDER_OTHER_RULES the channel's unit and sensors may have changed since");
        }
        LongFunction<String> decimal =
                units -> BigDecimal.valueOf(units, config.rules().unit().scale())
                        .stripTrailingZeros()
                        .toPlainString();
        String values = round.result() instanceof FusionResult.Fused fused
                ? " lo=" + decimal.apply(fused.bounds().lo()) + " hi="
                        + decimal.apply(fused.bounds().hi()) + " estimate="
                        + decimal.apply(fused.estimate().value())
                : "";
        String accused = round.result().accused().stream()
                .map(one -> config.sensor(one.sensor()).name())
                .collect(Collectors.joining(","));
        return Plan.answered("outcome=" + round.result().outcome() + values + " accused=" + accused);
    }

    private static long units(String text, int scale, RoundingMode outwards) {
        checkArgument(
                text.matches("-?\\d{1,18}(\\.\\d{1,18})?"), "expected a decimal number, got %s", SafeText.of(text));
        BigInteger units = new BigDecimal(text).setScale(scale, outwards).unscaledValue();
        checkArgument(
                units.abs().compareTo(BigInteger.valueOf(Interval.LIMIT)) <= 0, "the reading %s is too large", text);
        return units.longValueExact();
    }

    private static long round(List<String> words) {
        return number("a round", words.get(1), 0);
    }

    private static <T> T value(Answer<T> answer) {
        return answer.value()
                .orElseThrow(() -> new RefusedException(answer.status().name()));
    }
}
