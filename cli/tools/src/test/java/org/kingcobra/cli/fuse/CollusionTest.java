package org.kingcobra.cli.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.kingcobra.fusion.service.FusionStatus.ACCEPTED;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.SensorRecord;
import org.kingcobra.fusion.service.SensorValue;

/** Twelve of fifty real thermometers add one offset, in a channel with the half-width that {@code fuse} advises for accusing. */
@Tag("full")
class CollusionTest {
    private static final int TAU = 12;
    private static final String FIRST = "intel-lab-temperature.csv";

    /** How many sensors were alarmed at some time. */
    private record Alarmed(long faulty, long honest) {}

    @Test
    void anOffsetThatFramesHonestSensorsAtANarrowerWidthFramesNoneAtTheAdvisedOne() throws IOException {
        Path file = data(FIRST);
        assertEquals(new Alarmed(0, 6), play(file, new BigDecimal("6.65"), -8));
        assertEquals(new Alarmed(0, 0), play(file, advised(file), -8));
        assertEquals(new Alarmed(TAU, 0), play(file, advised(file), 30));
    }

    @ParameterizedTest
    @CsvSource({FIRST + ",first", "intel-lab-temperature-later.csv,later"})
    @Tag("nightly")
    void noOffsetFramesAnHonestSensorAndThePageShowsWhichAreNamed(String name, String label) throws IOException {
        Path file = data(name);
        BigDecimal halfWidth = advised(file);
        StringBuilder rows = new StringBuilder();
        for (int sign : new int[] {1, -1}) {
            int some = 1;
            int all = 1;
            for (int offset = 1; offset <= 30; offset++) {
                Alarmed alarmed = play(file, halfWidth, sign * offset);
                assertEquals(0, alarmed.honest(), "at the offset " + sign * offset);
                some = alarmed.faulty() == 0 ? offset + 1 : some;
                all = alarmed.faulty() < TAU ? offset + 1 : all;
            }
            rows.append("| " + label + " | " + halfWidth + " | " + (sign > 0 ? "add" : "subtract") + " | " + some
                    + " | " + all + " | 0 |\n");
        }
        assertTrue(Files.readString(Path.of("../../docs/explanation/fusion.md")).contains(rows), rows::toString);
    }

    private static Path data(String name) {
        Path file = Path.of("../../../shared/data", name).toAbsolutePath().normalize();
        assumeTrue(Files.isRegularFile(file), "real data is not here: " + name);
        return file;
    }

    private static BigDecimal advised(Path file) {
        return FuseAdviceTest.widthForAccusing(FuseAdviceTest.fuse(file, "12", "0.5"))
                .orElseThrow();
    }

    private static Alarmed play(Path file, BigDecimal halfWidth, int offset) throws IOException {
        List<List<String>> lines = Files.readAllLines(file).stream()
                .skip(1)
                .map(Splitter.on(',')::splitToList)
                .toList();
        List<String> names = lines.stream().map(line -> line.get(1)).distinct().toList();
        ServiceHarness group = ServiceHarness.with(FusionService.MOUNT);
        CloseRule rounds = new CloseRule(Duration.ofMinutes(30), Duration.ofDays(4));
        Client bridge = group.client("bridge");
        List<Sensor> sensors = names.stream()
                .map(name -> new Sensor(bridge.id(), name, /* bridged= */ true))
                .toList();
        bridge.call(new CreateChannel(
                "lab",
                ChannelRules.periodic(new ChannelRules.Unit("Cel", 2), rounds.period(), halfWidth, TAU, sensors)
                        .with(rounds)));
        group.advanceTo(1_000 * rounds.grace().toMillis());
        for (List<List<String>> some : Lists.partition(lines, 16 * names.size())) {
            List<SensorValue> values = some.stream()
                    .map(line -> SensorValue.of(
                                    line.get(1),
                                    new BigDecimal(line.get(2))
                                            .add(BigDecimal.valueOf(names.indexOf(line.get(1)) < TAU ? offset : 0)))
                            .at(rounds.startOf(Long.parseLong(line.get(0)))))
                    .toList();
            assertEquals(Set.of(ACCEPTED), Set.copyOf(bridge.call(new SubmitValues("lab", values))));
        }
        List<SensorRecord> records = bridge.call(new GetSensors("lab")).records();
        return new Alarmed(alarmed(records.subList(0, TAU)), alarmed(records.subList(TAU, records.size())));
    }

    private static long alarmed(List<SensorRecord> records) {
        return records.stream().filter(record -> record.counts().alarms() > 0).count();
    }
}
