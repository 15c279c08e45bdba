package org.kingcobra.cli.fuse;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Tracks which sensors are in service in each round: those between their first and their last reading. A sensor in
 * service without a reading is silent and counts against tau. One out of service does not count at all.
 */
final class SensorRoster {
    /** Whether sensors count in every round, or only while they are in service. */
    enum Kind {
        FIXED,
        CHANGING
    }

    private final int tau;
    private final long[] first;
    private final long[] last;
    private long rounds;

    SensorRoster(int sensors, int tau) {
        this.tau = tau;
        first = new long[sensors];
        last = new long[sensors];
        Arrays.fill(first, -1);
    }

    /** Learns from the next round, which lists all sensors. */
    void round(RoundReadings round) {
        for (int sensor = 0; sensor < first.length; sensor++) {
            if (!round.given().get(sensor).isEmpty()) {
                first[sensor] = first[sensor] < 0 ? rounds : first[sensor];
                last[sensor] = rounds;
            }
        }
        rounds++;
    }

    /**
     * The sensors of a round, which counts from 0. A sensor without any reading is silent in all rounds.
     * If too few are in service for tau faults, all count, so that the round has too few readings.
     */
    List<Integer> at(long round) {
        List<Integer> serving = IntStream.range(0, first.length)
                .filter(sensor -> first[sensor] < 0 || (first[sensor] <= round && round <= last[sensor]))
                .boxed()
                .toList();
        return serving.size() > Math.max(1, 2L * tau)
                ? serving
                : IntStream.range(0, first.length).boxed().toList();
    }

    /** How many rounds a fixed roster loses for certain, although enough sensors are in service. */
    long roundsLostIfFixed() {
        long lost = 0;
        for (long round = 0; round < rounds; round++) {
            lost += first.length - at(round).size() > tau ? 1 : 0;
        }
        return lost;
    }

    long rounds() {
        return rounds;
    }
}
