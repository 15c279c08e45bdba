package org.kingcobra.cli.fuse;

import com.google.common.collect.Lists;
import java.math.RoundingMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.Table;
import org.kingcobra.demo.SensorField;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.FusionService;

/**
 * The sensors of a readings file as a cloud's sensors. The first rounds of the file are their true values.
 *
 * @param malformed whether a line of the file was malformed
 */
public record MeasuredField(Optional<SensorField> field, boolean malformed) {
    /** The value if no file is given. */
    public static final MeasuredField NONE = new MeasuredField(Optional.empty(), false);

    /** Reads the first rounds of a file, in millionths. */
    public static MeasuredField read(
            Path input, ReadingOptions options, Consumer<String> report, ProgressPrinter progress) {
        try (Table table = options.open(input, progress)) {
            ReadingsFile file = new ReadingsFile(table, options.wanted());
            UsageException.check(!file.lacksHalfWidth(), "the file has values and no intervals: add --half-width");
            FileProfile profile = FileProfile.of(file, report);
            List<RoundReadings> first = new ArrayList<>();
            new RoundReader(file, profile, options.rules(), 0, ends -> UnitScale.MICROS).forEach(round -> {
                if (first.size() < SensorField.ROUNDS) {
                    first.add(round);
                }
            });
            SensorField field = field(input, profile.sensors(), first);
            report.accept("kingcobra: read as: " + file.description());
            return new MeasuredField(Optional.of(field), profile.isMalformed());
        }
    }

    private static SensorField field(Path input, List<String> sensors, List<RoundReadings> rounds) {
        expect(
                sensors.size() >= SensorField.SENSORS_MIN && sensors.size() <= FusionService.SENSORS_PER_CHANNEL_MAX,
                SensorField.SENSORS_MIN + " to " + FusionService.SENSORS_PER_CHANNEL_MAX + " sensors",
                sensors.size(),
                input);
        expect(rounds.size() == SensorField.ROUNDS, "at least " + SensorField.ROUNDS + " rounds", rounds.size(), input);
        List<List<Optional<Interval>>> truth = IntStream.range(0, sensors.size())
                .mapToObj(sensor -> Lists.transform(rounds, round -> single(round, sensor, sensors.get(sensor))))
                .toList();
        SensorField field = SensorField.measured(
                sensors, rounds.stream().map(RoundReadings::label).toList(), truth);
        expect(
                !field.constant().isEmpty(),
                "a sensor with a reading in each of the first " + SensorField.ROUNDS
                        + " rounds, to act as the faulty one",
                0,
                input);
        return field;
    }

    /** The faulty sensor is chosen at random, so the file itself must not contain an equivocation. */
    private static Optional<Interval> single(RoundReadings round, int sensor, String id) {
        List<Interval> given = round.given().get(sensor);
        if (given.size() > 1) {
            throw new UsageException("expected one reading of each sensor and round as the truth, got " + given.size()
                    + " of sensor " + id + " in round " + round.label() + "; --repeated chooses one");
        }
        Optional<Interval> truth = given.stream().findFirst();
        if (truth.filter(MeasuredField::isTooFar).isPresent()) {
            throw new UsageException("expected readings within "
                    + UnitScale.MICROS.decimal(SensorField.REACH_MAX, RoundingMode.FLOOR)
                    + " of zero, which leaves a margin for false readings; sensor " + id + " is beyond in round "
                    + round.label());
        }
        return truth;
    }

    private static boolean isTooFar(Interval truth) {
        return truth.lo() < -SensorField.REACH_MAX || truth.hi() > SensorField.REACH_MAX;
    }

    private static void expect(boolean condition, String expected, int got, Path file) {
        UsageException.check(condition, "expected " + expected + ", got " + got + " in " + file);
    }
}
