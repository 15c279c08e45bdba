package org.kingcobra.bench.cost;

import static org.kingcobra.bench.cost.ServiceCosts.Asked.often;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.ExcludeSensor;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetEvidence;
import org.kingcobra.fusion.service.FusionRequests.GetRound;
import org.kingcobra.fusion.service.FusionRequests.GetRounds;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.FusionRequests.GetSummaries;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.SetHalfWidth;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.fusion.service.SensorValue;
import org.kingcobra.fusion.service.SignedReading;

/** The fusion service's rows: Eve owns several channels, with as many sensors as there may be. */
public final class FusionCosts {
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final Identity BOB = Identities.wellKnown("costs bob");
    private static final int CHANNELS_OF_ONE = 32;
    private static final int SENSORS = FusionService.SENSORS_PER_CHANNEL_MAX;
    /** Enough for the most readings that a channel holds, and for the most rounds. */
    private static final int FEW_SENSORS = 16;

    private static final int ROUNDS = FusionService.openRoundsMax(FEW_SENSORS);

    public static final ServiceCosts COMMANDS = new ServiceCosts("fusion", FusionService.MOUNT)
            .add(
                    "create",
                    replica -> commands(EVE, 38, i -> new CreateChannel("c" + i, rules(SENSORS, CloseRule.BY_OWNER))))
            .add("reconfigure", replica -> {
                create(replica, SENSORS, CloseRule.BY_OWNER);
                return often(EVE, new ReconfigureChannel("c0", rules(SENSORS, CloseRule.BY_OWNER)));
            })
            .add("reconfigure, full window", replica -> {
                fill(replica, create(replica, FEW_SENSORS, CloseRule.BY_OWNER), FEW_SENSORS);
                return often(EVE, new ReconfigureChannel("c0", rules(1, CloseRule.BY_OWNER)));
            })
            .add("set half-width", replica -> {
                create(
                        replica,
                        "c0",
                        rules(SENSORS, CloseRule.every(Duration.ofHours(1))).with(HalfWidth.parse("1")));
                return commands(EVE, 1_000, i -> new SetHalfWidth("c0", HalfWidth.of(BigDecimal.valueOf(2L + i))));
            })
            .add("exclude", replica -> {
                FusionConfig config = create(replica, SENSORS, CloseRule.BY_OWNER);
                return commands(
                        EVE,
                        1_000,
                        i -> new ExcludeSensor("c0", config.sensor(i).name()));
            })
            .add("get summaries", replica -> {
                IntStream.range(0, 256).forEach(i -> create(replica, "c" + i, rules(1, CloseRule.BY_OWNER)));
                return often(
                        BOB,
                        new GetSummaries(IntStream.range(0, GetSummaries.OWNERS_MAX)
                                .mapToObj(i -> sensor(i).id())
                                .toList()));
            })
            .add("delete", replica -> {
                for (int channel = 0; channel < CHANNELS_OF_ONE; channel++) {
                    FusionConfig config = create(replica, "c" + channel, rules(FEW_SENSORS, CloseRule.BY_OWNER));
                    fill(replica, config, FEW_SENSORS);
                }
                return commands(EVE, CHANNELS_OF_ONE, i -> new DeleteChannel("c" + i));
            })
            .add("submit", replica -> {
                // Eve is a sensor of all her channels
                List<FusionConfig> configs = IntStream.range(0, CHANNELS_OF_ONE)
                        .mapToObj(i -> create(replica, "c" + i, rules(1, CloseRule.BY_OWNER)))
                        .toList();
                return commands(EVE, CHANNELS_OF_ONE, i -> new SubmitReadings(configs.get(i), readings(ROUNDS, 5)));
            })
            .add("submit, each refused", replica -> {
                FusionConfig config = create(replica, 1, CloseRule.BY_OWNER);
                replica.client(EVE).call(new SubmitReadings(config, readings(ROUNDS, 5)));
                return often(EVE, new SubmitReadings(config, readings(ROUNDS, 6)));
            })
            .add("submit, completes", replica -> {
                FusionConfig config = create(replica, FEW_SENSORS, new CloseRule(Duration.ofMillis(20), Duration.ZERO));
                fill(replica, config, FEW_SENSORS - 1);
                return commands(sensor(FEW_SENSORS - 1), 1, i -> new SubmitReadings(config, readings(ROUNDS, 5)));
            })
            .add("submit values, completes", replica -> {
                List<Sensor> sensors = IntStream.range(0, SENSORS)
                        .mapToObj(i -> new Sensor(EVE.id(), "s" + i, /* bridged= */ true))
                        .toList();
                create(
                        replica,
                        "c0",
                        ChannelRules.periodic(
                                new ChannelRules.Unit("Cel", 1), Duration.ofSeconds(1), BigDecimal.ONE, 1, sensors));
                return commands(
                        EVE,
                        5,
                        second -> new SubmitValues(
                                "c0",
                                sensors.stream()
                                        .map(sensor -> SensorValue.of(sensor.name(), BigDecimal.TEN)
                                                .at(Instant.ofEpochSecond(second)))
                                        .toList()));
            })
            .add("close", replica -> {
                fill(replica, create(replica, FEW_SENSORS, CloseRule.BY_OWNER), FEW_SENSORS);
                return commands(EVE, 1, i -> new CloseRounds("c0", numbers(ROUNDS)));
            })
            .add("close, no readings", replica -> {
                create(replica, SENSORS, CloseRule.BY_OWNER);
                return commands(EVE, 4_000, i -> new CloseRounds("c0", List.of((long) i)));
            })
            .add("get channel", replica -> {
                create(replica, SENSORS, CloseRule.BY_OWNER);
                return often(BOB, new GetChannel("c0"));
            })
            .add("get round with regions", replica -> {
                fill(replica, create(replica, FEW_SENSORS, CloseRule.BY_OWNER), FEW_SENSORS);
                replica.client(EVE).call(new CloseRounds("c0", numbers(1)));
                return often(BOB, new GetRound("c0", 0));
            })
            .add("get rounds", replica -> {
                fill(replica, create(replica, FEW_SENSORS, CloseRule.BY_OWNER), FEW_SENSORS);
                replica.client(EVE).call(new CloseRounds("c0", numbers(ROUNDS)));
                return often(BOB, new GetRounds("c0", numbers(ROUNDS)));
            })
            .add("get rounds, not there", replica -> {
                create(replica, SENSORS, CloseRule.BY_OWNER);
                return often(BOB, new GetRounds("c0", numbers(ROUNDS)));
            })
            .add("get sensors", replica -> {
                create(replica, SENSORS, CloseRule.BY_OWNER);
                return often(BOB, new GetSensors("c0"));
            })
            .add("get evidence", replica -> {
                create(replica, SENSORS, CloseRule.BY_OWNER);
                return often(BOB, new GetEvidence("c0", EVE.id()));
            })
            .add("show", replica -> {
                FusionConfig config = create(replica, 1, CloseRule.BY_OWNER);
                replica.client(EVE).call(new SubmitReadings(config, readings(1, 5)));
                return often(
                        BOB,
                        new ShowReading(SignedReading.of(
                                EVE, ServiceHarness.groupId(), BOB.id(), config, new Reading(0, 5, 6))));
            });

