package org.kingcobra.cli.fuse;

import com.google.common.collect.Streams;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.util.DurationText;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.fuse.RoundBuffer.Repeated;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableOptions;
import org.kingcobra.fusion.HalfWidth;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that interpret a file of readings. They are the same for every subcommand that reads one. */
public final class ReadingOptions {
    private static final long SPAN_NANOS_MAX = TimeUnit.DAYS.toNanos(366);

    /** The interval lengths that the advice may propose. */
    static final List<String> COMMON_SPANS =
            List.of("1s", "5s", "10s", "30s", "1m", "5m", "10m", "15m", "30m", "1h", "3h", "6h", "12h", "1d");

    @Option(
            names = "--half-width",
            paramLabel = "W",
            description = "the maximum error of a correct sensor, in the unit of its values (0.5), as a"
                    + " percentage of the reading (2%%), or both (0.5+2%%); a reading stands for the interval from"
                    + " value-W to value+W")
    private @Nullable String halfWidth;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            description = "group readings into rounds of this length, such as 30s, 5m or 1h, for sensors that"
                    + " are not synchronized; each sensor's last reading in a round is used")
    private @Nullable String every;

    @Option(
            names = "--hold",
            paramLabel = "TIME",
            description = "with --every: how long a reading stays valid while its sensor is silent; for files that "
                    + "hold only changes")
    private @Nullable String hold;

    @Option(
            names = "--repeated",
            paramLabel = "WHICH",
            description = "which reading to use if a sensor has several in one round: ${COMPLETION-CANDIDATES}; ACCUSE"
                    + " treats different readings as equivocation")
    private @Nullable Repeated repeated;

    @Option(
            names = "--round-column",
            paramLabel = "NAME",
            description = "the column of the round's number or label (default: round)")
    private Optional<String> roundColumn = Optional.empty();

    @Option(
            names = "--time-column",
            paramLabel = "NAME",
            description = "the column of the time, in a table without rounds (default: time or date)")
    private Optional<String> timeColumn = Optional.empty();

    @Option(
            names = "--sensor-column",
            paramLabel = "NAME",
            description = "the column of the sensor's id (default: sensor)")
    private Optional<String> sensorColumn = Optional.empty();

    @Option(
            names = "--value-column",
            paramLabel = "NAME",
            description = "the column of the value; repeat it if each sensor has its own column (default: value, lo and"
                    + " hi, or the remaining columns)")
    private List<String> valueColumns = List.of();

    @Option(
            names = "--missing",
            split = ",",
            paramLabel = "CODE",
            description = "values that mean a missing reading, such as -127,ERR")
    private List<String> missing = List.of();

    @Mixin
    private TableOptions table;

    @Spec
    private CommandSpec spec;

    /** Opens the file with these options. */
    Table open(Path input, ProgressPrinter progress) {
        Stream<String> names = Streams.concat(
                roundColumn.stream(),
                timeColumn.stream(),
                sensorColumn.stream(),
                valueColumns.stream(),
                Stream.of("round", "time", "date", "sensor", "value", "lo", "hi"));
        Table opened = Table.open(input, table, names.toArray(String[]::new));
        opened.reportTo(progress);
        return opened;
    }

    ReadingsFile.Wanted wanted() {
        return new ReadingsFile.Wanted(
                new ReadingColumns.Names(roundColumn, timeColumn, sensorColumn, valueColumns),
                UsageException.checked(
                        "invalid --half-width: ",
                        () -> Optional.ofNullable(halfWidth).map(HalfWidth::parse)),
                missing);
    }

    /** Whether none of them is given. */
    public boolean areDefault() {
        return spec.options().stream()
                .allMatch(option -> option.originalStringValues().isEmpty());
    }

    RoundReader.Rules rules() {
        if (hold != null && every == null) {
            throw new UsageException("--hold needs rounds of a fixed length: add --every");
        }
        if (every != null && repeated == Repeated.ACCUSE) {
            throw new UsageException("with --every a round has several readings: give --repeated FIRST, LAST or MEAN");
        }
        return new RoundReader.Rules(
                every == null ? 0 : nanos("--every", every),
                hold == null ? 0 : nanos("--hold", hold),
                Optional.ofNullable(repeated));
    }

    private static long nanos(String option, String text) {
        return spanNanos(text)
                .orElseThrow(() -> new UsageException("invalid time: expected " + option
                        + " as a time such as 30s, 5m, 1h or 1d, got " + SafeText.of(text)));
    }

    static Optional<Long> spanNanos(String text) {
        return DurationText.parse(text)
                .map(TimeUnit.NANOSECONDS::convert)
                .filter(nanos -> nanos > 0 && nanos <= SPAN_NANOS_MAX);
    }
}
