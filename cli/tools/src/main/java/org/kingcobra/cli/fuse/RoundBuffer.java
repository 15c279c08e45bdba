package org.kingcobra.cli.fuse;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.kingcobra.cli.fuse.ReadingsFile.Ends;
import org.kingcobra.fusion.Interval;

/** Collects the readings of one round after the other, in memory that grows with the sensors alone. */
final class RoundBuffer {
    /** Which reading counts where a sensor has several in one round. */
    enum Repeated {
        FIRST,
        LAST,
        MEAN,
        /** No reading counts: different readings are equivocation. */
        ACCUSE
    }

    private final int sensors;
    private final List<Integer> everySensor;
    private final Optional<Repeated> repeated;
    private final long holdNanos;
    private final Function<List<Ends>, UnitScale> scaling;
    private final Map<Integer, Given> given = new HashMap<>();

    /** The last reading of each sensor, unless the sensor has since reported a missing value. */
    private final Map<Integer, Given> held = new HashMap<>();

    /**
     * @param holdNanos how long the reading of a silent sensor stays valid; 0 for its own round only
     * @param scaling chooses the scale of a round from its readings
     */
    RoundBuffer(int sensors, Optional<Repeated> repeated, long holdNanos, Function<List<Ends>, UnitScale> scaling) {
        this.scaling = scaling;
        this.sensors = sensors;
        everySensor = IntStream.range(0, sensors).boxed().toList();
        this.repeated = repeated;
        this.holdNanos = holdNanos;
    }

    /** The readings of one sensor. */
    private static final class Given {
        private final List<Ends> different = new ArrayList<>(1);
        private Ends first;
        private long firstNanos;
        private Ends last;
        private long lastNanos;
        private Ends sum = new Ends(BigDecimal.ZERO, BigDecimal.ZERO);
        private long count;

        /** Whether there are two readings of one moment. */
        private boolean isTwice;

        Given(Ends reading, long nanos) {
            first = reading;
            firstNanos = nanos;
            last = reading;
            lastNanos = nanos;
        }

        void add(Ends reading, long nanos) {
            // two readings are enough to prove a conflict
            if (different.size() < 2 && different.stream().noneMatch(reading::isSame)) {
                different.add(reading);
            }
            isTwice |= nanos == lastNanos && !reading.isSame(last);
            if (nanos < firstNanos) {
                first = reading;
                firstNanos = nanos;
            }
            if (nanos >= lastNanos) {
                last = reading;
                lastNanos = nanos;
            }
        }

        void addToMean(Ends reading) {
            sum = sum.plus(reading);
            count++;
        }
    }

    void add(int sensor, Ends reading, long nanos) {
        Given ofSensor = given.computeIfAbsent(sensor, _ -> new Given(reading, nanos));
        ofSensor.add(reading, nanos);
        if (repeated.equals(Optional.of(Repeated.MEAN))) {
            ofSensor.addToMean(reading);
        }
        if (holdNanos > 0) {
            held.put(sensor, ofSensor);
        }
    }

    /** Records that the sensor reported a missing value. */
    void addMissing(int sensor) {
        held.remove(sensor);
    }

    /** Whether a sensor has two different readings of one moment, which means that the moment came twice. */
    boolean isMomentTwice() {
        return given.values().stream().anyMatch(ofSensor -> ofSensor.isTwice);
    }

    /**
     * Ends the round and starts the next.
     *
     * @param startNanos when the round began
     * @param isNumbered whether the label can mean one round only, so that two readings contradict each other
     */
    RoundReadings close(String label, long startNanos, boolean isNumbered) {
        List<List<Ends>> all = new ArrayList<>(sensors);
        List<Ends> single = new ArrayList<>(sensors);
        boolean isClear = true;
        for (int sensor = 0; sensor < sensors; sensor++) {
            List<Ends> counting = counting(sensor, startNanos);
            isClear &= counting.size() < 2;
            all.add(counting);
            if (counting.size() == 1) {
                single.add(counting.getFirst());
            }
        }
        Set<Integer> repeats = Set.copyOf(Sets.difference(held.keySet(), given.keySet()));
        given.clear();
        UnitScale scale = scaling.apply(single);
        List<List<Interval>> units = all.stream()
                .map(ofSensor -> List.copyOf(Lists.transform(ofSensor, scale::interval)))
                .toList();
        return new RoundReadings(
                label, everySensor, units, scale, repeats, isClear || isNumbered || repeated.isPresent());
    }

    private List<Ends> counting(int sensor, long startNanos) {
        Given ofSensor = given.get(sensor);
        if (ofSensor == null) {
            Given before = held.get(sensor);
            return before != null && startNanos - before.lastNanos <= holdNanos ? List.of(before.last) : List.of();
        }
        return switch (repeated.orElse(Repeated.ACCUSE)) {
            case FIRST -> List.of(ofSensor.first);
            case LAST -> List.of(ofSensor.last);
            case MEAN -> List.of(ofSensor.sum.dividedBy(ofSensor.count));
            case ACCUSE -> ofSensor.different;
        };
    }
}
