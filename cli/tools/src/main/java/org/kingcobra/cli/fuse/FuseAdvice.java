package org.kingcobra.cli.fuse;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.kingcobra.cli.table.Table;
import org.kingcobra.fusion.BrooksIyengar;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.FusionResult.NoQuorum;
import org.kingcobra.fusion.Interval;

/** Counts the outcomes of rounds, and advises how more of them could fuse. Memory does not grow with the rounds. */
final class FuseAdvice implements RoundReader.Sink, FusedRow.Sink {
    /** The number of digits to which an advised half-width is rounded up. */
    private static final MathContext TOLD = new MathContext(3, RoundingMode.CEILING);

    private final FusionParameters parameters;
    private final UnitScale scale;

    /** In units; 0 where the file has intervals. */
    private final long halfWidth;

    /**
     * For each half-width, the number of rounds that need it to fuse. For a file of intervals, the key is the growth on
     * both sides.
     */
    private final Map<Long, Long> halfWidthsToFuse = new TreeMap<>();

    /** The same count for the width at which all intervals of a round meet, so that no sensor is accused. */
    private final Map<Long, Long> halfWidthsToAgree = new TreeMap<>();

    private final Map<String, Long> accusations = new TreeMap<>();

    private long rounds;
    private long measured;
    private long fused;
    private long withoutQuorum;
    private long notUnique;
    private int overlapMax;
    private boolean isRosterChanging;
    private String firstNotUnique = "";

    FuseAdvice(FusionParameters parameters, UnitScale scale, BigDecimal halfWidth) {
        this.parameters = parameters;
        this.scale = scale;
        this.halfWidth = scale.interval(halfWidth, halfWidth).hi();
    }

    @Override
    public void round(RoundReadings round) {
        rounds++;
        isRosterChanging |= round.sensors().size() < parameters.sensors();
        if (!round.isLabelUnique()) {
            firstNotUnique = notUnique++ == 0 ? round.label() : firstNotUnique;
            return;
        }
        List<Interval> readings = round.given().stream()
                .filter(given -> given.size() == 1)
                .map(given -> given.get(0))
                .toList();
        OptionalLong missing = BrooksIyengar.widthMissing(round.parameters(parameters.tau()), readings);
        if (missing.isPresent()) {
            measured++;
            halfWidthsToFuse.merge(advisedHalfWidth(missing.getAsLong()), 1L, Long::sum);
            long highestLo = readings.stream().mapToLong(Interval::lo).max().orElseThrow();
            long lowestHi = readings.stream().mapToLong(Interval::hi).min().orElseThrow();
            halfWidthsToAgree.merge(advisedHalfWidth(highestLo - lowestHi), 1L, Long::sum);
        }
    }

    /** The half-width that is enough for intervals that are now {@code widthMissing} too narrow. */
    private long advisedHalfWidth(long widthMissing) {
        long needed = Math.max(0, halfWidth - Math.floorDiv(-widthMissing, 2));
        return new BigDecimal(needed, TOLD).longValueExact();
    }

    @Override
    public void row(FusedRow row) {
        fused += row.fused().isPresent() ? 1 : 0;
        row.accused().forEach(sensor -> accusations.merge(sensor, 1L, Long::sum));
        if (row.result().isPresent() && row.result().get() instanceof NoQuorum noQuorum) {
            withoutQuorum++;
            overlapMax = Math.max(overlapMax, noQuorum.maxOverlap());
        }
    }

    /** Whether most rounds have too many silent sensors to fuse. */
    boolean areSensorsApart() {
        return 2 * (measured + notUnique) < rounds;
    }

    /** Whether in nine of ten rounds enough sensors report. */
    boolean areSensorsTogether() {
        return 10 * measured >= 9 * rounds;
    }

    /** Whether some rounds were left out because their labels stand for more than one. */
    boolean isLabelAtFault() {
        return notUnique > 0;
    }

