package org.kingcobra.cli.fuse;

import com.google.common.collect.SortedMultiset;
import com.google.common.collect.TreeMultiset;
import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.fuse.ReadingsFile.Ends;
import org.kingcobra.cli.fuse.ReadingsFile.Label;

/**
 * The facts about a whole file that fusion needs before its first round: the sensors, the precision of the
 * numbers, and the order of the rounds. Memory grows with the sensors, not with the lines.
 */
final class FileProfile implements ReadingsFile.Sink {
    /** The number of malformed lines that are reported individually. */
    static final int REPORTED_MAX = 20;

    /** A possible order of the rounds. In an ordered file, the readings of a round are adjacent. */
    enum Order {
        TIME,
        TIME_BACKWARDS,
        TEXT,
        TEXT_BACKWARDS,
        /** 1, 2, 10, or r1, r2, r10. */
        NUMBER,
        NUMBER_BACKWARDS;

        private int compare(Label one, Label other) {
            return switch (this) {
                case TIME -> Long.compare(one.nanos().orElse(0), other.nanos().orElse(0));
                case TIME_BACKWARDS -> TIME.compare(other, one);
                case TEXT -> one.text().compareTo(other.text());
                case TEXT_BACKWARDS -> TEXT.compare(other, one);
                case NUMBER -> {
                    int byLength =
                            Integer.compare(one.text().length(), other.text().length());
                    yield byLength == 0 ? TEXT.compare(one, other) : byLength;
                }
                case NUMBER_BACKWARDS -> NUMBER.compare(other, one);
            };
        }
    }

    /** The statistics of one sensor. */
    private static final class Facts {
        private Optional<Object> lastRound = Optional.empty();
        private Optional<Ends> lastEnds = Optional.empty();
        private boolean repeats;
        private boolean isInFirstRound;
        private long earliestNanos = Long.MAX_VALUE;
        private long latestNanos = Long.MIN_VALUE;
        private long readings;

        /** The mean time from one reading to the next; 0 where there is none. */
        long gapNanos() {
            return readings < 2 ? 0 : (latestNanos - earliestNanos) / (readings - 1);
        }
    }

    private final String file;
    private final Consumer<String> report;
    private final Map<String, Facts> sensors = new LinkedHashMap<>();
    private final Set<Order> orders = EnumSet.allOf(Order.class);
    private Optional<Label> last = Optional.empty();
    private Optional<Object> firstRound = Optional.empty();

    /** For each count of decimals, how many non-zero numbers have it. */
    private final SortedMultiset<Integer> numbersByDecimals = TreeMultiset.create();

    private long readings;
    private long malformed;

    private FileProfile(ReadingsFile file, Consumer<String> report) {
        this.file = file.name();
        this.report = report;
    }

    /** Reads the whole file once; each malformed line is reported as {@code FILE:LINE: expected ...}, up to a limit. */
    static FileProfile of(ReadingsFile file, Consumer<String> report) {
        FileProfile profile = new FileProfile(file, report);
        file.forEach(profile);
        if (profile.malformed > REPORTED_MAX) {
            report.accept(file.name() + ": " + (profile.malformed - REPORTED_MAX) + " more malformed lines");
        }
        if (profile.isMalformed()) {
            report.accept(file.name() + ": malformed readings count as missing; see --missing, the options for columns,"
                    + " and docs/reference/input-tables.md");
        }
        UsageException.check(
                profile.silent().size() != profile.sensors.size(), "there is no reading in " + file.name());
        return profile;
    }

    @Override
    public void reading(Label round, String sensor, Optional<Ends> ends) {
        readings++;
        if (!last.equals(Optional.of(round))) {
            last.ifPresent(before -> orders.removeIf(order -> order.compare(before, round) > 0));
            last = Optional.of(round);
            firstRound = firstRound.or(() -> Optional.of(round.key()));
        }
        Facts facts = sensors.computeIfAbsent(sensor, _ -> new Facts());
        if (ends.isEmpty()) {
            return;
        }
        BigDecimal written = ends.get().written();
        if (written.signum() != 0) {
            numbersByDecimals.add(written.scale());
        }
        Optional<Object> key = Optional.of(round.key());
        facts.repeats |= facts.lastRound.equals(key)
                && facts.lastEnds.filter(ends.get()::isSame).isEmpty();
        long nanos = round.nanos().orElse(0);
        facts.earliestNanos = Math.min(facts.earliestNanos, nanos);
        facts.latestNanos = Math.max(facts.latestNanos, nanos);
        facts.readings++;
        facts.isInFirstRound |= key.equals(firstRound);
        facts.lastRound = key;
        facts.lastEnds = ends;
    }

    @Override
    public void malformed(long line, String expected) {
        malformed++;
        if (malformed <= REPORTED_MAX) {
            report.accept(file + ":" + line + ": " + expected);
        }
    }

    /** Ids in order of first appearance. */
    List<String> sensors() {
        return List.copyOf(sensors.keySet());
    }

    /** Sensors that never had a reading, such as a switch among thermometers. */
    List<String> silent() {
        return sensors.entrySet().stream()
                .filter(sensor -> sensor.getValue().readings == 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** How many sensors have no reading under the file's first label, or none under its last. */
    long absentAtAnEnd() {
        return sensors.values().stream()
                .filter(facts -> !facts.isInFirstRound || !facts.lastRound.equals(last.map(Label::key)))
                .count();
    }

    boolean isMalformed() {
        return malformed > 0;
    }

    /** The number of readings, including missing ones. */
    long readings() {
        return readings;
    }

    /** The median over the sensors of the time between two readings. */
    long gapNanos() {
        long[] gaps =
                sensors.values().stream().mapToLong(Facts::gapNanos).sorted().toArray();
        return gaps[gaps.length / 2];
    }

    /**
     * One unit of the last decimal that half of the numbers have. A smaller half-width would claim more precision than
     * they have.
     */
    BigDecimal resolution() {
        int mostCommon = numbersByDecimals.stream()
                .skip(numbersByDecimals.size() / 2)
                .findFirst()
                .orElse(0);
        return BigDecimal.valueOf(1, mostCommon);
    }

    boolean isIn(Order order) {
        return orders.contains(order);
    }

    /** How many sensors have two different readings for one round, one after the other. */
    long repeating() {
        return sensors.values().stream().filter(facts -> facts.repeats).count();
    }
}