    private FusionCosts() {}

    /** The first is Eve herself. */
    private static Identity sensor(int number) {
        return number == 0 ? EVE : Identities.wellKnown("costs sensor " + number);
    }

    private static ChannelRules rules(int sensors, CloseRule closes) {
        return new ChannelRules(
                new ChannelRules.Unit("Cel", 1),
                IntStream.range(0, sensors)
                        .mapToObj(number -> new Sensor(sensor(number).id(), "x".repeat(60) + number))
                        .toList(),
                (sensors - 1) / 2,
                new ReadingLimits(-1_000_000, 1_000_000, 0, 1_000),
                Estimator.BI_MIDPOINT,
                closes,
                0);
    }

    private static FusionConfig create(ServiceHarness replica, int sensors, CloseRule closes) {
        return create(replica, "c0", rules(sensors, closes));
    }

    private static FusionConfig create(ServiceHarness replica, String name, ChannelRules rules) {
        return replica.client(EVE).call(new CreateChannel(name, rules));
    }

    /** This number of sensors report different values in all open rounds. */
    private static void fill(ServiceHarness replica, FusionConfig config, int sensors) {
        for (int number = 0; number < sensors; number++) {
            replica.client(sensor(number)).call(new SubmitReadings(config, readings(ROUNDS, 5 + number)));
        }
    }

    private static List<Reading> readings(int rounds, long lo) {
        return LongStream.range(0, rounds)
                .mapToObj(round -> new Reading(round, lo, lo + 500))
                .toList();
    }

    private static List<Long> numbers(int rounds) {
        return LongStream.range(0, rounds).boxed().toList();
    }

    private static Asked commands(Identity client, int count, IntFunction<Request<?>> command) {
        return new Asked(
                client,
                NamedRequest.TAG,
                IntStream.range(0, count)
                        .mapToObj(command)
                        .map(NamedRequest::payloadOf)
                        .toList());
    }
}
