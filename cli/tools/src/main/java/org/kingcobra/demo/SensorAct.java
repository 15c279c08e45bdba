package org.kingcobra.demo;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.Client;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.fusion.service.SignedReading;

/** The sensors measure one quantity in the first rounds, in a channel of the authority. */
final class SensorAct {
    private static final String CHANNEL = "room";

    private final Population population;
    private final ParticipantKeys participants;
    private final SensorField field;
    private final Client owner;
    private final FusionConfig config;
    private String lastRound = "";
    private long honestObservations;

    /** Creates the channel. */
    SensorAct(Population population, ParticipantKeys participants) {
        this.population = population;
        this.participants = participants;
        field = population.field();
        owner = participants.client(ParticipantKeys.AUTHORITY);
        List<Sensor> sensors = IntStream.range(0, field.sensors().size())
                .mapToObj(i -> new Sensor(participants.id(field.sensors().get(i)), "sensor-" + i))
                .toList();
        ChannelRules rules = new ChannelRules(
                field.unit(), sensors, field.tau(), field.limits(), Estimator.BI_MIDPOINT, CloseRule.BY_OWNER, 1);
        config = owner.call(new CreateChannel(CHANNEL, rules));
    }

    void play(int round) {
        if (round > SensorField.ROUNDS) {
            return;
        }
        List<String> measuring = field.sensors().stream()
                .filter(sensor -> truth(sensor, round).isPresent())
                .toList();
        ParticipantKeys.allDone(
                measuring,
                sensor -> participants
                        .client(sensor)
                        .submit(new SubmitReadings(
                                config,
                                List.of(reading(sensor, round, population.conduct(sensor) == MemberBehavior.BIASED)))));
        honestObservations += measuring.size()
                - population.with(MemberBehavior.BIASED, measuring).size();
        owner.call(new CloseRounds(CHANNEL, List.of((long) round)))
                .forEach(answer -> answer.round().ifPresent(closed -> lastRound = describe(round, closed.result())));
        if (round == 1) {
            population.with(MemberBehavior.EQUIVOCATOR).forEach(this::equivocate);
        }
    }

    /** The buyer shows the group each reading that it gets, as a careful receiver does. */
    private void equivocate(String sensor) {
        String buyer = population.victim(sensor);
        SignedReading told = SignedReading.of(
                participants.identity(sensor),
                participants.client(sensor).groupId(),
                participants.id(buyer),
                config,
                reading(sensor, 1, /* isTooHigh= */ true));
        participants.client(buyer).call(new ShowReading(told));
    }

    private Optional<Interval> truth(String sensor, int round) {
        return field.truth().get(field.sensors().indexOf(sensor)).get(round - 1);
    }

    private Reading reading(String sensor, int round, boolean isTooHigh) {
        Interval truth = truth(sensor, round).orElseThrow();
        long bias = isTooHigh ? field.bias() : 0;
        return new Reading(round, truth.lo() + bias, truth.hi() + bias);
    }

    private String describe(int round, FusionResult result) {
        String name = field.rounds().get(round - 1);
        return result instanceof FusionResult.Fused fused
                ? Chapter.line(
                        "Round %s of the %s fuses to the bounds %s and %s.",
                        name,
                        field.origin(),
                        decimal(fused.bounds().lo()),
                        decimal(fused.bounds().hi()))
                : Chapter.line("Round %s of the %s does not fuse: %s.", name, field.origin(), result.outcome());
    }

    private String decimal(long units) {
        return BigDecimal.valueOf(units, field.unit().scale()).toPlainString();
    }

    /** The result of the last round, as a sentence. */
    String lastRound() {
        return lastRound;
    }

    /** How often the test has observed a sensor that is not biased. */
    long honestObservations() {
        return honestObservations;
    }
}
