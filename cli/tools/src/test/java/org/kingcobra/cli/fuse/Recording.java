package org.kingcobra.cli.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionRequests;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.service.SensorValue;

/** The readings of the sensors s0, s1 and so on, which a test gives to the command or to a channel. NaN is a lost reading. */
final class Recording {
    private static final int DECIMALS = 2;
    private static final int ROUNDS_AT_ONCE = 16;
    private static final CloseRule MINUTES = new CloseRule(Duration.ofMinutes(1), Duration.ofMinutes(ROUNDS_AT_ONCE));

    /** The reading of a sensor in a round. Both count from 0. */
    interface Source {
        double at(int round, int sensor);
    }

    /** The reports of a channel: the rounds without a value, the alarms of each sensor, and who drifts at some time. */
    record Replay(long roundsWithoutValue, List<Long> alarms, Set<Integer> drifting) {
        List<Integer> alarmed() {
            return IntStream.range(0, alarms.size())
                    .filter(sensor -> alarms.get(sensor) > 0)
                    .boxed()
                    .toList();
        }
    }

    private final int tau;
    private final int sensors;
    private final double[][] values;

    Recording(int rounds, int sensors, int tau, Source source) {
        this.tau = tau;
        this.sensors = sensors;
        values = new double[rounds][sensors];
        for (int round = 0; round < rounds; round++) {
            for (int sensor = 0; sensor < sensors; sensor++) {
                values[round][sensor] = source.at(round, sensor);
            }
        }
    }

    /** The cells of a published data set without its header. The test is skipped if the file is absent. */
    static List<List<String>> published(String name) throws IOException {
        Path file = Path.of("../../../shared/data", name).toAbsolutePath().normalize();
        assumeTrue(Files.isRegularFile(file), "real data is not here: " + name);
        return Files.readAllLines(file).stream()
                .skip(1)
                .map(Splitter.on(',')::splitToList)
                .toList();
    }

    double at(int round, int sensor) {
        return values[round][sensor];
    }

    /** A copy in which one sensor reads something else in a run of rounds. */
    Recording withFault(int faulty, int first, int count, Source fault) {
        return new Recording(
                values.length,
                sensors,
                tau,
                (round, sensor) -> sensor == faulty && round >= first && round < first + count
                        ? fault.at(round, sensor)
                        : at(round, sensor));
    }

    Recording part(int first, int count) {
        return new Recording(count, sensors, tau, (round, sensor) -> at(first + round, sensor));
    }

    private Optional<BigDecimal> reading(int round, int sensor) {
        return Optional.of(at(round, sensor))
                .filter(value -> !value.isNaN())
                .map(value -> BigDecimal.valueOf(value).setScale(DECIMALS, RoundingMode.HALF_EVEN));
    }

    CommandRun fuse(Path folder, String... options) throws IOException {
        StringBuilder text = new StringBuilder("round,sensor,value\n");
        for (int round = 0; round < values.length; round++) {
            for (int sensor = 0; sensor < sensors; sensor++) {
                text.append(round + ",s" + sensor + ","
                        + reading(round, sensor).map(BigDecimal::toString).orElse("") + "\n");
            }
        }
        Path file = Files.writeString(folder.resolve("recording.csv"), text);
        return CommandRun.of(Stream.concat(
                        Stream.of("analyse", "fuse", "--local", "--input=" + file, "--tau=" + tau), Stream.of(options))
                .toArray(String[]::new));
    }

    /** The half-width that the command proposes when none is given. */
    HalfWidth advised(Path folder) throws IOException {
        String message = fuse(folder).err().strip();
        return HalfWidth.parse(
                message.substring(message.lastIndexOf("try --half-width ")).replace("try --half-width ", ""));
    }

    /** Sends the readings to a channel of the fusion service. */
    Replay replay(HalfWidth halfWidth) {
        ServiceHarness group = ServiceHarness.with(FusionService.MOUNT);
        Client bridge = group.client("bridge");
        List<Sensor> bridged = IntStream.range(0, sensors)
                .mapToObj(sensor -> new Sensor(bridge.id(), "s" + sensor, /* bridged= */ true))
                .toList();
        ChannelRules.Unit unit = new ChannelRules.Unit("unit", 2 * DECIMALS);
        bridge.call(new CreateChannel(
                "c",
                ChannelRules.periodic(unit, MINUTES.period(), halfWidth, tau, bridged)
                        .with(MINUTES)));
        Set<Integer> drifting = new TreeSet<>();
        long fused = 0;
        long next = 1;
        for (List<Integer> rounds :
                Lists.partition(IntStream.range(0, values.length).boxed().toList(), ROUNDS_AT_ONCE)) {
            long first = next;
            List<SensorValue> sent = new ArrayList<>();
            for (int round : rounds) {
                for (int sensor = 0; sensor < sensors; sensor++) {
                    String name = "s" + sensor;
                    reading(round, sensor)
                            .ifPresent(value -> sent.add(
                                    SensorValue.of(name, value).at(MINUTES.startOf(first + round % ROUNDS_AT_ONCE))));
                }
            }
            group.runTo(1_000 * MINUTES.startOf(first + ROUNDS_AT_ONCE - 1).toEpochMilli());
            for (List<SensorValue> part : Lists.partition(sent, FusionRequests.VALUES_PER_COMMAND_MAX)) {
                assertEquals(Set.of(FusionStatus.ACCEPTED), Set.copyOf(bridge.call(new SubmitValues("c", part))));
            }
            next = first + 3 * ROUNDS_AT_ONCE;
            group.runTo(1_000 * MINUTES.startOf(next).toEpochMilli());
            for (ClosedRound closed : bridge.call(new GetLatest("c", ROUNDS_AT_ONCE, Optional.empty()))) {
                fused += closed.round() >= first && closed.result() instanceof Fused ? 1 : 0;
                drifting.addAll(closed.watch().drifting());
            }
        }
        return new Replay(
                values.length - fused,
                bridge.call(new GetSensors("c")).records().stream()
                        .map(record -> record.counts().alarms())
                        .toList(),
                drifting);
    }
}
