package org.kingcobra.fusion;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.kingcobra.fusion.FusionResult.Accused;

/** The sensor reports of one round, converted to the parallel arrays on which the fusion algorithm works. */
final class Round {
    private final long[] lows;
    private final long[] highs;
    private final int[] sensorOfReading;
    private final List<Accused> proven = new ArrayList<>();
    private int present;
    private int missing;

    Round(FusionParameters parameters, List<SensorReport> reports) {
        int sensors = parameters.sensors();
        if (reports.size() != sensors) {
            throw new IllegalArgumentException(
                    "expected one report for each of " + sensors + " sensors, got " + reports.size());
        }
        lows = new long[sensors];
        highs = new long[sensors];
        sensorOfReading = new int[sensors];
        int sensor = 0;
        for (SensorReport report : reports) {
            file(sensor++, report);
        }
        SelfCheck.check(
                present + missing + proven.size() == sensors, "%s readings do not add up to %s", present, sensors);
    }

    long[] lows() {
        return lows;
    }

    long[] highs() {
        return highs;
    }

    int present() {
        return present;
    }

    int missing() {
        return missing;
    }

    /** Equivocators and violators, by sensor index. */
    List<Accused> proven() {
        return proven;
    }

    /**
     * The provably faulty sensors, and those whose reading meets no qualifying point of the fusion in {@code scratch}.
     */
    List<Accused> accusedGiven(FusionWorkspace scratch) {
        List<Accused> accused = new ArrayList<>(proven);
        for (int i = 0; i < present; i++) {
            if (scratch.isDisjointFromRegions(lows[i], highs[i])) {
                accused.add(new Accused(sensorOfReading[i], SensorFault.DISJOINT_FROM_REGIONS));
            }
        }
        accused.sort(Comparator.comparingInt(Accused::sensor));
        return accused;
    }

    /** Sorts a report into the columns, the count of missing reports, or the proven faults. */
    private void file(int sensor, SensorReport report) {
        if (report instanceof SensorReport.Reading reading) {
            lows[present] = reading.interval().lo();
            highs[present] = reading.interval().hi();
            sensorOfReading[present] = sensor;
            present++;
            return;
        }
        switch ((SensorReport.Unusable) report) {
            case MISSING -> missing++;
            case EQUIVOCATION -> proven.add(new Accused(sensor, SensorFault.EQUIVOCATION));
            case PROTOCOL_VIOLATION -> proven.add(new Accused(sensor, SensorFault.PROTOCOL_VIOLATION));
        }
    }
}