    /** The smallest half-width with which nine of ten rounds fuse, of those in which enough sensors report. */
    Optional<BigDecimal> halfWidthToFuse() {
        return nineOfTen(halfWidthsToFuse);
    }

    /** The smallest half-width with which all readings meet in nine of ten of these rounds, so that nobody is accused. */
    Optional<BigDecimal> halfWidthToAgree() {
        return nineOfTen(halfWidthsToAgree);
    }

    private Optional<BigDecimal> nineOfTen(Map<Long, Long> halfWidths) {
        long reached = 0;
        for (Map.Entry<Long, Long> halfWidth : halfWidths.entrySet()) {
            reached += halfWidth.getValue();
            if (10 * reached >= 9 * measured) {
                return Optional.of(BigDecimal.valueOf(halfWidth.getKey(), scale.decimals()));
            }
        }
        return Optional.empty();
    }

    /**
     * The advice for a channel that accuses sensors; empty if the present width is enough for that.
     *
     * @param sensors ids by index
     */
    Optional<String> alarmLine(AlarmWidth alarms, List<String> sensors, boolean areEnds) {
        return alarms.widest().map(widest -> {
            BigDecimal needed = BigDecimal.valueOf(advisedHalfWidth(widest.widthMissing()), scale.decimals());
            String width = plain(halfWidthToFuse().orElse(needed).max(needed));
            return "to avoid false accusations, "
                    + (areEnds ? "let every interval grow by at least " : "use at least --half-width ")
                    + width + ": with less, " + Table.quoted(List.of(sensors.get(widest.sensor())))
                    + " is so far from the others that faulty sensors may get honest ones alarmed. If that sensor is faulty, "
                    + "leave it out and run again";
        });
    }

    static String plain(BigDecimal number) {
        return number.stripTrailingZeros().toPlainString();
    }

    /**
     * One line for each reason that keeps rounds from fusing.
     *
     * @param areEnds whether the file has intervals and not values
     * @param together advice that aligns sensors which report at different times; usually empty
     */
    List<String> lines(boolean areEnds, String together) {
        List<String> lines = new ArrayList<>();
        if (notUnique > 0) {
            lines.add(notUnique + " of " + rounds + " labels stand for more than one round, the first " + firstNotUnique
                    + ". Clocks were put back, labels are coarser than the readings, or files were concatenated. "
                    + "Nobody is accused; --repeated first, last or mean chooses a reading");
        }
        long silent = rounds - notUnique - measured;
        if (10 * silent > rounds) {
            String enough = isRosterChanging
                    ? "too few of the"
                    : "fewer than " + parameters.needed() + " of " + parameters.sensors();
            lines.add("in " + silent + " of " + rounds + " rounds " + enough + " sensors have a reading" + together);
        }
        if (withoutQuorum > 0) {
            String toFuse = halfWidthToFuse().map(FuseAdvice::plain).orElseThrow();
            String toAgree = halfWidthToAgree().map(FuseAdvice::plain).orElseThrow();
            String meeting = isRosterChanging
                    ? "too few intervals meet"
                    : "at most " + overlapMax + " of " + parameters.sensors() + " intervals meet, and "
                            + parameters.needed() + " have to";
            lines.add(fused + " of " + rounds + " rounds fuse: in others " + meeting + ". Nine of ten rounds "
                    + (silent > 0 ? "with enough readings " : "")
                    + (areEnds
                            ? "fuse if every interval grows by " + toFuse + " on both sides, and accuse nobody if by "
                            : "fuse with --half-width " + toFuse + ", and accuse nobody with ")
                    + toAgree);
        }
        List<String> always = accusations.entrySet().stream()
                .filter(sensor -> rounds > 1 && 10 * sensor.getValue() >= 9 * rounds)
                .map(Map.Entry::getKey)
                .toList();
        if (!always.isEmpty()) {
            lines.add(Table.quoted(always)
                    + ": accused in nearly every round. Does it measure the same as the others,"
                    + " in the same unit? If not, --where or --value-column leaves it out");
        }
        return lines;
    }
}
